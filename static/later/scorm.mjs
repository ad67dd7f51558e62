/**
 * Exports homework as a SCORM 1.2 package: the single-file build with the task in a `meta` element, which makes it start
 * `lms.mjs`. A single HTML file works on any course system's file server, whatever content types it knows.
 */
import { save } from './save.mjs';
import { ask, button, keep, lang, make } from './window.mjs';
import { ask as askForFile } from './worker.mjs';

const HEAD = '<meta charset="utf-8">';
/** Only the single-file build contains this. It is split so that this module's own text never matches. */
const SINGLE = ['globalThis.kraftscope', 'Worker = '].join('');

/** The single-file build: this page if it is one, and otherwise the file next to it. @returns {Promise<string>} */
async function singleFile() {
  if (typeof globalThis.kraftscopeTexts !== 'object') {
    const response = await fetch(new URL('kraftscope.html', document.baseURI)).catch(() => null);
    return response?.ok ? response.text() : '';
  }
  // A page on disk cannot fetch itself, but its head has everything. The app has replaced the placeholder in the body.
  const head = /** @type {HTMLElement} */ (document.head.cloneNode(true));
  for (const added of head.querySelectorAll('[data-testid], meta[name=kraftscope-task]')) added.remove();
  return `<!doctype html>\n<html lang="en">${head.outerHTML}<body><div id="boot"></div></body></html>\n`;
}

/**
 * A button that saves the package.
 * @param {string} task the text of a task that lists items
 * @param {HTMLElement} status shows the result @param {import('./window.mjs').Say} say
 */
export function exportButton(task, status, say) {
  const build = async () => {
    const html = await singleFile();
    // A host may answer with its start page instead of an error.
    if (!html.includes(SINGLE) || !html.includes(HEAD)) return say('scorm.missing');
    const { text, link } = /** @type {any} */ (await ask({ Set: { text: task, base: '' } })).Set;
    // Answers that students hand in as links can then be graded in this browser.
    keep(text);
    const title = text.match(/^title (.*)/m)?.[1] ?? '';
    const meta = make('meta', { name: 'kraftscope-task', content: JSON.stringify([text, `${link}&lang=${lang()}`]) }).outerHTML;
    const zip = await askForFile({ scorm: { title, page: html.replace(HEAD, () => HEAD + meta) } });
    const name = [...(title.match(/[\p{L}\p{N}]+/gu) ?? ['homework']).join('-')].slice(0, 60).join('');
    return say('scorm.done', { file: save(`${name}-scorm.zip`, new Blob([zip], { type: 'application/zip' })) });
  };
  const made = button('scorm-export', say('scorm.export'), async () => {
    if (made.ariaBusy === 'true') return;
    [made.ariaBusy, status.textContent] = ['true', say('scorm.working')];
    status.textContent = await build().catch((error) => String(error.message));
    made.ariaBusy = 'false';
  });
  return made;
}
