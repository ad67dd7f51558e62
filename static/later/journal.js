/**
 * Keeps the tabs of one browser from overwriting each other in a course system, and holds work until it has arrived.
 *
 * A SCORM API has a copy of the attempt from when its page loaded, and a commit replaces the server's values without
 * comparing them. So each change is first written to an entry in local storage. A tab that finds another tab's entry
 * there is outdated, and must never commit again.
 *
 * An entry belongs to one student and one package. It contains the work only until the course system confirms it.
 * Left out: other browsers and devices, which SCORM 1.2 gives no way to notice.
 */

/**
 * @typedef {object} Entry
 * @property {number} format
 * @property {number} revision A random number that is drawn for each change of the work.
 * @property {number} time When it was written, in milliseconds since 1970.
 * @property {string} latest The digest of the latest work.
 * @property {string} confirmed The digest of the work that the course system is known to have.
 * @property {boolean} hasAttempt Whether the course system is known to have recorded the attempt.
 * @property {string} unsent The latest work; empty once it is confirmed.
 */
/**
 * What the API had when the visit began.
 * @typedef {object} Launch
 * @property {string} student The student's id.
 * @property {string} activity Identifies the package.
 * @property {string} data The suspend data.
 * @property {number} time When the API's page loaded.
 * @property {boolean} isNew Whether this is the attempt's first visit.
 * @property {boolean} isInDoubt Whether the API has values that the server may lack.
 */

const PREFIX = 'kraftscope.course.';
const FORMAT = 1;
const MAX_AGE_MS = 30 * 24 * 3600 * 1000;

/** The 64-bit FNV-1a hash. `crypto.subtle` is asynchronous, and missing on plain HTTP. @param {string} text */
function digest(text) {
  let hash = 0xcbf29ce484222325n;
  for (const byte of new TextEncoder().encode(text.trim())) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  return hash.toString(16);
}

/** @param {string} key @returns {Entry | null} */
function read(key) {
  try {
    const entry = JSON.parse(localStorage.getItem(key) ?? 'null');
    return entry?.format === FORMAT && typeof entry.unsent === 'string' ? entry : null;
  } catch {
    return null;
  }
}

/** Removes the entries that are no longer needed. @param {(entry: Entry, key: string) => boolean} isObsolete */
function sweep(isObsolete) {
  try {
    for (const key of Object.keys(localStorage).filter((name) => name.startsWith(PREFIX))) {
      const entry = read(key);
      if (entry && isObsolete(entry, key)) localStorage.removeItem(key);
    }
  } catch {
    // Storage is blocked, so it has no entries.
  }
}

/** One visit's access to the entry. */
export class Journal {
  /** @param {Launch} launch */
  constructor(launch) {
    const student = `${PREFIX}${digest(launch.student)}.`;
    this.key = student + digest(launch.activity);
    /** Without an id, the next student could get this one's work. */
    this.mayKeepWork = launch.student !== '';
    /** A time in the future means that the clock was set back. @param {Entry} entry */
    const precedesLaunch = (entry) => entry.time <= launch.time || entry.time > Date.now();
    sweep((entry, key) => {
      const isOldAttempt = key === this.key && launch.isNew && entry.hasAttempt && precedesLaunch(entry);
      return isOldAttempt || Date.now() - entry.time > MAX_AGE_MS || (!key.startsWith(student) && !entry.unsent);
    });
    const entry = read(this.key);
    /** The revision that this visit builds on. */
    this.revision = entry?.revision;
    this.confirmed = entry && launch.isInDoubt ? entry.confirmed : digest(launch.data);
    this.hasAttempt = entry?.hasAttempt || !(launch.isNew || launch.isInDoubt);
    /** The work that an earlier visit could not deliver. */
    this.unsent = entry?.unsent ?? '';
    /** Whether that work continues the API's copy, so the two need no merging. */
    this.isAhead = this.unsent !== '' && entry?.confirmed === digest(launch.data);
    /** Whether another tab saved between the loading of the API's page and this visit. */
    this.isLate = entry !== null && !entry.unsent && entry.latest !== digest(launch.data) && !precedesLaunch(entry);
  }

  /** Whether another tab has newer work. */
  isOutdated() {
    return this.isLate || read(this.key)?.revision !== this.revision;
  }

  /** Records work that is about to be committed. @param {string} data */
  record(data) {
    const entry = read(this.key);
    const latest = digest(data);
    if (entry?.latest === latest && !entry.unsent) return;
    const revision = Math.random();
    // Full storage may still have room to tell the other tabs.
    if (!(this.mayKeepWork && this.write(revision, latest, data))) this.write(revision, latest, '');
  }

  /** Records that the course system has this work. @param {string} data */
  confirm(data) {
    this.hasAttempt = true;
    this.confirmed = digest(data);
    const entry = read(this.key);
    const isSettled = entry?.confirmed === this.confirmed && !entry.unsent;
    if (entry?.latest === this.confirmed && !isSettled && !this.isOutdated()) {
      this.write(entry.revision, this.confirmed, '');
    }
  }

  /** Returns whether the browser stored the entry. @param {number} revision @param {string} latest @param {string} unsent */
  write(revision, latest, unsent) {
    const { confirmed, hasAttempt } = this;
    /** @type {Entry} */
    const entry = { format: FORMAT, revision, time: Date.now(), latest, confirmed, hasAttempt, unsent };
    try {
      localStorage.setItem(this.key, JSON.stringify(entry));
    } catch {
      return false;
    }
    this.revision = revision;
    return true;
  }
}
