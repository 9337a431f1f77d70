import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buyAsGuest, createEvent, HAMLET, Mailpit, Person, sell, Server, until } from './support/index.js';

async function start(t, settings = {}) {
  const mailpit = await Mailpit.start(t);
  const server = await Server.start(t, { flags: mailpit.flags });
  await createEvent(server, { guest_checkout: true, ...settings });
  return { mailpit, server, clerk: await Person.arrive(t, server, { role: 'box-office', venues: ['playhouse'] }) };
}

test('a clerk finds undelivered mail, corrects the address, and sends the tickets again', async (t) => {
  const { mailpit, server, clerk } = await start(t);
  const { code } = await buyAsGuest(server, 'A-1', { email: 'ada@mistyped.invalid' });
  await until('the rejection', async () => (await server.call('GET', '/v1/mail/failed')).items.length);
  const admin = await Person.arrive(t, server);
  await admin.open('/orders/mail');
  await admin.sees(`Order ${code}`);
  await admin.inspectAlsoNarrow('mail-undelivered');
  await admin.press('Retry all');
  await admin.sees('1 message is being tried again.');

  await clerk.open('/orders');
  await clerk.follow('Undelivered mail');
  await clerk.sees(`Order ${code}`);
  assert.equal(await clerk.page.getByText('Retry all').count(), 0);
  await clerk.follow(`Order ${code}`);
  await clerk.page.getByRole('row', { name: /Tickets ada@mistyped.invalid Not delivered/ }).waitFor();
  for (const text of [/^Guest$/, 'Sold by Guest checkout']) await clerk.sees(text);
  await clerk.openDialog('Send again');
  await clerk.fill({ 'E-mail': ' ada@example.org ' });
  await clerk.inspectAlsoNarrow('mail-send');
  await clerk.press('Send');
  await clerk.page.getByRole('row', { name: /Tickets ada@example.org Sent/ }).waitFor();
  await clerk.inspectAlsoNarrow('mail-order');
  assert.ok((await mailpit.receives('ada@example.org')).Text.includes(code));
  await clerk.openDialog('Send again');
  await clerk.press('Send');
  await mailpit.receives('ada@example.org', 2);
  await clerk.open('/orders/mail');
  await clerk.sees('No undelivered mail');
});

test('the counter needs nothing of what guests are asked, and e-mails tickets on request', async (t) => {
  const { mailpit, server, clerk } = await start(t, { checkout: { name: 'required', email: 'required', terms_url: 'https://example.org/terms' } });
  await clerk.open(`/events/${HAMLET}/counter`);
  await clerk.finds('.counter-grid input:focus');
  await clerk.keys('1', 'Enter');
  await clerk.sees('To pay: 40.00 EUR');
  await clerk.keys('5', '0', 'Enter');
  await clerk.sees('E-mail tickets');
  await clerk.keys('m');
  await clerk.finds('dialog input:focus');
  await clerk.page.keyboard.type('noam@example.org\n');
  await clerk.sees('The tickets are being e-mailed to noam@example.org.');
  await clerk.inspectAlsoNarrow('mail-counter');
  const { items: [booking] } = await server.call('GET', '/v1/bookings?sort=newest');
  assert.ok((await mailpit.receives('noam@example.org')).Text.includes(booking.code));
  await clerk.keys('n');
  await clerk.finds('.counter-grid input:focus');
});

test('a payout is followed by a message that nothing is owed any more', async (t) => {
  const { mailpit, server, clerk } = await start(t, { mail_to: 'everyone' });
  const { booking_id } = await sell(server, { event_id: HAMLET, seat_ids: ['A-1'] }, { email: 'ada@example.org', payment: { method: 'cash' } });
  await mailpit.receives('ada@example.org');
  await server.call('POST', `/v1/bookings/${booking_id}/cancel`, {});
  assert.match((await mailpit.receives('ada@example.org', 2)).Text, /still owed €40\.00/);
  await clerk.open(`/orders/${booking_id}`);
  await clerk.openDialog('Pay out');
  await clerk.press('Record payout');
  await clerk.page.getByRole('row', { name: /Refund update ada@example.org Sent/ }).waitFor();
  await clerk.inspectAlsoNarrow('mail-payout');
  const { Text } = await mailpit.receives('ada@example.org', 3);
  assert.match(Text, /€40\.00 has been refunded/);
  assert.doesNotMatch(Text, /owed/);
});

test('an exchange keeps the language, and tells exactly those buyers who had mail before', async (t) => {
  const { mailpit, server, clerk } = await start(t);
  const lear = await createEvent(server, { name: 'King Lear', event_date: '2030-05-02' });
  const guest = await buyAsGuest(server, 'A-1', { email: 'ada@example.org', language: 'de' });
  const asked = await sell(server, { event_id: HAMLET, seat_ids: ['A-2'] }, { email: 'bo@example.org', language: 'fr' });
  const shops = await sell(server, { event_id: HAMLET, seat_ids: ['A-3'] }, { email: 'cy@example.org', language: 'es' });
  await server.call('POST', `/v1/bookings/${asked.booking_id}/mail`);
  for (const [i, old] of [guest, asked, shops].entries()) {
    if (old !== shops) await mailpit.receives(old.email);
    await clerk.open(`/orders/${old.booking_id}`);
    await clerk.openDialog('Another event');
    await clerk.fill({ 'New event': 'lear' });
    await clerk.page.getByRole('option', { name: /King Lear/ }).click();
    await clerk.fill({ [`New seat for Stalls, row A, seat ${i + 1}`]: `B ${i + 1}`, Reason: 'a wedding' });
    await clerk.press('Exchange tickets');
    await clerk.sees('The new tickets are in order');
    if (old !== shops) await mailpit.receives(old.email, 3); // the new tickets, and the cancellation of the old ones
    const { items: [sold] } = await server.call('GET', `/v1/bookings?event_id=${lear.event_id}&sort=newest`);
    const { items } = await server.call('GET', `/v1/bookings/${sold.booking_id}/mail`);
    assert.deepEqual([sold.holder_id, sold.language, items.map(({ kind }) => kind)], [old.holder_id, old.language, old === shops ? [] : ['tickets']]);
  }
});
