/**
 * The grades of one task: the replayed answers, the instructor's scores and choices, and the gradebook.
 * Scores and assigned names are stored in this browser under the task's id.
 */
import { readEntry, writeEntry } from './entries.mjs';
import { drawSheet, filter, repliesView, tableView } from './results.mjs';
import { save } from './save.mjs';
import { ask, button, lang, make, wordsFile } from './window.mjs';

/** @typedef {import('./results.mjs').Mark} Mark */
/** @typedef {import('./results.mjs').Report} Report */
/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {{ task: string, marks: Mark[], outline: import('./student.mjs').Outline }} Graded */
/** @typedef {{ file: [string, string], target: import('./results.mjs').Target | null, outOf: number | null }} Gradebook the file has a name and one character per byte */

const FORMAT = 1;

export class Grades {
  table = make('div', { className: 'scroll', tabIndex: 0 });
  replies = make('div', { className: 'scroll hw-replies', hidden: true, id: 'answers-replies' });
  sheet = make('div', { className: 'group hw-gradebook', hidden: true, id: 'gradebook' });
  unsolved = make('input', { type: 'checkbox', id: 'answers-open' });
  /** The latest report, which may still be on its way. @type {Promise<Report | null>} */
  report = Promise.resolve(null);
  /** The number of reports requested so far. */
  requests = 0;

  /** @param {Graded} graded @param {Gradebook | null} gradebook @param {{ look: (run: string) => void, fail: (error: unknown) => void, changed: () => void }} page @param {Say} say */
  constructor(graded, gradebook, page, say) {
    this.graded = graded;
    this.gradebook = gradebook;
    this.page = page;
    this.say = say;
    this.key = `grades.${graded.outline.id}`;
    const decisions = this.decisions();
    graded.marks.forEach(({ replies }, answer) => replies.forEach((reply, question) => {
      const percent = decisions[this.replyKey(answer, question)];
      reply.percent = Number.isInteger(percent) && percent >= 0 && percent <= 100 ? percent : null;
    }));
    this.replies.append(...repliesView(graded.outline, graded.marks, (answer, question, percent) => {
      graded.marks[answer].replies[question].percent = percent;
      this.decide(this.replyKey(answer, question), percent);
    }, say));
    this.unsolved.addEventListener('change', () => filter(this.table, this.unsolved.checked));
    this.elements = [this.sheet, this.toolbar(), this.table, this.replies];
    this.refresh();
  }

  /** Identifies a reply by its author and text, so that its score applies again when the answers are loaded again. @param {number} answer @param {number} question */
  replyKey(answer, question) {
    const { who, from, replies } = this.graded.marks[answer];
    return JSON.stringify([who || from, question, replies[question].text]);
  }

  /** @param {number} answer */
  nameKey(answer) {
    const { who, from } = this.graded.marks[answer];
    return JSON.stringify([who, from]);
  }

  /** @returns {Record<string, any>} */
  decisions() {
    return { ...readEntry(this.key, FORMAT).decisions };
  }

  /** @param {string} key @param {number | string | null} value */
  decide(key, value) {
    writeEntry(this.key, FORMAT, { decisions: { ...this.decisions(), [key]: value ?? undefined } });
    this.refresh();
  }

  /** The student that each answer is assigned to. @returns {(string | null)[]} */
  assigned() {
    const decisions = this.decisions();
    return this.graded.marks.map((_, answer) => decisions[this.nameKey(answer)]).map((name) => (typeof name === 'string' ? name : null));
  }

  toolbar() {
    const views = [this.table, this.replies];
    const unsolved = make('label', { className: 'inline' }, this.unsolved, this.say('answers.open'));
    const tabs = ['results', 'score'].map((name, index) => Object.assign(button(`answers-${name}`, this.say(`answers.${name}`), () => {
      tabs.forEach((tab, at) => { tab.ariaPressed = String(at === index); });
      views.forEach((view, at) => { view.hidden = at !== index; });
      this.unsolved.disabled = index > 0;
    }), { ariaPressed: String(index === 0) }));
    const keep = button('answers-csv', this.say('answers.csv'), async () => {
      const [csv, name] = [(await this.report)?.csv, this.graded.outline.title.replace(/[^\p{L}\p{N} -]/gu, '')];
      if (csv) save(`${name || 'answers'}.csv`, new Blob([csv], { type: 'text/csv' }));
    });
    return make('div', { className: 'row' }, ...(this.replies.firstChild ? [make('div', { className: 'segments' }, ...tabs)] : []), unsolved, keep);
  }

  /** Asks for a new report, after the one that is on its way. Requests that are overtaken meanwhile are skipped. */
  refresh() {
    const request = ++this.requests;
    this.sheet.ariaBusy = 'true';
    this.report = this.report.then(async () => {
      if (request !== this.requests) return null;
      const { graded: { task, marks }, gradebook } = this;
      const sheet = gradebook && { letters: gradebook.file[1], target: gradebook.target, out_of: gradebook.outOf, assigned: this.assigned() };
      // The runs are long, and the report does not need them.
      const brief = marks.map((mark) => ({ ...mark, run: '', items: mark.items.map((item) => ({ ...item, run: '' })) }));
      const { Report: report } = /** @type {any} */ (await ask({ Report: { task, marks: brief, sheet, lang: lang(), words: await wordsFile() } }));
      if (request === this.requests) this.draw(report);
      return report;
    }).catch((error) => {
      this.page.fail(error);
      return null;
    });
  }

  /** @param {Report} report */
  draw(report) {
    const { graded: { outline, marks }, gradebook, say } = this;
    this.table.replaceChildren(tableView(report, outline, marks, this.page.look, say));
    filter(this.table, this.unsolved.checked);
    Object.assign(this.sheet, { hidden: !report.sheet, ariaBusy: 'false' });
    if (!gradebook || !report.sheet) return;
    /** @param {Partial<Gradebook>} choice */
    const choose = (choice) => {
      Object.assign(gradebook, choice);
      this.page.changed();
      this.refresh();
    };
    const assigned = this.assigned();
    /** @type {import('./results.mjs').SheetActions} */
    const actions = {
      // Another column may have another maximum.
      target: (target) => choose({ target, outOf: null }),
      outOf: (outOf) => choose({ outOf }),
      assign: (answer, student) => this.decide(this.nameKey(answer), student || null),
      assigned: (answer) => assigned[answer],
      save: async () => {
        const letters = (await this.report)?.sheet?.Ok?.letters;
        const name = gradebook.file[0].replace(/.*[/\\]/, '').replace(/(\.\w+)?$/, '-graded$1');
        if (letters) save(name, new Blob([Uint8Array.from(letters, (letter) => letter.charCodeAt(0))]));
      },
    };
    const focused = this.sheet.querySelector(':focus')?.getAttribute('data-testid');
    const { Ok: sheet, Err: why } = report.sheet;
    if (sheet) drawSheet(this.sheet, sheet, { title: outline.title, points: report.max }, actions, say);
    else this.sheet.replaceChildren(make('p', { className: 'error', role: 'alert', textContent: `${gradebook.file[0]}: ${why}` }));
    /** @type {HTMLElement | null} */ (this.sheet.querySelector(`[data-testid=${focused}]`))?.focus();
  }
}
