import assert from 'node:assert/strict';
import test from 'node:test';
import { KeptGuests } from '../static/guests/keptguests.js';
import { Copies } from '../static/page/copies.js';
import { Order } from '../static/page/order.js';
import { Store } from './purchase.mjs';

const ID = 'v:2040-01-01';
const ticket = (ticket_id) => ({ ticket_id, event_id: ID });

/** Opens an order's link, and waits until its codes are saved. `server` has the responses by path. */
async function opened() {
  const server = {
    '/v1/guests/links': { token: 't', booking_id: 'b', holder_id: 'ada@example.org', event_id: ID },
    '/v1/bookings/b': { booking_id: 'b', status: 'booked', email: 'ada@example.org', amount: {}, tickets: [ticket('1'), ticket('2')] },
    [`/v1/events/${ID}`]: { event_id: ID, venue_id: 'v', name: 'Hamlet', starts_at: '2040-01-01T19:00:00Z' },
  };
  const fetch = async (url) => (url.endsWith('/code') ? new Response('<svg viewBox="0 0 9 9"><path d="M1"/>') : Response.json(server[url] ?? { items: [] }, { status: server[url]?.http ?? 200 }));
  const store = new Store();
  const copies = new Copies(store, '');
  let order;
  await new Promise((resolve) => {
    order = new Order({ client: { fetch }, link: 'link', copies, onChange: () => copies.list()[0]?.codes[2] && resolve() });
    order.refresh();
  });
  return { server, store, copies, order };
}

test('a copy follows its order, and has no address', async () => {
  const { server, store, copies, order } = await opened();
  assert.doesNotMatch([...store].join(), /ada@/);
  server['/v1/bookings/b'].tickets.pop();
  await order.refresh();
  assert.deepEqual(copies.list()[0].codes, { 1: { side: 9, path: 'M1' } });
  server['/v1/bookings/b'].status = 'cancelled';
  await order.refresh();
  assert.equal(store.size, 0);
});

test('a copy outlasts a failing server and an unpublished event, but not its link', async () => {
  const { server, copies, order } = await opened();
  server[`/v1/events/${ID}`] = { http: 404, code: 'unknown_event' };
  await order.refresh();
  assert.deepEqual([order.nights[0].savedAt, copies.list()[0].event.name], [0, 'Hamlet']);
  server['/v1/guests/links'] = { http: 404, code: 'not_found' };
  await order.refresh();
  assert.deepEqual([order.nights[0].savedAt > 0, copies.list().length], [true, 1]);
  server['/v1/guests/links'] = { http: 403, code: 'link_invalid' };
  await order.refresh();
  assert.deepEqual([order.dead, order.nights, copies.list()], [true, [], []]);
});

test('an open order saves nothing after a sign-out at its venue', async () => {
  const { store, copies, order } = await opened();
  for (const [venue, left] of [['other', 1], ['v', 0]]) {
    new KeptGuests(store, '', venue).forget();
    copies.remove(() => true);
    await order.refresh();
    assert.equal(copies.list().length, left);
  }
});

test('copies are deleted after the event, and so is what is no copy', async (t) => {
  const { store } = await opened();
  store.setItem('usher.copy. other', '{}');
  const leftAt = (time) => {
    t.mock.method(Date, 'now', () => Date.parse(time));
    return new Copies(store, '').list().length;
  };
  assert.deepEqual(['2040-01-02T19:00:00Z', '2040-01-04T00:00:00Z'].map(leftAt), [1, 0]);
});
