/**
 * A figure of an article. It steps through the frames that the build has drawn, and shows the motion between them once
 * the simulator has loaded.
 */
import { isReady, motionOf } from './simulator.js';

/** @typedef {import('./simulator.js').Frame} Frame */
/** @typedef {{ source: object, room: number[], frames: Frame[], moments: string[] }} Strip */
/** @typedef {{ items: string[], figures: Strip[] }} Frames */

/** How long a click waits for the simulator's frames, in milliseconds. */
const PATIENCE_MS = 350;
/** How long a step stays while a figure plays by itself, with and without motion, in milliseconds. */
const HOLD_MS = { moving: 1200, still: 2400 };

/** The state of the control that pauses all figures. */
export const motion = { isPaused: false };

const narrow = matchMedia('screen and (max-width: 699px)');
const layout = () => (narrow.matches ? 'narrow' : 'wide');
const sleep = (/** @type {number} */ millis) => new Promise((done) => setTimeout(done, millis));

/** @type {Map<string, Promise<Frames | undefined>>} */
const files = new Map();
/** The frames of this page's figures. A failed download is tried again at the next call. @param {string} name */
function load(name) {
  // A host may shorten the address, so the page's file name comes from the link to its translation.
  const page = /** @type {HTMLAnchorElement} */ (document.querySelector('a[hreflang]')).href.split('/').pop();
  const download = () =>
    fetch(`${page}`.replace(/html$/, `${name}.json`))
      .then((response) => response.json())
      .catch(() => void files.delete(name));
  if (!files.has(name)) files.set(name, download());
  return files.get(name);
}

/** The markup that each group of a picture was last given. @type {WeakMap<Element, string>} */
const painted = new WeakMap();
/** Changes only the items that differ. @param {Element} svg @param {string[]} items @param {Frame} frame */
function paint(svg, items, [box, numbers]) {
  svg.setAttribute('viewBox', box);
  if (!painted.has(svg.children[0])) svg.replaceChildren();
  while (svg.children.length > numbers.length) svg.lastElementChild?.remove();
  for (const [place, number] of numbers.entries()) {
    const group = svg.children[place] ?? svg.appendChild(document.createElementNS(svg.namespaceURI, 'g'));
    if (painted.get(group) !== items[number]) group.innerHTML = items[number];
    painted.set(group, items[number]);
  }
}

export class Figure {
  /** @param {HTMLElement} element @param {number} number its place among the page's figures */
  constructor(element, number) {
    this.element = element;
    this.number = number;
    this.captions = [...element.querySelectorAll('.captions > li')];
    this.last = this.captions.length - 1;
    this.step = element.closest('.predict') ? 0 : this.last;
    /** Counts the changes of step, so that an older one stops when it is overtaken. */
    this.turn = 0;
    this.isVisible = false;
    this.mark();
    element.classList.add('is-live');
    element.querySelector('.captions')?.setAttribute('aria-live', 'polite');
    element.querySelector('.back')?.addEventListener('click', () => this.show(Math.max(this.step - 1, 0)));
    element.querySelector('.forward')?.addEventListener('click', () => this.show((this.step % this.last) + 1, true));
    new IntersectionObserver((changes) => {
      this.isVisible = changes[changes.length - 1].isIntersecting;
      if (this.isVisible) load(layout())?.then((frames) => frames && this.link(frames.figures[number]));
    }).observe(element);
    narrow.addEventListener('change', () => this.turn > 0 && this.show(this.step));
    // Paper gets the outcome, which is what the text describes.
    const wide = /** @type {Element} */ (element.querySelector('.picture .is-wide'));
    const outcome = [...wide.children];
    addEventListener('beforeprint', () => wide.replaceChildren(...outcome));
    addEventListener('afterprint', () => this.turn > 0 && this.show(this.step));
  }

  /** Marks the current step's caption and dot. */
  mark() {
    const dots = this.element.querySelectorAll('.dots > i');
    for (const [step, caption] of this.captions.entries()) {
      for (const part of [caption, dots[step]]) part?.classList.toggle('is-current', step === this.step);
    }
    this.element.querySelector('.back')?.setAttribute('aria-disabled', String(this.step === 0));
    this.element.classList.toggle('is-at-end', this.step === this.last);
    this.element.querySelector('.picture')?.setAttribute('aria-label', this.captions[this.step].textContent ?? '');
  }

  /**
   * Goes to a step. Returns whether it moved there, or nothing if it was overtaken.
   * @param {number} step
   * @param {boolean} [mayMove]
   */
  async show(step, mayMove) {
    const turn = ++this.turn;
    const name = layout();
    this.step = step;
    const frames = await load(name);
    if (!frames || turn !== this.turn) return;
    const strip = frames.figures[this.number];
    const svg = /** @type {Element} */ (this.element.querySelector(`.picture .is-${name}`));
    this.mark();
    this.link(strip);
    const request = mayMove && !motion.isPaused && isReady() ? motionOf(strip, step - 1) : undefined;
    // The next step is drawn in advance, so that it starts at once.
    if (!motion.isPaused) motionOf(strip, step % this.last);
    const film = await (request && Promise.race([request, sleep(PATIENCE_MS).then(() => undefined)]));
    const began = performance.now();
    while (film && turn === this.turn && this.isVisible && !motion.isPaused) {
      const frame = film.frames[Math.floor((performance.now() - began) / film.interval)];
      if (!frame) break;
      this.element.classList.add('is-moving');
      paint(svg, film.items, frame);
      await new Promise(requestAnimationFrame);
    }
    if (turn !== this.turn) return;
    this.element.classList.remove('is-moving');
    paint(svg, frames.items, strip.frames[step]);
    return Boolean(film);
  }

  /** Points the link to the sandbox at the current step. @param {Strip} strip */
  link(strip) {
    const link = /** @type {HTMLAnchorElement} */ (this.element.querySelector('.take-over'));
    link.href = link.href.replace(/[^=]*$/, strip.moments[this.step]);
  }

  /** Plays from the start until the reader steps. If it leaves the screen or is paused, it skips to the outcome. */
  async play() {
    await this.show(0);
    while (this.step < this.last) {
      const mayPlay = this.isVisible && !motion.isPaused;
      const hasMoved = await this.show(mayPlay ? this.step + 1 : this.last, mayPlay);
      const turn = this.turn;
      if (hasMoved === undefined) return;
      await sleep(hasMoved ? HOLD_MS.moving : HOLD_MS.still);
      if (turn !== this.turn) return;
    }
  }
}
