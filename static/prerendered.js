/**
 * Shows what a link opens while the module downloads: the markup that `web/prerender` has rendered with the page's own
 * components, or else the name of what is opening. Nothing here reacts to a click; `boot.js` keeps it for the page.
 */
import { text } from './download/files.js';
import { unpack } from './download/packed.js';
import { isUntouched } from './progress.js';

/**
 * The markup for each size of the stage, and the text files that the page needs to show the same. A lesson's first
 * page also has the paths of its cards by the numbers that older links use.
 * @typedef {object} Page
 * @property {string} start
 * @property {[number[], string][]} middles
 * @property {string} end
 * @property {string[]} texts
 * @property {Record<string, string>} numbered
 */

/** The end of the text key `opening.…`, by the first word of a link. @type {Record<string, string>} */
const KINDS = {
  answer: 'grade',
  assign: 'teach',
  challenge: 'challenge',
  challenges: 'practice',
  claim: 'claim',
  claims: 'claim',
  drill: 'drill',
  exam: 'teach',
  grade: 'grade',
  incident: 'incident',
  incidents: 'practice',
  lab: 'lab',
  labs: 'practice',
  learn: 'learn',
  lesson: 'lesson',
  passage: 'lesson',
  plan: 'plan',
  plans: 'teach',
  practice: 'practice',
  run: 'run',
  sandbox: 'sandbox',
  search: 'learn',
  task: 'task',
  teach: 'teach',
  whiteboard: 'whiteboard',
};
/** The elements whose scroll position the page takes over. */
const SCROLLING = '.places, .narration-words';
const SHRINKING_WEIGHT = 4;

/** What the reader has unfolded and typed, and how far they have scrolled. */
const START = { isOpen: [false], values: [''], scrolled: [0] };
let place = START;

const linked = () => new URLSearchParams(location.hash.slice(1));

/** Prepares the sentence that says what is opening, and hides the first screen's picture, which is not that. */
export function announce() {
  const [word] = linked().keys();
  const kind = Object.hasOwn(KINDS, word) ? KINDS[word] : '';
  const sentence = document.getElementById('boot-opening');
  if (!kind || !sentence) return;
  sentence.textContent = '';
  sentence.dataset.text = `opening.${kind}`;
  document.documentElement.dataset.opening = kind;
}

/**
 * The path of the link's file, if it has one. The files show what a new visitor sees.
 * @param {string} progress the stored progress in all lessons
 */
function pathOf(progress) {
  const link = linked();
  const lesson = link.get('lesson');
  const card = link.get('card');
  const track = link.get('learn');
  if (lesson) return isUntouched(progress, lesson, card) ? ['lesson', lesson, card] : [];
  return track === null || (progress && !track) ? [] : ['learn', track];
}

/** @param {string} folder @param {string} path @returns {Promise<Page>} */
async function fetchPage(folder, path) {
  const lesson = path.replace(/\/\d+$/, '');
  const page =
    lesson === path
      ? await unpack(await fetch(`${folder}/${path}.bin`, { priority: 'high' }))
      : (await fetchPage(folder, lesson)).numbered[path];
  return typeof page === 'string' ? fetchPage(folder, page) : page;
}

/**
 * Shows the prerendered page of the current link. Without one, the placeholder stays.
 * @param {string} folder the files of one language
 * @param {string} progress the stored progress in all lessons
 */
export async function show(folder, progress) {
  const { hash } = location;
  const path = pathOf(progress).filter(Boolean).join('/');
  const page = /^[\w/-]+$/.test(path) ? await fetchPage(folder, path).catch(() => undefined) : undefined;
  const boot = document.getElementById('boot');
  if (!boot || hash !== location.hash) return;
  boot.querySelector('.prerendered')?.remove();
  globalThis.kraftscopeShownStage = undefined;
  place = START;
  if (!page) return;
  for (const file of page.texts) text(`${kraftscopeTexts}/${file}`);
  const holder = boot.appendChild(document.createElement('div'));
  holder.className = 'prerendered';
  for (const type of ['input', 'scroll', 'toggle'])
    holder.addEventListener(type, () => notePlace(holder), { capture: true });
  const insert = (/** @type {Page['middles'][0]} */ [size, middle]) => {
    holder.innerHTML = page.start + middle + page.end;
    return size;
  };
  insert(page.middles[0]);
  const stage = holder.querySelector('.stage');
  if (!stage) return;
  const [closest] = page.middles.sort(([one], [other]) => distance(one, stage) - distance(other, stage));
  globalThis.kraftscopeShownStage = insert(closest);
  holder.querySelectorAll('[data-area]').forEach(scale);
}

/** How much a layout for this size differs from the stage, in size and in shape. @param {number[]} size @param {Element} stage */
function distance([width, height], stage) {
  const wider = Math.log(stage.clientWidth / width);
  const higher = Math.log(stage.clientHeight / height);
  // A picture that shrinks has text that is too small.
  const shrinking = -Math.min(wider, higher, 0);
  return Math.abs(wider) + Math.abs(higher) + Math.abs(wider - higher) + SHRINKING_WEIGHT * shrinking;
}

/** Scales a picture as `web/src/view/scene/projector/prerendering.rs` does. @param {Element} picture */
function scale(picture) {
  const [width, height] = String(picture.getAttribute('data-area')).split(' ').map(Number);
  const { clientWidth, clientHeight } = /** @type {Element} */ (picture.parentElement);
  const factor = Math.min(clientWidth / width, clientHeight / height);
  for (const side of ['width', 'height']) {
    picture.setAttribute(side, (Number(picture.getAttribute(side)) * factor).toFixed());
  }
}

/** @param {Element} holder */
function notePlace(holder) {
  place = {
    isOpen: [...holder.querySelectorAll('details')].map((details) => details.open),
    values: [...holder.querySelectorAll('input')].map((input) => input.value),
    scrolled: [...holder.querySelectorAll(SCROLLING)].map((element) => element.scrollTop),
  };
}

/** Repeats that in the page that has just started. */
export function handOver() {
  globalThis.kraftscopeShownStage = undefined;
  for (const [at, details] of document.querySelectorAll('details').entries()) details.open ||= place.isOpen[at];
  for (const [at, input] of document.querySelectorAll('input').entries()) {
    if (!place.values[at] || input.value === place.values[at]) continue;
    input.value = place.values[at];
    input.dispatchEvent(new InputEvent('input', { bubbles: true }));
  }
  for (const [at, element] of document.querySelectorAll(SCROLLING).entries()) element.scrollTop ||= place.scrolled[at];
}
