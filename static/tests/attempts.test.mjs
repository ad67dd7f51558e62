/** Homework with Moodle's attempt settings. `attempts.mjs` has the events, and what must hold after each. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { COMBINATIONS, StudentWithOneDevice } from './attempts.mjs';
import { DATA, SCORE, STATUS } from './moodle.mjs';
import { randomEvents } from './student.mjs';

const ROUNDS = process.env.KRAFTSCOPE_FULL === 'true' ? 10 : 1;

test('with one device, the gradebook has what the page shows, whatever the settings', async () => {
  const kinds = Object.keys(new StudentWithOneDevice().events);
  const count = ROUNDS * COMBINATIONS.length;
  const failures = [];
  for (let seed = 0; seed < count; seed++) {
    const settings = COMBINATIONS[seed % COMBINATIONS.length];
    const events = randomEvents(seed, 20, kinds, ['right', 'right', 'right']);
    await new StudentWithOneDevice(settings).play(events).catch((error) => {
      failures.push(`seed ${seed}, ${JSON.stringify(settings)}: ${events}\n${error.stack}`);
    });
  }
  assert(failures.length === 0, `${failures.length} of ${count} sequences fail, first ${failures[0]}`);
});

const FORCED = { forceNewAttempt: 'always', maxAttempts: 1, disablePreview: true };
const LOCKED = { maxAttempts: 1, lockAfterFinalAttempt: true };

for (const settings of [FORCED, LOCKED]) {
  for (const event of ['read', 'lookUp', 'nap', 'login', 'discard', 'reloadFrame', 'loseConnection']) {
    test(`${event} costs neither a point nor an attempt with ${JSON.stringify(settings)}`, async () => {
      const student = new StudentWithOneDevice(settings);
      await student.play(`right, ${event}, right, complete, exit`);
      const points = event === 'loseConnection' ? 3 : 2;
      assert.deepEqual([student.moodle.gradeOf('anna'), student.moodle.attempts.anna.length], [points, 1]);
    });
  }
}

test('an attempt that does not count shows the grade that does', async () => {
  const student = new StudentWithOneDevice(FORCED);
  await student.play('right, enter, right, right');
  assert.deepEqual([student.frame.banner, student.frame.bannerScore], ['other-grade', 1]);
});

for (const [disablePreview, banner] of [
  [false, 'closed'],
  [true, 'elsewhere'],
]) {
  test(`a waking laptop leaves the phone's completed attempt alone, and says "${banner}"`, async () => {
    const student = new StudentWithOneDevice({ forceNewAttempt: 'when completed', grading: 'average', disablePreview });
    await student.play('right, nap');
    const completed = { [STATUS]: 'completed', [SCORE]: '3', [DATA]: 'last7,right0,right8,right9' };
    student.moodle.attempts.anna[0] = { ...completed };
    student.frame.answer('right1');
    await student.clock.advance(60_000);
    assert.equal(student.frame.banner, banner);
    student.events.exit();
    student.moodle.deliverBeacons();
    assert.deepEqual(student.moodle.attempts.anna, [completed]);
  });
}

test("the page's reload button does not load Moodle's player", async () => {
  const student = new StudentWithOneDevice(FORCED);
  await student.play('right');
  const addresses = [];
  student.frame.onNavigate = (address) => addresses.push(new URL(address).pathname);
  student.frame.lms.reload();
  assert.deepEqual(addresses, ['/mod/scorm/loadSCO.php']);
});
