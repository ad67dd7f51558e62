/**
 * Loads the rest of the page's module, which `xtask/src/page/split` cuts off: the code that the lessons and the
 * sandbox do not need. It is fetched as soon as the page has started, and a call that comes sooner waits for it.
 */

/** @typedef {Record<string, (...args: unknown[]) => unknown>} Functions */

/** Downloads a file at once, because WebAssembly cannot wait for a promise. @param {URL} url */
function download(url) {
  const request = new XMLHttpRequest();
  request.open('GET', url, false);
  // A synchronous request can only return text. This character set has one character for each byte.
  request.overrideMimeType('text/plain; charset=x-user-defined');
  request.send();
  if (request.status !== 200) throw new Error(`${url}: ${request.status}`);
  return Uint8Array.from(request.responseText, (character) => character.charCodeAt(0));
}

/**
 * Whether the page starts only with both parts. A service worker has both, but may not get synchronous requests, and
 * embedded pages share what they fetch.
 */
function waitsForRest() {
  try {
    return Boolean(document.documentElement.dataset.embed || navigator.serviceWorker?.controller);
  } catch {
    // A sandboxed frame may not ask for its service worker.
    return false;
  }
}

/**
 * Provides the imports of the first part, and returns what to call before and after it starts.
 * @param {URL} url
 * @param {(url: URL) => Promise<WebAssembly.Module | Response>} source
 */
export function provideRest(url, source) {
  /** @type {WebAssembly.Module | undefined} */
  let module;
  /** @type {Functions | undefined} */
  let functions;

  /** @param {WebAssembly.Exports} first */
  const instantiate = (first) => {
    try {
      module ??= new WebAssembly.Module(download(url));
    } catch (error) {
      // The caller cannot return, so the page ends here.
      globalThis.kraftscopeStop(String(error));
      throw error;
    }
    return /** @type {Functions} */ (new WebAssembly.Instance(module, { first }).exports);
  };

  globalThis.kraftscopeRest = (first) => {
    /** @param {string} name */
    const forward =
      (name) =>
      (/** @type {unknown[]} */ ...args) => {
        functions ??= instantiate(first());
        return functions[name](...args);
      };
    return new Proxy({}, { get: (_, name) => forward(String(name)) });
  };

  const fetchRest = async () => {
    try {
      const found = await source(url);
      module = found instanceof Response ? await WebAssembly.compile(await found.arrayBuffer()) : found;
    } catch {
      // The first call tries again.
    }
  };
  return {
    beforeStart: () => (waitsForRest() ? fetchRest() : undefined),
    afterStart: () => module ?? fetchRest(),
  };
}
