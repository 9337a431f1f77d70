import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, Person, sell, Server } from './support/index.js';

/** Sells seat A-1 from 3 through 5 May, at an inn that is open from 1 through 8 May. @param {Server} server */
async function sellStay(server) {
  const nights = [];
  for (let day = 1; day <= 8; day++) nights.push((await createEvent(server, { name: 'Seaside Inn', series: 'inn', event_date: `2030-05-0${day}` })).event_id);
  const { booking_id } = await sell(server, { event_id: nights[2], through: nights[4], seat_ids: ['A-1'] }, { buyer_name: 'Ada' });
  return { nights, booking_id, path: `/v1/bookings/${booking_id}` };
}

/** @param {Person} person */
const ticketLines = (person) => person.page.getByRole('table', { name: 'Valid tickets' }).locator('tbody tr');

/** @param {Person} person */
async function print(person) {
  await person.page.evaluate(() => void (window.print = () => {}));
  await person.press('Print tickets');
  await person.page.locator('.print-ticket').first().waitFor({ state: 'attached' });
  await person.page.emulateMedia({ media: 'print' });
  await person.screenshot('stay-printed');
  const texts = await person.page.locator('.print-ticket').allInnerTexts();
  await person.page.emulateMedia({ media: 'screen' });
  return texts;
}

test('a stay is one line in the lists and on its page, and is printed and reissued as one pass', async (t) => {
  const server = await Server.start(t);
  const { nights, booking_id, path } = await sellStay(server);
  const clerk = await Person.arrive(t, server);
  const dates = /Fri\D+3\D+Sun\D+5\D+2030/;
  for (const list of [`/events/${nights[3]}/orders`, '/orders']) {
    await clerk.open(list);
    await clerk.page.getByRole('row').filter({ hasText: dates }).filter({ hasText: 'row A, seat 1' }).waitFor();
  }
  await clerk.inspectAlsoNarrow('stay-list');

  await clerk.open(`/orders/${booking_id}`);
  await ticketLines(clerk).filter({ hasText: dates }).filter({ hasText: '120.00' }).waitFor();
  assert.equal(await ticketLines(clerk).count(), 1);
  await clerk.inspectAlsoNarrow('stay-order');
  const printed = await print(clerk);
  assert.equal(printed.length, 1);
  assert.match(printed[0], dates);
  assert.doesNotMatch(printed[0], /season/i);

  const { passes: [lost] } = await server.call('GET', `${path}/tickets`);
  await clerk.openDialog('Reissue');
  await clerk.fill({ Reason: 'Lost' });
  await clerk.press('Reissue');
  await clerk.sees('are reissued');
  const { passes } = await server.call('GET', `${path}/tickets`);
  assert.deepEqual(passes.map((pass) => [pass.pass_id === lost.pass_id, pass.event_ids.length]), [[false, 3]]);
});

test('staff change the dates of a stay, and its lines follow', async (t) => {
  const server = await Server.start(t, { flags: ['--payments', 'sandbox', '--payments', 'cash'] });
  const { nights, booking_id, path } = await sellStay(server);
  await sell(server, { event_id: nights[7], seat_ids: ['A-1'] });
  const clerk = await Person.arrive(t, server);
  await clerk.open(`/orders/${booking_id}`);
  await clerk.openDialog('Change dates');
  clerk.expected.push(/status of 409/);
  await clerk.page.getByLabel('Last date').selectOption(nights[7]);
  await clerk.sees(/not available on Wed\D+8/);
  await clerk.page.getByLabel('Last date').selectOption(nights[3]);
  await clerk.page.getByLabel('First date').selectOption(nights[0]);
  await clerk.sees('The buyer pays 40.00 EUR more.');
  await clerk.inspectAlsoNarrow('stay-change');
  await clerk.press('Change dates');
  await ticketLines(clerk).filter({ hasText: /Wed\D+1\D+Sat\D+4\D+2030/ }).waitFor();
  assert.equal(await ticketLines(clerk).count(), 1);

  const { tickets } = await server.call('GET', path);
  await server.call('POST', `${path}/move`, { seats: { [tickets.find(({ event_id }) => event_id === nights[3]).ticket_id]: 'A-2' } });
  await clerk.open(`/orders/${booking_id}`);
  await ticketLines(clerk).filter({ hasText: /seat 1.*Wed\D+1\D+Fri\D+3\D+2030/ }).waitFor();
  await ticketLines(clerk).filter({ hasText: /seat 2.*Sat/ }).waitFor();
  await clerk.inspectAlsoNarrow('stay-changed-order');
  assert.match((await print(clerk)).join('|'), /^[^|]*seat 1.*Fri[^|]*seat 2 Sat[^|]*$/);
});

test('a shifted journey is one line, but a leg that was exchanged for a later one is not part of it', async (t) => {
  const server = await Server.start(t);
  const legs = [];
  for (let hour = 10; hour <= 15; hour++) legs.push((await createEvent(server, { name: 'Bus', series: 'bus', show_time: `${hour}:00` })).event_id);
  const { booking_id } = await sell(server, { event_id: legs[0], through: legs[2], seat_ids: ['A-1'] });
  await server.call('POST', `/v1/bookings/${booking_id}/move`, { event_id: legs[1], through: legs[3] });
  const clerk = await Person.arrive(t, server);
  await clerk.open('/orders');
  await clerk.sees(/2030, 11:00\W+13:00$/);
  await server.call('POST', `/v1/bookings/${booking_id}/move`, { event_ids: [legs[1]], event_id: legs[5] });
  await clerk.open(`/orders/${booking_id}`);
  await clerk.sees(/2030, 12:00\W+13:00 · .*2030, 15:00$/);
});
