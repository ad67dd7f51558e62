/** One lab: a panel with its sheets and the editor, and the run that it shows on the stage. */
import { Editor } from './editor.mjs';
import { focusOn } from './exercise.mjs';
import * as judge from './judge.mjs';
import { load, record, replaceRule, store } from './notebook.mjs';
import { attemptSheet, hintSheet, passedSheet, prose, refutedSheet, taskSheet } from './sheets.mjs';
import { listButton } from './student.mjs';
import { button, lang, make } from './window.mjs';

const SHEETS = ['task', 'verdict', 'hints', 'attempts', 'syntax'];

export class Lab {
  /** The last verdict, and its rule. @type {{ rule: string, verdict: import('./judge.mjs').Verdict } | null} */
  result = null;
  /** Identifies the search in progress. @type {object | null} */
  search = null;
  sheet = 'task';

  /**
   * @param {import('./judge.mjs').Brief} brief @param {string[]} all the names of all labs
   * @param {import('./exercise.mjs').Page['tell']} tell @param {import('./window.mjs').Say} say
   */
  constructor(brief, all, tell, say) {
    const { name } = brief;
    this.brief = brief;
    this.tell = tell;
    this.say = say;
    this.next = all[all.indexOf(name) + 1] ?? '';
    this.editor = new Editor({
      preview: (rule) => judge.preview(name, rule, lang()),
      complete: (text) => judge.complete(name, text),
      changed: (rule) => store(name, { rule }),
    }, say);
    this.tabs = SHEETS.map((sheet) => button(`lab-tab-${sheet}`, say(`lab.tab.${sheet}`), () => this.turnTo(sheet), 'quiet'));
    this.content = make('div', { className: 'oc-scroll', id: 'lab-sheet', tabIndex: 0, role: 'group' });
    // One button starts and cancels the search, so that it keeps the focus.
    this.checker = button('lab-check', '', () => (this.search ? this.cancel() : this.check()), 'primary');
    this.checker.ariaKeyShortcuts = 'Control+Enter';
    this.status = make('span', { className: 'note lab-status', id: 'lab-status', role: 'status' });
    const share = button('lab-share', say('lab.share'), () => tell('share', this.editor.rule), 'quiet');
    const back = button('lab-list', '‹', () => tell('lab', ''), 'quiet');
    back.ariaLabel = back.title = say('labs.all');
    this.element = make(
      'div',
      { className: 'lab', id: 'lab' },
      make('div', { className: 'lab-head' }, back, make('h2', { tabIndex: -1 }, make('span', { textContent: `${all.indexOf(name) + 1} · ` }), brief.title)),
      make('div', { className: 'lab-tabs', role: 'group', label: say('lab.tabs') }, ...this.tabs),
      this.content,
      make('div', { className: 'lab-desk' }, this.editor.element, make('div', { className: 'lab-actions' }, this.checker, this.status, share)),
    );
    this.element.addEventListener('keydown', (event) => this.pressed(event));
    this.editor.rule = load(name).rule ?? brief.start;
    this.setSearch(null);
    this.turnTo('task');
  }

  /** @param {KeyboardEvent} event */
  pressed(event) {
    if (event.defaultPrevented) return event.stopPropagation();
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) this.check();
    else if (event.key === 'Escape' && this.search) this.cancel();
    // Outside the field, the arrow keys move through the run.
    else if (event.key === 'Escape' && event.target === this.editor.field) this.checker.focus();
    else return;
    event.preventDefault();
  }

  /** Replaces the rule in the editor. @param {string} rule */
  use(rule) {
    replaceRule(this.brief.name, rule);
    this.editor.rule = rule;
    this.turnTo(this.sheet);
  }

  /** Checks the rule again if it is the one that was checked last, because verdicts are not stored. */
  resume() {
    const last = load(this.brief.name).attempts.at(-1);
    if (last?.rule === this.editor.rule && last.passed !== null) this.check();
  }

  /** @param {object | null} search @param {string} [message] */
  setSearch(search, message = '') {
    this.search = search;
    this.checker.replaceChildren(this.say(search ? 'lab.cancel' : 'lab.check'), make('kbd', { ariaHidden: 'true', textContent: search ? 'Esc' : 'Ctrl ↵' }));
    this.checker.classList.toggle('primary', !search);
    this.status.classList.toggle('is-busy', Boolean(search));
    this.status.textContent = search ? this.say('lab.searching') : message;
  }

  cancel() {
    if (this.search) judge.cancel();
    this.setSearch(null);
  }

  async check() {
    const [{ name }, { rule }, search] = [this.brief, this.editor, {}];
    this.cancel();
    this.setSearch(search);
    const result = await judge.judge(name, rule, lang()).catch(() => null);
    if (this.search !== search) return;
    this.setSearch(null, result ? '' : this.say('oncall.failed'));
    if (!result) return;
    const isCurrent = rule === this.editor.rule;
    if ('Err' in result) return isCurrent ? this.editor.pointAt(result.Err) : undefined;
    const { passed } = result.Ok;
    this.result = { rule, verdict: result.Ok };
    record(name, { rule, passed });
    this.turnTo('verdict');
    this.reveal();
    // The user may have continued typing during the search.
    if (isCurrent) {
      focusOn(this.content.querySelector('h3'));
      this.scrollToStage();
    } else this.status.textContent = this.say(passed ? 'lab.passed.title' : 'lab.refuted.title');
    dispatchEvent(new CustomEvent('kraftscope-lab', { detail: { name, rule, passed } }));
  }

  /** Loads the counterexample, or else the example run, into the stage. */
  reveal() {
    const example = this.result?.verdict.counterexample;
    this.tell('reveal', example?.run ?? this.brief.run);
    if (!example) return this.tell('moment', `${Number.MAX_SAFE_INTEGER} ${this.brief.scene}\n${this.say('lab.example')}\n${this.say('lab.example.what')}`);
    this.tell('end', String(example.end_event));
    this.showMoment(example.call ? 'call' : 'damage');
  }

  /** @param {import('./sheets.mjs').MomentName} moment */
  showMoment(moment) {
    const { counterexample, summary } = this.result?.verdict ?? {};
    if (!counterexample) return;
    const { call, scene, end_event: end } = counterexample;
    const [event, ...caption] = {
      start: ['start', this.say('lab.start'), this.say('lab.step')],
      call: [call?.event, call?.heading, this.say('lab.answered', { answer: call?.answer ?? '' })],
      damage: [end, summary, this.say('lab.step.back')],
    }[moment];
    this.tell('moment', [`${event} ${scene}`, ...caption].join('\n'));
  }

  /** On a phone the stage is above the panel, and may be scrolled out of view. */
  scrollToStage() {
    this.element.closest('main')?.scrollTo({ top: 0 });
  }

  /** @param {string} sheet */
  turnTo(sheet) {
    this.sheet = sheet;
    this.tabs.forEach((tab, index) => { tab.ariaPressed = String(SHEETS[index] === sheet); });
    this.content.ariaLabel = this.say(`lab.tab.${sheet}`);
    this.content.replaceChildren(...this.render(sheet));
    this.content.scrollTop = 0;
  }

  /** @param {string} sheet @returns {HTMLElement[]} */
  render(sheet) {
    const { brief, say } = this;
    const { hints, attempts } = load(brief.name);
    if (sheet === 'task') return taskSheet(brief, say);
    if (sheet === 'syntax') return [prose(brief.language), make('p', { className: 'note', textContent: say('lab.keys') })];
    if (sheet === 'hints') return hintSheet(brief.hints, hints, () => this.revealHint(hints + 1), say);
    if (sheet === 'attempts') return attemptSheet(attempts, brief.start, (rule) => { this.use(rule); this.editor.field.focus(); }, say);
    if (!this.result) return [make('p', { textContent: say('lab.verdict.none') })];
    const { rule, verdict } = this.result;
    const homework = listButton();
    /** @type {import('./sheets.mjs').Actions} */
    const actions = {
      show: (moment) => { this.showMoment(moment); this.scrollToStage(); },
      explore: () => this.tell('explore'),
      next: () => (homework ? homework.click() : this.tell('lab', this.next)),
    };
    const next = homework ? say('homework.back') : this.next ? say('lab.next', { title: say(`lab.title.${this.next}`) }) : say('labs.all');
    return verdict.passed ? passedSheet(rule, verdict, brief, next, actions, say) : refutedSheet(rule, verdict, actions, say);
  }

  /** @param {number} hints the number of hints to show */
  revealHint(hints) {
    store(this.brief.name, { hints });
    this.turnTo('hints');
    /** @type {HTMLElement | undefined} */ (this.content.children[hints - 1])?.focus();
  }
}
