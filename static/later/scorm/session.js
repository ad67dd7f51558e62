/**
 * One visit of a student. It sends each change, and keeps two properties: the course system gets every point that the
 * page shows, and no commit overwrites work from another device.
 *
 * Work that finds the gate shut makes the visit read the server's values again (`server.js`). If they are unchanged, it
 * continues with the same player. Otherwise it merges them into the page, and continues with the hidden player that has
 * them. The page is never reloaded, so the student keeps their place. If the server cannot be reached, the work waits in
 * the journal, and the visit tries again while the student is there.
 */
import { drawn } from '../page.js';
import { Copy, DATA, LOCATION, SCORE, STATUS } from './copy.js';
import { Gate, succeeds } from './gate.js';
import { Journal } from './journal.js';
import { announce, setState, showOutdated, warn } from './notices.js';
import { isStale, loadTime } from './player.js';
import { Presence } from './presence.js';
import { loadPlayer, readFromMoodle } from './server.js';

/** @typedef {import('./commit.js').Player} Player */
/**
 * What the page reports after every change: `CourseReport` in `web/src/screens/homework/mod.rs`.
 * @typedef {{ points: number, max: number, done: number, total: number, data: string, isStarted: boolean,
 *   isComplete: boolean, isWhole: boolean, isRestored: boolean, isTyping: boolean }} Report
 */

/** How long typing must pause before it is committed. Any other change is committed at once. */
const TYPING_PAUSE_MS = 1000;
/** The wait before another try grows by this much with each failure. */
const RETRY_STEP_MS = 2000;
const MAX_RETRY_MS = 30_000;

/** The share of the points, to two decimals. @param {Report} report */
const percentOf = ({ points, max, done, total }) => Math.round((max > 0 ? points / max : done / total) * 10_000) / 100;

/** Calls `listener` with each of the page's reports. @param {(report: Report) => void} listener */
export function onReport(listener, once = false) {
  addEventListener('kraftscope-course', (event) => listener(/** @type {CustomEvent<Report>} */ (event).detail), {
    once,
  });
}

export class Session {
  isOpen = true;
  /** The page's latest report; `null` before the first change. @type {Report | null} */
  #report = null;
  /** The timer of a pause in typing, or of another try. @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** How often in a row the work could not be sent. */
  #failures = 0;
  /** A hidden player is loading. */
  #isRenewing = false;
  /** The student is waiting for the result of a try that they asked for. */
  #isRequested = false;
  /** The frame of the player that has `copy`, unless that is the visible one. @type {HTMLIFrameElement | undefined} */
  #frame;

  /**
   * @param {Player} player The visible player. Its API is initialized.
   * @param {string} task The homework's fragment.
   * @param {import('./durable.js').DurableStore} store
   */
  constructor(player, task, store) {
    this.player = player;
    this.presence = new Presence(player.API);
    this.copy = this.#copyOf(player);
    const { student, launchData, isNew, isInDoubt } = this.copy;
    this.journal = new Journal(store, {
      student: student.id,
      path: location.pathname,
      task,
      data: launchData,
      time: loadTime(player),
      isNew: isNew && !launchData,
      isInDoubt,
    });
  }

  /** Whether there is work that cannot be sent until the server's values have been read again. */
  get isBehind() {
    return this.isOpen && this.copy.hasUnsentWork && !this.copy.gate.isOpen();
  }

  /** Ends the visit without `LMSFinish`, which would send its old values. @param {'outdated' | 'stale'} reason */
  stop(reason) {
    this.isOpen = false;
    this.copy.gate.lock();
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

  /** Merges copies of the work into the page, and waits for its report. @param {string[]} copies @returns {Promise<Report>} */
  async restore([first, ...others]) {
    await drawn();
    return new Promise((done) => {
      onReport(done, true);
      const { name, id } = this.copy.student;
      kraftscopeHost.tell('student', [name, id, first, others.join(' ')]);
    });
  }

  /** @param {Report} report */
  report(report) {
    if (!this.continues()) return;
    this.journal.record(report.data);
    if (this.#failures === 0) setState('saving');
    this.ifLatest(() => {
      this.#report = report;
      this.#setResult(report);
      // Typed text may have to be sent as the page closes, which is too late to ask the server.
      if (report.isTyping && (this.#failures > 0 || this.#maybeOpenGate())) {
        this.#schedule(() => this.save(), TYPING_PAUSE_MS);
      } else {
        this.save();
      }
    });
  }

  /** Commits, or starts what has to happen first, and shows the result. */
  save() {
    this.ifLatest(() => {
      clearTimeout(this.#timer);
      if (this.#maybeOpenGate()) {
        this.#send(document.hidden);
        if (this.isBehind) this.#retryLater();
        else this.#clearFailures();
      } else if (this.isBehind) {
        void this.#renew();
      }
      this.showState();
      if (this.#report) warn(!this.copy.hasUnsentWork && !this.#report.isWhole ? 'overflow' : '');
    });
  }

  /** Tries again at once, because the student has asked for it. */
  saveOnRequest() {
    this.#isRequested = this.isBehind;
    this.save();
  }

  /** Shows where the work is, and what the student has to do about it. */
  showState() {
    if (!this.isOpen) return;
    if (this.#failures === 0) {
      setState(this.copy.hasUnsentWork ? 'saving' : 'saved');
      announce('');
      return;
    }
    setState('unsaved');
    const isKept = this.journal.isDurable() && this.#report?.isWhole !== false;
    if (this.#isRequested) announce('sending');
    else announce(isKept ? 'unsaved' : 'file-only');
  }

  /** Shows that the course system does not grade `copy`. @param {Report} progress */
  showUngraded(progress) {
    const { whyUngraded, score } = this.copy;
    // The last closing beacon may have completed the attempt.
    this.journal.confirm(this.copy.launchData);
    const isFinished = whyUngraded === 'closed' && progress.done === progress.total && score >= percentOf(progress);
    setState(isFinished ? 'finished' : 'ungraded');
    announce(isFinished ? 'finished' : whyUngraded, score);
  }

  finish() {
    if (!this.continues()) return;
    // There is no time to ask the database about other tabs, so the work waits for the next visit.
    if (this.journal.recover()) return this.stop('stale');
    clearTimeout(this.#timer);
    if (this.copy.gate.isOpen()) this.#send(true);
    this.copy.gate.finish();
    this.isOpen = false;
  }

  /** @param {Player} player Its API is initialized. */
  #copyOf(player) {
    return new Copy(player, new Gate(player, this.presence, () => this.journal.isOutdated()));
  }

  /** Sets the work, the score and the status. The last two never go down, even if earlier work could not be restored. @param {Report} report */
  #setResult(report) {
    const status = this.copy.get(STATUS);
    this.copy.set({
      'cmi.core.score.min': 0,
      'cmi.core.score.max': 100,
      [SCORE]: Math.max(percentOf(report), this.copy.score),
      [LOCATION]: `${report.done}/${report.total}`,
      [STATUS]: ['completed', 'passed'].includes(status) ? status : report.isComplete ? 'completed' : 'incomplete',
      [DATA]: report.data,
    });
  }

  /** Asks Moodle for its values if work is waiting for that, and returns whether the gate is open. */
  #maybeOpenGate() {
    // A commit would make the copy of a player that is loading out of date.
    if (this.#isRenewing) return false;
    if (this.isBehind && !this.copy.gate.isLocked) {
      const { breaks } = this.presence;
      const data = readFromMoodle();
      if (data !== null) this.copy.verify(data, breaks);
    }
    return this.copy.gate.isOpen();
  }

  /** @param {boolean} isLeaving */
  #send(isLeaving) {
    if (this.copy.send(isLeaving)) this.journal.confirm(this.copy.get(DATA));
  }

  /** Reads the attempt through a hidden player, and then saves. */
  async #renew() {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    const { breaks } = this.presence;
    const hidden = await loadPlayer(this.player);
    const fresh = hidden && this.#open(hidden.player, breaks);
    if (fresh) this.copy.verify(fresh.launchData, breaks);
    // An intact player stays in use, because a course system may commit the visible one's copy when it closes.
    if (fresh && this.copy.gate.isLocked) await this.#switchTo(fresh, hidden.frame);
    else hidden?.frame.remove();
    this.#isRenewing = false;
    // A break during the load is no failure: the server only has to be asked again.
    if (fresh && (this.copy.gate.isOpen() || !this.presence.isAway)) this.save();
    else this.#retryLater();
    this.showState();
  }

  /** The copy of a hidden player, unless it is old or another student's. @param {Player} player @param {number} breaks */
  #open(player, breaks) {
    if (!this.continues() || isStale(player) || !succeeds(() => player.API.LMSInitialize(''))) return null;
    const fresh = this.#copyOf(player);
    fresh.gate.markCurrent(breaks);
    const { id, name } = this.copy.student;
    return fresh.student.id === id && fresh.student.name === name ? fresh : null;
  }

  /** Continues with a hidden player, and with any work that it adds. @param {Copy} fresh @param {HTMLIFrameElement} frame */
  async #switchTo(fresh, frame) {
    // Merging the page's own, older work would bring back text that the student has deleted.
    const merged = this.copy.expects(fresh.launchData) ? null : await this.restore([fresh.launchData]);
    const report = merged ?? this.#report;
    // The teacher may have replaced the homework, whose new work this page must not overwrite.
    if (!report || merged?.isRestored === false) return this.stop('stale');
    if (!this.continues()) return;
    this.#frame?.remove();
    this.#frame = frame;
    this.copy = fresh;
    if (fresh.whyUngraded) {
      this.isOpen = false;
      return this.showUngraded(report);
    }
    fresh.keepOpen();
    this.#setResult(report);
  }

  /** Nothing is sent by itself during a break, when the student may be working elsewhere. */
  #retryLater() {
    const wait = Math.min(this.#failures * RETRY_STEP_MS, MAX_RETRY_MS);
    this.#failures += 1;
    this.#isRequested = false;
    this.#schedule(() => this.presence.isAway || this.save(), wait);
  }

  #clearFailures() {
    this.#failures = 0;
    this.#isRequested = false;
  }

  /** @param {() => void} work @param {number} ms */
  #schedule(work, ms) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(work, ms);
  }
}
