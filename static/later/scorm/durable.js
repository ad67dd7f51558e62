/**
 * Browser storage that outlasts a course system's clean-ups.
 *
 * A package shares the course system's origin, and Moodle erases that origin's local storage at every login and after
 * its caches are purged. It leaves IndexedDB alone, but that cannot be read during a click or while a page closes. So
 * every value is written to both. A reader combines a snapshot of the database with local storage, which has all later
 * values unless it has been erased since. A random token in local storage reveals that.
 *
 * Safari closes the connections of background tabs, so a change is kept until its transaction has completed.
 *
 * Source: Moodle's `lib/amd/src/storage_validation.js` and `storagewrapper.js`.
 */

const DATABASE = 'kraftscope.course';
const TABLE = 'entries';
const PREFIX = 'kraftscope.course.';
const TOKEN = 'kraftscope.course-token';
/** Some browsers never answer a request to a database. */
const DATABASE_TIMEOUT_MS = 5000;

/** Uses storage that may be blocked or full. @template T @param {() => T} work */
function attempt(work) {
  try {
    return work();
  } catch {
    return null;
  }
}

/** @template T @param {IDBRequest<T>} request @returns {Promise<T>} */
function resultOf(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

/** Returns whether the work succeeds in time. If it is late, it continues. @param {Promise<unknown>} work @returns {Promise<boolean>} */
function succeedsInTime(work) {
  return new Promise((resolve) => {
    work.then(
      () => resolve(true),
      () => resolve(false),
    );
    setTimeout(() => resolve(false), DATABASE_TIMEOUT_MS);
  });
}

const readToken = () => attempt(() => localStorage.getItem(TOKEN));

/** JSON values by key. Either kind of storage may be unavailable, and no method fails. */
export class DurableStore {
  /** Whether the database lacks a change, even after connecting again. */
  isFailing = false;
  /** Called when `isFailing` changes, and when a late database has added entries. */
  onChange = () => {};
  /** The changes that the database has not confirmed. `null` removes a key. @type {Map<string, object | null>} */
  #unwritten = new Map();
  /** @type {IDBDatabase | undefined} */
  #database;
  /** @type {Map<string, any>} */
  #snapshot = new Map();
  /** The token from before the snapshot. @type {string | null} */
  #token = null;

  /** Takes a new snapshot. It connects again, because clearing a site's data closes the connection. */
  async load() {
    if (!readToken()) attempt(() => localStorage.setItem(TOKEN, String(Math.random())));
    const token = readToken();
    const reading = this.#readAll();
    if (await succeedsInTime(reading)) this.#snapshot = await reading;
    else void succeedsInTime(reading.then((entries) => this.#acceptLate(entries)));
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
    for (const [key, value] of Object.entries(added)) this.#unwritten.set(key, value);
    for (const key of removed) this.#unwritten.set(key, null);
    void this.#flush();
  }

  /** @returns {Promise<Map<string, any>>} */
  async #readAll() {
    const database = await this.#connect();
    // Transactions run in order, so the result includes these changes.
    void this.#flush();
    const rows = await resultOf(database.transaction(TABLE).objectStore(TABLE).getAll());
    return new Map(rows.map(({ key, value }) => [key, value]));
  }

  /** Copies entries to local storage, where the next visit finds them without waiting. @param {Map<string, any>} entries */
  #acceptLate(entries) {
    for (const [key, value] of entries) {
      if (this.#unwritten.has(key)) continue;
      attempt(() => localStorage.getItem(PREFIX + key) ?? localStorage.setItem(PREFIX + key, JSON.stringify(value)));
    }
    this.onChange();
  }

  async #connect() {
    const request = indexedDB.open(DATABASE);
    request.onupgradeneeded = () => request.result.createObjectStore(TABLE, { keyPath: 'key' });
    const database = await resultOf(request);
    database.onversionchange = () => database.close();
    this.#database?.close();
    this.#database = database;
    return database;
  }

  /** Writes the changes, if necessary through a new connection. If that fails too, the next write tries again. */
  async #flush() {
    if (this.#unwritten.size === 0) return;
    if (this.#database && (await succeedsInTime(this.#transact(this.#database)))) return;
    const isWritten = await succeedsInTime(this.#connect().then((database) => this.#transact(database)));
    if (!isWritten && this.#unwritten.size > 0) this.#setFailing(true);
  }

  /** @param {IDBDatabase} database */
  async #transact(database) {
    const changes = [...this.#unwritten];
    const transaction = database.transaction(TABLE, 'readwrite');
    for (const [key, value] of changes) {
      if (value) transaction.objectStore(TABLE).put({ key, value });
      else transaction.objectStore(TABLE).delete(key);
    }
    await new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = reject;
      // Otherwise it would wait for this page, which may be closing.
      transaction.commit();
    });
    for (const [key, value] of changes) {
      if (this.#unwritten.get(key) === value) this.#unwritten.delete(key);
    }
    this.#setFailing(false);
  }

  /** @param {boolean} isFailing */
  #setFailing(isFailing) {
    if (isFailing === this.isFailing) return;
    this.isFailing = isFailing;
    this.onChange();
  }
}
