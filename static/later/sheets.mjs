/** The sheets of a lab's panel: the task, the verdict, the hints and the attempts. */
import { button, make } from './window.mjs';

/** @typedef {import('./judge.mjs').Brief} Brief */
/** @typedef {import('./judge.mjs').Verdict} Verdict */
/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {'start' | 'call' | 'damage'} MomentName */
/** @typedef {{ show: (moment: MomentName) => void, explore: () => void, next: () => void }} Actions */

/** @param {string} innerHTML safe HTML from the worker */
export const prose = (innerHTML) => make('div', { className: 'oc-prose', innerHTML });

/** @param {string} textContent */
const code = (textContent) => make('code', { className: 'lab-code', textContent });

/** @param {string} title @param {...(Node | string)} content */
const section = (title, ...content) => make('section', { className: 'oc-section' }, make('h3', { textContent: title }), ...content);

/** A value, with each object of a list on its own line. @param {string} value */
const valueCode = (value) => make('code', { textContent: value.replaceAll('}, {', '},\n {') });

/** A name and its value. @param {string} name @param {string} value @param {...HTMLElement} more */
const input = (name, value, ...more) => make('div', {}, make('dt', {}, make('code', { textContent: name })), make('dd', {}, valueCode(value), ...more));

/** The brief and the inputs. @param {Brief} brief @param {Say} say */
export function taskSheet({ html, inputs }, say) {
  const rows = inputs.map(({ name, about, example, fields }) => {
    const items = fields.map(([field, meaning]) => make('li', {}, make('code', { textContent: `.${field}` }), ` ${meaning}`));
    const row = input(name, example, ...(items.length > 0 ? [make('ul', { className: 'note' }, ...items)] : []));
    row.firstElementChild?.append(' ', make('span', { textContent: about }));
    return row;
  });
  return [prose(html), section(say('lab.inputs'), make('dl', { className: 'lab-inputs is-described', id: 'lab-inputs' }, ...rows))];
}

/** The outcome and its summary. The heading gets the focus. @param {Verdict} verdict @param {Say} say @param {...HTMLElement} more */
function banner({ passed, summary }, say, ...more) {
  const heading = make('h3', { tabIndex: -1, id: 'lab-outcome', textContent: say(passed ? 'lab.passed.title' : 'lab.refuted.title') });
  const text = make('p', { id: 'lab-summary', textContent: summary });
  text.setAttribute('id', 'lab-summary');
  heading.setAttribute('aria-describedby', 'lab-summary');
  const element = make('div', { className: 'oc-verdict', id: 'lab-verdict' }, heading, text, ...more);
  element.dataset.outcome = passed ? 'solved' : 'refuted';
  return element;
}

/** @param {string} rule @param {Verdict} verdict @param {Actions} actions @param {Say} say */
export function refutedSheet(rule, verdict, actions, say) {
  if (!verdict.counterexample) return [banner(verdict, say), code(rule)];
  const { call, mistake } = verdict.counterexample;
  /** @type {MomentName[]} */
  const moments = call ? ['start', 'call', 'damage'] : ['start', 'damage'];
  const buttons = moments.map((moment) => button(`lab-${moment}`, say(`lab.moment.${moment}`), () => actions.show(moment)));
  const sheet = [banner(verdict, say, make('div', { className: 'lab-moments', role: 'group', label: say('lab.moments') }, ...buttons))];
  /** @type {HTMLElement[]} */
  const parts = [];
  if (call) {
    const answer = make('p', { className: 'lab-answer' }, make('code', { textContent: rule }), make('span', {}, `${say('lab.answer')} `, make('b', { id: 'lab-answer', textContent: call.answer })));
    const inputs = make('dl', { className: 'lab-inputs', id: 'lab-call-inputs' }, ...call.inputs.map(([name, value]) => input(name, value)));
    parts.push(section(say('lab.moment.call'), make('p', { textContent: call.heading }), inputs, answer));
  }
  if (mistake) {
    const [title, html] = mistake;
    parts.push(make('section', { className: 'lab-mistake', id: 'lab-mistake' }, make('p', { className: 'caps', textContent: say('lab.mistake') }), make('h3', { textContent: title }), prose(html)));
  }
  return [...sheet, ...parts, make('div', { className: 'row' }, button('lab-explore', say('lab.explore'), actions.explore, 'small'))];
}

/** @param {string} rule @param {Verdict} verdict @param {Brief} brief @param {string} next the label of the button that leads on @param {Actions} actions @param {Say} say */
export function passedSheet(rule, verdict, brief, next, actions, say) {
  const onward = button('lab-next', next, actions.next, 'primary lab-next');
  return [
    banner(verdict, say),
    section(say('lab.solution'), code(brief.solution), ...(rule.trim() === brief.solution ? [] : [make('p', { className: 'note', textContent: say('lab.rule') }), code(rule)]), prose(brief.explanation)),
    onward,
  ];
}

/** The revealed hints, and a button for the next one. @param {string[]} hints @param {number} shown @param {() => void} reveal @param {Say} say */
export function hintSheet(hints, shown, reveal, say) {
  const label = (/** @type {number} */ index) => say('lab.hint', { n: index + 1, of: hints.length });
  const items = hints.slice(0, shown).map((html, index) => make('div', { className: 'oc-step', id: 'lab-hint', tabIndex: -1 }, make('h3', { className: 'caps', textContent: label(index) }), prose(html)));
  const more = make('div', { className: 'row' }, button('lab-more-hints', say('lab.hint.show', { n: shown + 1, of: hints.length }), reveal));
  return [...(shown === 0 ? [make('p', { textContent: say('lab.hints.what') })] : items), ...(shown < hints.length ? [more] : [])];
}

/** The attempts, newest first. @param {import('./notebook.mjs').Attempt[]} attempts @param {string} start the naive rule @param {(rule: string) => void} use @param {Say} say */
export function attemptSheet(attempts, start, use, say) {
  const items = attempts.toReversed().map(({ rule, passed }) => {
    const result = passed === null ? 'unchecked' : passed ? 'passed' : 'refuted';
    const entry = make('button', { type: 'button', className: 'lab-attempt', id: 'lab-attempt' }, make('code', { textContent: rule }), make('span', { textContent: say(`lab.${result}`) }));
    entry.dataset.result = result;
    entry.addEventListener('click', () => use(rule));
    return make('li', {}, entry);
  });
  const list = make('div', { className: 'oc-section' }, make('p', { textContent: say(items.length > 0 ? 'lab.attempts.what' : 'lab.attempts.none') }), make('ol', {}, ...items));
  return [list, make('div', { className: 'row' }, button('lab-reset', say('lab.reset'), () => use(start), 'small'))];
}
