import { Queue, Usher } from '../static/usher.js';
import { Socket, random } from './encode.mjs';

/** The server's clock is this far ahead of the device's, in milliseconds. */
const SKEW = 7_200_000;

export const json = (body, status = 200, headers = {}) => new Response(JSON.stringify(body), { status, headers: { 'Usher-Cluster': 'unnamed', ...headers } });
export const overloaded = (seconds) => json({ code: 'overloaded', retryable: true }, 503, { 'Retry-After': String(seconds) });

/** A server with a line of 100,000 people, in simulated time. Tests change its fields, and replace its `routes`. */
export class OnSale {
  /** The first place that still waits. */
  front = 1;
  drawn = 50_000;
  opensAt = 0;
  ticket = 'tick_1';
  /** Overrides fields of the document. */
  fields = {};
  /** More fields of the place. */
  own = {};
  requests = [];
  routes = { progress: () => json(this.document()), place: () => json(this.place()), join: () => json(this.place()), live: () => json({}, 426) };

  constructor(t) {
    this.t = t;
    Socket.all = [];
    t.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: 1e12 });
    t.mock.method(Math, 'random', random(1));
  }

  get now() {
    return Date.now() + SKEW;
  }

  #shared() {
    const before = this.now < this.opensAt;
    return { phase: before ? 'before' : 'line', opens_at: new Date(this.opensAt).toISOString(), rate_per_minute: 600, server_time: new Date(this.now).toISOString() };
  }

  document() {
    const in_lobby = this.now < this.opensAt ? 100_000 : 0;
    const waiting = 100_001 - this.front - in_lobby;
    return {
      ...this.#shared(), epoch: 'a', version: this.front, in_lobby, waiting, clock: 0, first_use_seconds: 120, poll_seconds: 30, spread_seconds: 60, near: 600,
      pace: { per_second: 10, free: 0, free_per_second: 10, share: 1, give_up: 0 },
      nights: [{ event_id: 'e' }],
      lanes: [{ waiting, runs: [this.front - 1, 0, waiting, waiting], fronts: [this.front] }],
      ...this.fields,
    };
  }

  place() {
    const own = { ...this.#shared(), ticket: this.ticket, event_id: 'e', entrant: 'ab', ...this.own };
    if (own.phase === 'before') return { in_lobby: 100_000, ...own, state: 'lobby' };
    const ahead = this.drawn - this.front;
    return ahead < 0 ? { ...own, state: 'admitted', admission_token: 'ua1' } : { ...own, state: 'waiting', drawn_place: this.drawn, position: ahead + 1, ahead };
  }

  client(options) {
    const fetch = async (url, init) => {
      const last = new URL(url).pathname.split('/').at(-1);
      const route = { queue: 'join', [this.ticket]: 'place' }[last] ?? (url.includes('/draw/') ? 'chunk' : last);
      this.requests.push({ route, url, at: this.now, ...init });
      return this.routes[route]();
    };
    const usher = new Usher({ base: 'http://127.0.0.1', fetch, WebSocket: Socket, ...options });
    this.t.after(() => usher.live().close());
    return usher;
  }

  async join(options) {
    const queue = new Queue({ usher: this.client(options), eventId: 'e', holderId: 'me', onChange: () => {} });
    await queue.join();
    return queue;
  }

  /** Advances the clock. Timers run every `step` seconds. */
  async pass(seconds, step = 0.25) {
    for (let left = seconds; ; left -= step) {
      await new Promise(setImmediate);
      if (left <= 0) return;
      this.t.mock.timers.tick(step * 1000);
    }
  }

  sent(route) {
    return this.requests.filter((r) => r.route === route);
  }

  /** Gives the clients a tab, and returns a function that sets its visibility. */
  tab() {
    globalThis.document = Object.assign(new EventTarget(), { visibilityState: 'visible' });
    globalThis.window = Object.assign(new EventTarget(), { document });
    this.t.after(() => delete globalThis.window && delete globalThis.document);
    return (visibilityState) => Object.assign(document, { visibilityState }).dispatchEvent(new Event('visibilitychange'));
  }
}
