import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { KeptHolds, browserStorage } from '../static/client/kept.js';
import { later, until } from './encode.mjs';
import { Store, fails, hold, newBuyer } from './purchase.mjs';

const gone = fails({ code: 'unknown_hold', status: 404 });

/** Tells a tab that another one has changed the storage. */
const hears = ({ c }) => {
  const { onStorage, prefix } = c.memory.holds;
  onStorage({ key: prefix });
};

/** Returns one server for several tabs, their shared storage, and a function that opens a tab. */
function browser(answers = {}) {
  const server = { state: {}, reserve: (b) => (server.state = hold(b)), reservation: () => server.state, release: () => (server.state = { ...server.state, status: 'released' }), ...answers };
  const store = new Store();
  return { server, store, tab: () => newBuyer(server, { store }) };
}

test('a closed tab loses nothing: the next one has the hold', async () => {
  const { tab, store } = browser();
  const first = tab();
  first.c.choosing.toggle(2);
  await first.c.holdSeats();
  assert.doesNotMatch(JSON.stringify([...store]), /me"/); // the holder is not stored
  const second = tab();
  await second.c.restore();
  assert.deepEqual([second.c.phase, second.c.held.seats, second.c.held.hold.fencing_token, second.watches.length], ['held', [2], 7, 1]);
});

test('an open tab shows what another one holds, and forgets it with it', async () => {
  const { tab, store } = browser();
  const [first, second] = [tab(), tab()];
  second.c.choosing.toggle(5);
  first.c.choosing.toggle(2);
  await first.c.holdSeats();
  hears(second);
  await until(() => second.c.phase === 'held');
  assert.deepEqual([second.c.held.seats, second.c.choice.total], [[2], 0]);
  await first.c.release();
  assert.equal(store.size, 0);
  hears(second);
  await until(() => second.c.phase === 'choosing');
  assert.deepEqual([second.c.held.hold, store.size], [null, 0]);
});

test('what one tab books is the other’s ticket too, once', async () => {
  const { tab, server, store } = browser({ book: () => ({ booking_id: 'book_1', seat_ids: ['s2'], status: 'booked' }), booking: (id) => ({ booking_id: id, seat_ids: ['s2'], status: 'booked' }) });
  const [first, second] = [tab(), tab()];
  first.c.choosing.toggle(2);
  await first.c.holdSeats();
  hears(second);
  await until(() => second.c.phase === 'held');
  await first.c.book({ method: 'sandbox' });
  server.state = { ...server.state, status: 'booked', booking_id: 'book_1' };
  hears(second);
  await until(() => second.c.phase === 'booked');
  await later(5);
  assert.deepEqual([first.c.tickets.length, second.c.tickets.length, store.size], [1, 1, 1]);
});

test('a payment in progress is followed in a new tab, and not made again', async () => {
  const { tab, server } = browser({ book: () => new Promise(() => {}) });
  const first = tab();
  first.c.choosing.toggle(2);
  await first.c.holdSeats();
  first.c.book({ method: 'sandbox' }); // the tab is closed before the answer
  const second = tab();
  await second.c.restore();
  assert.equal(second.c.phase, 'held'); // the server has no payment yet
  assert.equal(second.calls.filter(([m]) => m === 'book').length, 0);
  second.c.book({ method: 'sandbox' });
  const [key] = [first, second].map((t) => t.calls.find(([m]) => m === 'book')[2]).filter((k, i, all) => all.indexOf(k) === i);
  assert.equal(second.calls.find(([m]) => m === 'book')[2], key); // the same key: the order is paid once
  server.state = { ...server.state, status: 'paying', payment: { status: 'pending', method: 'sandbox' } };
  const third = tab();
  await third.c.restore();
  assert.equal(third.c.phase, 'paying');
});

test('two holds of two tabs are both found, one after the other', async () => {
  const holds = new Map();
  const { tab } = browser({
    reserve: (b) => { const h = hold(b, { hold_id: `hold_${b.seat_ids[0]}` }); holds.set(h.hold_id, h); return h; },
    reservation: (id) => holds.get(id) ?? gone(),
    release: ({ hold_id }) => { holds.delete(hold_id); return null; },
  });
  const [first, second] = [tab(), tab()];
  first.c.choosing.toggle(1);
  second.c.choosing.toggle(2);
  await Promise.all([first.c.holdSeats(), second.c.holdSeats()]);
  const third = tab();
  await third.c.restore();
  const [one] = third.c.held.seats;
  await third.c.release();
  await until(() => third.c.phase === 'held');
  assert.deepEqual([one, ...third.c.held.seats].sort(), [1, 2]);
});

const lost = fails({ code: 'no_quorum', outcome: 'unknown' });
const keysOf = ({ calls }, method) => calls.filter(([m]) => m === method).map(([, , key]) => key);

test('a retry keeps its key, whatever the other tabs send meanwhile', async () => {
  const { tab, server } = browser({ reserve: lost });
  const [first, second] = [tab(), tab()];
  first.c.choosing.toggle(1);
  second.c.choosing.toggle(2);
  for (const { c } of [first, second, first, second]) await c.holdSeats();
  const [a, b] = [first, second].map((t) => keysOf(t, 'reserve'));
  assert.deepEqual([a[0] === a[1], b[0] === b[1], a[0] === b[0]], [true, true, false]);
  server.reserve = (b) => hold(b);
  await second.c.holdSeats(); // its answer ends its own request only
  await first.c.holdSeats();
  assert.equal(keysOf(first, 'reserve')[2], a[0]);
});

test('a retry keeps its key, whatever the same tab sends meanwhile', async () => {
  const { c, calls } = browser({ reserve: lost }).tab();
  for (const i of [1, 2, 2]) {
    c.choosing.toggle(i);
    await c.holdSeats(); // 1, then 1 and 2, then 1 again
  }
  const reserves = keysOf({ calls }, 'reserve');
  assert.deepEqual([reserves[0] === reserves[1], reserves[0] === reserves[2]], [false, true]);
});

test('a retry keeps its key when the storage is full', async () => {
  const store = new Store();
  store.setItem = () => { throw new Error('QuotaExceededError'); };
  const t = newBuyer({ reserve: lost }, { store });
  t.c.choosing.toggle(1);
  await t.c.holdSeats();
  await t.c.holdSeats();
  const [a, b] = keysOf(t, 'reserve');
  assert.equal(a, b);
});

test('a reload repeats the last choice, not one that the buyer gave up', async () => {
  const stores = { session: new Store(), store: new Store() };
  const first = newBuyer({ reserve: lost }, stores);
  for (const i of [1, 2]) {
    first.c.choosing.toggle(i);
    await first.c.holdSeats();
  }
  const second = newBuyer({ reserve: fails({ code: 'not_on_sale', outcome: 'not_applied' }) }, stores);
  await second.c.restore();
  assert.deepEqual(second.calls.map(([m, body]) => [m, body.seat_ids]), [['reserve', ['s1', 's2']]]);
});

test('old requests go, of all events', () => {
  const at = Date.now() - 48 * 3_600_000;
  const store = new Store(['reserve', 'book', 'cancel'].map((kind) => [`usher.pending.e/${kind}`, JSON.stringify({ kind, at, key: kind })]));
  newBuyer({}, { store });
  assert.deepEqual([...store.keys()], []);
});

test('a hold that ended long ago is forgotten without a word', async () => {
  const { tab, server, store } = browser();
  const first = tab();
  first.c.choosing.toggle(2);
  await first.c.holdSeats();
  server.state = { ...server.state, status: 'expired', server_time: new Date(Date.now() + 3_600_000).toISOString() };
  const second = tab();
  await second.c.restore();
  assert.deepEqual([second.c.phase, second.c.notice, store.size], ['choosing', null, 0]);
});

test('a hold that cannot be asked about now is not lost', async () => {
  const { tab, server, store } = browser();
  const first = tab();
  first.c.choosing.toggle(2);
  await first.c.holdSeats();
  server.reservation = fails({ code: 'network', retryable: false });
  const second = tab();
  await second.c.restore();
  assert.deepEqual([second.c.phase, second.c.notice.kind, store.size], ['choosing', 'warn', 1]);
  server.reservation = () => server.state;
  await second.c.restore();
  assert.equal(second.c.phase, 'held');
});

test('other events and other servers have holds of their own', async () => {
  const store = new Store();
  const of = (eventId, base = '') => new KeptHolds({ usher: { base, reservation: async (id) => hold({ seat_ids: [] }, { hold_id: id }) }, eventId, store });
  const [a, b, c] = [of('v:2030-01-01'), of('v:2030-01-01:20:00'), of('v:2030-01-01', 'https://tickets.example')];
  a.add(hold({ seat_ids: [] }));
  assert.deepEqual([a.list().length, b.list().length, c.list().length], [1, 0, 0]);
  assert.equal(await b.find(), null);
  assert.deepEqual([(await a.find()).hold_id, (await a.find()).fencing_token], ['hold_1', 7]);
  for (const kept of [a, b, c]) kept.close();
});

test('a shop finds the hold until it is over', async () => {
  const store = new Store();
  let status = 'held';
  const kept = new KeptHolds({ usher: { base: '', reservation: async () => { if (!status) throw new UsherError({ code: 'unknown_hold', status: 404 }); return hold({ seat_ids: ['s1'] }, { status }); } }, eventId: 'e', store });
  for (const end of ['booked', 'released', 'expired', '']) {
    status = 'held';
    kept.add(hold({ seat_ids: ['s1'] }, { items: [{ event_id: 'e', fencing_token: 3 }, { event_id: 'f', fencing_token: 4 }] }));
    assert.deepEqual((await kept.find()).fencing_tokens, { e: 3, f: 4 });
    status = end;
    assert.equal(await kept.find(), null);
    assert.equal(store.size, 0);
  }
});

test('old entries go, of all events, and others’ writing stays', () => {
  const store = new Store([['usher.hold.e/hold_0', JSON.stringify({ hold_id: 'hold_0', until: Date.now() - 1 })], ['usher.hold.x', '{{'], ['theirs', '1']]);
  new KeptHolds({ usher: { base: '', reservation: async () => null }, eventId: 'f', store });
  assert.deepEqual([...store.keys()], ['usher.hold.x', 'theirs']);
});

test('a browser that forbids its storage has one for as long as the page', () => {
  Object.defineProperty(globalThis, 'localStorage', { configurable: true, get: () => { throw new Error('SecurityError'); } });
  try {
    const storage = browserStorage('localStorage');
    storage.setItem('a', '1');
    assert.deepEqual([storage.getItem('a'), storage.length, storage.key(0), storage.getItem('b')], ['1', 1, 'a', null]);
    storage.removeItem('a');
    assert.equal(storage.length, 0);
  } finally {
    delete globalThis.localStorage;
  }
});
