/** A browser profile: the storage and the login that its tabs share. */
export class Profile {
  local = new Map();
  database = new Map();
  /** `works`, `blocked`, `hangs` or `slow`. */
  databaseState = 'works';
  /** The database's connections. Each is `open`, `closed`, or `lost`, which aborts its transactions. */
  connections = [];
  /** The time until which the computer sleeps. */
  wakeTime = 0;
  isLocalFull = false;
  /** What `navigator.onLine` says. It has no effect on requests. */
  isOnLine = true;
  /** Outages do not affect it. */
  hasOwnConnection = false;
  /** The open packages. */
  frames = new Set();
  /** A new object for each login, and `null` once that has expired. */
  login = null;

  constructor(clock) {
    this.clock = clock;
  }

  /** Everything that is stored. */
  get text() {
    return JSON.stringify([...this.local.values(), ...this.database.values()]);
  }

  /** A timer that waits while the computer sleeps. */
  setTimeout(work, ms) {
    const timer = { isCancelled: false };
    const fire = () => {
      if (this.clock.now < this.wakeTime) this.clock.setTimeout(fire, this.wakeTime - this.clock.now);
      else if (!timer.isCancelled) work();
    };
    this.clock.setTimeout(fire, ms);
    return timer;
  }

  clearTimeout(timer) {
    if (timer) timer.isCancelled = true;
  }

  breakConnections(state) {
    for (const connection of this.connections.splice(0)) connection.state = state;
  }

  clearLocal() {
    this.local.clear();
    this.#notify(null);
  }

  #notify(writer) {
    for (const frame of this.frames) {
      if (frame !== writer && !frame.missesEvents) this.clock.setTimeout(() => frame.dispatch('storage'));
    }
  }

  localStorage(frame) {
    const methods = {
      getItem: (key) => this.local.get(key) ?? null,
      setItem: (key, value) => {
        if (this.isLocalFull) throw new Error('QuotaExceededError');
        if (this.local.get(key) !== value) this.#notify(frame);
        this.local.set(key, value);
      },
      removeItem: (key) => this.local.delete(key) && this.#notify(frame),
    };
    return new Proxy(methods, {
      ownKeys: () => [...this.local.keys()],
      getOwnPropertyDescriptor: () => ({ enumerable: true, configurable: true }),
    });
  }

  /** One object store with the key path `key`. Requests finish later, in their order. */
  indexedDB(frame) {
    const request = (work, ms = 1) => {
      const pending = {};
      this.clock.setTimeout(() => {
        pending.result = work();
        if (this.frames.has(frame)) pending.onsuccess?.();
      }, ms);
      return pending;
    };
    const objects = {
      getAll: () => request(() => structuredClone([...this.database.values()])),
      put: (value) => request(() => this.database.set(value.key, structuredClone(value))),
      delete: (key) => request(() => this.database.delete(key)),
    };
    const transact = ({ state }) => {
      if (state === 'closed') throw new Error('InvalidStateError');
      const transaction = {
        objectStore: () => (state === 'open' ? objects : { put() {}, delete() {} }),
        commit() {
          request(() => {}).onsuccess = () => transaction[state === 'open' ? 'oncomplete' : 'onabort']?.();
        },
      };
      return transaction;
    };
    const connect = () => {
      const connection = { state: 'open', transaction: () => transact(connection), close() {} };
      this.connections.push(connection);
      return connection;
    };
    const open = () => {
      if (this.databaseState === 'blocked') throw new Error('SecurityError');
      return this.databaseState === 'hangs' ? {} : request(connect, this.databaseState === 'slow' ? 6000 : 1);
    };
    return { open };
  }
}
