/**
 * Anna does homework in two browsers with two tabs each, and on a phone. After every event:
 *
 * - The server has lost no answer, and the grade has not gone down.
 * - A tab that says "saved" has no answer that the server lacks.
 * - A page that was just opened has all of its browser's unconfirmed answers, even if it asks for a reload.
 *
 * She uses the phone while the browser sleeps, is hidden, idle or disconnected, and then continues in the same tabs. The
 * events `nap`, `lookUp`, `read` and `listen` are breaks without the phone.
 *
 * SCORM cannot protect two browsers that write without such a break. So Anna closes tabs with unsaved work before she
 * changes browsers, and gives no answer in a tab that stayed open meanwhile. Everything else can happen to such a tab.
 */
import assert from 'node:assert/strict';
import { answersIn, Frame, pointsOf } from './frame.mjs';
import { DATA, Moodle, Player, SCORE } from './moodle.mjs';
import { Profile } from './profile.mjs';
import { Clock } from './realm.mjs';

function assertHasAll(owner, answers, expected) {
  const known = new Set(answers);
  for (const answer of expected) assert(known.has(answer), `${owner} lacks ${answer}`);
}

export class Student {
  clock = new Clock();
  moodle = new Moodle();
  /** The first is in use. `given` has the answers whose verdict it has shown. */
  browsers = [0, 1].map(() => ({ profile: new Profile(this.clock), tabs: [{}, {}], given: [] }));
  #count = 0;
  #previous = { score: 0, answers: [] };

  /** The course system is `moodle` or `another system`. */
  constructor(system = 'moodle') {
    this.moodle.isDisguised = system !== 'moodle';
  }

  get browser() {
    return this.browsers[0];
  }

  get profile() {
    return this.browser.profile;
  }

  get stored() {
    const [attempt = {}] = this.moodle.attempts.anna;
    return { score: Math.round(attempt[SCORE] ?? 0), answers: answersIn(attempt[DATA]) };
  }

  /** Plays events such as `right 0, login, open 1`. The number is the tab, 0 by default. */
  async play(events) {
    for (const event of events.split(', ')) {
      const [name, tab = 0] = event.split(' ');
      await (this.events[name] ?? this.#plannedEvents[name])(this.browser.tabs[tab]);
      this.moodle.deliverBeacons();
      await this.clock.advance(100);
      this.#check();
    }
  }

  /** Checks that the course system has every answer whose verdict this browser has shown, with its points. */
  assertGraded() {
    const right = this.browser.given.filter((answer) => answer.startsWith('right'));
    assertHasAll('the page has shown more points; the server', this.stored.answers, right);
    assert.equal(this.stored.score, pointsOf(this.stored.answers), 'the grade does not match the work');
  }

  /** One more visit in each browser must deliver everything. */
  async finish() {
    await this.play('exit 0, exit 1, recover, open, exit, otherBrowser, exit 0, exit 1, open, exit');
    for (const { profile, given } of this.browsers) {
      assertHasAll('in the end, the server', this.stored.answers, given);
      assert.deepEqual(answersIn(profile.text), [], 'the browser keeps work that the server has');
    }
    assert.equal(this.stored.score, pointsOf(this.stored.answers), 'the grade does not match the work');
  }

  #check() {
    const { score, answers } = this.stored;
    assert(score >= this.#previous.score, `the grade fell from ${this.#previous.score} to ${score}`);
    assertHasAll('after a commit, the server', answers, this.#previous.answers);
    this.#previous = this.stored;
    for (const frame of this.profile.frames) {
      if (frame.state === 'saved') assertHasAll('the page says "saved", but the server', answers, frame.answers);
      if (frame.state === 'unsaved') assert.match(frame.banner, /^(unsaved|file-only|last-visit|sending)$/);
    }
  }

  #player(html = this.moodle.render(this.profile), type = 'navigate') {
    return new Player(this.moodle, this.profile, html, type);
  }

  async #show(tab, player) {
    tab.frame = new Frame(player);
    await tab.frame.start();
    assertHasAll('an opened page', [...tab.frame.answers, ...this.stored.answers], this.browser.given);
  }

  async #answer(tab, kind, isTyping = false) {
    if (!tab.frame || tab.frame.isStopped || tab.wasLeftOpen) await this.events.open(tab);
    const name = kind + this.#count++;
    if (tab.frame.answer(name, isTyping)) this.browser.given.push(name);
  }

  #leave(tab) {
    tab.frame?.close();
    Object.assign(tab, { history: tab.frame ?? tab.history, frame: null, wasLeftOpen: false });
  }

  /** Gives an answer on the phone, which has its own connection. */
  async #usePhone() {
    const { moodle } = this;
    const phone = Object.assign(new Profile(this.clock), { hasOwnConnection: true });
    moodle.deliverBeacons();
    moodle.logIn(phone, 'anna');
    const frame = new Frame(new Player(moodle, phone, moodle.render(phone), 'navigate'));
    await frame.start();
    frame.answer(`right${this.#count++}`);
    // The phone may first have to merge what the browser has just sent.
    await this.clock.advance(0);
    assert.equal(frame.state, 'saved');
    frame.close();
    this.#check();
  }

  /** No event announces the sleep or its end. The next event comes before any overdue timer. */
  async #sleep(meanwhile = () => {}) {
    this.profile.wakeTime = this.clock.now + 65_350;
    await this.clock.advance(65_000);
    await meanwhile();
  }

  async #hide(meanwhile = () => {}) {
    for (const frame of this.profile.frames) frame.setHidden(true);
    await this.clock.advance(65_000);
    await meanwhile();
    for (const frame of this.profile.frames) frame.setHidden(false);
  }

  /** Events that random sequences leave out, because they need Moodle or change what the server can have. */
  #plannedEvents = {
    phone: () => this.#usePhone(),
    essay: (tab) => this.#answer(tab, 'essay', true),
  };

  events = {
    right: (tab) => this.#answer(tab, 'right'),
    wrong: (tab) => this.#answer(tab, 'wrong'),
    type: (tab) => this.#answer(tab, 'wrong', true),
    /** The new page overtakes the closing beacon of the previous one. */
    open: async (tab) => {
      this.#leave(tab);
      if (!this.profile.login) this.events.login();
      await this.clock.advance(10);
      const player = this.#player();
      this.moodle.deliverBeacons();
      await this.#show(tab, player);
      assert(!tab.frame.isStopped || this.profile.frames.size > 1, 'the only tab is refused');
    },
    /** The other tab saves between the loading of the player and that of the package. */
    openSlowly: async (tab) => {
      this.#leave(tab);
      if (!this.profile.login) this.events.login();
      const player = this.#player();
      this.moodle.deliverBeacons();
      await this.clock.advance(10);
      await this.events.right(this.browser.tabs.find((other) => other !== tab));
      await this.#show(tab, player);
    },
    reloadFrame: async (tab) => {
      if (!tab.frame) return;
      tab.frame.close();
      this.moodle.deliverBeacons();
      await this.#show(tab, tab.frame.player);
    },
    exit: (tab) => this.#leave(tab),
    /** The player comes from the HTTP cache. */
    back: async (tab) => {
      if (!tab.frame && tab.history) await this.#show(tab, this.#player(tab.history.player.html, 'back_forward'));
    },
    backFromMemory: (tab) => {
      if (tab.frame) return;
      tab.frame = tab.history;
      tab.frame?.resume();
    },
    lookAway: ({ frame }) => {
      frame?.setHidden(true);
      frame?.setHidden(false);
    },
    freeze: ({ frame }) => frame && Object.assign(frame, { missesEvents: true }),
    wait: () => this.clock.advance(20_000),
    sleep: () => this.#sleep(() => this.#usePhone()),
    hide: () => this.#hide(() => this.#usePhone()),
    idle: async () => {
      await this.events.read();
      await this.#usePhone();
    },
    nap: () => this.#sleep(),
    lookUp: () => this.#hide(),
    read: () => this.clock.advance(185_000),
    /** A screen reader's browse mode sends no keys to the page. */
    listen: async ({ frame }) => {
      for (let line = 0; line < 19; line++) {
        await this.clock.advance(10_000);
        for (const type of ['focusin', 'scroll']) frame?.dispatch(type);
      }
    },
    /** The browser believes that it is offline, as some do with a VPN, or notices that it is not. */
    toggleVpn: () => {
      this.profile.isOnLine = !this.profile.isOnLine;
      for (const frame of this.profile.frames) frame.dispatch(this.profile.isOnLine ? 'online' : 'offline');
    },
    /** Long enough for a hidden player to load. */
    pause: () => this.clock.advance(2000),
    disconnect: async () => {
      for (const frame of this.profile.frames) frame.dispatch('offline');
      await this.#usePhone();
      for (const frame of this.profile.frames) frame.dispatch('online');
    },
    /** An answer is not saved, so Anna picks up the phone at once. */
    giveUp: async (tab) => {
      await this.play('networkFails');
      await this.events.open(tab);
      await this.events.right(tab);
      await this.#usePhone();
      this.events.recover();
    },
    closeDatabase: () => this.profile.breakConnections('closed'),
    loseDatabase: () => this.profile.breakConnections('lost'),
    serverFails: () => Object.assign(this.moodle, { outage: 'server' }),
    networkFails: () => Object.assign(this.moodle, { outage: 'network' }),
    recover: () => Object.assign(this.moodle, { outage: null }),
    expire: () => Object.assign(this.profile, { login: null }),
    login: () => this.moodle.logIn(this.profile, 'anna'),
    purgeCaches: () => this.profile.clearLocal(),
    /** This deletes the login too, and unsent work unless a running tab has it. */
    clearSiteData: () => {
      const running = [...this.profile.frames].filter((frame) => !frame.isStopped && !frame.missesEvents);
      const kept = [...this.stored.answers, ...running.flatMap((frame) => [...frame.answers])];
      this.browser.given = this.browser.given.filter((answer) => kept.includes(answer));
      this.events.expire();
      this.profile.database.clear();
      this.profile.clearLocal();
    },
    replacePackage: () => {
      this.moodle.revision += 1;
      this.moodle.title += 'b';
    },
    otherBrowser: () => {
      for (const tab of this.browser.tabs) {
        if (tab.frame?.state === 'saved') tab.wasLeftOpen = true;
        else this.#leave(tab);
      }
      this.browsers.reverse();
    },
    otherStudent: async () => {
      this.moodle.logIn(this.profile, 'ben');
      const frame = new Frame(this.#player());
      await frame.start();
      assert.equal(frame.answers.size, 0, "Ben got Anna's work");
      frame.close();
      this.events.expire();
    },
  };
}

/** A sequence that uses a random half of the kinds of events, so that rare combinations occur. */
export function randomEvents(
  seed,
  count,
  kinds = Object.keys(new Student().events),
  always = ['right', 'right', 'exit', 'recover'],
) {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  const random = (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  const names = [...always, ...kinds.filter(() => random(2))];
  return Array.from({ length: count }, () => `${names[random(names.length)]} ${random(2)}`).join(', ');
}
