/**
 * A student's work on homework. It is stored in this browser under the task's id.
 *
 * Other modules, such as one that reports to a learning management system, use this much:
 *
 *     const homework = await open(taskText);
 *     await homework.restore(stored);          // '' starts over
 *     homework.setName('Anna Schmidt');
 *     homework.subscribe(async ({ score, max, done, total }) => report(score, max, done, total, await homework.save()));
 *
 * The score is computed here, so a student can forge it. Grading ignores it and replays the work.
 */
import { store as storeAttempt } from './attempts.mjs';
import { wellFormedJson } from './connection.mjs';
import { isSaved, readEntry, watchEntry, writeEntry } from './entries.mjs';
import { store as storeNotebook } from './notebook.mjs';
import { ask, lang } from './window.mjs';

/** @typedef {{ text: string, html: string }} Prose a text as it was typed, and as escaped HTML */
/** @typedef {{ asked: Prose, choices: [Prose, boolean, Prose][] }} Question each choice has its text, whether it is correct, and why */
/**
 * An item such as `lesson 04-isr`. `title` is null if this version does not have it. A lesson has questions, each a card
 * and its correct option, and cards with a goal.
 * @typedef {{ item: string, title: string | null, max: number, minutes: number, cards: number, questions: [number, number][], goals: number[] }} Part
 */
/**
 * A task; see `web/src/worker/homework.rs`.
 * @typedef {{ id: string, title: string, say: Prose, enter: string, questions: Question[], items: Part[], level: string }} Outline
 */
/**
 * The work on one item: a lesson's first choices and the runs that reached its goals, both by card; a challenge's run; a
 * lab's rule; or an incident's seed and commands.
 * @typedef {{ chose?: Record<number, number>, goals?: Record<number, string>, script?: string, rule?: string,
 *   shift?: [number, string[]], solved?: boolean }} Work
 */
/** @typedef {{ who: string, replies: import('./engine.mjs').Reply[], work: Record<string, Work> }} State */
/**
 * `score` and `max` are points, without free-text questions. `done` and `total` count items and questions.
 * @typedef {{ score: number, max: number, done: number, total: number }} Progress
 */

/** The format of the state, in the browser and in a course system. */
const FORMAT = 1;
/** The length that a saved state should not exceed, which is the limit of SCORM 1.2. */
const MAX_SAVED_CHARS = 4096;

/** @param {unknown} it */
const isText = (it) => typeof it === 'string';
/** @param {any} it */
const isIndex = (it) => Number.isInteger(it) && it >= 0 && it < 2 ** 32;
/** @param {any} it @param {(value: unknown) => boolean} isValue */
const isByCard = (it, isValue) => it?.constructor === Object && Object.entries(it).every(([card, value]) => /^\d{1,3}$/.test(card) && isValue(value));
/** @param {any} it */
const isWork = (it) => it?.constructor === Object && isByCard(it.chose ?? {}, isIndex) && isByCard(it.goals ?? {}, isText)
  && isText(it.script ?? '') && isText(it.rule ?? '') && (!it.shift || (isIndex(it.shift[0]) && it.shift[1]?.every?.(isText)));
/** @param {any} it @returns {it is State} */
const isState = (it) => isText(it?.who) && it.work?.constructor === Object && Object.values(it.work).every(isWork)
  && Array.isArray(it.replies) && it.replies.every((/** @type {any} */ reply) => (reply?.[0] === null || isIndex(reply?.[0])) && isText(reply[1]));

/** @param {BlobPart} data @param {CompressionStream | DecompressionStream} stream */
const pipe = (data, stream) => new Response(new Blob([data]).stream().pipeThrough(stream));

/** @param {unknown} value */
async function compress(value) {
  const bytes = new Uint8Array(await pipe(JSON.stringify(value), new CompressionStream('deflate')).arrayBuffer());
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
}

/** @param {string} text */
const decompress = async (text) => pipe(Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0)), new DecompressionStream('deflate')).json();

export class Homework {
  /** @type {Set<(progress: Progress) => void>} */
  #listeners = new Set();

  /** @param {string} text @param {Outline} outline */
  constructor(text, outline) {
    this.text = text;
    this.outline = outline;
    this.key = `homework.${outline.id}`;
    watchEntry(this.key, () => this.#notify());
  }

  /** The stored state, which another tab may have changed. A damaged one reads as empty. @returns {State} */
  get state() {
    const { state } = readEntry(this.key, FORMAT);
    return isState(state) ? state : { who: '', replies: [], work: {} };
  }

  /** Whether the work will be there after a reload. */
  get isStored() {
    return isSaved(this.key);
  }

  /** @param {(state: State) => void} change */
  #update(change) {
    const { state } = this;
    const before = JSON.stringify(state);
    change(state);
    const text = wellFormedJson(state);
    if (text === before) return;
    writeEntry(this.key, FORMAT, { state: JSON.parse(text) });
    this.#notify();
  }

  #notify() {
    const { progress } = this;
    for (const listener of [...this.#listeners]) listener(progress);
  }

  /** Calls `listener` after every change. Returns the function that stops this. @param {(progress: Progress) => void} listener */
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => { this.#listeners.delete(listener); };
  }

  /** An item's points, and the cards of a lesson that are finished and unfinished. @param {Part} part */
  result({ item, max, questions, goals }, { work } = this.state) {
    const { chose = {}, goals: reached = {}, solved = false } = work[item] ?? {};
    const isLesson = item.startsWith('lesson ');
    const parts = [...questions.map(([card]) => ({ card, is: card in chose })), ...goals.map((card) => ({ card, is: card in reached }))];
    const [finished, open] = [true, false].map((wanted) => parts.filter(({ is }) => is === wanted).map(({ card }) => card));
    const earned = questions.filter(([card, right]) => chose[card] === right).length + goals.filter((card) => card in reached).length;
    return { points: isLesson ? earned : Number(solved) * max, isDone: isLesson ? parts.length > 0 && open.length === 0 : solved, isStarted: item in work, finished, open };
  }

  /** @returns {Progress} */
  get progress() {
    const { state } = this;
    const parts = [
      ...this.outline.items.map((part) => ({ ...this.result(part, state), max: part.max })),
      ...this.outline.questions.map(({ choices }, index) => {
        const [chosen, written] = state.replies[index] ?? [null, ''];
        return { points: Number(chosen !== null && Boolean(choices[chosen]?.[1])), max: Math.min(choices.length, 1), isDone: chosen !== null || written.trim() !== '' };
      }),
    ];
    return {
      score: parts.reduce((sum, { points }) => sum + points, 0),
      max: parts.reduce((sum, { max }) => sum + max, 0),
      done: parts.filter(({ isDone }) => isDone).length,
      total: parts.length,
    };
  }

  /** Sets the name or number under which the student hands in. @param {string} who */
  setName(who) {
    this.#update((state) => { state.who = who; });
  }

  /** Replies to one of the task's own questions. A chosen option is final. @param {number} index @param {import('./engine.mjs').Reply} reply */
  reply(index, reply) {
    this.#update((state) => {
      state.replies = this.outline.questions.map((_, at) => {
        const old = state.replies[at] ?? [null, ''];
        return at === index && old[0] === null ? reply : old;
      });
    });
  }

  /** Whether the homework lists this item. @param {string} item */
  has(item) {
    return this.outline.items.some((part) => part.item === item);
  }

  /** Adds work on an item. An earlier choice in a lesson is kept, and a failure never replaces a success. @param {string} item @param {Work} work */
  record(item, work) {
    if (!this.has(item)) return;
    this.#update((state) => {
      const old = state.work[item] ?? {};
      if (work.chose || work.goals) state.work[item] = { chose: { ...work.chose, ...old.chose }, goals: { ...old.goals, ...work.goals } };
      else if (work.solved || !old.solved) state.work[item] = work;
    });
  }

  /** The key under which `attempts.mjs` stores the attempt at an incident. @param {string} name */
  attemptKey(name) {
    return `task-${this.outline.id}-${name}`;
  }

  /** Forgets all work, for the next student on this computer. */
  reset() {
    for (const [kind, name] of this.outline.items.map(({ item }) => item.split(' '))) {
      if (kind === 'incident') storeAttempt(this.attemptKey(name), { progress: undefined, best: undefined });
      if (kind === 'lab') storeNotebook(name, { rule: null, attempts: [], hints: 0, passed: false });
    }
    this.#update((state) => Object.assign(state, { who: '', replies: [], work: {} }));
  }

  /** The state as base64 text for `restore`. If it exceeds 4,096 characters, failed attempts are left out; it may still be longer. */
  async save(state = this.state) {
    const whole = await compress([FORMAT, this.outline.id, state]);
    if (whole.length <= MAX_SAVED_CHARS) return whole;
    const work = Object.fromEntries(Object.entries(state.work).filter(([, { solved }]) => solved !== false));
    return compress([FORMAT, this.outline.id, { ...state, work }]);
  }

  /**
   * Replaces the state with a saved one; an empty text starts over. Returns false, and changes nothing, if the text is
   * damaged or belongs to another task.
   * @param {string} text
   */
  async restore(text) {
    if (!text) {
      this.reset();
      return true;
    }
    const saved = await decompress(text).catch(() => null);
    if (saved?.[0] !== FORMAT || saved[1] !== this.outline.id || !isState(saved[2])) return false;
    this.#update((state) => Object.assign(state, saved[2]));
    return true;
  }

  /** The fragment of the link to the answer. @returns {Promise<string>} */
  async answer() {
    return /** @type {any} */ (await ask({ Answer: [this.text, this.state] })).Answer;
  }
}

/** The outlines by language and text. @type {Map<string, Promise<Outline>>} */
const outlines = new Map();
/** The homework by id. @type {Map<string, Homework>} */
const opened = new Map();

/** Parses a task, with the titles in the page's language. @param {string} text */
export function outlineOf(text) {
  const key = `${lang()} ${text}`;
  const outline = outlines.get(key) ?? ask({ Outline: [text, lang()] }).then((said) => /** @type {any} */ (said).Outline);
  outlines.set(key, outline);
  outline.catch(() => outlines.delete(key));
  return /** @type {Promise<Outline>} */ (outline);
}

/** The homework with this text. All texts with the same id give the same object. @param {string} text */
export async function open(text) {
  const outline = await outlineOf(text);
  const homework = Object.assign(opened.get(outline.id) ?? new Homework(text, outline), { text, outline });
  opened.set(outline.id, homework);
  return homework;
}

/** The header's button that leads from an item to the list; see `web/src/view/homework.rs`. @returns {HTMLElement | null} */
export const listButton = () => document.querySelector('button[data-task]');

/** The homework that the open lesson, lab or incident belongs to, if any. */
export async function current() {
  const text = listButton()?.dataset.task;
  return text ? open(text) : null;
}

/** Stores the work that `web/src/model/homework.rs` reports. @param {{ given: string[] }} page */
export async function record({ given: [text, item, kind, card, value] }) {
  /** @type {Record<string, Work>} */
  const work = { chose: { chose: { [card]: Number(value) } }, goal: { goals: { [card]: value } }, solved: { script: value, solved: true } };
  (await open(text)).record(item, work[kind]);
}

addEventListener('kraftscope-lab', async (event) => {
  const { name, rule, passed } = /** @type {CustomEvent<{ name: string, rule: string, passed: boolean }>} */ (event).detail;
  (await current())?.record(`lab ${name}`, { rule, solved: passed });
});
