/**
 * Records canvas drawing calls as SVG shapes.
 *
 * The page draws its animations and time charts with the canvas API. This class implements only the calls that the
 * page uses; scrolling and resolution do not apply to an SVG.
 */

const ROUND = 2 * Math.PI;

/** Formats a number with at most two decimals. @param {number} value */
export const short = (value) => String(Math.round(value * 100) / 100);

/** Escapes text for use in elements and attributes. @param {string} text */
export const escaped = (text) =>
  text
    // biome-ignore lint/suspicious/noControlCharactersInRegex: XML does not allow these characters.
    .replace(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '')
    .replace(/[&<>"]/g, (letter) => `&#${letter.charCodeAt(0)};`);

/** Attributes of a tag; those without a value are left out. @param {Record<string, string | number | undefined>} all */
export const attributes = (all) =>
  Object.entries(all)
    .map(([name, value]) => {
      if (value === undefined || value === '') return '';
      return ` ${name}="${typeof value === 'number' ? short(value) : escaped(value)}"`;
    })
    .join('');

/** A colour in a portable format, and its opacity. @param {string} colour */
export function plain(colour) {
  const [red, green, blue, alpha = 1] = (colour.match(/[\d.]+/g) ?? []).map(Number);
  if (!colour.startsWith('rgb')) return { colour, alpha: 1 };
  const hex = [red, green, blue].map((part) => Math.round(part).toString(16).padStart(2, '0')).join('');
  return { colour: `#${hex}`, alpha };
}

/** A colour's lightness, from 0 to 1. @param {string} hex */
export function lightness(hex) {
  const [red, green, blue] = [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16));
  return (0.2126 * red + 0.7152 * green + 0.0722 * blue) / 255;
}

/** For each use of a colour, the lightness thresholds for white and for grey. */
const THRESHOLDS = { text: [0.85, 0.85], fill: [0.86, 0.6], stroke: [0.97, 0.72] };

/**
 * A colour of the light theme for a photocopier: tints become white, inks black, and tracks and rules one grey.
 * @param {string} hex @param {keyof typeof THRESHOLDS} use
 */
export function monochrome(hex, use) {
  if (!hex.startsWith('#')) return hex;
  const [white, grey] = THRESHOLDS[use].map((threshold) => lightness(hex) >= threshold);
  if (white) return '#ffffff';
  return grey ? '#bbbbbb' : '#000000';
}

export class Pen {
  globalAlpha = 1;
  lineWidth = 1;
  lineCap = 'butt';
  strokeStyle = '';
  fillStyle = '';
  font = '10px sans-serif';
  textAlign = 'left';
  /** The shapes so far. @type {string[]} */
  shapes = [];
  #way = '';
  #dash = '';
  #moved = '';
  /** Measures text. */
  #measure = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));

  /** @param {string} fonts names of fonts that other programs know @param {boolean} isMono draws in black and white */
  constructor(fonts, isMono = false) {
    this.fonts = fonts;
    this.isMono = isMono;
  }

  setTransform() {
    this.#moved = '';
  }
  clearRect() {}
  /** @param {number} x @param {number} y */
  translate(x, y) {
    this.#moved = x || y ? `translate(${short(x)} ${short(y)})` : '';
  }

  beginPath() {
    this.#way = '';
  }
  closePath() {
    this.#way += 'Z';
  }
  /** @param {number} x @param {number} y */
  moveTo(x, y) {
    this.#way += `M${short(x)} ${short(y)}`;
  }
  /** @param {number} x @param {number} y */
  lineTo(x, y) {
    this.#way += `${this.#way ? 'L' : 'M'}${short(x)} ${short(y)}`;
  }
  /** @param {number[]} dashes */
  setLineDash(dashes) {
    this.#dash = dashes.map(short).join(' ');
  }

  /** @param {number} x @param {number} y @param {number} radius @param {number} from @param {number} to */
  arc(x, y, radius, from, to) {
    const turn = to - from >= ROUND ? ROUND : (((to - from) % ROUND) + ROUND) % ROUND;
    const at = (/** @type {number} */ angle) =>
      `${short(x + radius * Math.cos(angle))} ${short(y + radius * Math.sin(angle))}`;
    this.#way += `${this.#way ? 'L' : 'M'}${at(from)}`;
    // An SVG arc cannot end at its starting point.
    for (const part of [0.5, 1]) {
      this.#way += `A${short(radius)} ${short(radius)} 0 0 1 ${at(from + turn * part)}`;
    }
    if (turn === ROUND) this.closePath();
  }

  /** @param {number} x @param {number} y @param {number} width @param {number} height @param {number} radius */
  roundRect(x, y, width, height, radius) {
    const r = Math.max(0, Math.min(radius, width / 2, height / 2));
    const corner = (/** @type {number} */ dx, /** @type {number} */ dy) =>
      `a${short(r)} ${short(r)} 0 0 1 ${short(dx)} ${short(dy)}`;
    this.#way +=
      `M${short(x + r)} ${short(y)}h${short(width - 2 * r)}${corner(r, r)}v${short(height - 2 * r)}${corner(-r, r)}` +
      `h${short(2 * r - width)}${corner(-r, -r)}v${short(2 * r - height)}${corner(r, -r)}Z`;
  }

  fill() {
    const { colour, alpha } = this.#colour(this.fillStyle, 'fill');
    this.#shape('path', { d: this.#way, fill: colour, opacity: this.#opacity(alpha) });
  }

  stroke() {
    const { colour, alpha } = this.#colour(this.strokeStyle, 'stroke');
    this.#shape('path', {
      d: this.#way,
      fill: 'none',
      stroke: colour,
      'stroke-width': this.lineWidth,
      'stroke-dasharray': this.#dash,
      'stroke-linecap': this.lineCap === 'butt' ? '' : this.lineCap,
      opacity: this.#opacity(alpha),
    });
  }

  /** @param {number} x @param {number} y @param {number} width @param {number} height */
  fillRect(x, y, width, height) {
    const { colour, alpha } = this.#colour(this.fillStyle, 'fill');
    this.#shape('rect', { x, y, width, height, fill: colour, opacity: this.#opacity(alpha) });
  }

  /** @param {string} text @param {number} x @param {number} y */
  fillText(text, x, y) {
    const { colour, alpha } = this.#colour(this.fillStyle, 'text');
    const [, weight = '400', size = '10'] = this.font.match(/(?:(\d+) )?([\d.]+)px/) ?? [];
    this.#measure.font = this.font;
    const anchor = { right: 'end', center: 'middle' }[this.textAlign] ?? '';
    this.shapes.push(
      `<text${attributes({
        x,
        y,
        fill: colour,
        opacity: this.#opacity(alpha),
        'font-family': this.fonts,
        'font-size': size,
        'font-weight': weight === '400' ? '' : weight,
        'text-anchor': anchor,
        textLength: this.#measure.measureText(text).width,
        lengthAdjust: 'spacingAndGlyphs',
        transform: this.#moved,
      })}>${escaped(text)}</text>`,
    );
  }

  /** @param {string} style @param {keyof typeof THRESHOLDS} use */
  #colour(style, use) {
    const { colour, alpha } = plain(style);
    return { colour: this.isMono ? monochrome(colour, use) : colour, alpha };
  }

  /** @param {number} alpha */
  #opacity(alpha) {
    const all = alpha * this.globalAlpha;
    return all < 1 ? all : '';
  }

  /** @param {string} name @param {Record<string, string | number>} all */
  #shape(name, all) {
    if (all.opacity !== 0 && all.d !== '')
      this.shapes.push(`<${name}${attributes({ ...all, transform: this.#moved })}/>`);
  }
}
