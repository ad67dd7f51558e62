/**
 * Anna does homework in one tab of one device, with any of Moodle's attempt settings. After every event:
 *
 * - The page has started no attempt.
 * - Each attempt has the points that the page has shown in it, unless she left during an outage and has not been back.
 * - A page that says "saved" shows the gradebook's grade, as its own points or in its banner.
 */
import assert from 'node:assert/strict';
import { Frame, pointsOf } from './frame.mjs';
import { Moodle, Player, SCORE, SETTINGS } from './moodle.mjs';
import { Profile } from './profile.mjs';
import { Clock } from './realm.mjs';

/** Every combination of the settings. */
export const COMBINATIONS = Object.entries(SETTINGS).reduce(
  (all, [name, choices]) => all.flatMap((others) => choices.map((choice) => ({ ...others, [name]: choice }))),
  [{}],
);

export class StudentWithOneDevice {
  clock = new Clock();
  moodle = new Moodle();
  profile = new Profile(this.clock);
  /** The open package. */
  frame = null;
  /** The answers whose verdict the page has shown in a graded visit, by the attempt's number. */
  #given = new Map();
  /** The attempt whose latest points wait for the next visit. */
  #waiting = null;
  #count = 0;

  constructor(settings) {
    Object.assign(this.moodle.settings, settings);
    this.events.login();
  }

  async play(events) {
    for (const event of events.split(', ')) {
      await this.events[event.split(' ')[0]]();
      this.moodle.deliverBeacons();
      // A retry may take this long.
      await this.clock.advance(6000);
      this.#check();
    }
  }

  #check() {
    const { moodle, frame } = this;
    assert.equal(moodle.attemptsByPackage, 0, 'the page has started an attempt');
    for (const [number, answers] of this.#given) {
      const score = Math.round(moodle.attempts.anna[number - 1][SCORE] ?? 0);
      if (number !== this.#waiting) assert.equal(score, pointsOf(answers), 'an attempt lacks points');
    }
    if (frame?.state !== 'saved') return;
    const claimed = frame.banner === 'other-grade' ? frame.bannerScore : pointsOf(frame.answers);
    assert.equal(claimed, moodle.gradeOf('anna'), 'the page claims a grade that the gradebook lacks');
  }

  async #show(player) {
    this.frame = new Frame(player);
    await this.frame.start();
    assert(!this.frame.isStopped, 'the only tab asks for a reload');
    if (player.html.mode !== 'normal') return;
    const given = this.#given.get(player.html.number) ?? [];
    assert.equal(pointsOf(this.frame.answers), pointsOf(given), 'the page has forgotten points');
  }

  async #enter(asked) {
    this.events.exit();
    this.moodle.deliverBeacons();
    await this.clock.advance(10);
    if (!this.moodle.offersEntry('anna')) return;
    this.#waiting = null;
    await this.#show(new Player(this.moodle, this.profile, this.moodle.render(this.profile, asked), 'navigate'));
  }

  async #answer(kind, isTyping = false) {
    if (!this.frame) await this.#enter();
    const { frame } = this;
    if (!frame || ['ungraded', 'finished'].includes(frame.state)) return;
    const { number } = frame.player.html;
    const name = kind + this.#count++;
    frame.answer(name, isTyping);
    this.#given.set(number, [...(this.#given.get(number) ?? []), name]);
  }

  /** Answers without a connection. Returns whether the visit is graded. */
  async #answerOffline() {
    await this.events.wrong();
    await this.clock.advance(6000);
    if (this.frame?.state !== 'saved') return false;
    this.moodle.outage = 'network';
    await this.events.right();
    await this.clock.advance(1000);
    return true;
  }

  /** Replaces the package's frame, if it is open. */
  async #replaceFrame(playerAfter) {
    const { frame } = this;
    if (!frame || frame.state === 'finished' || frame.state === 'ungraded') return;
    await this.#show(playerAfter(frame));
  }

  events = {
    right: () => this.#answer('right'),
    wrong: () => this.#answer('wrong'),
    type: () => this.#answer('wrong', true),
    complete: () => this.#answer('last'),
    enter: () => this.#enter(),
    preview: () => this.#enter({ mode: 'browse' }),
    retake: () => this.#enter({ wantsNewAttempt: true }),
    exit: () => {
      this.frame?.close();
      this.frame = null;
    },
    reloadFrame: () =>
      this.#replaceFrame((frame) => {
        frame.close();
        this.moodle.deliverBeacons();
        return frame.player;
      }),
    /** The browser frees the tab's memory without any event, and later restores the player from its cache. */
    discard: () =>
      this.#replaceFrame((frame) => {
        this.profile.frames.delete(frame);
        return new Player(this.moodle, this.profile, frame.player.html, 'back_forward');
      }),
    read: () => this.clock.advance(240_000),
    lookUp: async () => {
      this.frame?.setHidden(true);
      await this.clock.advance(70_000);
      this.frame?.setHidden(false);
    },
    nap: async () => {
      this.profile.wakeTime = this.clock.now + 70_000;
      await this.clock.advance(70_000);
    },
    login: () => this.moodle.logIn(this.profile, 'anna'),
    loseConnection: async () => {
      await this.#answerOffline();
      this.moodle.outage = null;
    },
    leaveOffline: async () => {
      if (!(await this.#answerOffline())) return;
      assert.equal(this.frame.banner, this.moodle.offersEntry('anna') ? 'unsaved' : 'last-visit', 'wrong advice');
      this.#waiting = this.frame.player.html.number;
      this.events.exit();
      this.moodle.outage = null;
      if (this.moodle.offersEntry('anna')) await this.#enter();
    },
  };
}
