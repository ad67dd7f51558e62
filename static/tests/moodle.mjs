/**
 * Moodle's server and its SCORM player, as far as they can lose work.
 *
 * Source: `mod/scorm/datamodels/scorm_12.js`, `request.js`, `datamodel.php`, `player.php` and `locallib.php`, and
 * `lib/amd/src/storage_validation.js`. Left out: validation and previews, which the browser cases cover.
 */
export const STATUS = 'cmi.core.lesson_status';
export const SCORE = 'cmi.core.score.raw';
export const DATA = 'cmi.suspend_data';

export class Moodle {
  /** The values of each student's attempt. */
  attempts = { anna: {}, ben: {} };
  /** `server`, `network` or `null`. */
  outage = null;
  /** The closing date has passed. That stops the player from loading, but not from committing. */
  isClosed = false;
  /** It poses as another course system, whose addresses and pages the package does not know. */
  isDisguised = false;
  /** How often a package has asked for the player. */
  requests = 0;
  /** Replacing the package raises this. */
  revision = 1;
  /** The id of the activity's context. */
  activity = 17;
  title = 'Week1';
  beacons = [];

  get path() {
    return `/pluginfile.php/${this.activity}/mod_scorm/content/${this.revision}/index.html`;
  }

  logIn(profile, student) {
    profile.login = { student };
    profile.clearLocal();
  }

  /** The player's page, which contains the attempt and works only during this login. */
  render({ login }) {
    return { login, attempt: { ...this.attempts[login.student] } };
  }

  /** The address of the package's frame. */
  get frameUrl() {
    const path = this.isDisguised ? 'content/launch' : 'mod/scorm/loadSCO.php';
    return `https://lms.example/${path}?a=3&scoid=6&currentorg=&mode=&attempt=1`;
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
    return isPlayer && profile.login && !this.outageOf(profile) && !this.isClosed ? this.render(profile) : null;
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
export function markupOf(html) {
  if (!html) return '<h1>Log in, or come back later</h1>';
  const values = { 6: { 'cmi.core.student_id': html.login.student, [DATA]: '', ...html.attempt } };
  return `<script>M.scorm_api.init(Y, ${JSON.stringify(values).replaceAll('/', '\\/')}, {})</script>`;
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
      if (name === 'cmi.core.lesson_mode') return this.html.attempt[STATUS] === 'completed' ? 'review' : 'normal';
      return this.#values[name] ?? '';
    },
    LMSSetValue: (name, value) => {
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
    for (const [name, value] of changes) this.moodle.attempts[this.html.login.student][name] = String(value);
  }
}
