/** Downloads each type of file, with retries. Requests for the same file share one download. */
import { DownloadError, fetchBytes, fetchText, withTimeout } from './attempt.js';
import { freshAddress, retrying } from './retry.js';

/** `xtask/src/page/mod.rs` ends the style sheet with this property. */
const STYLE_END = '--style-end';

/** @type {Map<string, Promise<any>>} */
const downloads = new Map();

/** @template T @param {string} url @param {(isRetry: boolean) => Promise<T>} attempt @returns {Promise<T>} */
function download(url, attempt) {
  const result = downloads.get(url) ?? retrying(url, attempt);
  downloads.set(url, result);
  return result;
}

/** The texts that the page could not read. The HTTP cache may have the same copy. @type {Set<string>} */
const damaged = new Set();

/** @param {string} url */
export const text = (url) => download(url, (isRetry) => fetchText(url, isRetry || damaged.has(url)));

/** Makes the next request for a text go to the host. @param {string} url */
export function discard(url) {
  downloads.delete(url);
  damaged.add(url);
}

/** Imports a module that has no imports of its own. @param {string} url absolute @returns {Promise<any>} */
export function script(url) {
  return download(url, async (isRetry) => {
    // Unlike an import, this reports why it fails, and repairs the HTTP cache.
    if (isRetry) await fetchText(url, true);
    const module = await withTimeout(import(isRetry ? freshAddress(url) : url));
    // The exports are at the end of the file.
    if (Object.keys(module).length === 0) throw new DownloadError('damaged');
    return module;
  });
}

/**
 * A WebAssembly module, compiled while it downloads. If that fails, as it does with a wrong content type, the result is
 * the module's bytes.
 * @param {string} url
 * @param {number} size its length in bytes, before compression
 * @param {(bytes: number) => void} [onProgress]
 */
export function wasm(url, size, onProgress) {
  return download(url, async (isRetry) => {
    /** @type {Promise<WebAssembly.Module | undefined> | undefined} */
    let compiled;
    const onResponse = (/** @type {Response} */ copy) => {
      compiled = WebAssembly.compileStreaming(copy).catch(() => undefined);
    };
    const bytes = await fetchBytes(url, isRetry, { onResponse, onProgress });
    if (bytes.length !== size) throw new DownloadError('damaged');
    return (await compiled) ?? bytes;
  });
}

/** Downloads the style sheet, unless the page's link has loaded all of it. @param {string} url */
export async function style(url) {
  if (getComputedStyle(document.documentElement).getPropertyValue(STYLE_END)) return;
  const sheet = document.createElement('style');
  sheet.textContent = await download(url, async () => {
    const css = await fetchText(url, true);
    if (!css.includes(STYLE_END)) throw new DownloadError('damaged');
    return css;
  });
  // Exports read the rules of every sheet, which throws for one that has not loaded.
  document.querySelector(`link[href*="${url}"]`)?.remove();
  document.head.insertBefore(sheet, document.head.querySelector('style'));
}

/**
 * The single-file build. It is optional, so this is empty or another page if the host does not have it.
 * @param {string} url
 * @param {string} marker a text that only that build contains
 */
export function singleFile(url, marker) {
  return retrying(url, async () => {
    const html = await fetchText(url, true).catch((error) => {
      if (error.status < 500) return '';
      throw error;
    });
    if (html.includes(marker) && !/id=.?boot-end/.test(html)) throw new DownloadError('damaged');
    return html;
  });
}
