/** The page as a file in a Moodle course, whose local storage is erased at every login. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Profile } from './profile.mjs';
import { Clock, load } from './realm.mjs';

/** Opens the page, and returns its storage. */
async function open(profile) {
  const tab = { dispatch() {} };
  profile.frames.add(tab);
  const globals = {
    localStorage: profile.localStorage(tab),
    indexedDB: profile.indexedDB(tab),
    setTimeout: profile.clock.setTimeout,
    addEventListener() {},
  };
  const { start } = await load('later/mirror.js', globals);
  await Promise.all([start(), profile.clock.advance(6000)]);
  return globals.kraftscopeStorage;
}

test('progress survives a login, whether the page is open or not', async () => {
  const profile = new Profile(new Clock());
  profile.local.set('kraftscope.progress', 'from an earlier release');
  const storage = await open(profile);
  storage.setItem('kraftscope.homework.1', 'two points');
  storage.setItem('kraftscope.lesson', 'open');
  storage.removeItem('kraftscope.lesson');
  const read = (from) => ['progress', 'homework.1', 'lesson'].map((name) => from.getItem(`kraftscope.${name}`));
  const expected = ['from an earlier release', 'two points', null];
  profile.clearLocal();
  assert.deepEqual(read(storage), expected);
  await profile.clock.advance(100);
  profile.clearLocal();
  assert.deepEqual(read(await open(profile)), expected);
});

test('the page starts without a database', async () => {
  for (const databaseState of ['blocked', 'hangs']) {
    assert.equal(await open(Object.assign(new Profile(new Clock()), { databaseState })), undefined);
  }
});
