/**
 * The service worker of a hosted page. The page works offline from the second visit, and each visit uses files of a
 * single version.
 *
 * A first installation caches what the page starts with, and the page then asks for the rest. An update takes over only
 * when it has cached everything; until then, visits get the cached version.
 *
 * Open pages of earlier releases talk to this worker too: they send `rest` without a port, and read `version`.
 */
import { ALL, addIcons, fill, prune, unpin, worker } from './copy.js';
import { respond } from './responses.js';

const { first } = worker.KEPT;
const VERSION_MESSAGE = { kraftscope: 'version', files: first };

/** The files that are cached without the user asking. */
const wanted = () => (/** @type {any} */ (navigator).connection?.saveData ? first : ALL);

/** The end of the last download. Those of several tabs take turns. @type {Promise<unknown>} */
let lastFill = Promise.resolve();

async function install() {
  const isUpdate = (await prune(Infinity)) && worker.registration.active;
  const files = isUpdate ? wanted() : first;
  const { state } = await fill(files, files);
  if (isUpdate && (state === 'incomplete' || state === 'full')) throw new Error(`the new cache is ${state}`);
  await worker.skipWaiting();
}

async function activate() {
  // Pages of the previous version may still be open and request lessons.
  await prune(1);
  await worker.clients.claim();
  for (const page of await worker.clients.matchAll()) page.postMessage(VERSION_MESSAGE);
}

/** Carries out a command of `later/offline.js`. @param {ExtendableMessageEvent} event */
async function handle({ data, source, ports }) {
  const reply = (/** @type {unknown} */ status) => ports[0]?.postMessage(status);
  if (data === 'version') {
    source?.postMessage(VERSION_MESSAGE);
  } else if (data === 'unpin') {
    await unpin();
    reply(await fill([], first));
  } else if (data === 'rest' || data === 'all') {
    lastFill = lastFill.then(() => fill(data === 'all' ? ALL : wanted(), first, reply));
    reply(await lastFill);
    await addIcons();
  }
}

worker.addEventListener('install', (event) => event.waitUntil(install()));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('message', (event) => event.waitUntil(handle(event)));
worker.addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method === 'GET' && url.startsWith(worker.registration.scope)) event.respondWith(respond(event));
});
