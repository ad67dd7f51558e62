/** The screen of a running shift: the clock, the alert and the conditions of health, around the dashboard and the terminal. */
import { dashboard } from './charts.mjs';
import { terminal } from './terminal.mjs';
import { clock, minutes, quantity } from './units.mjs';
import { button, make, open } from './window.mjs';

/** @typedef {import('./engine.mjs').Screen} Screen */
/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {import('./terminal.mjs').Shell & { list: () => void }} Actions */

/** The time left turns red below this many seconds. */
const URGENT_SECONDS = 180;

/** A long name that may wrap between its words. @param {string} name */
const breakable = (name) => name.split(/(?<=_)|(?<=[a-z])(?=[A-Z])/).flatMap((word) => [word, make('wbr')]);

/** @param {import('./engine.mjs').Goal} goal @param {Say} say */
function condition({ metric, series, unit, at_least, bound, value, met }, say) {
  const wanted = `${series ? `${series} ` : ''}${at_least ? '≥' : '≤'} ${quantity(bound, unit)}`;
  return make(
    'li',
    { className: met ? 'is-met' : 'is-unmet', id: 'oncall-goal' },
    make('span', { className: 'oc-sign', role: 'img', label: say(met ? 'oncall.met' : 'oncall.unmet'), textContent: met ? '✓' : '✗' }),
    make('span', { className: 'oc-metric' }, ...breakable(metric), ' ', make('small', { textContent: wanted })),
    make('b', { textContent: quantity(value, unit) }),
  );
}

/** The conditions of health, and what is still needed. @param {Screen} screen @param {Say} say */
function health({ goals, healthy_for, hold }, say) {
  const state = healthy_for === null ? say('oncall.hold', { n: hold }) : say('oncall.holding', { n: healthy_for, of: hold });
  return [make('ul', { className: 'oc-goals' }, ...goals.map((goal) => condition(goal, say))), make('p', { className: healthy_for === null ? 'note' : 'oc-holding', textContent: state })];
}

/** Asks before ending the shift. @param {Actions} actions @param {Say} say */
function confirmGivingUp(actions, say) {
  const { box, body } = open('oncall-confirm', say('oncall.give-up'), say);
  const yes = button('oncall-give-up-yes', say('oncall.give-up.yes'), () => {
    box.close();
    actions.run('give-up');
  }, 'primary');
  body.append(make('p', { textContent: say('oncall.give-up.what') }), make('div', { className: 'row' }, yes, button('oncall-give-up-no', say('oncall.give-up.no'), () => box.close())));
}

/** The bar with the title, the clock and the buttons. @param {string} title @param {Actions} actions @param {Say} say */
function statusBar(title, actions, say) {
  const [now, left] = [make('b', { id: 'oncall-clock' }), make('b', { id: 'oncall-left' })];
  const used = make('div', { className: 'oc-used' });
  /** @param {string} key @param {HTMLElement} value */
  const reading = (key, value) => make('p', { className: 'oc-reading' }, make('span', { className: 'note', textContent: say(key) }), ' ', value);
  const element = make(
    'div',
    { className: 'oc-bar' },
    button('oncall-list', `‹ ${say('oncall.all')}`, actions.list, 'quiet'),
    make('h2', { textContent: title, tabIndex: -1 }),
    reading('oncall.now', now),
    reading('oncall.left', left),
    make('div', { className: 'row' }, button('oncall-wait', say('oncall.wait'), () => actions.run('wait 1m')), button('oncall-give-up', say('oncall.give-up'), () => confirmGivingUp(actions, say), 'quiet')),
    used,
  );
  /** @param {Screen} screen */
  const update = (screen) => {
    const remaining = Math.max(0, screen.deadline - screen.now);
    [now.textContent, left.textContent] = [clock(screen.now), minutes(remaining)];
    used.style.width = `${100 - (100 * remaining) / (screen.deadline - screen.alerted)}%`;
    element.classList.toggle('is-urgent', remaining < URGENT_SECONDS);
  };
  return { element, update };
}

/** Buttons that give the dashboard or the terminal most of the desk. @param {HTMLElement} desk @param {Say} say */
function enlargers(desk, say) {
  const parts = ['dashboard', 'terminal'];
  const buttons = parts.map((part) => button(`oncall-enlarge-${part}`, say('oncall.enlarge'), () => {
    desk.dataset.large = desk.dataset.large === part ? '' : part;
    buttons.forEach((each, index) => { each.ariaPressed = String(desk.dataset.large === parts[index]); });
  }, 'small oc-enlarge'));
  buttons.forEach((each) => { each.ariaPressed = 'false'; });
  return buttons;
}

/**
 * Creates the screen.
 * @param {Screen} screen @param {HTMLElement[]} preface a task's instructions @param {Actions} actions @param {Say} say
 */
export function shiftView(screen, preface, actions, say) {
  const desk = make('div', { className: 'oc-desk' });
  const [enlargeCharts, enlargeShell] = enlargers(desk, say);
  const [bar, charts, shell] = [statusBar(screen.title, actions, say), dashboard(screen, say, enlargeCharts), terminal(screen, actions, say, enlargeShell)];
  desk.append(charts.element, shell.element);
  const [headline, ...details] = screen.alert.trim().split('\n');
  const conditions = make('div', { className: 'group' });
  const spoken = make('p', { className: 'hidden-words', role: 'status' });
  const briefing = make(
    'section',
    { className: 'oc-briefing', tabIndex: 0, label: say('oncall.situation') },
    make('div', { className: 'oc-alert', id: 'oncall-alert' }, make('h3', { className: 'caps', textContent: `${say('oncall.alert')} · ${clock(screen.alerted)}` }), make('b', {}, ...breakable(headline)), make('p', { textContent: details.join('\n') })),
    ...preface,
    make('div', { className: 'group' }, make('h3', { className: 'caps', textContent: say('oncall.goals') }), conditions),
    make('div', { className: 'group' }, make('h3', { className: 'caps', textContent: say('oncall.situation') }), make('div', { className: 'oc-prose', innerHTML: screen.brief })),
  );
  const element = make('div', { className: 'oc-shift', id: 'oncall-shift' }, bar.element, briefing, desk, spoken);
  // The page's shortcuts control the stage, which is covered, so keys keep their usual meaning.
  element.addEventListener('keydown', (event) => {
    const isRemote = document.documentElement.dataset.present && event.key.startsWith('Page');
    if (!event.ctrlKey && !event.metaKey && !isRemote) event.stopPropagation();
  });
  /** @param {Screen} next */
  const update = (next) => {
    for (const part of [bar, charts, shell]) part.update(next);
    conditions.replaceChildren(...health(next, say));
    const met = next.goals.filter((goal) => goal.met).length;
    spoken.textContent = say('oncall.spoken', { left: minutes(Math.max(0, next.deadline - next.now)), n: met, of: next.goals.length });
  };
  update(screen);
  return { element, update, report: shell.report, field: shell.field };
}
