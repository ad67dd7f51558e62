/** Homework in a course system. `student.mjs` has the events, and what must hold after each. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DATA, SCORE, STATUS } from './moodle.mjs';
import { randomEvents, Student } from './student.mjs';

const SEEDS = process.env.KRAFTSCOPE_FULL === 'true' ? 500 : 25;

const SYSTEMS = ['moodle', 'another system'];

const SEQUENCES = {
  'unsent work survives a login': 'right, expire, right, exit, login',
  "unsent work survives another student's login": 'right, expire, right, exit, otherStudent',
  'unsent work survives purged caches': 'right, serverFails, right, exit, purgeCaches',
  'unsent work survives a new package': 'right, serverFails, right, exit, replacePackage',
  'an open tab stores its work again': 'serverFails, right, clearSiteData, exit, login',
  'Back does not lower the grade': 'right, open, exit, otherBrowser, right, exit, otherBrowser, back, right',
  'Back keeps unsent work for a fresh page':
    'open, serverFails, right, otherBrowser, recover, right, otherBrowser, back',
  'a page from memory does not commit': 'right, exit, otherBrowser, right, otherBrowser, backFromMemory, right',
  'a tab of the previous package stops': 'right 0, replacePackage, right 1, right 1, exit 1, right 0',
  'a frozen tab stops after purged caches': 'right 0, freeze 0, right 1, right 1, exit 1, purgeCaches, right 0',
  'the unsent work of a waking page overwrites nothing': 'open, networkFails, right, sleep, recover, lookAway, wait',
  'an answer right after waking overwrites nothing': 'right, sleep, right',
  'an exit right after waking sends nothing': 'right, type, sleep, exit',
  'Moodle finds nothing to commit on its own after sleep': 'right, type, sleep, wait',
  'a reload of the frame does not hide a sleep': 'right, sleep, reloadFrame, right',
  'a page that was hidden for long overwrites nothing': 'right, hide, right',
  'an idle page overwrites nothing': 'right, idle, right',
  'a page that was offline overwrites nothing': 'right, disconnect, right',
  'the repetition of a failed commit overwrites nothing': 'right, giveUp, wait, lookAway, right, exit',
  'a closed database is opened again': 'open, closeDatabase, serverFails, right, exit, login',
  'an aborted transaction is repeated': 'open, loseDatabase, serverFails, right, exit, login',
};

/** Runs a test with a new student, whose work must all arrive in the end. */
function scenario(name, play, system = 'moodle') {
  test(name, async () => {
    const student = new Student(system);
    await play(student);
    await student.finish();
  });
}

for (const system of SYSTEMS) {
  for (const [name, events] of Object.entries(SEQUENCES)) {
    scenario(`${name}, in ${system}`, (student) => student.play(events), system);
  }
}

/** Plays a sequence for each seed, and reports how many fail. */
async function sweep(system, kinds, play) {
  const failures = [];
  for (let seed = 0; seed < SEEDS; seed++) {
    const events = randomEvents(seed, 40, kinds);
    await play(new Student(system), events).catch((error) => failures.push(`seed ${seed}: ${events}\n${error.stack}`));
  }
  assert(failures.length === 0, `${failures.length} of ${SEEDS} sequences fail, first ${failures[0]}`);
}

/** What can happen to a student who has one device and a working connection, and stays logged in. */
const ONE_DEVICE = [
  ...['wrong', 'type', 'open', 'openSlowly', 'reloadFrame', 'back', 'backFromMemory', 'freeze', 'replacePackage'],
  ...['nap', 'lookUp', 'read', 'listen', 'lookAway', 'wait', 'toggleVpn', 'closeDatabase', 'loseDatabase'],
];

/** Checks the grade after every event. The student never acts on a banner, and accepts any prompt on leaving. */
async function isAlwaysGraded(student, events, afterAnswer = '') {
  for (const event of events.split(', ')) {
    await student.play(/^(right|openSlowly)/.test(event) ? event + afterAnswer : event);
    student.assertGraded();
  }
}

for (const system of SYSTEMS) {
  test(`work and grade survive random sequences in ${system}`, () =>
    sweep(system, undefined, (student, events) => student.play(events).then(() => student.finish())));

  // A hidden player takes a second to load. A new login or a break can waste one, and the next try waits two seconds.
  test(`with one device, ${system} has every point within six seconds, whatever the breaks and logins`, () =>
    sweep(system, [...ONE_DEVICE, 'login', 'purgeCaches'], (student, events) =>
      isAlwaysGraded(student, events, ', pause, pause, pause'),
    ));
}

test('with one device and one login, Moodle has every point as soon as the page shows it', () =>
  sweep('moodle', ONE_DEVICE, isAlwaysGraded));

scenario('after a login in another tab, an open page delivers its work by itself', async (student) => {
  await student.play('right, expire, right, wait');
  const { frame } = student.browser.tabs[0];
  assert.equal(frame.banner, 'unsaved');
  await student.play('login, wait');
  assert.deepEqual([frame.state, frame.banner, student.stored.score], ['saved', '', 2]);
});

scenario('work stays in a database that does not answer during one visit', async (student) => {
  await student.play('serverFails, right, exit, login, recover');
  const hidden = student.browser.given.splice(0);
  student.profile.databaseState = 'hangs';
  await student.play('right, exit');
  student.profile.databaseState = 'works';
  student.browser.given.push(...hidden);
});

scenario('local storage alone holds work during one login', async (student) => {
  student.profile.databaseState = 'blocked';
  await student.play('right, serverFails, right, purgeCaches, exit');
});

scenario('the database alone holds work', async (student) => {
  student.profile.isLocalFull = true;
  await student.play('right, serverFails, right, right, exit, login');
});

scenario('the grade arrives without any storage', async (student) => {
  Object.assign(student.profile, { isLocalFull: true, databaseState: 'blocked' });
  await student.play('right, right');
});

scenario('without a database, the page calls the file the only safe copy', async (student) => {
  student.profile.databaseState = 'blocked';
  await student.play('right, serverFails, right');
  const { frame } = student.browser.tabs[0];
  assert.equal(frame.banner, 'file-only');
  student.profile.databaseState = 'works';
  await student.play('right');
  assert.equal(frame.banner, 'unsaved');
  await student.play('exit, login');
});

scenario('a database that always opens late keeps the work, and returns it after a reload', async (student) => {
  student.profile.databaseState = 'slow';
  await student.play('serverFails, right, wait, exit, login, recover');
  const late = student.browser.given.splice(0);
  await student.play('open, wait');
  assert.equal(student.browser.tabs[0].frame.banner, 'stale');
  await student.play('open, wait');
  assert.deepEqual(student.stored.answers, late);
  assert.equal(student.browser.tabs[0].frame.state, 'saved');
  student.profile.databaseState = 'works';
});

scenario('short breaks never interrupt saving', async (student) => {
  await student.play('open');
  const { frame } = student.browser.tabs[0];
  for (let round = 0; round < 10; round++) {
    await student.play('type');
    frame.setHidden(true);
    await student.play('wait, wait');
    frame.setHidden(false);
    await student.play('wait, wait, wait, wait, wait, wait');
    assert.equal(frame.state, 'saved');
  }
});

scenario("only an answer, or typing after a break, loads Moodle's player", async (student) => {
  await student.play('open, read, lookUp, nap, lookAway');
  const { frame } = student.browser.tabs[0];
  assert.deepEqual([frame.state, frame.banner, student.moodle.requests], ['saved', '', 0]);
  await student.play('type, pause, type, pause, right, type, pause, right');
  assert.deepEqual([frame.state, student.stored.score, student.moodle.requests], ['saved', 2, 3]);
});

for (const kind of ['right', 'wrong', 'type']) {
  scenario(`in Moodle, "${kind}" overwrites nothing from a device that is in use at once`, (student) =>
    student.play(`right, phone, ${kind}, pause, phone, ${kind}, pause`),
  );
}

scenario('unsent work is kept until it is delivered', async (student) => {
  await student.play('right, serverFails, right, exit');
  student.clock.now += 400 * 24 * 3600 * 1000;
  await student.play('login');
});

scenario("Moodle stores work beyond SCORM's limit unless it is in standards mode", async (student) => {
  await student.play('right, essay, pause');
  assert.equal(student.browser.tabs[0].frame.warning, '');
});

for (const system of SYSTEMS) {
  test(`work beyond the limit stays in the browser across visits and logins, in ${system}`, async () => {
    const student = new Student(system);
    student.moodle.isStrict = true;
    await student.play('right, essay, exit, login, open, right, essay, pause, exit, login, open');
    const { frame } = student.browser.tabs[0];
    assert.deepEqual([frame.answers.size, frame.warning, student.stored.score], [4, 'overflow', 2]);
  });
}

test('without a database, the page asks before it loses work beyond the limit', async () => {
  const student = new Student();
  student.moodle.isStrict = true;
  student.profile.databaseState = 'blocked';
  await student.play('right, essay, pause');
  const { frame } = student.browser.tabs[0];
  let asks = false;
  frame.dispatch('beforeunload', { preventDefault: () => (asks = true) });
  assert.deepEqual([frame.banner, asks], ['file-only', true]);
});

test('an unfinished item is kept for its student and attempt only', async () => {
  const student = new Student();
  const storage = () => student.browser.tabs[0].frame.globals.kraftscopeStorage;
  const read = () => ['unfinished.a', 'session'].map((name) => storage().getItem(`kraftscope.${name}`));
  await student.play('open');
  for (const name of ['unfinished.a', 'session']) storage().setItem(`kraftscope.${name}`, 'run');
  await student.play('exit');
  student.moodle.logIn(student.profile, 'ben');
  await student.play('open');
  assert.deepEqual(read(), [null, null]);
  await student.play('exit, login, open');
  assert.deepEqual(read(), ['run', null]);
  student.moodle.settings.forceNewAttempt = 'always';
  await student.play('open');
  assert.deepEqual(read(), [null, null]);
});

scenario('text that is typed after a break arrives even if the student leaves at once', async (student) => {
  await student.play('right, lookUp, type, exit');
  assert.deepEqual(student.stored.answers, ['right0', 'wrong1']);
});

scenario('a browser that wrongly believes that it is offline completes the attempt', async (student) => {
  await student.play('toggleVpn, right');
  student.browser.tabs[0].frame.answer('last1');
  const attempt = student.moodle.attempts.anna[0];
  assert.deepEqual([attempt[SCORE], attempt[STATUS]], ['1', 'completed']);
});

for (const system of SYSTEMS) {
  const inSystem = (name, play) => scenario(`${name}, in ${system}`, play, system);

  inSystem("a waking page merges the phone's work, and never writes through its old player", async (student) => {
    await student.play('right, idle');
    const { frame } = student.browser.tabs[0];
    const calls = [];
    for (const name of ['LMSSetValue', 'LMSCommit', 'LMSFinish']) frame.player.API[name] = () => calls.push(name);
    await student.play('right, pause');
    assert.deepEqual([frame.state, frame.answers.size, student.stored.score], ['saved', 3, 3]);
    await student.play('type, lookAway, wait, exit');
    assert.deepEqual(calls, []);
  });

  inSystem('with one device, the visible player stays in use', async (student) => {
    await student.play('right, read, right, pause');
    const { frame } = student.browser.tabs[0];
    assert.deepEqual([frame.player.API.LMSGetValue(SCORE), frame.hiddenFrames.size], [2, 0]);
  });

  inSystem('a hidden player that loads across a sleep is not trusted', async (student) => {
    await student.play('right, idle, right');
    await student.clock.advance(400);
    await student.play('sleep, wait, right, pause');
    assert.equal(student.stored.score, 5);
  });

  inSystem('a short loss of the connection while a hidden player loads causes no warning', async (student) => {
    await student.play('right, idle, right, toggleVpn, toggleVpn, right');
    for (let step = 0; step < 30; step++) {
      await student.clock.advance(100);
      assert.equal(student.browser.tabs[0].frame.banner, '');
    }
    student.assertGraded();
  });

  inSystem('a player that cannot be loaded again costs no points', async (student) => {
    await student.play('right, read');
    student.moodle.isClosed = true;
    await student.play('right, wait');
    student.assertGraded();
    student.moodle.isClosed = false;
  });

  inSystem('while the server fails, the page keeps the work and sends it on request', async (student) => {
    await student.play('right, read, serverFails, right, wait');
    const { frame } = student.browser.tabs[0];
    assert.deepEqual([frame.banner, frame.answers.size, student.stored.score], ['unsaved', 2, 1]);
    await student.play('read');
    const count = () => student.moodle.requests + student.moodle.directRequests;
    const requests = count();
    await student.play('read');
    assert.equal(count(), requests, 'the page keeps asking while the student is away');
    frame.lms.send();
    // Moodle's answer is immediate.
    assert.equal(frame.banner, system === 'moodle' ? 'unsaved' : 'sending');
    await student.play('wait');
    assert.equal(frame.banner, 'unsaved');
    student.events.recover();
    frame.lms.send();
    await student.play('pause');
    assert.deepEqual([frame.state, frame.banner, student.stored.score], ['saved', '', 2]);
  });

  inSystem('work that exists only in memory arrives after an outage', async (student) => {
    Object.assign(student.profile, { isLocalFull: true, databaseState: 'blocked' });
    await student.play('right, networkFails, right, wait');
    assert.equal(student.browser.tabs[0].frame.banner, 'file-only');
    await student.play('recover, wait');
    student.assertGraded();
  });

  inSystem('a hidden player of another student gets no work', async (student) => {
    await student.play('open, read');
    student.moodle.logIn(student.profile, 'ben');
    await student.play('right, wait');
    assert.deepEqual(
      [student.browser.tabs[0].frame.banner, student.moodle.attempts.ben.flatMap(Object.keys)],
      ['unsaved', []],
    );
    await student.play('login');
  });
}

test('an attempt that another device has completed is left alone, and the page says so', async () => {
  const student = new Student();
  await student.play('right, read');
  const completed = { [STATUS]: 'completed', [SCORE]: '2', [DATA]: 'last8,right0,right9' };
  student.moodle.attempts.anna[0] = { ...completed };
  await student.play('right, pause, right, wait');
  assert.equal(student.browser.tabs[0].frame.banner, 'closed');
  await student.play('exit');
  assert.deepEqual(student.moodle.attempts.anna[0], completed);
});

test('a waking page leaves alone newer work that it cannot read', async () => {
  const student = new Student();
  await student.play('right, read');
  student.moodle.attempts.anna[0][DATA] = 'right0,damaged';
  await student.play('right, wait');
  assert.deepEqual([student.browser.tabs[0].frame.banner, student.stored.score], ['stale', 1]);
});

scenario(
  'only unsent work makes the browser ask before leaving',
  async (student) => {
    const prompts = [];
    for (const event of ['right', 'type', 'idle', 'wrong', 'pause']) {
      await student.play(event);
      student.browser.tabs[0].frame.dispatch('beforeunload', { preventDefault: () => prompts.push(event) });
    }
    assert.deepEqual(prompts, ['wrong']);
  },
  'another system',
);

scenario('an attempt that is deleted and then completed in an open tab has its grade', async (student) => {
  await student.play('right');
  student.moodle.attempts.anna[0] = {};
  student.browser.tabs[0].frame.answer('last1');
});

scenario('a server that fails between the two final commits leaves the attempt open', async (student) => {
  await student.play('right');
  const { frame } = student.browser.tabs[0];
  const { LMSCommit } = frame.player.API;
  frame.player.API.LMSCommit = () => {
    const result = LMSCommit();
    student.events.serverFails();
    return result;
  };
  frame.answer('last1');
  const attempt = student.moodle.attempts.anna[0];
  assert.deepEqual([frame.banner, student.stored.score, attempt[STATUS]], ['unsaved', 1, 'incomplete']);
  await student.play('recover, open');
  assert.deepEqual([attempt[SCORE], attempt[STATUS]], ['1', 'completed']);
});

/** A student who has no work, in a browser that has this student's storage. */
function withStorageOf({ profile, clock }) {
  const student = new Student();
  student.clock.now = clock.now;
  student.profile.database = profile.database;
  return student;
}

test('unsent work enters neither another activity nor a new attempt', async () => {
  const first = new Student();
  await first.play('right, serverFails, right, exit');
  for (const activity of [18, 17]) {
    assert.match(JSON.stringify([...first.profile.database]), /right1/);
    const next = withStorageOf(first);
    next.moodle.activity = activity;
    await next.play('open');
    assert.deepEqual(next.stored, { score: 0, answers: [] });
  }
});

/** Release 0.1.0 left this entry after `right, serverFails, right, exit`. */
const FORMAT_1 = [
  'kraftscope.course.96bcca83b55aa4bb.9b79229361c7113a',
  '{"format":1,"revision":0.006670124098134389,"time":1800000000310,"latest":"6c50e070c891ac50",' +
    '"confirmed":"b8d7a09cf86b620f","hasAttempt":true,"unsent":"right0,right1"}',
];

for (const [change, data] of [
  [{ revision: 1 }, 'right0'],
  [{ revision: 3 }, 'right0,wrong7'],
  [{ revision: 2, title: 'Week2' }, 'right0'],
]) {
  scenario(`a journal of format 1 is delivered by the package ${JSON.stringify(change)}`, async (student) => {
    await student.play('login, wait');
    student.moodle.attempts.anna[0] = { [STATUS]: 'incomplete', [SCORE]: '1', [DATA]: data };
    student.profile.local.set(...FORMAT_1);
    student.browser.given.push('right1');
    Object.assign(student.moodle, change);
    await student.play('serverFails, open, exit, login');
  });
}

scenario('an entry of a later release is left alone', async (student) => {
  await student.play('login');
  student.profile.local.set(FORMAT_1[0], '{"format":3,"time":0}');
  await student.play('right, exit');
  assert(student.profile.local.has(FORMAT_1[0]));
});
