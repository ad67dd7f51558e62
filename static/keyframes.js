/**
 * Shows frames that the build has drawn, for the first screen and the articles' figures. It fills numbers into finished
 * markup, and knows nothing about scenes; `picture/scenes/src/film/keyframes` describes the format.
 */

/** A `viewBox`, the markup of each item, and the CSS pixels per unit. @typedef {[string, string[], number?]} Frame */
/** The first and last sample of an item, its markup's number, and a channel for each hole. @typedef {[number, number, number, number[][]]} Track */
/**
 * The keyframes of one beat.
 * @typedef {object} Motion
 * @property {number} millis its length
 * @property {number} last the number of its last sample
 * @property {[number, string, number][]} views the sample from which each `viewBox` and scale apply
 * @property {Track[]} tracks
 */

/** The place of a number in a track's markup. */
const HOLE = '<>';

/** @param {number[]} channel pairs of a sample and a value in hundredths @param {number} sample */
function valueAt(channel, sample) {
  let at = 0;
  while (at + 2 < channel.length && channel[at + 2] <= sample) at += 2;
  const [from, value, to, next] = channel.slice(at, at + 4);
  const change = to === undefined ? 0 : ((next - value) * (sample - from)) / (to - from);
  return Math.round(value + change) / 100;
}

/**
 * The frame at this time of a motion. It rests at the end.
 * @param {Motion} motion
 * @param {string[]} items the markup of its tracks
 * @param {number} millis
 * @returns {Frame}
 */
export function frameAt(motion, items, millis) {
  const sample = Math.min(Math.max(millis / motion.millis, 0), 1) * motion.last;
  const [, box, scale] = motion.views.findLast(([from]) => from <= sample) ?? motion.views[0];
  const shown = motion.tracks.filter(([first, last]) => first <= sample && sample < last + 1);
  const markup = shown.map(([, , item, channels]) => {
    let hole = 0;
    return items[item].replaceAll(HOLE, () => String(valueAt(channels[hole++], sample)));
  });
  return [box, markup, scale];
}

/** The markup of each group that has been painted. @type {WeakMap<Element, string>} */
const painted = new WeakMap();

/** Shows a frame. An item that has not changed keeps its elements. @param {Element} svg @param {Frame} frame */
export function paint(svg, [box, items]) {
  svg.setAttribute('viewBox', box);
  const needed = new Set(items);
  for (const group of [...svg.children]) {
    if (!needed.has(painted.get(group) ?? '')) group.remove();
  }
  for (const [place, markup] of items.entries()) {
    const next = svg.children[place];
    if (next && painted.get(next) === markup) continue;
    const group = document.createElementNS(svg.namespaceURI, 'g');
    group.innerHTML = markup;
    painted.set(group, markup);
    svg.insertBefore(group, next ?? null);
  }
  while (svg.children.length > items.length) svg.lastElementChild?.remove();
}
