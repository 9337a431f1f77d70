import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, Person, sell, Server, until } from './support/index.js';

/** Opens the counter of a new event. @param {import('node:test').TestContext} t @param {object} [settings] */
async function openCounter(t, settings) {
  const server = await Server.start(t, { flags: ['--payments', 'cash'] });
  const { event_id } = await createEvent(server, settings);
  const clerk = await Person.arrive(t, server);
  await clerk.open(`/events/${event_id}/counter`);
  return { server, clerk, event_id };
}

/** Holds the basket, and returns the hold's id. @param {Person} clerk */
async function holdSeats(clerk) {
  const [response] = await Promise.all([clerk.page.waitForResponse(/counter\/reservations/), clerk.press('Hold seats')]);
  await clerk.sees('To pay:');
  await clerk.press('Exact amount');
  return (await response.json()).hold_id;
}

test('the counter says why a hold has ended', async (t) => {
  const { server, clerk, event_id } = await openCounter(t);
  await clerk.fill({ 'Stalls, Standard': 2 });
  await server.call('DELETE', `/v1/reservations/${await holdSeats(clerk)}`);
  await clerk.sees('Somebody else has released these seats');
  await clerk.press('Back');

  await holdSeats(clerk);
  await clerk.page.route(/\/v1\/bookings$/, (route) => server.call('POST', `/v1/events/${event_id}/cancel`, { reason: 'Storm' }).then(() => route.continue()));
  await clerk.press('Complete sale');
  await clerk.sees('The event has been cancelled, so nothing was sold.');
  assert.equal(await clerk.page.getByRole('alert').count(), 1);
  await clerk.inspectAlsoNarrow('counter-event-cancelled');
  await clerk.press('Back');
  await clerk.sees('This event is cancelled');
});

test('on a phone, the end of a hold and a slow sale come into sight', async (t) => {
  const { server, clerk, event_id } = await openCounter(t);
  await clerk.page.setViewportSize({ width: 390, height: 720 });
  const inSight = (/** @type {string} */ text) => until(`“${text}” to be in sight`, async () => {
    const { y, height } = await clerk.page.getByText(text).boundingBox();
    return y >= 0 && y + height <= 720;
  });
  await clerk.fill({ 'Stalls, Standard': 4 });
  await server.call('DELETE', `/v1/reservations/${await holdSeats(clerk)}`);
  await inSight('Somebody else has released these seats');
  await clerk.press('Back');

  await holdSeats(clerk);
  /** @type {PromiseWithResolvers<void>} */
  const { promise: released, resolve: release } = Promise.withResolvers();
  await clerk.intercept(/\/v1\/bookings$/, (route) => released.then(() => route.continue()));
  await clerk.page.getByLabel('Cash received').press('Enter');
  await inSight('Still waiting for the server.');
  await server.call('POST', `/v1/events/${event_id}/cancel`, { reason: 'Storm' });
  release();
  await inSight('The event has been cancelled');
});

test('the bill adds up before and after the sale, also when a colleague has completed it', async (t) => {
  const { server, clerk } = await openCounter(t, {
    taxes: { VAT: { percent: 7, included: true }, City: { percent: 3.3 } }, allow_guessable: true, vouchers: { TEN: { percent: 10 } },
    fees: { Service: { per: 'ticket', percent: 3.5 }, Desk: { per: 'booking', amount: euros(3) } },
  });
  async function readBill() {
    const cents = async (rows) => (await clerk.page.locator(`.counter-bill ${rows} td`).allInnerTexts()).map((text) => Math.round(100 * parseFloat(text)));
    const [lines, [total]] = await Promise.all([cents('tbody'), cents('tfoot')]);
    assert.equal(lines.reduce((sum, line) => sum + line), total);
    return { lines, total };
  }
  await clerk.fill({ 'Stalls, Standard': 2, Voucher: 'TEN' });
  const hold_id = await holdSeats(clerk);
  const bill = await readBill();
  assert.equal(bill.lines.length, 6);
  const { amount } = await server.call('POST', '/v1/bookings', { hold_id, payment: { method: 'cash', reference: 'other till' } });
  await clerk.sees('Sold 2 tickets');
  assert.deepEqual(await readBill(), { lines: bill.lines, total: amount.amount });
  await clerk.inspectAlsoNarrow('counter-bill');
});

test('a cancelled event has nothing available on any screen', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server, { series: 'run' });
  await server.call('POST', `/v1/events/${event_id}/cancel`, { reason: 'Storm' });
  const admin = await Person.arrive(t, server);
  for (const [tab, loaded] of [['', 'Blocked'], ['/onsale', 'Places left'], ['/map', /of 40/]]) {
    await admin.open(`/events/${event_id}${tab}`);
    await admin.sees(loaded);
    if (tab) await admin.page.locator('.map-legend [data-state=ready]').waitFor({ state: 'attached' });
    assert.doesNotMatch(await admin.page.locator('main').innerText(), /Available\s+[1-9]|[1-9]\d* (of \d+ )?available/, `the tab ${tab}`);
    await admin.inspectAlsoNarrow(`cancelled-event${tab.toString().replace('/', '-')}`);
  }
});

test('a text that the server would refuse is marked in its field, which counts as the server does', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const { booking_id } = await sell(server, { event_id, seat_ids: ['A-1'] });
  const admin = await Person.arrive(t, server);
  await admin.open(`/events/${event_id}/prices`);
  await admin.press('Add a tax');
  await admin.fill({ 'Tax name': 'Налог на добавленную стоимость по ставке', 'Rate in %': 20 });
  await admin.sees('This text is too long. Shorten it by 6 characters.');
  await admin.inspectAlsoNarrow('text-too-long');

  await admin.open(`/orders/${booking_id}`);
  await admin.openDialog('Edit');
  await admin.fill({ Name: 'Ada\tLovelace' });
  await admin.sees('Remove the tabs');
  await admin.fill({ Name: 'я'.repeat(65) });
  await admin.sees('Shorten it by 1 character.');
  await admin.fill({ Name: 'я'.repeat(64) });
  await admin.press('Save');
  await admin.page.locator('dialog[open]').waitFor({ state: 'detached' });
  assert.equal((await server.call('GET', `/v1/bookings/${booking_id}`)).buyer_name, 'я'.repeat(64));
});

test('a refused setting is explained at its field, without the server’s text', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const { booking_id } = await sell(server, { event_id, seat_ids: ['A-1'] });
  const admin = await Person.arrive(t, server);
  await admin.open(`/events/${event_id}/settings`);
  await admin.fill({ 'Sale begins': '2030-04-02T10:00', 'Sale ends': '2030-04-01T10:00' });
  await admin.press(/^Save/);
  await admin.sees('Sale ends: This would end before it begins. Check both times.');

  await admin.open(`/orders/${booking_id}`);
  await admin.openDialog('Edit');
  await admin.fill({ 'E-mail': 'ada at example.org' });
  await admin.press('Save');
  await admin.sees('E-mail: Enter one e-mail address');
  await admin.inspectAlsoNarrow('refused-address');
});
