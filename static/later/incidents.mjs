/** The list of incidents, by level, with the best result of each. */
import { load } from './attempts.mjs';
import { card, listPage } from './exercise.mjs';
import { duration } from './units.mjs';
import { button, make } from './window.mjs';

/** @typedef {import('./engine.mjs').Summary} Summary */
/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {{ open: (name: string) => void, setTask: () => void, leave: () => void }} Actions */

const LEVELS = [1, 2, 3];
const STEPS = ['look', 'act', 'learn'];

/** @param {string} name @param {Summary} summary @param {Actions} actions @param {Say} say */
function incidentCard(name, { title, minutes }, actions, say) {
  const { best, progress } = load(name);
  const isSolved = best?.result === 'solved';
  const result = best && `${say(`oncall.result.${best.result}`)}${isSolved ? ` · ${duration(best.elapsed, say)}` : ''}`;
  const isOpen = progress && !progress.ended && progress.commands.length > 0;
  const note = [result ?? say('oncall.limit', { n: minutes }), isOpen && say('oncall.unfinished')].filter(Boolean).join(' · ');
  return card(`incident-${name}`, { number: parseInt(name, 10), title, note, result: best?.result ?? '' }, () => actions.open(name));
}

/**
 * Creates the list.
 * @param {[string, Summary][]} all @param {string} unknown the name in a link that matches no incident, if any
 * @param {Actions} actions @param {Say} say
 */
export function listView(all, unknown, actions, say) {
  const solved = all.filter(([name]) => load(name).best?.result === 'solved').length;
  const levels = LEVELS.map((level) => make(
    'section',
    { className: 'group' },
    make('h3', { className: 'caps', textContent: say(`oncall.level.${level}`) }),
    make('ol', { className: 'oc-cards' }, ...all.filter(([, summary]) => summary.level === level).map(([name, summary]) => incidentCard(name, summary, actions, say))),
  ));
  return listPage(
    'oncall-incidents',
    { prefix: 'oncall', steps: STEPS, unknown },
    say,
    ...levels.filter((level) => level.querySelector('li')),
    make(
      'div',
      { className: 'row' },
      button('oncall-leave', say('oncall.leave'), actions.leave),
      button('oncall-task', say('task.set'), actions.setTask),
      make('span', { className: 'note', textContent: say('answers.solved', { n: solved, of: all.length }) }),
    ),
  );
}
