/**
 * The only way to write to the course system. Its rule: a page that may be out of date never writes.
 *
 * A commit overwrites the server's values, and only a reload of the player reads them again. The player's copy counts as
 * current while the student has stayed at this page, with a working connection, and no other tab has newer work. After
 * any break they may have used another device, so the gate closes for good.
 *
 * Every write checks the wall clock first, because a computer can sleep and wake without any event. Values are set and
 * committed in one step, because a course system may commit what has been set at any later time.
 *
 * Source: the setting *Auto-commit* in Moodle's `mod/scorm/datamodels/scorm_12.js`.
 * Left out: a change of devices within the time limits, which SCORM 1.2 gives no way to notice.
 */
import { commit } from './commit.js';
import { isStale, loadTime, markStale } from './player.js';

/** How long the page may be hidden or asleep. */
const MAX_AWAY_MS = 60_000;
/** How long it may be visible without any input. */
const MAX_IDLE_MS = 180_000;
/** How long after its player the package may start. This allows for a slow download. */
const MAX_LOAD_MS = 600_000;
const HEARTBEAT_MS = 2000;
const INPUT_EVENTS = ['pointerdown', 'pointermove', 'click', 'wheel', 'keydown', 'input'];
/** Values that a course system may reject without harm. */
const OPTIONAL = ['cmi.core.score.min', 'cmi.core.score.max', 'cmi.core.session_time'];
/** A property of the API, which survives a reload of the package's frame. */
const PRESENCE = 'kraftscopePresence';

/** A clock that was set back says nothing about the age. @param {number} time @param {number} ms */
const isOlder = (time, ms) => Math.abs(Date.now() - time) > ms;

/** Returns whether a call succeeds. A course system that throws has failed. @param {() => unknown} call */
export function succeeds(call) {
  try {
    return String(call()) === 'true';
  } catch {
    return false;
  }
}

export class Gate {
  /** Called once, when the gate closes. */
  onClose = () => {};
  #isClosed = false;
  #player;
  #api;
  #journal;
  /** When the page was last visible and awake, and when it last had input. @type {{ visible: number, input: number }} */
  #presence;

  /** @param {import('./commit.js').Player} player @param {import('./journal.js').Journal} journal */
  constructor(player, journal) {
    this.#player = player;
    this.#api = player.API;
    this.#journal = journal;
    const earlier = Reflect.get(this.#api, PRESENCE);
    this.#presence = earlier ?? { visible: Date.now(), input: Date.now() };
    Reflect.set(this.#api, PRESENCE, this.#presence);
    if (isStale(player) || (!earlier && isOlder(loadTime(player), MAX_LOAD_MS))) this.close();
    for (const type of INPUT_EVENTS) {
      addEventListener(type, () => this.#renew('input'), { capture: true, passive: true });
    }
    addEventListener('offline', () => this.close());
    this.#heartbeat();
  }

  /** Closes the gate if the student has been away for too long, and returns whether it is still open. */
  isOpen() {
    const { visible, input } = this.#presence;
    if (isOlder(visible, MAX_AWAY_MS) || isOlder(input, MAX_IDLE_MS)) this.close();
    return !this.#isClosed;
  }

  close() {
    if (this.#isClosed) return;
    this.#isClosed = true;
    markStale(this.#api);
    this.onClose();
  }

  /**
   * Sets and commits values, and returns whether the course system has confirmed them. A failure closes the gate.
   * @param {[string, string][]} values
   * @param {{ allowsBeacon: boolean, isLeaving: boolean }} options A page that is hidden or closing expects no
   *   confirmation.
   */
  write(values, { allowsBeacon, isLeaving }) {
    if (!this.#mayWrite()) return false;
    const rejected = values.filter(([name, value]) => !succeeds(() => this.#api.LMSSetValue(name, value)));
    const result = commit(this.#player, { allowsBeacon });
    const isStored = result === 'stored' && rejected.every(([name]) => OPTIONAL.includes(name));
    if (!isStored && !(isLeaving && result === 'unknown')) this.close();
    return isStored;
  }

  /** Ends the session. This is a write too, because the course system then commits its copy. */
  finish() {
    if (this.#mayWrite()) succeeds(() => this.#api.LMSFinish(''));
  }

  #mayWrite() {
    if (this.#journal.isOutdated()) this.close();
    return this.isOpen();
  }

  /** @param {'visible' | 'input'} sign */
  #renew(sign) {
    if (this.isOpen() && !document.hidden) this.#presence[sign] = Date.now();
  }

  #heartbeat() {
    this.#renew('visible');
    if (!this.#isClosed) setTimeout(() => this.#heartbeat(), HEARTBEAT_MS);
  }
}
