/**
 * Stores the current attempt and the best result of each incident, or of each task that sets one.
 * An entry that is damaged, or in an unknown format, is ignored.
 */
import { readEntry, writeEntry } from './entries.mjs';

const FORMAT = 1;
/** The results, best first. `replayed` means solved in a branch, after the debrief had shown the cause. */
const RESULTS = ['solved', 'replayed', 'costly', 'time-up'];
/** Random seeds are below this number. */
const SEEDS = 1_000_000;

/** @typedef {{ seed: number, commands: string[], branched: boolean, ended: boolean }} Progress */
/** @typedef {{ result: string, elapsed: number }} Best */
/** @typedef {{ who: string, replies: [number | null, string][] }} Form a student's name and replies */
/** @typedef {{ progress?: Progress, best?: Best, form?: Form }} Stored */

/** @param {any} it */
const isProgress = (it) => Number.isInteger(it?.seed) && it.seed >= 0 && it.seed < 2 ** 32
  && Array.isArray(it.commands) && it.commands.every((/** @type {unknown} */ line) => typeof line === 'string');
/** @param {any} it */
const isBest = (it) => RESULTS.includes(it?.result) && Number.isFinite(it.elapsed);
/** @param {any} it */
const isReply = (it) => Array.isArray(it) && it.length === 2 && (it[0] === null || (Number.isInteger(it[0]) && it[0] >= 0)) && typeof it[1] === 'string';
/** @param {any} it */
const isForm = (it) => typeof it?.who === 'string' && Array.isArray(it.replies) && it.replies.every(isReply);

/** @param {string} key @returns {Stored} */
export function load(key) {
  const { progress, best, form } = readEntry(`oncall.${key}`, FORMAT);
  return { progress: isProgress(progress) ? progress : undefined, best: isBest(best) ? best : undefined, form: isForm(form) ? form : undefined };
}

/** Replaces the given parts of an entry. @param {string} key @param {Stored} parts */
export function store(key, parts) {
  writeEntry(`oncall.${key}`, FORMAT, { ...load(key), ...parts });
}

/** Stores a result if it is better or faster than the best one so far. @param {string} key @param {Best} result */
export function storeResult(key, result) {
  const { best } = load(key);
  const gain = best ? RESULTS.indexOf(best.result) - RESULTS.indexOf(result.result) || best.elapsed - result.elapsed : 1;
  if (gain > 0) store(key, { best: result });
}

/** An attempt without commands. @returns {Progress} */
export const fresh = (seed = Math.floor(Math.random() * SEEDS)) => ({ seed, commands: [], branched: false, ended: false });
