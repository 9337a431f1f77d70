// A network's share never refuses a guaranteed turn, and admissions above it leave half of the room to others.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { until } from '../harness/index.js';
import { phone, ProbingBuyer } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { eur, OPEN_ROOM, upTo, Venue } from './support/venue.js';

/** @typedef {import('./support/venue.js').Night} Night */

/** What a trusted proxy would add. The addresses are reserved for documentation. @param {string} address */
const from = (address) => ({ 'X-Forwarded-For': address });
const CAMPUS = from('203.0.113.7');
const HOUSE = { chart: ['seat_id,section,row,number,category', ...upTo(40).map((n) => `A-${n},Stalls,A,${n},Stalls`)].join('\n'), prices: { Stalls: eur(40) } };
const GUESTS = { name: 'Hamlet', guest_checkout: true };

const venue = await Venue.start({ after }, { keys: true, flags: [...new Mailbox().flags, '--trusted-proxy', '127.0.0.1/32', '--payments', 'sandbox'] });

/** Joins as a new anonymous guest, and returns the place with the guest's headers. @param {Night} night @param {Record<string, string>} network */
async function join(night, network) {
  const { token } = await venue.call('POST', '/v1/guests', { event_id: night.id }, network);
  const headers = { ...network, Authorization: `Bearer ${token}` };
  return { place: await venue.call('POST', `${night.path}/queue`, {}, headers), headers };
}

/** Returns a guest who has joined on a phone. @param {import('../harness/index.js').Scope} t @param {Night} night @param {Record<string, string>} network */
async function joinOnPhone(t, night, network, websocket = true) {
  const buyer = await ProbingBuyer.start(t, { ...phone(390, 720), extraHTTPHeaders: network });
  if (!websocket) {
    buyer.expected.push(/status of 426/);
    await buyer.page.routeWebSocket(/live/, (socket) => socket.close());
  }
  await buyer.page.goto(`${venue.server.base}/?event=${night.id}`);
  await (websocket ? buyer.mapIsReady() : buyer.queueIs('none'));
  await buyer.press('join');
  return buyer;
}

for (const websocket of [true, false]) {
  test(`a guest waits for her network, holds nobody up, and then gets what she is promised (websocket: ${websocket})`, async (t) => {
    const night = await venue.night(HOUSE, { ...GUESTS, limits: { per_holder: 6 }, waiting_room: { ...OPEN_ROOM, guarantee: true } });
    const neighbours = [await join(night, CAMPUS), await join(night, CAMPUS)];
    const holds = [];
    for (const [i, { place, headers }] of neighbours.entries()) {
      const claim = { event_id: night.id, seat_ids: upTo(6).map((n) => `A-${6 * i + n}`) };
      holds.push(await venue.call('POST', '/v1/reservations', claim, { ...headers, 'Admission-Token': place.admission_token }));
    }

    // She has a position until her turn comes.
    await night.call('PATCH', '/room', { state: 'paused' });
    const cy = await joinOnPhone(t, night, CAMPUS, websocket);
    await cy.reads('.position strong', '1');
    const behind = await join(night, from('198.51.100.9'));
    await night.call('PATCH', '/room', { state: 'open' });
    await cy.sees(cy.page.locator('.deferred'), /your network/);
    await cy.counts('.position', 0);
    assert.doesNotMatch(await cy.page.locator('body').innerText(), /6 tickets are kept/);
    await cy.inspect('network-turn-waits');
    assert.equal((await venue.call('GET', `/v1/queue/${behind.place.ticket}`)).guaranteed, 6);

    await venue.call('DELETE', `/v1/reservations/${holds[0].hold_id}`);
    await venue.call('DELETE', `/v1/queue/${neighbours[0].place.ticket}`);
    await cy.queueIs('admitted');
    await cy.sees(cy.page.locator('.guarantee'), /^6 tickets are kept for you/);
    await cy.gets(({ map }) => map.seats.state.slice(0, 6).join(''), '000000'); // without a websocket, the turn and the released seats come by separate polls
    await cy.closeSheet();
    await cy.hold(...upTo(6).map((n) => `A-${n}`));
    await cy.inspect('network-turn-kept');
  });
}

test('the last of 50 buyers gets in at once, although one address has filled half of the room', async (t) => {
  const night = await venue.night(HOUSE, { ...GUESTS, waiting_room: { max_active: 100, new_per_minute: 6000 } });
  const admits = (/** @type {number} */ count) => until(`${count} admissions`, async () => (await night.call('GET', '/room')).admitted === count);
  await Promise.all(upTo(80).map(() => join(night, CAMPUS)));
  await admits(50);
  await Promise.all(upTo(49).map((n) => join(night, from(`198.51.100.${n}`))));

  const dee = await joinOnPhone(t, night, from('198.51.100.200'));
  await dee.queueIs('admitted');
  await admits(100);
  const { items: [{ queued, inside, deferred }] } = await night.call('GET', '/networks');
  assert.deepEqual({ queued, inside, deferred }, { queued: 0, inside: 50, deferred: 30 });
});
