/**
 * A package's frame, with the real `later/scorm/lms.js` and a stand-in for the app. Its work is a set of answers such as
 * `right3`, and each right answer earns 1%. `web/src/screens/saving_tests` covers how the app merges real work.
 */
import { load } from './realm.mjs';

export const answersIn = (text = '') => text.match(/(right|wrong|last)\d+/g) ?? [];
export const pointsOf = (answers) => [...answers].filter((answer) => answer.startsWith('right')).length;

export class Frame {
  /** What the answer file would contain. */
  answers = new Set();
  banner = '';
  /** It gets no storage events, as if the browser had frozen it. */
  missesEvents = false;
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

  async start() {
    const { profile, moodle } = this.player;
    const { clock } = profile;
    const addEventListener = (...given) => this.#events.addEventListener(...given);
    const task = { getAttribute: () => JSON.stringify(['', `#task=${moodle.title}`]) };
    profile.frames.add(this);
    const lms = await load('later/scorm/lms.js', {
      window: { parent: this.player },
      document: Object.assign(this.#document, { addEventListener, querySelector: () => task }),
      location: { pathname: moodle.path, reload: () => this.start() },
      history: { replaceState() {} },
      navigator: { onLine: true },
      performance: this.player.performance,
      Date: { now: () => clock.now },
      setTimeout: (work, ms) => profile.setTimeout(() => profile.frames.has(this) && work(), ms),
      clearTimeout: profile.clearTimeout,
      localStorage: profile.localStorage(this),
      indexedDB: profile.indexedDB(this),
      addEventListener,
      TextEncoder,
      kraftscope: { ready: true },
      kraftscopeHost: { tell: (event, given) => this.#hear(event, given) },
    });
    lms.start();
    while (!this.state) await clock.advance(100);
    await clock.advance(100);
  }

  #hear(event, given) {
    if (event === 'banner') [this.banner] = given;
    if (event !== 'student') return;
    this.answers = new Set(answersIn(given.join(' ')));
    this.#report(false);
  }

  #report(isTyping) {
    const data = [...this.answers].sort().join();
    const progress = { points: pointsOf(this.answers), max: 100, done: Number(data.includes('last')), total: 1 };
    const flags = { isStarted: data !== '', isComplete: progress.done === 1, isWhole: true, isRestored: true };
    const detail = { ...progress, ...flags, data, isTyping };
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
    this.player.usesBeacons = isHidden;
    this.dispatch('visibilitychange');
  }

  close() {
    this.player.usesBeacons = true;
    this.dispatch('pagehide');
    this.player.usesBeacons = false;
    this.player.profile.frames.delete(this);
  }

  /** Returns from the browser's in-memory cache. */
  resume() {
    this.player.profile.frames.add(this);
    this.dispatch('pageshow', { persisted: true });
  }
}
