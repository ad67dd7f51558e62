/**
 * Supplies the page of a SCORM package: the single-file build, which works on any course system's file server, whatever
 * content types it knows.
 */

const HEAD = '<meta charset="utf-8">';
/** Only the single-file build contains this. It is split so that this module's own text never matches. */
const SINGLE = ['const boot', 'Files = '].join('');

/** The single-file build: this page if it is one, and otherwise the file next to it. @returns {Promise<string>} */
async function singleFile() {
  if (typeof globalThis.kraftscopeTexts !== 'object') {
    if (globalThis.kraftscopeIsDeferred) await kraftscopeLater('deferred.built', 'single');
    return kraftscopeDownloads.singleFile('kraftscope.html', SINGLE);
  }
  // A page on disk cannot fetch itself, but its head has everything. The app has replaced the placeholder in the body.
  const head = /** @type {HTMLElement} */ (document.head.cloneNode(true));
  for (const added of head.querySelectorAll('[data-testid], meta[name=kraftscope-task]')) added.remove();
  return `<!doctype html>\n<html lang="en">${head.outerHTML}<body><div id="boot"></div></body></html>\n`;
}

/** The single-file build, or null. A host may answer with its start page instead of an error. */
export async function page() {
  const html = await singleFile();
  return html.includes(SINGLE) && html.includes(HEAD) ? html : null;
}
