import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, Person, scanByHand, sell, Server, typeCode } from './support/index.js';

const ENGINE = /\bbook(ings?|ed)\b|(?<!\S)--[a-z]|\/v1\/|\b[a-z]+_[a-z0-9]+|:\d{4}-\d\d|counter[-.]\w/i;

/** Waits for a text, and checks the screen's language on a phone and a laptop. @param {Person} person @param {string} name @param {string|RegExp} text */
async function reads(person, name, text) {
  for (const [width, height] of [[390, 780], [1366, 768]]) {
    await person.page.setViewportSize({ width, height });
    await person.sees(text);
    await person.page.locator('.loading').first().waitFor({ state: 'detached' });
    assert.doesNotMatch(await person.page.locator('main').innerText(), ENGINE);
    await person.fits(`words-${name}-${width}`);
  }
}

test('a sale and its refund read as names and sentences on every screen', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server, { limits: { max_per_claim: 4 } });
  await createEvent(server, { name: 'Faust', event_date: '2030-05-02' });
  const dropped = await createEvent(server, { name: 'Lear', event_date: '2030-05-03' });
  await server.call('POST', `/v1/events/${dropped.event_id}/cancel`, { reason: 'Illness' });
  await sell(server, { event_id, seat_ids: ['F-10', 'F-9'] }, { buyer_name: 'Kim Ito' });
  const ann = await Person.arrive(t, server, { name: 'Ann' });
  const { page } = ann;

  await ann.open(`/events/${event_id}/prices`);
  await ann.openDialog('Edit Standard');
  await ann.fill({ Name: 'Adult' });
  await reads(ann, 'base-type', 'Not saved yet');
  await ann.press('Save ticket type');
  await ann.sees('Saved.');
  await ann.follow('Counter');
  await ann.fill({ 'Stalls, Adult': 5 });
  await reads(ann, 'counter', 'An order can have at most 4 tickets.');
  await page.getByText('Details').click();
  await ann.sees('claim_size (409)');
  await ann.inspect('words-details');
  await ann.fill({ 'Stalls, Adult': 2 });
  await ann.press('Hold seats');
  await ann.fill({ 'Cash received': 80 });
  await ann.press('Complete sale');
  await reads(ann, 'sold', /^Order \w{5}-/);
  await ann.follow('Open the order');
  await ann.openDialog('Another event');
  await page.getByRole('combobox', { name: 'New event' }).click();
  await page.getByRole('option', { name: /Faust/ }).waitFor();
  assert.equal(await page.getByRole('option', { name: /Lear/ }).count(), 0);
  assert.deepEqual((await server.call('GET', `/v1/events/${event_id}/report?by=ticket_type`)).items.map(({ name }) => name), ['Adult']);

  const [{ booking_id, code }] = (await server.call('GET', '/v1/bookings?sort=newest')).items;
  await server.call('DELETE', `/v1/bookings/${booking_id}`);
  await ann.open('/orders?show=owed');
  await ann.sees(code);
  assert.equal(await page.getByText('Kim Ito').count(), 0);
  await ann.follow(code);
  await reads(ann, 'order', 'Still to pay out');
  assert.doesNotMatch(await page.getByRole('region', { name: 'Payment' }).innerText(), /refunded/i);

  assert.equal((await server.request('DELETE', `/v1/events/${event_id}`)).status, 409);
  for (const [name, path, text] of /** @type {const} */ ([
    ['orders', '/orders', 'Wed, 1 May 2030'], ['event-orders', `/events/${event_id}/orders`, 'Balcony, row F, seats 9, 10'], ['overview', `/events/${event_id}`, ' EUR of it still to pay out'],
    ['map', `/events/${event_id}/map`, 'Available 94'], ['report', `/events/${event_id}/report?by=ticket_type`, 'Adult'], ['till', '/till', '2 tickets'],
    ['checks', '/operations', 'Passed'], ['keys', '/operations/keys', 'Revoke'], ['sessions', '/operations/sessions', 'Revoke'], ['audit', '/operations/audit', `Cancelled an order Order ${code}`],
  ])) {
    await ann.open(path);
    await reads(ann, name, text);
  }
  const refused = page.getByRole('row').filter({ hasText: 'Deleted an event Hamlet' }).filter({ hasText: 'Not done' });
  await refused.waitFor();
  await ann.fill({ 'Order code, or text from the details': code.toLowerCase() });
  await refused.waitFor({ state: 'detached' });
  await ann.sees(`Sold tickets Order ${code}`);
  assert.deepEqual(ann.questions, []);
});

test('the door gives the present date of another event’s ticket, and warns that its own event is not today', async (t) => {
  const server = await Server.start(t);
  const [hamlet, faust] = [await createEvent(server), await createEvent(server, { name: 'Faust', event_date: '2030-05-02' })];
  const [own, other] = await Promise.all([hamlet, faust].map(async ({ event_id }) => {
    const { booking_id } = await sell(server, { event_id, seat_ids: ['A-1'] });
    return (await server.call('GET', `/v1/bookings/${booking_id}/tickets`)).items[0];
  }));
  await server.call('PATCH', `/v1/events/${faust.event_id}`, { event_date: '2030-06-01' });
  const staff = await Person.arrive(t, server, { role: 'door' });
  await staff.open(`/door/${hamlet.event_id}`);
  await reads(staff, 'door', 'This door is set to Wed, 1 May 2030');
  assert.match(await scanByHand(staff, other.ticket_id), /Wrong event.*Faust, Sat, 1 Jun 2030/);
  await typeCode(staff, other.ticket);
  await reads(staff, 'door-wrong', 'The ticket is for Faust, Sat, 1 Jun 2030');
  await typeCode(staff, own.ticket);
  await staff.page.getByRole('dialog', { name: 'Welcome' }).getByText('not today').click();
  await reads(staff, 'door-welcome', 'Welcome');
  await staff.press('Next');
  staff.expected.push(/ERR_INTERNET_DISCONNECTED/);
  await staff.page.context().setOffline(true);
  assert.match(await scanByHand(staff, other.ticket), /first scheduled for Thu, 2 May 2030/);
});
