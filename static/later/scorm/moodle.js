/**
 * Reads and writes one attempt on Moodle's server, beside the SCORM API. No request here starts an attempt.
 *
 * Only the player's page has the stored work. Loading it counts as entering the activity: with *Force new attempt* that
 * can start an attempt, and *Lock after final attempt* refuses it. So the entry page is read first, whose form shows what
 * entering would do. If the player cannot be loaded safely, the table of contents still has the attempt's score.
 *
 * Requests are synchronous, like Moodle's own commits, so that an answer is saved before its verdict appears.
 *
 * Source: in Moodle's `mod/scorm`, `view.php`, `player.php`, `prereqs.php`, `datamodel.php` and `index.php`,
 * `scorm_check_mode` in `lib.php`, and `scorm_print_launch` in `locallib.php`.
 * Left out: grades that a teacher has overridden, or that exceed the activity's maximum.
 */
import { SCORE, SCORE_TOLERANCE, STATUS } from './copy.js';

/** @typedef {Record<string, string>} Values */
/**
 * What the server has.
 * @typedef {object} Reading
 * @property {Values | null} values The attempt, unless only its score can be read.
 * @property {number | null} score
 * @property {boolean} isNewLogin Whether the student has logged in again, which ends the visible player's access.
 */

const FRAME = /\/mod\/scorm\/loadSCO\.php\?/;
const SESSION_KEY = /"sesskey":"(\w+)"/;
/** Releases before 4.5 have only the second form. */
const USER = /(?:"userId":|data-userid=")(\d+)/;
const COURSE = /<body[^>]* course-(\d+) [^>]*cmid-(\d+)/;
const ENTRY_FORM = /<form[^>]*id="scormviewform".*?<\/form>/s;
const PREVIEW_BUTTON = /<button[^>]*value="browse"/;
const FORCED_ATTEMPT = /<input(?=[^>]*type="hidden")(?=[^>]*name="newattempt")/;
const PLAYER_VALUES = /M\.scorm_api\.init\(Y, (\{.*?\}\}), \{/;
const PLAYER_ATTEMPT = /&amp;attempt=(\d+)"/;
const CONTENTS_SCORE = /:&nbsp;([\d.]+)\)/;
const LAST_CELL = /lastcol"[^>]*>([^<]*)</;

/** The response's text; empty for an error status. Throws without a connection. @param {string} url @param {URLSearchParams} [form] */
function request(url, form) {
  const http = new XMLHttpRequest();
  http.open(form ? 'POST' : 'GET', url, false);
  http.send(form);
  return http.status === 200 ? http.responseText : '';
}

/** @param {string | undefined} text */
const numberOf = (text) => (text ? Number(text) : null);

/** The attempt that the package's frame shows; `null` in other course systems. @param {Window} player */
export function findMoodle(player) {
  const source = /** @type {HTMLIFrameElement | null} */ (window.frameElement)?.src ?? '';
  return FRAME.test(source) && new URL(source).searchParams.has('attempt') ? new Moodle(source, player) : null;
}

export class Moodle {
  /** Whether the student could enter again, when the entry page was last read. */
  allowsEntry = true;
  /** Whether the work could be read then. */
  #isReadable = false;
  #sessionKey;
  #user;
  #activity;
  #item;
  /** The ids of the course and the course module, once the entry page has been read. @type {string[]} */
  #course = [];
  /** The mode in which the player starts no attempt; empty if there is none. */
  #safeMode = '';

  /** @param {string} frameUrl @param {Window} player */
  constructor(frameUrl, player) {
    const query = new URL(frameUrl).searchParams;
    const config = Reflect.get(player, 'M')?.cfg;
    /** It loads the current package into the same player. */
    this.frameUrl = frameUrl;
    this.attempt = Number(query.get('attempt'));
    /** The limit of the suspend data: 64,000, unless the site's *SCORM standards mode* is on. */
    this.maxDataChars = Number(/\{0,(\d+)\}/.exec(Reflect.get(player, 'CMIString4096'))?.[1] ?? 0);
    this.#activity = query.get('a') ?? '';
    this.#item = query.get('scoid') ?? '';
    this.#sessionKey = String(config?.sesskey ?? '');
    this.#user = String(config?.userId ?? '');
  }

  /** Reads the entry page, and returns whether the server answers and this student is logged in. */
  enquire() {
    const page = this.#get('view.php', { a: this.#activity, preventskip: '1' });
    const sessionKey = SESSION_KEY.exec(page)?.[1];
    const user = USER.exec(page)?.[1];
    if (!sessionKey || (sessionKey !== this.#sessionKey && user !== this.#user)) return false;
    const form = ENTRY_FORM.exec(page)?.[0] ?? '';
    this.#sessionKey = sessionKey;
    this.#user = user ?? this.#user;
    this.#course = COURSE.exec(page)?.slice(1) ?? [];
    if (PREVIEW_BUTTON.test(form)) this.#safeMode = 'browse';
    else this.#safeMode = form && !FORCED_ATTEMPT.test(form) ? 'normal' : '';
    this.allowsEntry = form !== '';
    this.#isReadable = this.#safeMode !== '';
    return true;
  }

  /**
   * Reads as much of the attempt as is safe. Returns `null` if the server does not answer this student.
   * @param {import('./copy.js').Copy} copy
   * @returns {Reading | null}
   */
  read(copy) {
    const previousKey = this.#sessionKey;
    if (!this.enquire()) return null;
    // A beacon that completes the attempt may arrive between the two requests.
    const mayComplete = copy.isInDoubt && copy.get(STATUS) === 'completed';
    const isSafe = this.#safeMode === 'browse' || (this.#safeMode === 'normal' && !mayComplete);
    const values = isSafe ? this.#readPlayer() : null;
    this.#isReadable = values !== null;
    const score = values ? numberOf(values[SCORE]) : this.readScore();
    return { values, score, isNewLogin: previousKey !== this.#sessionKey };
  }

  /** Whether a page that loses this work can get it back from the server. @param {import('./copy.js').Copy} copy */
  canReadBack(copy) {
    // Entering a completed attempt may start another.
    return this.#isReadable && (this.#safeMode === 'browse' || copy.get(STATUS) !== 'completed');
  }

  /** An attempt's score; `null` if it has none, or the server does not say. This request is cheap. */
  readScore(attempt = this.attempt) {
    return numberOf(CONTENTS_SCORE.exec(this.#get('prereqs.php', this.#identify(attempt)))?.[1]);
  }

  /** The grade that the activity's settings make of all attempts; `null` if the server does not say. */
  async readGrade() {
    const [course, module] = this.#course;
    if (!course) return null;
    const page = await fetch(this.#url('index.php', { id: course }))
      .then((response) => response.text())
      .catch(() => '');
    const row = page.split(`href="view.php?id=${module}"`)[1] ?? '';
    return numberOf(/: ([\d.]+)$/.exec(LAST_CELL.exec(row)?.[1] ?? '')?.[1]);
  }

  /**
   * Stores values, and returns whether the server has confirmed that.
   * @param {Values} values
   * @param {(url: string, form: URLSearchParams) => unknown} onNoRequest Called if no request is possible.
   */
  write(values, onNoRequest, attempt = this.attempt) {
    const url = this.#url('datamodel.php', {});
    const form = new URLSearchParams(this.#identify(attempt));
    for (const [name, value] of Object.entries(values)) form.set(name.replaceAll('.', '__'), value);
    try {
      return request(url, form).startsWith('true');
    } catch {
      onNoRequest(url, form);
      return false;
    }
  }

  /** Gives an attempt that has ended its unsent result, unless it has a better one. Returns whether that is settled. @param {number} attempt @param {Values} values */
  deliver(attempt, values) {
    const { [STATUS]: status, ...result } = values;
    const gain = Number(values[SCORE]) - (this.readScore(attempt) ?? -1);
    const isBetter = gain > SCORE_TOLERANCE || (gain > -SCORE_TOLERANCE && status === 'completed');
    // Another device may have completed the attempt.
    return !isBetter || this.write(status === 'completed' ? values : result, () => {}, attempt);
  }

  /** @returns {Values | null} */
  #readPlayer() {
    // Without `display`, an activity that opens in a new window has no table of contents.
    const query = { a: this.#activity, scoid: this.#item, mode: this.#safeMode, display: 'popup' };
    const page = this.#get('player.php', query);
    // The player shows the latest attempt, which the student may have started in another tab.
    if (Number(PLAYER_ATTEMPT.exec(page)?.[1]) !== this.attempt) return null;
    try {
      return JSON.parse(PLAYER_VALUES.exec(page)?.[1] ?? '')[this.#item] ?? null;
    } catch {
      return null;
    }
  }

  /** @param {number} attempt */
  #identify(attempt) {
    return { a: this.#activity, scoid: this.#item, attempt: String(attempt), sesskey: this.#sessionKey };
  }

  /** @param {string} script @param {Values} query */
  #get(script, query) {
    try {
      return request(this.#url(script, query));
    } catch {
      return '';
    }
  }

  /** An address that no cache has. @param {string} script @param {Values} query */
  #url(script, query) {
    const search = new URLSearchParams({ ...query, kraftscope: Math.random().toString(36).slice(2) });
    return new URL(`${script}?${search}`, this.frameUrl).href;
  }
}
