import { Buffer } from 'node:buffer';
import http from 'node:http';
import https from 'node:https';
import { pipeline } from 'node:stream';
import { urlToHttpOptions } from 'node:url';
import { createGunzip } from 'node:zlib';

/**
 * @typedef {object} Request
 * @property {string} method
 * @property {string} target  the path and query, below the server's URL
 * @property {Record<string, string>} headers  with names in lower case
 * @property {string|Uint8Array} [body]
 *
 * @typedef {object} Reply  a response whose body has not been read
 * @property {number} status
 * @property {(name: string) => string} header  takes a name in lower case; '' if the header is absent
 * @property {(take: (text: string) => void) => Promise<void>} read  passes on the body as it arrives, and rejects if it is truncated
 * @property {Response} [response]  only from `fetch`
 *
 * @typedef {object} Exchange  a request in progress
 * @property {Promise<Reply>} reply
 * @property {boolean} reached  false only if the server cannot have received the request
 * @property {() => void} abort
 *
 * @typedef {(request: Request) => Exchange} Transport  sends requests to one server. It follows no redirect, which would turn a POST into a GET
 */

/** Idle connections are closed before the 60 s at which most proxies close them, possibly under a new request. */
const POOL = { keepAlive: true, timeout: 50_000, maxFreeSockets: 1024 };

/** All clients share the connections, so that a client made for one buyer leaves none behind. Idle ones do not keep Node running. */
const AGENTS = { http: new http.Agent(POOL), https: new https.Agent(POOL) };

/**
 * Returns the global agent if the application sends its requests through a proxy, with NODE_USE_ENV_PROXY or an agent of its own.
 *
 * @param {http.Agent & {options?: {proxyEnv?: object}}} global
 * @param {http.Agent} own
 */
const agentOf = (global, own) => (global.options?.proxyEnv || global.constructor !== own.constructor ? global : own);

/**
 * Returns a transport over `node:http`, which needs a fraction of the CPU time of `fetch`.
 *
 * @param {string} base
 * @returns {Transport}
 */
export function nodeTransport(base) {
  const url = new URL(base);
  const { hostname, port, auth } = urlToHttpOptions(url);
  const prefix = url.pathname.replace(/\/$/, '');
  const [protocol, ownAgent] = url.protocol === 'https:' ? [https, AGENTS.https] : [http, AGENTS.http];
  return ({ method, target, headers: given, body }) => {
    /** @type {http.OutgoingHttpHeaders} */
    const headers = { 'user-agent': 'node', 'accept-encoding': 'gzip', ...given };
    if (body !== undefined) headers['content-length'] = Buffer.byteLength(body);
    const agent = agentOf(protocol.globalAgent, ownAgent);
    const request = protocol.request({ hostname, port, auth, agent, method, path: prefix + target, headers });
    /** @type {Exchange} */
    const exchange = {
      reply: new Promise((resolve, reject) => request.on('response', (response) => resolve(nodeReply(response))).on('error', reject)),
      reached: false,
      abort: () => request.destroy(),
    };
    request.on('socket', (socket) => {
      exchange.reached = !socket.connecting;
      if (socket.connecting) socket.once('connect', () => { exchange.reached = true; });
    });
    request.end(body);
    return exchange;
  };
}

/** @param {http.IncomingMessage} response @returns {Reply} */
function nodeReply(response) {
  const header = (/** @type {string} */ name) => String(response.headers[name] ?? '');
  return {
    status: response.statusCode ?? 0,
    header,
    read: (take) => new Promise((resolve, reject) => {
      const body = header('content-encoding') === 'gzip' ? pipeline(response, createGunzip(), () => {}) : response;
      body.setEncoding('utf8').on('data', take).on('end', resolve).on('error', reject);
    }),
  };
}

/**
 * @param {string} base
 * @param {typeof globalThis.fetch} fetch
 * @returns {Transport}
 */
export function fetchTransport(base, fetch) {
  return ({ method, target, headers, body }) => {
    const stop = new AbortController();
    const send = async () => fetch(base + target, { method, headers: new Headers(headers), body: /** @type {BodyInit} */ (body), signal: stop.signal, redirect: 'manual' });
    /** @type {Exchange} */
    const exchange = {
      reply: send().then(fetchReply, (error) => {
        exchange.reached = !failedToConnect(error?.cause);
        throw error;
      }),
      reached: true,
      abort: () => stop.abort(),
    };
    return exchange;
  };
}

/** @param {Response} response @returns {Reply} */
function fetchReply(response) {
  return {
    status: response.status,
    header: (name) => response.headers.get(name) ?? '',
    response,
    async read(take) {
      const decoder = new TextDecoder();
      for await (const bytes of /** @type {AsyncIterable<Uint8Array>|null} */ (response.body) ?? []) take(decoder.decode(bytes, { stream: true }));
    },
  };
}

/** A host with several addresses has an error for each. @param {any} cause  of an error of `fetch` @returns {boolean} */
function failedToConnect(cause) {
  if (cause instanceof AggregateError) return cause.errors.every(failedToConnect);
  return cause?.syscall === 'connect' || cause?.syscall === 'getaddrinfo' || cause?.code === 'UND_ERR_CONNECT_TIMEOUT';
}

/** Reads a whole body. @param {Reply} reply */
export async function textOf(reply) {
  let whole = '';
  await reply.read((text) => { whole += text; });
  return whole;
}
