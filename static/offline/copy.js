/**
 * The offline copy of one version: a cache that holds only verified files.
 *
 * Invariant: the page is stored after the files that it starts with, so a cache that has the page can start.
 */
import { fetchBytes } from '../download/attempt.js';
import { whenIdle } from './priority.js';

/**
 * What `xtask/src/page/hosted.rs` prepends to the service worker.
 * @typedef {object} Manifest
 * @property {string} version
 * @property {string} loader the script that this version's pages name
 * @property {string[]} first the files that the page starts with
 * @property {string[]} rest
 * @property {string[]} icons the copy is complete without them
 * @property {Record<string, string>} fingerprints `length:digest` of the files that must arrive unchanged
 */

export const worker = /** @type {ServiceWorkerGlobalScope & { KEPT: Manifest }} */ (/** @type {unknown} */ (self));
const { version, loader, first, rest, icons, fingerprints } = worker.KEPT;
const { scope } = worker.registration;
export const ALL = [...first, ...rest];
/** Whether this version keeps the file. @param {string} file */
export const isKept = (file) => ALL.includes(file) || icons.includes(file);
export const PAGE = './';
/** While this entry exists, the cached page is preferred to another version. Deleting it needs no free storage. */
export const PIN = 'pinned';

/** The cache name prefix, which differs from that of other pages on this host. */
const PREFIX = `kraftscope ${scope} `;
const NAME = PREFIX + version;
/** Browsers open six connections to a host, and the page may need one. */
const PARALLEL_DOWNLOADS = 5;

/** A file in one cache, or in any. Broken storage counts as empty. @param {string} file @param {string} [cacheName] */
export const find = (file, cacheName) => caches.match(file, { cacheName, ignoreVary: true }).catch(() => undefined);
/** A file of this version. @param {string} file */
export const stored = (file) => find(file, NAME);
export const unpin = async () => (await caches.open(NAME)).delete(PIN);

/** @param {string} file */
export const isPage = (file) => file === PAGE || file === 'embed.html';
/** Hosts and proxies rewrite HTML, so a page is checked by its last element instead of a digest. @param {string} html */
export const isWholePage = (html) => html.includes('boot-end');

/** @param {string} file @param {Uint8Array<ArrayBuffer>} bytes */
async function isIntact(file, bytes) {
  if (isPage(file)) {
    const html = new TextDecoder().decode(bytes);
    return html.includes(loader) && isWholePage(html);
  }
  if (!fingerprints[file]) return bytes.length > 0;
  const digest = new DataView(await crypto.subtle.digest('SHA-256', bytes));
  return fingerprints[file] === `${bytes.length}:${digest.getUint32(0).toString(16)}`;
}

/** Another version's copy of a file, if it is the same as this version's. @param {string} file */
export async function inherited(file) {
  const response = fingerprints[file] ? await find(file) : undefined;
  if (!response) return undefined;
  const bytes = new Uint8Array(await response.clone().arrayBuffer());
  return (await isIntact(file, bytes)) ? response : undefined;
}

/** Stores a response if it is intact, and returns whether it was. @param {string} file @param {Response} response */
export async function store(file, response) {
  const bytes = new Uint8Array(await response.clone().arrayBuffer());
  if (!(await isIntact(file, bytes))) return false;
  const cache = await caches.open(NAME);
  if (file === PAGE) await cache.put(PIN, new Response());
  // Browsers reject a redirected response to a navigation.
  await cache.put(file, response.redirected ? new Response(bytes, response) : response);
  return true;
}

/** @param {string} file @param {boolean} isFresh */
async function download(file, isFresh) {
  let response = Response.error();
  const onResponse = (/** @type {Response} */ copy) => {
    response = copy;
  };
  return whenIdle(async (signal) => {
    // A page may have fetched it in the meantime.
    if (await stored(file)) return true;
    await fetchBytes(file, isFresh, { onResponse, signal });
    return store(file, response);
  });
}

/** Stores the first intact copy: another version's, the HTTP cache's or the host's. @param {string} file */
async function add(file) {
  if (fingerprints[file]) {
    const shared = await find(file);
    if (shared && (await store(file, shared))) return true;
    if (await download(file, false).catch(() => false)) return true;
  }
  return download(file, true);
}

/** The files of this version that are not stored. */
async function missingFiles() {
  const requests = await caches
    .open(NAME)
    .then((cache) => cache.keys())
    .catch(() => []);
  const urls = new Set(requests.map((request) => request.url));
  return new Set(ALL.filter((file) => !urls.has(new URL(file, scope).href)));
}

/**
 * Stores as many of the wanted files as it can, so that the next call continues with the others.
 * @param {string[]} wanted
 * @param {string[]} required the files without which the page is not stored
 * @param {(status: object) => void} [onProgress]
 * @returns the status for `later/offline.js`
 */
export async function fill(wanted, required, onProgress) {
  const missing = await missingFiles();
  /** @param {'saving' | 'complete' | 'incomplete' | 'full' | 'metered'} state */
  const status = (state) => ({ state, loader, percent: Math.floor(100 * (1 - missing.size / ALL.length)) });
  let isFull = false;
  const tryToAdd = async (/** @type {string} */ file) => {
    try {
      if (isFull || !missing.has(file) || !(await add(file))) return;
      missing.delete(file);
      onProgress?.(status('saving'));
    } catch (error) {
      isFull ||= Object(error).name === 'QuotaExceededError';
    }
  };
  const queue = wanted.filter((file) => file !== PAGE).values();
  const drain = async () => {
    for (const file of queue) await tryToAdd(file);
  };
  await Promise.all(Array.from({ length: PARALLEL_DOWNLOADS }, drain));
  if (required.every((file) => file === PAGE || !missing.has(file))) await tryToAdd(PAGE);
  if (missing.size === 0) return status('complete');
  if (isFull) return status('full');
  return status(wanted.some((file) => missing.has(file)) ? 'incomplete' : 'metered');
}

/** Stores the icons that the host provides. */
export async function addIcons() {
  await Promise.allSettled(icons.map(async (file) => (await stored(file)) ?? add(file)));
}

/**
 * Deletes what other versions' failed updates have left, and all but the latest of their working copies.
 * @param {number} count how many working copies to keep, at least 1
 * @returns whether there is one
 */
export async function prune(count) {
  // After a rollback, this version's cache is not the newest.
  const others = (await caches.keys()).filter((name) => name.startsWith(PREFIX) && name !== NAME);
  const pages = await Promise.all(others.map((name) => find(PAGE, name)));
  const kept = others.filter((_, at) => pages[at]).slice(-count);
  await Promise.all(others.filter((name) => !kept.includes(name)).map((name) => caches.delete(name)));
  return kept.length > 0;
}
