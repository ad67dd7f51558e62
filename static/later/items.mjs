/** The items of homework: their titles, and the part of the form that adds, removes and reorders them. */
import { ask, button, lang, make } from './window.mjs';

/** @typedef {import('./window.mjs').Say} Say */
/** @typedef {{ item: string, title: string | null }} Entry an item such as `lesson 04-isr`; see `web/src/worker/homework.rs` */

const KINDS = ['lesson', 'challenge', 'lab', 'incident'];
/** The item that stands for a custom challenge, which cannot be combined with others. */
export const OWN = 'challenge ';

/** @param {string} item */
export const kindOf = (item) => item.split(' ')[0];
/** @param {string} item */
export const nameOf = (item) => item.split(' ')[1];

/** The title of an item, or else its name. @param {Entry} entry @param {Say} say */
export function titleOf({ item, title }, say) {
  const key = `lab.title.${nameOf(item)}`;
  return title || (kindOf(item) === 'lab' && say(key) !== key ? say(key) : nameOf(item));
}

/** The title of every built-in item, in the recommended order. @param {Say} say @returns {Promise<Map<string, string>>} */
export async function catalog(say) {
  /** @type {Entry[]} */
  const all = /** @type {any} */ (await ask({ Catalog: lang() })).Catalog;
  return new Map(all.map((entry) => [entry.item, titleOf(entry, say)]));
}

/** The chosen items in their order, above a checkbox for every built-in item. */
export class Picker {
  list = make('ol', { className: 'hw-chosen', id: 'set-items' });
  options = make('div', { className: 'hw-options', role: 'group' });
  /** @type {Map<string, HTMLInputElement>} */
  boxes = new Map();

  /** @param {Map<string, string>} titles @param {string[]} items @param {() => void} changed @param {Say} say */
  constructor(titles, items, changed, say) {
    Object.assign(this.options, { ariaLabel: say('task.set.items') });
    this.titles = titles;
    this.items = items;
    this.changed = changed;
    this.say = say;
    this.tabs = KINDS.map((kind) => button(`set-kind-${kind}`, say(`homework.kinds.${kind}`), () => this.showKind(kind)));
    this.catalog = make('div', { className: 'stack' }, make('div', { className: 'segments' }, ...this.tabs), this.options);
    this.element = make('div', { className: 'stack' }, make('span', { className: 'note', textContent: say('task.set.items') }), this.catalog, this.list);
    this.showKind(kindOf(items[0] ?? KINDS[0]));
  }

  /** @param {string} kind */
  showKind(kind) {
    this.tabs.forEach((tab, index) => { tab.ariaPressed = String(KINDS[index] === kind); });
    const items = [...this.titles.keys()].filter((item) => kindOf(item) === kind && item !== OWN);
    this.boxes = new Map(items.map((item) => [item, make('input', { type: 'checkbox', id: `set-${kind}-${nameOf(item)}` })]));
    this.options.replaceChildren(...[...this.boxes].map(([item, box]) => {
      box.addEventListener('change', () => this.set(box.checked ? [...this.items, item] : this.items.filter((other) => other !== item)));
      return make('label', {}, box, make('span', { className: 'note', textContent: String(parseInt(nameOf(item), 10) || '') }), this.titles.get(item) ?? '');
    }));
    this.options.scrollTop = 0;
    this.draw();
  }

  /** @param {string[]} items */
  set(items) {
    this.items = items;
    this.draw();
    this.changed();
  }

  draw() {
    for (const [item, box] of this.boxes) box.checked = this.items.includes(item);
    this.catalog.hidden = this.items.includes(OWN);
    this.list.replaceChildren(...this.items.map((item, index) => this.row(item, index)));
  }

  /** @param {string} item @param {number} index */
  row(item, index) {
    const title = this.titles.get(item) ?? nameOf(item);
    /** Moves the item to the place `to`, or removes it, and keeps the focus nearby. @param {string} name @param {string} sign @param {number | null} to */
    const action = (name, sign, to) => {
      const element = button(`set-${name}`, sign, () => {
        const others = this.items.filter((other) => other !== item);
        this.set(to === null ? others : [...others.slice(0, to), item, ...others.slice(to)]);
        const buttons = [...this.list.children[Math.min(to ?? index, this.items.length - 1)]?.querySelectorAll('button') ?? []].filter((each) => !each.disabled);
        (buttons.find((each) => each.dataset.testid === `set-${name}`) ?? buttons[0] ?? this.tabs[0]).focus();
      }, 'quiet icon');
      const label = this.say(`task.set.item.${name}`, { title });
      return Object.assign(element, { ariaLabel: label, title: label, disabled: to === -1 || to === this.items.length });
    };
    const label = make('span', {}, make('span', { className: 'note', textContent: `${index + 1}. ${this.say(`homework.kind.${kindOf(item)}`)}` }), ' ', make('b', { textContent: title }));
    return make('li', { id: 'set-item' }, label, action('up', '↑', index - 1), action('down', '↓', index + 1), action('remove', '×', null));
  }
}
