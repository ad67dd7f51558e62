/**
 * Browser storage that outlasts a course system's clean-ups.
 *
 * A package shares the course system's origin, and Moodle erases that origin's local storage at every login and after
 * its caches are purged. It leaves IndexedDB alone, but that cannot be read during a click or while a page closes. So
 * every value is written to both. A reader combines a snapshot of the database with local storage, which has all later
 * values unless it has been erased since. A random token in local storage reveals that.
 *
 * Source: Moodle's `lib/amd/src/storage_validation.js` and `storagewrapper.js`.
 */
import { attempt, Database } from '../database.js';

const PREFIX = 'kraftscope.course.';
const TOKEN = 'kraftscope.course-token';

const readToken = () => attempt(() => localStorage.getItem(TOKEN));

/** JSON values by key. Either kind of storage may be unavailable, and no method fails. */
export class DurableStore {
  /** Called when `isFailing` changes, and when a late database has added entries. */
  onChange = () => {};
  #database = new Database('kraftscope.course');
  /** @type {Map<string, any>} */
  #snapshot = new Map();
  /** The token from before the snapshot. @type {string | null} */
  #token = null;

  constructor() {
    this.#database.onChange = () => this.onChange();
  }

  /** Whether the database lacks a change. */
  get isFailing() {
    return this.#database.isFailing;
  }

  /** Takes a new snapshot. */
  async load() {
    if (!readToken()) attempt(() => localStorage.setItem(TOKEN, String(Math.random())));
    const token = readToken();
    this.#snapshot = (await this.#database.load((entries) => this.#acceptLate(entries))) ?? this.#snapshot;
    this.#token = token;
  }

  /** Whether `entries` may be incomplete until the next `load`. */
  wasErased() {
    return readToken() !== this.#token;
  }

  /** All keys and values. It may include some that another tab has removed since the snapshot. */
  entries() {
    const all = new Map(this.#snapshot);
    for (const name of attempt(() => Object.keys(localStorage)) ?? []) {
      const value = name.startsWith(PREFIX) && attempt(() => JSON.parse(localStorage.getItem(name) ?? ''));
      if (value) all.set(name.slice(PREFIX.length), value);
    }
    return [...all];
  }

  /**
   * Adds values, and removes those that they replace. A storage that refuses the new ones keeps the old ones.
   * @param {Record<string, object>} added
   * @param {string[]} removed
   */
  write(added, removed) {
    for (const key of removed) this.#snapshot.delete(key);
    attempt(() => {
      for (const [key, value] of Object.entries(added)) localStorage.setItem(PREFIX + key, JSON.stringify(value));
      for (const key of removed) localStorage.removeItem(PREFIX + key);
    });
    this.#database.write([
      ...Object.entries(added),
      ...removed.map((key) => /** @type {[string, null]} */ ([key, null])),
    ]);
  }

  /** Copies entries to local storage, where the next visit finds them without waiting. @param {[string, any][]} entries */
  #acceptLate(entries) {
    for (const [key, value] of entries) {
      attempt(() => localStorage.getItem(PREFIX + key) ?? localStorage.setItem(PREFIX + key, JSON.stringify(value)));
    }
    this.onChange();
  }
}
