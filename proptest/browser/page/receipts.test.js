// What a buyer reads on a small phone adds up, and fits. transport/web/test/receipt.test.mjs has more states of a refund.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { until } from '../harness/index.js';
import { phone, ProbingBuyer, visit } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { eur, HALL, Venue } from './support/venue.js';

const PHONE = phone(390, 780, 2);
const VAT = { VAT: { percent: 19, included: true } };

const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: mail.flags });

/** Puts nights of one series on sale. @param {string} series @param {number} count @param {object} [settings] */
async function run(series, count, settings) {
  const nights = [];
  for (let k = 0; k < count; k++) nights.push(await venue.night(HALL, { name: 'The Seagull', series, guest_checkout: true, mail_to: 'everyone', ...settings }));
  return nights;
}

/** Returns the id of a booking that is paid online. @param {string} name @param {{id: string}} night @param {object} claim */
async function sell(name, { id }, claim) {
  const { hold_id } = await venue.call('POST', '/v1/reservations', { holder_id: name, event_id: id, ...claim });
  return (await venue.call('POST', '/v1/bookings', { hold_id, email: `${name}@example.org`, payment: { method: 'sandbox' } })).booking_id;
}

/** Opens an order's page once the provider has made refunds of so many euros. @param {import('node:test').TestContext} t @param {string} link @param {string} id @param {number} euros */
async function openRefunded(t, link, id, euros) {
  await until(`refunds of ${euros}`, async () => ((await venue.call('GET', `/v1/bookings/${id}`)).refunded?.amount ?? 0) === euros * 100);
  const buyer = await ProbingBuyer.start(t, PHONE);
  await buyer.page.goto(link);
  return buyer;
}

test('an order’s page has the surcharge in cash that a cancelled night owes', async (t) => {
  const [first] = await run('owed', 1, { taxes: VAT });
  const [dear] = await run('owed', 1, { taxes: VAT, prices: { ...HALL.prices, Stalls: eur(45) } });
  const id = await sell('ann', first, { seat_ids: ['A-1', 'A-2'] });
  const link = await mail.link('ann@example.org');
  await venue.call('POST', `/v1/bookings/${id}/move`, { event_id: dear.id, seats: { 'A-1': 'A-1' }, payment: { method: 'cash' } });
  await dear.call('POST', '/cancel', { reason: 'Illness' });
  const ann = await openRefunded(t, link, id, 40);
  await ann.reads('.receipt', /^Total€40\.00includes VAT 19\s%: €6\.39Paid €85\.00 · Refunded €40\.00 · Still owed to you €5\.00$/);
  await ann.reads(`[data-event="${dear.id}"] .refund`, /€40\.00 has been refunded.*yet to pay €5\.00|yet to pay €5\.00.*€40\.00 has been refunded/);
  await ann.screenshot('receipt-owed', { fullPage: true });
});

test('a resold seat and a cancelled night of a package each have their own refund', async (t) => {
  const nights = await run('own', 3);
  await nights[0].call('PUT', '/packages/all', { event_ids: nights.map(({ id }) => id), prices: { Stalls: eur(75) } });
  const id = await sell('bea', nights[0], { package: 'all', seat_ids: ['A-5', 'A-6'] });
  const link = await mail.link('bea@example.org');
  await venue.call('POST', `/v1/bookings/${id}/resale`, { event_ids: [nights[1].id], seat_ids: ['A-5'] });
  await sell('cy', nights[1], { seat_ids: ['A-5'] });
  await nights[2].call('POST', '/cancel', { reason: 'Illness' });
  const bea = await openRefunded(t, link, id, 75);
  await bea.reads('.given-back', /seat 5Resold\. €25\.00 has been refunded/);
  await bea.readsAll('.refund', ['€50.00 has been refunded to you.']);
  await bea.reads('.receipt', 'Total€75.00Paid €150.00 · Refunded €75.00');
  await bea.inspect('receipt-nights');
  await bea.screenshot('receipt-nights-whole', { fullPage: true });
});

test('a cancelled event promises no refund of what was charged back', async (t) => {
  const [night] = await run('dispute', 1);
  const id = await sell('dee', night, { seat_ids: ['A-1'] });
  const link = await mail.link('dee@example.org');
  await venue.call('POST', `/v1/bookings/${id}/disputes`, { dispute_id: 'case', status: 'lost', amount: eur(15) });
  await night.call('POST', '/cancel', { reason: 'Flood' });
  const dee = await openRefunded(t, link, id, 25);
  await dee.reads('.receipt', 'Total€0.00Paid €40.00 · Refunded €25.00 · Charged back €15.00');
  assert.doesNotMatch(await dee.page.locator('.notice.warn').innerText(), /automatically/);
  await dee.fits('receipt-chargeback');
});

test('a package’s map calls neither an area that it leaves out sold out, nor held seats sold', async (t) => {
  const nights = await run('seated', 2);
  await nights[0].call('PUT', '/packages/all', { event_ids: nights.map(({ id }) => id), prices: { Stalls: eur(75) } });
  const eve = await ProbingBuyer.start(t, PHONE);
  await eve.page.goto(`${venue.server.base}/?event=${nights[0].id}&package=all`);
  await eve.finds('usher-seat-map[data-state=ready][data-live=polling]');
  await eve.reads('.area small', 'not in this package');
  assert.doesNotMatch(await eve.page.locator('#legend').textContent(), /Pit/);
  await eve.screenshot('package-omitted', { fullPage: true });
  await eve.hold('A-1', 'A-2');
  await eve.readsAll('.count.is-held, .count.is-booked', ['2 held', '0 sold']);
});

test('a warning that was read is accepted with Hold, and the first QR code fits the confirmation', async (t) => {
  const early = { ticket_types: { early: { Stalls: eur(30) } }, ticket_type_info: { early: { display_name: 'Early bird', preselect: true, tickets: 1 } } };
  const fees = { service: { per: 'ticket', amount: eur(1.5), taxes: { VAT: { percent: 7, included: true } } } };
  const [night] = await run('early', 1, { ...early, fees, taxes: VAT, show_time: '19:30', checkout: { email: 'required', name: 'required' } });
  const flo = await visit(t, night, PHONE);
  await flo.map.choose('A-1', 'A-2');
  await flo.sees(flo.page.locator('.rise'), /€73\.00 in total/);
  await flo.fits('rise-warning');
  await flo.page.clock.setFixedTime(Date.now() + 5000);
  await flo.hold();
  await flo.counts('.rise', 0);
  await flo.sheetIs('open');
  await flo.fits('rise-held');
  await flo.page.locator('.order').getByLabel(/name/i).fill('Florence Nightingale');
  await flo.page.locator('.order').getByLabel(/mail/i).fill('florence.nightingale@example.org');
  await flo.book();
  await flo.finds('.ticket.current svg.qr');
  await flo.sheetIs('open');
  await flo.fits('confirmation-qr');
  assert.ok(await flo.run(({ $ }) => $('.ticket.current svg.qr').getBoundingClientRect().bottom <= $('#basket .details').getBoundingClientRect().bottom));
});
