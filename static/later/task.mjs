/** Creating a task: the form, followed by the task's link and QR code. */
import { OWN, Picker, catalog, kindOf, nameOf } from './items.mjs';
import { draft as drafts, save, text } from './save.mjs';
import { exportButton } from './scorm.mjs';
import { outlineOf } from './student.mjs';
import { ask, button, keep, lang, make, open, prepare, words } from './window.mjs';

/** @typedef {import('./window.mjs').Say} Say */
/**
 * A question as entered in the form, with one answer per line. `source` is the answers' lines in the task that it came
 * from; they are kept until the answers are edited, because another order would make it another task.
 * @typedef {{ asked: string, answers: string, source?: string }} Question
 */
/**
 * The form's contents. `from` identifies what the form was opened with, and `own` is the text of a custom challenge.
 * @typedef {{ from: string, own: string, items: string[], title: string, say: string, enter: string, questions: Question[] }} Draft
 */

/** @type {Draft} */
const EMPTY = { from: '', own: '', items: [], title: '', say: '', enter: 'name', questions: [] };

/** The form's contents when it was closed, restored when it reopens. @type {Draft | null} */
let draft = null;

/** Strips the markup from lesson text. @param {string} text */
const plain = (text) => text.replace(/\*\*|`/g, '').replace(/\[([^\]]*)\]\([^)]*\)/g, '$1');

/** The questions in a lesson that do not depend on its figures. @param {string} lesson @returns {Question[]} */
function questions(lesson) {
  return lesson.split(/^## /m).slice(1).flatMap((card) => {
    const [asked] = card.match(/^\? .*/m) ?? [];
    if (!asked || card.includes('{')) return [];
    // The text before the question provides its context.
    const before = card.slice(card.indexOf('\n'), card.indexOf('```')).replace(/\s+/g, ' ').trim();
    const answers = [...card.matchAll(/^- \[([x ])\] (.*)/gm)].sort(([, one], [, other]) => (other > one ? 1 : -1));
    return [{ asked: plain(`${before} ${asked.slice(2)}`.trim()), answers: plain(answers.map(([, , answer]) => answer).join('\n')) }];
  });
}

/**
 * Shuffles deterministically, so that everyone sees the same order and the correct answer is not always first.
 * @param {string[]} lines
 */
function mixed(lines) {
  /** @param {string} line */
  const place = (line) => [...line].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 65_521, 7);
  return [...lines].sort((one, other) => place(one) - place(other));
}

/** A field with its label above it. @param {string} name @param {HTMLElement} field */
const labelled = (name, field) => make('label', {}, name, field);

/**
 * Adds a question to the form and renumbers the questions.
 * @param {HTMLElement} list @param {Say} say @param {Question} [given]
 */
function addQuestion(list, say, { asked, answers, source } = { asked: '', answers: '' }) {
  const number = () => [...list.querySelectorAll('legend')].forEach((legend, place, all) => {
    legend.textContent = say('task.question', { n: place + 1, of: all.length });
  });
  const box = make('fieldset', { className: 'stack', id: 'set-question' });
  const drop = () => {
    box.remove();
    number();
  };
  box.append(
    make('legend'),
    labelled(say('task.set.asked'), make('textarea', { className: 'field', name: 'asked', rows: 2, required: true, value: asked, id: 'set-asked' })),
    labelled(say('task.set.answers'), make('textarea', { className: 'field', name: 'answers', rows: 3, value: answers, id: 'set-answers' })),
    make('div', { className: 'row' }, button('set-drop', say('task.set.drop'), drop, 'small')),
  );
  if (source) box.dataset.source = source;
  box.querySelector('[name=answers]')?.addEventListener('input', () => delete box.dataset.source);
  list.append(box);
  number();
  return box;
}

/** The questions in the form. @param {HTMLElement} form @returns {Question[]} */
const written = (form) => [...form.querySelectorAll('fieldset')].map((box) => {
  const [asked, answers] = [...box.querySelectorAll('textarea')].map((field) => field.value.trim());
  return { asked, answers, source: box.dataset.source };
});

/** @param {string} text */
const lines = (text) => text.split('\n').map((line) => line.trim()).filter(Boolean);

/** The format number and the last lines of a task. A single challenge or incident has a format of its own. @param {Draft} draft @returns {Promise<[number, string[]]>} */
async function exercise({ items, own }) {
  const [kind, name] = [kindOf(items[0]), nameOf(items[0])];
  if (items.length > 1 || kind === 'lesson' || kind === 'lab') return [3, items.map((item) => `item ${item}`)];
  if (kind === 'incident') return [2, items];
  const level = (name ? await text(`levels/${name}.txt`) : own).split('\n').filter((line) => !/^(solution|end)( |$)/.test(line));
  return [1, name ? [...items, ...level] : level];
}

/** The task's text. @param {Draft} draft */
async function write(draft) {
  const asked = draft.questions.flatMap(({ asked: question, answers, source }) => {
    const marked = lines(answers).map((choice, place) => `- [${place === 0 ? 'x' : ' '}] ${choice}`);
    return [`? ${question.replace(/\s+/g, ' ')}`, ...(source ? [source] : mixed(marked))];
  });
  const [format, last] = await exercise(draft);
  return [`task ${format}`, `title ${draft.title}`, ...lines(draft.say).map((line) => `say ${line}`), `enter ${draft.enter}`, ...asked, ...last].join('\n');
}

/** The form's contents for an existing task. @param {string} task @returns {Promise<Draft>} */
async function read(task) {
  const { title, say, enter, level, items, questions: asked } = await outlineOf(task);
  const all = asked.map(({ asked: question, choices }) => {
    const answers = choices.map(([choice, isRight, why]) => ({ isRight, line: why.text ? `${choice.text} :: ${why.text}` : choice.text }));
    const source = answers.map(({ isRight, line }) => `- [${isRight ? 'x' : ' '}] ${line}`).join('\n');
    return { asked: question.text, source, answers: answers.sort((one, other) => Number(other.isRight) - Number(one.isRight)).map(({ line }) => line).join('\n') };
  });
  return { from: task, own: level, items: level ? [OWN] : items.map(({ item }) => item), title, say: say.text, enter, questions: all };
}

/** The form's first contents: the draft, with what is open added unless the draft was already based on it. @param {Draft} last @param {string[]} given @returns {Promise<Draft>} */
async function begin(last, [name = '', level = '', task = '']) {
  const from = task || name || level;
  if (!from || from === last.from) return last;
  if (task) return read(task);
  if (!name) return { ...last, from, own: level, items: [OWN], title: '' };
  const item = name.includes(':') ? name.replace(':', ' ') : `challenge ${name}`;
  return last.items.length > 1 ? { ...last, from, items: [...new Set([...last.items, item])] } : { ...last, from, items: [item], title: '' };
}

/** Matches a URL that other people can open: neither a file nor a loopback address. */
export const PUBLIC = /^https?:\/\/(?!(localhost|[^/:]+\.localhost|127\.[^/:]+|0\.0\.0\.0|\[::1?\])([:/]|$))/i;

/**
 * Draws a QR code with one pixel per module, which browsers scale up cleanly. An SVG of this size is rendered with
 * modules missing.
 * @param {string} squares @param {number} size
 */
export function picture(squares, size) {
  // Scanners need a quiet zone of four modules.
  const canvas = make('canvas', { width: size + 8, height: size + 8, ariaHidden: 'true' });
  const pen = canvas.getContext('2d');
  for (const [, x, y] of squares.matchAll(/M(\d+) (\d+)/g)) pen?.fillRect(Number(x) + 4, Number(y) + 4, 1, 1);
  return canvas;
}

/** A QR code that fills the window when clicked. @param {string} squares @param {number} size @param {Say} say */
function qr(squares, size, say) {
  const small = make('button', { type: 'button', className: 'code', id: 'set-code', label: `${say('task.set.code')}: ${say('task.set.large')}`, title: say('task.set.large') }, picture(squares, size));
  small.addEventListener('click', () => {
    const close = make('button', { type: 'button', className: 'code', id: 'set-code-large', label: `${say('task.set.code')}: ${say('close')}` }, picture(squares, size));
    const large = make('dialog', { className: 'hall' }, close);
    close.addEventListener('click', () => large.close());
    large.addEventListener('close', () => large.remove());
    small.after(large);
    large.showModal();
  });
  return small;
}

/**
 * Shows the link, its QR code and their actions.
 * @param {HTMLFormElement} form @param {Say} say @param {{ link: string, code: string, size: number, text: string, homework: string | null }} set
 * `homework` is the same task as a list of items, unless it has a custom challenge
 * @param {boolean} opens whether others can open it
 */
function show(form, say, { link, code, size, text: task, homework }, opens) {
  const field = make('textarea', { className: 'field link', rows: 3, readOnly: true, value: link, id: 'set-link', label: say('task.set.link') });
  const copied = make('span', { className: 'note', role: 'status' });
  const copy = async () => {
    field.select();
    await navigator.clipboard?.writeText(link);
    copied.textContent = say('task.set.copied');
  };
  const change = () => {
    result.replaceWith(form);
    /** @type {HTMLElement | null} */ (form.querySelector('[name=title]'))?.focus();
  };
  const counts = { items: form.querySelectorAll('.hw-chosen li').length, n: written(form).length };
  const result = make(
    'div',
    { className: 'stack' },
    make('div', { className: 'row' }, make('strong', { id: 'set-has', textContent: say('task.set.has', counts) }), button('set-change', say('task.set.change'), change)),
    make('p', { className: opens ? 'note' : 'warning', id: 'set-opens', textContent: say(opens ? 'task.set.done' : 'task.set.nowhere') }),
    field,
    make(
      'div',
      { className: 'row' },
      button('set-copy', say('task.set.copy'), copy, 'primary'),
      button('set-try', say('task.set.try'), () => window.open(link, '_blank')),
      button('set-save', say('task.set.save'), () => { save('task.txt', new Blob([task], { type: 'text/plain' })); }),
      ...(homework ? [exportButton(homework, copied, say)] : []),
      copied,
    ),
  );
  if (opens) result.append(code ? qr(code, size, say) : make('p', { className: 'warning', textContent: say('task.set.long') }));
  form.replaceWith(result);
  field.focus();
  field.setSelectionRange(0, 0);
}

/** The form's fields, and a function that reads them. @param {Draft} first @param {Map<string, string>} titles @param {Say} say */
function fields(first, titles, say) {
  const ownTitle = first.own.match(/^title (.*)/m)?.[1] ?? '';
  // The title follows the first item until the user edits it.
  const suggest = (/** @type {string[]} */ [item]) => (item === OWN ? ownTitle : titles.get(item) ?? '');
  let suggested = suggest(first.items);
  const title = make('input', { className: 'field', name: 'title', required: true, id: 'set-title', value: first.title || suggested });
  const picker = new Picker(new Map([...titles, [OWN, ownTitle || say('task.set.own')]]), first.items, () => {
    if (title.value === suggested || !title.value) title.value = suggest(picker.items);
    suggested = suggest(picker.items);
  }, say);
  const enter = make('select', { className: 'field', name: 'enter', id: 'set-enter' });
  enter.append(...['name', 'number', 'nothing'].map((what) => new Option(say(`task.set.enter.${what}`), what)));
  enter.value = first.enter;
  const toStudents = make('textarea', { className: 'field', name: 'say', rows: 2, id: 'set-say', value: first.say });
  const asked = make('div', { className: 'stack' });
  for (const question of first.questions) addQuestion(asked, say, question);
  const add = () => addQuestion(asked, say).querySelector('textarea')?.focus();
  return {
    elements: [
      picker.element,
      labelled(say('task.set.title'), title),
      labelled(say('task.set.say'), toStudents),
      labelled(say('task.set.enter'), enter),
      asked,
      ...fromLesson(say, titles, asked, button('set-add', say('task.set.add'), add)),
    ],
    /** @returns {Draft} */
    contents: () => ({ ...first, items: picker.items, title: title.value.trim(), say: toStudents.value, enter: enter.value, questions: written(asked) }),
    focus: () => (picker.items.length > 0 ? title : picker.tabs[0]).focus(),
    clear() {
      asked.replaceChildren();
      [title.value, toStudents.value, enter.value] = ['', '', EMPTY.enter];
      picker.set([]);
      picker.tabs[0].focus();
    },
  };
}

/**
 * Opens the form.
 * @param {{ base: string, given: string[] }} page the public base URL for links, if any. `given` is the open challenge's
 * name (or `lesson:NAME`, `lab:NAME`, `incident:NAME`) and its text, and then the text of a task to start from.
 */
export async function set({ base, given }) {
  // Restore the draft after a reload.
  const writing = drafts('setting');
  const say = await words();
  const [titles, first] = await Promise.all([catalog(say), begin(draft ?? { ...EMPTY, ...JSON.parse(writing.read() ?? '{}') }, given), prepare('homework.css')]);
  const { box, body } = open('task-set', say('task.set'), say);
  const { elements, contents, focus, clear } = fields(first, titles, say);
  const wrong = make('p', { className: 'error', role: 'alert', id: 'set-wrong' });
  const submit = make('button', { className: 'button primary', id: 'set-make', textContent: say('task.set.make') });
  const buttons = make('div', { className: 'row' }, submit, button('set-empty', say('task.set.empty'), clear, 'quiet'));
  const form = make('form', { className: 'stack' }, make('p', { className: 'note', textContent: say('task.set.what') }), ...elements, wrong, buttons);
  submit.addEventListener('click', (event) => {
    const isEmpty = contents().items.length === 0;
    wrong.textContent = isEmpty ? say('task.set.no-items') : '';
    if (isEmpty) event.preventDefault();
  });
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    try {
      const said = /** @type {any} */ (await ask({ Set: { text: await write(contents()), base: base || location.href.split('#')[0] } })).Set;
      keep(said.text);
      writing.drop();
      show(form, say, said, PUBLIC.test(base));
    } catch (error) {
      wrong.textContent = error instanceof Error ? error.message : String(error);
    }
  });
  const note = () => {
    draft = contents();
    writing.keep(JSON.stringify(draft));
  };
  // Clicks add and remove items and questions.
  for (const moment of ['input', 'change', 'click']) form.addEventListener(moment, () => setTimeout(() => form.isConnected && note()));
  box.addEventListener('close', () => {
    note();
    writing.drop();
  });
  body.append(form);
  note();
  focus();
}

/** Opens the form, filled in with a task. @param {{ base: string, given: string[] }} page `given` is the task's text */
export const edit = ({ base, given: [task] }) => set({ base, given: ['', '', task] });

/**
 * Offers a lesson's questions as editable starting points.
 * @param {Say} say @param {Map<string, string>} titles @param {HTMLElement} asked @param {HTMLElement} add
 */
function fromLesson(say, titles, asked, add) {
  const choice = make('select', { className: 'field', id: 'set-from', label: say('task.set.from') });
  choice.append(new Option(say('task.set.from'), ''));
  choice.append(...[...titles].filter(([item]) => kindOf(item) === 'lesson').map(([item, title]) => new Option(title, nameOf(item))));
  const found = make('section', { className: 'found stack', id: 'set-found', hidden: true });
  choice.addEventListener('change', async () => {
    const from = choice.value;
    const all = from ? questions(await text(`chapters/${from}/${lang() === 'zh' ? 'zh' : 'en'}.md`)) : [];
    if (from !== choice.value) return;
    found.hidden = !from;
    found.replaceChildren(make('p', { className: 'note', textContent: say('task.set.beside') }), ...all.map((question) => offer(question, say, asked)));
  });
  return [make('div', { className: 'row' }, add, choice), found];
}

/**
 * A lesson question with a button that adds it to the task.
 * @param {Question} question @param {Say} say @param {HTMLElement} asked
 */
function offer(question, say, asked) {
  const take = button('set-take', '', () => {
    const box = addQuestion(asked, say, question);
    const told = () => {
      const isIn = box.isConnected;
      take.disabled = isIn;
      take.textContent = isIn ? `✓ ${say('task.set.taken')}` : `+ ${say('task.set.take')}`;
    };
    told();
    // Once removed, the question can be added again.
    new MutationObserver(told).observe(asked, { childList: true });
  }, 'small');
  take.textContent = `+ ${say('task.set.take')}`;
  return make('div', { className: 'offer' }, make('span', { textContent: question.asked }), take);
}
