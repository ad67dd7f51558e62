/** A figure of an article. It steps through the frames that the build has drawn, and plays the keyframes between them. */
import { DownloadError, fetchBytes } from '../download/attempt.js';
import { unpack } from '../download/packed.js';
import { retrying } from '../download/retry.js';
import { frameAt, paint } from '../keyframes.js';

/** A `viewBox`, and the numbers of the items that are drawn. @typedef {[string, number[]]} Frame */
/**
 * One run of a figure.
 * @typedef {object} Strip
 * @property {Frame[]} frames
 * @property {string[]} moments
 * @property {string} captions
 * @property {string} link
 */
/** @typedef {{ items: string[], figures: Strip[][] }} Frames */
/** A figure's motions, by variant and beat. @typedef {{ items: string[], variants: import('../keyframes.js').Motion[][] }} Keyframes */
/** The motions of some figures, and the first figure of each such file. @typedef {{ starts: number[], figures: Keyframes[] }} Group */
/** @typedef {'wide' | 'narrow'} Layout */

/** How long a click waits for a download, in milliseconds. */
const PATIENCE_MS = 350;
/** How long a step stays while a figure plays by itself, with and without motion, in milliseconds. */
const HOLD_MS = { moving: 2000, still: 2400 };

/** The state of the control that pauses all figures. */
export const motion = { isPaused: false };

const narrow = matchMedia('screen and (max-width: 699px)');
const layout = () => (narrow.matches ? 'narrow' : 'wide');
const sleep = (/** @type {number} */ millis) => new Promise((done) => setTimeout(done, millis));

/** Each figure as the page had it before any step. */
const originals = [...document.querySelectorAll('figure')].map((figure) => ({
  wide: [...figure.querySelectorAll('.picture:not(.is-start) > .is-wide > *')],
  narrow: [...figure.querySelectorAll('.picture:not(.is-start) > .is-narrow > *')],
  link: /** @type {HTMLAnchorElement} */ (figure.querySelector('.take-over')).href.replace(/&at=.*/, ''),
  captions: figure.querySelector('.captions')?.innerHTML ?? '',
}));

/** Adds what the download leaves out because the page has it. @param {Frames} frames @param {Layout} name */
function complete(frames, name) {
  // Each number arrives as the difference from the previous one.
  for (const [, numbers] of frames.figures.flat().flatMap((strip) => strip.frames)) {
    for (let place = 1; place < numbers.length; place++) numbers[place] += numbers[place - 1];
  }
  for (const [number, [strip]] of frames.figures.entries()) {
    const original = originals[number];
    const [, keyItems] = strip.frames[strip.frames.length - 1];
    for (const [place, item] of keyItems.entries()) frames.items[item] ||= original[name][place].outerHTML;
    strip.link = original.link;
    strip.captions = original.captions;
  }
  return frames;
}

/** @type {Map<string, Promise<any>>} */
const files = new Map();
/**
 * A file of this page, once it has arrived.
 * @template T
 * @param {string} ending its name after that of the page
 * @param {boolean} isRequired whether the reader is told of a failure
 * @param {(json: any) => T} read
 * @returns {Promise<T>}
 */
function download(ending, isRequired, read) {
  // A host may shorten the address, so the page's file name comes from the link to its translation.
  const page = /** @type {HTMLAnchorElement} */ (document.querySelector('a[hreflang]')).href.split('/').pop();
  const url = `${page}`.replace(/html$/, ending);
  const attempt = async (/** @type {boolean} */ isRetry) => {
    const response = new Response(await fetchBytes(url, isRetry));
    return read(await unpack(response).catch(() => Promise.reject(new DownloadError('damaged'))));
  };
  const file = files.get(url) ?? retrying(isRequired ? url : null, attempt);
  files.set(url, file);
  return file;
}

/** The frames of this page's figures. @param {Layout} name */
const load = (name) => download(`${name}.bin`, true, (frames) => complete(frames, name));

/** The keyframes of the figure with this number, from 1. @param {number} number @param {Layout} name */
async function loadKeyframes(number, name) {
  const group = (/** @type {number} */ start) =>
    download(`${start}.${name}.bin`, false, (json) => /** @type {Group} */ (json));
  const { starts } = await group(1);
  const start = starts.findLast((first) => first <= number) ?? 1;
  return (await group(start)).figures[number - start];
}

export class Figure {
  /** @param {HTMLElement} element @param {number} number its place among the page's figures */
  constructor(element, number) {
    this.element = element;
    this.number = number;
    this.captionList = /** @type {Element} */ (element.querySelector('.captions'));
    this.takeOver = /** @type {HTMLAnchorElement} */ (element.querySelector('.take-over'));
    this.options = [...element.querySelectorAll('input')];
    /** The option of the control whose run is shown. */
    this.variant = 0;
    this.captions = [...this.captionList.children];
    this.last = this.captions.length - 1;
    this.step = element.closest('.predict') ? 0 : this.last;
    /** Counts the changes of step, so that an older one stops when it is overtaken. */
    this.turn = 0;
    this.isVisible = false;
    this.mark();
    element.classList.add('is-live');
    this.captionList.setAttribute('aria-live', 'polite');
    element.querySelector('.back')?.addEventListener('click', () => this.show(Math.max(this.step - 1, 0)));
    element.querySelector('.forward')?.addEventListener('click', () => this.show((this.step % this.last) + 1, true));
    new IntersectionObserver((changes) => {
      this.isVisible = changes[changes.length - 1].isIntersecting;
      if (!this.isVisible) return;
      load(layout()).then((frames) => this.link(frames.figures[number][this.variant]));
      this.keyframes(layout());
    }).observe(element);
    narrow.addEventListener('change', () => this.turn > 0 && this.show(this.step));
    element.addEventListener('change', () => this.choose());
    // The reader may have been faster than this script.
    if (this.options[0]?.checked === false) this.choose();
    this.preparePrinting();
  }

  /** This figure's keyframes, unless motion is paused. @param {Layout} name */
  keyframes(name) {
    if (motion.isPaused) return undefined;
    return loadKeyframes(this.number + 1, name);
  }

  /** Paper gets the key beat of the first run, which is what the text describes. */
  preparePrinting() {
    const wide = /** @type {Element} */ (this.element.querySelector('.picture .is-wide'));
    addEventListener('beforeprint', () => {
      wide.replaceChildren(...originals[this.number].wide);
      this.captionList.innerHTML = originals[this.number].captions;
    });
    addEventListener('afterprint', () => {
      this.captionList.replaceChildren(...this.captions);
      if (this.turn > 0) this.show(this.step);
    });
  }

  /** Shows the key beat of the selected option's run. While the frames are late, the old option stays selected. */
  async choose() {
    const chosen = this.options.findIndex((option) => option.checked);
    const request = load(layout());
    if (!(await Promise.race([request, sleep(PATIENCE_MS)]))) this.options[this.variant].checked = true;
    const frames = await request;
    this.variant = chosen;
    this.options[chosen].checked = true;
    this.captionList.innerHTML = frames.figures[this.number][this.variant].captions;
    this.captions = [...this.captionList.children];
    this.last = this.captions.length - 1;
    this.element.querySelector('.dots')?.replaceChildren(...this.captions.map(() => document.createElement('i')));
    for (const [variant, result] of this.element.querySelectorAll('.results > li').entries()) {
      result.classList.toggle('is-current', variant === this.variant);
    }
    await this.show(this.last);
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
    const request = mayMove ? this.keyframes(name) : undefined;
    const frames = await load(name);
    if (turn !== this.turn) return;
    const strip = frames.figures[this.number][this.variant];
    const svg = /** @type {Element} */ (this.element.querySelector(`.picture .is-${name}`));
    // A caption describes the last frame of its step.
    this.captionList.classList.toggle('is-pending', Boolean(request));
    this.mark();
    this.link(strip);
    const keyframes = await (request && Promise.race([request, sleep(PATIENCE_MS).then(() => undefined)]));
    const beat = keyframes?.variants[this.variant]?.[step - 1];
    const began = performance.now();
    while (keyframes && beat && turn === this.turn && this.isVisible && !motion.isPaused) {
      const millis = performance.now() - began;
      if (millis >= beat.millis) break;
      this.element.classList.add('is-moving');
      paint(svg, frameAt(beat, keyframes.items, millis));
      await new Promise(requestAnimationFrame);
    }
    if (turn !== this.turn) return;
    this.captionList.classList.remove('is-pending');
    this.element.classList.remove('is-moving');
    const [box, numbers] = strip.frames[step];
    paint(svg, [box, numbers.map((number) => frames.items[number])]);
    return Boolean(beat);
  }

  /** Points the link to the sandbox at the current step. @param {Strip} strip */
  link(strip) {
    this.takeOver.href = `${strip.link}&at=${strip.moments[this.step]}`;
  }

  /** Plays from the start until the reader steps. If it leaves the screen or is paused, it skips to the key beat. */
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
