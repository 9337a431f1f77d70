import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, FORMULA, MARKUP, Person, PHONE, sell, Server, until } from './support/index.js';

const reportOf = (event) => `/events/${event.event_id}/report`;

/** Waits until a table has these rows below its head. @param {Person} person @param {string} label @param {string[][]} want */
async function seesRows(person, label, want) {
  const rows = () => person.page.getByRole('table', { name: label }).locator('tbody tr, tfoot tr').evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent)));
  await until(label, async () => JSON.stringify(await rows()) === JSON.stringify(want)).catch(async () => assert.deepEqual(await rows(), want));
}

/** Returns the name and the content of the file that a button of a card saves. @param {Person} person @param {string} card @param {string} button */
const save = (person, card, button) => person.download(person.page.getByRole('region', { name: card }).getByRole('button', { name: button }));

/** Sells 170.00 EUR and refunds 40.00 of it, and checks three of the five tickets in. */
async function sellSome(server, { event_id }) {
  const online = await sell(server, { event_id, seat_ids: ['A-1', 'A-2', 'F-1'] });
  const atCounter = await sell(server, { event_id, seat_ids: ['B-1'], areas: [{ area_id: 'pit', quantity: 2 }], voucher: 'FIVE' }, { payment: { method: 'cash' }, seller: FORMULA });
  await server.call('POST', `/v1/bookings/${online.booking_id}/cancel`, { seat_ids: ['A-2'] });
  for (const [ticket, door] of [[online.tickets[0], MARKUP], [atCounter.tickets[0], MARKUP], [atCounter.tickets[1], 'North']]) {
    await server.call('POST', '/v1/checkins', { event_id, ticket: ticket.ticket_id, door });
  }
}

const start = (t) => Server.start(t, { flags: ['--payments', 'sandbox,cash,card'] });
const VOUCHERS = { vouchers: { FIVE: { amount: euros(5) } } };

test('a viewer reads the sales and the attendance of an event, and saves them', async (t) => {
  const server = await start(t);
  const event = await createEvent(server, VOUCHERS);
  const viewer = await Person.arrive(t, server, { role: 'viewer' });
  await viewer.inspectLoadingAndFailed('reports-event', reportOf(event), /\/v1\/events\/[^/]+\/(report|attendance)/);
  await viewer.sees('Nothing is sold yet');
  await viewer.sees('Nobody is checked in');
  await viewer.inspect('reports-event-empty');

  await sellSome(server, event);
  await viewer.page.reload();
  await seesRows(viewer, 'Rows of the report', [
    ['Stalls', '2', '3%', '117.15 EUR', '40.00 EUR', '77.15 EUR'],
    ['Balcony', '1', '3%', '25.00 EUR', '0.00 EUR', '25.00 EUR'],
    ['Standing', '2', '5%', '27.85 EUR', '0.00 EUR', '27.85 EUR'],
    ['Total', '5', '4%', '170.00 EUR', '40.00 EUR', '130.00 EUR'],
  ]);
  await viewer.sees('3 of 5 tickets are checked in (60%).');
  await viewer.inspect('reports-event');

  await viewer.fill({ 'Sales by': 'Payment method', 'Attendance by': 'Door' });
  await viewer.page.reload(); // the choices are in the address
  await seesRows(viewer, 'Rows of the report', [['Cash', '3', '65.00 EUR', '0.00 EUR', '65.00 EUR'], ['Test payment', '2', '105.00 EUR', '40.00 EUR', '65.00 EUR'], ['Total', '5', '170.00 EUR', '40.00 EUR', '130.00 EUR']]);
  await seesRows(viewer, 'Rows of the attendance', [[MARKUP, '2', '67%'], ['North', '1', '33%'], ['Total', '3', '100%']]);
  assert.match((await save(viewer, 'Attendance', 'CSV')).text, /\nNorth,1,1,\n/);
  assert.match((await save(viewer, 'Attendance', 'Guest list')).text, /^PK/);

  await viewer.fill({ 'Sales by': 'Seller' });
  await viewer.sees(FORMULA);
  const csv = await save(viewer, 'Sales', 'CSV');
  assert.equal(csv.name, 'report-playhouse-2030-05-01-19-30-seller.csv');
  assert.match(csv.text, /^\ufeffSeller,Tickets,.*\n'=1\+1,3,,2,1,EUR,65\.00,0\.00,/);
  assert.match((await save(viewer, 'Sales', 'Excel')).text, /^PK/);

  await viewer.fill({ 'Sales by': 'Voucher' });
  await viewer.sees('No voucher');
  await viewer.inspect('reports-event-vouchers');

  await viewer.page.route(/top=1000/, (route) => route.continue({ url: route.request().url().replace('top=1000', 'top=1') }));
  await viewer.page.reload();
  await viewer.page.getByRole('row', { name: /^1 other 2 1 0\.00 EUR 105\.00 EUR/ }).waitFor();
});

test("a venue's report follows the dates, and keeps currencies apart", async (t) => {
  const server = await start(t);
  const promoter = await Person.arrive(t, server, { role: 'viewer', venues: ['playhouse'] });
  await sell(server, { event_id: (await createEvent(server, { venue_id: 'arena', name: 'Of another organiser' })).event_id, seat_ids: ['A-1'] });
  await sellSome(server, await createEvent(server, { name: MARKUP, ...VOUCHERS }));
  const yen = { amount: 5000, currency: 'JPY' };
  const tour = await createEvent(server, { name: 'Tour', event_date: '2030-07-01', prices: { Stalls: yen, Balcony: yen, Standing: yen } });
  await sell(server, { event_id: tour.event_id, seat_ids: ['A-1'] });
  await createEvent(server, { name: 'Faust', event_date: '2030-06-01' });

  await promoter.inspectLoadingAndFailed('reports-venue', '/reports', /\/v1\/venues\/playhouse\/report/);
  assert.deepEqual(await promoter.page.getByLabel('Venue').getByRole('option').allTextContents(), ['playhouse']);
  await seesRows(promoter, 'Rows of the report', [
    [`${MARKUP} Wed, 1 May 2030, 19:30`, '5', '4%', '3', '170.00 EUR', '40.00 EUR', '130.00 EUR'],
    ['Faust Sat, 1 Jun 2030, 19:30', '0', '0%', '0', '0.00 EUR', '0.00 EUR', '0.00 EUR'],
    ['Total', '5', '2%', '3', '170.00 EUR', '40.00 EUR', '130.00 EUR'],
  ]);
  await promoter.inspect('reports-venue');
  const inYen = [['Tour Mon, 1 Jul 2030, 19:30', '1', '1%', '5,000 JPY', '0 JPY', '5,000 JPY'], ['Total', '1', '1%', '5,000 JPY', '0 JPY', '5,000 JPY']];
  await promoter.fill({ Currency: 'JPY' });
  await seesRows(promoter, 'Rows of the report', inYen);

  await promoter.fill({ 'Events from': '2031-01-01' });
  await promoter.sees('The venue has no events on these dates.');
  await promoter.inspect('reports-venue-empty');
  await promoter.fill({ 'Events until': '2030-07-01' });
  await promoter.sees('The last date is before the first.');
  await promoter.fill({ 'Events from': '2030-06-02' });
  await seesRows(promoter, 'Rows of the report', inYen);
  assert.equal((await save(promoter, 'Sales', 'CSV')).text.trim().split('\n').length, 2);
  await promoter.follow('Tour');
  await promoter.sees('Nobody is checked in');
});

test('sales by day are those of the days in the event’s zone, also on a phone', async (t) => {
  const server = await start(t);
  const event = await createEvent(server, { timezone: 'Pacific/Auckland' });
  const items = Array.from({ length: 60 }, (_, i) => ({
    event_id: event.event_id, seat_ids: [`${'ABCDE'[i % 5]}-${Math.floor(i / 5) + 1}`], order_reference: `old-${i}`, amount: euros(40),
    booked_at: new Date(Date.UTC(2020, 0, 1 + Math.floor(i ** 2 / 90), 12)).toISOString(),
  }));
  await server.call('POST', '/v1/bookings/import', { items });
  const desk = await Person.arrive(t, server, { role: 'box-office' });
  await desk.open(`${reportOf(event)}?by=day`);
  await desk.page.getByRole('row', { name: /^Thu, 2 Jan 2020 10 400\.00 EUR/ }).waitFor();
  await desk.inspect('reports-days');

  const phone = await Person.arrive(t, server, { role: 'viewer', device: PHONE });
  await sell(server, { event_id: event.event_id, seat_ids: ['F-1'] }).then(({ tickets }) => server.call('POST', '/v1/checkins', { event_id: event.event_id, ticket: tickets[0].ticket_id }));
  await phone.open(reportOf(event));
  await phone.sees('1 of 61 tickets');
  await phone.inspect('reports-event-phone');
  await phone.open('/reports');
  await phone.sees('2,425.00 EUR');
  await phone.inspect('reports-venue-phone');
});

test('a run’s report leaves out the places of a cancelled night, and shows what is owed apart', async (t) => {
  const server = await start(t);
  for (let day = 1; day <= 9; day++) {
    const { event_id } = await createEvent(server, { name: 'The Seagull', event_date: `2030-05-0${day}` });
    await sell(server, { event_id, seat_ids: ['A-1'] }, { payment: { method: 'cash' } });
    if (day === 2) await server.call('POST', `/v1/events/${event_id}/cancel`, { reason: 'Flood' });
  }
  await until('the refund to be owed', async () => (await server.call('GET', '/v1/venues/playhouse/report')).total.owed.amount > 0);
  const viewer = await Person.arrive(t, server, { role: 'viewer', device: { viewport: { width: 1366, height: 768 } } });
  await viewer.open('/reports');
  await viewer.sees('of 1,088 places');
  await viewer.page.getByRole('row', { name: /^Total 8 \S+ 360.00 EUR 0.00 EUR 40.00 EUR 320.00 EUR$/ }).waitFor();
  await viewer.page.locator('.stat', { hasText: /^Refunded0.00 EUR$/ }).waitFor();
  await viewer.page.locator('.stat', { hasText: /^To pay out40.00 EUR/ }).waitFor();
  await viewer.inspect('reports-run');
  await viewer.page.setViewportSize({ width: 390, height: 780 });
  await viewer.inspect('reports-run-phone');
});
