/**
 * A package's frame, with the real `later/scorm/lms.js` and a stand-in for the app. Its work is a set of answers such as
 * `right3`, and each right answer earns 1%. An answer such as `essay4` exceeds SCORM's limit.
 * `web/logic/src/screens/saving_tests` covers how the app merges real work.
 */
import assert from 'node:assert/strict';
import { load } from './realm.mjs';
import { beaconsOf, fetchOf, HiddenFrame, requestsOf } from './requests.mjs';

const MAX_START_MS = 30_000;

export const answersIn = (text = '') => text.match(/(right|wrong|last|essay)\d+/g) ?? [];
export const pointsOf = (answers) => [...answers].filter((answer) => answer.startsWith('right')).length;

class FrameElement {
  constructor(src) {
    this.src = src;
  }

  getBoundingClientRect = () => ({ bottom: 700 });
}

export class Frame {
  /** What the answer file would contain. */
  answers = new Set();
  banner = '';
  /** The score that the banner names. */
  bannerScore = 0;
  warning = '';
  /** It gets no storage events, as if the browser had frozen it. */
  missesEvents = false;
  hiddenFrames = new Set();
  /** The browser allows no synchronous request while this is set. */
  isClosing = false;
  #events = new EventTarget();
  #document = { hidden: false, documentElement: { dataset: {} } };

  constructor(player) {
    this.player = player;
  }

  get state() {
    return this.#document.documentElement.dataset.lms;
  }

  get isStopped() {
    return this.state === 'outdated';
  }

  /** Its own player, and those in its hidden frames. */
  get players() {
    return [this.player, ...[...this.hiddenFrames].flatMap((frame) => frame.player ?? [])];
  }

  async start() {
    const { profile } = this.player;
    profile.frames.add(this);
    await this.load();
    const deadline = profile.clock.now + MAX_START_MS;
    while (!this.state) {
      assert(profile.clock.now < deadline, 'the package has not connected');
      await profile.clock.advance(100);
    }
    await profile.clock.advance(100);
  }

  /** Runs the package's script. */
  async load() {
    const { profile, moodle } = this.player;
    const { clock } = profile;
    const addEventListener = (...given) => this.#events.addEventListener(...given);
    const task = { getAttribute: () => JSON.stringify(['', `#task=${moodle.title}`]) };
    this.window = { parent: this.player, frameElement: new FrameElement(moodle.frameUrl(this.player.html)) };
    this.globals = {
      window: this.window,
      document: Object.assign(this.#document, {
        addEventListener,
        querySelector: () => task,
        createElement: () => new HiddenFrame(this, (player) => new Frame(player).load()),
        body: { append: (frame) => frame.navigate() },
      }),
      location: {
        pathname: moodle.path,
        href: `https://lms.example${moodle.path}`,
        replace: (url) => this.onNavigate(url),
      },
      history: { replaceState() {} },
      navigator: {
        sendBeacon: beaconsOf(this),
        get onLine() {
          return profile.isOnLine;
        },
      },
      parent: { innerHeight: 768 },
      performance: this.player.performance,
      Date: { now: () => clock.now },
      setTimeout: (work, ms) => this.setTimeout(work, ms),
      clearTimeout: profile.clearTimeout,
      localStorage: profile.localStorage(this),
      indexedDB: profile.indexedDB(this),
      XMLHttpRequest: requestsOf(this),
      addEventListener,
      TextEncoder,
      URL,
      URLSearchParams,
      fetch: fetchOf(this),
      kraftscope: { ready: true },
      kraftscopeHost: { tell: (event, given) => this.#hear(event, given) },
    };
    this.lms = await load('later/scorm/lms.js', this.globals);
    this.lms.start();
  }

  setTimeout(work, ms) {
    const { profile } = this.player;
    return profile.setTimeout(() => profile.frames.has(this) && work(), ms);
  }

  #hear(event, given) {
    if (event === 'banner') Object.assign(this, { banner: given[0], bannerScore: Number(given[1]) });
    if (event === 'warning') [this.warning] = given;
    if (event !== 'student') return;
    this.answers = new Set([...this.answers, ...answersIn(given.join(' '))]);
    this.#report(false, !given[2].includes('damaged'));
  }

  #report(isTyping, isRestored = true) {
    const answers = [...this.answers].sort();
    const work = answers.map((answer) => answer.padEnd(answer.startsWith('essay') ? 5000 : 0, '.')).join();
    const data = answers.filter((answer) => !answer.startsWith('essay')).join();
    const progress = { points: pointsOf(this.answers), max: 100, done: Number(data.includes('last')), total: 1 };
    const flags = { isStarted: work !== '', isComplete: progress.done === 1, isPartial: false, isRestored };
    const detail = { ...progress, ...flags, data, work, isTyping };
    this.dispatch('kraftscope-course', { detail });
  }

  /** Returns whether the student sees the verdict. */
  answer(name, isTyping) {
    this.dispatch('click');
    this.answers.add(name);
    this.#report(isTyping);
    return !this.isStopped;
  }

  dispatch(type, properties) {
    if (this.player.profile.frames.has(this)) this.#events.dispatchEvent(Object.assign(new Event(type), properties));
  }

  setHidden(isHidden) {
    this.#document.hidden = isHidden;
    this.#useBeacons(isHidden);
    this.dispatch('visibilitychange');
  }

  close() {
    this.isClosing = true;
    this.#useBeacons(true);
    this.dispatch('pagehide');
    this.#useBeacons(false);
    this.isClosing = false;
    this.player.profile.frames.delete(this);
  }

  #useBeacons(usesBeacons) {
    for (const player of this.players) player.usesBeacons = usesBeacons;
  }

  get isHidden() {
    return this.#document.hidden;
  }

  /** Returns from the browser's in-memory cache. */
  resume() {
    this.player.profile.frames.add(this);
    this.dispatch('pageshow', { persisted: true });
  }
}
