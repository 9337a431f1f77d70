// Simulated buyers, who use the public API as a shop's backend does. Each asks for the best one or two seats, and every fifth card is declined.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { TIMEOUT } from '../../../../../proptest/browser/harness/index.js';

/**
 * @typedef {object} Crowd
 * @property {number} [buyers]        how many come; default 20
 * @property {number} [within]        milliseconds after which those who still wait leave the line; default: the tests' timeout
 * @property {string} [name]          begins the buyers' holder ids, so that two crowds are different people
 *
 * @typedef {object} Outcome  Each buyer is in exactly one of `bookings`, `declined`, `unserved` and `gaveUp`.
 * @property {any[]} bookings   the API's bookings
 * @property {number} tickets   seats and standing places in them
 * @property {number} declined
 * @property {number} unserved  were admitted, and found nothing free
 * @property {number} gaveUp    were still waiting at the end
 */

const AT_ONCE = 4;
const POLL_EVERY = 200;

/**
 * Lets buyers join the event's waiting room, if it has one, and buy when they are admitted. It resolves once all have joined. Await
 * `done` for what they have bought, or `stop()` to send home those who still wait.
 *
 * @param {import('./index.js').Server} server @param {string} eventId @param {Crowd} [crowd]
 * @returns {Promise<{done: Promise<Outcome>, stop: () => Promise<Outcome>}>}
 */
export async function startCrowd(server, eventId, { buyers = 20, within = TIMEOUT, name = 'buyer' } = {}) {
  const event = `/v1/events/${encodeURIComponent(eventId)}`;
  const hasRoom = Boolean((await server.call('GET', event)).waiting_room);
  /** @type {Outcome} */
  const outcome = { bookings: [], tickets: 0, declined: 0, unserved: 0, gaveUp: 0 };
  let waiting = Array.from({ length: buyers }, (_, no) => ({ no, holder_id: `${name}-${no}`, ticket: '', served: false }));
  if (hasRoom) await inBatches(waiting, async (buyer) => (buyer.ticket = (await server.call('POST', `${event}/queue`, { holder_id: buyer.holder_id })).ticket));
  let end = Date.now() + within;

  async function buy({ no, holder_id }, headers) {
    const held = await server.request('POST', '/v1/reservations', { event_id: eventId, holder_id, best: { quantity: 1 + (no % 2) } }, headers);
    const hold = await held.json();
    if (held.status === 409) return void outcome.unserved++;
    assert.ok(held.ok, JSON.stringify(hold));
    const declines = (no + 1) % 5 === 0;
    const paid = await server.request('POST', '/v1/bookings', { hold_id: hold.hold_id, payment: { method: 'sandbox', outcome: declines ? 'decline' : undefined } });
    const booking = await paid.json();
    assert.equal(paid.status, declines ? 402 : 201, JSON.stringify(booking));
    if (declines) return void outcome.declined++;
    outcome.bookings.push(booking);
    outcome.tickets += (booking.seat_ids?.length ?? 0) + (booking.areas ?? []).reduce((sum, area) => sum + area.quantity, 0);
  }

  /** Buys if it is the buyer's turn, and returns the position in line otherwise. */
  async function step(buyer) {
    const place = hasRoom ? await server.call('GET', `/v1/queue/${buyer.ticket}`) : undefined;
    if (place?.state === 'lobby' || place?.state === 'waiting') return void (buyer.position = place.position);
    if (place && place.state !== 'admitted') outcome.gaveUp++;
    else await buy(buyer, place && { 'Admission-Token': place.admission_token });
    if (place) await server.call('DELETE', `/v1/queue/${buyer.ticket}`); // or the next one would wait for this session to end
    buyer.served = true;
  }

  async function run() {
    while (waiting.length > 0 && Date.now() < end && server.running) {
      // Only the front of the line is polled, and all whose position is not known yet, so that a long line costs little.
      waiting.sort((/** @type {any} */ a, /** @type {any} */ b) => (a.position ?? 0) - (b.position ?? 0));
      const drawn = !hasRoom || (await server.call('GET', `${event}/room`)).phase === 'line';
      const due = drawn ? waiting.filter((/** @type {any} */ buyer, i) => i < 2 * AT_ONCE || !buyer.position) : [];
      await inBatches(due, (buyer) => (Date.now() < end ? step(buyer) : undefined));
      waiting = waiting.filter((buyer) => !buyer.served);
      if (!due.some((buyer) => buyer.served)) await sleep(POLL_EVERY);
    }
    if (hasRoom && server.running) await inBatches(waiting, (buyer) => server.call('DELETE', `/v1/queue/${buyer.ticket}`));
    outcome.gaveUp += waiting.length;
    return outcome;
  }
  const done = run();
  done.catch(() => {}); // whoever awaits it gets the error; a test that has failed before must report its own
  return { done, stop: () => ((end = 0), done) };
}

/** @template T @param {T[]} list @param {(one: T) => unknown} each */
async function inBatches(list, each) {
  for (let i = 0; i < list.length; i += AT_ONCE) await Promise.all(list.slice(i, i + AT_ONCE).map(each));
}
