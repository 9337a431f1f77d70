import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { OPEN, stageOf } from '../static/client/stage.js';
import { stageWords } from '../static/checkout/payment.js';
import { Words } from '../static/texts/words.js';
import { until } from './encode.mjs';
import { Store, fails, hold, newBuyer } from './purchase.mjs';

const EUR = (amount) => ({ amount, currency: 'EUR' });
const told = (status, payment, extra = {}) => ({ hold_id: 'hold_1', status, server_time: new Date().toISOString(), ...(payment ? { payment: { method: 'sandbox', ...payment } } : {}), ...extra });

for (const [status, payment, stage, kind, words] of [
  ['held', undefined, 'held', null],
  ['held', { status: 'failed', reason: 'No such card.' }, 'failed', 'warn', /not been charged.*another way\.$/],
  ['paying', { status: 'pending' }, 'paying', 'info', /stay yours/],
  ['paying', undefined, 'paying', 'info', /stay yours/], // an answer without `payment`
  ['booked', { status: 'succeeded', booking_id: 'book_1' }, 'booked', null],
  ['booked', undefined, 'booked', null],
  ['expired', { status: 'succeeded', late: true, booking_id: 'book_1' }, 'booked', 'info', /came late.*are booked/],
  ['released', { status: 'declined', reason: 'Insufficient funds.' }, 'declined', 'warn', /declined.*back on sale.*not been charged\.$/],
  ['expired', { status: 'declined' }, 'declined', 'warn', /not been charged/],
  ['expired', { status: 'late' }, 'late', 'info', /checking the payment/],
  ['expired', { status: 'pending' }, 'late', 'info', /checking the payment/],
  ['expired', { status: 'returning' }, 'returning', 'info', /being refunded/],
  ['released', { status: 'returning' }, 'returning', 'info', /being refunded/],
  ['expired', { status: 'returned', late: true }, 'returned', 'warn', /no booking.*been refunded/],
  ['released', { status: 'returned' }, 'returned', 'warn', /no booking/],
  ['expired', undefined, 'expired', 'warn', /run out.*not been charged/],
  ['expired', { status: 'failed' }, 'expired', 'warn', /run out/],
  ['released', undefined, 'released', 'warn', /released/],
  ['released', { status: 'failed' }, 'released', 'warn', /released/],
]) {
  test(`${status}, payment ${payment?.status ?? 'none'}${payment?.late ? ', late' : ''}: ${stage}`, () => {
    assert.equal(stageOf({ status, payment }), stage);
    const said = stageWords(new Words(), stage, payment);
    assert.equal(said?.kind ?? null, kind);
    if (words) assert.match(said.text, words);
    assert.equal(OPEN.has(stage), ['held', 'failed', 'paying', 'late', 'returning'].includes(stage));
  });
}

const slow = { reserve: hold, book: () => ({ status: 'paying', hold_id: 'hold_1', expires_at: new Date(Date.now() + 30_000).toISOString() }) };

/** Returns a buyer whose payment for seat 0 is not finished. */
async function paying(answers = {}, stores = {}) {
  const s = newBuyer({ ...slow, ...answers }, stores);
  s.c.choosing.toggle(0);
  await s.c.holdSeats();
  await s.c.book({ method: 'sandbox', outcome: 'late' });
  assert.equal(s.c.phase, 'paying');
  return s;
}

test('a declined payment gives the seats back and offers the map', async () => {
  const { c, watches, said, store } = await paying();
  watches[0](told('released', { status: 'declined', reason: 'Insufficient funds.' }));
  assert.deepEqual([c.phase, c.held.hold, c.choice.again.seats, store.size], ['choosing', null, [0], 0]);
  assert.match(c.notice.text, /declined.*not been charged\.$/);
  assert.match(said.at(-1), /declined/);
});

test('a failed payment leaves the hold, and can be tried again', async () => {
  const keys = [];
  const { c, watches, calls } = await paying();
  watches[0](told('held', { status: 'failed', reason: 'No such card.' }, { expires_at: new Date(Date.now() + 60_000).toISOString() }));
  assert.equal(c.phase, 'held');
  assert.match(c.notice.text, /another way\.$/);
  await c.book({ method: 'sandbox' });
  for (const [method, , key] of calls) if (method === 'book') keys.push(key);
  assert.equal(new Set(keys).size, 2); // a new attempt has a new key
  assert.equal(c.phase, 'paying');
});

test('a failed payment that is answered at once is not stuck, also after a slow one', async () => {
  let answer = slow.book;
  const { c, watches } = await paying({ book: (b) => answer(b) });
  watches[0](told('held', { status: 'failed' }));
  answer = fails({ code: 'payment_failed', status: 422, outcome: 'not_applied' });
  await c.book({ method: 'sandbox' });
  assert.deepEqual([c.phase, c.notice.kind], ['held', 'warn']);
  assert.match(c.notice.text, /still held for you/);
});

test('a payment that another tab makes is waited for', async () => {
  const { c } = newBuyer({ reserve: hold, book: fails({ code: 'payment_in_progress', status: 409, retryable: true, outcome: 'not_applied' }) });
  c.choosing.toggle(0);
  await c.holdSeats();
  await c.book({ method: 'sandbox' });
  assert.equal(c.phase, 'paying');
  c.leave(); // does nothing: the payment is not late
  assert.equal(c.phase, 'paying');
});

test('a late payment that could still be booked', async () => {
  const { c, watches, said } = await paying({ booking: (id) => ({ booking_id: id, seat_ids: ['s0'], amount: EUR(100), status: 'booked', tickets: [{ ticket_id: 't', seat_id: 's0' }] }) });
  watches[0](told('expired', { status: 'late' }));
  assert.deepEqual([c.phase, c.held.seats, c.marks().size], ['late', [0], 0]);
  assert.match(said.at(-1), /checking the payment/);
  assert.equal(c.choosing.toggle(1), false);
  watches[0](told('expired', { status: 'succeeded', late: true, booking_id: 'book_7', amount: EUR(100) }));
  assert.deepEqual([c.phase, c.booking.booking_id, c.notice.kind], ['booked', 'book_7', 'info']);
  await until(() => c.booking.tickets);
  assert.deepEqual(c.tickets, [{ booking_id: 'book_7', seats: ['s0'], areas: [] }]);
});

test('a late payment that is refunded', async () => {
  const { c, watches } = await paying();
  watches[0](told('expired', { status: 'late' }));
  watches[0](told('expired', { status: 'returning' }));
  assert.deepEqual([c.phase, c.held.stage], ['late', 'returning']);
  watches[0](told('expired', { status: 'returned' }));
  assert.deepEqual([c.phase, c.choice.again.seats], ['choosing', [0]]);
  assert.match(c.notice.text, /been refunded/);
});

test('who does not want to wait for the money goes on', async () => {
  const { c, watches, store } = await paying();
  watches[0](told('expired', { status: 'returning' }));
  c.leave();
  assert.deepEqual([c.phase, c.held.hold, c.notice, store.size], ['choosing', null, null, 0]);
});

for (const [status, payment, phase] of [['paying', 'pending', 'paying'], ['expired', 'late', 'late'], ['expired', 'returning', 'late'], ['held', 'failed', 'held'], ['booked', 'succeeded', 'booked'], ['released', 'declined', 'choosing'], ['expired', 'returned', 'choosing']]) {
  test(`a reload while the payment is ${payment}`, async () => {
    const stores = { session: new Store(), store: new Store() };
    const first = await paying({}, stores);
    first.c.leave(); // does nothing: the payment is not late
    const second = newBuyer({ reservation: () => hold({ seat_ids: ['s0'] }, told(status, { status: payment, booking_id: 'book_3' })), booking: (id) => ({ booking_id: id, seat_ids: ['s0'] }) }, stores);
    await second.c.restore();
    assert.equal(second.c.phase, phase);
    assert.deepEqual(second.calls.filter(([m]) => m === 'book'), []); // nobody pays twice
    assert.equal(second.watches.length, phase === 'choosing' || phase === 'booked' ? 0 : 1);
    if (phase === 'late' || phase === 'paying') assert.equal(stores.store.size, 1); // the next reload finds it too
  });
}

test('a payment of unknown end that failed is not made again by a reload', async () => {
  const stores = { session: new Store(), store: new Store() };
  const first = newBuyer({ reserve: hold, book: () => new Promise(() => {}) }, stores);
  first.c.choosing.toggle(0);
  await first.c.holdSeats();
  first.c.book({ method: 'sandbox' }); // never answered: the page is closed
  const second = newBuyer({ reservation: () => hold({ seat_ids: ['s0'] }, told('held', { status: 'failed' })) }, stores);
  await second.c.restore();
  assert.deepEqual([second.c.phase, second.calls.map(([m]) => m)], ['held', ['reservation']]);
});

test('seats released while they are paid for: what becomes of the money is told', async () => {
  const { c } = await paying({ release: () => null, reservation: () => hold({ seat_ids: ['s0'] }, told('released', { status: 'returning' })) });
  await c.release();
  assert.deepEqual([c.phase, c.held.stage], ['late', 'returning']);
});

test('the end of the time for a payment asks the server', async () => {
  const { c } = await paying({ reservation: () => hold({ seat_ids: ['s0'] }, told('expired', { status: 'late' })) });
  await c.ranOut();
  assert.equal(c.phase, 'late');
});

test('a decline is told once, also when the live connection reports it after the answer', async () => {
  const { c, watches } = newBuyer({ reserve: hold, book: fails({ code: 'payment_declined', status: 402, outcome: 'not_applied', still_held: true }) });
  c.choosing.toggle(0);
  await c.holdSeats();
  await c.book({ method: 'sandbox', outcome: 'decline' });
  assert.match(c.notice.text, /declined/);
  c.say('Newer news.', 'info');
  watches[0]({ hold_id: 'hold_1', status: 'held', payment: { status: 'declined' } });
  assert.equal(c.notice.text, 'Newer news.');
});

for (const [code, words] of Object.entries({
  insufficient_funds: /^Your card does not cover/, expired_card: /^Your card has expired/, incorrect_number: /^The card number/,
  incorrect_expiry: /^The card’s expiry date/, incorrect_cvc: /^The card’s security code/, authentication_failed: /^Your bank could not/,
  try_again: /^Your bank could not process/, of_a_newer_server: /^The payment was declined/, [undefined]: /^The payment was declined/,
})) {
  test(`a decline with the code ${code} is told alike by the answer and by the hold`, () => {
    for (const [stage, still_held] of [['declined', false], ['refused', true]]) {
      const text = new Words().explain(new UsherError({ code: 'payment_declined', decline_code: code, still_held, detail: 'Stolen card.' }), true);
      assert.match(text, words);
      assert.match(text, /not been charged\.$/);
      assert.equal(stageWords(new Words(), stage, { status: 'declined', decline_code: code, reason: 'Stolen card.' }).text, text);
    }
  });
}

/** Returns a buyer who holds seat 0. The server says that it is booked. */
async function bookedElsewhere(answers) {
  const s = newBuyer({ reserve: hold, reservation: () => hold({ seat_ids: ['s0'] }, told('booked', { status: 'succeeded', booking_id: 'book_3' })), booking: (id) => ({ booking_id: id, seat_ids: ['s0'] }), ...answers });
  s.c.choosing.toggle(0);
  await s.c.holdSeats();
  return s;
}

test('news of the hold that came during a request is not lost', async () => {
  const { c, watches } = await bookedElsewhere({ extend: (held) => (watches[0](told('booked')), held) });
  await c.extend();
  await until(() => c.phase === 'booked');
});

for (const error of [{ code: 'already_booked', status: 409, outcome: 'not_applied' }, { code: 'timeout', outcome: 'unknown' }]) {
  test(`after ${error.code} the booking is found without a live connection`, async (t) => {
    t.mock.method(console, 'warn', () => {});
    const { c } = await bookedElsewhere({ book: fails(error) });
    await c.book({ method: 'sandbox' });
    await until(() => c.phase === 'booked');
  });
}

test('a shop’s pay may return what its fetch returned', async () => {
  const { c, calls } = await bookedElsewhere({});
  await c.paying.collect({ collect: () => new Response() });
  assert.deepEqual([c.phase, calls.filter(([method]) => method === 'book')], ['booked', []]);
});

test('a wrong argument of book leaves the hold as it was', async () => {
  const { c } = await bookedElsewhere({ book: () => Promise.reject(new TypeError('wants a payment')) });
  await assert.rejects(c.book(undefined), TypeError);
  assert.deepEqual([c.phase, c.memory.unanswered], ['held', []]);
});
