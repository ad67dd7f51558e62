/** Stores each lab's rule, attempts and progress. Parts that are damaged, or in an unknown format, are ignored. */
import { readEntry, writeEntry } from './entries.mjs';

const FORMAT = 1;
/** Older attempts are dropped. */
const MAX_ATTEMPTS = 50;

/** @typedef {{ rule: string, passed: boolean | null }} Attempt `passed` is null for a rule that was replaced unchecked */
/**
 * `rule` is the editor's text, `attempts` are oldest first, and `hints` counts the revealed hints.
 * @typedef {{ rule: string | null, attempts: Attempt[], hints: number, passed: boolean }} Notebook
 */

/** @param {any} it */
const isAttempt = (it) => typeof it?.rule === 'string' && [true, false, null].includes(it.passed);

/** @param {string} name @returns {Notebook} */
export function load(name) {
  const { rule, attempts, hints, passed } = readEntry(`lab.${name}`, FORMAT);
  return {
    rule: typeof rule === 'string' ? rule : null,
    attempts: Array.isArray(attempts) ? attempts.filter(isAttempt) : [],
    hints: Number.isInteger(hints) && hints > 0 ? hints : 0,
    passed: passed === true,
  };
}

/** Replaces the given parts of a notebook. @param {string} name @param {Partial<Notebook>} parts */
export const store = (name, parts) => writeEntry(`lab.${name}`, FORMAT, { ...load(name), ...parts });

/** Adds an attempt, which replaces an earlier one with the same rule. @param {string} name @param {Attempt} attempt */
export function record(name, attempt) {
  const { attempts, passed } = load(name);
  const others = attempts.filter(({ rule }) => rule !== attempt.rule);
  store(name, { attempts: [...others, attempt].slice(-MAX_ATTEMPTS), passed: passed || attempt.passed === true });
}

/** Replaces the rule. The old one is kept as an attempt, so no work is lost. @param {string} name @param {string} rule */
export function replaceRule(name, rule) {
  const { rule: old, attempts } = load(name);
  if (old?.trim() && old !== rule && attempts.every((attempt) => attempt.rule !== old)) record(name, { rule: old, passed: null });
  store(name, { rule });
}
