/** Waits for the files that `cargo xtask serve` builds after the page has started: `xtask/src/page/deferred.rs`. */

const POLL_INTERVAL_MS = 500;

/** @typedef {{ worker?: string, single?: string, error?: string }} Status */

/** @returns {Promise<Status>} */
const fetchStatus = async () => (await fetch(new URL('deferred.json', document.baseURI))).json();

/**
 * The name of a file, once it is served. Until then, the page says why it is waiting.
 * @param {'worker' | 'single'} file
 * @returns {Promise<string>}
 */
export async function built(file) {
  let status = await fetchStatus();
  if (status[file]) return status[file];
  kraftscopeHost.tell('building');
  try {
    while (!status.error) {
      await new Promise((next) => setTimeout(next, POLL_INTERVAL_MS));
      status = await fetchStatus();
      if (status[file]) return status[file];
    }
    throw new Error(status.error);
  } finally {
    kraftscopeHost.tell('built');
  }
}
