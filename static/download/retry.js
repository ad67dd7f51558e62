/**
 * The retry loop of all downloads. To its caller, a failed download is only a slow one, so no screen needs error
 * handling of its own.
 */
import { hideNotice, showNotice } from './notice.js';

/** The delay between attempts doubles up to these limits, in milliseconds. */
const MAX_DELAY_MS = { foreground: 30_000, background: 900_000 };

/** The downloads that the user is waiting for, by their attempt. @type {Map<object, import('./notice.js').Failure>} */
const failures = new Map();
/** Each of these ends a delay. @type {Set<() => void>} */
const sleepers = new Set();

function retryNow() {
  for (const wake of sleepers) wake();
}
addEventListener('online', retryNow);

/** @param {number} millis @returns {Promise<void>} */
function delay(millis) {
  return new Promise((resolve) => {
    const wake = () => {
      sleepers.delete(wake);
      resolve();
    };
    sleepers.add(wake);
    setTimeout(wake, millis);
  });
}

/** The service worker of an earlier release keeps serving a damaged file until it is replaced. */
async function updateServiceWorker() {
  const registration = await navigator.serviceWorker?.getRegistration();
  if (!registration?.installing) await registration?.update();
}

function updateNotice() {
  const latest = [...failures.values()].pop();
  if (latest) showNotice(latest, retryNow);
  else hideNotice();
}

/**
 * Repeats an attempt until it succeeds. The first retry is immediate and silent.
 * @template T
 * @param {string | null} url the file that the notice names, or null for background work, which has no notice
 * @param {(isRetry: boolean) => Promise<T>} attempt
 * @returns {Promise<T>}
 */
export async function retrying(url, attempt) {
  for (let retries = 0; ; retries++) {
    try {
      const result = await attempt(retries > 0);
      if (failures.delete(attempt)) updateNotice();
      return result;
    } catch (error) {
      if (retries === 0) continue;
      const { problem = error instanceof SyntaxError ? 'damaged' : 'network', status } = Object(error);
      if (url && problem === 'damaged') updateServiceWorker().catch(() => {});
      if (url) failures.set(attempt, { url, problem, status });
      updateNotice();
      if (url) dispatchEvent(new Event('kraftscope-download-failed'));
      await delay(Math.min(500 * 2 ** retries, url ? MAX_DELAY_MS.foreground : MAX_DELAY_MS.background));
    }
  }
}

/** A new address for a script. Browsers remember a failed import, and would not request it again. @param {string} url */
export const freshAddress = (url) => `${url}?retry=${Date.now()}`;
