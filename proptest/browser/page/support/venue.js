// A server, and what the tests put on sale there.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY, Server, startSite, until } from '../../harness/index.js';

/** @typedef {{chart: string|object, prices?: object}} House  a chart as CSV or JSON, and its usual prices */

/** @param {number} euros */
export const eur = (euros) => ({ amount: euros * 100, currency: 'EUR' });

/** Returns 1 to n. @param {number} n */
export const upTo = (n) => Array.from({ length: n }, (_, i) => i + 1);

/** 39,616 seats. */
export const STADIUM = { chart: readFileSync(join(REPOSITORY, 'transport/charts/sample/metalist.csv'), 'utf8') };

/** The seats, and five standing places. */
export const HALL = {
  chart: {
    categories: [{ name: 'Stalls' }, { name: 'Pit' }],
    sections: [{ name: 'Stalls', rows: [{ name: 'A', seats: upTo(8).map((n) => ({ seat_id: `A-${n}`, number: `${n}`, category: 'Stalls' })) }] }],
    areas: [{ area_id: 'pit', name: 'Pit', category: 'Pit', capacity: 5 }],
  },
  prices: { Stalls: eur(40), Pit: eur(20) },
};

/** The host of the theatre's pictures. The tests respond in its place. */
export const PICTURES = 'https://pictures.test';

const theatreRow = (floor, section, row, category, view = '') =>
  upTo(10).map((n) => `${section}-${row}-${n},${floor},${section},${row},${n},${category},${10 * n},${16 * row},${view}`);

/** Two floors that lie over each other, with the seats Stalls-1-1 to Stalls-4-10 and Circle-1-1 to Circle-4-10. */
export const THEATRE = {
  chart: [
    'seat_id,floor,section,row,number,category,x,y,view',
    ...theatreRow('Ground', 'Stalls', 1, 'front', `${PICTURES}/black.svg`),
    ...theatreRow('Ground', 'Stalls', 2, 'front', `${PICTURES}/gone.svg`),
    ...[3, 4].flatMap((row) => theatreRow('Ground', 'Stalls', row, 'rear')),
    ...upTo(4).flatMap((row) => theatreRow('Balcony', 'Circle', row, 'circle')),
  ].join('\n'),
  prices: { front: eur(80), rear: eur(50), circle: eur(20) },
};

/** A waiting room that admits at once. */
export const OPEN_ROOM = { max_active: 5, new_per_minute: 6000 };

export class Venue {
  /** The ids of the charts that the server has. @type {Map<House, string>} */
  #charts = new Map();
  #nights = 0;

  /** @param {import('../../harness/index.js').Scope} t @param {{flags?: string[], keys?: boolean}} [options] */
  static async start(t, { flags = [], keys = false } = {}) {
    const shop = await startSite(t, (request, response) => (request.url === '/' ? serveShop(response, server.base) : response.end()));
    const server = await Server.start(t, { keys, flags: ['--groups', '1', '--allowed-origin', shop, ...flags] });
    return new Venue(server, shop);
  }

  /** @param {Server} server @param {string} shop  the origin of an empty page that loads the elements */
  constructor(server, shop) {
    this.server = server;
    this.shop = shop;
    this.call = server.call;
  }

  /** Puts another event on sale. @param {House} [house] @param {object} [settings] */
  async night(house = HALL, settings = {}) {
    if (!this.#charts.has(house)) {
      const id = `venue.${this.#charts.size}`;
      await this.call('PUT', `/v1/charts/${id}`, house.chart, typeof house.chart === 'string' ? { 'Content-Type': 'text/csv' } : {});
      this.#charts.set(house, id);
    }
    const event_date = new Date(Date.UTC(2040, 0, ++this.#nights)).toISOString().slice(0, 10);
    const event = { venue_id: 'venue', event_date, chart_id: this.#charts.get(house), prices: house.prices, ...settings };
    return new Night(this, (await this.call('POST', '/v1/events', event)).event_id);
  }
}

/** An event, as its organizer and other buyers use it. */
export class Night {
  /** @param {Venue} venue @param {string} id */
  constructor(venue, id) {
    this.venue = venue;
    this.id = id;
    this.path = `/v1/events/${id}`;
  }

  /** @param {string} method @param {string} below  the rest of the path @param {unknown} [body] */
  call(method, below, body) {
    return this.venue.call(method, this.path + below, body);
  }

  /** @param {object} settings */
  change(settings) {
    return this.call('PATCH', '', settings);
  }

  /** @param {string[]} seat_ids */
  hold(seat_ids, holder_id = 'rival') {
    return this.venue.call('POST', '/v1/reservations', { event_id: this.id, holder_id, seat_ids });
  }

  /** @param {{hold_id: string}} hold */
  book({ hold_id }) {
    return this.venue.call('POST', '/v1/bookings', { hold_id, payment: { method: 'sandbox' } });
  }

  /** Waits until the server has these seats in a status. @param {string} status @param {string[]} ids */
  has(status, ...ids) {
    return until(`${ids} to be ${status} at the server`, async () => {
      const { seats } = await this.call('GET', '/seats');
      return ids.every((id) => seats.find((seat) => seat.seat_id === id).status === status);
    });
  }
}

/** The page's policy allows nothing inline. @param {import('node:http').ServerResponse} response @param {string} usher */
function serveShop(response, usher) {
  const policy = `default-src 'self'; script-src ${usher}; img-src 'self' ${usher}; connect-src ${usher} ${usher.replace('http', 'ws')}; require-trusted-types-for 'script'`;
  response.writeHead(200, { 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': policy });
  response.end(`<!doctype html><html lang="en"><title>Shop</title><script type="module" src="${usher}/elements.js"></script><main></main>`);
}
