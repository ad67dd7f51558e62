/** Homework in a course system. `student.mjs` has the events, and what must hold after each. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DATA, SCORE, STATUS } from './moodle.mjs';
import { randomEvents, Student } from './student.mjs';

const SEEDS = process.env.KRAFTSCOPE_FULL === 'true' ? 500 : 25;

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
  'a waking page does not send its unsent work': 'open, networkFails, right, sleep, recover, lookAway, wait',
  'an answer right after waking is not sent': 'right, sleep, right',
  'an exit right after waking sends nothing': 'right, type, sleep, exit',
  'Moodle finds nothing to commit on its own after sleep': 'right, type, sleep, wait',
  'a reload of the frame does not hide a sleep': 'right, sleep, reloadFrame, right',
  'a page that was hidden for long does not write': 'right, hide, right',
  'an idle page does not write': 'right, idle, right',
  'a page that was offline does not write': 'right, disconnect, right',
  'a failed commit is not repeated': 'right, giveUp, wait, lookAway, right, exit',
  'a closed database is opened again': 'open, closeDatabase, serverFails, right, exit, login',
  'an aborted transaction is repeated': 'open, loseDatabase, serverFails, right, exit, login',
};

/** Runs a test with a new student, whose work must all arrive in the end. */
function scenario(name, play) {
  test(name, async () => {
    const student = new Student();
    await play(student);
    await student.finish();
  });
}

for (const [name, events] of Object.entries(SEQUENCES)) scenario(name, (student) => student.play(events));

test('work and grade survive random sequences', async () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const events = randomEvents(seed, 40);
    const student = new Student();
    await assert.doesNotReject(
      student.play(events).then(() => student.finish()),
      `seed ${seed}: ${events}`,
    );
  }
});

scenario('a login in another tab does not stop an open page', async (student) => {
  await student.play('right, expire, right, login, wait');
  assert.equal(student.browser.tabs[0].frame.banner, 'unsaved');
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

scenario('after a break, the page asks for a reload and makes no writing call', async (student) => {
  await student.play('right, idle');
  const { frame } = student.browser.tabs[0];
  assert.equal(frame.banner, 'paused');
  const calls = [];
  for (const name of ['LMSSetValue', 'LMSCommit', 'LMSFinish']) frame.player.API[name] = () => calls.push(name);
  await student.play('right, type, lookAway, wait, exit');
  assert.deepEqual([frame.banner, calls], ['unsaved', []]);
});

scenario('only unsent work makes the browser ask before leaving', async (student) => {
  const prompts = [];
  for (const event of ['right', 'type', 'idle', 'wrong']) {
    await student.play(event);
    student.browser.tabs[0].frame.dispatch('beforeunload', { preventDefault: () => prompts.push(event) });
  }
  assert.deepEqual(prompts, ['wrong']);
});

scenario('an attempt that is deleted and then completed in an open tab has its grade', async (student) => {
  await student.play('right');
  student.moodle.attempts.anna = {};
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
  const attempt = student.moodle.attempts.anna;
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
    student.moodle.attempts.anna = { [STATUS]: 'incomplete', [SCORE]: '1', [DATA]: data };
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
