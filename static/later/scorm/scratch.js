/**
 * The storage of a package's page. It keeps a student's unfinished challenges, incidents and labs in this browser for
 * their next visit to the same attempt, because they are too large for the course system. Nothing else outlasts the visit.
 */

const KEPT = /^kraftscope\.(runs$|(unfinished|oncall|lab)\.)/;

/**
 * @param {import('./durable.js').DurableStore} store It is loaded.
 * @param {{ prefix: string, attempt: number | undefined, isNew: boolean }} visit `prefix` identifies the student and the
 *   activity, and `isNew` says whether this is the attempt's first visit.
 * @returns {typeof globalThis.kraftscopeStorage}
 */
export function scratchStorage(store, { prefix, attempt, isNew }) {
  const folder = `${prefix}scratch.`;
  /** @type {Map<string, string>} */
  const values = new Map();
  for (const [key, entry] of store.entries().filter(([key]) => key.startsWith(folder))) {
    if (isNew) store.write({}, [key]);
    else if (entry.attempt === attempt) values.set(key.slice(folder.length), entry.text);
  }
  /** @param {string} name @param {string} text */
  const keep = (name, text) => {
    if (!KEPT.test(name)) return;
    if (text) store.write({ [folder + name]: { attempt, text } }, []);
    else store.write({}, [folder + name]);
  };
  return {
    get length() {
      return values.size;
    },
    key: (index) => [...values.keys()][index] ?? null,
    getItem: (name) => values.get(name) ?? null,
    setItem(name, text) {
      values.set(name, text);
      keep(name, text);
    },
    removeItem(name) {
      values.delete(name);
      keep(name, '');
    },
  };
}
