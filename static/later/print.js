/**
 * Prints the picture alone, a sequence as a worksheet, or a lesson or a plan as a handout.
 *
 * The printout is built in a separate element, and the page is hidden while printing. Pictures are SVG, so they keep
 * their layout and stay sharp. Every sheet fits both A4 and Letter.
 */
import { asked, diagram, image, stage, WHITE } from './picture.js';
import { begin } from './save.js';

/** @typedef {import('./picture.js').Page & { handout: string }} Page */

/** The stage of a handout's scenes in CSS pixels. At the width of a sheet, their smallest text is almost 9 pt. */
const SIZE = /** @type {[number, number]} */ ([900, 380]);
/** The height of a sheet's content, and of the smallest space to write in, in CSS pixels. */
const SHEET_HEIGHT = 960;
const MIN_BLANK_HEIGHT = 50;
const ID = 'paper';

const STYLE = `
  @page { margin: 12mm; @bottom-center { content: counter(page); font: 9pt sans-serif; } }
  @page landscape { size: landscape; }
  @media screen { #${ID} { position: fixed; right: 200vw; visibility: hidden; } }
  @media print {
    html, body { height: auto; overflow: visible; background: white; color-scheme: light !important; }
    body > :not(#${ID}) { display: none !important; }
  }
  #${ID} {
    font: 10pt/1.35 var(--font); color: black; background: white;
    h1 { font-size: 16pt; line-height: 1.2; margin: 0 0 2mm; }
    h2 { font-size: 12pt; margin: 3mm 0 1.5mm; }
    h2 span { display: inline-block; min-width: 6mm; margin-right: 1mm; text-align: center; border: 0.3mm solid; border-radius: 3mm; }
    mark { margin-left: 2mm; padding: 0 2mm; font-size: 9pt; white-space: nowrap; color: inherit; background: none; border: 0.3mm solid; border-radius: 1mm; }
    p, ul, figure, aside { margin: 0 0 1.5mm; }
    ul { list-style: disc; padding-left: 5mm; }
    aside { font-size: 9pt; padding-left: 3mm; border-left: 0.5mm solid silver; }
    aside > :last-child { margin: 0; }
    small { display: block; margin: 0 0 0.5mm 9mm; font-size: 9pt; }
    img { display: block; width: 100%; max-height: 180mm; object-fit: contain; }
    section { break-inside: avoid; }
    .ticks { list-style: none; padding-left: 0; }
    .captions { font-size: 9pt; }
    .captions:empty, .printed-key:empty { display: none; }
    .blank { height: 18mm; padding: 1mm 2mm; font-size: 9pt; border: 0.3mm dashed gray; border-radius: 2mm; }
    .optional { flex: 1 1 0; height: 0; min-height: 0; max-height: 45mm; overflow: hidden; }
    .printed-key { width: 186mm; }
    .printed-key.is-long { columns: 2; column-gap: 8mm; }
    .printed-key h1 { column-span: all; }
    .printed-plan img { max-height: 80mm; }
    .printed-plan :is(p, h1, h2, li, aside) { overflow-wrap: anywhere; }
    .printed-plan a { color: inherit; }
    .printed-plan li a { font-size: 8pt; word-break: break-all; }
    .name { float: right; width: 70mm; border-bottom: 0.3mm solid; }
    .leaf + .leaf, div + .landscape, .printed-key { break-before: page; }
    .landscape { page: landscape; }
    .landscape img { max-height: 160mm; }
    .leaf { display: flex; flex-direction: column; width: 186mm; min-height: ${SHEET_HEIGHT}px; }
    .leaf section { display: contents; }
    .leaf figure { --height: min(186mm * var(--ratio), 170mm); position: relative; flex: 1000 0 calc(0.85 * var(--height)); max-height: var(--height); }
    .leaf img { position: absolute; height: 100%; }
    .leaf section ~ section .repeat { display: none; }
  }`;

/** Replaces the last printout with this element. @param {Element} paper @param {'portrait' | 'landscape'} sheet */
function mount(paper, sheet) {
  document.getElementById(ID)?.remove();
  paper.id = ID;
  const style = document.createElement('style');
  style.textContent = `${STYLE}\n@page { size: ${sheet}; }`;
  paper.prepend(style);
  document.body.append(paper);
}

/** @param {Element} paper */
function print(paper) {
  // Delay the removal: some browsers continue running while the print dialog is open.
  addEventListener('afterprint', () => setTimeout(() => paper.remove(), 1000), { once: true });
  globalThis.print();
  return '';
}

/** The theme for the selected print colours. @param {Record<string, string>} chosen */
const themeOf = ({ ink }) => (ink === 'mono' ? 'mono' : 'light');

/** The page's HTML for a handout or a worksheet, with an image in each figure. @param {Page} page */
async function illustrated(page) {
  const request = { size: SIZE, isElastic: true, theme: themeOf(begin(page)), ground: WHITE, title: page.title };
  const paper = document.createElement('article');
  // All of its text has been escaped.
  paper.innerHTML = page.handout;
  for (const figure of paper.querySelectorAll('figure')) {
    const { card, beats } = figure.dataset;
    const place = /** @type {[number, number]} */ ([Number(card), Number(beats)]);
    const svg = card ? await stage(page.studio, { ...request, place }) : diagram(figure.innerHTML, request);
    const drawn = await image(svg);
    figure.style.setProperty('--ratio', String(drawn.naturalHeight / drawn.naturalWidth));
    figure.replaceChildren(drawn);
  }
  return paper;
}

/**
 * Puts as many cards on each sheet as fit when their figures shrink a little. A question ends its sheet, because the
 * next picture answers it.
 * @param {Element} chapter
 */
function paginate(chapter) {
  const cards = [...chapter.children];
  const turn = () => chapter.appendChild(Object.assign(document.createElement('div'), { className: 'leaf' }));
  let leaf = turn();
  for (const card of cards) {
    const blank = card.querySelector('.optional');
    blank?.remove();
    const isClosed = leaf.querySelector('.asked');
    const hasCard = leaf.querySelector('section');
    leaf.append(card);
    if (isClosed || (hasCard && leaf.offsetHeight > SHEET_HEIGHT)) {
      leaf = turn();
      leaf.append(card);
    }
    // The space for a student's reasons gets only what the figures leave.
    if (blank) card.append(blank);
    if (blank && blank.clientHeight < MIN_BLANK_HEIGHT) blank.remove();
  }
}

/** @param {Page} page */
export async function picture(page) {
  const chosen = begin(page);
  const paper = document.createElement('article');
  paper.append(await image(await asked(page, { ...chosen, size: 'own', theme: themeOf(chosen), ground: WHITE })));
  mount(paper, 'landscape');
  return print(paper);
}

/** @param {Page} page */
export async function worksheet(page) {
  const paper = await illustrated(page);
  mount(paper, 'landscape');
  return print(paper);
}

/** @param {Page} page */
export async function lesson(page) {
  const paper = await illustrated(page);
  mount(paper, 'portrait');
  paper.querySelectorAll('.printed-cards').forEach(paginate);
  const key = paper.querySelector('.printed-key');
  key?.classList.toggle('is-long', key.clientHeight > SHEET_HEIGHT);
  return print(paper);
}
