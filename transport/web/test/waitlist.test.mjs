import assert from 'node:assert/strict';
import test from 'node:test';
import { Best } from '../static/checkout/best.js';
import { BOOKED } from '../static/client/packed.js';
import { Waitlist } from '../static/waitlist/waitlist.js';
import { EVENT, fails, newBuyer } from './purchase.mjs';

/** Returns a buyer at an event whose seats are all sold. */
function soldOut(answers, options) {
  const buyer = newBuyer(answers, options);
  buyer.seats.apply(Array.from({ length: 12 }, (_, i) => [i, BOOKED]), 2);
  const mine = { entries: [], bookings: [], reads: 0, note: (kind, item) => (mine[kind] = [item]), refresh: () => mine.reads++ };
  return { ...buyer, mine, list: new Waitlist(buyer.c, mine) };
}

test('a party joins with the criteria of a search, and leaves', async () => {
  const asked = [];
  const event = { ...EVENT, ticket_types: { child: { Gold: { amount: 50, currency: 'EUR' } } } };
  const { c, list, calls } = soldOut({ joinWaitlist: (_, party) => (asked.push(party), { entry_id: 'wait_1', status: 'waiting' }), leaveWaitlist: () => null }, { event });
  const best = new Best(c);
  best.set({ quantity: 3, category: 'Gold', together: false, types: new Map([['child', 1]]) });
  assert.deepEqual([list.mayJoin, list.waits], [true, false]);
  await list.join(best.party());
  assert.deepEqual(asked, [{ quantity: 3, category: 'Gold', adjacent: false, ticket_types: { child: 1 }, holder_id: 'me' }]);
  assert.deepEqual([list.mayJoin, list.waits], [false, true]);
  await list.leave();
  assert.deepEqual([calls.at(-1).slice(0, 2), list.mayJoin, list.waits], [['leaveWaitlist', 'wait_1'], true, false]);
});

test('an invitation is asked for once the server wants one', async () => {
  let answer = fails({ code: 'invitation_required', status: 403 });
  const { c, list, mine } = soldOut({ joinWaitlist: (_, party) => answer(party) });
  await list.join({ quantity: 1 });
  assert.deepEqual([list.invitation, mine.reads, c.notice.kind], ['', 1, 'warn']);
  list.invitation = ' FAN-1 ';
  answer = (party) => ({ ...party, status: 'waiting' });
  await list.join({ quantity: 1 });
  assert.equal(list.entry.invitation, 'FAN-1');
});

test('a party that no row could seat is told what to change', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const { c, list } = soldOut({ joinWaitlist: fails({ code: 'bad_request', status: 400, field: 'quantity' }) });
  await list.join({ quantity: 8 });
  assert.match(c.notice.text, /choose fewer/);
});

test('the tickets that a buyer has count against the limit', () => {
  const { list, mine } = soldOut({}, { event: { ...EVENT, limits: { per_holder: 4, min_per_claim: 2 } } });
  const has = (n, status = 'booked') => ({ status, tickets: Array(n).fill({ event_id: EVENT.event_id }) });
  mine.bookings = [has(2), has(2, 'cancelled')];
  assert.deepEqual([list.most, list.mayJoin], [2, true]);
  mine.bookings = [has(3)];
  assert.equal(list.mayJoin, false);
});

test('nobody waits or joins once sales have ended', () => {
  const { list, mine } = soldOut({}, { event: { ...EVENT, offsale_at: '2020-01-01T00:00:00Z' } });
  mine.entries = [{ status: 'waiting' }];
  assert.deepEqual([list.waits, list.mayJoin], [false, false]);
});

test('a category that has only standing places can be waited for', () => {
  const { list, seats } = soldOut({}, { areas: [{ area_id: 'pit', name: 'Pit', category: 'Floor', capacity: 5 }] });
  const names = (free) => list.categories(free).map((category) => category.name);
  assert.deepEqual([names(false), names(true)], [['Gold', 'Floor'], ['Floor']]);
  seats.free[0] = 0;
  assert.deepEqual(names(true), []);
});
