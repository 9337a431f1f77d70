import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { until } from './encode.mjs';
import { EVENT, Store, fails, hold, newBuyer } from './purchase.mjs';

test('choose, hold, extend, book', async () => {
  const { c, calls, store, session } = newBuyer({
    reserve: hold,
    extend: () => hold({ seat_ids: ['s0', 's1'] }),
    book: () => ({ booking_id: 'book_1', seat_ids: ['s0', 's1'], status: 'booked' }),
  });
  c.choosing.toggle(0);
  c.choosing.toggle(1);
  await c.holdSeats();
  assert.equal(c.phase, 'held');
  assert.deepEqual([...c.marks()], [[0, 'mine'], [1, 'mine']]);
  await c.extend();
  await c.book({ method: 'sandbox' });
  assert.equal(c.phase, 'booked');
  assert.deepEqual(calls.map(([m]) => m), ['reserve', 'extend', 'book']);
  assert.deepEqual(calls[2][1], { hold_id: 'hold_1', fencing_token: 7, payment: { method: 'sandbox' } });
  assert.equal(session.size, 0); // no request is stored
  assert.equal(store.size, 1);
});

test('a hold at the end of its life gets no more time, and can still be booked', async () => {
  const end = '2099-01-01T10:00:00Z';
  const refusal = () => { throw new UsherError({ code: 'not_extendable', status: 409, outcome: 'not_applied', expires_at: end }); };
  for (const extend of [() => ({ ...hold({ seat_ids: ['s0'] }), expires_at: end, extendable_until: end }), refusal]) {
    const expires_at = extend === refusal ? end : '2099-01-01T09:59:00Z';
    const { c } = newBuyer({ reserve: (body) => ({ ...hold(body), expires_at, extendable_until: '2099-01-01T11:00:00Z' }), extend });
    c.choosing.toggle(0);
    await c.holdSeats();
    assert.equal(c.held.extendable, true);
    await c.extend();
    assert.deepEqual([c.held.extendable, c.phase, Boolean(c.notice)], [false, 'held', extend === refusal]);
  }
});

test('with a waiting room, seats are chosen in one’s turn, and the admission is shown', async () => {
  const shown = [];
  let turn = false;
  let refused = 0;
  let explained = 0;
  const { c } = newBuyer({ reserve: (body, o) => { shown.push(o.admissionToken); if (!turn) throw new UsherError({ code: 'admission_replayed', status: 403, outcome: 'not_applied' }); return hold(body); } });
  c.admission = { isOpen: () => turn, showWhyClosed: () => explained++, token: () => (turn ? 'ua1.t' : ''), refused: () => refused++ };
  assert.equal(c.choosing.toggle(0), false);
  assert.deepEqual([c.choice.total, explained, c.notice], [0, 1, null]);
  turn = true;
  assert.equal(c.choosing.toggle(0), true);
  turn = false; // the turn ends before the request arrives
  await c.holdSeats();
  assert.deepEqual([c.phase, refused], ['choosing', 1]);
  assert.match(c.notice.text, /time in the shop is over/);
  turn = true;
  await c.holdSeats();
  assert.deepEqual([c.phase, shown], ['held', ['', 'ua1.t']]);
});

test('no more than eight, and nothing that is taken', () => {
  const { c, seats } = newBuyer();
  seats.apply([[11, 2]], 2);
  assert.equal(c.choosing.toggle(11), false);
  for (let i = 0; i < 10; i++) c.choosing.toggle(i);
  assert.equal(c.choice.selection.size, 8);
  c.choosing.toggle(0);
  assert.equal(c.choice.selection.size, 7);
});

test('a chosen seat that others take is lost at once, and said so', () => {
  const { c, seats, said } = newBuyer();
  c.choosing.toggle(3);
  c.choosing.toggle(4);
  c.choosing.seatsChanged(seats.apply([[3, 1]], 2));
  assert.deepEqual([[...c.choice.selection], [...c.choice.lost.keys()]], [[4], [3]]);
  assert.match(said.at(-1), /taken by someone else/);
});

test('a refusal keeps what can still be had and shows what is offered', async () => {
  const refused = { code: 'seats_unavailable', status: 409, outcome: 'not_applied', conflicts: [{ seat_id: 's0', status: 'held' }], alternatives: [['s5', 's6'], ['s7']] };
  const { c } = newBuyer({ reserve: fails(refused) });
  c.choosing.toggle(0);
  c.choosing.toggle(1);
  await c.holdSeats();
  assert.equal(c.phase, 'choosing');
  assert.deepEqual([[...c.choice.selection], [...c.choice.lost.keys()], c.choice.alternatives.length], [[1], [0], 2]);
  c.choosing.takeAlternative(['s7']); // replaces the lost seat only
  assert.deepEqual([...c.choice.selection], [1, 7]);
});

test('an offer for the whole order replaces it', async () => {
  const { c } = newBuyer({ reserve: fails({ code: 'seats_unavailable', outcome: 'not_applied', conflicts: [{ seat_id: 's0' }], alternatives: [['s5', 's6']] }) });
  c.choosing.toggle(0);
  c.choosing.toggle(1);
  await c.holdSeats();
  c.choosing.takeAlternative(['s5', 's6']);
  assert.deepEqual([...c.choice.selection], [5, 6]);
});

test('an unknown outcome is repeated with the same key, a known one with another', async () => {
  let answer = fails({ code: 'no_quorum', outcome: 'unknown' });
  const { c, calls } = newBuyer({ reserve: (b) => answer(b) });
  c.choosing.toggle(0);
  await c.holdSeats();
  assert.match(c.notice.text, /do not know/);
  await c.holdSeats();
  assert.equal(calls[0][2], calls[1][2]);
  answer = fails({ code: 'no_quorum', outcome: 'not_applied' });
  await c.holdSeats();
  answer = hold;
  await c.holdSeats();
  assert.equal(c.phase, 'held');
  assert.equal(calls[1][2], calls[2][2]);
  assert.notEqual(calls[2][2], calls[3][2]);
});

test('a reload in the middle of a hold request finds the hold', async () => {
  const stores = { session: new Store(), store: new Store() };
  const first = newBuyer({ reserve: () => new Promise(() => {}) }, stores);
  first.c.choosing.toggle(0);
  first.c.holdSeats(); // never answered: the page is closed
  const second = newBuyer({ reserve: hold }, stores);
  await second.c.restore();
  assert.equal(second.c.phase, 'held');
  assert.equal(second.calls[0][2], first.calls[0][2]);
  assert.deepEqual(second.calls[0][1], first.calls[0][1]);
});

test('a reload while held, and one while paying', async () => {
  const stores = { session: new Store(), store: new Store() };
  const first = newBuyer({ reserve: hold, book: () => new Promise(() => {}) }, stores);
  first.c.choosing.toggle(2);
  await first.c.holdSeats();
  const second = newBuyer({ reservation: () => hold({ seat_ids: ['s2'] }), book: () => new Promise(() => {}) }, stores);
  await second.c.restore();
  assert.deepEqual([second.c.phase, second.c.held.seats], ['held', [2]]);
  second.c.book({ method: 'sandbox' });
  const third = newBuyer({ reservation: () => hold({ seat_ids: ['s2'] }), book: () => ({ booking_id: 'book_9', seat_ids: ['s2'] }) }, stores);
  await third.c.restore();
  assert.equal(third.c.phase, 'booked');
  assert.equal(third.calls.find(([m]) => m === 'book')[2], second.calls.find(([m]) => m === 'book')[2]);
});

for (const code of ['payment_declined', 'hold_expired', 'stale_fencing_token']) {
  test(`${code} ends the hold and offers the same seats again`, async () => {
    const { c } = newBuyer({ reserve: hold, book: fails({ code, outcome: 'applied' }) });
    c.choosing.toggle(0);
    await c.holdSeats();
    await c.book({ method: 'sandbox' });
    assert.deepEqual([c.phase, c.held.hold, c.choice.again.seats], ['choosing', null, [0]]);
    assert.match(c.notice.text, /not been charged/);
  });
}

test('a hold that runs out is told by the server', async () => {
  const { c, watches } = newBuyer({ reserve: hold });
  c.choosing.toggle(0);
  await c.holdSeats();
  watches[0]({ hold_id: 'hold_other', status: 'expired' });
  assert.equal(c.phase, 'held');
  watches[0]({ hold_id: 'hold_1', status: 'expired' });
  assert.deepEqual([c.phase, c.choice.again.seats], ['choosing', [0]]);
});

test('a button that is pressed while the hold ends does nothing any more', async () => {
  const { c, calls, watches } = newBuyer({ reserve: hold });
  c.choosing.toggle(0);
  await c.holdSeats();
  watches[0]({ hold_id: 'hold_1', status: 'expired' });
  await c.extend();
  await c.release();
  await c.book({ method: 'sandbox' });
  assert.deepEqual([c.phase, c.choice.again.seats, calls.length], ['choosing', [0], 1]);
});

test('the countdown’s end asks; the server may know better', async () => {
  const { c } = newBuyer({ reserve: hold, reservation: () => hold({ seat_ids: ['s0'] }) });
  c.choosing.toggle(0);
  await c.holdSeats();
  await c.ranOut();
  assert.equal(c.phase, 'held');
});

test('a slow payment is waited for', async () => {
  const { c, watches } = newBuyer({ reserve: hold, book: () => ({ status: 'paying', hold_id: 'hold_1' }) });
  c.choosing.toggle(0);
  await c.holdSeats();
  await c.book({ method: 'sandbox', outcome: 'late' });
  assert.equal(c.phase, 'paying');
  watches[0]({ hold_id: 'hold_1', status: 'booked' });
  await until(() => c.phase === 'booked');
  assert.deepEqual(c.booking.seat_ids, ['s0']);
});

test('released seats go, and nothing is left behind', async () => {
  const { c, session, store } = newBuyer({ reserve: hold, release: () => null });
  c.choosing.toggle(0);
  await c.holdSeats();
  await c.release();
  assert.deepEqual([c.phase, c.marks().size, session.size, store.size], ['choosing', 0, 0, 0]);
});

test('a storage that is forbidden costs nothing but the memory', async () => {
  const forbidden = { getItem: () => { throw new Error('no'); }, setItem: () => { throw new Error('no'); }, removeItem: () => { throw new Error('no'); } };
  const { c } = newBuyer({ reserve: hold }, { session: forbidden, store: forbidden });
  c.choosing.toggle(0);
  await c.holdSeats();
  assert.equal(c.phase, 'held');
});

const AREAS = [{ area_id: 'pit', name: 'Pit', capacity: 100, category: 'Gold' }, { area_id: 'hill', name: 'Hill', capacity: 3, category: 'Gold' }];

test('places in standing areas, with seats and without', async () => {
  const { c, calls } = newBuyer({ reserve: (b) => hold({ seat_ids: b.seat_ids ?? [] }, { areas: b.areas }), release: () => null, book: () => ({ booking_id: 'book_1', seat_ids: [], areas: [{ area_id: 'hill', quantity: 3 }], status: 'booked' }) }, { areas: AREAS });
  c.choosing.toggle(0);
  for (let k = 0; k < 5; k++) c.choosing.addPlaces(1, 1);
  assert.deepEqual([...c.choice.standing.chosen], [[1, 3]]); // the area is full
  assert.equal(c.choice.total, 4);
  for (let k = 0; k < 9; k++) c.choosing.addPlaces(0, 1);
  assert.equal(c.choice.total, 8); // at most eight in all
  for (let k = 0; k < 9; k++) c.choosing.addPlaces(0, -1);
  await c.holdSeats();
  assert.deepEqual(calls[0][1], { event_id: EVENT.event_id, holder_id: 'me', seat_ids: ['s0'], areas: [{ area_id: 'hill', quantity: 3 }] });
  assert.deepEqual([c.phase, c.choice.total, [...c.held.places]], ['held', 0, [[1, 3]]]);
  c.choosing.addPlaces(0, 1);
  assert.equal(c.choice.total, 0); // not while places are held
  await c.release();
  c.choosing.addPlaces(1, 1);
  await c.holdSeats();
  assert.deepEqual(calls[2][1], { event_id: EVENT.event_id, holder_id: 'me', areas: [{ area_id: 'hill', quantity: 1 }] });
  await c.book({ method: 'sandbox' });
  assert.deepEqual([c.phase, c.tickets.at(-1).areas], ['booked', [{ area_id: 'hill', quantity: 3 }]]);
});

test('an area that others fill leaves fewer chosen, and says so', async () => {
  const { c, said } = newBuyer({ reserve: fails({ code: 'seats_unavailable', status: 409, outcome: 'not_applied', areas: [{ area_id: 'hill', left: 1 }] }) }, { areas: AREAS });
  c.choosing.addPlaces(1, 1);
  c.choosing.addPlaces(1, 1);
  c.choosing.addPlaces(1, 1);
  c.choosing.areasChanged([100, 2]);
  assert.deepEqual([...c.choice.standing.chosen], [[1, 2]]);
  assert.match(said.at(-1), /fewer places/);
  await c.holdSeats();
  assert.deepEqual([c.phase, [...c.choice.standing.chosen]], ['choosing', [[1, 1]]]);
  assert.match(c.notice.text, /one place from your selection/);
});

test('an area without a count keeps the one that it had', async () => {
  const answers = [[{ area_id: 'hill' }], [{ area_id: 'hill', left: 1 }]];
  const { c, seats } = newBuyer({ reserve: () => fails({ code: 'seats_unavailable', status: 409, outcome: 'not_applied', areas: answers.shift() })() }, { areas: AREAS });
  c.choosing.addPlaces(1, 1);
  await c.holdSeats();
  assert.deepEqual(seats.free, [null, null]); // null: the map and the list both show the capacity
  await c.holdSeats();
  assert.deepEqual(seats.free, [null, 1]); // nothing was said of the other area
  c.choosing.areasChanged([undefined, 0]); // live counts, of which the first has not come yet
  assert.deepEqual(seats.free, [null, 0]);
  c.choosing.areasChanged([7]);
  assert.deepEqual(seats.free, [7, 0]);
});

test('the best there are, and what was got instead', async () => {
  const { c, calls, said } = newBuyer({ reserve: () => hold({ seat_ids: ['s5', 's6'] }, { substituted: [{ wanted: 's1', got: 's6' }], routing: { pattern: 'skip_locked', because: 'hot' } }) });
  await c.holdBest({ quantity: 2, adjacent: false });
  assert.deepEqual(calls[0][1], { event_id: EVENT.event_id, holder_id: 'me', best: { quantity: 2, adjacent: false } });
  assert.deepEqual([c.phase, c.held.seats, c.held.hold.routing.pattern], ['held', [5, 6], 'skip_locked']);
  assert.deepEqual(c.held.instead(), ['You got S, row 1: 6 instead of S, row 1: 1.']);
  assert.match(said.at(-1), /instead of/);
});

test('what the server suggests can be taken', async () => {
  const { c } = newBuyer({ reserve: fails({ code: 'seats_unavailable', outcome: 'not_applied', conflicts: [{ seat_id: 's0' }], suggested: [{ wanted: 's0', got: 's7' }] }) });
  c.choosing.toggle(0);
  c.choosing.toggle(1);
  await c.holdSeats();
  assert.deepEqual([[...c.choice.selection], c.choice.suggested.length], [[1], 1]);
  c.choosing.takeSuggested();
  assert.deepEqual([[...c.choice.selection].sort(), c.choice.lost.size, c.choice.suggested.length], [[1, 7], 0, 0]);
});

test('no best seats left is said as such', async () => {
  const { c } = newBuyer({ reserve: fails({ code: 'seats_unavailable', outcome: 'not_applied', conflicts: [] }) });
  await c.holdBest({ quantity: 8 });
  assert.deepEqual([c.phase, c.notice.kind], ['choosing', 'warn']);
  assert.match(c.notice.text, /no matching seats/);
});
