/** The debrief, next to the stage: the outcome, the cause, the player's decisions, and ways to try again. */
import { clock, duration } from './units.mjs';
import { button, make } from './window.mjs';

/** @typedef {import('./engine.mjs').Debrief} Debrief */
/** @typedef {import('./engine.mjs').Damage} Damage */
/** @typedef {import('./engine.mjs').Moment} Moment */
/** @typedef {import('./engine.mjs').Screen} Screen */
/** @typedef {import('./window.mjs').Say} Say */
/**
 * @typedef {{ show: (moment: Moment, caption: string) => void, branch: (seconds: number) => void, again: () => void, list: () => void,
 *   next?: () => void }} Actions
 */

const HARMS = /** @type {const} */ (['lost', 'skipped', 'duplicated', 'failed']);
/** The dashboard's sampling interval, which is the step of the branch slider. */
const STEP_SECONDS = 10;

/** @param {number} records */
const count = (records) => records.toLocaleString(document.documentElement.lang);

/** @param {string} title @param {...Node} content */
const section = (title, ...content) => make('section', { className: 'oc-section' }, make('h3', { textContent: title }), ...content);

/** Command lines that wrap between their words, and not within an option. @param {string[]} lines */
function commands(lines) {
  const words = (/** @type {string} */ line) => line.split(/( )/).map((word) => (word === ' ' ? word : make('span', { textContent: word })));
  return make('div', { className: 'oc-commands' }, ...lines.map((line) => make('code', {}, ...words(line))));
}

/** The outcome and the total damage. @param {Debrief} debrief @param {string} title @param {Say} say */
function verdict({ outcome, elapsed, damage, exceeded, weakened = [] }, title, say) {
  /** @param {string} kind @param {string} value @param {boolean} isBad */
  const figure = (kind, value, isBad) => make('div', { className: isBad ? 'is-bad' : '', title: say(`oncall.damage.${kind}.what`) }, make('dt', { textContent: say(`oncall.damage.${kind}`) }), make('dd', { textContent: value }));
  const element = make(
    'section',
    { className: 'oc-verdict', id: 'oncall-outcome' },
    make('p', { className: 'caps', textContent: `${say('oncall.debrief')} · ${title}` }),
    make('h2', { tabIndex: -1, textContent: say(`oncall.result.${outcome}`) }),
    make('p', { textContent: say(`oncall.outcome.${outcome}`, { time: duration(elapsed, say) }) }),
    make('dl', { className: 'oc-damage' }, figure('downtime', duration(damage.downtime, say), false), ...HARMS.map((harm) => figure(harm, count(damage[harm]), damage[harm] > 0))),
    ...exceeded.map(([harm, topic, records, allowed]) => make('p', { className: 'error', textContent: say('oncall.exceeded', { harm: say(`oncall.damage.${harm}`), topic, n: count(records), allowed: count(allowed) }) })),
    ...weakened.map((safeguard) => make('p', { className: 'error', textContent: say('oncall.weakened', safeguard) })),
  );
  element.dataset.outcome = outcome;
  return element;
}

/**
 * A button that shows a moment on the stage.
 * @param {Moment} moment @param {string} caption what the story says about it @param {Actions} actions @param {Say} say
 */
function momentButton(moment, caption, actions, say) {
  const element = button('oncall-moment', say('oncall.moment', { time: moment.clock }), () => {
    element.closest('.oc-debrief')?.querySelector('[aria-current]')?.removeAttribute('aria-current');
    element.ariaCurrent = 'true';
    actions.show(moment, caption);
  }, 'small oc-moment');
  return element;
}

/** The chapters under their headings. @param {import('./engine.mjs').Chapter[]} chapters @param {Actions} actions @param {Say} say */
function story(chapters, actions, say) {
  /** @type {HTMLElement[]} */
  const sections = [];
  for (const { heading, html, links, moment } of chapters) {
    if (heading || sections.length === 0) sections.push(section(heading ?? say('oncall.debrief')));
    const parent = sections[sections.length - 1];
    const prose = make('div', { className: 'oc-prose', innerHTML: html });
    if (moment) parent.append(make('div', { className: 'oc-step' }, momentButton(moment, prose.textContent.trim(), actions, say), prose));
    else if (html) parent.append(prose);
    parent.append(...links.map(([textContent, href]) => make('a', { href, textContent, target: '_blank', rel: 'noopener noreferrer' })));
  }
  sections.find((each) => each.querySelector('.oc-moment'))?.append(make('p', { className: 'note', textContent: say('oncall.beats') }));
  return sections;
}

/** The damage of one period, in a line. @param {Damage} damage @param {Say} say */
function damageLine(damage, say) {
  const harms = HARMS.filter((harm) => damage[harm] > 0).map((harm) => `${say(`oncall.damage.${harm}`)} ${count(damage[harm])}`);
  return [`${say('oncall.damage.downtime')} ${duration(damage.downtime, say)}`, ...harms].join(' · ');
}

/** Each decision with what followed it. @param {Debrief} debrief @param {Actions} actions @param {Say} say */
function decisions(debrief, actions, say) {
  const steps = debrief.decisions.map(({ command, at, damage, moment }) => make(
    'li',
    { className: 'oc-step', id: 'oncall-decision' },
    make('div', { className: 'row' }, momentButton(moment, '', actions, say), button('oncall-branch-decision', say('oncall.branch.decision'), () => actions.branch(at), 'small')),
    commands([command]),
    make('p', { className: 'note', textContent: say('oncall.after', { damage: damageLine(damage, say) }) }),
  ));
  const before = steps.length > 0 ? say('oncall.before', { damage: damageLine(debrief.before_first, say) }) : say('oncall.no-decision');
  return section(say('oncall.decisions'), make('p', { className: 'note', textContent: before }), make('ol', {}, ...steps));
}

/** A slider over the shift, and the button that resumes from there. @param {Screen} screen @param {number} elapsed @param {Actions} actions @param {Say} say */
function branching({ alerted }, elapsed, actions, say) {
  const last = Math.max(0, Math.ceil(elapsed / STEP_SECONDS) - 1) * STEP_SECONDS;
  const slider = make('input', { type: 'range', id: 'oncall-branch-time', min: 0, max: last, step: STEP_SECONDS, value: 0, label: say('oncall.branch.time') });
  const start = button('oncall-branch', '', () => actions.branch(slider.valueAsNumber));
  const update = () => {
    slider.ariaValueText = clock(alerted + slider.valueAsNumber);
    start.textContent = say('oncall.branch.from', { time: slider.ariaValueText });
  };
  slider.addEventListener('input', update);
  update();
  const ends = make('div', { className: 'oc-ends note', ariaHidden: 'true' }, make('span', { textContent: `${say('oncall.alert')} ${clock(alerted)}` }), make('span', { textContent: clock(alerted + last) }));
  return section(say('oncall.branch'), make('p', { className: 'note', textContent: say('oncall.branch.what') }), make('div', {}, slider, ends), make('div', { className: 'row' }, start));
}

/**
 * Creates the debrief. A task has a form for handing in, and withholds the explanation until the incident is solved.
 * @param {Screen} screen @param {Debrief} debrief @param {{ link: string, form?: HTMLElement }} extras @param {Actions} actions @param {Say} say
 */
export function debriefView(screen, debrief, { link, form }, actions, say) {
  const isExplained = !form || debrief.outcome === 'solved';
  const [cause, ...lessons] = isExplained ? story(debrief.story, actions, say) : [make('p', { className: 'note', textContent: say('oncall.withheld') })];
  const solution = section(say('oncall.solution'), commands(debrief.solution));
  const reading = lessons.filter((each) => each.querySelector('a'));
  const content = make(
    'div',
    { className: 'oc-scroll' },
    verdict(debrief, screen.title, say),
    ...[form, cause].flatMap((each) => each ?? []),
    decisions(debrief, actions, say),
    ...lessons.filter((each) => !reading.includes(each)),
    ...(isExplained ? [solution] : []),
    branching(screen, debrief.elapsed, actions, say),
    ...reading,
    ...(form ? [] : [make('a', { href: link, id: 'oncall-link', textContent: say('oncall.link') })]),
  );
  const again = button('oncall-again', say('oncall.again'), actions.again);
  again.title = say('oncall.again.what');
  const next = actions.next ? [button('oncall-next', say('oncall.next'), actions.next, 'primary')] : [];
  const footer = make('div', { className: 'oc-footer' }, button('oncall-list', `‹ ${say('oncall.all')}`, actions.list, 'quiet'), again, ...next);
  return make('div', { className: 'oc-debrief', id: 'oncall-debrief' }, content, footer);
}
