/**
 * Exported pictures: the current scene or its sequence, as SVG or PNG.
 *
 * The scene is drawn again in a hidden element of the requested size, so the picture on the page does not change. The
 * page's theme is switched only within one task, so the browser never paints it.
 */
import { beatText, pageStyle, shownText, wrap, write } from './caption.js';
import { file, FONTS, shapes } from './drawing.js';
import { escaped, Pen } from './pen.js';
import { begin, save } from './save.js';

/**
 * What the page draws. `show` puts the current scene into an element, at the last frame of the current beat; with a `place`
 * it shows that card of the lesson (from 0) after that many of its beats. `paint` draws a frame, and
 * `end` removes the scene. `sequence` lays out the current episode, if there is one; it may need more room.
 * @typedef {{
 *   show: (host: Element, place?: [card: number, beats: number]) => boolean,
 *   paint: () => void,
 *   end: () => void,
 *   sequence: (width: number, height: number) => string | undefined,
 *   sequenceTitle: () => string | undefined,
 *   result?: Result,
 * }} Studio
 * @typedef {{ title: string, text: string, why: string, draw: (width: number, height: number) => string }} Result
 * @typedef {import('./save.js').Page & { studio: Studio, showsSequence: boolean, showsPrompt: boolean }} Page
 */

/**
 * `theme` is `light`, `dark`, `mono` for black and white, or anything else for the page's own. `size` includes the caption.
 * With `isElastic`, the file takes the size that the picture needs.
 * @typedef {{
 *   size: [number, number], theme: string, title: string, ground?: string, place?: [number, number],
 *   caption?: import('./caption.js').Paragraph[], isElastic?: boolean,
 * }} Request
 */

export const WHITE = 'rgb(255, 255, 255)';
/** The space around a caption, in CSS pixels. */
const MARGIN = 16;
/** Sizes in CSS pixels by option name. Any other option uses the size of the stage. */
const SIZES = /** @type {Record<string, [number, number]>} */ ({
  slide: [1280, 720],
  square: [900, 900],
  phone: [390, 600],
});
/** The maximum picture width that browsers support. */
const MAX_WIDTH_PX = 8192;

const frame = () =>
  new Promise((done) => {
    requestAnimationFrame(done);
  });

/** Runs `work` with the page temporarily switched to another theme. @template T @param {string} theme @param {() => T} work */
function coloured(theme, work) {
  const { dataset } = document.documentElement;
  const before = dataset.theme;
  if (['light', 'dark', 'mono'].includes(theme)) dataset.theme = theme === 'dark' ? 'dark' : 'light';
  try {
    return work();
  } finally {
    if (before === undefined) delete dataset.theme;
    else dataset.theme = before;
  }
}

/** @param {string} theme */
const paper = (theme) => (theme === 'mono' ? WHITE : pageStyle().paper);

/** The lines of a caption below a picture of this width, and the height that they need. @param {Request} request */
function layOutCaption({ size: [width], caption = [] }) {
  if (caption.length === 0) return { lines: [], height: 0 };
  const measure = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));
  const size = Math.round(Math.max(16, Math.min(26, width / 48)));
  const { lines, height } = wrap(measure, caption, { width: width - 2 * MARGIN, size, family: pageStyle().family });
  return { lines, height: Math.ceil(height + 1.5 * MARGIN) };
}

/** @param {Element} svg */
const sizeOf = (svg) => /** @type {[number, number]} */ (['width', 'height'].map((it) => Number(svg.getAttribute(it))));

/** A picture without the empty space above and below its shapes, in CSS pixels. @param {Element} picture */
function usedPart(picture) {
  const whole = picture.getBoundingClientRect();
  const parts = [...picture.querySelectorAll('g :is(rect, path, circle, text)')].filter(
    (it) => !it.closest('.sc-target'),
  );
  const boxes = parts.map((part) => part.getBoundingClientRect()).filter((box) => box.height > 0);
  const top = Math.max(whole.top, Math.min(...boxes.map((box) => box.top)) - MARGIN / 2);
  const bottom = Math.min(whole.bottom, Math.max(...boxes.map((box) => box.bottom)) + MARGIN / 2);
  // The page's styles can scale a picture.
  const scale = sizeOf(picture)[1] / whole.height;
  return { top: Math.floor((top - whole.top) * scale), height: Math.ceil((bottom - top) * scale) };
}

/** The part of a file above its caption. @param {Request} request @returns {[number, number]} */
function roomOf(request) {
  const [width, whole] = request.size;
  return [width, Math.max(whole - layOutCaption(request).height, Math.round(whole * 0.6))];
}

/**
 * The shapes of a picture. A file cannot scroll, so a picture that is too large is scaled down.
 * @param {Element} picture @param {[number, number]} size @param {boolean} isMono
 */
function fitted(picture, [width, height], isMono) {
  const [ownWidth, ownHeight] = sizeOf(picture);
  const scale = Math.min(width / ownWidth, height / ownHeight);
  const drawn = shapes(picture, isMono);
  if (scale >= 1) return drawn;
  const left = (width - scale * ownWidth) / 2;
  return `<g transform="translate(${left.toFixed(1)} 0) scale(${scale.toFixed(4)})">${drawn}</g>`;
}

/** An element in which a picture gets the page's styles. @param {[number, number]} size */
function hiddenHost([width, height]) {
  const host = document.createElement('div');
  host.inert = true;
  host.style.cssText = `position:fixed;left:-${width + 99}px;top:0;width:${width}px;height:${height}px;visibility:hidden`;
  document.body.append(host);
  return host;
}

/** The picture in this element, with its caption, as an SVG file. @param {Element} host @param {Request} request */
function standalone(host, request) {
  const { theme, title, ground } = request;
  const picture = host.querySelector('.sc-svg[width]');
  if (!picture) throw new Error(title);
  const size = request.isElastic ? sizeOf(picture) : roomOf(request);
  const [width] = size;
  const { top, height } = request.isElastic ? usedPart(picture) : { top: 0, height: size[1] };
  const caption = layOutCaption({ ...request, size });
  return coloured(theme, () => {
    // Switching the theme starts colour transitions.
    for (const animation of host.getAnimations({ subtree: true })) animation.finish();
    const pen = new Pen(FONTS, theme === 'mono');
    write(pen, caption.lines, { x: MARGIN, y: height + MARGIN / 2, ...pageStyle() });
    const about = { width, height: height + caption.height, title, ground: ground ?? paper(theme) };
    const drawn = fitted(picture, size, theme === 'mono');
    return file(about, [top ? `<g transform="translate(0 ${-top})">${drawn}</g>` : drawn, ...pen.shapes]);
  });
}

/** The current scene, or a moment of the open lesson, as an SVG. @param {Studio} studio @param {Request} request */
export async function stage(studio, request) {
  const host = hiddenHost(roomOf(request));
  try {
    if (!studio.show(host, request.place)) throw new Error(request.title);
    // A scene draws nothing until its element has been measured.
    for (let tries = 0; !host.querySelector('.sc-svg[width]') && tries < 60; tries += 1) {
      await frame();
      studio.paint();
    }
    return standalone(host, request);
  } finally {
    studio.end();
    host.remove();
  }
}

/** A sequence as an SVG. @param {string} markup from the scenes crate, which escapes all text @param {Request} request */
export function diagram(markup, request) {
  const host = hiddenHost(request.size);
  try {
    host.innerHTML = markup;
    return standalone(host, request);
  } finally {
    host.remove();
  }
}

/** The size of the stage on the page, plus room for this caption. @param {Request['caption']} caption @returns {[number, number]} */
function ownSize(caption) {
  const seen = document.querySelector('.stage')?.getBoundingClientRect();
  const size = /** @type {[number, number]} */ ([Math.round(seen?.width || 1280), Math.round(seen?.height || 720)]);
  return [size[0], size[1] + layOutCaption({ size, caption, theme: '', title: '' }).height];
}

/** The current episode, captioned with its title. @param {Page} page @param {Record<string, string>} chosen */
function sequence(page, { size, theme = '', ground, caption: wanted }) {
  const title = page.studio.sequenceTitle();
  if (!title) throw new Error(page.say('sequence.empty'));
  const caption = wanted === 'without' ? [] : [{ text: title, isMinor: false }];
  // Only a slide and a square have a shape to keep. On a phone, the page has a list instead of a diagram.
  const isElastic = size !== 'slide' && size !== 'square';
  const request = { size: SIZES[size] ?? SIZES.slide, theme, ground, title, caption, isElastic };
  return diagram(page.studio.sequence(...roomOf(request)) ?? '', request);
}

/** The form of a result, with every variant. @param {Result} result @param {Record<string, string>} chosen */
function resultSlide({ title, text, why, draw }, { size, theme = '', ground, caption: wanted }) {
  const verdict = [
    { text, isMinor: false },
    { text: why, isMinor: true },
  ];
  const caption = wanted === 'without' ? [] : verdict.filter((it) => it.text);
  const request = { size: SIZES[size] ?? SIZES.slide, theme, ground, title, caption };
  return diagram(draw(...roomOf(request)), request);
}

/** Renders the picture with the selected options. @param {Page} page @param {Record<string, string>} chosen */
export async function asked(page, chosen) {
  const { picture, size, theme = '', ground } = chosen;
  if (page.studio.result) return resultSlide(page.studio.result, chosen);
  if (picture ? picture === 'sequence' : page.showsSequence) return sequence(page, chosen);
  // A choice or a result takes the place of the beat's caption.
  const text = page.showsPrompt ? shownText : beatText;
  const caption = chosen.caption === 'without' ? [] : text();
  return stage(page.studio, { size: SIZES[size] ?? ownSize(caption), theme, ground, title: page.title, caption });
}

/** The rule that defines the bundled typeface. @type {string | undefined} */
let typeface;

/** Loads an SVG as an image, using the page's fonts. @param {string} svg */
export async function image(svg) {
  const own = getComputedStyle(document.documentElement).getPropertyValue('--font').replaceAll('"', "'");
  // An image cannot use the page's typeface unless it has a copy.
  typeface ??= [...document.styleSheets]
    .flatMap((sheet) => [...sheet.cssRules])
    .find((rule) => rule instanceof CSSFontFaceRule)?.cssText;
  const markup = svg
    .replaceAll(escaped(FONTS), escaped(own))
    .replace(/<\/svg>\s*$/, () => `<style>${typeface ?? ''}</style></svg>`);
  const element = new Image();
  element.src = URL.createObjectURL(new Blob([markup], { type: 'image/svg+xml' }));
  await element.decode();
  return element;
}

/**
 * Converts an SVG to a PNG of the given width.
 * @param {string} svg @param {number} width
 * @returns {Promise<Blob>}
 */
export async function pixels(svg, width) {
  const drawn = await image(svg);
  try {
    const canvas = document.createElement('canvas');
    canvas.width = width;
    canvas.height = Math.round((width * drawn.naturalHeight) / drawn.naturalWidth);
    canvas.getContext('2d')?.drawImage(drawn, 0, 0, canvas.width, canvas.height);
    return await new Promise((done, fail) => {
      canvas.toBlob((blob) => {
        if (blob) done(blob);
        else fail(new Error(`${canvas.width} × ${canvas.height}`));
      });
    });
  } finally {
    URL.revokeObjectURL(drawn.src);
  }
}

/** @param {Page} page */
export const svg = async (page) =>
  save('kraftscope.svg', new Blob([await asked(page, begin(page))], { type: 'image/svg+xml' }));

/** @param {Page} page */
export async function png(page) {
  const chosen = begin(page);
  return save(
    'kraftscope.png',
    await pixels(await asked(page, chosen), Math.min(Number(chosen.width) || 1920, MAX_WIDTH_PX)),
  );
}
