/** Helpers for rarely used dialogs and their requests to the worker. */
import { text } from './save.mjs';
import { converse } from './worker.mjs';

/** @typedef {(key: string, given?: Record<string, string | number>) => string} Say translates a key */
/** @typedef {string | { [kind: string]: any }} Said a worker message; see `web/src/worker/grading.rs` */

/** Dialogs reuse the page's styles; these are the additions. */
const STYLE = `
dialog.apart { inset: 0; margin: 8vh auto auto; padding: 0; border: 0; background: none; color: var(--ink); width: min(680px, 100vw - 32px); max-height: none; max-width: none; overflow: visible; }
dialog.apart.wide { width: min(1120px, 100vw - 32px); display: none; }
dialog.apart.wide[open] { display: block; }
dialog.apart::backdrop { background: var(--veil); }
dialog.apart > .dialogue { width: 100%; max-height: 84vh; box-sizing: border-box; }
dialog.apart .stack { display: grid; grid-template-columns: minmax(0, 1fr); gap: 10px; min-width: 0; }
dialog.apart .stack > label { display: grid; gap: 4px; font-size: 0.8125rem; color: var(--ink-2); }
dialog.apart textarea.field { height: auto; padding: 8px; line-height: 1.5; resize: vertical; }
dialog.apart .field { color: var(--ink); min-width: 0; max-width: 100%; }
dialog.apart fieldset textarea.field { field-sizing: content; min-height: 3.5rem; }
dialog.apart fieldset { border: 1px solid var(--line-2); border-radius: var(--radius); padding: 12px 14px; margin: 0; min-width: 0; }
dialog.apart legend { padding: 0 6px; font-size: 0.8125rem; font-weight: 650; }
dialog.apart .found { padding: 12px 14px; background: var(--column); border-radius: var(--radius); }
dialog.apart .found[hidden] { display: none; }
dialog.apart .offer { display: flex; gap: 12px; align-items: start; justify-content: space-between; }
dialog.apart .offer .button { flex: none; }
dialog.apart .code { display: block; width: min(420px, 100%); justify-self: center; padding: 0; border: 0; background: #fff; color: #000; border-radius: 8px; cursor: zoom-in; }
dialog.apart .code canvas { display: block; width: 100%; height: 100%; object-fit: contain; image-rendering: pixelated; }
dialog.hall { width: 100vw; height: 100dvh; max-width: none; max-height: none; margin: 0; padding: 0; border: 0; background: #fff; forced-color-adjust: none; }
dialog.apart .hall .code { width: 100%; height: 100%; border-radius: 0; cursor: zoom-out; }
dialog.apart.wide { margin-top: 4vh; }
dialog.apart.wide > .dialogue { display: flex; flex-direction: column; max-height: 92vh; }
dialog.apart.wide > .dialogue > * { flex: none; }
dialog.apart.wide .results { display: flex; flex: 0 1 auto; flex-direction: column; min-height: 0; }
dialog.apart .scroll { overflow: auto; min-height: 200px; border: 1px solid var(--line); border-radius: 8px; }
dialog.apart table { border-collapse: collapse; font-size: 0.8125rem; width: 100%; }
dialog.apart th, dialog.apart td { text-align: left; padding: 1px 10px; border-bottom: 1px solid var(--line); white-space: nowrap; overflow: hidden; text-overflow: ellipsis; max-width: 22em; }
dialog.apart thead tr > * { position: sticky; top: 0; background: var(--column); vertical-align: top; padding-block: 6px; }
dialog.apart th small { display: block; font-weight: 400; color: var(--ink-2); }
dialog.apart .plain { min-height: 0; }
dialog.apart .plain td { white-space: normal; max-width: none; vertical-align: top; padding-block: 4px; }
dialog.apart td.word { max-width: 12em; }
dialog.apart tr.line td:nth-last-child(2) { width: 100%; max-width: 0; min-width: 14em; }
dialog.apart tr.line { cursor: pointer; }
dialog.apart tr.line:hover, dialog.apart tr.line:has([aria-expanded=true]), dialog.apart tr.told { background: var(--bed); }
dialog.apart tr.told td { white-space: normal; max-width: none; overflow-wrap: anywhere; padding: 8px 10px 12px; }
dialog.apart tr.told dl { display: grid; grid-template-columns: max-content 1fr; gap: 4px 14px; margin: 0; }
dialog.apart tr.told dt { color: var(--ink-2); }
dialog.apart tr.told dd { margin: 0; }
dialog.apart .who { all: unset; cursor: pointer; }
dialog.apart .who:focus-visible { outline: 2px solid var(--accent); outline-offset: 2px; }
dialog.apart .who::before { content: '▸'; display: inline-block; width: 1.2em; color: var(--ink-2); }
dialog.apart .who[aria-expanded=true]::before { content: '▾'; }
dialog.apart tr[data-solved=true] td:nth-child(2) { color: var(--ok); font-weight: 650; }
dialog.apart tr[data-solved=false] td:nth-child(2) { color: var(--bad); font-weight: 650; }
dialog.apart .drop { outline: 2px dashed var(--accent); outline-offset: -6px; }
.back-apart { position: fixed; z-index: 40; left: 50%; transform: translateX(-50%); top: 64px; box-shadow: var(--shadow); }
@media (max-width: 759px) {
  dialog.apart, dialog.apart.wide { margin: auto 0 0; width: 100vw; }
  dialog.apart > .dialogue { max-height: 92vh; }
}`;

/** The page's language. */
export const lang = () => document.documentElement.lang;

/** The translation file for the page's language. */
export const wordsFile = () => text(`i18n/${lang()}.json`);

/** The translations for the page's language. @returns {Promise<Say>} */
export async function words() {
  /** @type {Record<string, string>} */
  const all = JSON.parse(await wordsFile());
  return (key, given = {}) =>
    Object.entries(given).reduce((said, [name, value]) => said.replaceAll(`{${name}}`, () => String(value)), all[key] ?? key);
}

/** The style sheets that have been added. @type {Set<string>} */
const added = new Set();

/** Loads the translations, and adds these style sheets in order. @param {...string} sheets */
export async function prepare(...sheets) {
  const missing = sheets.filter((name) => !added.has(name));
  const [say, ...texts] = await Promise.all([words(), ...missing.map((name) => text(`later/${name}`))]);
  missing.forEach((name, index) => {
    if (added.has(name)) return;
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(texts[index]);
    document.adoptedStyleSheets.push(sheet);
    added.add(name);
  });
  return say;
}

/** A link with this fragment to the published page at `base`, or else to this page. @param {string} base @param {string} fragment */
export const linkTo = (base, fragment) => `${base || location.href.split(/[?#]/)[0]}#${fragment}`;

/**
 * Creates an element with properties and children. `id` becomes its test id.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag @param {Record<string, unknown>} [given] @param {...(Node | string)} inner
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function make(tag, given = {}, ...inner) {
  const made = document.createElement(tag);
  const { id, label, ...rest } = given;
  Object.assign(made, rest);
  if (id) made.dataset.testid = String(id);
  if (label) made.setAttribute('aria-label', String(label));
  made.append(...inner);
  return made;
}

/** A button. @param {string} id @param {string} textContent @param {() => void} work @param {string} [look] */
export function button(id, textContent, work, look = '') {
  const made = make('button', { type: 'button', className: `button ${look}`, id, textContent });
  made.addEventListener('click', work);
  return made;
}

/**
 * Opens a dialog. The page's keyboard shortcuts are disabled while it has focus.
 * @param {string} id @param {string} title @param {Say} say
 */
export function open(id, title, say) {
  if (!document.adoptedStyleSheets.some((sheet) => 'apart' in sheet)) {
    const sheet = Object.assign(new CSSStyleSheet(), { apart: true });
    sheet.replaceSync(STYLE);
    document.adoptedStyleSheets.push(sheet);
  }
  const box = make('dialog', { className: 'apart', id });
  const close = make('button', { type: 'button', className: 'button quiet icon', id: 'apart-close', label: say('close'), textContent: '×' });
  close.addEventListener('click', () => box.close());
  const body = make('section', { className: 'dialogue' }, make('div', { className: 'dialogue-head' }, make('h2', { textContent: title }), close));
  box.setAttribute('aria-label', title);
  box.append(body);
  box.addEventListener('keydown', (event) => event.stopPropagation());
  // Clicking outside closes it, like the page's other dialogs.
  box.addEventListener('pointerdown', ({ target }) => { if (target === box) box.close(); });
  box.addEventListener('close', () => box.remove());
  document.body.append(box);
  box.showModal();
  return { box, body };
}

/**
 * Sends a request to the worker and handles its messages until it finishes.
 * @param {object} order what `web/src/worker/grading.rs` reads @param {(done: number, of: number) => void} [played]
 * @returns {Promise<Said>}
 */
export const ask = (order, played = () => {}) => converse(order, (data, done, fail) => {
  const said = JSON.parse(data);
  if (said.Played) played(said.Played[0], said.Played[1]);
  else if (said.Refused) fail(new Error(said.Refused));
  else done(said);
});

/** The tasks created in this browser, newest first. @returns {string[]} */
export function tasks() {
  try {
    return JSON.parse(localStorage.getItem('kraftscope.tasks') ?? '[]');
  } catch {
    return [];
  }
}

/** Stores a task so that its answers can be graded without its link. @param {string} task */
export function keep(task) {
  try {
    localStorage.setItem('kraftscope.tasks', JSON.stringify([task, ...tasks().filter((other) => other !== task)].slice(0, 40)));
  } catch {
    // Without storage, the user has to supply the task's link again.
  }
}
