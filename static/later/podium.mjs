/** A class in progress: the slides between a plan's lessons, and the plan's part of the speaker window. */
import { codes, cues, minutesBefore, prose, taught } from './agenda.mjs';
import { titleOf } from './items.mjs';
import { draft } from './save.mjs';
import { outlineOf } from './student.mjs';
import { PUBLIC, picture } from './task.mjs';
import { lang, linkTo, make } from './window.mjs';

/** @typedef {import('./agenda.mjs').Cue} Cue */
/** @typedef {import('./agenda.mjs').Plan} Plan */
/** @typedef {import('./agenda.mjs').Step} Step */
/** @typedef {import('./window.mjs').Say} Say */
/**
 * Where a class stopped: the step, the cue within it, and when the clock started.
 * @typedef {{ plan: string, step: string, offset: number, began: number, seed: number }} Bookmark
 */

const MINUTE_MS = 60_000;
/** A class that began longer ago than this cannot be continued. */
const MAX_CLASS_MS = 12 * 60 * MINUTE_MS;

/** The bookmark of this plan's last class in this tab, if its step is still taught. @param {Plan} plan @returns {Bookmark | null} */
export function bookmark(plan) {
  try {
    const found = JSON.parse(draft('teaching').read() ?? '');
    const fits = found.plan === plan.name && taught(plan).some((step) => step.name === found.step);
    return fits && Date.now() - found.began < MAX_CLASS_MS ? found : null;
  } catch {
    return null;
  }
}

/** The questions of a step with their answers. @param {Step} step @param {string} topic @param {Say} say @param {number} [shown] */
export function questions(step, topic, say, shown) {
  const items = step.questions.map(([asked, answer], place) => {
    const item = make('li', {}, prose('b', asked, topic), ' ', prose('small', answer, topic));
    item.dataset.here = String(place === shown);
    return item;
  });
  return items.length > 0 ? [make('p', { className: 'caps', textContent: say('plan.questions') }), make('ul', { className: 'plan-questions' }, ...items)] : [];
}

/** A challenge's hints and takeaway. @param {Step} step @param {string} topic @param {Say} say */
export const hints = ({ challenge }, topic, say) => (challenge ? [
  make('p', { className: 'caps', textContent: say('plan.hints') }),
  make('ul', { className: 'bullets' }, ...challenge.hints.map((hint) => prose('li', hint, topic))),
] : []);

/** One run through a plan. */
export class Class {
  /** When each break began. @type {Map<Step, number>} */
  breaks = new Map();

  /**
   * @param {Plan} plan @param {string} base @param {Say} say
   * @param {number} began when the clock started, or 0 to start it after the title slide @param {number} seed
   */
  constructor(plan, base, say, began, seed) {
    this.plan = plan;
    this.base = base;
    this.say = say;
    this.began = began;
    this.seed = seed;
    this.cues = cues(plan);
    this.linked = taught(plan).filter(({ kind }) => kind === 'incident' || kind === 'homework');
    // Without the worker, the slides still show the links.
    this.codes = codes(this.linked.map((step) => this.linkOf(step))).catch(() => []);
  }

  /** @param {Step} step */
  linkOf(step) {
    return linkTo(this.base, step.kind === 'incident' ? `incident=${step.source}&seed=${this.seed}` : this.plan.homework);
  }

  /** Records that the class has reached a cue. @param {number} index */
  reach(index) {
    if (index === 0) return;
    this.began ||= Date.now();
    const { step } = this.cues[index];
    const offset = index - this.firstCue(step);
    draft('teaching').keep(JSON.stringify({ plan: this.plan.name, step: step.name, offset, began: this.began, seed: this.seed }));
  }

  /** The index of a step's first cue. @param {Step} step */
  firstCue(step) {
    return this.cues.findIndex((cue) => cue.step === step && cue.show !== 'title');
  }

  /** What the audience sees instead of the stage. @param {number} index */
  slide(index) {
    const { step, show, question = 0 } = this.cues[index];
    const slide = make('section', { className: 'plan-slide', id: 'plan-slide' });
    slide.dataset.show = show === 'sign' ? step.kind : show;
    if (show === 'title') {
      const topics = taught(this.plan).filter(({ kind }) => kind !== 'break' && kind !== 'homework');
      slide.append(make('h1', { textContent: this.plan.title }), make('ol', {}, ...topics.map(({ title }) => make('li', { textContent: title }))));
    } else if (show === 'question') {
      slide.append(make('p', { className: 'plan-above', textContent: step.title }), prose('h1', step.questions[question][0], this.plan.topic));
    } else {
      slide.append(make('h1', { textContent: step.title }), ...(step.kind === 'break' ? [this.breakEnd(step)] : this.invitation(step)));
    }
    return slide;
  }

  /** @param {Step} step */
  breakEnd(step) {
    const known = this.breaks.get(step) ?? 0;
    const began = Date.now() < known + step.minutes * MINUTE_MS ? known : Date.now();
    this.breaks.set(step, began);
    const time = new Date(began + step.minutes * MINUTE_MS).toLocaleTimeString(lang(), { timeStyle: 'short' });
    return make('p', { textContent: this.say('plan.back-at', { time }) });
  }

  /** The QR code and link of an incident or the homework. @param {Step} step */
  invitation(step) {
    const href = this.linkOf(step);
    const code = make('div', { className: 'plan-code', role: 'img', id: 'plan-code', label: this.say('task.set.code') });
    this.codes.then((all) => {
      const found = all[this.linked.indexOf(step)];
      if (found) code.append(picture(...found));
      else code.remove();
    });
    const about = make('p', { textContent: step.kind === 'incident' ? this.say('plan.join') : '' });
    if (step.kind === 'homework') {
      outlineOf(this.plan.task).then(({ items }) => { about.textContent = items.map((item) => titleOf(item, this.say)).join(' · '); }, () => about.remove());
    }
    return [
      about,
      code,
      make('a', { href, target: '_blank', id: 'plan-link', textContent: href }),
      ...(PUBLIC.test(this.base) ? [] : [make('p', { className: 'warning', textContent: this.say('plan.nowhere') })]),
    ];
  }

  /** The clock, and how far it is from the plan. It runs until it is removed. @param {Step} step */
  clock(step) {
    const [steps, from] = [taught(this.plan), minutesBefore(this.plan, step)];
    const [time, pace] = [make('b', { id: 'notes-clock' }), make('span', { className: 'plan-pace', id: 'plan-pace' })];
    const update = () => {
      const seconds = this.began ? Math.max(0, Math.floor((Date.now() - this.began) / 1000)) : 0;
      const [late, early] = [Math.floor(seconds / 60 - from - step.minutes), Math.floor(from - seconds / 60)];
      const state = !this.began ? 'waiting' : late > 0 ? 'behind' : early > 0 ? 'ahead' : 'on-time';
      time.textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
      pace.textContent = this.say(`plan.${state}`, { n: Math.max(late, early) });
      pace.dataset.state = state;
    };
    update();
    const timer = setInterval(() => (time.isConnected && time.ownerDocument.defaultView ? update() : clearInterval(timer)), 500);
    const planned = { n: steps.indexOf(step) + 1, of: steps.length, from, to: from + step.minutes, total: minutesBefore(this.plan) };
    return make('p', { className: 'notes-clock' }, time, pace, make('span', { id: 'plan-planned', textContent: this.say('plan.planned', planned) }));
  }

  /** The speaker's notes for a cue. @param {number} index @param {number} card from 1, or 0 outside a lesson */
  notes(index, card) {
    const [{ step, show, question }, { topic }] = [this.cues[index], this.plan];
    const steps = taught(this.plan);
    const next = show === 'title' ? null : steps[steps.indexOf(step) + 1];
    const isLesson = show === 'material' && step.kind === 'lesson';
    // The window also holds the card, so a lesson's introduction appears only with its first card.
    const opens = !isLesson || card === step.cards[0];
    const isOver = show === 'question' && step.kind !== 'discussion';
    return [
      this.clock(step),
      make(
        'section',
        { className: 'plan-notes', id: 'plan-notes' },
        make('h2', { textContent: step.title }),
        ...(opens && !isOver ? [prose('div', step.notes, topic, 'plan-prose'), ...hints(step, topic, this.say)] : []),
        ...step.cardNotes.filter(([of]) => of === card).map(([, note]) => prose('p', note, topic)),
      ),
      make(
        'section',
        { className: 'plan-notes plan-later' },
        ...questions(step, topic, this.say, question),
        ...(next ? [make('p', { className: 'note', id: 'plan-next', textContent: `${this.say('notes.next')} · ${next.title}` })] : []),
      ),
    ];
  }
}
