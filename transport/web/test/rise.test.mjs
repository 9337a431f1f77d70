import assert from 'node:assert/strict';
import test from 'node:test';
import { HELD } from '../static/client/packed.js';
import { EVENT, Store, fails, hold, newBuyer } from './purchase.mjs';

const EUR = (amount) => ({ amount, currency: 'EUR' });
const SANDBOX = { method: 'sandbox' };

/** Returns a buyer whose page lists seats at 40 euros, and whose server holds them at `each` cents. */
function buyer(each, stores = {}, fee = 0) {
  const event = { ...EVENT, settings_version: 1, prices: { Gold: EUR(4000) } };
  const priced = (seat_ids) => hold({ seat_ids }, { amount: EUR(each * seat_ids.length + fee), price: { places: seat_ids.map((seat_id) => ({ seat_id, price: EUR(each) })), fees: [{ name: 'order', amount: EUR(fee) }] } });
  const s = newBuyer({ reserve: (body) => priced(body.seat_ids ?? ['s4']), reservation: () => priced(['s0', 's1']), book: () => ({ booking_id: 'book_1', seat_ids: ['s0'] }) }, { event, ...stores });
  const learn = (listed = each) => {
    const before = { ...event };
    Object.assign(event, { settings_version: 2, prices: { Gold: EUR(listed) } });
    s.c.eventChanged(before);
  };
  return { ...s, learn, paid: () => s.calls.some(([method]) => method === 'book') };
}

for (const when of ['before', 'after']) {
  test(`a higher price is paid only once it is accepted, if the page learns of it ${when} the hold`, async () => {
    const { c, learn, paid } = buyer(6000);
    c.choosing.choose([0, 1]);
    if (when === 'before') learn();
    await c.holdSeats();
    if (when === 'after') learn();
    assert.deepEqual([c.rise.text, c.notice], ['These 2 seats now cost €60.00 each, not €40.00.', null]);
    await c.book(SANDBOX);
    await c.paying.collect({ collect: () => assert.fail('the card was asked for') });
    assert.equal(paid(), false);
    c.rise.accept();
    await c.book(SANDBOX);
    assert.deepEqual([c.phase, c.rise.text], ['booked', '']);
  });
}

for (const [shownMs, heldAt, asksAgain] of [[1500, 6000, false], [1499, 6000, true], [1500, 7000, true]]) {
  test(`Hold after ${shownMs} ms of a warning about €60 ${asksAgain ? 'does not accept' : 'accepts'} a hold at €${heldAt / 100}`, async (t) => {
    let now = Date.now();
    t.mock.method(Date, 'now', () => now);
    const { c, learn } = buyer(heldAt);
    c.choosing.choose([0, 1]);
    learn(6000);
    now += shownMs;
    c.rise.acceptIfRead();
    await c.holdSeats();
    assert.deepEqual([c.phase, c.rise.blocks()], ['held', asksAgain]);
  });
}

test('the same price, or a lower one, needs no confirmation', async () => {
  for (const each of [4000, 3000]) {
    const { c } = buyer(each);
    c.choosing.choose([0, 1]);
    await c.holdSeats();
    await c.book(SANDBOX);
    assert.equal(c.phase, 'booked');
  }
});

test('a new fee is a rise of the total, and seats that the server chose are compared with the list', async () => {
  const { c } = buyer(4000, {}, 300);
  await c.holdBest({ quantity: 1 });
  assert.match(c.rise.text, /risen.*€43.00 in total/);
});

test('one more seat does not end the warning, but other seats do', () => {
  const { c, learn } = buyer(6000);
  c.choosing.toggle(0);
  learn();
  assert.equal(c.rise.text, 'This seat now costs €60.00, not €40.00.');
  c.choosing.toggle(1);
  assert.equal(c.rise.text, 'Prices have risen.');
  c.choosing.toggle(0);
  assert.equal(c.rise.text, '');
});

test('a reload does not accept the price', async () => {
  const { c, store } = buyer(6000);
  c.choosing.choose([0, 1]);
  await c.holdSeats();
  const reloaded = async () => {
    const next = buyer(6000, { store }).c;
    await next.restore();
    return next;
  };
  const next = await reloaded();
  assert.match(next.rise.text, /€60.00 each, not €40.00/);
  next.rise.accept();
  assert.equal((await reloaded()).rise.text, '');
});

/** Returns a tab that loads while seats cost `each` cents. A voucher takes 10% off, and no reservation gets a response. */
function load(each, stores) {
  const event = { ...EVENT, settings_version: 1, prices: { Gold: EUR(each) } };
  const quote = ({ seat_ids, voucher }) => {
    const price = event.prices.Gold;
    const sum = price.amount * seat_ids.length;
    return { amount: EUR(voucher ? sum * 0.9 : sum), price: { places: seat_ids.map((seat_id) => ({ seat_id, price, ...(voucher && { subtotal: EUR(price.amount * 0.9) }) })), discounts: voucher ? [{ voucher, amount: EUR(sum / 10) }] : [] } };
  };
  const s = newBuyer({ quote, reserve: fails({ code: 'network', outcome: 'unknown' }) }, { event, ...stores });
  s.c.onChange();
  return s;
}

for (const voucher of ['', 'FRIEND']) {
  test(`nor does a reload while seats are only selected, ${voucher ? 'with' : 'without'} a voucher`, async () => {
    const session = new Store();
    const reloaded = async (each) => {
      load(each, { session }); // one that is gone before its quote arrives
      const { c } = load(each, { session });
      await c.restore();
      await c.quoting.ask();
      return c;
    };
    const first = await reloaded(4000);
    first.choosing.choose([0, 1]);
    first.voucher.use(voucher);
    await first.quoting.ask();
    assert.equal((await reloaded(4000)).rise.text, '');
    const warning = voucher ? /€54.00 each, not €36.00/ : /€60.00 each, not €40.00/;
    assert.match((await reloaded(6000)).rise.text, warning);
    const next = await reloaded(6000);
    assert.match(next.rise.text, warning);
    next.rise.accept();
    assert.equal((await reloaded(6000)).rise.text, '');
  });
}

test('nor does the loss of a seat during the reload', () => {
  const { c, session } = load(4000);
  c.choosing.choose([0, 1]);
  const next = newBuyer({}, { session, event: { ...EVENT, prices: { Gold: EUR(6000) } } });
  next.c.choosing.seatsChanged(next.seats.apply([[1, HELD]], 2));
  assert.equal(next.c.rise.text, 'This seat now costs €60.00, not €40.00.');
});

test('nor does a reload while the hold is being requested', async () => {
  const { c, session, store } = load(4000);
  c.choosing.choose([0, 1]);
  const sent = c.holdSeats();
  const next = buyer(6000, { session: new Store(session), store: new Store(store), event: { ...EVENT, prices: { Gold: EUR(6000) } } }).c;
  await sent;
  next.onChange();
  await next.restore();
  assert.deepEqual([next.phase, next.rise.text], ['held', 'These 2 seats now cost €60.00 each, not €40.00.']);
});

test('a warning that has to wait for the quote replaces the note about new prices', async () => {
  const { c } = load(4000);
  c.choosing.choose([0]);
  c.voucher.use('FRIEND');
  await c.quoting.ask();
  const before = { ...c.event };
  Object.assign(c.event, { settings_version: 2, prices: { Gold: EUR(6000) } });
  c.eventChanged(before);
  await c.quoting.ask();
  assert.deepEqual([c.rise.text, c.notice], ['This seat now costs €54.00, not €36.00.', null]);
});
