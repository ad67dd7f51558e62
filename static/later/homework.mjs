/** The parts of a task that sets an incident: the instructions, and the form for handing in. */
import { load, store } from './attempts.mjs';
import { save } from './save.mjs';
import { button, make } from './window.mjs';

/** @typedef {import('./engine.mjs').Assignment} Assignment */
/** @typedef {import('./engine.mjs').Reply} Reply */
/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {{ answer: (who: string, replies: Reply[]) => Promise<string>, reset: () => void }} Actions `answer` returns the link */

/** The instructor's text. @param {Assignment} task @param {Say} say */
export const instructions = (task, say) => make(
  'div',
  { className: 'group', id: 'task-words' },
  make('h3', { className: 'caps', textContent: say('task.caps') }),
  make('b', { textContent: task.title }),
  make('div', { className: 'oc-prose', innerHTML: task.say }),
  make('p', { className: 'note', textContent: say('oncall.hand-in-later') }),
);

/** @param {[string, string[]]} question @param {number} index @param {Reply} reply */
function questionField([text, choices], index, [chosen, written]) {
  const name = `question-${index}`;
  const options = choices.map((choice, value) => make('label', { className: 'inline' }, make('input', { type: 'radio', name, value, checked: value === chosen, id: `answer-${value}` }), choice));
  const fields = options.length > 0 ? options : [make('textarea', { className: 'field', name, rows: 3, value: written, label: text, id: 'task-words-field' })];
  return make('fieldset', { className: 'group' }, make('legend', { textContent: text }), ...fields);
}

/** The link to an answer, which is also copied, and a button that saves it. @param {string} link @param {string} who @param {Say} say */
export function receipt(link, who, say) {
  navigator.clipboard?.writeText(link).catch(() => {});
  const file = ['answer', ...who.match(/[\p{L}\p{N}]+/gu) ?? []].join('-').slice(0, 66);
  return [
    make('p', { className: 'note', textContent: say('task.made') }),
    make('textarea', { className: 'field link', readOnly: true, rows: 3, value: link, id: 'answer-link', label: say('task.link') }),
    make('div', { className: 'row' }, button('answer-file', say('task.save'), () => { save(`${file}.txt`, new Blob([`${link}\n`], { type: 'text/plain' })); })),
  ];
}

/** The questions and the student's name. They are stored under `key` while typing. @param {Assignment} task @param {string} key @param {Actions} actions @param {Say} say */
export function handInForm(task, key, actions, say) {
  const { who = '', replies = [] } = load(key).form ?? {};
  const label = say(`task.enter.${task.enter}`);
  const identity = task.enter === 'nothing' ? [] : [make('input', { className: 'field', name: 'who', id: 'task-who', required: true, pattern: '.*\\S.*', value: who, label, placeholder: label })];
  const result = make('div', { className: 'group', role: 'status' });
  const form = make(
    'form',
    { className: 'oc-section', id: 'hand-in' },
    make('h3', { textContent: `${say('task.hand-in')}${task.title ? `: ${task.title}` : ''}` }),
    ...task.questions.map((question, index) => questionField(question, index, replies[index] ?? [null, ''])),
    make('div', { className: 'row' }, ...identity, make('button', { className: 'button primary', id: 'task-hand-in', textContent: say('task.make') })),
    result,
    make('div', { className: 'row' }, button('task-anew', say('task.anew'), actions.reset, 'quiet small')),
  );
  const read = () => {
    const data = new FormData(form);
    /** @type {Reply[]} */
    const given = task.questions.map(([, choices], index) => {
      const value = data.get(`question-${index}`);
      return choices.length > 0 && value !== null ? [Number(value), ''] : [null, String(value ?? '')];
    });
    return { who: String(data.get('who') ?? ''), replies: given };
  };
  form.addEventListener('input', () => {
    store(key, { form: read() });
    result.replaceChildren();
  });
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    const given = read();
    try {
      result.replaceChildren(...receipt(await actions.answer(given.who, given.replies), given.who, say));
    } catch (error) {
      result.replaceChildren(make('p', { className: 'error', textContent: String(error) }));
    }
  });
  return form;
}
