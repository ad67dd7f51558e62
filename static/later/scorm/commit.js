/**
 * Commits through a SCORM 1.2 API, and finds out whether its answer can be believed.
 *
 * In a hidden tab, while the page closes, and after a network error, Moodle sends a commit as a beacon. A beacon has no
 * response, but Moodle reports success. Nothing in the API reveals this, so the beacons themselves are watched.
 *
 * Source: Moodle's `mod/scorm/request.js`. Left out: course systems that report success and send the values later.
 *
 * The page shows "saved" only after a commit that succeeded without a beacon, while it was visible. `navigator.onLine`
 * is not asked, because it can be false with a working VPN. Work that a hidden tab has sent is sent again when the
 * student returns or exits.
 *
 * Moodle sends only the values that changed since its previous request, even if that request was lost. A retry
 * therefore commits twice: first slightly different values, such as a score of 50.001, and then the real ones.
 * Beacons can overtake each other, so the page never lets the first commit leave as a beacon. To see and hold back
 * beacons, it wraps `sendBeacon` in the course system's window for the duration of each commit.
 */

/**
 * @typedef {Record<'LMSInitialize' | 'LMSFinish' | 'LMSCommit' | 'LMSGetValue', (argument: string) => unknown>
 *   & { LMSSetValue: (name: string, value: string) => unknown }} Api
 */
/** What a commit needs. @typedef {{ API: Api, navigator: Pick<Navigator, 'sendBeacon'> }} Connection */
/** The course system's window. @typedef {Window & { API: Api }} Player */

/**
 * Calls `LMSCommit`. The player's `sendBeacon` is replaced only during that call.
 * @param {Connection} player
 * @param {{ allowsBeacon: boolean }} options Beacons arrive in any order, so values that are not final must not use one.
 * @returns {'stored' | 'refused' | 'unknown'}
 */
export function commit(player, { allowsBeacon }) {
  let wantsBeacon = false;
  try {
    const owner = player.navigator;
    const sendBeacon = owner.sendBeacon;
    owner.sendBeacon = (url, data) => {
      wantsBeacon = true;
      return allowsBeacon && sendBeacon.call(owner, url, data);
    };
    try {
      const isAccepted = String(player.API.LMSCommit('')) === 'true';
      if (wantsBeacon) return 'unknown';
      if (!isAccepted) return 'refused';
      return document.hidden ? 'unknown' : 'stored';
    } finally {
      owner.sendBeacon = sendBeacon;
    }
  } catch {
    // The API has thrown, or its window has gone to another origin.
    return 'refused';
  }
}
