/** Objects in browser storage, each with a format number. If the browser refuses to store one, it lasts until a reload. */

/** The entries that the browser refused to store. @type {Map<string, string>} */
const unsaved = new Map();

/** The entry's fields, or none if it is missing, damaged or in another format. @param {string} key @param {number} format @returns {any} */
export function readEntry(key, format) {
  try {
    const entry = JSON.parse(unsaved.get(key) ?? localStorage.getItem(`kraftscope.${key}`) ?? '');
    return entry.format === format ? entry : {};
  } catch {
    return {};
  }
}

/** @param {string} key @param {number} format @param {object} fields */
export function writeEntry(key, format, fields) {
  const entry = JSON.stringify({ format, ...fields });
  try {
    localStorage.setItem(`kraftscope.${key}`, entry);
    unsaved.delete(key);
  } catch {
    unsaved.set(key, entry);
  }
}

/** Whether the entry will be there after a reload. @param {string} key */
export const isSaved = (key) => !unsaved.has(key);

/** Calls `listener` when another tab changes the entry. @param {string} key @param {() => void} listener */
export function watchEntry(key, listener) {
  addEventListener('storage', (event) => { if (event.key === `kraftscope.${key}`) listener(); });
}
