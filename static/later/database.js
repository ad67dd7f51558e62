/**
 * Values by key in IndexedDB, which Moodle leaves alone when it erases local storage. No method fails.
 *
 * Safari closes the connections of background tabs, so a change is kept until its transaction has completed.
 */

const TABLE = 'entries';
/** Some browsers never answer a request to a database. */
const TIMEOUT_MS = 5000;

/** Uses storage that may be blocked or full. @template T @param {() => T} work */
export function attempt(work) {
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
    setTimeout(() => resolve(false), TIMEOUT_MS);
  });
}

export class Database {
  /** Whether it lacks a change, even after connecting again. */
  isFailing = false;
  /** Called when `isFailing` changes. */
  onChange = () => {};
  /** The changes that it has not confirmed. `null` removes a key. @type {Map<string, unknown>} */
  #unwritten = new Map();
  /** @type {IDBDatabase | undefined} */
  #connection;
  #name;

  /** @param {string} name */
  constructor(name) {
    this.#name = name;
  }

  /**
   * All entries, or `null` if they do not arrive in time. It connects again, because clearing a site's data closes the
   * connection.
   * @param {(entries: [string, any][]) => void} onLate Gets late entries, except those that have changed since.
   */
  async load(onLate = () => {}) {
    const reading = this.#readAll();
    if (await succeedsInTime(reading)) return reading;
    void succeedsInTime(reading.then((entries) => onLate([...entries].filter(([key]) => !this.#unwritten.has(key)))));
    return null;
  }

  /** @param {[string, unknown][]} changes `null` removes a key. */
  write(changes) {
    for (const [key, value] of changes) this.#unwritten.set(key, value);
    void this.#flush();
  }

  /** @returns {Promise<Map<string, any>>} */
  async #readAll() {
    const connection = await this.#connect();
    // Transactions run in order, so the result includes these changes.
    void this.#flush();
    const rows = await resultOf(connection.transaction(TABLE).objectStore(TABLE).getAll());
    return new Map(rows.map(({ key, value }) => [key, value]));
  }

  async #connect() {
    const request = indexedDB.open(this.#name);
    request.onupgradeneeded = () => request.result.createObjectStore(TABLE, { keyPath: 'key' });
    const connection = await resultOf(request);
    connection.onversionchange = () => connection.close();
    this.#connection?.close();
    this.#connection = connection;
    return connection;
  }

  /** Writes the changes, if necessary through a new connection. If that fails too, the next write tries again. */
  async #flush() {
    if (this.#unwritten.size === 0) return;
    if (this.#connection && (await succeedsInTime(this.#transact(this.#connection)))) return;
    const isWritten = await succeedsInTime(this.#connect().then((connection) => this.#transact(connection)));
    if (!isWritten && this.#unwritten.size > 0) this.#setFailing(true);
  }

  /** @param {IDBDatabase} connection */
  async #transact(connection) {
    const changes = [...this.#unwritten];
    const transaction = connection.transaction(TABLE, 'readwrite');
    for (const [key, value] of changes) {
      if (value === null) transaction.objectStore(TABLE).delete(key);
      else transaction.objectStore(TABLE).put({ key, value });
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
