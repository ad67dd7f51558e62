/**
 * Reads the attempt again from a course system other than Moodle (`moodle.js`), without leaving the page.
 *
 * SCORM 1.2 has no call for this: only a new player gets a new copy. So the player is loaded in a hidden frame. It starts
 * a second instance of the package, which hands over the player and does nothing else.
 */
import { findPlayer } from './player.js';

/** @typedef {import('./commit.js').Player} Player */

/** A property of the hidden frame: the function that takes its player. */
const HAND_OVER = 'kraftscopeHandOver';
/** The hidden player can neither navigate the page nor open a window or a dialog. */
const SANDBOX = 'allow-scripts allow-same-origin allow-forms';
/** A page that has no frame this long after it has loaded is not a player, but perhaps an error or a login form. */
const MAX_FRAMELESS_MS = 3000;
/** This allows for downloading the package again. */
const MAX_LOAD_MS = 120_000;

/** An address that no cache has, and that a browser does not refuse as a frame inside itself. @param {string} address */
function unique(address) {
  const url = new URL(address);
  url.searchParams.set('kraftscope', Math.random().toString(36).slice(2));
  return url.href;
}

/** Whether the server still delivers the package's own page. */
export async function isReachable() {
  const response = await fetch(unique(location.href), { method: 'HEAD' }).catch(() => null);
  return Boolean(response?.ok && !response.redirected);
}

/**
 * Loads a new player in a hidden frame, which the caller removes. Returns `null` if none appears.
 * @param {Player} visible
 * @returns {Promise<{ player: Player, frame: HTMLIFrameElement } | null>}
 */
export async function loadPlayer(visible) {
  const frame = document.createElement('iframe');
  /** @type {Promise<Player | null>} */
  const arrival = new Promise((resolve) => {
    Reflect.set(frame, HAND_OVER, resolve);
    frame.onload = () => setTimeout(() => frame.contentWindow?.length || resolve(null), MAX_FRAMELESS_MS);
    setTimeout(() => resolve(null), MAX_LOAD_MS);
    frame.hidden = true;
    frame.setAttribute('sandbox', SANDBOX);
    frame.src = unique(visible.location.href);
    document.body.append(frame);
  });
  // The visible player's window may have gone to another origin.
  const player = await arrival.catch(() => null);
  if (player && player !== visible) return { player, frame };
  frame.remove();
  return null;
}

/** Hands over the player if this instance of the package is in such a hidden frame, and returns whether it is. */
export function maybeHandOver() {
  for (let /** @type {Window} */ inner = window; inner.parent !== inner; inner = inner.parent) {
    try {
      const handOver = inner.frameElement && Reflect.get(inner.frameElement, HAND_OVER);
      if (!handOver) continue;
      handOver(findPlayer());
      return true;
    } catch {
      // This frame has another origin, but one above it may not.
    }
  }
  return false;
}
