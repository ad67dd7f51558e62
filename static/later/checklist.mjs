/** The student's page for homework: the list of items with the progress in each, the questions, and handing in. */
import { receipt } from './homework.mjs';
import { kindOf, titleOf } from './items.mjs';
import { open } from './student.mjs';
import { button, linkTo, make, prepare } from './window.mjs';

/** @typedef {import('./student.mjs').Homework} Homework */
/** @typedef {import('./student.mjs').Part} Part */
/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {{ host: HTMLElement, given: string[], tell: (kind: 'item' | 'leave', text?: string) => void }} Page `given` is the task's text */
/** @typedef {{ element: HTMLElement, update: () => void }} View an element, and the function that shows the current state in it */

/** The item that was opened last, which gets the focus when the student returns. */
let lastItem = '';
/** Stops updating each element. @type {WeakMap<HTMLElement, () => void>} */
const subscriptions = new WeakMap();

/** Calls `update` now and after every change, for as long as `host` is in the page. @param {HTMLElement} host @param {Homework} homework @param {() => void} update */
function follow(host, homework, update) {
  subscriptions.get(host)?.();
  const stop = homework.subscribe(() => (host.isConnected ? update() : stop()));
  subscriptions.set(host, stop);
  update();
}

/** The message that opens an item. A lesson resumes after the last finished card before the first unfinished one. @param {Homework} homework @param {Part} part */
function address(homework, part) {
  if (kindOf(part.item) !== 'lesson') return part.item;
  const { finished, open: unfinished } = homework.result(part);
  const card = unfinished.length > 0 ? Math.max(-1, ...finished.filter((at) => at < Math.min(...unfinished))) + 1 : 0;
  const { chose = {} } = homework.state.work[part.item] ?? {};
  return `${part.item} ${card} ${Array.from({ length: part.cards }, (_, at) => chose[at] ?? '-').join(',')}`;
}

/** @param {Homework} homework @param {Part} part @param {number} index @param {Page} page @param {Say} say @returns {View} */
function itemView(homework, part, index, page, say) {
  const kind = kindOf(part.item);
  const [sign, status, points] = [make('span', { className: 'hw-sign', ariaHidden: 'true' }), make('span', { className: 'note' }), make('span', { className: 'hw-points' })];
  const entry = make('button', { type: 'button', className: 'hw-item', id: `item-${part.item.replace(' ', '-')}`, disabled: part.title === null }, sign, make('b', { textContent: titleOf(part, say) }), points, status);
  entry.addEventListener('click', () => {
    lastItem = entry.dataset.testid ?? '';
    page.tell('item', address(homework, part));
  });
  const update = () => {
    const result = homework.result(part);
    const state = result.isDone ? 'done' : result.isStarted ? 'begun' : 'new';
    const isGoalLeft = result.open.every((card) => part.goals.includes(card));
    const begun = kind !== 'lesson' ? say('homework.unsolved') : say(isGoalLeft ? 'homework.goal-left' : 'homework.resume', { n: Math.min(...result.open) + 1 });
    const detail = { done: say('course.done'), begun, new: part.minutes ? say('course.minutes', { n: part.minutes }) : '' }[state];
    entry.dataset.state = state;
    sign.textContent = result.isDone ? '✓' : String(index + 1);
    status.textContent = [say(`homework.kind.${kind}`), part.title === null ? say('homework.unknown') : detail].filter(Boolean).join(' · ');
    points.textContent = say(state === 'new' ? 'homework.worth' : 'homework.points', { n: result.points, of: part.max });
  };
  return { element: make('li', {}, entry), update };
}

/** @param {Homework} homework @param {import('./student.mjs').Question} question @param {number} index @param {Say} say @returns {View} */
function questionView(homework, { asked, choices }, index, say) {
  const reply = () => homework.state.replies[index] ?? [null, ''];
  const heading = make('h3', { className: 'caps', textContent: say('task.question', { n: index + 1, of: homework.outline.questions.length }) });
  const element = make('section', { className: 'predict', id: 'task-question' }, heading, make('p', { className: 'question', innerHTML: asked.html }));
  if (choices.length === 0) {
    const field = make('textarea', { className: 'field', rows: 3, id: 'task-words-field', label: asked.text, placeholder: say('task.own-words') });
    field.addEventListener('input', () => homework.reply(index, [null, field.value]));
    element.append(field);
    return { element, update: () => { if (field.value !== reply()[1]) field.value = reply()[1]; } };
  }
  const options = choices.map(([text], option) => {
    const choice = make('button', { type: 'button', className: 'answer', id: `answer-${option}`, innerHTML: text.html });
    choice.addEventListener('click', () => homework.reply(index, [option, '']));
    return choice;
  });
  const verdict = make('p', { className: 'note', role: 'status', id: 'explanation' });
  element.append(make('div', { className: 'group', role: 'group', label: asked.text }, ...options), verdict);
  /** @type {number | null | undefined} */
  let shown;
  const update = () => {
    const [chosen] = reply();
    if (chosen === shown) return;
    shown = chosen;
    options.forEach((option, at) => {
      Object.assign(option, { ariaPressed: String(at === chosen), ariaDisabled: String(chosen !== null) });
      option.dataset.verdict = chosen !== null && choices[at][1] ? 'right' : at === chosen ? 'wrong' : 'open';
    });
    const [, isRight, why] = choices[chosen ?? -1] ?? [];
    if (why) verdict.replaceChildren(make('b', { textContent: say(isRight ? 'lesson.right' : 'lesson.wrong') }), ' ', make('span', { innerHTML: why.html }));
    else verdict.replaceChildren(say('homework.first-counts'));
  };
  return { element, update };
}

/** @param {Homework} homework @param {Say} say @returns {View} */
function handInView(homework, say) {
  const { enter } = homework.outline;
  const label = say(`task.enter.${enter}`);
  const who = make('input', { className: 'field', id: 'task-who', required: true, pattern: '.*\\S.*', autocomplete: enter === 'name' ? 'name' : 'off', label, placeholder: label });
  who.addEventListener('input', () => homework.setName(who.value));
  const submit = make('button', { className: 'button', id: 'task-hand-in', textContent: say('task.make') });
  const [note, result] = [make('p', { className: 'note' }), make('div', { className: 'group', role: 'status' })];
  const row = make('div', { className: 'row' }, ...(enter === 'nothing' ? [] : [who]), submit);
  const element = make('form', { className: 'hand-in', id: 'hand-in' }, make('h3', { className: 'caps', textContent: say('task.hand-in') }), note, row, result);
  element.addEventListener('submit', async (event) => {
    event.preventDefault();
    try {
      result.replaceChildren(...receipt(linkTo('', await homework.answer()), homework.state.who, say));
      result.scrollIntoView({ block: 'nearest' });
    } catch (error) {
      result.replaceChildren(make('p', { className: 'error', textContent: String(error) }));
    }
  });
  const update = () => {
    const { done, total } = homework.progress;
    if (who.value !== homework.state.who) who.value = homework.state.who;
    note.textContent = say(done === total ? 'homework.complete' : 'homework.incomplete');
    submit.classList.toggle('primary', done === total);
    // The link no longer contains the latest work.
    result.replaceChildren();
  };
  return { element, update };
}

/** @param {Homework} homework @param {Say} say @returns {View} */
function progressView(homework, say) {
  const [bar, count, points] = [make('progress', { label: say('homework') }), make('b'), make('span', { className: 'note' })];
  const warning = make('p', { className: 'warning', textContent: say('homework.not-stored') });
  const hasWritten = homework.outline.questions.some(({ choices }) => choices.length === 0);
  const states = ['saved', 'saving'].map((state) => make('span', { className: `hw-${state}`, id: `lms-${state}`, textContent: say(`scorm.${state}`) }));
  const inCourse = make('p', { className: 'note hw-in-course' }, ...states);
  const written = make('p', { className: 'note hw-written', hidden: !hasWritten, textContent: say('scorm.written') });
  const inBrowser = make('p', { className: 'note hw-in-browser', id: 'homework-stored', textContent: say('homework.stored') });
  const update = () => {
    const { score, max, done, total } = homework.progress;
    Object.assign(bar, { max: total, value: done });
    count.textContent = say('homework.done', { n: done, of: total });
    points.textContent = say('homework.points', { n: score, of: max });
    [warning.hidden, inBrowser.hidden] = [homework.isStored, !homework.isStored];
  };
  return { element: make('div', { className: 'hw-progress', id: 'homework-progress' }, count, points, bar, inCourse, written, inBrowser, warning), update };
}

/** The buttons that leave the homework and that, after a confirmation, erase it. @param {Homework} homework @param {Page} page @param {Say} say */
function footer(homework, page, say) {
  const row = make('div', { className: 'row' });
  /** @param {...HTMLElement} content */
  const show = (...content) => {
    row.replaceChildren(...content);
    content.at(-1)?.focus();
  };
  const erase = () => {
    homework.reset();
    show(...usual);
  };
  const confirm = () => show(make('span', { role: 'alert', textContent: say('homework.erase.what') }), button('homework-erase', say('homework.erase'), erase), button('homework-keep', say('homework.keep'), () => show(...usual)));
  /** @type {HTMLElement[]} */
  const usual = [button('homework-leave', say('homework.leave'), () => page.tell('leave'), 'quiet'), button('task-anew', say('task.anew'), confirm, 'quiet')];
  row.append(...usual);
  return row;
}

/** Fills the page with the list. @param {Page} page */
export async function show(page) {
  const { host, given: [text] } = page;
  const say = await prepare('homework.css');
  if (!host.firstChild) host.append(make('p', { className: 'hw-page note', role: 'status', textContent: say('answers.reading') }));
  const homework = await open(text);
  const { title, say: instructions, items, questions } = homework.outline;
  const list = items.map((part, index) => itemView(homework, part, index, page, say));
  const [progress, ...rest] = [progressView(homework, say), ...questions.map((question, index) => questionView(homework, question, index, say)), handInView(homework, say)];
  const heading = make('h2', { tabIndex: -1, id: 'task-title', textContent: title || say('homework') });
  const element = make(
    'div',
    { className: 'hw-page' },
    make('div', { className: 'group' }, heading, make('div', { className: 'hw-prose', id: 'task-words', innerHTML: instructions.html })),
    progress.element,
    make('div', { className: 'group' }, make('ol', { className: 'group' }, ...list.map((view) => view.element)), make('p', { className: 'note', textContent: say('homework.how') })),
    ...rest.map((view) => view.element),
    footer(homework, page, say),
  );
  element.addEventListener('keydown', (event) => { if (!event.ctrlKey && !event.metaKey) event.stopPropagation(); });
  follow(host, homework, () => [progress, ...list, ...rest].forEach((view) => view.update()));
  host.replaceChildren(element);
  const last = list.map((view) => view.element.querySelector('button')).find((entry) => entry?.dataset.testid === lastItem);
  if (!document.activeElement?.closest('.veil, dialog, header')) (last ?? heading).focus();
}

/** Shows the progress in the header's button. @param {Page} page */
export async function count({ host, given: [text] }) {
  const homework = await open(text);
  follow(host, homework, () => { host.textContent = `${homework.progress.done}/${homework.progress.total}`; });
}
