// A buyer's way from the lobby to a hold, with the JavaScript client of any release. proptest/product/released runs it.
import assert from 'node:assert/strict';
import { ada, base, event_id, fail, Queue, secret, shop, token, until, Usher } from './mix.js';

const { ticket, state } = await ada.joinQueue(event_id, { holder_id: 'ada' });
assert.equal(state, 'lobby');

const told = { place: null, settings: null, holder: null, map: null, changed: new Set() };
const live = ada.live();
live.onState((now) => assert.notEqual(now, 'reconnecting'));
live.watchEvent(event_id, { onSnapshot: ({ map }) => (told.map = map), onDelta: ({ seats }) => seats.forEach(([seat]) => told.changed.add(seat)), onError: fail });
live.watchTicket(ticket, (place) => (told.place = place), fail);
live.watchSettings(event_id, (settings) => (told.settings = settings), fail);
live.watchHolder(event_id, 'ada', (holder) => (told.holder = holder), fail);
await until('the subscriptions', () => Object.values(told).every(Boolean));

const request = { quantity: 2, categories: ['seat'] };
const presale = (/** @type {number} */ ms) => shop.changeEvent(event_id, { channels: { fans: { key: 'fans-only', presale: { from: new Date(Date.now() + ms).toISOString(), all_seats: true } } } });
const others = new Usher({ base, token: secret });
await presale(300_000);
await others.joinQueue(event_id, { holder_id: 'ben', request });
let fan = await others.joinQueue(event_id, { holder_id: 'fan', request, channel_key: 'fans-only' });
others.live().watchTicket(fan.ticket, (place) => (fan = { ...fan, ...place }), fail);
await until('the lobby', () => told.place.in_lobby === 2);
await presale(0);
await until('the presale', () => fan.admission_token && told.changed.size === 2);
assert.equal(told.place.state, 'lobby');

await shop.setRoom(event_id, { state: 'paused' });
await shop.changeEvent(event_id, { onsale_at: new Date().toISOString() });
await until('the draw', () => told.place.position);
const overHTTP = new Usher({ base, token });
assert.equal((await overHTTP.queue(ticket)).drawn_place, told.place.position);

await shop.setRoom(event_id, { state: 'open' });
await until('the admission', () => told.place.admission_token);
const admissionToken = told.place.admission_token;
for (const [seat, usher] of [ada, overHTTP].entries()) {
  const hold = await usher.reserve({ event_id, seat_ids: [`0-${seat}`], holder_id: 'ada' }, { admissionToken });
  await until(`seat ${seat}`, () => told.changed.has(seat) && hold.hold_id in told.holder.holds);
}
await assert.rejects(overHTTP.joinQueue(event_id, { holder_id: 'bob' }), { status: 403 });

// Ada queues again, with a request of her own.
await ada.leaveQueue(ticket);
await shop.setRoom(event_id, { state: 'paused' });
const queue = new Queue({ usher: ada, eventId: event_id, holderId: 'ada', onChange: () => {} });
await queue.join({ request });
await until('the stock', () => queue.stock?.left);
await shop.setRoom(event_id, { state: 'open' });
await until('her turn', () => queue.token);
assert.equal((await queue.accept())?.holder_id, 'ada', queue.error);
process.exit(0);
