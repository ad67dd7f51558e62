/** Teaching plans: their list and editor, and the functions that `web/src/view/plan.rs` calls. */
import { TOPIC, allows, list, load, minutesBefore, prose, script, write } from './agenda.mjs';
import { Class, bookmark, hints, questions } from './podium.mjs';
import { text } from './save.mjs';
import { exportButton } from './scorm.mjs';
import { PUBLIC } from './task.mjs';
import { button, keep, linkTo, make, open, words } from './window.mjs';

/** @typedef {import('./agenda.mjs').Plan} Plan */
/** @typedef {import('./agenda.mjs').Step} Step */
/** @typedef {import('./window.mjs').Say} Say */
/**
 * `given` is the plan's address, the presented cue, the lesson's card, the language and the fragment of the plan's link.
 * The messages for `tell` are those of `PlanMsg::read`, and `notes`.
 * @typedef {{ host: HTMLElement, base: string, given: string[], tell: (kind: string, text?: string) => void }} Page
 */

/** The same limits as in `tutorials/src/plan/edits.rs`. */
const [TOPIC_NAME, MAX_STEP_MINUTES] = [/^[A-Za-z][\w.-]{0,15}$/, 240];

/** @type {Page} */
let page;
/** The open dialog, and the address and language that it shows. @type {{ key: string, box?: HTMLDialogElement } | null} */
let shown = null;
/** @type {Class | null} */
let running = null;
/** Whether the last class used the speaker window, which then reopens when the class continues. */
let hadNotes = false;

/** The speaker window copies the page's `style` elements, but not its adopted sheets. */
async function addStyles() {
  const textContent = await text('later/plan.css');
  if (!document.querySelector('[data-testid=plan-style]')) document.head.append(make('style', { id: 'plan-style', textContent }));
}

/** Closes the dialog without telling the page. */
function dismiss() {
  const box = shown?.box;
  shown = null;
  box?.close();
}

/** A button that copies a link. @param {string} id @param {string} label @param {() => string} href @param {HTMLElement} status @param {Say} say */
const copyButton = (id, label, href, status, say) => button(id, label, async () => {
  const copied = await navigator.clipboard?.writeText(href()).then(() => true, () => false);
  status.textContent = copied ? say('task.set.copied') : href();
});

/** The list of plans. @param {Plan[]} plans @param {Say} say */
function listView(plans, say) {
  const entries = plans.map((plan) => {
    const minutes = make('span', { className: 'note', textContent: say('course.minutes', { n: minutesBefore(plan) }) });
    const entry = make('button', { className: 'course-entry', id: `plan-${plan.name}` }, make('b', { textContent: plan.title }), minutes, prose('span', plan.summary, '', 'course-what'));
    entry.addEventListener('click', () => page.tell('open', plan.name));
    return entry;
  });
  return [make('p', { className: 'note', textContent: say('plan.list.what') }), make('div', { className: 'course-list plan-list' }, ...entries)];
}

/** The dialog in which a lecturer adapts a plan and starts the class. Every change becomes part of the page's address. */
class Editor {
  steps = make('ol', { className: 'plan-steps' });
  total = make('b', { id: 'plan-total', role: 'status' });
  status = make('span', { className: 'note plan-status', role: 'status', id: 'plan-status' });
  /** Whether the topic's name is valid, once it has been checked. */
  named = Promise.resolve(true);
  /** @type {Map<Step, HTMLElement>} */
  rows = new Map();

  /** @param {Plan} plan @param {import('./agenda.mjs').Sources} sources @param {Say} say */
  constructor(plan, sources, say) {
    this.plan = plan;
    this.sources = sources;
    this.say = say;
    this.reset = button('plan-reset', say('plan.reset'), () => page.tell('open', plan.name), 'quiet');
    this.resume = button('plan-continue', '', () => this.continue(), 'primary');
    this.withNotes = button('plan-present-notes', say('plan.present.notes'), () => this.present({ notes: true }));
    for (const step of plan.steps) this.rows.set(step, this.row(step));
    this.steps.append(...this.rows.values());
    this.refresh();
  }

  view() {
    const { say, status } = this;
    const copy = copyButton('plan-copy', say('task.set.copy'), () => linkTo(page.base, page.given[4]), status, say);
    const start = [this.resume, this.withNotes, button('plan-present', say('plan.present'), () => this.present({}))];
    const all = button('plan-all', say('plan.list'), () => page.tell('open', ''), 'quiet');
    return [
      make('div', { className: 'plan-body' }, prose('div', this.plan.summary, ''), this.topicField(), make('p', { className: 'note', textContent: say('plan.how') }), this.steps, this.homework()),
      make('div', { className: 'row' }, ...start, copy, this.reset, all, status),
    ];
  }

  homework() {
    const { say, plan } = this;
    const status = make('span', { className: 'note plan-status', role: 'status' });
    const copy = copyButton('plan-homework', say('plan.homework.copy'), () => linkTo(page.base, plan.homework), status, say);
    const warning = PUBLIC.test(page.base) ? [] : [make('p', { className: 'warning', textContent: say('plan.nowhere') })];
    // Answers to the homework can then be graded in this browser without its link.
    keep(plan.task);
    return make('div', { className: 'stack' }, make('div', { className: 'row' }, copy, exportButton(plan.task, status, say), status), ...warning);
  }

  topicField() {
    const field = make('input', { className: 'field mono', id: 'plan-topic', value: this.plan.topic || TOPIC, spellcheck: false, autocapitalize: 'none' });
    const wrong = make('p', { className: 'error', role: 'alert', id: 'plan-topic-wrong' });
    const check = async () => {
      const name = field.value.trim() || TOPIC;
      this.status.textContent = this.say('plan.topic.checking');
      const problem = !TOPIC_NAME.test(name) ? 'invalid' : name === TOPIC || await allows(this.sources, name) ? '' : 'taken';
      if (name !== (field.value.trim() || TOPIC) || !field.isConnected) return false;
      this.status.textContent = '';
      [wrong.textContent, field.ariaInvalid] = [problem && this.say(`plan.topic.${problem}`), String(Boolean(problem))];
      if (problem) return false;
      this.plan.topic = name === TOPIC ? '' : name;
      this.changed();
      return true;
    };
    field.addEventListener('change', () => { this.named = check(); });
    return make('div', { className: 'row plan-topic' }, make('label', {}, this.say('plan.topic'), field), this.total, wrong);
  }

  /** @param {Step} step */
  row(step) {
    const { say } = this;
    const isFixed = step.kind === 'homework';
    const label = (/** @type {string} */ key) => `${say(key)}: ${step.title}`;
    const include = make('input', { type: 'checkbox', id: `plan-include-${step.name}`, checked: !step.skipped, disabled: isFixed, label: label('plan.include') });
    include.addEventListener('change', () => {
      step.skipped = !include.checked;
      this.changed();
    });
    const minutes = make('input', { type: 'number', className: 'field', id: `plan-minutes-${step.name}`, min: 1, max: MAX_STEP_MINUTES, value: step.minutes, label: label('plan.duration') });
    minutes.addEventListener('change', () => {
      step.minutes = Math.min(MAX_STEP_MINUTES, Math.max(1, Math.round(Number(minutes.value)) || step.minutes));
      minutes.value = String(step.minutes);
      this.changed();
    });
    const moves = /** @type {const} */ ([['up', '↑', -1], ['down', '↓', 1]]).map(([way, sign, by]) => {
      const move = button(`plan-${way}-${step.name}`, sign, () => this.move(step, by, move), 'quiet icon');
      return Object.assign(move, { ariaLabel: label(`plan.${way}`), title: say(`plan.${way}`) });
    });
    const kind = step.kind === 'break' || isFixed ? '' : say(`plan.kind.${step.kind}`, { n: parseInt(step.source, 10), first: step.cards[0], last: step.cards[1] });
    const title = make('summary', {}, make('b', { textContent: step.title }), ' ', make('span', { className: 'note', textContent: kind }));
    const details = make('details', { id: `plan-step-${step.name}` }, title);
    details.addEventListener('toggle', () => (details.open ? details.append(this.notes(step)) : title.nextSibling?.remove()));
    const controls = make('span', { className: 'plan-controls' }, minutes, make('span', { className: 'note', textContent: say('course.minutes', { n: '' }) }), ...moves);
    return make('li', {}, include, make('span', { className: 'note plan-time' }), details, controls);
  }

  /** @param {Step} step */
  notes(step) {
    const [{ say }, { topic }] = [this, this.plan];
    const cards = step.cardNotes.map(([n, note]) => make('p', {}, make('b', { textContent: say('plan.card', { n }) }), ' ', prose('span', note, topic)));
    const start = button(`plan-from-${step.name}`, say('plan.from-here'), () => this.present({ step }), 'small plan-from');
    return make('div', { className: 'plan-prose' }, prose('div', step.notes, topic, 'plan-prose'), ...cards, ...hints(step, topic, say), ...questions(step, topic, say), start);
  }

  /** Swaps a step with its neighbour. @param {Step} step @param {number} by @param {HTMLElement} pressed */
  move(step, by, pressed) {
    const { steps } = this.plan;
    const from = steps.indexOf(step);
    if (pressed.ariaDisabled === 'true') return;
    // Moving the neighbour's row keeps the focus on the button.
    this.rows.get(step)?.insertAdjacentElement(by < 0 ? 'afterend' : 'beforebegin', /** @type {HTMLElement} */ (this.rows.get(steps[from + by])));
    [steps[from], steps[from + by]] = [steps[from + by], step];
    this.changed();
  }

  changed() {
    const address = write(this.plan);
    if (shown) shown.key = `${page.given[3]} ${address}`;
    page.tell('open', address);
    this.refresh(true);
  }

  /** Updates everything that depends on the order and length of the steps. */
  refresh(isEdited = page.given[0] !== this.plan.name) {
    const { plan, say } = this;
    const last = plan.steps.length - 1;
    for (const [step, row] of this.rows) {
      const [place, begins] = [plan.steps.indexOf(step), minutesBefore(plan, step)];
      const [up, down] = row.querySelectorAll('.plan-controls > button');
      [up.ariaDisabled, down.ariaDisabled] = [place === 0 || place === last, place >= last - 1].map(String);
      row.dataset.skipped = String(step.skipped);
      row.children[1].textContent = step.skipped ? '' : `${Math.floor(begins / 60)}:${String(begins % 60).padStart(2, '0')}`;
    }
    const title = plan.steps.find((step) => step.name === bookmark(plan)?.step)?.title;
    Object.assign(this.resume, { hidden: !title, textContent: say('plan.continue', { title: title ?? '' }) });
    this.withNotes.classList.toggle('primary', !title);
    this.reset.hidden = !isEdited;
    this.total.textContent = say('course.minutes', { n: minutesBefore(plan) });
    this.status.textContent = '';
  }

  continue() {
    const found = bookmark(this.plan);
    this.present({ ...found, step: this.plan.steps.find((step) => step.name === found?.step), notes: hadNotes });
  }

  /**
   * Starts the class at its title slide, or at a step with the clock set to that step's planned start.
   * @param {{ step?: Step, offset?: number, began?: number, seed?: number, notes?: boolean }} from
   */
  async present({ step, offset = 0, began, seed = Math.floor(Math.random() * 1000), notes }) {
    if (!await this.named) return /** @type {HTMLElement | null | undefined} */ (shown?.box?.querySelector('[data-testid=plan-topic]'))?.focus();
    if (!this.steps.isConnected || !shown) return;
    const clock = began ?? (step ? Date.now() - minutesBefore(this.plan, step) * 60_000 : 0);
    running = new Class(this.plan, page.base, this.say, clock, seed);
    const first = step ? Math.min(running.firstCue(step) + offset, running.cues.length - 1) : 0;
    hadNotes = false;
    dismiss();
    page.tell('start', script(this.plan, this.sources, first, seed));
    if (notes) page.tell('notes');
  }
}

/** The dialog's title and content. @param {string} address @param {Say} say @returns {Promise<[string, HTMLElement[]]>} */
async function content(address, say) {
  try {
    if (!address) return [say('plan.list'), listView(await list(), say)];
    const [plan, sources] = await load(address);
    return [plan.title, new Editor(plan, sources, say).view()];
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    const wrong = make('p', { className: 'error', role: 'alert', id: 'plan-wrong', textContent: say('plan.failed', { why }) });
    return [say('plan.list'), [wrong, ...listView(await list().catch(() => []), say)]];
  }
}

/** Shows the list or the editor, or follows a class. Called whenever `given` changes. @param {Page} current */
export async function show(current) {
  page = current;
  const [address, cue, , language] = page.given;
  if (cue) {
    // An edit just before the class started may still be reopening the editor.
    dismiss();
    return running?.reach(Number(cue));
  }
  const key = `${language} ${address}`;
  if (shown?.key === key) return;
  const own = shown = { key, box: shown?.box };
  const [say] = await Promise.all([words(), addStyles()]);
  const [title, parts] = await content(address, say);
  if (shown !== own) return;
  const [before, { box, body }] = [own.box, open('plan', title, say)];
  own.box = box;
  before?.close();
  box.classList.add('plan');
  box.addEventListener('close', () => { if (shown?.box === box) page.tell('close'); });
  body.append(...parts);
  /** @type {HTMLElement | null} */ (body.querySelector('.primary:not([hidden]), .course-entry'))?.focus();
}

/** Called when one of the elements is removed. @param {{ given: string[] }} removed the function that filled it */
export function hide({ given: [work] }) {
  if (work === 'plan.show') dismiss();
}

/** Fills the element that replaces the stage. @param {Page} part */
export function slide({ host, given: [, cue] }) {
  if (running && cue) host.replaceChildren(running.slide(Number(cue)));
}

/** Fills the top of the speaker window. @param {Page} part */
export function notes({ host, given: [, cue, card] }) {
  hadNotes = true;
  if (running && cue) host.replaceChildren(...running.notes(Number(cue), Number(card)));
}
