/** One attempt at a download, in a page or in the service worker. */

/**
 * An attempt fails if nothing arrives for this many milliseconds. The limit doubles after each stall, because a proxy
 * that scans for viruses may send nothing until it has the whole file. The service worker forgets its limit whenever it
 * is stopped, and nobody waits for it, so it starts near the five minutes that browsers allow it.
 */
let stallTimeoutMs = 'document' in globalThis ? 15_000 : 280_000;

/** A failed attempt. Of other errors, a `SyntaxError` means `damaged`, and the rest `network`. */
export class DownloadError extends Error {
  /** @param {'network' | 'missing' | 'server' | 'damaged'} problem @param {number} [status] of the response */
  constructor(problem, status) {
    super(problem);
    this.problem = problem;
    this.status = status;
  }
}

/** Rejects if a step of a download stalls. @template T @param {Promise<T>} step @returns {Promise<T>} */
export function withTimeout(step) {
  return new Promise((resolve, reject) => {
    const limit = stallTimeoutMs;
    const timer = setTimeout(() => {
      // Downloads that stall together count once.
      stallTimeoutMs = Math.max(stallTimeoutMs, 2 * limit);
      reject(new DownloadError('network'));
    }, limit);
    step.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/**
 * Downloads a file to its end.
 * @param {string} url
 * @param {boolean} isFresh whether to bypass the HTTP cache, which may hold a damaged copy
 * @param {{ onResponse?: (copy: Response) => void, onProgress?: (bytes: number) => void, signal?: AbortSignal }} [options]
 * @returns {Promise<Uint8Array<ArrayBuffer>>}
 */
export async function fetchBytes(url, isFresh, { onResponse, onProgress, signal } = {}) {
  const request = new AbortController();
  if (signal?.aborted) request.abort();
  signal?.addEventListener('abort', () => request.abort());
  try {
    const response = await withTimeout(fetch(url, { cache: isFresh ? 'reload' : 'default', signal: request.signal }));
    const { ok, status } = response;
    if (!ok) throw new DownloadError(status === 404 ? 'missing' : 'server', status);
    onResponse?.(response.clone());
    const reader = response.body?.getReader();
    const parts = [];
    let length = 0;
    while (reader) {
      const { value } = await withTimeout(reader.read());
      if (!value) break;
      parts.push({ value, offset: length });
      length += value.length;
      onProgress?.(length);
    }
    const bytes = new Uint8Array(length);
    for (const { value, offset } of parts) bytes.set(value, offset);
    return bytes;
  } catch (error) {
    request.abort();
    throw error;
  }
}

/** Downloads a text, and checks it as far as its type allows. @param {string} url @param {boolean} isFresh */
export async function fetchText(url, isFresh) {
  const text = new TextDecoder().decode(await fetchBytes(url, isFresh));
  // A network's sign-in page, or the start page that some hosts send for a missing file.
  const isOtherPage = !url.endsWith('.html') && /^\s*<(!doctype|html)/i.test(text);
  if (!text || isOtherPage) throw new DownloadError('damaged');
  if (url.endsWith('.json')) JSON.parse(text);
  return text;
}
