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
import { button, make, prepare, words } from './window.mjs';

/**
 * @typedef {Record<'LMSInitialize' | 'LMSFinish' | 'LMSCommit' | 'LMSGetValue', (argument: string) => unknown>
 *   & { LMSSetValue: (name: string, value: string) => unknown }} Api
 */
/** @typedef {import('./student.mjs').Homework} Homework */

/** The limit of `cmi.suspend_data`, less the space that `nearCopy` appends. */
const MAX_SUSPEND_CHARS = 4095;
/** How long typing must pause before it is committed. A result is committed at once. */
const TYPING_PAUSE_MS = 1000;
/** The wait before a failed commit is repeated. */
const RETRY_MS = 15_000;
/** A property of the API that records a failed commit. Like Moodle's record of what it has sent, it survives a reload. */
const FAILED = 'kraftscopeCommitFailed';
const [STATUS, SCORE] = ['cmi.core.lesson_status', 'cmi.core.score.raw'];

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

/** The text of the banner, if there is one. @type {{ key: string, given: Record<string, number> }} */
let banner = { key: '', given: {} };

/** Draws the banner above the app, in the page's language. */
async function drawBanner() {
  await drawn();
  const say = await prepare('homework.css');
  const { key, given } = banner;
  document.querySelector('.hw-banner')?.remove();
  if (!key) return;
  const title = key === 'unsaved' ? [] : [make('b', { textContent: say('scorm.ungraded') }), ' '];
  const line = make('p', { className: 'hw-banner', role: 'alert', id: 'lms-banner' }, ...title, say(`scorm.${key}`, given));
  line.dataset.key = key;
  document.body.prepend(line);
}

/**
 * Explains why work is not being graded, in a banner that cannot be dismissed. An empty key removes it.
 * @param {string} key @param {Record<string, number>} [given]
 */
function announce(key, given = {}) {
  if (key === banner.key) return;
  banner = { key, given };
  drawBanner();
}

/** Tells `homework.css` what to show. @param {'saved' | 'saving' | 'unsaved' | 'ungraded' | 'finished'} state */
function setState(state) {
  document.documentElement.dataset.lms = state;
}

/** The share of the points, to two decimals. @param {import('./student.mjs').Progress} progress */
const percentOf = ({ score, max, done, total }) => Math.round((max > 0 ? score / max : done / total) * 10_000) / 100;

/** A different value that does no harm if the course system keeps it. @param {string} name @param {string} value */
function nearCopy(name, value) {
  if (name === STATUS) return value === 'incomplete' ? 'browsed' : 'incomplete';
  if (name.startsWith('cmi.core.score.')) return (Number(value) + (Number(value) < 100 ? 0.001 : -0.001)).toFixed(3);
  return name === 'cmi.core.exit' ? '' : `${value} `;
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
  /** The last change whose work has been passed to the API, and whether all of that work fitted. */
  passed = { change: 0, isWhole: true };
  /** The score and progress that were last reported. */
  reported = '';
  /** The values that the course system is known to have. @type {Record<string, string>} */
  confirmed = {};
  /** The values that have changed since the last successful commit. @type {Record<string, string>} */
  pending = {};
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  timer;

  /** @param {Api} api */
  constructor(api) {
    this.api = api;
    this.hasFailed = Reflect.get(api, FAILED) === true;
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

  /** The score that the course system has, without the difference of a `nearCopy`. */
  get score() {
    return Math.round(Math.min(100, Number(this.get(SCORE)) || 0) * 100) / 100;
  }

  /** Passes values to the API, and returns whether it accepted all of them. @param {[string, string][]} values */
  put(values) {
    return values.map(([name, value]) => this.call((api) => api.LMSSetValue(name, value))).every((result) => result === 'true');
  }

  /** Sets values for the next commit. @param {Record<string, string | number>} values */
  set(values) {
    const texts = Object.entries(values).map(([name, value]) => /** @type {[string, string]} */ ([name, String(value)]));
    const changed = texts.filter(([name, value]) => value !== (this.pending[name] ?? this.confirmed[name]));
    Object.assign(this.pending, Object.fromEntries(changed));
    this.put(changed);
  }

  /**
   * Returns whether the course system has every value. Moodle sends only values that differ from its previous request,
   * even if that request failed. So after a failure, a commit of near copies comes first.
   */
  commit() {
    const pending = Object.entries(this.pending);
    const send = () => this.call((api) => api.LMSCommit('')) === 'true';
    this.put([['cmi.core.session_time', timespan(performance.now() - this.began)]]);
    if (this.hasFailed) this.put(pending.map(([name, value]) => [name, nearCopy(name, value)]));
    const isReachable = !this.hasFailed || send();
    const isAccepted = this.put(pending);
    this.hasFailed = !(isReachable && send() && isAccepted);
    if (!this.hasFailed) [this.confirmed, this.pending] = [{ ...this.confirmed, ...this.pending }, {}];
    return !this.hasFailed;
  }

  /** Commits, shows the result, and retries until it succeeds. */
  save() {
    if (!this.isOpen) return;
    clearTimeout(this.timer);
    const isSaved = this.commit();
    Reflect.set(this.api, FAILED, !isSaved);
    setState(!isSaved ? 'unsaved' : this.passed.change === this.changes ? 'saved' : 'saving');
    announce(isSaved ? '' : 'unsaved');
    if (this.passed.change > 0) warn(isSaved && !this.passed.isWhole ? 'overflow' : '');
    if (!isSaved) this.timer = setTimeout(() => this.save(), RETRY_MS);
  }

  /** Sets the score and the status. Neither goes down, even if earlier work could not be restored. @param {Homework} homework */
  setResult({ progress }) {
    const status = this.get(STATUS);
    this.set({
      'cmi.core.score.min': 0,
      'cmi.core.score.max': 100,
      [SCORE]: Math.max(percentOf(progress), this.score),
      'cmi.core.lesson_location': `${progress.done}/${progress.total}`,
      [STATUS]: ['completed', 'passed'].includes(status) ? status : progress.done === progress.total ? 'completed' : 'incomplete',
    });
  }

  /** Reports a change. The result is set at once, because the page may close before the work is compressed. @param {Homework} homework */
  async report(homework) {
    const [change, progress] = [++this.changes, JSON.stringify(homework.progress)];
    if (!this.hasFailed) setState('saving');
    this.setResult(homework);
    const { data, isWhole } = await suspendData(homework);
    if (change !== this.changes) return;
    this.set({ 'cmi.suspend_data': data });
    const isTyping = progress === this.reported;
    [this.passed, this.reported] = [{ change, isWhole }, progress];
    clearTimeout(this.timer);
    if (isTyping) this.timer = setTimeout(() => this.save(), TYPING_PAUSE_MS);
    else this.save();
  }

  finish() {
    clearTimeout(this.timer);
    this.commit();
    this.call((api) => api.LMSFinish(''));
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

/** Restores the student's work and name. Returns whether the work could be read. @param {Session} session @param {Homework} homework */
async function restore(session, homework) {
  const isRestored = await homework.restore(session.get('cmi.suspend_data').trim());
  // The name has the form "Last, First". A Chinese name keeps that order.
  const name = session.get('cmi.core.student_name').replace(/^(\p{sc=Han}+), *(\p{sc=Han}+)$/u, '$1$2').replace(/^([^,]*),(.*)$/, '$2 $1').trim();
  const who = { name, number: session.get('cmi.core.student_id') }[homework.outline.enter];
  if (who) homework.setName(who);
  return isRestored;
}

/** Opens the homework, and reports every change if the visit is graded. @param {Session} session @param {string} task */
async function connect(session, task) {
  const reason = whyUngraded(session);
  // This cannot wait for the homework to load. When a session ends as `not attempted`, Moodle marks the attempt as
  // completed and grades no later visit.
  if (['', 'not attempted'].includes(session.get(STATUS))) session.set({ [STATUS]: reason ? 'browsed' : 'incomplete' });
  // Otherwise the course system may start a new attempt next time.
  if (!reason) session.set({ 'cmi.core.exit': 'suspend' });
  addEventListener('pagehide', () => session.finish());
  // A page that the browser kept in memory has finished its session.
  addEventListener('pageshow', ({ persisted }) => { if (persisted) location.reload(); });
  const homework = await open(task);
  if (!await restore(session, homework)) warn('lost');
  const { progress } = homework;
  if (reason) {
    const isFinished = reason === 'closed' && progress.done === progress.total && session.score >= percentOf(progress);
    setState(isFinished ? 'finished' : 'ungraded');
    announce(isFinished ? 'finished' : reason, { score: session.score });
    return;
  }
  // Course systems that save with a synchronous request can no longer do so in `pagehide`.
  document.addEventListener('visibilitychange', () => { if (document.hidden) session.save(); });
  homework.subscribe(() => session.report(homework));
  // An earlier visit may have saved the work but not its score.
  if (progress.done > 0 || Object.keys(homework.state.work).length > 0) await session.report(homework);
  else session.save();
}

/** Opens the package's homework, and connects it to the course system if there is one. */
export async function start() {
  const [task, fragment] = JSON.parse(document.querySelector('meta[name=kraftscope-task]')?.getAttribute('content') ?? '');
  const api = findApi();
  if (api || !location.hash) history.replaceState(null, '', fragment);
  new MutationObserver(() => { if (banner.key) drawBanner(); }).observe(document.documentElement, { attributeFilter: ['lang'] });
  const session = api && new Session(api);
  if (session?.call((found) => found.LMSInitialize('')) === 'true') {
    isolateStorage();
    await connect(session, task);
  } else if (api || window.parent !== window || window.opener) {
    announce('absent');
  }
}
