/**
 * Plays the first screen from keyframes while the simulator downloads, in the placeholder of `index.html`.
 * `teaching/articles/src/welcome.rs` writes them, and `web/logic/src/model/welcome.rs` continues where they are.
 */
import { unpack } from './download/packed.js';
import { frameAt, paint } from './keyframes.js';

/**
 * @typedef {object} Beat
 * @property {import('./keyframes.js').Motion} motion
 * @property {number} hold how long its last frame stays, in milliseconds
 * @property {string} caption as markup
 * @property {string} suggestion the label of the red button after it
 */
/**
 * The beats in one size and language. `failovers` has, for each of `beats`, those that follow a crash at its end.
 * @typedef {{ defs: string, items: string[], beats: Beat[], failovers: Beat[][] }} Recording
 */

/** How long the rest of a beat takes once a crash is waiting for its end, in milliseconds. */
const HURRY_MS = 200;
/** As in the page, a frame never counts as longer than this many milliseconds. */
const MAX_FRAME_MS = 100;

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');
const part = (/** @type {string} */ selector) =>
  /** @type {HTMLElement} */ (document.querySelector(`.still ${selector}`));

export class Welcome {
  /** @param {string} lang */
  constructor(lang) {
    this.lang = lang;
    /** The first screen's part of the language file, with which the page can start. @type {string | undefined} */
    this.words = undefined;
    this.stage = part('.sc');
    this.picture = part('.keyframes');
    this.caption = part('.caption');
    this.playButton = part('[data-click=play]');
    this.actButton = part('[data-click=welcome-act]');
    /** The size of the layout, such as `1366x514`. */
    this.size = '';
    /** @type {Recording | undefined} */
    this.recording = undefined;
    /** The number of beats that have begun. */
    this.beats = 1;
    /** The number of beats before the crash, or 0 if there is none. */
    this.crashAfter = 0;
    /** The time since the current beat began, in milliseconds. */
    this.millis = 0;
    this.isPlaying = true;
    /** The caption that is shown, as markup. */
    this.captioned = '';
    /** The frame that is shown, to avoid painting it again. */
    this.shown = '';
    this.playButton.addEventListener('click', (event) => {
      // Any other click is kept for the page.
      event.stopPropagation();
      this.setPlaying(!this.isPlaying);
    });
    this.load();
    new ResizeObserver(() => this.load()).observe(this.stage);
    this.run();
  }

  /** Where the page has to continue, or nothing if the keyframes have not started. */
  position() {
    return this.recording && [this.beats, this.crashAfter, this.millis, Number(this.isPlaying)];
  }

  /** Fetches the keyframes for the size that the style sheet has chosen. Without them, the placeholder stays still. */
  async load() {
    const stills = [...this.stage.querySelectorAll('[class*=still-]')];
    const size = stills.find((svg) => getComputedStyle(svg).display !== 'none')?.classList.value.split('still-')[1];
    this.shown = '';
    if (!size || size === this.size) return;
    this.size = size;
    const recording = await fetch(new URL(`${this.lang}-${size}.bin`, import.meta.url), { priority: 'high' })
      .then((response) => /** @type {Promise<Recording>} */ (unpack(response)))
      .catch(() => undefined);
    if (!recording || size !== this.size || !this.stage.isConnected) return;
    this.recording = recording;
    this.shown = '';
    part('.keyframe-defs').innerHTML = recording.defs;
  }

  /** Draws every frame until the page replaces the placeholder. */
  async run() {
    let before = performance.now();
    while (this.stage.isConnected) {
      const now = performance.now();
      if (this.recording) {
        this.advance(this.recording, Math.min(now - before, MAX_FRAME_MS));
        this.draw(this.recording);
      }
      before = now;
      await new Promise(requestAnimationFrame);
    }
  }

  /** The beat with this number, counted from 1. @param {Recording} recording @param {number} number */
  beat({ beats, failovers }, number) {
    return this.crashAfter ? failovers[this.crashAfter - 1][number - this.crashAfter - 1] : beats[number - 1];
  }

  /**
   * Lets time pass. A crash is recorded only between two beats, so a click makes the current beat hurry to its end. After
   * the last beat, the picture waits for the simulator.
   * @param {Recording} recording
   * @param {number} millis
   */
  advance(recording, millis) {
    const { motion, hold } = this.beat(recording, this.beats);
    if (!this.crashAfter && this.actButton.matches('.is-pressed')) {
      this.millis += (millis * motion.millis) / HURRY_MS;
      if (this.millis < motion.millis) return;
      this.crashAfter = this.beats;
      this.actButton.classList.remove('is-pressed');
      this.setPlaying(true);
    } else {
      if (this.isPlaying) this.millis = Math.min(this.millis + millis, motion.millis + hold);
      if (this.millis < motion.millis + hold || !this.beat(recording, this.beats + 1)) return;
    }
    this.beats++;
    this.millis = 0;
  }

  /** @param {Recording} recording */
  draw(recording) {
    const beat = this.beat(recording, this.beats);
    const millis = reducedMotion.matches ? beat.motion.millis : Math.min(this.millis, beat.motion.millis);
    const moment = `${this.beats} ${millis}`;
    if (moment === this.shown) return;
    this.shown = moment;
    const frame = frameAt(beat.motion, recording.items, millis);
    this.fit(frame);
    paint(this.picture, frame);
    if (beat.caption === this.captioned) return;
    this.captioned = beat.caption;
    this.caption.innerHTML = beat.caption;
    this.actButton.textContent = beat.suggestion;
    this.stage.closest('.still')?.classList.add('is-moving');
  }

  /** Enlarges the picture as `web/src/view/scene/viewport.rs` does. @param {import('./keyframes.js').Frame} frame */
  fit([box, , scale = 1]) {
    const [width, height] = this.size.split('x').map(Number);
    const factor = scale * Math.max(1, Math.min(this.stage.clientWidth / width, this.stage.clientHeight / height));
    const [, , boxWidth, boxHeight] = box.split(' ').map(Number);
    this.picture.setAttribute('width', (boxWidth * factor).toFixed());
    this.picture.setAttribute('height', (boxHeight * factor).toFixed());
  }

  /** @param {boolean} isPlaying */
  setPlaying(isPlaying) {
    this.isPlaying = isPlaying;
    this.playButton.dataset.playing = String(isPlaying);
  }
}
