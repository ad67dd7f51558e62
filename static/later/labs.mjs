/** Labs: shows their list or one lab in the element that `web/src/view/exercise.rs` provides. */
import { busyView, card, failureView, listPage, present } from './exercise.mjs';
import * as judge from './judge.mjs';
import { Lab } from './lab.mjs';
import { load } from './notebook.mjs';
import { button, lang, make, prepare } from './window.mjs';

/** @typedef {import('./window.mjs').Say} Say */

const STEPS = ['write', 'check', 'learn'];

/** @type {import('./exercise.mjs').Page} */
let page;
/** One address in one language. Once the user has moved on, its remaining responses are ignored. @type {{ address: string, lab?: Lab } | null} */
let visit = null;

/** @param {string[]} all @param {string} unknown the name in a link that matches no lab, if any @param {Say} say */
function listView(all, unknown, say) {
  const cards = all.map((name, index) => {
    const { passed, attempts } = load(name);
    const state = passed ? 'lab.passed' : attempts.length > 0 ? 'labs.begun' : 'labs.new';
    const entry = { number: index + 1, title: say(`lab.title.${name}`), note: say(state), result: passed ? 'solved' : '' };
    return card(`labs-${name}`, entry, () => page.tell('lab', name));
  });
  const count = say('labs.passed', { n: all.filter((name) => load(name).passed).length, of: all.length });
  return listPage(
    'labs-list',
    { prefix: 'labs', steps: STEPS, unknown },
    say,
    make('ol', { className: 'oc-cards lab-cards' }, ...cards),
    make('div', { className: 'row' }, button('labs-leave', say('oncall.leave'), () => page.tell('leave')), make('span', { className: 'note', id: 'labs-count', textContent: count })),
  );
}

/** Takes a link's rule, and loads the lab's run if the stage is covered. @param {Lab} lab */
function enter(lab) {
  const [, rule, , covered] = page.given;
  if (rule) lab.use(rule);
  if (covered === 'true') lab.reveal();
}

/** Shows what the address names. @param {NonNullable<typeof visit>} own @param {Say} say */
async function open(own, say) {
  const [wanted] = page.given;
  present(page, busyView(say('labs.loading')));
  try {
    const all = await judge.names();
    // A link may name a lab by its number, or have lost its end.
    const name = all.find((name, at) => Number(wanted) === at + 1 || (wanted.length > 1 && name.startsWith(wanted)));
    const brief = name && await judge.brief(name, lang());
    if (visit !== own) return;
    if (!brief) return present(page, listView(all, wanted, say));
    const lab = own.lab = new Lab(brief, all, (kind, text) => page.tell(kind, text), say);
    const [, rule] = page.given;
    if (rule) lab.use(rule);
    present(page, lab.element);
    lab.reveal();
    lab.resume();
  } catch (error) {
    if (visit === own) present(page, failureView('labs', error, { retry: () => open(own, say), leave: () => page.tell('leave') }, say));
  }
}

/** Shows the address in `given`. Called whenever the address, the language or the cover changes. @param {typeof page} current */
export async function show(current) {
  page = current;
  const address = JSON.stringify([page.given[0], lang()]);
  if (visit?.address === address) return visit.lab && enter(visit.lab);
  visit?.lab?.cancel();
  const own = visit = { address };
  const say = await prepare('oncall.css', 'labs.css').catch((error) => {
    visit = null;
    throw error;
  });
  if (visit === own) await open(own, say);
}

/** Frees the workers' memory when the user leaves. */
export function hide() {
  visit?.lab?.cancel();
  visit = null;
  judge.stop();
}
