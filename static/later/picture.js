/**
 * Exported pictures: the current scene, or the messages over time, as SVG or PNG.
 *
 * The scene is drawn again in a hidden element of the requested size, so the picture on the page does not change. The
 * page's theme is switched only within one task, so the browser never paints it.
 */
import { beatText, pageStyle, wrap, write } from './caption.js';
import { file, FONTS, shapes } from './drawing.js';
import { escaped, Pen } from './pen.js';
import { begin, save } from './save.js';

/**
 * What the page draws. `show` puts the current scene into an element, at the last frame of the current beat; with a `place`
 * it shows that card of the lesson (from 0) after that many of its beats. `paint` draws a frame, and
 * `end` removes the scene. `figure` draws the messages over time.
 * @typedef {{
 *   show: (host: Element, place?: [card: number, beats: number]) => boolean,
 *   paint: () => void,
 *   end: () => void,
 *   figure: (pen: Pen, size: [number, number]) => void,
 * }} Studio
 * @typedef {import('./save.js').Page & { studio: Studio }} Page
 */

/**
 * `theme` is `light`, `dark`, `mono` for black and white, or anything else for the page's own. `size` includes the caption.
 * @typedef {{
 *   size: [number, number], theme: string, title: string, ground?: string, place?: [number, number],
 *   caption?: import('./caption.js').Paragraph[],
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

/**
 * The shapes of a scene. A file cannot scroll, so a scene that is too tall is scaled down.
 * @param {Element} scene @param {[number, number]} size @param {boolean} isMono
 */
function fitted(scene, [width, height], isMono) {
  const scale = height / Number(scene.getAttribute('height'));
  const drawn = shapes(scene, isMono);
  if (scale >= 1) return drawn;
  const left = (width - scale * Number(scene.getAttribute('width'))) / 2;
  return `<g transform="translate(${left.toFixed(1)} 0) scale(${scale.toFixed(4)})">${drawn}</g>`;
}

/** The current scene, or a moment of the open lesson, as an SVG. @param {Studio} studio @param {Request} request */
export async function stage(studio, request) {
  const {
    size: [width, whole],
    theme,
    title,
    ground,
    place,
  } = request;
  const caption = layOutCaption(request);
  const height = Math.max(whole - caption.height, Math.round(whole * 0.6));
  const host = document.createElement('div');
  host.inert = true;
  host.style.cssText = `position:fixed;left:-${width + 99}px;top:0;width:${width}px;height:${height}px;visibility:hidden`;
  document.body.append(host);
  try {
    if (!studio.show(host, place)) throw new Error(title);
    // A scene draws nothing until its element has been measured.
    for (let tries = 0; !host.querySelector('.sc-svg[width]') && tries < 60; tries += 1) {
      await frame();
      studio.paint();
    }
    const scene = host.querySelector('.sc-svg[width]');
    if (!scene) throw new Error(title);
    return coloured(theme, () => {
      // Switching the theme starts colour transitions.
      for (const animation of host.getAnimations({ subtree: true })) animation.finish();
      const pen = new Pen(FONTS, theme === 'mono');
      write(pen, caption.lines, { x: MARGIN, y: height + MARGIN / 2, ...pageStyle() });
      const about = { width, height: height + caption.height, title, ground: ground ?? paper(theme) };
      return file(about, [fitted(scene, [width, height], theme === 'mono'), ...pen.shapes]);
    });
  } finally {
    studio.end();
    host.remove();
  }
}

/** The messages over time. @param {Studio} studio @param {Request} request */
const figure = (studio, { size, theme, title }) =>
  coloured(theme, () => {
    const pen = new Pen(FONTS, theme === 'mono');
    studio.figure(pen, size);
    return file({ width: size[0], height: size[1], title, ground: paper(theme) }, pen.shapes);
  });

/** The size of the stage on the page, plus room for this caption. @param {Request['caption']} caption @returns {[number, number]} */
export function ownSize(caption) {
  const seen = document.querySelector('.stage')?.getBoundingClientRect();
  const size = /** @type {[number, number]} */ ([Math.round(seen?.width || 1280), Math.round(seen?.height || 720)]);
  return [size[0], size[1] + layOutCaption({ size, caption, theme: '', title: '' }).height];
}

/** Renders the picture with the selected options. @param {Page} page @param {Record<string, string>} chosen */
async function asked(page, { picture, size, theme = '', caption: wanted }) {
  const caption = wanted === 'without' || picture === 'messages' ? [] : beatText();
  const request = { size: SIZES[size] ?? ownSize(caption), theme, title: page.title, caption };
  return picture === 'messages' ? figure(page.studio, request) : stage(page.studio, request);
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
