/**
 * Counts the student's breaks: the times at which they may have worked on another device.
 *
 * A break is a time in which the page was hidden, asleep or without input, or in which the connection was lost. Every
 * question checks the wall clock first, because a computer can sleep and wake without any event.
 *
 * Left out: scrolling and changes of focus, which the page also causes itself. Reading with a screen reader therefore
 * counts as a break, which costs nothing but a check.
 */

/** How long the page may be hidden or asleep. */
const MAX_AWAY_MS = 60_000;
/** How long it may be visible without any input. */
const MAX_IDLE_MS = 180_000;
const HEARTBEAT_MS = 2000;
const INPUT_EVENTS = ['pointerdown', 'pointermove', 'click', 'wheel', 'keydown', 'input'];
/** A property of the API, which survives a reload of the package's frame. */
const RECORD = 'kraftscopeBreaks';

/** A clock that was set back says nothing about the age. @param {number} time @param {number} ms */
export const isOlder = (time, ms) => Math.abs(Date.now() - time) > ms;

export class Presence {
  /** Called at the first input after a break. */
  onReturn = () => {};
  /**
   * `visible` is when the page was last visible and awake, and `input` when it last had input. A break resets both.
   * @type {{ visible: number, input: number, breaks: number, isAway: boolean }}
   */
  #record;

  /** @param {import('./commit.js').Player['API']} api */
  constructor(api) {
    this.#record = Reflect.get(api, RECORD) ?? { visible: Date.now(), input: Date.now(), breaks: 0, isAway: false };
    Reflect.set(api, RECORD, this.#record);
    for (const type of INPUT_EVENTS) {
      addEventListener(type, () => this.#onInput(), { capture: true, passive: true });
    }
    addEventListener('offline', () => this.#beginBreak());
    this.#heartbeat();
  }

  /** A number that grows when a break begins, while it lasts, and when it ends. */
  get breaks() {
    this.#checkClock();
    return this.#record.breaks;
  }

  get isAway() {
    this.#checkClock();
    return this.#record.isAway;
  }

  #checkClock() {
    const { visible, input } = this.#record;
    if (isOlder(visible, MAX_AWAY_MS) || isOlder(input, MAX_IDLE_MS)) this.#beginBreak();
  }

  #beginBreak() {
    this.#record.breaks += 1;
    Object.assign(this.#record, { visible: Date.now(), input: Date.now(), isAway: true });
  }

  #onInput() {
    const wasAway = this.isAway;
    if (document.hidden) return;
    this.#record.input = Date.now();
    if (!wasAway) return;
    this.#record.breaks += 1;
    this.#record.isAway = false;
    this.onReturn();
  }

  #heartbeat() {
    this.#checkClock();
    if (!document.hidden) this.#record.visible = Date.now();
    setTimeout(() => this.#heartbeat(), HEARTBEAT_MS);
  }
}
