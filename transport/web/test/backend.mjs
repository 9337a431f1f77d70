// Stand-ins for Usher on loopback, for the tests of the backend client.
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

/**
 * @typedef {{method: string, url: string, headers: object, body: any, response: import('node:http').ServerResponse}} Received
 * @typedef {{status: number, headers?: object, body?: any}} Answer
 * @typedef {{call: string, key?: string, headers?: object, body?: any}} Call
 */

/** A promise that never settles, as the answer of a server that is paused. */
export const never = () => new Promise(() => {});

/** @returns {Answer} an error response of Usher */
export const problem = (status, code, more = {}) => ({ status, body: { code, retryable: status === 503 || status === 429, outcome: 'not_applied', ...more } });

/** @param {Call} call @returns {Answer} */
export const granted = (call) => ({ status: 201, body: { holder_id: call.body?.holder_id } });

export const wish = (holder_id) => ({ event_id: 'hall:2030-05-01', seat_ids: ['A-1'], holder_id });

/** Makes n claims at once, of which the first two leave alone and the others in a batch. Each resolves to its hold or its error. */
export const burst = (usher, n, options = (_) => ({})) => Array.from({ length: n }, (_, i) => usher.reserve(wish(`h${i}`), options(i)).catch((error) => error));

/** @param {import('node:http').ServerResponse} response @param {Answer} answer */
export function respond(response, { status, headers, body }) {
  response.writeHead(status, { 'Content-Type': 'application/json', ...(typeof body !== 'string' && { 'Usher-Cluster': 'unnamed' }), ...headers }).end(typeof body === 'string' ? body : JSON.stringify(body));
}

/**
 * Starts a server for one test. The test may replace its functions at any time.
 *
 * @param {import('node:test').TestContext} t
 * @param {object} [behavior]
 * @param {(call: Call, request: Received) => Answer|Promise<Answer>} [behavior.answer]  for each call, alone or in a batch
 * @param {(request: Received) => unknown} [behavior.batch]  responds to a whole batch
 * @param {() => Answer|Promise<Answer>} [behavior.probe]
 */
export async function mock(t, behavior = {}) {
  const self = {
    /** All but the probes and greetings. @type {Received[]} */
    requests: [],
    /** @type {Call[]} */
    calls: [],
    probes: 0,
    connections: 0,
    base: '',
    answer: granted,
    probe: () => ({ status: 200, body: { items: [] } }),
    greeting: () => ({ status: 200, body: {} }),
    async batch(request) {
      respond(request.response, { status: 200, body: { answers: await Promise.all(self.answers(request)) } });
    },
    answers: (request) => request.body.calls.map(async ({ id, idempotency_key: key, ...call }) => ({ id, ...(await serve({ key, ...call }, request)) })),
    batches: () => self.requests.filter((request) => request.url.endsWith('/v1/batch')),
    /** Waits until a condition about the requests holds. */
    async until(condition) {
      while (!condition()) await once(server, 'received');
    },
    ...behavior,
  };
  const serve = (call, request) => {
    self.calls.push(call);
    return self.answer(call, request);
  };
  const handle = async (request) => {
    const { method, url, headers, body, response } = request;
    if (url.includes('consistency=linearizable')) {
      self.probes++;
      return respond(response, await self.probe());
    }
    if (url === '/v1/caller') return respond(response, await self.greeting());
    self.requests.push(request);
    if (url.endsWith('/v1/batch')) return self.batch(request);
    return respond(response, await serve({ call: `${method} ${url}`, key: headers['idempotency-key'], headers, body }, request));
  };
  const server = createServer(async (incoming, response) => {
    const { method, url, headers } = incoming;
    const body = await text(incoming).catch(() => '');
    handle({ method, url, headers, body: body ? JSON.parse(body) : undefined, response });
    server.emit('received');
  });
  server.on('connection', () => self.connections++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  self.base = `http://127.0.0.1:${server.address().port}`;
  return self;
}

/** Returns a URL that refuses connections. Its port is that of an outgoing connection, so no other process can listen there. */
export async function down(t) {
  const socket = connect({ host: '127.0.0.1', port: Number(new URL((await mock(t)).base).port), localAddress: '127.0.0.1' }).on('error', () => {});
  await once(socket, 'connect');
  t.after(() => socket.destroy());
  return `http://127.0.0.1:${socket.localPort}`;
}

/** Keeps connections to `localhost` from being made, until the returned function is called. */
export function slowLookups(t) {
  const { lookup } = dns;
  const { promise: released, resolve: release } = Promise.withResolvers();
  t.mock.method(dns, 'lookup', (_, ...rest) => released.then(() => lookup('127.0.0.1', ...rest)));
  return release;
}

/** Lets a test move the client's clock, which times its checks and how long it avoids batches. */
export function clock(t) {
  const now = performance.now.bind(performance);
  let ahead = 0;
  t.mock.method(performance, 'now', () => now() + ahead);
  return (ms) => { ahead += ms; };
}
