/**
 * Reads the attempt from the course system's server again, without leaving the page.
 *
 * SCORM 1.2 has no call for this: only a new player gets a new copy. So the player is loaded in a hidden frame. It starts
 * a second instance of the package, which hands over the player and does nothing else. That takes seconds, in which a
 * student could answer and leave. Moodle's player has the attempt in its markup, so there one synchronous request, like
 * those of its commits, tells whether anything has changed.
 *
 * Source: Moodle's `mod/scorm/player.php`, `module.js` and `datamodels/scorm_12.php`, and `scorm_check_mode` in `lib.php`.
 * Left out: course systems whose player cannot be framed or loaded twice. Work then waits for the next visit.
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
const MOODLE_FRAME = /\/mod\/scorm\/loadSCO\.php\?/;
const MOODLE_DATA = /"cmi\.suspend_data":("(?:[^"\\]|\\.)*")/g;

/** An address that no cache has, and that a browser does not refuse as a frame inside itself. @param {string} address */
function unique(address) {
  const url = new URL(address);
  url.searchParams.set('kraftscope', Math.random().toString(36).slice(2));
  return url.href;
}

/**
 * The address of Moodle's player; `null` in other systems. The player's own location lacks the activity, because
 * *Enter* posts a form.
 * @param {'normal' | 'browse'} mode
 */
function moodleAddress(mode) {
  const source = /** @type {HTMLIFrameElement | null} */ (window.frameElement)?.src ?? '';
  if (!MOODLE_FRAME.test(source)) return null;
  const url = new URL(source.replace(MOODLE_FRAME, '/mod/scorm/player.php?'));
  url.searchParams.set('mode', mode);
  // Otherwise an activity that opens in a new window has no frame.
  url.searchParams.set('display', 'popup');
  return url.href;
}

/** The suspend data that Moodle has now; `null` in other systems, or if it does not say. @returns {string | null} */
export function readFromMoodle() {
  // A preview starts no attempt, whatever the activity's settings.
  const address = moodleAddress('browse');
  if (!address) return null;
  try {
    const request = new XMLHttpRequest();
    request.open('GET', unique(address), false);
    request.send();
    // The package's table of contents has an entry too, which is empty.
    const values = [...request.responseText.matchAll(MOODLE_DATA)].map(([, json]) => String(JSON.parse(json)));
    return values.length > 0 ? values.join('') : null;
  } catch {
    return null;
  }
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
    frame.src = unique(moodleAddress('normal') ?? visible.location.href);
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
