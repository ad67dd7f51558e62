/** The two ways in which a package asks for the course system's player: a synchronous request, and a hidden frame. */
import { markupOf, Player } from './moodle.mjs';

/** How long the server takes to send a player, and then the player to start its package. */
const PLAYER_MS = 300;
const PACKAGE_MS = 700;

/** The `XMLHttpRequest` of a package's frame. */
export const requestsOf = (owner) =>
  class {
    open(_method, address) {
      this.address = address;
    }

    send() {
      const { moodle, profile } = owner.player;
      if (owner.isClosing || moodle.outageOf(profile) === 'network') throw new Error('NetworkError');
      this.responseText = markupOf(moodle.get(profile, this.address));
    }
  };

/** An `iframe` element in a package's frame. */
export class HiddenFrame {
  contentWindow = { length: 0 };
  #owner;
  #startPackage;

  constructor(owner, startPackage) {
    this.#owner = owner;
    this.#startPackage = startPackage;
  }

  setAttribute(name, value) {
    this[name] = value;
  }

  navigate() {
    const { moodle, profile } = this.#owner.player;
    this.#owner.hiddenFrames.add(this);
    this.#after(PLAYER_MS, () => {
      const html = moodle.get(profile, this.src);
      this.onload?.();
      if (!html) return;
      this.player = new Player(moodle, profile, html, 'navigate');
      Object.assign(this.player, { parent: this.#owner.window, frameElement: this, usesBeacons: this.#owner.isHidden });
      this.contentWindow = { length: 1 };
      this.#after(PACKAGE_MS, () => this.#startPackage(this.player));
    });
  }

  remove() {
    this.#owner.hiddenFrames.delete(this);
  }

  #after(ms, work) {
    this.#owner.setTimeout(() => this.#owner.hiddenFrames.has(this) && work(), ms);
  }
}
