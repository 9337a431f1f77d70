import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, Person, PHONE, sell, Server, until } from './support/index.js';

for (const [screen, device] of Object.entries({ desk: { viewport: { width: 1366, height: 768 } }, phone: { ...PHONE, viewport: { width: 390, height: 780 } } })) {
  test(`tickets move to seats of a channel and to blocked seats: ${screen}`, async (t) => {
    const server = await Server.start(t, { flags: ['--payments', 'sandbox,cash,card'] });
    const settings = { channels: { fans: { key: 'fans-2030', seat_ids: ['B-1'] } }, channel_prices: { fans: { prices: { Stalls: euros(30), Standing: euros(1) } } } };
    const { event_id } = await createEvent(server, settings);
    await createEvent(server, { ...settings, name: 'King Lear', event_date: '2031-06-02' });
    await server.call('POST', `/v1/events/${event_id}/seats`, { action: 'block', seat_ids: ['C-1'], reason: 'Director' });
    await server.call('POST', `/v1/events/${event_id}/seats`, { action: 'allot', areas: [{ area_id: 'pit', quantity: 2 }], channel: 'fans' }, { 'Idempotency-Key': 'fans' });
    const isBlocked = async () => (await server.call('GET', `/v1/events/${event_id}/blocks`)).items.some((block) => block.reason === 'Director' && !block.channel);
    const { booking_id } = await sell(server, { event_id, seat_ids: ['A-1'] });
    const clerk = await Person.arrive(t, server, { role: 'box-office', device });
    await clerk.open(`/orders/${booking_id}`);

    const seat = 'New seat for Stalls, row A, seat 1';
    await clerk.openDialog('Move or change');
    await clerk.fill({ [seat]: 'c1', 'Use the blocked seats': true });
    await clerk.sees('The price stays the same.');
    assert.equal(await isBlocked(), false);
    await clerk.inspect(`orders-${screen}-move-blocked`);
    await clerk.fill({ [seat]: 'pit', 'Take places from': 'Channel: fans' });
    await clerk.sees('The buyer gets 39.00 EUR back.');
    await until('the seat is blocked again', isBlocked);
    await clerk.inspect(`orders-${screen}-move-places`);
    await clerk.fill({ [seat]: 'b1' });
    await clerk.sees('The buyer gets 10.00 EUR back.');
    await clerk.fill({ [seat]: 'c1', 'Use the blocked seats': true });
    await clerk.sees('The price stays the same.');
    await clerk.press('Change tickets');
    await clerk.sees('1 ticket is changed.');

    await clerk.openDialog('Another event');
    await clerk.page.getByRole('combobox', { name: 'New event' }).fill('Lear');
    await clerk.page.getByRole('option', { name: /King Lear/ }).click();
    await clerk.fill({ 'New seat for Stalls, row C, seat 1': 'b1', Reason: 'ill' });
    await clerk.sees('30.00 EUR');
    await clerk.inspect(`orders-${screen}-exchange-channel`);
    await clerk.press('Exchange tickets');
    await clerk.sees('The new tickets are in order');
  });
}
