/** Requests to the workers that run labs (`web/src/worker/labs.rs`), and the types of their responses. */
import { Connection } from './connection.mjs';

/** @typedef {{ name: string, about: string, example: string, fields: [string, string][] }} Input */
/**
 * `html`, `hints`, `explanation` and `language` are safe HTML. `start` is the naive rule.
 * @typedef {{ name: string, title: string, html: string, inputs: Input[], start: string, hints: string[], solution: string,
 *   explanation: string, language: string, run: string, scene: string }} Brief
 */
/** @typedef {{ from: number, to: number, message: string }} Problem an error in a rule, between two UTF-16 offsets */
/** @template Value @typedef {{ Ok: Value } | { Err: Problem }} Result */
/** @typedef {{ event: number, heading: string, inputs: [string, string][], answer: string }} Call */
/** @typedef {{ run: string, scene: string, end_event: number, call: Call | null, mistake: [string, string] | null }} Counterexample */
/** @typedef {{ passed: boolean, summary: string, runs: number, events: number, counterexample: Counterexample | null }} Verdict */

/** A search blocks its worker and is cancelled by ending it, so the editor has another one. */
const [editing, searching] = [new Connection(), new Connection()];

/** The names of all labs. @returns {Promise<string[]>} */
export const names = () => editing.ask({ Lab: 'Names' });

/** @param {string} name @param {string} lang @returns {Promise<Brief>} */
export const brief = (name, lang) => editing.ask({ Lab: { Brief: [name, lang] } });

/** The rule's value on the example. @param {string} name @param {string} rule @param {string} lang @returns {Promise<Result<string>>} */
export const preview = (name, rule, lang) => editing.ask({ Lab: { Preview: [name, rule, lang] } });

/** The words that could replace the identifier at the end of `text`. @param {string} name @param {string} text @returns {Promise<string[]>} */
export const complete = (name, text) => editing.ask({ Lab: { Complete: [name, text] } });

/** Searches for a counterexample. @param {string} name @param {string} rule @param {string} lang @returns {Promise<Result<Verdict>>} */
export const judge = (name, rule, lang) => searching.ask({ Lab: { Judge: [name, rule, lang] } });

/** Ends the search, whose promise is rejected. */
export const cancel = () => searching.stop();

/** Ends both workers. */
export function stop() {
  editing.stop();
  searching.stop();
}
