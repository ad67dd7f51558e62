// Writes an animated WebP. The browser encodes each frame, and this file adds the container.

// Qualities for the browser's encoder.
const LOSSLESS = 1;
const LOSSY = 0.7;
// A lossless frame that is larger than this is replaced with a lossy one.
const MAX_DIFFERENCE_BYTES = 20000;

const number = (value, length) => Array.from({ length }, (_, place) => (value >> (8 * place)) & 255);
const letters = (text) => [...text].map((letter) => letter.charCodeAt(0));
const chunk = (name, data) => [...letters(name), ...number(data.length, 4), ...data, ...(data.length % 2 ? [0] : [])];

// Encodes an area of the image as WebP in the browser and returns the image chunk.
function encode(image, { x, y, width, height }, quality) {
  const canvas = Object.assign(document.createElement('canvas'), { width, height });
  canvas.getContext('2d').putImageData(image, -x, -y);
  const bytes = Uint8Array.from(letters(atob(canvas.toDataURL('image/webp', quality).split(',')[1])));
  for (let at = 12; ; ) {
    const name = String.fromCharCode(...bytes.subarray(at, at + 4));
    const length = new DataView(bytes.buffer).getUint32(at + 4, true);
    if (name === 'VP8L' || name === 'VP8 ') return chunk(name, bytes.subarray(at + 8, at + 8 + length));
    at += 8 + length + (length % 2);
  }
}

const channelDistance = (a, b, shift) => Math.abs(((a >> shift) & 255) - ((b >> shift) & 255));

// The greatest difference between two pixels in any channel.
const distance = (a, b) => Math.max(channelDistance(a, b, 0), channelDistance(a, b, 8), channelDistance(a, b, 16));

function countColours(pixels) {
  const counts = new Map();
  let start = 0;
  for (let end = 1; end <= pixels.length; end += 1) {
    if (pixels[end] === pixels[start]) continue;
    counts.set(pixels[start], (counts.get(pixels[start]) ?? 0) + end - start);
    start = end;
  }
  return counts;
}

// Maps each colour to a similar, more frequent one, because a small palette compresses much better.
function reduceColours(pixels) {
  const palette = [];
  const nearest = new Map();
  for (const [colour, count] of [...countColours(pixels)].sort((a, b) => b[1] - a[1])) {
    const best = palette.reduce((a, b) => (distance(b, colour) < distance(a, colour) ? b : a), palette[0]);
    const isNew = best === undefined || distance(best, colour) > (count > 400 ? 2 : 26);
    if (isNew) palette.push(colour);
    nearest.set(colour, isNew ? colour : best);
  }
  return nearest;
}

class AnimatedWebp {
  // Each has its `area`, its encoded `data` and its `duration` in milliseconds.
  frames = [];

  constructor(width, height) {
    this.width = width;
    this.height = height;
    this.previous = new Uint32Array(width * height);
  }

  // Adds a frame with only the pixels that have changed by more than `tolerance`, if there are any.
  add(canvas, tolerance, duration) {
    const { width, height, previous } = this;
    const image = canvas.getContext('2d').getImageData(0, 0, width, height);
    const whole = new ImageData(image.data.slice(), width, height);
    const pixels = new Uint32Array(image.data.buffer);
    const nearest = reduceColours(pixels);
    const changed = { left: width, top: height, right: -1, bottom: -1 };
    for (let at = 0; at < pixels.length; at += 1) {
      if (previous[at] !== 0 && distance(pixels[at], previous[at]) <= tolerance) {
        pixels[at] = 0;
        continue;
      }
      previous[at] = pixels[at];
      pixels[at] = nearest.get(pixels[at]);
      changed.left = Math.min(changed.left, at % width);
      changed.right = Math.max(changed.right, at % width);
      changed.bottom = Math.floor(at / width);
      changed.top = Math.min(changed.top, changed.bottom);
    }
    if (changed.right < 0) return;
    // WebP stores a frame's position in steps of two pixels.
    const x = changed.left & ~1;
    const y = changed.top & ~1;
    const area = { x, y, width: changed.right + 1 - x, height: changed.bottom + 1 - y };
    // A moving token is smaller as a lossless difference, and a cross-fade as a lossy picture.
    const difference = encode(image, area, LOSSLESS);
    const data = difference.length > MAX_DIFFERENCE_BYTES ? encode(whole, area, LOSSY) : difference;
    this.frames.push({ area, data, duration });
  }

  // Shows the latest frame for longer.
  hold(millis) {
    this.frames.at(-1).duration += millis;
  }

  toBase64() {
    const ANIMATED = 2;
    const ALPHA = 16;
    const size = [...number(this.width - 1, 3), ...number(this.height - 1, 3)];
    const header = chunk('VP8X', [ANIMATED | ALPHA, 0, 0, 0, ...size]);
    const body = this.frames.flatMap(({ area, data, duration }) => {
      const fields = [area.x / 2, area.y / 2, area.width - 1, area.height - 1, duration];
      return chunk('ANMF', [...fields.flatMap((value) => number(value, 3)), 0, ...data]);
    });
    const bytes = chunk('RIFF', [...letters('WEBP'), ...header, ...chunk('ANIM', [255, 255, 255, 255, 0, 0]), ...body]);
    return btoa(bytes.map((byte) => String.fromCharCode(byte)).join(''));
  }
}
