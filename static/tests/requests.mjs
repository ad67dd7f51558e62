/** The ways in which a package reaches the course system beside its API: requests, beacons and a hidden frame. */
import { Player } from './moodle.mjs';

/** How long the server takes to send a player, and then the player to start its package. */
const PLAYER_MS = 300;
const PACKAGE_MS = 700;

/** The `XMLHttpRequest` of a package's frame. */
export const requestsOf = (owner) =>
  class {
    open(_method, address) {
      this.address = address;
    }

    send(form) {
      const { moodle, profile } = owner.player;
      moodle.directRequests += 1;
      if (owner.isClosing || moodle.outageOf(profile) === 'network') throw new Error('NetworkError');
      this.status = moodle.outageOf(profile) ? 503 : 200;
      this.responseText = this.status === 200 ? moodle.respond(profile, this.address, form) : '';
    }
  };

/** Its `fetch`. */
export const fetchOf = (owner) => async (address) => {
  const { moodle, profile } = owner.player;
  if (moodle.outageOf(profile)) throw new Error('NetworkError');
  const text = address.includes('/mod/scorm/') ? moodle.respond(profile, address) : '';
  return { ok: true, redirected: !profile.login, text: async () => text };
};

/** Its `navigator.sendBeacon`. */
export const beaconsOf = (owner) => (address, form) => {
  const { moodle, profile } = owner.player;
  const { login } = profile;
  if (!moodle.outageOf(profile)) moodle.beacons.push(() => moodle.respond({ login }, address, form));
  return true;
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
