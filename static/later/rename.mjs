/** Renames a topic throughout the text of a lesson or a challenge. */

/** Fenced blocks that contain scenario text. */
const CODE_BLOCKS = new Set(['genesis', 'scene', 'focus', 'holds', 'scenario']);

/** The topics that a lesson declares. @param {string} text */
export const declared = (text) => [...text.matchAll(/^\s*topic +([\w.-]+)/gm)].map(([, name]) => name);

/** The topics that it declares or that its clients use. @param {string} text */
export function topics(text) {
  const used = [...text.matchAll(/^\s*(?:producer|consumer) .*?\btopics +([\w.,-]+)/gm)].flatMap(([, list]) => list.split(','));
  return [...new Set([...used, ...declared(text)])].filter(Boolean);
}

/**
 * Renames a topic in scenario text, `code` and {figures}, and its partitions everywhere. An ordinary word in prose ("two
 * orders") and a group with the same name stay as they are.
 * @param {string} text @param {string} from @param {string} to
 */
export function renameTopic(text, from, to) {
  const name = from.replaceAll('.', '\\.');
  const topic = new RegExp(`(?<![\\w.-]|\\bgroup +)${name}(?=(-\\d+)?(?![\\w-]|\\.\\w))`, 'g');
  const partition = new RegExp(`(?<![\\w.-])${name}(?=-\\d+(?![\\w-]))`, 'g');
  const replace = (/** @type {string} */ part, /** @type {RegExp} */ pattern) => part.replace(pattern, () => to);
  const inProse = (/** @type {string} */ line) =>
    line.split(/(`[^`]*`|\{[^}]*\})/).map((part, place) => replace(part, place % 2 ? topic : partition)).join('');
  let block = '';
  const lines = text.split('\n').map((line) => {
    if (line.startsWith('```')) {
      block = line.slice(3).trim();
      return line;
    }
    if (CODE_BLOCKS.has(block)) return replace(line, topic);
    // A goal's condition and solution are scenario text; its other lines are prose.
    const [, words, code] = (block === 'goal' && line.match(/^(solution: |reached: (?:.*? :: )?)(.*)$/s)) || ['', line, ''];
    return inProse(words) + replace(code, topic);
  });
  return lines.join('\n');
}

/** Renames a topic in scenario text, such as a challenge. @param {string} text @param {string} from @param {string} to */
export const renameInScenario = (text, from, to) => renameTopic(`\`\`\`scenario\n${text}`, from, to).replace(/^.*\n/, '');
