/**
 * Caches a hosted page for offline use and announces new versions.
 *
 * Reloading is safe: the page saves the run on exit and restores it on load.
 */
import { drawn } from './page.js';

/** The minimum interval in milliseconds between update checks when the page becomes visible again. */
const OFTEN = 3_600_000;

/** The files that identify this page's version. */
const own = () =>
  [...document.head.querySelectorAll('script[src], link[rel=stylesheet]')].map(
    (file) => file.getAttribute('src') ?? file.getAttribute('href') ?? '',
  );

/** Starts once the page is running. */
export async function keep() {
  const { serviceWorker } = navigator;
  // Service workers require a secure context.
  if (!serviceWorker) return;
  await drawn();
  serviceWorker.addEventListener('message', ({ data }) => {
    if (data?.kraftscope === 'version' && own().some((file) => !data.files.includes(file)))
      kraftscopeHost.tell('newer');
  });
  const registration = await serviceWorker.register('./offline.js');
  let asked = Date.now();
  document.addEventListener('visibilitychange', () => {
    if (document.visibilityState !== 'visible' || Date.now() - asked < OFTEN) return;
    asked = Date.now();
    // The update check fails when offline.
    registration.update().catch(() => {});
  });
  const { active } = await serviceWorker.ready;
  active?.postMessage('rest');
}
