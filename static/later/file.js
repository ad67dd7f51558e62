/** Reads the files that the user has chosen or dropped. */

/** Larger files cannot be runs, answers or gradebooks. */
const MAX_FILE_BYTES = 20_000_000;

/** @typedef {[string, Uint8Array]} Contents a file's path and bytes */

/**
 * Of a larger table, enough is read for the page to report its size.
 * @param {string} name @param {File} file @returns {Promise<Contents>}
 */
async function contents(name, file) {
  const isRead = file.size <= MAX_FILE_BYTES || /\.(csv|tsv|xls|txt)$/i.test(name);
  return [name, new Uint8Array(await file.slice(0, isRead ? MAX_FILE_BYTES + 1 : 0).arrayBuffer())];
}

/** Reads a file, or all files in a folder. @param {File | FileSystemEntry} entry @returns {Promise<Contents[]>} */
async function within(entry) {
  if (entry instanceof File) return [await contents(entry.webkitRelativePath || entry.name, entry)];
  if (entry.isFile) {
    /** @type {File} */
    const file = await new Promise((done, fail) => /** @type {FileSystemFileEntry} */ (entry).file(done, fail));
    return [await contents(entry.fullPath.slice(1), file)];
  }
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  const found = [];
  for (;;) {
    /** @type {FileSystemEntry[]} */
    const some = await new Promise((done, fail) => reader.readEntries(done, fail));
    if (some.length === 0) return found;
    for (const inner of some) found.push(...(await within(inner)));
  }
}

/** @param {(File | FileSystemEntry)[]} entries */
export const read = async (entries) => (await Promise.all(entries.map(within))).flat();
