/** Reads the files that the user has chosen or dropped. */

/** @typedef {[string, Blob]} NamedFile a file's path and contents */

/** Lists a file, or all files in a folder. @param {File | FileSystemEntry} entry @returns {Promise<NamedFile[]>} */
async function within(entry) {
  if (entry instanceof File) return [[entry.webkitRelativePath || entry.name, entry]];
  if (entry.isFile) {
    /** @type {File} */
    const file = await new Promise((done, fail) => /** @type {FileSystemFileEntry} */ (entry).file(done, fail));
    return [[entry.fullPath.slice(1), file]];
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

/**
 * The part of a file to read: all of a ZIP archive, and of any other file enough for the page to see that it is too
 * large. One student's video then does not stop a folder from being graded.
 * @param {NamedFile} file @param {number} maxBytes @returns {Promise<NamedFile>}
 */
async function partToRead([name, blob], maxBytes) {
  const isWhole = blob.size <= maxBytes || (await blob.slice(0, 4).text()) === 'PK\x03\x04';
  return [name, isWhole ? blob : blob.slice(0, maxBytes + 1)];
}

/**
 * @param {[(File | FileSystemEntry)[], number, number]} request the entries, and the limits in bytes
 * @returns {Promise<(string | ArrayBuffer)[][] | number>} each path with its bytes, or the total size if it is too large
 */
export async function read([entries, maxFileBytes, maxTotalBytes]) {
  const files = (await Promise.all(entries.map(within))).flat();
  const parts = await Promise.all(files.map((file) => partToRead(file, maxFileBytes)));
  /** @param {NamedFile[]} all */
  const size = (all) => all.reduce((sum, [, blob]) => sum + blob.size, 0);
  if (size(parts) > maxTotalBytes) return size(files);
  return Promise.all(parts.map(async ([name, blob]) => [name, await blob.arrayBuffer()]));
}
