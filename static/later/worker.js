/** Starts the web worker, and downloads files for it. `web/src/platform/worker.rs` handles its other messages. */
import { built } from './deferred.js';

/** @typedef {{ worker: Worker, module: string, size: number }} Launch */

/**
 * Runs the worker's script, whose last statement asks for its module (`xtask/src/page/mod.rs`).
 * @param {string} url
 * @param {boolean} isRetry
 * @returns {Promise<Launch>}
 */
async function launch(url, isRetry) {
  const { fetchText, withTimeout } = kraftscopeDownloads;
  // Unlike a worker, this reports why it fails, and repairs the HTTP cache.
  if (isRetry) await fetchText(url, true);
  const worker = new Worker(url);
  const launched = new Promise((resolve, reject) => {
    worker.onmessage = ({ data }) => resolve({ worker, ...data });
    worker.onerror = ({ message }) => reject(message ? new SyntaxError(message) : new Error(url));
  });
  try {
    return await withTimeout(launched);
  } catch (error) {
    worker.terminate();
    throw error;
  } finally {
    worker.onmessage = null;
    worker.onerror = null;
  }
}

/** A worker that is about to report that it is ready. @returns {Promise<Worker>} */
export async function start() {
  const url = globalThis.kraftscopeWorker?.() ?? (await built('worker'));
  // The worker of the single file contains its module and the lessons.
  if (typeof kraftscopeTexts !== 'string') return new Worker(url);
  const { retrying, text, wasm } = kraftscopeDownloads;
  const { worker, module, size } = await retrying(url, (isRetry) => launch(url, isRetry));
  // The worker returns a request for which it could not fetch a lesson: `web/worker/src/main.rs`.
  worker.addEventListener('message', async (event) => {
    if (!Array.isArray(event.data)) return;
    event.stopImmediatePropagation();
    const [request, file] = event.data;
    worker.postMessage([request, file, await text(`${kraftscopeTexts}/${file}`)]);
  });
  worker.postMessage(await wasm(module, size));
  return worker;
}
