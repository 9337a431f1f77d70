// Every list of amounts adds up to its total, and every total is the server's.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { phone, ProbingBuyer, visit } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { addsUp } from './support/sums.js';
import { eur, HALL, Venue } from './support/venue.js';

const PHONE = phone(390, 720);
const FEES = { service: { per: 'ticket', percent: 7.5, display_name: 'Service' }, order: { per: 'booking', amount: eur(3), display_name: 'Booking fee' } };
const SETTINGS = { name: 'The Seagull', guest_checkout: true, mail_to: 'everyone', fees: FEES, taxes: { 'Sales tax': { percent: 8.875 } }, allow_guessable: true, vouchers: { TEN: { amount: eur(10) } } };

const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: [...mail.flags, '--payments', 'sandbox,cash'] });

/** Returns what the server says that a booking has cost so far, in euros. @param {string} id */
const netOf = async (id) => (await venue.call('GET', `/v1/bookings/${id}`)).ledger.net / 100;

/** @param {ProbingBuyer} buyer @param {string} email */
async function book(buyer, email) {
  await buyer.page.fill('[data-key=order-email]', email);
  return (await buyer.book()).booking_id;
}

/** @param {string} series @param {number} count */
async function run(series, count) {
  const nights = [];
  for (let k = 0; k < count; k++) nights.push(await venue.night(HALL, { ...SETTINGS, series, prices: { ...HALL.prices, Stalls: eur(40 + 5 * k) } }));
  return nights;
}

for (const [name, device] of Object.entries({ desktop: undefined, phone: PHONE })) {
  test(`an order adds up from the basket to its refund, on a ${name}`, async (t) => {
    const [night, moreExpensive] = await run(name, 2);
    const ada = await visit(t, night, device);
    await ada.map.choose('A-1', 'A-2', 'A-3');
    await ada.reveal('voucher-open');
    await ada.press('voucher-open');
    await ada.page.locator('.voucher input').fill('TEN');
    await ada.keys('Enter');
    await addsUp(ada, '#basket', 131.99, 5);
    await ada.fits(`sums-basket-${name}`);
    await ada.hold();
    await addsUp(ada, '#basket', 131.99, 5);
    const id = await book(ada, `ada.${name}@example.org`);
    await addsUp(ada, '.confirmation', 131.99, 4);

    const change = async (path, body) => {
      await venue.call('POST', `/v1/bookings/${id}/${path}`, body);
      return netOf(id);
    };
    await addsUp(ada, '.confirmation', await change('cancel', { seat_ids: ['A-3'], keep: eur(5) }), 4);
    await change('resale', { seat_ids: ['A-2'] });
    await ada.reads('.receipt', /not yet resold/);
    await addsUp(ada, '.confirmation', await netOf(id), 4);
    await ada.page.locator('.receipt').scrollIntoViewIfNeeded();
    await ada.inspect(`sums-confirmation-${name}`);

    await night.book(await night.hold(['A-2']));
    await ada.reads('.given-back', /Resold/);
    await addsUp(ada, '.confirmation', await netOf(id), 3);
    const moved = await change('move', { event_id: moreExpensive.id, seats: { 'A-1': 'A-1' }, payment: { method: 'cash' } });
    await ada.page.goto(await mail.link(`ada.${name}@example.org`));
    await addsUp(ada, '.receipt', moved, 3);
    await ada.screenshot(`sums-order-${name}`, { fullPage: true });
    await ada.page.emulateMedia({ media: 'print' });
    assert.ok(await ada.page.locator('.receipt .total').isVisible());
  });
}

test('standing places add up, and have no total but the server’s', async (t) => {
  const night = await venue.night({ chart: { ...HALL.chart, sections: [] }, prices: { Pit: eur(20) } }, { ...SETTINGS, vouchers: undefined });
  const bo = await visit(t, night);
  await bo.press('best-area-0');
  await addsUp(bo, '#basket', 50.09, 3);
  await bo.reads('.chosen .price', '2 × €21.50');

  await bo.run(({ $ }) => {
    const totals = (window['totals'] = new Set());
    new MutationObserver(() => totals.add($('.total strong')?.textContent)).observe($('#basket'), { subtree: true, childList: true });
  });
  await bo.press('more-0');
  await addsUp(bo, '#basket', 73.5, 3);
  assert.deepEqual(await bo.run(() => [...window['totals']]), ['…', '€73.50']);
  await bo.hold();
  await book(bo, 'bo@example.org');
  await addsUp(bo, '.confirmation', 73.5);
});

test('a package and a stay add up, also after a night is cancelled', async (t) => {
  const nights = await run('season', 3);
  await nights[0].call('PUT', '/packages/all', { event_ids: nights.map(({ id }) => id), prices: { Stalls: eur(100) } });
  const cy = await ProbingBuyer.start(t, PHONE);
  await cy.page.goto(`${venue.server.base}/?event=${nights[0].id}&package=all`);
  await cy.finds('usher-seat-map[data-state=ready][data-live=polling]');
  await cy.hold('A-1', 'A-2');
  const { amount } = await cy.hears('hold');
  await addsUp(cy, '#basket', amount.amount / 100, 4);
  await cy.counts('.rise', 0);
  const id = await book(cy, 'cy@example.org');
  await addsUp(cy, '.confirmation', amount.amount / 100);

  const { hold_id } = await venue.call('POST', '/v1/reservations', { holder_id: 'di', event_id: nights[0].id, through: nights[2].id, seat_ids: ['A-5'], voucher: 'TEN' });
  const stay = await venue.call('POST', '/v1/bookings', { hold_id, email: 'di@example.org', payment: { method: 'sandbox' } });
  const di = await ProbingBuyer.start(t, PHONE);
  const link = await mail.link('di@example.org');
  await nights[1].call('POST', '/cancel', { reason: 'Illness' });
  await cy.reads('.payments', /efunded/);
  await addsUp(cy, '.confirmation', await netOf(id));
  await di.page.goto(link);
  await di.reads('.payments', /efunded/);
  await addsUp(di, '.receipt', await netOf(stay.booking_id));
});
