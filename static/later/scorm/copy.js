/**
 * One player's copy of the attempt, from `LMSInitialize` to `LMSFinish`: its values, and the changes that the course
 * system has not confirmed. It sends only values that differ from the API's, and only through `gate.js`.
 */

/** @typedef {import('./commit.js').Connection} Connection */

/**
 * A property of the API with the names of the unconfirmed values; a package of release 0.1.0 sets it to `true` for all.
 * Like Moodle's record of what it has sent, it survives a reload of the frame.
 */
const IN_DOUBT = 'kraftscopeCommitInDoubt';
export const STATUS = 'cmi.core.lesson_status';
export const SCORE = 'cmi.core.score.raw';
export const DATA = 'cmi.suspend_data';
export const LOCATION = 'cmi.core.lesson_location';
/** Scores that differ by less are the same, like those of a `nearCopy`. */
export const SCORE_TOLERANCE = 0.005;

/** Milliseconds as a `CMITimespan`: `HHHH:MM:SS`. @param {number} ms */
function timespan(ms) {
  const seconds = Math.min(Math.round(ms / 1000), 9999 * 3600);
  return [seconds / 3600, (seconds / 60) % 60, seconds % 60]
    .map((part, place) => String(Math.floor(part)).padStart(place ? 2 : 4, '0'))
    .join(':');
}

/** A different value that does no harm if the course system keeps it. @param {string} name @param {string} value */
function nearCopy(name, value) {
  if (name === STATUS) return value === 'incomplete' ? 'browsed' : 'incomplete';
  if (name.startsWith('cmi.core.score.')) return (Number(value) + (Number(value) < 100 ? 0.001 : -0.001)).toFixed(3);
  return name === 'cmi.core.exit' ? '' : `${value} `;
}

export class Copy {
  #began = performance.now();
  /** The values that the course system is known to have. @type {Record<string, string>} */
  #confirmed = {};
  /** The values that have changed since the last confirmed commit. @type {Record<string, string>} */
  #pending = {};
  /** The suspend data that the server may have if nothing else has written: the confirmed data and any sent since. */
  #expected;
  #api;

  /** @param {Connection} player Its API is initialized. @param {import('./gate.js').Gate} gate */
  constructor(player, gate) {
    this.#api = player.API;
    this.gate = gate;
    const doubts = Reflect.get(this.#api, IN_DOUBT) || '';
    this.isInDoubt = doubts !== '';
    for (const name of [SCORE, LOCATION, STATUS, DATA]) {
      const values = doubts === true || doubts.includes(name) ? this.#pending : this.#confirmed;
      if (this.get(name)) values[name] = this.get(name);
    }
    this.isNew = ['', 'not attempted'].includes(this.get(STATUS));
    this.student = { name: this.get('cmi.core.student_name'), id: this.get('cmi.core.student_id') };
    this.launchData = this.get(DATA);
    this.#expected = new Set([this.launchData.trim()]);
  }

  /** Continues through another connection to the same attempt. @param {Connection} connection @param {import('./gate.js').Gate} gate */
  reconnect(connection, gate) {
    this.gate.lock();
    this.#api = connection.API;
    this.gate = gate;
  }

  /** Reads the values of its present connection, even after `reconnect`. */
  reader() {
    const api = this.#api;
    return (/** @type {string} */ name) => api.LMSGetValue(name);
  }

  /** A value as it will be after the next commit. @param {string} name */
  get(name) {
    try {
      return this.#pending[name] ?? String(this.#api.LMSGetValue(name) ?? '');
    } catch {
      return '';
    }
  }

  get hasUnsentWork() {
    return DATA in this.#pending || SCORE in this.#pending;
  }

  /** The score that the course system has, without the difference of a `nearCopy`. */
  get score() {
    return Math.round(Math.min(100, Number(this.get(SCORE)) || 0) * 100) / 100;
  }

  /** Why the course system does not grade this copy; empty if it does. */
  get whyUngraded() {
    const mode = this.get('cmi.core.lesson_mode');
    if (mode === 'browse') return 'preview';
    if (mode === 'review') return 'closed';
    return this.get('cmi.core.credit') === 'no-credit' ? 'no-credit' : '';
  }

  /** Whether the server's suspend data came from this copy. @param {string} data */
  expects(data) {
    return this.#expected.has(data.trim());
  }

  /** Opens the gate after a break if the server's suspend data is unchanged. @param {string} data @param {number} breaks */
  verify(data, breaks) {
    if (this.expects(data)) this.gate.markCurrent(breaks);
    else this.gate.lock();
  }

  /** Notes what keeps the attempt open for the next visit. */
  keepOpen() {
    // When a session ends as `not attempted`, Moodle marks the attempt as completed and grades no later visit.
    if (this.isNew) this.set({ [STATUS]: this.whyUngraded ? 'browsed' : 'incomplete' });
    // Otherwise the course system may start a new attempt next time.
    if (!this.whyUngraded) this.set({ 'cmi.core.exit': 'suspend' });
  }

  /** Notes values for the next commit. @param {Record<string, string | number>} values */
  set(values) {
    for (const [name, value] of Object.entries(values)) {
      if (String(value) !== (this.#pending[name] ?? this.#confirmed[name])) this.#pending[name] = String(value);
    }
  }

  /**
   * Sends the pending values, and returns whether the course system has confirmed them. Otherwise they stay pending.
   * Moodle sends only values that differ from its previous request, even if that request was lost. So when in doubt, a
   * commit of near copies comes first.
   * @param {boolean} isLeaving Whether the page is hidden or closing.
   */
  send(isLeaving) {
    // A teacher may have deleted the attempt during this visit, and no later visit can repair a completed one.
    const isFinal = this.#pending[STATUS] === 'completed';
    if (isFinal) this.#pending = { ...this.#confirmed, ...this.#pending };
    const pending = Object.entries(this.#pending);
    const data = this.get(DATA).trim();
    this.#expected.add(data);
    if (this.isInDoubt || isFinal) {
      this.gate.write(
        pending.map(([name, value]) => [name, nearCopy(name, value)]),
        { allowsBeacon: false, isLeaving },
      );
    }
    const time = timespan(performance.now() - this.#began);
    const isStored = this.gate.write([...pending, ['cmi.core.session_time', time]], { allowsBeacon: true, isLeaving });
    this.isInDoubt = pending.length > 0 && !isStored;
    Reflect.set(this.#api, IN_DOUBT, this.isInDoubt && Object.keys(this.#pending).join());
    if (this.isInDoubt) return false;
    Object.assign(this.#confirmed, this.#pending);
    this.#pending = {};
    this.#expected = new Set([data]);
    return true;
  }
}
