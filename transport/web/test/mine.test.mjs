import assert from 'node:assert/strict';
import test from 'node:test';
import { Mine } from '../static/event/mine.js';
import { Usher } from '../static/usher.js';
import { Socket, until } from './encode.mjs';
import { EVENT, Store, fails, hold, newBuyer } from './purchase.mjs';

const booking = (booking_id, more) => ({ booking_id, status: 'booked', seat_ids: ['s1', 's2'], booked_at: '2030-01-01T00:00:00Z', ...more });

/** Returns a buyer's things in simulated time. `server` has the items by id, and `reads` the requests. */
function page(t, { crowd = false, store = new Store(), server = {} } = {}) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  Socket.all = [];
  const reads = [];
  const fetch = async (url) => {
    const { pathname, searchParams } = new URL(url);
    const [, , list, id] = pathname.split('/');
    reads.push([id ?? list, searchParams.get('consistency')].filter(Boolean).join(' '));
    const prefix = { reservations: 'hold', bookings: 'book', waitlist: 'wait' }[list];
    const all = Object.keys(server).filter((key) => key.startsWith(prefix)).map((key) => server[key]);
    const from = Number(searchParams.get('after'));
    const to = from + (server.pageSize ?? 1000);
    const found = id ? server[id] : { items: all.slice(from, to), next: to < all.length ? String(to) : undefined };
    await server.slow;
    if (server.down) return Response.json({ code: 'no_quorum', retryable: true }, { status: 503 });
    return found ? Response.json(found) : Response.json({ code: 'unknown_booking' }, { status: 404 });
  };
  const usher = new Usher({ base: 'http://127.0.0.1:1', fetch, WebSocket: Socket, attempts: 1, headers: () => ({}) });
  const live = usher.live();
  Object.assign(live.o, { idleMs: 1e9, answerMs: 1e9 });
  live.letMapsWait(crowd);
  const mine = new Mine({ usher, live, event: { ...EVENT, created_at: 'then' }, holderId: 'me', store, onChange: () => {} });
  mine.follow(() => true);
  const pass = async (seconds = 0) => {
    for (let i = 0; i <= seconds; i++) {
      if (i > 0) t.mock.timers.tick(1000);
      for (let turn = 0; turn < 8; turn++) await new Promise(setImmediate);
    }
  };
  const say = (has) => {
    const socket = Socket.all.at(-1);
    if (socket.readyState === 0) socket.open();
    socket.say({ id: socket.sent[0].id, holder: { holds: {}, bookings: {}, entries: {}, ...has } });
    return pass();
  };
  return { mine, server, reads, say, pass, store };
}

test('a buyer who has nothing makes no request', async (t) => {
  const { mine, reads, say, pass } = page(t);
  await say({});
  await pass(100);
  assert.deepEqual([mine.known, reads, Socket.all[0].sent[0].subscribe], [true, [], { event_id: EVENT.event_id, topic: 'holder', holder_id: 'me' }]);
});

test('a short page of bookings is not taken for the last', async (t) => {
  const ids = Array.from({ length: 40 }, (_, i) => `book_${i}`);
  const { mine, reads, say } = page(t, { server: { pageSize: 30, ...Object.fromEntries(ids.map((id) => [id, booking(id)])) } });
  await say({ bookings: Object.fromEntries(ids.map((id) => [id, 'a'])) });
  assert.deepEqual([mine.bookings.map((b) => b.booking_id), reads], [ids, ['bookings', 'bookings']]);
});

test('only what has a new revision is read, also after a reconnect', async (t) => {
  const { mine, server, reads, say, pass } = page(t, { server: { book_1: booking('book_1'), book_2: booking('book_2') } });
  await say({ bookings: { book_1: 'a', book_2: 'a' } });
  const [first, second] = mine.bookings;
  Socket.all[0].fail();
  await pass(12);
  server.book_2 = booking('book_2', { status: 'cancelled' });
  await say({ bookings: { book_1: 'a', book_2: 'b' } });
  assert.deepEqual(reads, ['book_1', 'book_2', 'book_2 leader']);
  assert.deepEqual([mine.bookings[0] === first, second.status, mine.bookings[1].status], [true, 'booked', 'cancelled']);
});

test('a node that is behind takes nothing away, but an erasure and the end of a hold do', async (t) => {
  const { mine, server, say } = page(t, { server: { book_1: booking('book_1'), hold_1: hold({}) } });
  await say({ holds: { hold_1: 'a' } });
  mine.note('bookings', server.book_1);
  await say({});
  assert.deepEqual([mine.bookings.length, mine.holds.length], [1, 1]);
  delete server.book_1;
  server.hold_1.status = 'released';
  await say({});
  assert.deepEqual([mine.bookings, mine.holds], [[], []]);
});

test('a read that began before a write does not undo it', async (t) => {
  const { mine, server, pass } = page(t);
  const { promise, resolve: respond } = Promise.withResolvers();
  server.slow = promise;
  const read = mine.refresh();
  await pass();
  mine.note('bookings', (server.book_1 = booking('book_1')));
  respond();
  await read;
  assert.equal(mine.bookings.length, 1);
});

test('many bookings are read as a list, and a failed read is retried', async (t) => {
  const ids = [1, 2, 3, 4, 5, 6].map((n) => `book_${n}`);
  const { mine, server, reads, say, pass } = page(t, { server: { ...Object.fromEntries(ids.map((id) => [id, booking(id)])), down: true } });
  await say({ bookings: Object.fromEntries(ids.map((id) => [id, 'a'])) });
  assert.deepEqual([mine.known, mine.error.code], [false, 'no_quorum']);
  server.down = false;
  await pass(4);
  assert.deepEqual([mine.bookings.length, mine.error, reads], [6, null, ['bookings', 'bookings']]);
});

test('without a websocket the lists are read, and polled if there is something', async (t) => {
  const { mine, server, pass } = page(t, { server: { book_1: booking('book_1') } });
  await pass(3);
  assert.equal(mine.bookings.length, 1);
  server.book_1 = booking('book_1', { status: 'cancelled' });
  await pass(45);
  assert.equal(mine.bookings[0].status, 'cancelled');
});

test('the crowd makes no request and opens no websocket, unless asked', async (t) => {
  const { mine, reads, pass } = page(t, { crowd: true, server: { book_1: booking('book_1') } });
  await pass(200);
  assert.deepEqual([mine.paused, mine.known, reads, Socket.all], [true, false, [], []]);
  await mine.refresh();
  await pass(200);
  assert.deepEqual([mine.paused, mine.bookings.length, reads.length], [false, 1, 3]);
});

test('the checkout shows an offer, and pays for it', async () => {
  const offered = hold({ seat_ids: ['s3'] });
  const { c, calls } = newBuyer({ reservation: () => offered, book: () => booking('book_1', { seat_ids: ['s3'] }) });
  await c.restore();
  c.mine.note('entries', { entry_id: 'wait_1', status: 'offered', hold_id: offered.hold_id });
  c.mine.note('holds', offered);
  await until(() => c.phase === 'held');
  assert.deepEqual([c.offer.entry_id, c.marks().get(3)], ['wait_1', 'mine']);
  await c.book({ method: 'sandbox' });
  assert.deepEqual([c.phase, calls.at(-1)[1].fencing_token], ['booked', 7]);
});

test('a hold that has just ended is not adopted, nor one over several events', async () => {
  const { c, said, calls } = newBuyer({ reservation: () => hold({}, { status: 'released' }) });
  c.mine.holds = [hold({}), hold({}, { hold_id: 'hold_2', items: [{}, {}] })];
  await c.restore();
  assert.deepEqual([c.phase, said, calls.length], ['choosing', [], 1]);
});

test('a map alone leaves the holds of its backend alone', async () => {
  const { c, calls } = newBuyer();
  c.asks = () => false;
  c.mine.holds = [hold({})];
  await c.restore();
  assert.deepEqual([c.phase, calls], ['choosing', []]);
});

test('the hold of a claim without a response is found, and its key is not used again', async () => {
  const { c } = newBuyer({ reserve: fails({ code: 'network', outcome: 'unknown' }), reservation: () => hold({ seat_ids: ['s0'] }) });
  await c.restore();
  c.choosing.toggle(0);
  await c.holdSeats();
  c.mine.note('holds', hold({}));
  await until(() => c.phase === 'held');
  assert.deepEqual(c.memory.unanswered, []);
});

test('seats that the box office takes away are no longer marked or confirmed', async () => {
  const { c } = newBuyer({ reserve: hold, book: () => booking('book_1') });
  c.choosing.choose([1, 2]);
  await c.holdSeats();
  await c.book({ method: 'sandbox' });
  c.mine.note('bookings', booking('book_1', { seat_ids: ['s7'] }));
  assert.deepEqual([c.booking.seat_ids, [...c.marks()]], [['s7'], [[7, 'booked']]]);
  c.mine.note('bookings', booking('book_1', { status: 'cancelled' }));
  assert.deepEqual([c.phase, c.tickets, c.marks().size], ['choosing', [], 0]);
});
