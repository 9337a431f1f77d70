// What a web framework would do.
import { readFile } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';

const PAGE = fileURLToPath(new URL('../page', import.meta.url));

/** @type {Record<string, string>} */
const TYPES = { '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };

/** The longest body of a request, bytes. The webhook of a booking with 1,000 tickets fits. */
const LONGEST_BODY = 1 << 20;

/** Ends a request with a status of 4xx. */
export class Refusal extends Error {
  /** @param {number} status */
  constructor(status) {
    super(`refused with ${status}`);
    this.status = status;
  }
}

/** @param {import('node:http').IncomingMessage} request */
export async function readBody(request) {
  const chunks = [];
  let length = 0;
  for await (const chunk of request) {
    length += chunk.length;
    if (length <= LONGEST_BODY) chunks.push(chunk);
  }
  if (length > LONGEST_BODY) throw new Refusal(413);
  return Buffer.concat(chunks);
}

/** @param {import('./shop.js').Call} call @param {number} status @param {string} type @param {string|Buffer} body @param {Record<string, string>} [headers] */
export function send({ request, response }, status, type, body, headers) {
  const packed = body.length > 1024 && /\bgzip\b/.test(String(request.headers['accept-encoding']));
  response.writeHead(status, {
    'Content-Type': `${type}; charset=utf-8`, 'X-Content-Type-Options': 'nosniff', 'Cache-Control': 'no-store', Vary: 'Accept-Encoding',
    ...(packed && { 'Content-Encoding': 'gzip' }), ...headers,
  });
  response.end(packed ? gzipSync(body) : body);
}

/** @param {import('./shop.js').Call} call @param {string} address */
export function redirect({ response }, address) {
  response.writeHead(303, { Location: address }).end();
}

/** Sends a file from the page directory, or a script of the bundle. @param {import('./shop.js').Call} call */
export async function sendFile(call) {
  const { url: { pathname }, config: { bundle } } = call;
  const kind = extname(pathname);
  if (!/^\/[\w.-]+$/.test(pathname) || !TYPES[kind]) throw new Refusal(404);
  const content = await readFile(join(kind === '.js' && bundle ? bundle : PAGE, pathname)).catch(() => {
    throw new Refusal(404);
  });
  send(call, 200, TYPES[kind], content);
}

/** Markup that is not escaped again. */
export class Html extends String {}

/** A tag for templates that escapes their values, so that a buyer's name stays text. @param {TemplateStringsArray} parts @param {unknown[]} values */
export function html(parts, ...values) {
  return new Html(String.raw({ raw: parts }, ...values.map(markup)));
}

/** @param {unknown} value @returns {string} nothing for `undefined` and `false` */
function markup(value) {
  if (Array.isArray(value)) return value.map(markup).join('');
  if (value instanceof Html) return String(value);
  return value === undefined || value === false ? '' : String(value).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
}
