/** Moodle's grade for the activity. Its settings may count other attempts, or only completion. */
import { SCORE, SCORE_TOLERANCE, STATUS } from './copy.js';

export class Gradebook {
  /** The grade, if it is known to differ from this attempt's score. @type {number | null} */
  otherGrade = null;
  /** The attempt's score and status at the latest request. */
  #result = '';

  /** Reads the grade, once for each result. @param {import('./moodle.js').Moodle} moodle @param {import('./copy.js').Copy} copy It has no unsent work. */
  async update(moodle, copy) {
    const { score } = copy;
    const result = `${copy.get(SCORE)} ${copy.get(STATUS)}`;
    if (result === this.#result) return;
    this.#result = result;
    const grade = await moodle.readGrade();
    if (result !== this.#result) return;
    // Moodle rounds an average, even of one attempt.
    const isSame = grade === null || Math.abs(grade - score) < SCORE_TOLERANCE || grade === Math.round(score);
    this.otherGrade = isSame ? null : grade;
  }
}
