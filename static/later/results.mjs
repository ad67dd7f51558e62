/** The views of graded answers: the table, the free-text replies to score, and the gradebook. */
import { kindOf, titleOf } from './items.mjs';
import { button, make } from './window.mjs';

/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {import('./student.mjs').Outline} Outline */
/**
 * The types of `tutorials/src/task/grade.rs` and `web/src/worker/report.rs`.
 * @typedef {{ item: string, verdict: string, detail: string, points: number, max: number, choices: (boolean | null)[], reached: boolean[],
 *   rule: string, run: string }} ItemMark
 * @typedef {{ text: string, right: boolean | null, percent: number | null }} Reply
 * @typedef {{ from: string, who: string, verdict: string, run: string, replies: Reply[], items: ItemMark[] }} Mark
 * @typedef {{ Column: number } | { New: string }} Target
 * @typedef {{ students: string[], columns: { index: number, heading: string, max: number | null }[], target: Target | null,
 *   question: string | null, out_of: number | null, graded: number, notes: [string, number | null][], letters: string }} Sheet
 * @typedef {{ table: string[][], csv: string, max: number, sheet: { Ok?: Sheet, Err?: string } | null }} Report
 */

/** The prefixes of correct and incorrect replies; see `tutorials/src/task/sheet.rs`. */
const [RIGHT, WRONG] = ['✓', '✗'];
/** The table's columns: name, solved, points, actions; the questions; the items; remark and origin. */
const [SOLVED, POINTS, FIRST_QUESTION] = [1, 2, 4];
/** The scores that a free-text reply can get, in percent of a point. @type {[number | null, string][]} */
const SCORES = [[null, '–'], [0, '0'], [50, '½'], [100, '1']];
/** The number of notes whose list of students is filled at once. The others wait until they are used. */
const MAX_FILLED_LISTS = 20;

/** @param {string} run @param {(run: string) => void} look @param {Say} say */
const showButton = (run, look, say) => (run ? [button('answers-show', say('answers.show'), () => look(run), 'small')] : []);

/** What happened in one item. @param {ItemMark} mark @param {(run: string) => void} look @param {Say} say */
function itemDetails({ item, verdict, detail, points, max, choices, rule, run }, look, say) {
  const questions = choices.map((right) => (right === null ? '–' : right ? RIGHT : WRONG)).join(' ');
  const plain = { Solved: 'course.done', Missing: 'answers.not-started', Open: detail ? '' : 'answers.unfinished' }[verdict];
  const isRefuted = verdict === 'Open' && kindOf(item) === 'lab';
  const result = say(isRefuted ? 'answers.refuted' : plain || `grade.${verdict.toLowerCase()}`, { detail });
  const text = [say('homework.points', { n: points, of: max }), verdict !== 'Missing' && questions, result].filter(Boolean).join(' · ');
  return make('dd', {}, text, ...(rule ? [' · ', make('code', { textContent: rule })] : []), ...showButton(run, look, say));
}

/** @param {Report} report @param {Outline} outline @param {Mark[]} marks @param {Say} say */
function headings({ table: [head, ...rows], max }, outline, marks, say) {
  const firstItem = FIRST_QUESTION + outline.questions.length;
  const cells = head.slice(0, -1).map((heading, column) => {
    const part = column < head.length - 2 ? outline.items[column - firstItem] : undefined;
    const signs = rows.map((row) => row[column][0]).filter((sign) => sign === RIGHT || sign === WRONG);
    const isChoice = outline.questions[column - FIRST_QUESTION]?.choices.length > 0;
    const below = [
      column === SOLVED && say('answers.solved', { n: marks.filter(({ verdict }) => verdict === 'Solved').length, of: marks.length }),
      column === POINTS && say('answers.max', { n: max }),
      isChoice && signs.length > 0 && say('answers.right', { n: signs.filter((sign) => sign === RIGHT).length, of: signs.length }),
      part && say('answers.max', { n: part.max }),
    ].find(Boolean);
    const title = part ? titleOf(part, say) : outline.questions[column - FIRST_QUESTION]?.asked.text ?? '';
    return make('th', { scope: 'col', title, className: part ? 'hw-column' : '' }, part ? say(`homework.kind.${kindOf(part.item)}`) + ` ${parseInt(part.item.split(' ')[1], 10) || title}` : heading, make('small', { textContent: below || '' }));
  });
  return make('tr', {}, ...cells, make('td'));
}

/** The table, with a row of details below each answer. @param {Report} report @param {Outline} outline @param {Mark[]} marks @param {(run: string) => void} look @param {Say} say */
export function tableView(report, outline, marks, look, say) {
  const [head, ...rows] = report.table;
  const [firstItem, remark] = [FIRST_QUESTION + outline.questions.length, head.length - 2];
  const lines = rows.flatMap((cells, place) => {
    const { verdict, run, items } = marks[place];
    const who = make('button', { type: 'button', className: 'who', id: 'answers-who', textContent: cells[0] || cells[remark + 1], ariaExpanded: 'false' });
    const line = make('tr', { className: 'line', id: 'answers-row' }, make('td', {}, who));
    for (let column = 1; column <= remark; column++) {
      const [cell, isReply] = [cells[column], column >= FIRST_QUESTION && column < firstItem];
      const sign = isReply && outline.questions[column - FIRST_QUESTION].choices.length > 0 && cell[0];
      line.append(make('td', { className: isReply ? 'word' : '', textContent: sign || cell, title: cell }));
    }
    line.dataset.solved = String(verdict === 'Solved');
    const last = make('td', {}, ...showButton(run, look, say));
    line.append(last);
    const details = head.flatMap((name, column) => {
      const item = column < remark && items[column - firstItem];
      if (item) return [make('dt', { textContent: titleOf(outline.items[column - firstItem], say) }), itemDetails(item, look, say)];
      return column >= FIRST_QUESTION && cells[column] ? [make('dt', { textContent: name }), make('dd', { textContent: cells[column] })] : [];
    });
    const more = make('tr', { className: 'told', hidden: true, id: 'answers-more' }, make('td', { colSpan: head.length }, make('dl', {}, ...details)));
    line.addEventListener('click', ({ target }) => {
      if (last.contains(/** @type {Node} */ (target))) return;
      more.hidden = !more.hidden;
      who.ariaExpanded = String(!more.hidden);
    });
    return [line, more];
  });
  const body = make('tbody');
  for (const line of lines) body.append(line);
  return make('table', { id: 'answers-table' }, make('thead', {}, headings(report, outline, marks, say)), body);
}

/** Shows all rows of the table, or only the unsolved ones. @param {HTMLElement} table @param {boolean} isUnsolvedOnly */
export function filter(table, isUnsolvedOnly) {
  for (const line of /** @type {NodeListOf<HTMLElement>} */ (table.querySelectorAll('tr.line'))) {
    const isHidden = isUnsolvedOnly && line.dataset.solved === 'true';
    if (isHidden && line.querySelector('[aria-expanded=true]')) line.click();
    line.hidden = isHidden;
  }
}

/**
 * Every free-text reply, by question, with its score; nothing if there is none.
 * @param {Outline} outline @param {Mark[]} marks @param {(answer: number, question: number, percent: number | null) => void} score @param {Say} say
 */
export function repliesView(outline, marks, score, say) {
  return outline.questions.flatMap(({ asked, choices }, question) => {
    const rows = marks.flatMap(({ who, from, replies }, answer) => {
      const reply = replies[question];
      if (choices.length > 0 || !reply?.text) return [];
      const options = SCORES.map(([percent, sign]) => {
        const label = percent === null ? say('answers.unscored') : '';
        const option = make('input', { type: 'radio', name: `score-${answer}-${question}`, checked: percent === reply.percent, id: `answers-score-${percent}`, label });
        option.addEventListener('change', () => score(answer, question, percent));
        return make('label', { title: label }, option, sign);
      });
      const scores = make('div', { role: 'radiogroup', label: `${say('grade.points')}: ${who || from}` }, ...options);
      return [make('li', {}, make('span', { className: 'note', textContent: who || from }), make('span', { textContent: reply.text }), scores)];
    });
    return rows.length > 0 ? [make('section', {}, make('h3', { textContent: asked.text }), make('ul', {}, ...rows))] : [];
  });
}

/**
 * @typedef {{ target: (target: Target | null) => void, outOf: (grade: number | null) => void, assign: (answer: number, student: string) => void,
 *   assigned: (answer: number) => string | null, save: () => void }} SheetActions
 */

/** The gradebook's column and maximum, and the button that saves it. @param {Sheet} sheet @param {string} title @param {SheetActions} actions @param {Say} say */
function controls({ columns, target, out_of: outOf }, title, actions, say) {
  /** @type {[string, Target | null][]} */
  const targets = columns.map(({ heading, index }) => [heading, { Column: index }]);
  targets.push([say('gradebook.new'), { New: title || say('homework') }]);
  if (!target) targets.unshift([say('gradebook.choose-column'), null]);
  const column = make('select', { className: 'field', id: 'gradebook-column' }, ...targets.map(([text]) => new Option(text)));
  column.selectedIndex = targets.findIndex(([, each]) => JSON.stringify(each) === JSON.stringify(target));
  column.addEventListener('change', () => actions.target(targets[column.selectedIndex][1]));
  const isFixed = !target || Boolean(columns[column.selectedIndex]?.max);
  const scale = make('input', { className: 'field', type: 'number', min: 0.01, step: 'any', required: true, value: outOf ?? '', disabled: isFixed, id: 'gradebook-max' });
  const save = Object.assign(button('gradebook-save', say('gradebook.save'), actions.save, 'primary'), { disabled: outOf === null });
  scale.addEventListener('input', () => {
    save.disabled = !scale.validity.valid;
    actions.outOf(save.disabled ? null : scale.valueAsNumber);
  });
  return make(
    'div',
    { className: 'row' },
    make('label', { className: 'inline' }, say('gradebook.column'), column),
    make('label', { className: 'inline' }, say('gradebook.max'), scale),
    save,
    make('span', { className: 'note', id: 'gradebook-count' }),
  );
}

/** The list of what to check. @param {Sheet} sheet @param {SheetActions} actions @param {Say} say */
function notesView({ students, notes }, actions, say) {
  const list = make('ul', { tabIndex: 0, label: say('grade.remark') });
  notes.forEach(([text, answer], place) => {
    const line = list.appendChild(make('li', { className: 'warning', id: 'gradebook-note' }, make('span', { textContent: text })));
    if (answer === null) return;
    const choice = line.appendChild(make('select', { className: 'field', id: `gradebook-assign-${answer}`, label: text }));
    const assigned = actions.assigned(answer) ?? '';
    /** @param {string[]} names */
    const offer = (names) => {
      choice.replaceChildren(new Option(say('gradebook.assign'), ''));
      for (const name of names) choice.append(new Option(name, name, false, name === assigned));
    };
    offer(place < MAX_FILLED_LISTS ? students : [assigned].filter(Boolean));
    for (const moment of ['pointerdown', 'focus']) choice.addEventListener(moment, () => { if (choice.length <= students.length) offer(students); });
    choice.addEventListener('change', () => actions.assign(answer, choice.value));
  });
  return list;
}

/**
 * Shows the gradebook in `host`. The controls are kept until the column changes, so that typing is not interrupted.
 * @param {HTMLElement} host @param {Sheet} sheet @param {{ title: string, points: number }} task @param {SheetActions} actions @param {Say} say
 */
export function drawSheet(host, sheet, { title, points }, actions, say) {
  const { students, target, question, out_of: grade, graded, notes } = sheet;
  if (host.dataset.target !== JSON.stringify(target)) host.replaceChildren(controls(sheet, title, actions, say));
  host.dataset.target = JSON.stringify(target);
  const [row, ...old] = host.children;
  for (const element of old) element.remove();
  const count = grade === null ? '' : `${say('gradebook.count', { n: graded, of: students.length })} · ${say('gradebook.scaled', { points, grade })}`;
  row.lastElementChild?.replaceChildren(count);
  if (question) host.append(make('p', { className: 'warning', role: 'alert', id: 'gradebook-question', textContent: question }));
  if (notes.length > 0) host.append(notesView(sheet, actions, say));
}
