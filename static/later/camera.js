/** Copies the stage and its caption onto a canvas, one frame at a time. */
import { pageStyle, shownText, wrap, write } from './caption.js';
import { image } from './picture.js';

/** The caption's margin and minimum font size, in CSS pixels. */
const MARGIN = 16;
const SMALLEST = 6;

/** Video encoders need even sizes. @param {number} size */
const even = (size) => Math.round(size / 2) * 2;

/** @param {string} svg */
async function decode(svg) {
  const decoded = await image(svg);
  URL.revokeObjectURL(decoded.src);
  return decoded;
}

export class Camera {
  canvas = document.createElement('canvas');
  #pen = /** @type {CanvasRenderingContext2D} */ (this.canvas.getContext('2d'));
  /** The scene as it was last drawn. @type {{ markup: string, image: HTMLImageElement } | undefined} */
  #scene;
  /** A style rule for each colour class that scenes have used, in the current theme. @type {Map<string, string>} */
  #rules = new Map();
  #paper = '';
  #frame;

  /**
   * @param {{ width: number, height: number, scale: number, caption?: number }} frame the size of the stage and the height
   * of the caption below it in CSS pixels, and how many pixels each of them becomes
   */
  constructor({ width, height, scale, caption = width < 760 ? 230 : Math.max(140, width / 9) }) {
    this.#frame = { width, height, scale, caption };
    this.canvas.width = even(width * scale);
    this.canvas.height = even((height + caption) * scale);
  }

  /** Draws what the page shows now. */
  async shoot() {
    const style = pageStyle();
    if (style.paper !== this.#paper) {
      this.#rules.clear();
      this.#paper = style.paper;
    }
    const scene = document.querySelector('.stage .sc-svg[width]');
    const [box, text] = [scene?.getBoundingClientRect(), shownText()];
    const layer = scene && (await this.#sceneLayer(scene, style.family));

    const [pen, { width, height, scale }] = [this.#pen, this.#frame];
    pen.resetTransform();
    pen.fillStyle = style.paper;
    pen.fillRect(0, 0, this.canvas.width, this.canvas.height);
    pen.scale(scale, scale);
    if (layer && box?.width && box.height) {
      // The stage changes its size when a panel opens or Present starts.
      const fit = Math.min(width / box.width, height / box.height);
      const [wide, high] = [box.width * fit, box.height * fit];
      pen.drawImage(layer, (width - wide) / 2, (height - high) / 2, wide, high);
    }
    this.#caption(text, style);
  }

  /**
   * Draws the caption in the largest font size that fits.
   * @param {ReturnType<typeof shownText>} text @param {ReturnType<typeof pageStyle>} style
   */
  #caption(text, style) {
    const { width, height, caption } = this.#frame;
    const type = { width: width - 2 * MARGIN, size: Math.round(Math.max(18, width / 50)), family: style.family };
    let wrapped = wrap(this.#pen, text, type);
    while (wrapped.height > caption - MARGIN && type.size > SMALLEST) {
      type.size -= 1;
      wrapped = wrap(this.#pen, text, type);
    }
    write(this.#pen, wrapped.lines, { x: MARGIN, y: height + MARGIN / 2, ...style });
  }

  /**
   * A scene changes in every frame. Its colours are classes, so its markup only needs a rule for each class, which is much
   * faster than computing the style of each shape.
   * @param {Element} svg @param {string} family
   */
  async #sceneLayer(svg, family) {
    const copy = new XMLSerializer().serializeToString(svg);
    for (const [, name, kind] of copy.matchAll(/[" ](([fs])-[a-z\d-]+)(?=[" ])/g)) {
      const shape = !this.#rules.has(name) && svg.querySelector(`.${name}`);
      const property = kind === 'f' ? 'fill' : 'stroke';
      if (shape) this.#rules.set(name, `.${name}{${property}:${getComputedStyle(shape)[property]}}`);
    }
    const common = `svg{font-family:${family};font-variant-numeric:tabular-nums;stroke-linecap:round;stroke-linejoin:round}.sc-target{display:none}`;
    const markup = copy.replace(
      /<\/svg>$/,
      () => `<style>${common}${[...this.#rules.values()].join('')}</style></svg>`,
    );
    if (markup !== this.#scene?.markup) this.#scene = { markup, image: await decode(markup) };
    return this.#scene.image;
  }
}

/** For `kraftscopeLater`, which calls functions. @param {ConstructorParameters<typeof Camera>[0]} frame */
export const create = (frame) => new Camera(frame);
