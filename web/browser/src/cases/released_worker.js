// The service worker that visitors of earlier releases have installed. Keep it unchanged.
/**
 * The service worker of a hosted page. The page works offline from the second visit, and each visit uses files of a
 * single version.
 *
 * `cargo xtask dist` prepends `KEPT`, the list of a version's files. Files with a hash in their name never change and
 * are served from the cache. Everything else comes from the network when it is available, so a reload always gets the
 * newest version.
 *
 * When the page is idle it sends `rest`, which also caches the files that a first visit does not need. An update caches
 * them before it takes over, so a complete version is never replaced by a partial one.
 */
/** @typedef {{ version: string, first: string[], rest: string[] }} Kept */

const worker = /** @type {ServiceWorkerGlobalScope & { KEPT: Kept }} */ (/** @type {unknown} */ (self));
const { version, first, rest } = worker.KEPT;
const { scope } = worker.registration;
/** The cache name prefix, which differs from that of other pages on this host. */
const OURS = `kraftscope ${scope} `;
const NAME = OURS + version;
/** Keep this version and the previous one, whose pages may still be open and request lessons. */
const VERSIONS = 2;
/** The network timeout in milliseconds. */
const NETWORK_TIMEOUT_MS = 5000;

/** Whether the name of a file carries a hash, so that it never changes. @param {URL} url */
const isHashed = (url) => /-[0-9a-f]{16}[./]/.test(url.pathname);

/** A page that asks for this loader is of another version, so only that version's cache has it. */
const UNVERSIONED_LOADER = `${scope}kraftscope-worker_loader.js`;

/** The addresses of the page itself, relative to the scope. */
const PAGES = ['', 'index.html', 'kraftscope.html'];

/** The files that are cached without being needed, unless the user wants to save data. */
const spare = () => (/** @type {any} */ (navigator).connection?.saveData ? [] : rest);

/** Stores all the files that this version's cache lacks, or none. @param {string[]} files */
async function keep(files) {
  const cache = await caches.open(NAME);
  const there = await Promise.all(files.map((file) => cache.match(file)));
  const missing = files.filter((_, at) => !there[at]).map((file) => new URL(file, scope));
  // Under a name without a hash, the HTTP cache may still hold the previous version's file.
  await cache.addAll(missing.map((url) => new Request(url, { cache: isHashed(url) ? 'default' : 'reload' })));
}

/** The stored copy of a file without a hash, from this version if it has one. @param {Request} request */
async function stored(request) {
  const isPage = PAGES.some((page) => scope + page === request.url.split(/[?#]/)[0]);
  const key = isPage ? './' : request;
  // Without a cache name the oldest cache is searched first.
  return (
    (await caches.match(key, { ignoreSearch: true, cacheName: NAME })) ?? caches.match(key, { ignoreSearch: true })
  );
}

/**
 * The host's response, including redirects and 404s. The stored copy is used only if the host is unreachable, too slow
 * or reports a server error.
 * @param {Request} request
 */
async function newest(request) {
  const known = await stored(request);
  if (!known) return fetch(request);
  const asked = fetch(request, { cache: 'no-cache' }).catch(() => null);
  const late = new Promise((late) => setTimeout(late, NETWORK_TIMEOUT_MS));
  const answer = /** @type {Response | null | undefined} */ (await Promise.race([asked, late]));
  return answer && answer.status < 500 ? answer : known;
}

/** Serves an immutable file. @param {Request} request */
async function kept(request) {
  const known = await caches.match(request);
  if (known) return known;
  const answer = await fetch(request);
  if (answer.ok) await (await caches.open(NAME)).put(request, answer.clone());
  return answer;
}

worker.addEventListener('install', (event) => {
  const files = worker.registration.active ? [...first, ...spare()] : first;
  event.waitUntil(keep(files).then(() => worker.skipWaiting()));
});

worker.addEventListener('activate', (event) => {
  const begin = async () => {
    // After a rollback, this version's cache is not the newest.
    const others = (await caches.keys()).filter((name) => name.startsWith(OURS) && name !== NAME);
    // An interrupted update leaves an empty cache, which must not count as the previous version.
    const pages = await Promise.all(others.map((cacheName) => caches.match('./', { cacheName })));
    const previous = others.filter((_, at) => pages[at]).slice(1 - VERSIONS);
    await Promise.all(others.filter((name) => !previous.includes(name)).map((name) => caches.delete(name)));
    await worker.clients.claim();
    for (const page of await worker.clients.matchAll()) page.postMessage({ kraftscope: 'version', files: first });
  };
  event.waitUntil(begin());
});

worker.addEventListener('message', (event) => {
  if (event.data === 'rest') event.waitUntil(keep(spare()));
});

worker.addEventListener('fetch', (event) => {
  const { request } = event;
  const url = new URL(request.url);
  if (request.method !== 'GET' || !request.url.startsWith(scope)) return;
  event.respondWith(isHashed(url) || url.href === UNVERSIONED_LOADER ? kept(request) : newest(request));
});
