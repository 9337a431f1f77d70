import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Draft } from '../static/order/draft.js';
import { Words } from '../static/texts/words.js';
import { EVENT, Store, fails, hold, newBuyer } from './purchase.mjs';

const TERMS = 'https://shop.example/terms';
const ALL = { email: 'required', name: 'required', ticket_names: 'required', terms_url: TERMS };
const CARD = { method: 'sandbox' };
const booked = (body) => ({ booking_id: 'book_1', hold_id: body.hold_id, event_id: EVENT.event_id, status: 'booked', seat_ids: ['s1', 's2'] });
const stored = (storage) => JSON.stringify([...storage]);

/** Returns a buyer who holds s1 and s2 of an event that asks for something. */
async function holding(checkout, answers = {}, options = {}) {
  const buyer = newBuyer({ reserve: hold, book: booked, reservation: () => hold({ seat_ids: ['s1', 's2'] }), ...answers }, { event: { ...EVENT, checkout }, ...options });
  for (const i of [1, 2]) buyer.c.choosing.toggle(i);
  await buyer.c.holdSeats();
  return { ...buyer, sent: () => buyer.calls.filter(([method]) => method === 'book') };
}

function fillIn({ details }) {
  for (const [field, text] of Object.entries({ buyer_name: ' Ada  Lovelace ', email: 'ada＠example.org ', 'names.s2': 'Grace', accepted_terms: TERMS })) details.set(field, text);
}

test('an event without settings asks nothing, and stores nothing', async () => {
  const { c, sent, session } = await holding(undefined);
  assert.deepEqual(c.details.questions, []);
  await c.book(CARD);
  assert.deepEqual(sent()[0][1], { hold_id: 'hold_1', fencing_token: 7, payment: CARD });
  assert.equal(session.size, 0);
});

test('nothing is paid until the fields are right', async () => {
  const { c, sent } = await holding(ALL);
  assert.equal(c.details.problems.size, 0, 'no field is marked before the first try');
  await c.paying.collect({ collect: () => assert.fail('the payment was collected') });
  await c.book(CARD);
  assert.deepEqual([...c.details.problems.keys()], ['buyer_name', 'email', 'names.s1', 'names.s2', 'accepted_terms']);
  fillIn(c);
  for (const [field, text] of [['email', 'ada@example'], ['email', 'a b@example.org'], ['email', 'ada@example..org'], ['names.s2', 'é'.repeat(65)], ['names.s2', ' ']]) {
    c.details.set(field, text);
    assert.deepEqual([...c.details.problems.keys()], [field], text);
    fillIn(c);
  }
  assert.equal(sent().length, 0);
  await c.book(CARD);
  assert.deepEqual(sent()[0][1], {
    hold_id: 'hold_1', fencing_token: 7, payment: CARD, buyer_name: 'Ada Lovelace', email: 'ada@example.org', names: { s1: 'Ada Lovelace', s2: 'Grace' }, accepted_terms: [TERMS],
  });
});

test('optional fields may stay empty, and standing places have names too', async () => {
  const reserve = (body) => hold(body, { areas: [{ area_id: 'pit', quantity: 2 }] });
  const { c } = await holding({ email: 'optional', name: 'optional', ticket_names: 'optional' }, { reserve }, { areas: [{ area_id: 'pit', name: 'Pit', category: 'Gold', capacity: 9 }] });
  assert.deepEqual(c.details.check(), {});
  c.details.set('buyer_name', 'Ada');
  c.details.set('names.pit#2', 'Bo');
  assert.deepEqual(c.details.check(), { buyer_name: 'Ada', names: { 'pit#2': 'Bo' } });
});

test("the shop's pay function gets the details, and book() takes its own", async () => {
  const { c, sent } = await holding({ email: 'required' });
  c.details.set('email', 'ada@example.org');
  let got;
  await c.paying.collect({ collect: (_, details) => void (got = details) });
  assert.deepEqual(got, { email: 'ada@example.org' });
  await c.book(CARD, { email: 'grace@example.org', order_reference: 'W-1' });
  assert.deepEqual([sent()[0][1].email, sent()[0][1].order_reference], ['grace@example.org', 'W-1']);
});

test('names move to the new seats after a declined card', async () => {
  const { c } = await holding(ALL, { book: fails({ code: 'payment_declined', status: 402, outcome: 'not_applied' }) });
  fillIn(c);
  await c.book(CARD);
  assert.equal(c.phase, 'choosing');
  for (const i of [2, 5]) c.choosing.toggle(i);
  await c.holdSeats();
  assert.deepEqual(c.details.check().names, { s2: 'Grace', s5: 'Ada Lovelace' });
});

test('a reload retries the payment with its details, which only this tab stores until the booking', async () => {
  const first = await holding(ALL, { book: fails({ code: 'network', outcome: 'unknown' }) });
  const { session, store } = first;
  fillIn(first.c);
  await first.c.book(CARD);
  assert.doesNotMatch(stored(store), /ada|grace/i);

  const { c, calls } = newBuyer({ book: booked, reservation: () => hold({ seat_ids: ['s1', 's2'] }) }, { event: { ...EVENT, checkout: ALL }, session, store });
  assert.equal(c.details.value('names.s2'), 'Grace');
  await c.restore();
  assert.deepEqual(calls.find(([method]) => method === 'book'), first.sent()[0]);
  assert.equal(c.phase, 'booked');
  assert.doesNotMatch(stored(store) + stored(session), /ada|grace/i);
});

test('the details of a request that another tab has settled are deleted', async () => {
  const { c, session } = await holding(undefined, { book: fails({ code: 'network', outcome: 'unknown' }) });
  await c.book(CARD, { email: 'ada@example.org' });
  assert.match(stored(session), /ada/);
  newBuyer({}, { session });
  assert.doesNotMatch(stored(session), /ada/);
});

test('the details of a payment without a response are deleted once its booking shows', async () => {
  const { c, session } = await holding({ email: 'required' }, {
    book: fails({ code: 'network', outcome: 'unknown' }),
    reservation: () => hold({ seat_ids: ['s1', 's2'] }, { status: 'booked', booking_id: 'book_1' }),
    booking: () => booked({ hold_id: 'hold_1' }),
  });
  c.details.set('email', 'ada@example.org');
  await c.book(CARD);
  await c.ask();
  assert.equal(c.phase, 'booked');
  assert.doesNotMatch(stored(session), /ada/);
});

test('new terms must be accepted again', async () => {
  const { c } = await holding({ ...ALL }, { book: fails({ code: 'bad_request', status: 400, field: 'accepted_terms', outcome: 'not_applied' }) });
  c.onDoubt = () => (c.event.checkout.terms_url = '/new');
  fillIn(c);
  await c.book(CARD);
  assert.deepEqual([c.phase, c.notice.text, c.details.value('accepted_terms')], ['held', c.words.text('order.check'), '']);
  assert.deepEqual([...c.details.problems.keys()], ['accepted_terms']);
});

test('a draft is deleted for another buyer, and when it is old', (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const session = new Store();
  const type = () => new Draft(session, EVENT, 'ada@example.org').change({ buyer_name: 'Lovelace' });
  type();
  assert.doesNotMatch(stored(session), /example/);
  assert.deepEqual([new Draft(session, EVENT, 'bob').values, session.size], [{}, 0]);
  type();
  t.mock.timers.tick(3_600_000);
  assert.deepEqual([new Draft(session, { event_id: 'another' }, 'bob').values, session.size], [{}, 0]);
});

test("types and fees have the event's display names, unless the shop has texts for them", () => {
  const event = { ticket_type_info: { child: { display_name: 'Child under 14' }, oap: { display_name: 'Pensioner' } }, fees: { service: { display_name: 'Service fee' }, post: {} } };
  const words = new Words('en', { 'type.oap': 'Senior' }, () => event);
  assert.deepEqual(['child', 'oap', 'service', 'constructor'].map((name) => words.name('type', name)), ['Child under 14', 'Senior', 'service', 'constructor']);
  assert.deepEqual(['service', 'post'].map((name) => words.name('fee', name)), ['Service fee', 'post']);
  assert.equal(words.name('type'), '');
  assert.equal(new Words('en', {}, () => ({ ticket_type_info: { '': { display_name: 'Adult' } } })).name('type'), 'Adult');
});
