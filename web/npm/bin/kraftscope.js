#!/usr/bin/env node
/** Serves the page on localhost only and opens it in a browser, optionally with a scenario. */
import { spawn } from 'node:child_process';
import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { deflateRawSync } from 'node:zlib';

const USAGE = `usage: kraftscope [--port N] [--no-browser] [FILE | LINK]

  FILE          a scenario, a saved run or a challenge
  LINK          a link created with the page's Share button
  --port N      the port on 127.0.0.1; if it is in use, the next free port is tried
  --no-browser  print the URL without opening a browser`;

const FOLDER = fileURLToPath(new URL('../page/', import.meta.url));
/** How many ports to try after the requested one. */
const MORE_PORTS = 50;
/** @type {Record<string, string>} */
const KINDS = {
  '.css': 'text/css', '.html': 'text/html', '.js': 'text/javascript', '.json': 'application/json', '.md': 'text/markdown',
  '.png': 'image/png', '.svg': 'image/svg+xml', '.txt': 'text/plain', '.wasm': 'application/wasm',
  '.webmanifest': 'application/manifest+json',
};

/** @param {string} message @returns {never} */
function fail(message) {
  console.error(`kraftscope: ${message}`);
  process.exit(1);
}

/** The URL fragment that opens this scenario file or link. @param {string} what */
function fragment(what) {
  if (!existsSync(what) && what.includes('#')) return what.slice(what.indexOf('#') + 1);
  if (what.includes('://')) fail(`${what}: this link contains no run; copy the whole link, including the part after '#'`);
  try {
    return `run=${deflateRawSync(readFileSync(what)).toString('base64url')}`;
  } catch (error) {
    return fail(error instanceof Error ? error.message : String(error));
  }
}

function options() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        port: { type: 'string', default: '8097' },
        'no-browser': { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
  } catch (error) {
    return fail(`${error instanceof Error ? error.message : error}\n${USAGE}`);
  }
}

/**
 * Opens the user's browser. A share link may exceed the system's length limit, so `url` is a short local redirect.
 * @param {string} url
 */
function openBrowser(url) {
  const { platform, env } = process;
  const hasScreen = env.DISPLAY ?? env.WAYLAND_DISPLAY;
  if (platform === 'linux' && !hasScreen) return console.error('kraftscope: could not open a browser; open the URL above manually');
  const [program, ...words] = platform === 'darwin' ? ['open'] : platform === 'win32' ? ['cmd', '/c', 'start', '""'] : ['xdg-open'];
  const browser = spawn(program, [...words, url], { stdio: 'ignore', detached: true });
  browser.on('error', () => console.error('kraftscope: could not open a browser; open the URL above manually'));
  browser.unref();
}

/** The file served at this path, if any. @param {string} pathname */
function fileAt(pathname) {
  try {
    const file = join(FOLDER, decodeURIComponent(pathname === '/' ? 'index.html' : pathname));
    return file.startsWith(FOLDER) && statSync(file).isFile() ? file : null;
  } catch {
    return null;
  }
}

const { values, positionals } = options();
if (values.help) {
  console.log(USAGE);
  process.exit(0);
}
if (positionals.length > 1) fail(`expected one file or link, got ${positionals.length}\n${USAGE}`);
const first = Number(values.port);
if (!Number.isInteger(first) || first < 0 || first > 65535) fail(`--port ${values.port}: expected a number from 0 to 65535`);
const place = positionals.length ? `/#${fragment(positionals[0])}` : '';

const server = createServer((request, response) => {
  const { pathname } = new URL(request.url ?? '/', 'http://localhost');
  if (place && pathname === '/run') {
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' });
    // A link may contain anything, and `<` would end the script.
    return response.end(`<!doctype html><script>location.replace(${JSON.stringify(place).replaceAll('<', '\\u003c')})</script>`);
  }
  const file = fileAt(pathname);
  if (!file) {
    response.writeHead(404, { 'content-type': 'text/plain' });
    return response.end('no such file\n');
  }
  response.writeHead(200, { 'content-type': KINDS[extname(file)] ?? 'application/octet-stream', 'cache-control': 'no-cache' });
  createReadStream(file).pipe(response);
});

let port = first;
server.on('error', (error) => {
  const isTaken = /** @type {NodeJS.ErrnoException} */ (error).code === 'EADDRINUSE';
  if (!isTaken || port >= Math.min(first + MORE_PORTS, 65535)) fail(error.message);
  port += 1;
  server.listen(port, '127.0.0.1');
});
server.on('listening', () => {
  const address = /** @type {import('node:net').AddressInfo} */ (server.address());
  const url = `http://127.0.0.1:${address.port}/${place && 'run'}`;
  console.log(`kraftscope: ${url}   (Ctrl-C stops)`);
  if (!values['no-browser']) openBrowser(url);
});
server.listen(port, '127.0.0.1');
