/** What the page shows about the course system: its state, a banner and a warning. */
import { drawn, page } from '../page.js';

/** The keys of the warning and the banner that were last shown. */
const shown = { warning: '', banner: '', score: 0 };

/** Shows a problem until it is dismissed or over. An empty key removes it. @param {string} key */
export function warn(key) {
  if (key === shown.warning) return;
  shown.warning = key;
  kraftscopeHost.tell('warning', [key]);
}

/** Explains why the course system lacks the work, or has another grade. An empty key removes the banner. @param {string} key */
export function announce(key, score = 0) {
  if (key === shown.banner && score === shown.score) return;
  shown.banner = key;
  shown.score = score;
  kraftscopeHost.tell('banner', [key, String(score)]);
}

/** Tells `homework.css` what to show, and the page not to use storage. @param {'loading' | 'saved' | 'partly-saved' | 'saving' | 'unsaved' | 'ungraded' | 'finished' | 'outdated'} state */
export function setState(state) {
  document.documentElement.dataset.lms = state;
}

/** Replaces the page with a request to reload. @param {string} reason */
export async function showOutdated(reason) {
  setState('outdated');
  // A running page must not draw another frame, which could have the verdict of an answer that is not saved.
  if (!page()?.ready) await drawn();
  announce(reason);
}
