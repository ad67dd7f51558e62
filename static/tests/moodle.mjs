/**
 * Moodle's server and its SCORM player, as far as they can lose work.
 *
 * Source: in `mod/scorm`, `datamodels/scorm_12.js`, `request.js`, `datamodel.php`, `player.php`, `view.php`, `prereqs.php`
 * and `index.php`; `scorm_check_mode` in `lib.php`; `scorm_grade_user` and `scorm_print_launch` in `locallib.php`; and
 * `lib/amd/src/storage_validation.js`. Left out: validation and *Force completed*, which the browser cases cover.
 */
import assert from 'node:assert/strict';

export const STATUS = 'cmi.core.lesson_status';
export const SCORE = 'cmi.core.score.raw';
export const DATA = 'cmi.suspend_data';

/** The choices for each of the activity's settings. Moodle's default is first. */
export const SETTINGS = {
  /** *Number of attempts*; 0 is unlimited. */
  maxAttempts: [0, 1, 2],
  forceNewAttempt: ['no', 'when completed', 'always'],
  lockAfterFinalAttempt: [false, true],
  disablePreview: [false, true],
  /** *Attempts grading*, or the *Grading method* that ignores scores. With one item, the other methods are alike. */
  grading: ['highest', 'average', 'first', 'last completed', 'learning objects'],
};

const USERS = { anna: 3, ben: 4 };
const isCompleted = (attempt) => attempt?.[STATUS] === 'completed';

export class Moodle {
  settings = Object.fromEntries(Object.entries(SETTINGS).map(([name, [first]]) => [name, first]));
  /** The values of each student's attempts. */
  attempts = { anna: [], ben: [] };
  /** How many of them a package's request has started. */
  attemptsByPackage = 0;
  /** The site's *SCORM standards mode*. */
  isStrict = false;
  /** `server`, `network` or `null`. */
  outage = null;
  /** The closing date has passed. That stops the player from loading, but not from committing. */
  isClosed = false;
  /** It poses as another course system, whose addresses and pages the package does not know. */
  isDisguised = false;
  /** How often a package has asked for the player's page. */
  requests = 0;
  /** How many synchronous requests it has made, even without an answer. */
  directRequests = 0;
  /** Replacing the package raises this. */
  revision = 1;
  /** The id of the activity's context. */
  activity = 17;
  title = 'Week1';
  beacons = [];
  #logins = 0;

  get path() {
    return `/pluginfile.php/${this.activity}/mod_scorm/content/${this.revision}/index.html`;
  }

  logIn(profile, student) {
    profile.login = { student, key: `key${this.#logins++}` };
    profile.clearLocal();
  }

  /**
   * The player's page, which contains an attempt and works only during this login. It is `null` if Moodle refuses it.
   * Loading it may start an attempt.
   */
  render({ login }, asked = {}) {
    const attempts = this.attempts[login.student];
    const { number, mode } = this.#checkMode(attempts, asked);
    if (this.settings.lockAfterFinalAttempt && this.#attemptsLeft(attempts) === 0) return null;
    attempts[number - 1] ??= {};
    return { login, number, mode, attempt: { ...attempts[number - 1] } };
  }

  #checkMode(attempts, { mode = 'normal', wantsNewAttempt = false }) {
    const { maxAttempts, forceNewAttempt, disablePreview } = this.settings;
    const last = Math.max(attempts.length, 1);
    if (mode === 'browse' && !disablePreview) return { number: last, mode };
    if (forceNewAttempt === 'always') return { number: attempts.length + 1, mode: 'normal' };
    if (!isCompleted(attempts.at(-1))) return { number: last, mode: 'normal' };
    const isNew = (wantsNewAttempt || forceNewAttempt !== 'no') && (last < maxAttempts || maxAttempts === 0);
    return isNew ? { number: last + 1, mode: 'normal' } : { number: last, mode: 'review' };
  }

  #attemptsLeft(attempts) {
    return this.settings.maxAttempts === 0 ? 1 : this.settings.maxAttempts - attempts.length;
  }

  /** Whether the entry page has its buttons. */
  offersEntry(student) {
    return !this.isClosed && (!this.settings.lockAfterFinalAttempt || this.#attemptsLeft(this.attempts[student]) > 0);
  }

  /** What the gradebook has. */
  gradeOf(student) {
    const { maxAttempts, grading } = this.settings;
    const attempts = this.attempts[student];
    const scores = attempts.map((attempt) => Number(attempt[SCORE] ?? 0));
    const counted = maxAttempts || attempts.length;
    if (grading === 'learning objects') return Number(attempts.slice(0, counted).some(isCompleted));
    if (grading === 'highest') return Math.max(0, ...scores.slice(0, counted));
    if (grading === 'first') return scores[0] ?? 0;
    if (grading === 'last completed') return scores[Math.max(0, attempts.findLastIndex(isCompleted))] ?? 0;
    const scored = attempts.filter((attempt) => SCORE in attempt).length;
    return scored && Math.round(scores.reduce((sum, score) => sum + score, 0) / scored);
  }

  /** Stores values in an attempt, which this creates if necessary. */
  store(student, number, changes) {
    const attempts = this.attempts[student];
    attempts[number - 1] ??= {};
    for (const [name, value] of changes) attempts[number - 1][name] = String(value);
  }

  /** The address of the package's frame. */
  frameUrl({ number }) {
    const path = this.isDisguised ? 'content/launch' : 'mod/scorm/loadSCO.php';
    return `https://lms.example/${path}?a=3&scoid=6&currentorg=&mode=&attempt=${number}`;
  }

  /** The player's address after *Enter*, which in Moodle posts a form. */
  get playerUrl() {
    return `https://lms.example/${this.isDisguised ? 'play?item=6' : 'mod/scorm/player.php'}`;
  }

  /** The player's page if a GET request to this address leads to it, and otherwise `null`. */
  get(profile, address) {
    const { pathname, searchParams } = new URL(address);
    const names = this.isDisguised ? ['item'] : ['a', 'scoid'];
    const isPlayer = pathname === new URL(this.playerUrl).pathname && names.every((name) => searchParams.has(name));
    this.requests += 1;
    if (!isPlayer || !profile.login || this.outageOf(profile) || this.isClosed) return null;
    return this.#countingAttempts(profile, () => this.render(profile, { mode: searchParams.get('mode') ?? 'normal' }));
  }

  /** The text with which the server answers a package's request. */
  respond(profile, address, form) {
    const { pathname, searchParams } = new URL(address);
    const { login } = profile;
    const script = pathname.replace('/mod/scorm/', '');
    if (script === 'player.php') return playerMarkup(this.get(profile, address));
    if (!login) return '<script>M.cfg = {"sesskey":"guest","userId":0}</script><h1>Log in</h1>';
    if (script === 'view.php') return this.#entryMarkup(login, searchParams);
    if (script === 'index.php') return indexMarkup(this.gradeOf(login.student));
    const query = form ?? searchParams;
    if (query.get('sesskey') !== login.key) return '<h1>Your session has most likely timed out</h1>';
    const number = Number(query.get('attempt'));
    if (script === 'prereqs.php') return contentsMarkup(number, this.attempts[login.student][number - 1]?.[SCORE]);
    const changes = [...query]
      .filter(([name]) => name.startsWith('cmi'))
      .map(([name, value]) => [name.replaceAll('__', '.'), value]);
    this.#countingAttempts(profile, () => this.store(login.student, number, changes));
    return 'true\n0';
  }

  #countingAttempts({ login }, request) {
    const before = this.attempts[login.student].length;
    const result = request();
    this.attemptsByPackage += this.attempts[login.student].length - before;
    return result;
  }

  #entryMarkup({ student, key }, query) {
    assert(query.has('preventskip'), 'with *Student skip content structure page*, this would load the player');
    const { forceNewAttempt, disablePreview } = this.settings;
    const isDone = isCompleted(this.attempts[student].at(-1));
    const isForced = forceNewAttempt === 'always' || (forceNewAttempt !== 'no' && isDone);
    const fields = [
      disablePreview
        ? '<input type="hidden" name="mode" value="normal" />'
        : '<button name="mode" id="b" value="browse">',
      '<button name="mode" type="submit" id="n" value="normal">Enter</button>',
      isForced ? '<input type="hidden" name="newattempt" value="on" />' : '',
      isDone && !isForced ? '<input id="a" type="checkbox" value="on" name="newattempt" />' : '',
    ];
    const form = this.offersEntry(student) ? `<form id="scormviewform" method="post">${fields.join('')}</form>` : '';
    return `<script>M.cfg = {"sesskey":"${key}","userId":${USERS[student]}}</script>
      <body id="page-mod-scorm-view" class="pagelayout-incourse course-2 context-13 cmid-9 cm-type-scorm">${form}`;
  }

  outageOf(profile) {
    return profile.hasOwnConnection ? null : this.outage;
  }

  /** Beacons that are sent together arrive in the worst order. */
  deliverBeacons() {
    for (const deliver of this.beacons.splice(0).reverse()) deliver();
  }
}

/** The markup of a page from `Moodle.get`. PHP escapes the slashes in JSON. */
function playerMarkup(html) {
  if (!html) return '<h1>Log in, or come back later</h1>';
  const blank = { 'cmi.core.student_id': html.login.student, [DATA]: '', [STATUS]: '', [SCORE]: '' };
  const values = JSON.stringify({ 5: blank, 6: { ...blank, ...html.attempt } }).replaceAll('/', '\\/');
  return `${contentsMarkup(html.number)}<script>M.scorm_api.init(Y, ${values}, {"5":"","6":""})</script>`;
}

function contentsMarkup(number, score) {
  const address = `a=3&amp;scoid=6&amp;currentorg=&amp;mode=&amp;attempt=${number}`;
  return `<a data-scoid="6" title="${address}">&nbsp;Week 1&nbsp;${score ? `(Score:&nbsp;${score})` : ''}</a>`;
}

function indexMarkup(grade) {
  const row = (id, score) =>
    `<tr><td class="cell c1"><a href="view.php?id=${id}">Week</a></td><td class="cell c3 lastcol">Score: ${score}</td></tr>`;
  return `<table>${row(90, 77)}${row(9, grade)}${row(10, 78)}</table>`;
}

/** The player's window. */
export class Player {
  parent = this;
  usesBeacons = false;
  #isInitialized = false;
  #values;
  /** A value counts as sent even if its request fails. */
  #sent;
  /** The timer of the setting *Auto-commit*. */
  #autoCommit = null;

  /** `type` is that of the navigation, such as `back_forward`. */
  constructor(moodle, profile, html, type) {
    Object.assign(this, { moodle, profile, html });
    this.location = { href: moodle.playerUrl };
    this.M = { cfg: { sesskey: html.login.key, userId: USERS[html.login.student] } };
    this.CMIString4096 = `^[\\u0000-\\uFFFF]{0,${moodle.isStrict ? 4096 : 64000}}$`;
    this.#sent = { ...html.attempt };
    const began = profile.clock.now;
    this.performance = {
      now: () => profile.clock.now - began,
      getEntriesByType: () => [{ type, transferSize: type === 'navigate' ? 9000 : 0 }],
    };
  }

  document = {};

  navigator = {
    sendBeacon: (_url, changes) => {
      if (this.#isAccepted()) this.moodle.beacons.push(() => this.#store(changes));
      return true;
    },
  };

  API = {
    LMSInitialize: () => {
      this.#values = { [STATUS]: 'not attempted', ...this.#sent };
      const isFirst = !this.#isInitialized;
      this.#isInitialized = true;
      return isFirst;
    },
    LMSGetValue: (name) => {
      if (name === 'cmi.core.student_id') return this.html.login.student;
      if (name === 'cmi.core.lesson_mode') return this.html.mode;
      return this.#values[name] ?? '';
    },
    LMSSetValue: (name, value) => {
      if (name === DATA && !new RegExp(this.CMIString4096).test(value)) return false;
      // The page has scores as texts, so setting the same score counts as a change.
      this.#values[name] = name.includes('.score.') ? Number(value) : value;
      this.#autoCommit ??= this.profile.setTimeout(() => this.#isShown() && this.#commit(), 60_000);
      return true;
    },
    LMSCommit: () => this.#commit(),
    LMSFinish: () => {
      this.#isInitialized = false;
      if (this.#values[STATUS] === 'not attempted') this.#values[STATUS] = 'completed';
      return this.#commit();
    },
  };

  #isAccepted() {
    return !this.moodle.outageOf(this.profile) && this.profile.login === this.html.login;
  }

  #isShown() {
    return [...this.profile.frames].some((frame) => frame.players.includes(this));
  }

  #commit() {
    this.profile.clearTimeout(this.#autoCommit);
    this.#autoCommit = null;
    const changes = Object.entries(this.#values).filter(([name, value]) => value !== this.#sent[name]);
    this.#sent = { ...this.#values };
    if (this.usesBeacons || this.moodle.outageOf(this.profile) === 'network') {
      return this.navigator.sendBeacon('', changes);
    }
    if (this.#isAccepted()) this.#store(changes);
    return this.#isAccepted();
  }

  #store(changes) {
    this.moodle.store(this.html.login.student, this.html.number, changes);
  }
}
