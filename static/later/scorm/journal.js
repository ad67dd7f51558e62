/**
 * Keeps the tabs of one browser from overwriting each other in a course system, and holds work until it has arrived.
 *
 * A SCORM API has a copy of the attempt from when its page loaded, and a commit replaces the server's values without
 * comparing them. So each change first gets a random revision, and two entries under keys of their own:
 *
 * - A **claim** announces the revision. A tab that finds a claim that it does not know is outdated, and must never
 *   commit again. A missing entry means nothing.
 * - A **draft** has the whole work. No tab overwrites it. It is removed by a visit that has restored it and writes a draft
 *   that includes it, or when the course system has all of it and can return it.
 *
 * Left out: other browsers and devices, which `gate.js` guards against.
 */
import { DATA } from './copy.js';
import { PACKAGE_VERSION, digest } from './keys.js';
import { isFromEarlierPackage } from './migrate.js';

/**
 * @typedef {object} Entry
 * @property {number} format
 * @property {number} time When it was written, in milliseconds since 1970.
 * @property {number} [attempt] The attempt's number, in Moodle. Without it, the entry belongs to the current attempt.
 * @property {number} [revision] In a claim.
 * @property {string} [latest] In a claim, the digest of the work.
 * @property {string} [unsent] In a draft, the work.
 * @property {Record<string, string>} [values] In a draft, the result that the course system has not confirmed.
 * @property {boolean} [isStored] In a draft, whether the course system has all of the work.
 * @property {string} [confirmed] In a draft, the digest of the work that the course system was known to have.
 * @property {boolean} [hasAttempt] In a draft, whether the course system was known to have recorded the attempt.
 */
/**
 * What the API had when the visit began.
 * @typedef {object} Launch
 * @property {string} student The student's id.
 * @property {string} path The path of the package's page.
 * @property {string} task The homework's fragment.
 * @property {number} [attempt] The attempt's number, in Moodle.
 * @property {string} data The suspend data.
 * @property {number} time When the API's page loaded; 0 if that is unknown.
 * @property {boolean} isNew Whether this is the attempt's first visit.
 * @property {boolean} isInDoubt Whether the API has values that the server may lack.
 */

const FORMAT = 2;
/** Entries expire unless they have work that the course system lacks. */
const MAX_AGE_MS = 30 * 24 * 3600 * 1000;

/** One visit's access to the entries of its student and activity. */
export class Journal {
  /** The entries that this visit has written and not removed. @type {Record<string, Entry>} */
  #own = {};
  /** The revision of its claim. */
  #revision = 0;
  /** The whole work of that revision. */
  #work = '';
  /** @type {Promise<void> | undefined} */
  #recovery;

  /** @param {import('./durable.js').DurableStore} store It is loaded. @param {Launch} launch */
  constructor(store, launch) {
    const student = `${digest(launch.student)}.`;
    const data = digest(launch.data);
    this.store = store;
    this.attempt = launch.attempt;
    this.prefix = `${student}${digest(launch.path.replace(PACKAGE_VERSION, '$1'))}.`;
    /** Without an id, the next student could get this one's work. */
    this.mayKeepWork = launch.student !== '';
    this.earlierKeys = this.#keys((key, entry) => key.startsWith(student) && isFromEarlierPackage(key, entry, launch));
    /** A time in the future means that the clock was set back. @param {Entry} entry */
    const precedesLaunch = ({ time }) => launch.time > 0 && (time <= launch.time || time > Date.now());
    const obsolete = this.#keys((key, entry) => {
      const isDeleted = this.#covers(key) && (entry.attempt ?? Infinity) >= (launch.attempt ?? 0) && launch.isNew;
      const isExpired = Date.now() - entry.time > MAX_AGE_MS && (!entry.unsent || entry.isStored === true);
      const isOthers = !key.startsWith(student) && !entry.unsent;
      return (isDeleted && entry.hasAttempt === true && precedesLaunch(entry)) || isExpired || isOthers;
    });
    store.write({}, obsolete);

    const found = this.#entries();
    const entries = found.map(([, entry]) => entry).sort((a, b) => a.time - b.time);
    const claims = entries.filter((entry) => entry.latest);
    const drafts = entries.filter((entry) => entry.unsent);
    /** The keys of the entries that this visit's work includes, until they are known to be removed. */
    this.replaced = found.map(([key]) => key);
    /** The revisions that this visit builds on. */
    this.known = new Set(claims.map((claim) => claim.revision));
    /** The digest of the work in the latest claim. */
    this.latest = claims.at(-1)?.latest;
    this.confirmed = launch.isInDoubt ? drafts[0]?.confirmed : data;
    this.hasAttempt = drafts.some((draft) => draft.hasAttempt) || !(launch.isNew || launch.isInDoubt);
    /** The work that earlier visits could not deliver, oldest first. */
    this.unsent = drafts.map((draft) => draft.unsent ?? '');
    /** Whether the first of them continues the API's copy, so the two need no merging. */
    this.isAhead = drafts[0]?.confirmed === data;
    /** Whether this browser has done work that neither the API's copy nor a draft has. */
    this.lacksWork = drafts.length === 0 && this.latest !== undefined && this.latest !== data;
    /** Whether another tab worked between the loading of the API's page and this visit. */
    this.isLate = claims.slice(-1).some((claim) => claim.latest !== data && !precedesLaunch(claim));
  }

  /** Whether another tab has newer work. After an erasure, `false` cannot be trusted until `recover` has finished. */
  isOutdated() {
    return this.isLate || this.#entries().some(([, entry]) => entry.latest && !this.known.has(entry.revision));
  }

  /** Whether unsent work will still be there after a login. */
  isDurable() {
    return this.mayKeepWork && !this.store.isFailing;
  }

  /** If storage has been erased, writes this visit's entries again, and returns the wait for those of other tabs. */
  recover() {
    if (!this.store.wasErased()) return undefined;
    this.store.write(this.#own, []);
    this.#recovery ??= this.store.load().then(() => {
      this.#recovery = undefined;
      // The first write has missed the database if that was deleted too.
      if (!this.isOutdated()) this.store.write(this.#own, []);
    });
    return this.#recovery;
  }

  /**
   * Records work that is about to be committed, and includes everything in `unsent`.
   * @param {string} work @param {Record<string, string>} values The result, whose suspend data may be abridged.
   */
  record(work, values) {
    const latest = digest(values[DATA]);
    // A tab that only looks at the work does not stop the others.
    if (latest === this.latest && latest === this.confirmed && this.unsent.length === 0 && work === values[DATA])
      return;
    this.latest = latest;
    this.#work = work;
    this.#revision = Math.random();
    this.known.add(this.#revision);
    // The claim comes first, because full storage may still have room for it.
    this.#replace({ ...this.#claim(), ...this.#draft({ values }) });
  }

  /** Records that the course system has this suspend data. @param {string} data @param {boolean} isReadable Whether it can return it. */
  confirm(data, isReadable) {
    this.hasAttempt = true;
    this.confirmed = digest(data);
    const isStored = this.#work === data.trim();
    // The claim gets a new time, because a player that has loaded until now lacks the work.
    if (this.#revision && this.latest === this.confirmed) {
      this.#replace({ ...this.#claim(), ...(isStored && isReadable ? {} : this.#draft({ isStored })) });
    }
    if (!isReadable) return;
    const delivered = this.#entries().filter(([, entry]) => entry.unsent === data.trim() && !entry.latest);
    this.store.write(
      {},
      delivered.map(([key]) => key),
    );
  }

  /**
   * Offers the unsent results of attempts that no visit will continue.
   * @param {boolean} isClosed Whether this attempt is one of them. Its drafts stay, for the student to review.
   * @param {(attempt: number, values: Record<string, string>) => boolean} deliver Returns whether a result is settled.
   */
  settle(isClosed, deliver) {
    for (const [key, { values, ...draft }] of this.#readable()) {
      const { attempt } = draft;
      if (!this.#covers(key) || !values || attempt === undefined) continue;
      if (attempt < (this.attempt ?? 0)) this.store.write({}, deliver(attempt, values) ? [key] : []);
      else if (isClosed && attempt === this.attempt && deliver(attempt, values)) this.store.write({ [key]: draft }, []);
    }
  }

  /** @returns {Record<string, Entry>} */
  #claim() {
    const claim = { ...this.#header(), revision: this.#revision, latest: this.latest };
    return { [`${this.prefix}${this.#revision}.claim`]: claim };
  }

  /** @param {Partial<Entry>} state @returns {Record<string, Entry>} */
  #draft(state) {
    const { confirmed, hasAttempt } = this;
    const draft = { ...this.#header(), unsent: this.#work, confirmed, hasAttempt, ...state };
    return this.mayKeepWork ? { [`${this.prefix}${this.#revision}.draft`]: draft } : {};
  }

  #header() {
    return { format: FORMAT, time: Date.now(), attempt: this.attempt };
  }

  /** @param {Record<string, Entry>} entries */
  #replace(entries) {
    const keys = [...this.replaced, ...Object.keys(this.#own)].filter((key) => !(key in entries));
    this.#own = entries;
    this.store.write(entries, keys);
    this.replaced = this.#keys((key) => keys.includes(key));
  }

  /** @param {string} key */
  #covers(key) {
    return key.startsWith(this.prefix) || this.earlierKeys.includes(key);
  }

  /** The entries of all students and activities, except those of later releases. @returns {[string, Entry][]} */
  #readable() {
    return this.store.entries().filter(([, entry]) => entry?.format <= FORMAT);
  }

  #entries() {
    return this.#readable().filter(
      ([key, { attempt = this.attempt }]) => this.#covers(key) && attempt === this.attempt,
    );
  }

  /** @param {(key: string, entry: Entry) => boolean} isWanted */
  #keys(isWanted) {
    return this.#readable().flatMap(([key, entry]) => (isWanted(key, entry) ? [key] : []));
  }
}
