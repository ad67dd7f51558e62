/**
 * Moodle's server and its SCORM player, as far as they can lose work.
 *
 * Source: `mod/scorm/datamodels/scorm_12.js`, `request.js`, `datamodel.php` and `locallib.php`, and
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

  /** Beacons that are sent together arrive in the worst order. */
  deliverBeacons() {
    for (const deliver of this.beacons.splice(0).reverse()) deliver();
  }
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
    return !this.moodle.outage && this.profile.login === this.html.login;
  }

  #isShown() {
    return [...this.profile.frames].some((frame) => frame.player === this);
  }

  #commit() {
    this.profile.clearTimeout(this.#autoCommit);
    this.#autoCommit = null;
    const changes = Object.entries(this.#values).filter(([name, value]) => value !== this.#sent[name]);
    this.#sent = { ...this.#values };
    if (this.usesBeacons || this.moodle.outage === 'network') return this.navigator.sendBeacon('', changes);
    if (this.#isAccepted()) this.#store(changes);
    return this.#isAccepted();
  }

  #store(changes) {
    for (const [name, value] of changes) this.moodle.attempts[this.html.login.student][name] = String(value);
  }
}
