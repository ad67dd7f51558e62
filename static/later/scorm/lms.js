/**
 * Runs homework inside a course system, as a SCORM 1.2 content object. The page in a package (`package.js`) calls
 * `start` before the app loads.
 *
 * Work is stored in the course system. The browser keeps it only until a commit is confirmed (`journal.js`), and never
 * shows it to another student. Without a course system, the page is ordinary homework.
 *
 * A visit sends only values that differ from the API's, and only through `gate.js`. Once the gate has closed, the
 * student can continue, and the next visit merges that work with the server's. The page stops altogether if it comes from
 * the browser's history (`player.js`) or another tab has newer work. In both cases it offers the answer file.
 *
 * Source: the SCORM 1.2 Run-Time Environment. Left out: interactions, objectives and a mastery score.
 */
import { DurableStore } from './durable.js';
import { revealFrame } from './frame.js';
import { Gate, succeeds } from './gate.js';
import { Journal } from './journal.js';
import { drawn, page } from '../page.js';
import { findPlayer, isStale, loadTime } from './player.js';

/** @typedef {import('./commit.js').Player} Player */
/**
 * What the page reports after every change: `CourseReport` in `web/src/screens/homework/mod.rs`.
 * @typedef {{ points: number, max: number, done: number, total: number, data: string, isStarted: boolean,
 *   isComplete: boolean, isWhole: boolean, isRestored: boolean, isTyping: boolean }} Report
 */

/** How long typing must pause before it is committed. Any other change is committed at once. */
const TYPING_PAUSE_MS = 1000;
/**
 * A property of the API with the names of the unconfirmed values; a package of release 0.1.0 sets it to `true` for all.
 * Like Moodle's record of what it has sent, it survives a reload of the frame.
 */
const IN_DOUBT = 'kraftscopeCommitInDoubt';
const [STATUS, SCORE, DATA] = ['cmi.core.lesson_status', 'cmi.core.score.raw', 'cmi.suspend_data'];
const LOCATION = 'cmi.core.lesson_location';

/** Milliseconds as a `CMITimespan`: `HHHH:MM:SS`. @param {number} ms */
function timespan(ms) {
  const seconds = Math.min(Math.round(ms / 1000), 9999 * 3600);
  return [seconds / 3600, (seconds / 60) % 60, seconds % 60]
    .map((part, place) => String(Math.floor(part)).padStart(place ? 2 : 4, '0'))
    .join(':');
}

/** The problem that the student was last told about. */
let problem = '';
/** The student has chosen *Reload*, which needs no confirmation. */
let isReloading = false;

/** Shows a problem until it is dismissed or over. An empty key removes it. @param {string} key */
function warn(key) {
  if (key === problem) return;
  problem = key;
  kraftscopeHost.tell('warning', [key]);
}

/** Explains why work is not being graded. An empty key removes the banner. @param {string} key */
function announce(key, score = 0) {
  kraftscopeHost.tell('banner', [key, String(score)]);
}

/** Tells `homework.css` what to show, and the page not to use storage. @param {'loading' | 'saved' | 'saving' | 'unsaved' | 'ungraded' | 'finished' | 'outdated'} state */
function setState(state) {
  document.documentElement.dataset.lms = state;
}

/** Replaces the page with a request to reload. @param {string} reason */
async function showOutdated(reason) {
  setState('outdated');
  // A running page must not draw another frame, which could have the verdict of an answer that is not saved.
  if (!page()?.ready) await drawn();
  announce(reason);
}

/** The share of the points, to two decimals. @param {Report} report */
const percentOf = ({ points, max, done, total }) => Math.round((max > 0 ? points / max : done / total) * 10_000) / 100;

/** A different value that does no harm if the course system keeps it. @param {string} name @param {string} value */
function nearCopy(name, value) {
  if (name === STATUS) return value === 'incomplete' ? 'browsed' : 'incomplete';
  if (name.startsWith('cmi.core.score.')) return (Number(value) + (Number(value) < 100 ? 0.001 : -0.001)).toFixed(3);
  return name === 'cmi.core.exit' ? '' : `${value} `;
}

/** One visit of a student, from `LMSInitialize` to `LMSFinish`. */
class Session {
  began = performance.now();
  isOpen = true;
  /** Whether the work last reported was complete; `null` before the first change. @type {boolean | null} */
  isWhole = null;
  /** The values that the course system is known to have. @type {Record<string, string>} */
  confirmed = {};
  /** The values that have changed since the last confirmed commit. @type {Record<string, string>} */
  pending = {};
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  timer;

  /**
   * @param {Player} player Its API is initialized.
   * @param {string} task The homework's fragment.
   * @param {DurableStore} store
   */
  constructor(player, task, store) {
    this.player = player;
    this.api = player.API;
    const doubts = Reflect.get(this.api, IN_DOUBT) || '';
    this.isInDoubt = doubts !== '';
    for (const name of [SCORE, LOCATION, STATUS, DATA]) {
      const values = doubts === true || doubts.includes(name) ? this.pending : this.confirmed;
      if (this.get(name)) values[name] = this.get(name);
    }
    this.isNew = ['', 'not attempted'].includes(this.get(STATUS));
    this.student = { name: this.get('cmi.core.student_name'), id: this.get('cmi.core.student_id') };
    this.launchData = this.get(DATA);
    this.journal = new Journal(store, {
      student: this.student.id,
      path: location.pathname,
      task,
      data: this.launchData,
      time: loadTime(player),
      isNew: this.isNew && !this.launchData,
      isInDoubt: this.isInDoubt,
    });
    this.gate = new Gate(player, this.journal);
  }

  /** Ends the visit without `LMSFinish`, which would send its old values. @param {'outdated' | 'stale'} reason */
  stop(reason) {
    this.isOpen = false;
    this.gate.close();
    void showOutdated(reason);
  }

  /** Stops the visit if another tab is known to have newer work, and returns whether it continues. */
  continues() {
    if (this.isOpen && this.journal.isOutdated()) this.stop('outdated');
    return this.isOpen;
  }

  /** Does `work` unless another tab has newer work: at once, or a moment later if storage was erased. */
  ifLatest(work = () => {}) {
    if (!this.continues()) return;
    const recovery = this.journal.recover();
    if (recovery) void recovery.then(() => this.ifLatest(work));
    else work();
  }

  /** A value as it will be after the next commit. @param {string} name */
  get(name) {
    try {
      return this.pending[name] ?? String(this.api.LMSGetValue(name) ?? '');
    } catch {
      return '';
    }
  }

  get hasUnsentWork() {
    return DATA in this.pending || SCORE in this.pending;
  }

  /** The score that the course system has, without the difference of a `nearCopy`. */
  get score() {
    return Math.round(Math.min(100, Number(this.get(SCORE)) || 0) * 100) / 100;
  }

  /** Notes values for the next commit. @param {Record<string, string | number>} values */
  set(values) {
    for (const [name, value] of Object.entries(values)) {
      if (String(value) !== (this.pending[name] ?? this.confirmed[name])) this.pending[name] = String(value);
    }
  }

  /**
   * Sends the pending values, and keeps them pending unless the course system has confirmed them. Moodle sends only
   * values that differ from its previous request, even if that request was lost. So when in doubt, a commit of near
   * copies comes first.
   * @param {boolean} isLeaving Whether the page is hidden or closing.
   */
  send(isLeaving) {
    // A teacher may have deleted the attempt during this visit, and no later visit can repair a completed one.
    const isFinal = this.pending[STATUS] === 'completed';
    if (isFinal) this.pending = { ...this.confirmed, ...this.pending };
    const pending = Object.entries(this.pending);
    if (this.isInDoubt || isFinal) {
      this.gate.write(
        pending.map(([name, value]) => [name, nearCopy(name, value)]),
        { allowsBeacon: false, isLeaving },
      );
    }
    const time = timespan(performance.now() - this.began);
    const isStored = this.gate.write([...pending, ['cmi.core.session_time', time]], { allowsBeacon: true, isLeaving });
    this.isInDoubt = pending.length > 0 && !isStored;
    Reflect.set(this.api, IN_DOUBT, this.isInDoubt && Object.keys(this.pending).join());
    if (this.isInDoubt) return;
    Object.assign(this.confirmed, this.pending);
    this.pending = {};
    this.journal.confirm(this.get(DATA));
  }

  /** Commits, and shows the result. */
  save() {
    this.ifLatest(() => {
      clearTimeout(this.timer);
      this.send(document.hidden);
      this.showState();
      if (this.isWhole !== null) warn(!this.isInDoubt && !this.isWhole ? 'overflow' : '');
    });
  }

  /** Shows where the work is, and what the student has to do about it. */
  showState() {
    if (!this.isOpen) return;
    if (this.gate.isOpen()) {
      setState(this.hasUnsentWork ? 'saving' : 'saved');
      return;
    }
    setState('unsaved');
    const isKept = this.journal.isDurable() && this.isWhole !== false;
    if (this.hasUnsentWork) announce(isKept ? 'unsaved' : 'file-only');
    else announce('paused');
  }

  /** Sets the score and the status. Neither goes down, even if earlier work could not be restored. @param {Report} progress */
  setResult(progress) {
    const status = this.get(STATUS);
    this.set({
      'cmi.core.score.min': 0,
      'cmi.core.score.max': 100,
      [SCORE]: Math.max(percentOf(progress), this.score),
      [LOCATION]: `${progress.done}/${progress.total}`,
      [STATUS]: ['completed', 'passed'].includes(status) ? status : progress.isComplete ? 'completed' : 'incomplete',
    });
  }

  /** @param {Report} report */
  report(report) {
    if (!this.continues()) return;
    this.journal.record(report.data);
    if (this.gate.isOpen()) setState('saving');
    this.ifLatest(() => {
      this.setResult(report);
      this.set({ [DATA]: report.data });
      this.isWhole = report.isWhole;
      clearTimeout(this.timer);
      if (report.isTyping && this.gate.isOpen()) this.timer = setTimeout(() => this.save(), TYPING_PAUSE_MS);
      else this.save();
    });
  }

  finish() {
    if (!this.continues()) return;
    // There is no time to ask the database about other tabs, so the work waits for the next visit.
    if (this.journal.recover()) return this.stop('stale');
    clearTimeout(this.timer);
    this.send(true);
    this.gate.finish();
    this.isOpen = false;
  }
}

/** Why the course system does not grade this visit; empty if it does. @param {Session} session */
function whyUngraded(session) {
  const mode = session.get('cmi.core.lesson_mode');
  if (mode === 'browse') return 'preview';
  if (mode === 'review') return 'closed';
  return session.get('cmi.core.credit') === 'no-credit' ? 'no-credit' : '';
}

/** Calls `listener` with each of the page's reports. @param {(report: Report) => void} listener */
function onReport(listener, once = false) {
  addEventListener('kraftscope-course', (event) => listener(/** @type {CustomEvent<Report>} */ (event).detail), {
    once,
  });
}

/** Hands the student and their work to the page, and waits for its first report. @param {Session} session @returns {Promise<Report>} */
async function restore(session) {
  await drawn();
  return new Promise((done) => {
    onReport(done, true);
    const { unsent, isAhead } = session.journal;
    const [first, ...others] = isAhead ? unsent : [session.launchData, ...unsent];
    kraftscopeHost.tell('student', [session.student.name, session.student.id, first, others.join(' ')]);
  });
}

/** Restores the work, and reports every change if the visit is graded. @param {Session} session */
async function connect(session) {
  if (isStale(session.player)) session.stop('stale');
  if (!session.continues()) {
    await restore(session);
    return;
  }
  addEventListener('storage', () => session.ifLatest());
  session.journal.store.onChange = () => {
    // A database that has opened late may have work that this visit lacks.
    if (session.isOpen && session.journal.isOutdated()) session.stop('stale');
    if (document.documentElement.dataset.lms === 'unsaved') session.showState();
  };
  const reason = whyUngraded(session);
  // This cannot wait for the homework to load. When a session ends as `not attempted`, Moodle marks the attempt as
  // completed and grades no later visit.
  if (session.isNew) session.set({ [STATUS]: reason ? 'browsed' : 'incomplete' });
  // Otherwise the course system may start a new attempt next time.
  if (!reason) session.set({ 'cmi.core.exit': 'suspend' });
  addEventListener('pagehide', () => session.finish());
  // A page that the browser kept in memory has finished its session.
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted) session.stop('stale');
  });
  const progress = await restore(session);
  revealFrame();
  if (!session.continues()) return;
  if (!progress.isRestored) warn('lost');
  if (reason) {
    // The last visit's closing beacon may have completed the attempt.
    session.journal.confirm(session.get(DATA));
    const isFinished = reason === 'closed' && progress.done === progress.total && session.score >= percentOf(progress);
    setState(isFinished ? 'finished' : 'ungraded');
    announce(isFinished ? 'finished' : reason, session.score);
    return;
  }
  // Course systems that save with a synchronous request can no longer do so in `pagehide`.
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) session.save();
    // The timer lets Moodle handle this event first, and stop using beacons.
    else if (session.isInDoubt) setTimeout(() => session.save());
  });
  session.gate.onClose = () => session.showState();
  addEventListener('beforeunload', (event) => {
    // Until the student has used the page, a browser logs an error instead of asking.
    if (navigator.userActivation?.hasBeenActive === false) return;
    if (session.isOpen && session.hasUnsentWork && !session.gate.isOpen() && !isReloading) event.preventDefault();
  });
  onReport((report) => session.report(report));
  // An earlier visit may have saved the work but not its score. Work that could not be read is not replaced yet.
  if (progress.isStarted || (progress.isRestored && session.journal.unsent.length > 0)) session.report(progress);
  else session.save();
}

/** Opens the package's homework, and connects it to the course system if there is one. The app loads once this returns. */
export async function start() {
  const [, fragment] = JSON.parse(document.querySelector('meta[name=kraftscope-task]')?.getAttribute('content') ?? '');
  const player = findPlayer();
  if (player || !location.hash) history.replaceState(null, '', fragment);
  const store = new DurableStore();
  if (player) await store.load();
  // A stopped visit has not finished its session, so the API refuses to start another, but can still be read.
  if (player && (succeeds(() => player.API.LMSInitialize('')) || isStale(player))) {
    setState('loading');
    void connect(new Session(player, fragment, store));
  } else if (player || window.parent !== window || window.opener) {
    void drawn().then(() => announce('absent'));
  }
}

/** Reloads the course system's page, which gets the latest copy of the attempt. */
export function reload() {
  isReloading = true;
  (findPlayer() ?? window).location.reload();
}
