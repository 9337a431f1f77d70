// A small venue, and the calls that set a test's scene without the console.
import { readFileSync } from 'node:fs';

/** Texts that must stay text, on the screen and in a spreadsheet. */
export const MARKUP = '<b>x</b>';
export const FORMULA = '=1+1';

export const euros = (/** @type {number} */ amount) => ({ amount: Math.round(amount * 100), currency: 'EUR' });

function section(name, category, rows, top) {
  const seats = (row, y) => Array.from({ length: 12 }, (_, i) => ({ seat_id: `${row}-${i + 1}`, number: `${i + 1}`, category, x: i, y }));
  return { name, rows: [...rows].map((row, i) => ({ name: row, seats: seats(row, top + i * 1.3) })) };
}

/** The seats A-1 to E-12 in the stalls and F-1 to H-12 on the balcony, and 40 standing places in the area `pit`. */
export const PLAYHOUSE = {
  name: 'Playhouse',
  categories: [{ name: 'Stalls' }, { name: 'Balcony' }, { name: 'Standing' }],
  sections: [section('Stalls', 'Stalls', 'ABCDE', 0), section('Balcony', 'Balcony', 'FGH', 9)],
  areas: [{ area_id: 'pit', name: 'Pit', category: 'Standing', capacity: 40, x: 17, y: 3 }],
};

/** A chart of 39,616 seats, as CSV. */
export const STADIUM = readFileSync(new URL('../../../../charts/sample/metalist.csv', import.meta.url), 'utf8');

/** @param {import('./index.js').Server} server @param {string} id @param {object|string} chart  JSON or CSV */
export const putChart = (server, id, chart) => server.call('PUT', `/v1/charts/${id}`, chart, typeof chart === 'string' ? { 'Content-Type': 'text/csv' } : {});

/** The event that `createEvent` makes by default. */
export const HAMLET = 'playhouse:2030-05-01:19:30';

/** Creates an event in the playhouse, and returns it. @param {import('./index.js').Server} server @param {object} [settings] */
export async function createEvent(server, settings = {}) {
  await server.call('PUT', '/v1/charts/playhouse', PLAYHOUSE);
  return server.call('POST', '/v1/events', {
    venue_id: 'playhouse', chart_id: 'playhouse', event_date: '2030-05-01', show_time: '19:30', timezone: 'Europe/Berlin', name: 'Hamlet',
    prices: { Stalls: euros(40), Balcony: euros(25), Standing: euros(15) },
    ...settings,
  });
}

/** Holds and pays, as a shop does, and returns the booking. @param {import('./index.js').Server} server @param {object} claim @param {object} [booking] */
export async function sell(server, claim, booking = {}) {
  const { hold_id } = await server.call('POST', '/v1/reservations', { holder_id: 'ada', ...claim });
  return server.call('POST', '/v1/bookings', { hold_id, payment: { method: 'sandbox' }, ...booking });
}

/** Buys a seat as a guest, and returns the booking. @param {import('./index.js').Server} server @param {string} seatId @param {object} details */
export async function buyAsGuest(server, seatId, details, event_id = HAMLET) {
  const { token, holder_id } = await server.call('POST', '/v1/guests', { event_id }, { Authorization: '' });
  const guest = { Authorization: `Bearer ${token}` };
  const { hold_id } = await server.call('POST', '/v1/reservations', { event_id, holder_id, seat_ids: [seatId] }, guest);
  return server.call('POST', '/v1/bookings', { hold_id, payment: { method: 'sandbox' }, ...details }, guest);
}

/** An SVG file without a size of its own. */
export const LOGO = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 120 60"><rect width="120" height="60" rx="8" fill="#8c1d2f"/><path d="M14 50V30a14 14 0 0 1 28 0v20zM46 50V24a14 14 0 0 1 28 0v26zM78 50V30a14 14 0 0 1 28 0v20z" fill="#f3d58a"/></svg>';
