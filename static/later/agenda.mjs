/**
 * A teaching plan as data: reading it through the worker (`web/src/worker/plan.rs`), writing a lecturer's changes, and
 * turning it into the cues that the page presents (`web/src/model/plan`).
 */
import { declared, renameInScenario, renameTopic } from './rename.mjs';
import { text } from './save.mjs';
import { lang, make } from './window.mjs';
import { converse } from './worker.mjs';

/**
 * `notes`, `cardNotes`, `questions` and `challenge` are HTML with its text escaped. `source` names the lesson, challenge
 * or incident, and `cards` is a lesson's first and last card, from 1.
 * @typedef {{ name: string, title: string, kind: string, source: string, cards: [number, number], minutes: number,
 *   skipped: boolean, notes: string, cardNotes: [number, string][], questions: [string, string][],
 *   challenge: { task: string, hints: string[] } | null }} Step
 */
/**
 * `task` is the homework's text and `homework` the fragment of its link. `topic` is empty unless it was renamed.
 * @typedef {{ name: string, title: string, summary: string, topic: string, task: string, homework: string, steps: Step[] }} Plan
 */
/**
 * One thing that the audience sees. `show` is `title`, `material` (the step's lesson, challenge or incident), `question`
 * or `sign` (a break, or a link to open).
 * @typedef {{ step: Step, show: string, question?: number }} Cue
 */
/** @typedef {Map<Step, string>} Sources the text of each lesson and challenge */

/** The topic in the lessons and challenges of every plan. */
export const TOPIC = 'orders';

/** @param {object} request @returns {Promise<any>} */
const ask = (request) => converse(request, (data, done, fail) => {
  const response = JSON.parse(data);
  if ('Ok' in response) done(response.Ok);
  else fail(new Error(response.Err));
});

/** The built-in plans. @returns {Promise<Plan[]>} */
export const list = () => ask({ Plans: lang() });

/** A QR code for each link, as its modules and width. @param {string[]} links @returns {Promise<([string, number] | null)[]>} */
export const codes = (links) => ask({ Codes: links });

/** The language of lessons and plans, which not every interface language has. */
const written = () => (lang() === 'zh' ? 'zh' : 'en');

/** Opens a plan, and loads its lessons and challenges. @param {string} address @returns {Promise<[Plan, Sources]>} */
export async function load(address) {
  /** @type {Plan} */
  const plan = await ask({ Plan: { address, lang: lang(), challenges: await text(`levels/${written()}.md`) } });
  const file = (/** @type {Step} */ { kind, source }) => (kind === 'lesson' ? `chapters/${source}/${written()}.md` : `levels/${source}.txt`);
  const steps = plan.steps.filter(({ kind }) => kind === 'lesson' || kind === 'challenge');
  const texts = await Promise.all(steps.map((step) => text(file(step))));
  return [plan, new Map(steps.map((step, place) => [step, texts[place]]))];
}

/** The text of an edited plan; see `tutorials/src/plan/edits.rs`. @param {Plan} plan */
export const write = ({ name, topic, steps }) => [
  'plan 1',
  `from ${name}`,
  ...(topic ? [`topic ${topic}`] : []),
  ...steps.map((step) => `${step.skipped ? 'skip' : 'step'} ${step.name} ${step.minutes}`),
  '',
].join('\n');

/** The steps that are not skipped. @param {Plan} plan */
export const taught = (plan) => plan.steps.filter((step) => !step.skipped);

/** The minutes before a step, or of the whole plan. @param {Plan} plan @param {Step} [step] */
export const minutesBefore = (plan, step) =>
  plan.steps.slice(0, step ? plan.steps.indexOf(step) : undefined).reduce((sum, { minutes, skipped }) => sum + (skipped ? 0 : minutes), 0);

/**
 * An element with a plan's prose, in which the topic is renamed.
 * @param {keyof HTMLElementTagNameMap} tag @param {string} innerHTML @param {string} topic @param {string} [className]
 */
export function prose(tag, innerHTML, topic, className = '') {
  const element = make(tag, { innerHTML, className });
  if (topic) for (const code of element.querySelectorAll('code')) code.textContent = renameInScenario(code.textContent, TOPIC, topic);
  return element;
}

/** A step's lesson or challenge, with the topic renamed. @param {Step} step @param {string} source @param {string} topic */
function material(step, source, topic) {
  if (step.kind === 'lesson') return topic ? renameTopic(source, TOPIC, topic) : source;
  const words = `title ${step.title}\ntask ${prose('div', step.challenge?.task ?? '', topic).textContent}`;
  return (topic ? renameInScenario(source, TOPIC, topic) : source).replace(/^level .*/m, (line) => `${line}\n${words}`);
}

/** Whether every lesson and challenge still runs with this topic name. @param {Sources} sources @param {string} topic */
export async function allows(sources, topic) {
  if ([...sources.values()].some((source) => declared(source).includes(topic))) return false;
  return ask({ Rehearse: [...sources].map(([step, source]) => material(step, source, topic)) }).then(() => true, () => false);
}

/** What the audience sees, in order. @param {Plan} plan @returns {Cue[]} */
export function cues(plan) {
  /** @type {Record<string, string[]>} */
  const shows = { lesson: ['material'], challenge: ['material'], incident: ['sign', 'material'], discussion: [], break: ['sign'], homework: ['sign'] };
  const steps = taught(plan);
  return [
    { step: steps[0], show: 'title' },
    ...steps.flatMap((step) => [
      ...shows[step.kind].map((show) => ({ step, show })),
      ...step.questions.map((_, question) => ({ step, show: 'question', question })),
    ]),
  ];
}

/**
 * The message that starts a class at a cue, in the form that `PlanMsg::read` parses.
 * @param {Plan} plan @param {Sources} sources @param {number} first @param {number} seed of the incidents
 */
export function script(plan, sources, first, seed) {
  /** @param {Cue} cue */
  const fields = ({ step, show }) => {
    if (show !== 'material') return ['slide'];
    if (step.kind === 'incident') return ['incident', step.source, seed];
    const [from, to] = step.cards.map((card) => card - 1);
    return [step.kind, plan.topic ? '' : step.source, from, to, material(step, sources.get(step) ?? '', plan.topic)];
  };
  return [first, ...cues(plan).map((cue) => fields(cue).join('\x1f'))].join('\x1e');
}
