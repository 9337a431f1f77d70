import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { ServerClock } from '../static/event/clock.js';
import { readCode } from '../static/tickets/codes.js';
import { walletOf } from '../static/tickets/wallet.js';

const EUR = (amount) => ({ amount, currency: 'EUR' });
const SVG = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 73 73" shape-rendering="crispEdges"><path fill="#fff" d="M0 0h73v73H0z"/><path d="M4 4h7v1h-7z"/></svg>\n';
const ticket = (id, more) => ({ ticket_id: id, event_id: 'v:1', seat_id: `seat-${id}`, price: EUR(1000), ...more });
const booking = (id, tickets, more) => ({ booking_id: id, status: 'booked', amount: EUR(1000 * tickets.length + 200), tickets, ...more });
const ledger = (more, ...entries) => ({ currency: 'EUR', net: 2200, kept: 0, entries, ...more });
const ids = (tickets) => tickets.map((t) => t.ticket_id);
const settled = () => new Promise((resolve) => setImmediate(resolve));

/** Returns a wallet. `answers` has a function for each method of the server, and `show` replaces the bookings as the server would. */
function open(t, bookings, answers = {}, event = {}) {
  const [calls, reported, listeners, ending] = [[], [], [], new AbortController()];
  t.after(() => ending.abort());
  const usher = new Proxy({}, { get: (_, method) => async (...args) => (calls.push([method, ...args]), answers[method](...args)) });
  const visit = {
    usher, holderId: 'me', signal: ending.signal, clock: new ServerClock(), event: { event_id: 'v:1', ...event }, visitor: { mayBuy: true, mayCancel: false },
    mine: { bookings, known: true, refresh: async () => calls.push(['refresh']) },
    on: (topic, fn) => topic === 'mine' && listeners.push(fn), tell: () => {}, o: { report: (...args) => reported.push(args) },
  };
  const show = (...now) => {
    visit.mine.bookings = now;
    for (const fn of listeners) fn();
  };
  return { wallet: walletOf(visit), visit, calls, reported, show };
}

test('only tickets of this event and of bookings that stand are valid', (t) => {
  const { wallet, visit, reported } = open(t, [booking('a', [ticket('1'), ticket('2', { event_id: 'v:2' })]), booking('b', [ticket('3')], { status: 'cancelled' })]);
  assert.deepEqual(ids(wallet.valid), ['1']);
  assert.deepEqual([reported[0][0], ids(reported[0][1])], ['tickets', ['1']]);
  visit.event.status = 'cancelled';
  assert.deepEqual(wallet.valid, []);
});

test('giving back is offered only where the server would allow it', (t) => {
  const [plain, twoNights] = [booking('a', [ticket('1'), ticket('2', { checked_in_at: '2030-01-01T19:00:00Z' })]), booking('b', [ticket('3')], { items: [{}, {}] })];
  const { wallet, visit } = open(t, [plain, twoNights]);
  assert.deepEqual([ids(wallet.returnable('resale', plain)), wallet.returnable('resale', twoNights), wallet.returnable('cancel', plain)], [['1'], [], []]);
  assert.deepEqual(wallet.returnable('resale', plain, { ...visit.event, resale_closed: true }), []);
  visit.visitor.mayCancel = true;
  visit.event.offsale_at = '2020-01-01T00:00:00Z';
  assert.deepEqual([wallet.returnable('resale', plain), ids(wallet.returnable('cancel', plain))], [[], ['1']]);
});

test('the refund of a cancellation is what the server previews for each booking', async (t) => {
  const vat = (amount) => ({ name: 'VAT', percent: 7, included: true, amount });
  const previews = { a: { currency: 'EUR', refund: 107, tax: { rates: [vat(7)] } }, b: { refund: 0 }, c: { currency: 'EUR', refund: 214, tax: { rates: [vat(14)] } } };
  const { wallet, calls } = open(t, [booking('a', [ticket('1'), ticket('2')]), booking('b', [ticket('3')]), booking('c', [ticket('4')])], { previewCancel: (id) => previews[id] });
  assert.deepEqual(await wallet.previewCancel(new Set(['2', '3', '4'])), wallet.bookings.map((each) => ({ booking: each, ...previews[each.booking_id] })));
  assert.deepEqual(calls.map(([, id, o]) => [id, o.ticketIds, o.holderId]), [['a', ['2'], 'me'], ['b', ['3'], 'me'], ['c', ['4'], 'me']]);
});

test('tickets of two bookings are given back by their ids, and the result is read', async (t) => {
  const { wallet, calls } = open(t, [booking('a', [ticket('1'), ticket('2')]), booking('b', [ticket('3')]), booking('c', [ticket('4')])], { giveBack: () => ({}) });
  assert.equal(await wallet.giveUp('resale', new Set(['2', '4'])), null);
  assert.deepEqual(calls.map(([method, id, o]) => [method, id, o?.ticketIds, o?.holderId]), [['giveBack', 'a', ['2'], 'me'], ['giveBack', 'c', ['4'], 'me'], ['refresh', undefined, undefined, undefined]]);
});

test('a write is retried with its key only while its outcome is unknown', async (t) => {
  const outcomes = ['unknown', 'not_applied', 'not_applied'];
  const { wallet, calls } = open(t, [booking('a', [ticket('1')])], { cancel: () => Promise.reject(new UsherError({ code: 'no_quorum', outcome: outcomes.shift() })) });
  for (let n = 0; n < 3; n++) assert.equal((await wallet.giveUp('cancel', new Set(['1']))).code, 'no_quorum');
  const keys = calls.filter(([method]) => method === 'cancel').map(([, , o]) => o.idempotencyKey);
  assert.deepEqual([keys[0] === keys[1], keys[1] === keys[2], wallet.busy], [true, false, false]);
});

test('what was given back is read again whenever its booking changes', async (t) => {
  let items = [{ ticket_id: '2', status: 'on_sale' }, { ticket_id: '3', status: 'taken_back' }];
  const { wallet, calls, show } = open(t, [booking('a', [ticket('1'), ticket('2')])], { resale: () => ({ items }), takeBack: () => ({}) });
  assert.deepEqual(calls, []);
  const listed = booking('a', [ticket('1')], { ledger: ledger({ for_resale: 1000 }) });
  show(listed);
  show(listed);
  await settled();
  assert.deepEqual([ids(wallet.listedOf(listed)), calls.length], [['2'], 1]);
  await wallet.takeBack(listed, { seat_id: 's' }); // listed before cluster version 16
  assert.equal(calls[1][2].seatId, 's');
  items = [];
  show(booking('a', [ticket('1'), ticket('2')]));
  await settled();
  assert.deepEqual([wallet.listedOf(listed), wallet.replaced.size], [[], 0]);
});

test('a ticket that replaces another is marked as reissued or moved', (t) => {
  const { wallet, show } = open(t, [booking('a', [ticket('1'), ticket('2'), ticket('3')])], { resale: () => ({ items: [] }) });
  show(booking('a', [ticket('1'), ticket('4', { seat_id: 'seat-2' }), ticket('5')]));
  assert.deepEqual([...wallet.replaced], [['4', 'reissued'], ['5', 'moved']]);
});

test('a code is retried until it is there, is then kept, and goes with its ticket', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let answer = () => Promise.reject(new UsherError({ code: 'ticket_ended', status: 409 }));
  const { wallet: { codes }, calls, show } = open(t, [booking('a', [ticket('1'), ticket('2')])], { ticketCode: () => answer(), resale: () => ({ items: [] }) });
  assert.deepEqual([codes.of('1'), codes.of('2')], ['loading', 'loading']);
  await settled();
  assert.equal(codes.of('1'), 'failed');
  show(booking('a', [ticket('1')]));
  answer = () => SVG;
  t.mock.timers.tick(1000);
  await settled();
  assert.deepEqual(codes.of('1'), { side: 73, path: 'M4 4h7v1h-7z' });
  assert.deepEqual(calls.filter(([method]) => method === 'ticketCode').map(([, id]) => id), ['1', '2', '1']);
  assert.throws(() => readCode('<html>Log in to this network</html>'));
});
