// First prices, tax and early birds. transport/web/test/prices.test.mjs has more cases of their logic.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { phone, ProbingBuyer, visit } from './support/buyer.js';
import { addsUp } from './support/sums.js';
import { eur, HALL, upTo, Venue } from './support/venue.js';

const venue = await Venue.start({ after });
const PHONE = phone(390, 844);
const vat = (percent) => ({ VAT: { percent, included: true } });
const FEES = { service: { per: 'ticket', amount: eur(1.5), taxes: vat(19) }, order: { per: 'booking', amount: eur(2), taxes: vat(19), display_name: 'Booking fee' } };
const earlyBird = (limits) => ({ ticket_types: { early: { Stalls: eur(30) } }, ticket_type_info: { early: { display_name: 'Early bird', preselect: true, ...limits } } });
const source = (path) => import(`../../../transport/web/static/${path}.js`);

test('first prices are the server’s, and its bills add up, in currencies of 0, 2 and 3 decimals', async () => {
  const [{ billOf }, { Prices }, { readChart }] = await Promise.all(['checkout/bill', 'event/prices', 'event/chart'].map(source));
  let seed = 1;
  const below = (n) => (seed = (seed * 48_271) % 2_147_483_647) % n;
  const pick = (...options) => options[below(options.length)];
  const taxes = () => pick(undefined, Object.fromEntries(['b', 'C', 'a'].slice(below(4)).map((name) => [name, { percent: pick(0, 5, 20, 8.875, below(30_0000) / 1_0000), included: pick(true, false), round_tax: pick(true, false) }])));
  for (let round = 0; round < 90; round++) {
    const currency = ['JPY', 'EUR', 'KWD'][round % 3];
    const money = (most) => ({ amount: (most && 1 + below(most)) * (currency === 'KWD' ? 10 : 1), currency });
    const fee = (per) => ({ per, ...pick({ amount: money(300) }, { percent: (1 + below(1500)) / 100 }), only: pick(undefined, 'online', 'counter'), skip_free: pick(true, false), taxes: taxes() });
    const settings = {
      prices: { Stalls: money(pick(20, 9000, 90_000_000)), Pit: money(0) }, ticket_types: { child: { Stalls: money(pick(0, 3000)) } }, ticket_type_info: { '': { taxes: taxes() }, child: { taxes: taxes() } },
      taxes: taxes(), fees: { a: fee('ticket'), b: fee('booking'), c: fee(pick('ticket', 'booking')) }, allow_guessable: true, vouchers: { OFF: pick({ percent: pick(15, 100) }, { amount: money(2000) }) },
    };
    const event = await (await venue.night(HALL, settings)).call('GET', '');
    const prices = new Prices(event, readChart(await venue.call('GET', `/v1/charts/${event.chart_id}`)));
    for (const count of [1, 2, 5]) {
      const seats = upTo(count).map((n) => ({ seat_id: `A-${n}`, ticket_type: pick(undefined, 'child') }));
      const quoted = billOf(await venue.call('POST', '/v1/quotes', { event_id: event.event_id, holder_id: 'ada', seats, ...(count === 5 && { voucher: 'OFF' }) }));
      const added = quoted.taxes.reduce((sum, tax) => sum + (tax.included ? 0 : tax.amount), 0);
      const lines = [...quoted.places.map((p) => p.price), ...quoted.fees.map((f) => f.amount)];
      assert.equal(lines.reduce((sum, { amount }) => sum + amount, added), quoted.amount.amount, JSON.stringify([settings, seats]));
      if (count > 1) continue;
      const first = prices.first({ seat: 0 }, seats[0].ticket_type);
      assert.ok(first.amount + added === quoted.amount.amount && (first.plusTax || !added), JSON.stringify([settings, first]));
    }
  }
});

test('the first price has all fees, and included tax is shown from the basket to the refund', async (t) => {
  const ada = await visit(t, await venue.night(HALL, { prices: { Stalls: eur(25), Pit: eur(20) }, fees: FEES, taxes: vat(7) }));
  await ada.reads('#legend', /including €2\.00 per order.*Stalls€28\.50Pit€23\.50/);
  await ada.reads('#price-low', /€23\.50€28\.50/);
  await ada.press('list');
  await ada.reads('.areas', /€23\.50including €2\.00 per order/);
  await ada.counts('.seat[aria-label*="€28.50, including €2.00 per order"]', 8);
  await ada.map.choose('A-1', 'A-2');
  await ada.reads('#basket', /€26\.50.*€26\.50.*Booking fee, once per order€2\.00.*Total€55\.00/);
  await ada.page.mouse.move(...(await ada.map.show('A-2')));
  await ada.reads('.tip', /€28\.50including €2\.00 per order/);
  await ada.inspect('page-prices-included');
  await ada.hold('A-3');
  await ada.reads('#basket', /includes VAT 7\s%: €4\.92includes VAT 19\s%: €1\.04.*Total€81\.50/);
  await ada.book();
  await ada.reads('.confirmation', /Fees per order€2\.00Paid€81\.50includes VAT 7\s%: €4\.92/);
  await ada.reads('.ticket-facts', /€26\.50includes VAT 7\s%: €1\.64/);
  await ada.press('cancel');
  await ada.keysAt('.return-form input', 'Space');
  await ada.reads('.terms', /€26\.50.*€1\.64.*€0\.24/);
  await ada.press('return-all');
  await ada.reads('.terms', /€81\.50.*€4\.92.*€1\.04/);
  await addsUp(ada, '.refund-preview', 81.5);
  await ada.inspect('page-prices-cancel');
});

test('on a phone, a party of four gets the last two early birds, and sees added tax before it pays', async (t) => {
  const night = await venue.night(HALL, { ...earlyBird({ tickets: 2, until: '2039-06-01' }), fees: { order: FEES.order }, taxes: { 'Sales <b>tax': { percent: 8.875 } } });
  const ada = await visit(t, night, PHONE);
  await ada.sees(ada.page.locator('#legend p'), /including €2\.00 per order.*plus tax/);
  await ada.sees(ada.page.locator('.cheapest'), /€22\.00.*plus tax/s);
  await ada.reads('#legend', /€32\.00Early bird until [12] Jun/);
  await ada.inspect('page-prices-first');
  await ada.page.clock.setFixedTime(Date.now()); // the warning is still new when Hold is pressed
  await ada.reveal('best');
  for (let k = 0; k < 2; k++) await ada.press('best-quantity-more');
  await ada.press('best');
  await ada.sees(ada.page.locator('.rise'), /Only 2 “Early bird” tickets were left.*€154\.42 in total/);
  await ada.sheetIs('closed');
  await ada.fits('page-prices-too-few');
  await ada.hold();
  await ada.press('accept-price');
  await ada.reads('.parts', /Sales <b>tax 8\.875\s%€12\.42/);
  await ada.readsAll('[data-key=type-2] option', ['Standard · €42.00, including €2.00 per order, plus tax', 'Early bird']);
  await ada.reads('#legend', /Stalls€42\.00Pit/);
  await ada.inspect('page-prices-added');
  const { booking_id, amount } = await ada.book();
  assert.equal(amount.amount, 154_42);
  await ada.fits('page-prices-booked');
  await venue.call('DELETE', `/v1/bookings/${booking_id}`);
  await ada.reads('#legend', /€32\.00Early bird/);
});

test('a price ends by the server’s clock, without a reload', async (t) => {
  const night = await venue.night(HALL, earlyBird({ until: '2039-06-01' }));
  const [ada, ahead] = [await visit(t, night), await ProbingBuyer.start(t)];
  await ahead.page.clock.setFixedTime('2039-07-01');
  await ahead.open(night);
  await ahead.reads('#legend', /€30\.00Early bird/);
  await ada.map.choose('A-1');
  await night.change({ ticket_type_info: { early: { until: new Date(Date.now() + 3000).toISOString() } } });
  await ada.reads('.rise', /not on sale now.*€40\.00, not €30\.00/);
  await ada.reads('#legend', /Stalls€40\.00Pit/);
  await ada.counts('.types', 0);
});

test('an offer from the waiting list says that its early birds are gone', async (t) => {
  const night = await venue.night({ chart: 'section,row,seats,category\nS,A,1-2,Stalls\n', prices: { Stalls: eur(40) } }, earlyBird({ tickets: 1 }));
  const { booking_id } = await night.book(await night.hold(['S-A-1', 'S-A-2']));
  const ada = await visit(t, night);
  await ada.press('wait-join');
  await ada.finds('[data-key=wait-leave]');
  await venue.call('DELETE', `/v1/bookings/${booking_id}`);
  await ada.reads('#basket', /those tickets have the standard price.*Total€70\.00/);
});
