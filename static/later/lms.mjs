/**
 * Runs homework inside a course system, as a SCORM 1.2 content object. The page in a package (`scorm.mjs`) calls
 * `start` before the app loads.
 *
 * The course system is the only place where work is stored: the browser's storage is replaced with memory, so the next
 * student on this computer finds nothing. Without a course system, the page is ordinary homework.
 *
 * Source: the SCORM 1.2 Run-Time Environment. Left out: interactions, objectives and a mastery score.
 */
import { drawn } from './page.mjs';
import { open } from './student.mjs';
import { button, make, words } from './window.mjs';

/**
 * @typedef {Record<'LMSInitialize' | 'LMSFinish' | 'LMSCommit' | 'LMSGetValue', (argument: string) => unknown>
 *   & { LMSSetValue: (name: string, value: string) => unknown }} Api
 */
/** @typedef {import('./student.mjs').Homework} Homework */

/** The limit of `cmi.suspend_data`. */
const MAX_SUSPEND_CHARS = 4096;
/** How long typing must pause before it is committed. A result is committed at once. */
const TYPING_PAUSE_MS = 1000;
/** The wait before a failed commit is repeated. */
const RETRY_MS = 15_000;

/** The API of the nearest frame that has one, above this window or above the one that opened it. @returns {Api | null} */
function findApi() {
  for (const first of [window, window.opener, window.top?.opener]) {
    for (let frame = first; frame; frame = frame.parent === frame ? null : frame.parent) {
      try {
        if (frame.API?.LMSInitialize) return frame.API;
      } catch {
        // This frame has another origin, but one above it may not.
      }
    }
  }
  return null;
}

/** Replaces both storage areas with empty ones that last as long as the page. */
function isolateStorage() {
  for (const name of ['localStorage', 'sessionStorage']) {
    /** @type {Map<string, string>} */
    const items = new Map();
    /** @type {Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>} */
    const value = {
      getItem: (key) => items.get(key) ?? null,
      setItem: (key, text) => { items.set(key, String(text)); },
      removeItem: (key) => { items.delete(key); },
    };
    Object.defineProperty(window, name, { value, configurable: true });
  }
}

/** Milliseconds as a `CMITimespan`: `HHHH:MM:SS`. @param {number} ms */
function timespan(ms) {
  const seconds = Math.min(Math.round(ms / 1000), 9999 * 3600);
  return [seconds / 3600, (seconds / 60) % 60, seconds % 60].map((part, place) => String(Math.floor(part)).padStart(place ? 2 : 4, '0')).join(':');
}

/** The problem that the student was last told about. */
let problem = '';

/** Shows a problem until it is dismissed or over. An empty key removes it. @param {string} key */
async function warn(key) {
  if (key === problem) return;
  problem = key;
  const [say] = await Promise.all([words(), drawn()]);
  if (key !== problem) return;
  document.querySelector('[data-testid=lms-warning]')?.remove();
  if (!key) return;
  const line = make('div', { className: 'notice newer', role: 'alert', id: 'lms-warning' }, say(`scorm.${key}`));
  line.append(button('lms-close', say('close'), () => line.remove(), 'small'));
  document.body.append(line);
}

/**
 * The work as `cmi.suspend_data`. If it is too long, the longest runs, rules and texts are left out until it fits. That
 * never changes the score.
 * @param {Homework} homework @returns {Promise<{ data: string, isWhole: boolean }>}
 */
async function suspendData(homework) {
  const { state } = homework;
  /** Each part that can be left out, as its container and key. @type {[any, string | number][]} */
  const parts = state.replies.map((reply) => [reply, 1]);
  for (const work of Object.values(state.work)) {
    for (const key of ['script', 'rule', 'shift']) if (key in work) parts.push([work, key]);
    for (const card of Object.keys(work.goals ?? {})) parts.push([work.goals, card]);
  }
  const size = (/** @type {[any, string | number]} */ [owner, key]) => String(owner[key]).length;
  parts.sort((one, other) => size(one) - size(other));
  for (let isWhole = true; ; isWhole = false) {
    const [data, longest] = [await homework.save(state), parts.pop()];
    if (data.length <= MAX_SUSPEND_CHARS) return { data, isWhole };
    if (!longest) return { data: '', isWhole: false };
    const [owner, key] = longest;
    owner[key] = key === 'shift' ? undefined : '';
  }
}

/** One visit of a student, from `LMSInitialize` to `LMSFinish`. */
class Session {
  began = performance.now();
  isOpen = true;
  /** Counts the changes, so that a slow save never overwrites a newer one. */
  changes = 0;
  /** The score and progress that were last committed. */
  committed = '';
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  timer;

  /** @param {Api} api */
  constructor(api) {
    this.api = api;
  }

  /** Calls the API. A course system that throws has failed. @param {(api: Api) => unknown} work */
  call(work) {
    try {
      return this.isOpen ? String(work(this.api) ?? '') : '';
    } catch {
      return '';
    }
  }

  /** @param {string} name */
  get(name) {
    return this.call((api) => api.LMSGetValue(name));
  }

  /** Returns whether every value was accepted. @param {Record<string, string | number>} values */
  set(values) {
    return Object.entries(values).map(([name, value]) => this.call((api) => api.LMSSetValue(name, String(value)))).every((result) => result === 'true');
  }

  commit() {
    this.set({ 'cmi.core.session_time': timespan(performance.now() - this.began) });
    return this.call((api) => api.LMSCommit('')) === 'true';
  }

  /** Sets the score and the status. Neither goes down, even if earlier work could not be restored. @param {Homework} homework */
  setResult({ progress: { score, max, done, total } }) {
    const percent = Math.round((max > 0 ? score / max : done / total) * 10_000) / 100;
    const isComplete = ['completed', 'passed'].includes(this.get('cmi.core.lesson_status'));
    return this.set({
      'cmi.core.score.min': 0,
      'cmi.core.score.max': 100,
      'cmi.core.score.raw': Math.max(percent, Math.min(100, Number(this.get('cmi.core.score.raw')) || 0)),
      'cmi.core.lesson_location': `${done}/${total}`,
      ...(isComplete ? {} : { 'cmi.core.lesson_status': done === total ? 'completed' : 'incomplete' }),
    });
  }

  /** Reports a change. The result is set at once, because the page may close before the work is compressed. @param {Homework} homework */
  async report(homework) {
    const [change, progress, isSet] = [++this.changes, JSON.stringify(homework.progress), this.setResult(homework)];
    const { data, isWhole } = await suspendData(homework);
    if (change !== this.changes) return;
    const isKept = this.set({ 'cmi.suspend_data': data }) && isSet;
    const commit = () => {
      const isSaved = this.commit() && isKept;
      this.committed = isSaved ? progress : '';
      if (!this.isOpen) return;
      document.documentElement.dataset.lms = isSaved ? 'saved' : 'unsaved';
      warn(!isSaved ? 'unsaved' : isWhole ? '' : 'overflow');
      if (!isSaved) this.timer = setTimeout(() => this.report(homework), RETRY_MS);
    };
    clearTimeout(this.timer);
    if (progress === this.committed) this.timer = setTimeout(commit, TYPING_PAUSE_MS);
    else commit();
  }

  finish() {
    clearTimeout(this.timer);
    this.commit();
    this.call((api) => api.LMSFinish(''));
    this.isOpen = false;
  }
}

/** Restores the student's name and work, and reports every later change. @param {Session} session @param {string} task */
async function connect(session, task) {
  addEventListener('pagehide', () => session.finish());
  // A page that the browser kept in memory has finished its session.
  addEventListener('pageshow', ({ persisted }) => { if (persisted) location.reload(); });
  // Course systems that save with a synchronous request can no longer do so in `pagehide`.
  document.addEventListener('visibilitychange', () => { if (document.hidden) session.commit(); });
  const isGraded = session.get('cmi.core.credit') !== 'no-credit' && session.get('cmi.core.lesson_mode') !== 'review';
  // Otherwise the course system may start a new attempt next time.
  if (isGraded) session.set({ 'cmi.core.exit': 'suspend' });
  const homework = await open(task);
  if (!await homework.restore(session.get('cmi.suspend_data'))) warn('lost');
  // The name has the form "Last, First". A Chinese name keeps that order.
  const name = session.get('cmi.core.student_name').replace(/^(\p{sc=Han}+), *(\p{sc=Han}+)$/u, '$1$2').replace(/^([^,]*),(.*)$/, '$2 $1').trim();
  const who = { name, number: session.get('cmi.core.student_id') }[homework.outline.enter];
  if (who) homework.setName(who);
  document.documentElement.dataset.lms = isGraded ? 'saved' : 'review';
  if (!isGraded) return;
  if (['', 'not attempted'].includes(session.get('cmi.core.lesson_status'))) session.set({ 'cmi.core.lesson_status': 'incomplete' });
  session.commit();
  homework.subscribe(() => session.report(homework));
}

/** Opens the package's homework, and connects it to the course system if there is one. */
export async function start() {
  const [task, fragment] = JSON.parse(document.querySelector('meta[name=kraftscope-task]')?.getAttribute('content') ?? '');
  const api = findApi();
  if (api || !location.hash) history.replaceState(null, '', fragment);
  if (!api) {
    if (window.parent !== window || window.opener) warn('absent');
    return;
  }
  isolateStorage();
  const session = new Session(api);
  if (session.call(() => api.LMSInitialize('')) === 'true') await connect(session, task);
  else warn('absent');
}
