/** The loader's handling of early and repeated clicks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { guardSkip } from '../double-click.js';
import { isUntouched } from '../progress.js';

/** The buttons that receive these clicks, each of which is a test id and the click's number in its series. */
function pressed(clicks) {
  const page = new EventTarget();
  const ids = [];
  let id = '';
  page.closest = () => ({ getAttribute: () => id });
  guardSkip(page);
  page.addEventListener('click', () => ids.push(id));
  for (const [button, detail] of clicks) {
    id = button;
    page.dispatchEvent(new CustomEvent('click', { detail }));
  }
  return ids;
}

test('a double click on Skip does not press Next, and other quick clicks all count', () => {
  const skip = ['lesson-skip', 1];
  const next = (detail) => ['lesson-next', detail];
  assert.deepEqual(pressed([skip, next(2)]), ['lesson-skip']);
  assert.deepEqual(pressed([skip, next(1)]), ['lesson-skip', 'lesson-next']);
  assert.deepEqual(pressed([next(1), next(2)]), ['lesson-next', 'lesson-next']);
});

test('the early card is not shown for a question that may have been answered', () => {
  const progress = '01-partition v2 3 -,1\n03-leader-dies v3 fenced chose=successor:1 passed=start';
  assert.equal(isUntouched(progress, '03-leader-dies', 'successor'), false);
  assert.equal(isUntouched(progress, '03-leader-dies', '2'), false);
  assert.equal(isUntouched(progress, '03-leader-dies', null), false);
  assert.equal(isUntouched(progress, '01-partition', 'offsets'), false);
  assert.equal(isUntouched(progress, '03-leader-dies', 'fenced'), true);
  assert.equal(isUntouched(progress, '02-election', null), true);
});
