/**
 * On call: shows the list of incidents, a shift or its debrief in the element that `web/src/view/exercise.rs` provides.
 * An attempt is only a seed and commands, so a reload, a branch and a change of language all replay it in the worker.
 */
import { fresh, load, store, storeResult } from './attempts.mjs';
import { debriefView } from './debrief.mjs';
import * as engine from './engine.mjs';
import { busyView, failureView, present } from './exercise.mjs';
import { handInForm, instructions } from './homework.mjs';
import { listView } from './incidents.mjs';
import { shiftView } from './shift.mjs';
import { current, listButton } from './student.mjs';
import { button, lang, linkTo, make, prepare } from './window.mjs';

/** @typedef {import('./exercise.mjs').Page} Page */

/** @type {Page} */
let page;
/** What is shown. @type {Visit | null} */
let visit = null;
/** The run that was last loaded into the stage. */
let revealed = '';

/** Opens an incident. An attempt that has ended is replaced with a new one. @param {string} name */
function openIncident(name) {
  if (load(name).progress?.ended) store(name, { progress: fresh() });
  page.tell('open', name);
}

/** One address in one language. Once the user has moved on, its remaining responses are ignored. */
class Visit {
  /** @type {import('./window.mjs').Say} */
  say = (key) => key;
  /** The incident's name, and the key under which the attempt is stored. */
  name = '';
  key = '';
  /** The name of the following incident, if any. */
  next = '';
  /** @type {import('./engine.mjs').Assignment | null} */
  task = null;
  /** The homework that lists the incident. @type {import('./student.mjs').Homework | null} */
  homework = null;
  progress = fresh();
  /** @type {import('./engine.mjs').Debrief | null} */
  debrief = null;
  /** Commands and completions run one after the other. @type {Promise<unknown>} */
  queue = Promise.resolve();

  /** @param {string} address */
  constructor(address) {
    this.address = address;
  }

  get attempt() {
    return { name: this.name, seed: this.progress.seed, lang: lang(), commands: this.progress.commands };
  }

  /** Leaves for the list of the homework, or else that of the incidents. */
  toList() {
    if (this.homework) listButton()?.click();
    else page.tell('open', '');
  }

  /** Like `say`, but names the list that `toList` leads to. @type {import('./window.mjs').Say} */
  sayInList = (key, given) => this.say(this.homework && key === 'oncall.all' ? 'homework' : key, given);

  /** Replaces the content, and moves the focus to it. @param {HTMLElement} element @param {HTMLElement | null} [focus] */
  present(element, focus) {
    if (visit === this) present(page, element, focus);
  }

  /** Shows a message while `work` runs, and the error if it fails. @param {string} key @param {() => Promise<void>} work */
  async busy(key, work) {
    this.present(busyView(this.say(key)));
    try {
      await work();
    } catch (error) {
      const restart = this.key ? [button('oncall-again', this.say('oncall.again'), () => this.restart(fresh()))] : [];
      this.present(failureView('oncall', error, { retry: () => this.open(), leave: () => page.tell('leave') }, this.say, ...restart));
    }
  }

  /** Shows what the address names. */
  open() {
    const [given, seed, task] = page.given;
    return this.busy('oncall.loading', async () => {
      const all = await engine.incidents(lang());
      this.task = task ? await engine.assignment(task) : null;
      const wanted = this.task?.incident ?? given;
      // A link may name an incident by its number, or have lost its end.
      const index = all.findIndex(([name], at) => Number(wanted) === at + 1 || (wanted.length > 1 && name.startsWith(wanted)));
      if (index < 0) return this.showList(all, wanted);
      [this.name, this.next] = [all[index][0], all[index + 1]?.[0] ?? ''];
      this.homework = await current();
      this.key = this.homework?.attemptKey(this.name) ?? (this.task ? `task-${this.task.id}` : this.name);
      const { progress } = load(this.key);
      this.progress = progress && (!seed || progress.seed === Number(seed)) ? progress : fresh(seed ? Number(seed) : undefined);
      await this.replay();
    });
  }

  /** @param {[string, import('./engine.mjs').Summary][]} all @param {string} unknown */
  showList(all, unknown) {
    const setTask = () => globalThis.kraftscopeLater('task.set', { base: page.base, given: [`incident:${all[0][0]}`, ''] });
    this.present(listView(all, unknown, { open: openIncident, setTask, leave: () => page.tell('leave') }, this.say));
  }

  /** Plays the attempt up to these commands, and stores it. @param {string[]} commands */
  async play(commands) {
    const { screen, debrief } = await engine.play({ ...this.attempt, commands });
    if (visit !== this) throw new Error('cancelled');
    this.progress = { ...this.progress, commands: screen.entries.map((entry) => entry.command), ended: Boolean(debrief) };
    this.debrief = debrief;
    store(this.key, { progress: this.progress });
    if (debrief) this.showDebrief(screen, debrief);
    return screen;
  }

  async replay() {
    const screen = await this.play(this.progress.commands);
    if (!this.debrief) this.showShift(screen);
  }

  /** Starts another attempt or a branch. @param {import('./attempts.mjs').Progress} progress */
  restart(progress) {
    if (visit !== this) return;
    [this.progress, this.debrief] = [progress, null];
    store(this.key, { progress });
    // The address must not keep a seed that is no longer played.
    if (page.given[1] && Number(page.given[1]) !== progress.seed) return page.tell('open', this.name);
    page.tell('cover');
    this.busy('oncall.loading', () => this.replay());
  }

  /** @template Result @param {() => Promise<Result>} work */
  enqueue(work) {
    const result = this.queue.then(work);
    this.queue = result.catch(() => {});
    return result;
  }

  /** @param {import('./engine.mjs').Screen} screen */
  showShift(screen) {
    /** @param {string} command */
    const run = (command) => this.enqueue(async () => {
      if (!view.element.isConnected) return;
      view.report(command, this.say('oncall.running'));
      view.element.ariaBusy = 'true';
      await this.play([...this.progress.commands, command]).then(view.update, () => view.report(command, this.say('oncall.failed')));
      view.element.ariaBusy = 'false';
    });
    /** @param {string} line */
    const complete = (line) => this.enqueue(() => engine.complete(this.attempt, line));
    const preface = this.task ? [instructions(this.task, this.say)] : [];
    const view = shiftView(screen, preface, { run, complete, list: () => this.toList() }, this.sayInList);
    if (page.given[3] === 'false') page.tell('cover');
    // On a touch screen, focusing the prompt would open the keyboard over the alert.
    this.present(view.element, matchMedia('(pointer: coarse)').matches ? undefined : view.field);
  }

  /** @param {import('./engine.mjs').Screen} screen @param {import('./engine.mjs').Debrief} debrief */
  showDebrief(screen, debrief) {
    const { outcome, elapsed } = debrief;
    storeResult(this.key, { result: outcome === 'solved' && this.progress.branched ? 'replayed' : outcome, elapsed });
    this.homework?.record(`incident ${this.name}`, { shift: [this.progress.seed, this.progress.commands], solved: outcome === 'solved' });
    /** @type {import('./debrief.mjs').Actions} */
    const actions = {
      show: ({ event, scene, applications }, caption) => {
        page.tell('applications', JSON.stringify(applications));
        page.tell('moment', `${event} ${scene}\n${caption}`);
      },
      branch: (seconds) => this.busy('oncall.loading', async () => {
        this.restart({ seed: this.progress.seed, commands: await engine.branch(this.attempt, seconds), branched: true, ended: false });
      }),
      again: () => this.restart(fresh()),
      list: () => this.toList(),
      next: this.next && !this.task && !this.homework ? () => openIncident(this.next) : undefined,
    };
    const link = linkTo(page.base, `incident=${this.name}&seed=${this.progress.seed}`);
    this.present(debriefView(screen, debrief, { link, form: this.handInForm() }, actions, this.sayInList));
    this.reveal();
  }

  handInForm() {
    if (this.homework) {
      const look = this.debrief?.outcome === 'solved' ? 'primary' : '';
      return make('div', { className: 'row' }, button('oncall-homework', this.say('homework.back'), () => this.toList(), look));
    }
    /** @type {import('./homework.mjs').Actions} */
    const actions = {
      answer: async (who, replies) => linkTo('', await engine.handIn(page.given[2], this.attempt, who, replies)),
      reset: () => {
        store(this.key, { form: undefined, best: undefined });
        this.restart(fresh());
      },
    };
    return this.task ? handInForm(this.task, this.key, actions, this.say) : undefined;
  }

  /** Lifts the cover if the incident is over, and shows the first moment of the debrief. */
  reveal() {
    if (!this.debrief || (page.given[3] === 'false' && revealed === this.debrief.run)) return;
    revealed = this.debrief.run;
    page.tell('reveal', revealed);
    /** @type {HTMLElement | null} */ (page.host.querySelector('.oc-moment'))?.click();
  }
}

/** Shows the address in `given`. Called whenever the address, the language or the cover changes. @param {Page} current */
export async function show(current) {
  page = current;
  const address = JSON.stringify([...page.given.slice(0, 3), lang()]);
  if (visit?.address === address) return visit.reveal();
  const own = visit = new Visit(address);
  own.say = await prepare('oncall.css').catch((error) => {
    visit = null;
    throw error;
  });
  if (visit === own) await own.open();
}

/** Frees the worker's memory when the user leaves. */
export function hide() {
  visit = null;
  engine.stop();
}
