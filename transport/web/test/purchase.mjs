import { afterEach } from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { PackedMap } from '../static/client/packed.js';
import { readChart } from '../static/event/chart.js';
import { Checkout } from '../static/checkout/checkout.js';
import { ServerClock } from '../static/event/clock.js';
import { Mine } from '../static/event/mine.js';
import { Seats } from '../static/event/seats.js';
import { Words } from '../static/texts/words.js';

export const EVENT = { event_id: 'v:2030-01-01', hold_seconds: 480, prices: { Gold: { amount: 100, currency: 'EUR' } } };

/** A browser's storage, in memory. */
export class Store extends Map {
  get length() {
    return this.size;
  }
  key(i) {
    return [...this.keys()][i] ?? null;
  }
  getItem(k) {
    return this.get(k) ?? null;
  }
  setItem(k, v) {
    this.set(k, v);
  }
  removeItem(k) {
    this.delete(k);
  }
}

const made = [];

// Otherwise a payment that is followed would be polled forever.
afterEach(() => {
  for (const c of made.splice(0)) {
    for (const part of [c.paying, c.quoting, c.changing]) part.stop();
    c.held.watch?.close();
    c.memory.holds.close();
  }
});

/** Returns a buyer. `answers` has a function for each method of the server; `calls` has the calls with their idempotency keys. */
export function newBuyer(answers = {}, { session = new Store(), store = new Store(), areas = [], event = EVENT, row = {} } = {}) {
  const chart = readChart({ areas, categories: [{ name: 'Gold' }], sections: [{ name: 'S', rows: [{ name: '1', ...row, seats: Array.from({ length: 12 }, (_, k) => ({ seat_id: `s${k}`, number: String(k), category: 'Gold', x: k * 10, y: 0 })) }] }] });
  const seats = new Seats(chart);
  seats.replace(new PackedMap(chart.n), 1);
  const calls = [];
  const usher = new Proxy({}, { get: (_, method) => method === 'base' ? '' : async (body, options) => { calls.push([method, body, options?.idempotencyKey]); return answers[method](body, options); } });
  const watches = [];
  const live = { watchHold: (id, fn) => { watches.push(fn); return { close: () => {} }; } };
  const said = [];
  const mine = new Mine({ usher, live, event, holderId: 'me', store, onChange: () => c.mineChanged() });
  const c = new Checkout({ mine, words: new Words(), usher, live, event, chart, seats, clock: new ServerClock(), holderId: 'me', session, store, onChange: () => {}, announce: (t) => said.push(t) });
  made.push(c);
  return { c, seats, calls, watches, said, session, store };
}
export const hold = (body, extra = {}) => ({ hold_id: 'hold_1', event_id: EVENT.event_id, seat_ids: body.seat_ids, status: 'held', fencing_token: 7, server_time: new Date().toISOString(), expires_at: new Date(Date.now() + 480_000).toISOString(), ...extra });
export const fails = (p) => () => { throw new UsherError(p); };
