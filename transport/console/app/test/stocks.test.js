import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, MARKUP, Person, Server, until } from './support/index.js';

test('a stock shows its levels and its history, is adjusted, and is in no list of events', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const STOCK = 'playhouse:merch';
  const post = (path, body) => server.call('POST', path, body, { 'Idempotency-Key': crypto.randomUUID() });
  const adjust = (counts, reason) => post(`/v1/stocks/${STOCK}/adjustments`, { counts, reason });
  const onHand = async (item) => (await server.call('GET', `/v1/stocks/${STOCK}?consistency=leader`)).items[item].on_hand;
  await adjust({ 'shirt.m': 20, socks: 50 }, `First ${MARKUP} delivery`);
  const { hold_id } = await post('/v1/reservations', { stock_id: STOCK, counts: { socks: 2 }, holder_id: 'ada' });
  const { booking_id } = await post(`/v1/reservations/${hold_id}/confirm`, { reference: 'order-7' });

  const shop = await Person.arrive(t, server, { role: 'shop' });
  const { page } = shop;
  await shop.open('/events');
  await shop.sees('Hamlet');
  assert.doesNotMatch(await page.locator('main').innerText(), /merch/);
  await shop.follow('Stock');
  await shop.follow(STOCK);
  await shop.sees(`First ${MARKUP} delivery`);
  const socks = page.getByRole('table', { name: 'Levels' }).getByRole('row', { name: /socks/ });
  const showsSocks = (want) => until(`the levels ${want}`, async () => (await socks.getByRole('cell').allInnerTexts()).join(' ') === want);
  await showsSocks('socks 48 0 0 48 2');
  await shop.inspectAlsoNarrow('stock');

  await shop.openDialog('Adjust…');
  await shop.fill({ Item: 'socks', 'What happened': 'Units were lost or broken', Units: '49', Reason: 'Moths' });
  await shop.press('Adjust');
  await shop.sees('Too few units are free');
  await shop.inspectAlsoNarrow('stock-adjust');
  await shop.fill({ Units: '8' });
  await shop.press('Adjust');
  await showsSocks('socks 40 0 0 40 2');
  await shop.sees('socks: -8');

  // A stocktake does not undo what has happened while its form was open.
  await shop.openDialog('Adjust…');
  await shop.fill({ Item: 'shirt.m', 'What happened': 'I counted the units', Units: '18', Reason: 'Stocktake' });
  await adjust({ 'shirt.m': 5 }, 'Late delivery');
  await shop.press('Adjust');
  await shop.sees('The count has changed');
  assert.equal(await onHand('shirt.m'), 25);
  await adjust({ 'shirt.m': -5 }, 'Sent back');
  await shop.press('Adjust');
  await shop.sees('shirt.m: -2');

  // Its orders open like any others, and the address of its event leads to the stock.
  const viewer = await Person.arrive(t, server, { role: 'viewer', venues: ['playhouse'] });
  await viewer.open('/orders');
  await viewer.sees(STOCK);
  await viewer.open(`/orders/${booking_id}`);
  await viewer.sees('socks');
  await viewer.inspect('stock-order');
  await viewer.open(`/events/${STOCK}`);
  await viewer.sees('Late delivery');
  assert.equal(await viewer.page.getByRole('button', { name: 'Adjust…' }).count(), 0);
});
