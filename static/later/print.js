/**
 * Prints the picture alone, or the open lesson as a handout with its scenes and the caption of every beat.
 *
 * The printout is built in a separate element, and the page is hidden while printing. Pictures are SVG, so they keep
 * their layout and stay sharp on any paper size.
 */
import { beatText } from './caption.js';
import { image, ownSize, stage, WHITE } from './picture.js';
import { begin } from './save.js';

/** @typedef {import('./picture.js').Page & { handout: string }} Page */

/** The size of a hand-out's pictures in CSS pixels. */
const SIZE = /** @type {[number, number]} */ ([960, 440]);
const ID = 'paper';

const STYLE = `
  @media screen { #${ID} { display: none; } }
  @media print {
    html, body { height: auto; overflow: visible; background: white; }
    body > :not(#${ID}) { display: none !important; }
    #${ID} { font: 10.5pt/1.45 var(--font); color: black; background: white; }
    #${ID} h1 { font-size: 17pt; line-height: 1.2; margin: 0 0 3mm; }
    #${ID} h2 { font-size: 12pt; margin: 0 0 1.5mm; break-after: avoid; }
    #${ID} p, #${ID} ul { margin: 0 0 2mm; }
    #${ID} ul { list-style: disc; padding-left: 5mm; }
    #${ID} .ticks { list-style: none; padding-left: 0; }
    #${ID} aside { font-size: 9pt; margin: 0 0 2mm; padding-left: 3mm; border-left: 0.5mm solid silver; }
    #${ID} section { margin: 5mm 0 2mm; break-inside: avoid; }
    #${ID} section:has(+ .beats) { break-after: avoid; }
    #${ID} section:has(> .asked) { break-after: page; }
    #${ID} figure { margin: 2mm 0 3mm; width: 140mm; }
    #${ID} .beats { display: grid; grid-template-columns: 115mm 1fr; gap: 3mm; margin-bottom: 2.5mm; break-inside: avoid; }
    #${ID} .beats figure { margin: 0; width: auto; }
    #${ID} .beats ol { margin: 0; padding-left: 6mm; list-style: decimal; font-size: 9.5pt; line-height: 1.25; }
    #${ID} .beats li { margin-bottom: 1.5mm; }
    #${ID} .beats small { display: block; font-size: 8pt; }
    #${ID} img { display: block; max-width: 100%; border: 0.3mm solid silver; border-radius: 1.5mm; box-sizing: border-box; }
    #${ID} .answers { break-before: page; }
  }`;

/** Prints an element. @param {Element} paper @param {'portrait' | 'landscape'} sheet */
async function print(paper, sheet) {
  document.getElementById(ID)?.remove();
  paper.id = ID;
  const style = document.createElement('style');
  // A picture must fit on one sheet of either A4 or Letter.
  const highest = sheet === 'landscape' ? 175 : 240;
  style.textContent = `${STYLE}\n@page { margin: 14mm; size: ${sheet}; }\n#${ID} img { max-height: ${highest}mm; }`;
  paper.prepend(style);
  document.body.append(paper);
  // Delay the removal: some browsers continue running while the print dialog is open.
  addEventListener('afterprint', () => setTimeout(() => paper.remove(), 1000), { once: true });
  globalThis.print();
  return '';
}

/** The theme for the selected print colours. @param {Record<string, string>} chosen */
const themeOf = ({ ink }) => (ink === 'mono' ? 'mono' : 'light');

/** @param {Page} page */
export async function picture(page) {
  const chosen = begin(page);
  const caption = chosen.caption === 'without' ? [] : beatText();
  const request = { size: ownSize(caption), theme: themeOf(chosen), ground: WHITE, title: page.title, caption };
  const paper = document.createElement('article');
  paper.append(await image(await stage(page.studio, request)));
  return print(paper, 'landscape');
}

/** @param {Page} page */
export async function lesson(page) {
  const request = { size: SIZE, theme: themeOf(begin(page)), ground: WHITE, title: page.title };
  const paper = document.createElement('article');
  // The worker has escaped all of the lesson's text.
  paper.innerHTML = page.handout;
  // Sort by card, so that each card is simulated only once.
  const figures = [...paper.querySelectorAll('figure')].sort((a, b) => Number(a.dataset.card) - Number(b.dataset.card));
  for (const figure of figures) {
    const place = /** @type {[number, number]} */ ([Number(figure.dataset.card), Number(figure.dataset.beats)]);
    figure.append(await image(await stage(page.studio, { ...request, place })));
  }
  return print(paper, 'portrait');
}
