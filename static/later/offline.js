/**
 * Has the service worker cache a hosted page, reports how complete that copy is, and announces new versions.
 *
 * Reloading is safe: the page saves the run on exit and restores it on load.
 */
import { drawn } from './page.js';

const SCRIPT = './offline.js';
/** The minimum interval in milliseconds between update checks when the page becomes visible again. */
const UPDATE_INTERVAL_MS = 3_600_000;
/** After this many milliseconds without a reply, the browser has probably stopped the service worker. */
const REPLY_TIMEOUT_MS = 120_000;
/** After this many failed installations, the page offers the new version without an offline copy. */
const MAX_SILENT_FAILURES = 3;

/** The state of the offline copy, with the loader that identifies its version. */
/** @typedef {{ state: string, percent: number, loader: string }} Status */

const { serviceWorker } = navigator;
/** The file name of this page's loader. */
let ownLoader = '';
/** The service worker's last report. @type {Status | undefined} */
let copy;

/** @param {string} state the end of a text key @param {number} percent */
const show = (state, percent = 0) => kraftscopeHost.tell('offline', [state, String(percent)]);

/** @param {Status} status */
function report(status) {
  const { state, percent, loader } = status;
  // Each report renders the page.
  const isSmallStep = state === 'saving' && copy?.state === state && percent < copy.percent + 10;
  if (isSmallStep) return;
  copy = status;
  show(state === 'complete' && loader !== ownLoader ? 'other' : state, percent);
}

/** Sends a command to the service worker, and returns the state in which it ends. @param {string} command */
async function ask(command) {
  const { active } = await serviceWorker.ready;
  const { port1, port2 } = new MessageChannel();
  active?.postMessage(command, [port2]);
  return new Promise((resolve) => {
    let timer = setTimeout(resolve, REPLY_TIMEOUT_MS, 'incomplete');
    port1.onmessage = ({ data }) => {
      clearTimeout(timer);
      if (active?.state !== 'redundant') report(data);
      if (data.state === 'saving') timer = setTimeout(resolve, REPLY_TIMEOUT_MS, 'incomplete');
      else resolve(data.state);
    };
  });
}

/** Caches the missing files. @param {'rest' | 'all'} command */
function save(command) {
  kraftscopeDownloads.retrying(null, async () => {
    if ((await ask(command)) === 'incomplete') throw new Error('the offline copy is incomplete');
  });
}

/** Waits for a worker's installation, and returns whether it succeeded. @param {ServiceWorker} worker */
const installs = (worker) =>
  new Promise((resolve) => worker.addEventListener('statechange', () => resolve(worker.state !== 'redundant')));

/** Installs the host's service worker. Returns false if the host has a version that was not cached. */
async function tryToInstall() {
  try {
    const registration = await serviceWorker.register(SCRIPT);
    if (!registration.installing) await registration.update();
    const { installing, waiting, active } = registration;
    // A worker announces its version when it takes over, which may have been before this page listened.
    if (!installing && !waiting) active?.postMessage('version');
    return !installing || (await installs(installing));
  } catch (error) {
    const isDenied = ['SecurityError', 'NotSupportedError'].includes(Object(error).name);
    if (!copy) show(isDenied ? 'unavailable' : 'incomplete');
    // The host may be reachable, and have a version whose service worker is missing or cannot be stored.
    const response = await fetch(SCRIPT, { cache: 'no-cache' });
    if (response.status >= 500 || (await response.text()).includes(ownLoader)) throw error;
    return false;
  }
}

function install() {
  let failures = 0;
  return kraftscopeDownloads.retrying(null, async () => {
    if (await tryToInstall()) return;
    if (!copy) show('incomplete');
    // A page that is not the cached version already is the host's.
    if (copy?.loader === ownLoader) failures++;
    if (failures === MAX_SILENT_FAILURES) kraftscopeHost.tell('uncached');
    throw new Error('the new version could not be cached');
  });
}

/** Starts once the page is running. @param {string} loader the file name of its loader */
export async function keep(loader) {
  ownLoader = loader;
  await drawn();
  // Service workers require a secure context.
  if (!serviceWorker) return show('unavailable');
  if (!serviceWorker.controller) show('saving');
  serviceWorker.addEventListener('message', ({ data }) => {
    if (data?.kraftscope === 'version' && !data.files.includes(loader)) kraftscopeHost.tell('newer');
  });
  serviceWorker.addEventListener('controllerchange', () => save('rest'));
  save('rest');
  await install();
  let checked = Date.now();
  document.addEventListener('visibilitychange', async () => {
    if (document.visibilityState !== 'visible' || Date.now() - checked < UPDATE_INTERVAL_MS) return;
    checked = Infinity;
    await install();
    checked = Date.now();
  });
}

/** Caches the missing files now, even if the browser is set to save data. */
export function finish() {
  show('saving', copy?.percent);
  if (!copy) install();
  save('all');
}

/** Opens the host's version, although it is not cached. The old copy remains for visits without a connection. */
export async function useOnline() {
  await ask('unpin');
  location.reload();
}
