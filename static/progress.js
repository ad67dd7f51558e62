/** Reads the stored progress in lessons, which `web/logic/src/model/coursework/record` writes. */

/**
 * Whether the reader will see this card as a new visitor does.
 * @param {string} progress the stored progress in all lessons
 * @param {string} lesson
 * @param {string | null} card its name or number. Without one, a lesson opens where the reader has left it.
 */
export function isUntouched(progress, lesson, card) {
  const record = progress.split('\n').find((line) => line.startsWith(`${lesson} `));
  if (!record) return true;
  const [, format, , ...results] = record.split(' ');
  // Only a name can be looked up, and only in a record that has names.
  if (!card || /^\d+$/.test(card) || format !== 'v3') return false;
  return !results.some((result) => result.split(/[^\w-]/).includes(card));
}
