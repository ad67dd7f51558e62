/**
 * The only way to write to the course system. Its rule: a copy of the attempt that may be out of date is not written
 * before the server has been asked.
 *
 * A commit overwrites the server's values without comparing them. During a break (`presence.js`), the student may have
 * changed those on another device. So a break shuts the gate, until the server has answered and shows no change. If it
 * shows one, a commit fails, or another tab has newer work, the gate is locked for good, and only a new connection can
 * write.
 *
 * Values are set and committed in one step, because a course system may commit what has been set at any later time.
 *
 * Source: the setting *Auto-commit* in Moodle's `mod/scorm/datamodels/scorm_12.js`.
 */
import { commit } from './commit.js';
import { isStale, loadTime, markStale } from './player.js';
import { isOlder } from './presence.js';

/** How long after its player the package may start. This allows for a slow download. */
const MAX_LOAD_MS = 600_000;
/** Values that a course system may reject without harm. */
const OPTIONAL = ['cmi.core.score.min', 'cmi.core.score.max', 'cmi.core.session_time'];
/**
 * The count of breaks when the copy was last known to be current. It is a property of the API, which survives a reload
 * of the package's frame.
 */
const CURRENT_AT = 'kraftscopeCurrentAt';

/** Returns whether a call succeeds. A course system that throws has failed. @param {() => unknown} call */
export function succeeds(call) {
  try {
    return String(call()) === 'true';
  } catch {
    return false;
  }
}

/** Whether the package has run in this player before. @param {import('./commit.js').Player} player */
export const wasVisited = (player) => Reflect.has(player.API, CURRENT_AT);

/** The gate of a player, which may have loaded long ago. @param {import('./commit.js').Player} player @param {import('./presence.js').Presence} presence @param {() => boolean} isOutdated */
export function gateOf(player, presence, isOutdated) {
  const gate = new Gate(player, presence, isOutdated);
  if (isStale(player)) gate.lock();
  if (!wasVisited(player)) gate.markCurrent(isOlder(loadTime(player), MAX_LOAD_MS) ? -1 : presence.breaks);
  return gate;
}

export class Gate {
  isLocked = false;
  #player;
  #api;
  #presence;
  #isOutdated;

  /**
   * @param {import('./commit.js').Connection} player
   * @param {import('./presence.js').Presence} presence
   * @param {() => boolean} isOutdated Whether another tab has newer work.
   */
  constructor(player, presence, isOutdated) {
    this.#player = player;
    this.#api = player.API;
    this.#presence = presence;
    this.#isOutdated = isOutdated;
  }

  isOpen() {
    return !this.isLocked && Reflect.get(this.#api, CURRENT_AT) === this.#presence.breaks;
  }

  /** Records that the copy has been found current. @param {number} breaks Their count before the server was asked. */
  markCurrent(breaks) {
    Reflect.set(this.#api, CURRENT_AT, breaks);
  }

  lock() {
    this.isLocked = true;
    markStale(this.#api);
  }

  /**
   * Sets and commits values, and returns whether the course system has confirmed them. A failure locks the gate.
   * @param {[string, string][]} values
   * @param {{ allowsBeacon: boolean, isLeaving: boolean }} options A page that is hidden or closing expects no
   *   confirmation.
   */
  write(values, { allowsBeacon, isLeaving }) {
    if (!this.#mayWrite()) return false;
    const rejected = values.filter(([name, value]) => !succeeds(() => this.#api.LMSSetValue(name, value)));
    const result = commit(this.#player, { allowsBeacon });
    const isStored = result === 'stored' && rejected.every(([name]) => OPTIONAL.includes(name));
    if (!isStored && !(isLeaving && result === 'unknown')) this.lock();
    return isStored;
  }

  /** Ends the session. This is a write too, because the course system then commits its copy. */
  finish() {
    if (this.#mayWrite()) succeeds(() => this.#api.LMSFinish(''));
  }

  #mayWrite() {
    if (this.#isOutdated()) this.lock();
    return this.isOpen();
  }
}
