/** What incidents and labs share: the element that `web/src/view/exercise.rs` provides, and its messages to the user. */
import { button, make } from './window.mjs';

/**
 * `given` is a name, an incident's seed or a lab's rule, a task's text, and whether the stage is covered. The messages
 * for `tell` are those of `ExerciseMsg::read`.
 * @typedef {{ host: HTMLElement, base: string, given: string[], tell: (kind: string, text?: string) => void }} Page
 */

/** Moves the focus, unless a dialog has it. @param {HTMLElement | null} element */
export function focusOn(element) {
  if (!document.activeElement?.closest('.veil, dialog')) element?.focus({ preventScroll: true });
}

/** Replaces the host's content, and moves the focus to it. @param {Page} page @param {HTMLElement} element @param {HTMLElement | null} [focus] */
export function present(page, element, focus = element.querySelector('h2')) {
  page.host.replaceChildren(element);
  focusOn(focus);
}

/** A message that is shown while the worker is busy. @param {string} textContent */
export const busyView = (textContent) => make('div', { className: 'oc-message is-busy', role: 'status', textContent });

/**
 * The message that the worker has failed, with ways to continue.
 * @param {string} prefix of the test ids @param {unknown} error @param {{ retry: () => void, leave: () => void }} actions
 * @param {import('./window.mjs').Say} say @param {...HTMLElement} more buttons
 */
export function failureView(prefix, error, { retry, leave }, say, ...more) {
  return make(
    'div',
    { className: 'oc-message', id: `${prefix}-error` },
    make('h2', { tabIndex: -1, textContent: say('oncall.failed') }),
    make('p', { className: 'note', textContent: error instanceof Error ? error.message : '' }),
    make('div', { className: 'row' }, button(`${prefix}-retry`, say('oncall.retry'), retry, 'primary'), ...more, button(`${prefix}-leave`, say('oncall.leave'), leave)),
  );
}

/**
 * An entry of a list. `result` selects its colour.
 * @param {string} id @param {{ number: number, title: string, note: string, result: string }} entry @param {() => void} open
 */
export function card(id, { number, title, note, result }, open) {
  const element = make(
    'button',
    { type: 'button', className: 'oc-card', id },
    make('span', { className: 'oc-number', ariaHidden: 'true', textContent: result === 'solved' ? '✓' : String(number) }),
    make('b', { textContent: title }),
    make('span', { className: 'note', textContent: note }),
  );
  element.dataset.result = result;
  element.addEventListener('click', open);
  return make('li', {}, element);
}

/**
 * The page of a list, with the introduction from the keys `PREFIX.title`, `PREFIX.what` and `PREFIX.step.STEP`.
 * @param {string} id @param {{ prefix: string, steps: string[], unknown: string }} texts `unknown` is the name in a link that matches no entry
 * @param {import('./window.mjs').Say} say @param {...HTMLElement} content
 */
export function listPage(id, { prefix, steps, unknown }, say, ...content) {
  const step = (/** @type {string} */ name) => make('li', {}, make('b', { textContent: say(`${prefix}.step.${name}`) }), make('p', { textContent: say(`${prefix}.step.${name}.what`) }));
  const element = make(
    'div',
    { className: 'oc-list', id },
    ...(unknown ? [make('p', { className: 'warning', role: 'alert', id: `${prefix}-unknown`, textContent: say(`${prefix}.unknown`, { name: unknown.slice(0, 40) }) })] : []),
    make('div', { className: 'group' }, make('h2', { tabIndex: -1, textContent: say(`${prefix}.title`) }), make('p', { className: 'oc-lead', textContent: say(`${prefix}.what`) })),
    make('ol', { className: 'oc-steps' }, ...steps.map(step)),
    ...content,
  );
  element.addEventListener('keydown', (event) => { if (!event.ctrlKey && !event.metaKey) event.stopPropagation(); });
  return element;
}
