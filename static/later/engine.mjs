/** Requests to the worker that plays incidents (`web/src/worker/oncall.rs`), and the types of its responses. */
import { Connection } from './connection.mjs';

/** @typedef {{ name: string, seed: number, lang: string, commands: string[] }} Attempt everything that determines a shift */
/** @typedef {{ title: string, level: number, minutes: number }} Summary */
/** @typedef {'solved' | 'costly' | 'time-up'} Outcome */
/** @typedef {{ command: string, output: string, at: number, took: number, acted: boolean, failed: boolean }} Entry */
/** @typedef {{ metric: string, series: string | null, unit: string, at_least: boolean, bound: number, value: number | null, met: boolean }} Goal */
/** @typedef {{ section: string, name: string, unit: string, source: string, series: [string, (number | null)[]][] }} Chart */
/**
 * What the operator sees. Times are seconds since midnight, and `brief` is HTML with its text escaped.
 * @typedef {{ title: string, brief: string, alert: string, alerted: number, now: number, deadline: number, goals: Goal[],
 *   healthy_for: number | null, hold: number, times: number[], charts: Chart[], logs: string[], entries: Entry[] }} Screen
 */
/** @typedef {{ downtime: number, lost: number, skipped: number, duplicated: number, failed: number }} Damage */
/** @typedef {{ clock: string, event: number, scene: string, applications: [number, string][] }} Moment */
/** @typedef {{ heading: string | null, html: string, links: [string, string][], moment: Moment | null }} Chapter */
/** @typedef {{ command: string, at: number, damage: Damage, moment: Moment }} Decision */
/**
 * @typedef {{ outcome: Outcome, elapsed: number, damage: Damage, exceeded: [string, string, number, number][], story: Chapter[],
 *   decisions: Decision[], before_first: Damage, weakened: { of: string, setting: string }[], solution: string[], run: string }} Debrief
 */
/** @typedef {{ screen: Screen, debrief: Debrief | null }} Shift */
/** @typedef {{ id: string, incident: string, title: string, say: string, enter: string, questions: [string, string[]][] }} Assignment */
/** @typedef {[number | null, string]} Reply the chosen option, or else the written text */

const connection = new Connection();

/** Ends the worker and rejects its requests. The next request starts another one. */
export const stop = () => connection.stop();

/** @param {object} request */
const ask = (request) => connection.ask(request);

/** The names and summaries of all incidents. @param {string} lang @returns {Promise<[string, Summary][]>} */
export const incidents = (lang) => ask({ Incidents: lang });

/** @param {Attempt} attempt @returns {Promise<Shift>} */
export const play = (attempt) => ask({ Play: attempt });

/** The words that could replace the last word of `line`. @param {Attempt} attempt @param {string} line @returns {Promise<string[]>} */
export const complete = (attempt, line) => ask({ Complete: [attempt, line] });

/** The commands that lead to a time after the alert. @param {Attempt} attempt @param {number} seconds @returns {Promise<string[]>} */
export const branch = (attempt, seconds) => ask({ Branch: [attempt, seconds] });

/** Parses a task. @param {string} task @returns {Promise<Assignment>} */
export const assignment = (task) => ask({ Assignment: task });

/**
 * The fragment of the link to an answer.
 * @param {string} task @param {Attempt} attempt @param {string} who @param {Reply[]} replies @returns {Promise<string>}
 */
export const handIn = (task, attempt, who, replies) => ask({ HandIn: [task, attempt, who, replies] });
