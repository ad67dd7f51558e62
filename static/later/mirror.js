/**
 * Keeps the page's local storage when it is a file in a Moodle course. Moodle erases its origin's local storage at every
 * login, so each value also goes to a database, and is put back before the page reads anything.
 *
 * Source: Moodle's `lib/amd/src/storage_validation.js` and `storagewrapper.js`.
 */
import { attempt, Database } from './database.js';

/** The page's own keys. Those that start with `kraftscope.course` belong to SCORM packages. */
const OWN = /^kraftscope\.(?!course)/;
/** It is missing after an erasure. */
const TOKEN = 'kraftscope-mirrored';

/** Restores local storage, and sets `kraftscopeStorage`. Without a database, the page uses local storage alone. */
export async function start() {
  const database = new Database('kraftscope.file');
  const names = attempt(() => Object.keys(localStorage));
  /** @type {Map<string, string> | null} */
  const values = names && (await database.load());
  if (!values) return;

  /** @param {string} name @param {string | null} text */
  const remember = (name, text) => (text === null ? values.delete(name) : values.set(name, text));
  /** @param {string} name @param {string | null} text */
  const mirror = (name, text) => {
    remember(name, text);
    database.write([[name, text]]);
  };
  const restore = () =>
    attempt(() => {
      for (const [name, text] of values) {
        if (localStorage.getItem(name) === null) localStorage.setItem(name, text);
      }
      localStorage.setItem(TOKEN, '1');
    });
  /** Local storage with all values, even if another page has just erased it. */
  const repaired = () => {
    if (localStorage.getItem(TOKEN) === null) restore();
    return localStorage;
  };

  for (const name of Object.keys(localStorage).filter((name) => OWN.test(name))) {
    const text = localStorage.getItem(name);
    if (text !== values.get(name)) mirror(name, text);
  }
  restore();
  addEventListener('storage', ({ storageArea, key, newValue }) => {
    if (storageArea === localStorage && key && OWN.test(key)) remember(key, newValue);
  });
  globalThis.kraftscopeStorage = {
    get length() {
      return repaired().length;
    },
    key: (index) => repaired().key(index),
    getItem: (name) => repaired().getItem(name),
    setItem(name, text) {
      repaired().setItem(name, text);
      mirror(name, text);
    },
    removeItem(name) {
      repaired().removeItem(name);
      mirror(name, null);
    },
  };
}
