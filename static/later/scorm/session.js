/**
 * One visit of a student. It sends each change, and keeps three properties, of which the earlier one wins a conflict: it
 * starts no attempt in Moodle, the course system gets every point that the page shows, and no commit overwrites work from
 * another device.
 *
 * Moodle is asked for its values before each commit (`moodle.js`), and other systems after a break (`server.js`). If they
 * have changed, the visit merges them into the page, and continues with a new connection. If only the score can be read,
 * it commits unless that is higher than its own. The page is never reloaded, so the student keeps their place. If the
 * server cannot be reached, the work waits in the journal, and the visit tries again while the student is there.
 */
import { drawn } from '../page.js';
import { Copy, DATA, LOCATION, SCORE, SCORE_TOLERANCE, STATUS } from './copy.js';
import { directCopy, reconnect } from './direct.js';
import { Gate, gateOf, succeeds } from './gate.js';
import { Gradebook } from './gradebook.js';
import { Journal } from './journal.js';
import { findMoodle } from './moodle.js';
import { announce, setState, showOutdated, warn } from './notices.js';
import { isStale, loadTime } from './player.js';
import { Presence } from './presence.js';
import { isReachable, loadPlayer } from './server.js';

/** @typedef {import('./commit.js').Player} Player */
/**
 * What the page reports after every change: `CourseReport` in `web/logic/src/screens/homework/mod.rs`.
 * @typedef {{ points: number, max: number, done: number, total: number, data: string, work: string,
 *   isStarted: boolean, isComplete: boolean, isPartial: boolean, isRestored: boolean, isTyping: boolean }} Report
 */

/** How long typing must pause before it is committed. Any other change is committed at once. */
const TYPING_PAUSE_MS = 1000;
/** The wait before another try grows by this much with each failure. */
const RETRY_STEP_MS = 2000;
const MAX_RETRY_MS = 30_000;
/** A working server that sends no hidden player this often in a row will never send one. */
const MAX_REFUSALS = 2;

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
  /** How often in a row a working server has sent no hidden player. */
  #refusals = 0;
  /** A hidden player is loading, or another device's work is being merged. */
  #isRenewing = false;
  /** The student is waiting for the result of a try that they asked for. */
  #isRequested = false;
  /** The frame of the player that has `copy`, unless that is the visible one. @type {HTMLIFrameElement | undefined} */
  #frame;
  /** The score of another device's work, while that cannot be read and is better. @type {number | null} */
  #betterScore = null;
  #gradebook = new Gradebook();

  /**
   * @param {Player} player The visible player. Its API is initialized.
   * @param {string} task The homework's fragment.
   * @param {import('./durable.js').DurableStore} store
   */
  constructor(player, task, store) {
    this.player = player;
    this.presence = new Presence(player.API);
    this.moodle = findMoodle(player);
    this.copy = this.#copyOf(player);
    const reading = isStale(player) ? this.#refresh() : null;
    if (!reading) this.moodle?.enquire();
    const { student, launchData, isNew, isInDoubt } = this.copy;
    /** Whether this is the attempt's first visit. */
    this.isNew = isNew && !launchData && !(reading && !reading.values);
    /** Whether the page has come from the browser's history, and nothing tells how old its copy is. */
    this.isStale = isStale(player) && !reading;
    this.journal = new Journal(store, {
      student: student.id,
      path: location.pathname,
      task,
      attempt: this.moodle?.attempt,
      data: launchData,
      time: reading ? Date.now() : loadTime(player),
      isNew: this.isNew,
      isInDoubt,
    });
    // The browser keeps the work for as long as Moodle cannot return it, unless the attempt has ended since.
    this.isClosed = reading?.values === null && this.journal.lacksWork;
  }

  /** Why the course system does not grade this visit; empty if it does. */
  get whyUngraded() {
    return this.copy.whyUngraded || (this.isClosed ? 'closed' : '');
  }

  /** Whether leaving now may lose work. */
  get isAtRisk() {
    return (this.isBehind && this.#betterScore === null) || (this.#isAbridged() && !this.journal.isDurable());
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
    this.journal.record(report.work, this.#resultOf(report));
    if (this.#failures === 0 && this.#betterScore === null) setState('saving');
    this.ifLatest(() => {
      this.#report = report;
      this.#setResult(report);
      const isWaiting = this.#failures > 0 || this.#betterScore !== null;
      // Typed text may have to be sent as the page closes, which is too late to ask the server.
      if (report.isTyping && !isWaiting && this.isBehind) this.#askMoodle();
      if (report.isTyping && (isWaiting || this.#mayCommit())) this.#schedule(() => this.save(), TYPING_PAUSE_MS);
      else this.save();
    });
  }

  /** Commits, or starts what has to happen first, and shows the result. */
  save() {
    this.ifLatest(() => {
      clearTimeout(this.#timer);
      if (this.#mayHaveChanged()) this.#askMoodle();
      if (this.#mayCommit()) {
        this.#send(document.hidden);
        if (this.isBehind) this.#retryLater();
        else this.#clearFailures();
      } else if (this.isBehind && !this.#isRenewing) {
        if (!this.moodle) void this.#renew();
        else if (this.#betterScore === null) this.#retryLater();
      }
      if (this.moodle && !this.copy.hasUnsentWork) {
        void this.#gradebook.update(this.moodle, this.copy).then(() => this.showState());
      }
      this.showState();
      if (this.#isAbridged()) warn(this.journal.isDurable() ? 'overflow' : '');
      else if (this.#report) warn(this.#report.isPartial ? 'partial' : '');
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
    if (this.#betterScore !== null) {
      setState('ungraded');
      announce('elsewhere', this.#betterScore);
    } else if (this.#failures > 0) {
      setState('unsaved');
      announce(this.#isRequested ? 'sending' : this.#adviceOnUnsentWork());
    } else {
      if (this.copy.hasUnsentWork) setState('saving');
      else setState(this.#isAbridged() ? 'partly-saved' : 'saved');
      const grade = this.#gradebook.otherGrade;
      if (this.#isAbridged() && !this.journal.isDurable()) announce('file-only');
      else announce(grade === null ? '' : 'other-grade', grade ?? 0);
    }
  }

  /** Shows that the course system does not grade `copy`. @param {Report} progress */
  showUngraded(progress) {
    const { whyUngraded } = this;
    const { score } = this.copy;
    // The last closing beacon may have completed the attempt.
    if (!this.isClosed) this.journal.confirm(this.copy.launchData, true);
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
    return new Copy(
      player,
      gateOf(player, this.presence, () => this.journal.isOutdated()),
    );
  }

  /** The work, the score and the status. The last two never go down, even if earlier work could not be restored. @param {Report} report */
  #resultOf(report) {
    const status = this.copy.get(STATUS);
    return {
      'cmi.core.score.min': '0',
      'cmi.core.score.max': '100',
      [SCORE]: String(Math.max(percentOf(report), this.copy.score)),
      [LOCATION]: `${report.done}/${report.total}`,
      [STATUS]: ['completed', 'passed'].includes(status) ? status : report.isComplete ? 'completed' : 'incomplete',
      [DATA]: report.work.length < (this.moodle?.maxDataChars ?? 0) ? report.work : report.data,
    };
  }

  /** @param {Report} report */
  #setResult(report) {
    this.copy.set(this.#resultOf(report));
  }

  /** Whether only this browser has the whole work. */
  #isAbridged() {
    return this.#report !== null && this.#resultOf(this.#report)[DATA] !== this.#report.work;
  }

  #adviceOnUnsentWork() {
    if (this.moodle?.allowsEntry === false) return 'last-visit';
    return this.journal.isDurable() ? 'unsaved' : 'file-only';
  }

  /** A commit would make the copy of a player that is loading out of date. */
  #mayCommit() {
    return !this.#isRenewing && this.copy.gate.isOpen();
  }

  /** @param {boolean} isLeaving */
  #send(isLeaving) {
    if (this.copy.send(isLeaving))
      this.journal.confirm(this.copy.get(DATA), this.moodle?.canReadBack(this.copy) ?? true);
  }

  /** Whether Moodle has to be asked before a commit. Its pages are too slow for every pause in typing. */
  #mayHaveChanged() {
    if (!this.moodle || !this.copy.hasUnsentWork) return false;
    if (this.isBehind) return true;
    if (document.hidden) return false;
    return !this.#report?.isTyping || this.#isBetter(this.moodle.readScore());
  }

  /** @param {number | null} score */
  #isBetter(score) {
    return (score ?? 0) > this.copy.score + SCORE_TOLERANCE;
  }

  /** Opens the gate, unless Moodle does not answer, or has work that must not be overwritten. */
  #askMoodle() {
    const { moodle, copy } = this;
    if (!moodle || this.#isRenewing) return;
    const { breaks } = this.presence;
    const reading = moodle.read(copy);
    if (!reading) return;
    const { values, score, isNewLogin } = reading;
    this.#betterScore = !values && this.#isBetter(score) ? score : null;
    if (values && !copy.expects(values[DATA])) {
      copy.gate.lock();
      void this.#merge(directCopy(moodle, values, this.#openGate));
    } else if (this.#betterScore !== null) {
      copy.gate.lock();
    } else if (copy.gate.isLocked || isNewLogin) {
      reconnect(moodle, copy, this.#openGate);
    } else {
      copy.gate.markCurrent(breaks);
    }
  }

  /** Replaces the copy of a stale player with as much as Moodle reveals. */
  #refresh() {
    const { moodle, copy } = this;
    const reading = moodle?.read(copy);
    if (!moodle || !reading || copy.whyUngraded) return reading;
    if (reading.values) {
      this.copy = directCopy(moodle, reading.values, this.#openGate);
    } else {
      copy.isNew &&= reading.score === null;
      reconnect(moodle, copy, this.#openGate);
    }
    return reading;
  }

  /** @type {import('./direct.js').OpenGate} */
  #openGate = (connection) => {
    const gate = new Gate(connection, this.presence, () => this.journal.isOutdated());
    gate.markCurrent(this.presence.breaks);
    return gate;
  };

  /** @param {Copy} fresh */
  async #merge(fresh) {
    this.#isRenewing = true;
    await this.#switchTo(fresh);
    this.#isRenewing = false;
    this.save();
  }

  /** Reads the attempt through a hidden player, and then saves. */
  async #renew() {
    this.#isRenewing = true;
    const { breaks } = this.presence;
    const wasReachable = isReachable();
    const hidden = await loadPlayer(this.player);
    const fresh = hidden && this.#open(hidden.player, breaks);
    this.#refusals = !hidden && (await wasReachable) && (await isReachable()) ? this.#refusals + 1 : 0;
    if (fresh) this.copy.verify(fresh.launchData, breaks);
    else if (this.#refusals >= MAX_REFUSALS) this.copy.gate.markCurrent(breaks);
    // An intact player stays in use, because a course system may commit the visible one's copy when it closes.
    if (fresh && this.copy.gate.isLocked) await this.#switchTo(fresh, hidden.frame);
    else hidden?.frame.remove();
    this.#isRenewing = false;
    // A break during the load is no failure: the server only has to be asked again.
    if (this.copy.gate.isOpen() || (fresh && !this.presence.isAway)) this.save();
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

  /** Continues with a new copy, and with any work that it adds. @param {Copy} fresh @param {HTMLIFrameElement} [frame] */
  async #switchTo(fresh, frame) {
    // Merging the page's own, older work would bring back text that the student has deleted.
    const merged =
      fresh.launchData === '' || this.copy.expects(fresh.launchData) ? null : await this.restore([fresh.launchData]);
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
