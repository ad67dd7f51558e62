/** The course system's window, which has the API, and how old its copy of the attempt may be. */

/** @typedef {import('./commit.js').Player} Player */

/** Properties of the API, which survive a reload of the package's frame. */
const LOAD_TIME = 'kraftscopeLoadTime';
const OUTDATED = 'kraftscopeOutdated';

/** The nearest frame that has an API, above this window or above the one that opened it. @returns {Player | null} */
export function findPlayer() {
  for (const first of [window, window.opener, window.top?.opener]) {
    for (let frame = first; frame; frame = frame.parent === frame ? null : frame.parent) {
      try {
        if (frame.API?.LMSInitialize) return frame;
      } catch {
        // This frame has another origin, but one above it may not.
      }
    }
  }
  return null;
}

/**
 * Whether the player's copy must never be committed. A page that the browser has brought back, for *Back* or a restored
 * tab, may be of any age, and the student may have worked in another browser since.
 * @param {Player} player
 */
export function isStale({ API, document, performance }) {
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType('navigation'));
  return Reflect.has(API, OUTDATED) || visit?.type === 'back_forward' || Reflect.get(document, 'wasDiscarded') === true;
}

/** @param {Player['API']} api */
export const markStale = (api) => Reflect.set(api, OUTDATED, true);

/** When the player got its copy; 0 if that is stale. @param {Player} player @returns {number} */
export function loadTime(player) {
  if (isStale(player)) return 0;
  // The player's clock may pause while the computer sleeps, so the first result is the best.
  if (!Reflect.has(player.API, LOAD_TIME)) Reflect.set(player.API, LOAD_TIME, Date.now() - player.performance.now());
  return Reflect.get(player.API, LOAD_TIME);
}
