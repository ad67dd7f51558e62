/** The editor of a rule: a text field that completes names, shows the rule's value and underlines errors. */
import { make } from './window.mjs';

/** @typedef {import('./judge.mjs').Problem} Problem */
/**
 * @typedef {{ preview: (rule: string) => Promise<import('./judge.mjs').Result<string>>,
 *   complete: (text: string) => Promise<string[]>, changed: (rule: string) => void }} Services
 */

/** An error is shown only after this pause in typing, in milliseconds, because most unfinished rules have one. */
const ERROR_DELAY_MS = 600;

/** The identifier that ends at the caret, which may be empty. @param {HTMLTextAreaElement} field */
const wordAt = (field) => /[\w$]*$/.exec(field.value.slice(0, field.selectionEnd))?.[0] ?? '';

/** @template {HTMLElement} Made @param {Made} element @param {Record<string, string>} attributes */
function withAttributes(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  return element;
}

/** The names that could be typed next. The focus stays in the field. */
class Suggestions {
  /** @type {string[]} */
  words = [];
  chosen = 0;

  /** @param {HTMLTextAreaElement} field @param {string} label */
  constructor(field, label) {
    this.field = field;
    this.element = withAttributes(make('ul', { className: 'lab-suggestions', id: 'lab-suggestions', role: 'listbox', label, hidden: true }), { id: 'lab-suggestions' });
    this.element.addEventListener('mousedown', (event) => event.preventDefault());
  }

  /** Lists the words that continue the one at the caret. A word that is already complete needs no list. @param {string[]} words */
  show(words) {
    const typed = wordAt(this.field);
    this.words = words.includes(typed) ? [] : words.filter((word) => word.toLowerCase().startsWith(typed.toLowerCase()));
    this.element.hidden = this.words.length === 0;
    this.element.replaceChildren(...this.words.map((word, index) => {
      const option = make('li', { role: 'option' }, make('b', { textContent: word.slice(0, typed.length) }), word.slice(typed.length));
      option.addEventListener('click', () => this.accept(word));
      return withAttributes(option, { id: `lab-suggestion-${index}` });
    }));
    this.choose(0);
  }

  /** @param {number} index */
  choose(index) {
    const options = [...this.element.children];
    if (options.length === 0) return this.field.removeAttribute('aria-activedescendant');
    this.chosen = (index + options.length) % options.length;
    options.forEach((option, at) => { option.ariaSelected = String(at === this.chosen); });
    this.field.setAttribute('aria-activedescendant', options[this.chosen].id);
  }

  /** @param {string} word */
  accept(word) {
    const { field } = this;
    field.setSelectionRange(field.selectionEnd - wordAt(field).length, field.selectionEnd);
    // Unlike `setRangeText`, this can be undone.
    document.execCommand('insertText', false, word);
    this.show([]);
  }

  /** Handles a key while the list is open. Returns whether the key was used. @param {string} key */
  press(key) {
    if (this.words.length === 0) return false;
    if (key === 'ArrowDown' || key === 'ArrowUp') this.choose(this.chosen + (key === 'ArrowDown' ? 1 : -1));
    else if (key === 'Enter' || key === 'Tab') this.accept(this.words[this.chosen]);
    else if (key === 'Escape') this.show([]);
    else return false;
    return true;
  }
}

export class Editor {
  /** Counts edits and caret moves, so that outdated suggestions are ignored. */
  #version = 0;
  #timer = 0;

  /** @param {Services} services @param {import('./window.mjs').Say} say */
  constructor(services, say) {
    this.services = services;
    this.say = say;
    this.field = withAttributes(make('textarea', { id: 'lab-rule', rows: 2, spellcheck: false, autocapitalize: 'off', autocomplete: 'off' }), {
      id: 'lab-rule', autocorrect: 'off', 'aria-autocomplete': 'list', 'aria-controls': 'lab-suggestions', 'aria-describedby': 'lab-value lab-keys',
    });
    /** A transparent copy of the text behind the field. It has the underline, and gives the field its height. */
    this.mirror = make('div', { className: 'lab-mirror', ariaHidden: 'true' });
    this.status = withAttributes(make('p', { className: 'lab-value', id: 'lab-value', role: 'status' }), { id: 'lab-value' });
    this.suggestions = new Suggestions(this.field, say('lab.suggestions'));
    this.element = make(
      'div',
      { className: 'lab-editor' },
      make('label', { className: 'caps', htmlFor: 'lab-rule', textContent: say('lab.rule') }),
      make('div', { className: 'lab-field' }, make('div', { className: 'lab-text' }, this.mirror, this.field), this.suggestions.element),
      this.status,
      withAttributes(make('p', { hidden: true, textContent: say('lab.keys') }), { id: 'lab-keys' }),
    );
    this.field.addEventListener('input', (event) => this.#edited(event));
    this.field.addEventListener('keydown', (event) => this.#pressed(event));
    // On a phone, the value and the buttons below the field may be out of view.
    this.field.addEventListener('focus', () => this.field.scrollIntoView({ block: 'nearest' }));
    for (const type of ['blur', 'pointerdown']) this.field.addEventListener(type, () => this.#close());
  }

  get rule() {
    return this.field.value;
  }

  set rule(rule) {
    this.field.value = rule;
    this.#close();
    this.#evaluate(0);
  }

  /** Shows an error and puts the caret at its end. @param {Problem} problem */
  pointAt(problem) {
    this.#close();
    this.#mark(problem);
    this.field.focus();
    this.field.setSelectionRange(problem.to, problem.to);
  }

  /** @param {Event} event */
  #edited(event) {
    this.#version += 1;
    this.services.changed(this.rule);
    const isName = /[\w$.]$/.test(this.rule.slice(0, this.field.selectionEnd)) && !/^\d/.test(wordAt(this.field));
    if (isName && event instanceof InputEvent && event.inputType.startsWith('insert')) this.#suggest();
    else this.#close();
    this.#evaluate(ERROR_DELAY_MS);
  }

  /** @param {KeyboardEvent} event */
  #pressed(event) {
    if (event.isComposing) return;
    const isPlain = !(event.ctrlKey || event.metaKey || event.altKey || event.shiftKey);
    if (event.ctrlKey && event.key === ' ') this.#suggest();
    else if (!(isPlain && this.suggestions.press(event.key))) {
      if (/^(Arrow|Page|Home|End|Escape|Enter)/.test(event.key)) this.#close();
      return;
    }
    event.preventDefault();
  }

  #close() {
    this.#version += 1;
    this.suggestions.show([]);
  }

  async #suggest() {
    const version = this.#version;
    // A key that is pressed before the worker responds must not accept a word that no longer fits.
    this.suggestions.show(wordAt(this.field) ? this.suggestions.words : []);
    const words = await this.services.complete(this.rule.slice(0, this.field.selectionEnd)).catch(() => []);
    if (version === this.#version) this.suggestions.show(words);
  }

  /** Shows the rule's value, or after `delay` milliseconds its error. @param {number} delay */
  async #evaluate(delay) {
    const { rule } = this;
    clearTimeout(this.#timer);
    this.mirror.replaceChildren(`${rule}\n`);
    this.status.classList.add('is-stale');
    const result = await this.services.preview(rule).catch(() => null);
    if (!result || rule !== this.rule) return;
    clearTimeout(this.#timer);
    if ('Err' in result) this.#timer = setTimeout(() => this.#mark(result.Err), delay);
    else this.#report(false, make('span', { textContent: this.say('lab.value') }), ' ', make('code', { textContent: result.Ok }));
  }

  /** @param {Problem} problem */
  #mark({ from, to, message }) {
    const text = `${this.rule} `;
    // Something that is missing has no extent, so the next character is marked.
    const end = Math.max(to, from + 1);
    this.mirror.replaceChildren(text.slice(0, from), make('mark', { id: 'lab-mark', textContent: text.slice(from, end) }), `${text.slice(end)}\n`);
    this.#report(true, message);
  }

  /** @param {boolean} isError @param {...(Node | string)} content */
  #report(isError, ...content) {
    const before = this.status.textContent;
    const next = make('span', {}, ...content);
    this.field.ariaInvalid = String(isError);
    this.status.className = `lab-value${isError ? ' is-error' : ''}`;
    // A screen reader would repeat an unchanged value after every key.
    if (next.textContent !== before) this.status.replaceChildren(next);
  }
}
