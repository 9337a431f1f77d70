import assert from 'node:assert/strict';
import test from 'node:test';
import { forgetOtherBuyer, holderIn } from '../static/elements/buyer.js';
import { EVENT, Store, hold, newBuyer } from './purchase.mjs';

const token = (claims) => `head.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.signature`;

test('another buyer finds nothing of the one before, and other events keep theirs', async () => {
  const store = new Store([['usher.queue.series/tour', '{}'], ['cart', 'the shop’s own']]);
  const [night, matinee] = [{ ...EVENT, series: 'tour', created_at: '2029-01-01T00:00:00Z' }, { ...EVENT, event_id: `${EVENT.event_id}:15:00` }];
  for (const [event, holder] of [[night, 'ada@example.org'], [matinee, 'guest-7']]) {
    forgetOtherBuyer(store, event, holder);
    const { c } = newBuyer({ reserve: hold }, { event, store });
    c.bookings.add({ booking_id: 'book_1', seat_ids: ['s5'], status: 'booked' });
    c.choosing.toggle(0);
    await c.holdSeats();
  }
  const kept = (event) => {
    const { memory } = newBuyer({}, { event, store }).c;
    return [memory.holds.list().length, Number(store.has(`usher.has.${event.event_id}`))];
  };
  forgetOtherBuyer(store, night, 'ada@example.org');
  assert.deepEqual([kept(night), kept(matinee), store.has('usher.queue.series/tour')], [[1, 1], [1, 1], true]);
  assert.doesNotMatch(JSON.stringify([...store]), /example/);

  forgetOtherBuyer(store, night, 'bob');
  assert.deepEqual([kept(night), kept(matinee), store.has('usher.queue.series/tour'), store.has('cart')], [[0, 0], [1, 1], false, true]);
});

test('tokens of one holder are the same buyer', () => {
  assert.equal(holderIn(token({ sub: 'Zoë??>', exp: 1 })), holderIn(token({ sub: 'Zoë??>', exp: 22 })));
  assert.notEqual(holderIn(token({ sub: 'ada' })), holderIn(token({ sub: 'bob' })));
  assert.equal(holderIn('no token'), 'no token');
});

test('an event whose name ends like another one’s keeps its holds', () => {
  const store = new Store([['usher.hold.townhall:2030-01-01/hold_1', '{}'], ['usher.queue.event/townhall:2030-01-01', '{}']]);
  for (const holder of ['ada', 'bob']) forgetOtherBuyer(store, { event_id: 'hall:2030-01-01' }, holder);
  assert.equal([...store.keys()].filter((key) => key.includes('townhall')).length, 2);
});
