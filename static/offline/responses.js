/** Chooses between the offline copy and the host for each request. A failure to cache never fails a request. */
import { find, inherited, isKept, isPage, isWholePage, PAGE, PIN, store, stored, worker } from './copy.js';
import { fetchForPage } from './priority.js';

const { loader, fingerprints } = worker.KEPT;
/** How long the host may take for a file that is also cached, in milliseconds. */
const NETWORK_TIMEOUT_MS = 5000;
/** A page that asks for this script is of another version, so only that version's cache has it. */
const UNVERSIONED_LOADER = 'kraftscope-worker_loader.js';

/** @param {FetchEvent} event @returns {Promise<Response>} */
export function respond(event) {
  const [path] = event.request.url.slice(worker.registration.scope.length).split(/[?#]/);
  const file = ['', 'index.html'].includes(path) ? PAGE : path;
  const isHashed = /-[0-9a-f]{16}[./]/.test(file);
  return isHashed || file === UNVERSIONED_LOADER ? immutable(file, event) : newest(file, event.request);
}

/** Serves a file that never changes. @param {string} file @param {FetchEvent} event */
async function immutable(file, event) {
  const { request } = event;
  if (!isKept(file)) {
    // Another version's file cannot be verified. If the page finds it damaged, it bypasses the caches.
    const isRetry = request.cache === 'reload' || request.url.includes('?');
    return (isRetry ? undefined : await find(file)) ?? fetchForPage(request);
  }
  const cached = await stored(file);
  if (cached) return cached;
  const response = (await inherited(file).catch(() => undefined)) ?? (await fetchForPage(request));
  if (!response.ok) return response;
  event.waitUntil(store(file, response.clone()).catch(() => {}));
  // The page notices by itself if any other type of file is cut short.
  if (!/\.(md|txt)$/.test(file)) return response;
  const { byteLength } = await response.clone().arrayBuffer();
  return byteLength < Number.parseInt(fingerprints[file], 10) ? new Response('', { status: 502 }) : response;
}

/**
 * The host's response, including redirects and 404s. The cached copy is used if the host is unreachable, too slow,
 * reports a server error, or sends a page that might not start.
 * @param {string} file
 * @param {Request} request
 */
async function newest(file, request) {
  const key = file === 'kraftscope.html' && request.mode === 'navigate' ? PAGE : file;
  const cached = isKept(key) && (await stored(key));
  if (!cached) return fetchForPage(request);
  const spare = cached.clone();
  const ask = async () => {
    const response = await fetchForPage(request, { cache: 'no-cache' });
    if (!response.ok || !isPage(file)) return response.status < 500 ? response : cached;
    return (await isUsable(await response.clone().text(), await spare.text())) ? response : cached;
  };
  /** @type {Promise<Response>} */
  const timeout = new Promise((resolve) => setTimeout(resolve, NETWORK_TIMEOUT_MS, cached));
  return Promise.race([ask().catch(() => cached), timeout]);
}

/** Whether to show the host's page instead of the cached one. @param {string} html @param {string} cachedHtml */
async function isUsable(html, cachedHtml) {
  const isKraftscope = /boot-[0-9a-f]{16}\.js/.test(html) || cachedHtml.startsWith(html);
  // A sign-in page, or a site that has replaced this one.
  if (!isKraftscope) return true;
  return isWholePage(html) && (html.includes(loader) || !(await stored(PIN)));
}
