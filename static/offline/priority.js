/** Keeps the offline copy off the network while a page waits for a file. */

/** A page often asks for another file as soon as one has arrived, so the copy waits this many milliseconds longer. */
const QUIET_MS = 300;
/** A request that takes more milliseconds than this has stalled, or is a stream, and no longer holds up the copy. */
const MAX_WAIT_MS = 60_000;

/** The pages' requests that are on the network. @type {Set<Promise<unknown>>} */
const awaited = new Set();
/** Stops the copy's current downloads. */
let interruption = new AbortController();

const delay = (/** @type {number} */ millis) => new Promise((resolve) => setTimeout(resolve, millis));

/**
 * Fetches a file for a page. The copy's downloads stop until all of it has arrived.
 * @param {Request} request
 * @param {RequestInit} [options]
 */
export function fetchForPage(request, options) {
  interruption.abort();
  interruption = new AbortController();
  const response = fetch(request, options);
  // This runs before the caller gets the response, so its body is still unread.
  const arrival = response.then((it) => it.clone().body?.pipeTo(new WritableStream())).catch(() => {});
  const turn = Promise.race([arrival.then(() => delay(QUIET_MS)), delay(MAX_WAIT_MS)]);
  awaited.add(turn);
  turn.then(() => awaited.delete(turn));
  return response;
}

/**
 * Runs a download of the copy while no page is waiting, and repeats it if a page interrupts it.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} download
 * @returns {Promise<T>}
 */
export async function whenIdle(download) {
  while (awaited.size > 0) await Promise.all(awaited);
  const { signal } = interruption;
  try {
    return await download(signal);
  } catch (error) {
    if (signal.aborted) return whenIdle(download);
    throw error;
  }
}
