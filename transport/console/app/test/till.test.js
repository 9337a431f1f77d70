import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, FORMULA, MARKUP, Person, PHONE, sell, Server } from './support/index.js';

test('a till is counted and closed, and its next span begins there', async (t) => {
  const server = await Server.start(t, { flags: ['--payments', 'cash,card'] });
  const { event_id } = await createEvent(server, { name: MARKUP });
  const sale = (seat_ids, method, seller = FORMULA) => sell(server, { event_id, seat_ids }, { payment: { method }, seller });
  const person = await Person.arrive(t, server, { role: 'box-office', name: FORMULA });
  const { page } = person;
  await page.addInitScript(() => (window.print = () => {}));
  await person.inspectLoadingAndFailed('till', '/till', /v1\/till\/report/);
  await person.sees('No sales or payouts yet');
  await person.inspect('till-empty');

  await sale(['A-1', 'A-2'], 'cash');
  await sale(['F-1'], 'card');
  const { booking_id } = await sale(['F-2'], 'card', 'somebody else');
  await server.call('DELETE', `/v1/bookings/${booking_id}`);
  await server.call('POST', `/v1/bookings/${booking_id}/payout`, { by: FORMULA, with: 'cash' });
  await page.reload();
  await person.sees('80.00 EUR taken, 25.00 EUR paid out');
  await person.sees(MARKUP);
  await person.inspect('till');
  assert.match((await person.download('Download CSV')).text, /,Refund paid out,.*,0,Cash,-25\.00,EUR,'=1\+1,/);

  await person.press('Close the till');
  await person.fill({ 'Opening float': '100', 'Counted cash': '154,50' });
  await person.sees('Expected: 155.00 EUR');
  await person.sees('0.50 EUR short');
  await sale(['B-1'], 'cash'); // while the person counts
  await person.fill({ Reason: MARKUP });
  await person.inspect('till-close');
  await person.press('Close the till');
  await person.sees('Closing report');
  await person.inspect('till-closing');
  assert.match((await person.download('Download CSV')).text, /,Cash,EUR,100.00,80.00,25.00,155.00,154.50,-0.50,.*\n.*,Card,EUR,0.00,25.00,0.00,25.00,25.00,0.00,/);
  await person.fill({ Paper: '80 mm receipt roll' });
  await person.press('Print');
  await page.emulateMedia({ media: 'print' });
  assert.match(await page.locator('.print-closing').innerText(), /Counted\s+154.50 EUR\s+Difference\s+0.50 EUR short/);
  await page.emulateMedia({ media: null });
  const [entry] = (await server.call('GET', '/v1/audit?about=/v1/till/')).items;
  assert.equal(entry.name, FORMULA);
  assert.match(entry.reason, /cash: counted 154.50 EUR, expected 155.00 EUR/);

  await person.press('Close');
  await person.sees('40.00 EUR taken, 0.00 EUR paid out');
  await person.inspect('till-next');
  await person.press('Close the till');
  await person.sees('Expected: 140.00 EUR'); // with the float of last time
  await person.fill({ 'Counted cash': '140' });
  const { to } = await server.call('GET', `/v1/till/report?seller=${encodeURIComponent(FORMULA)}`);
  await server.call('POST', '/v1/till/closings', { seller: FORMULA, to, counts: [{ method: 'cash', currency: 'EUR', counted: 4000 }] });
  await person.press('Close the till');
  await person.sees('Somebody else has closed this till meanwhile');
});

test('a till that somebody of all venues has closed goes on from there', async (t) => {
  const server = await Server.start(t, { flags: ['--payments', 'cash'] });
  const { event_id } = await createEvent(server);
  const sale = (seat_ids) => sell(server, { event_id, seat_ids }, { payment: { method: 'cash' }, seller: 'Ann' });
  await sale(['F-1']);
  const { to } = await server.call('GET', '/v1/till/report?seller=Ann');
  await server.call('POST', '/v1/till/closings', { seller: 'Ann', to, counts: [{ method: 'cash', currency: 'EUR', counted: 2500 }] });
  await sale(['A-1']);
  const person = await Person.arrive(t, server, { role: 'box-office', name: 'Ann', venues: ['playhouse'] });
  await person.open('/till');
  await person.sees('40.00 EUR taken');
  await person.sees('since its closing on');
  await person.press('Close the till');
  await person.fill({ 'Counted cash': '40' });
  await person.press('Close the till');
  await person.sees('Closing report');
});

test('a shared till takes the sales of this browser', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const person = await Person.arrive(t, server, { role: 'box-office', device: PHONE });
  await person.open('/till');
  await person.press('Change till');
  await person.fill({ 'Shared till': 'Window 2' });
  await person.inspect('till-change');
  await person.press('Use this till');
  await person.open(`/events/${event_id}/counter`);
  await person.fill({ 'Stalls, Standard': 1 });
  await person.press('Hold seats');
  await person.press('Card');
  await person.press('Complete sale');
  await person.sees('Sold 1 ticket');
  await person.follow('Open the till');
  await person.sees('40.00 EUR taken');
  await person.inspect('till-phone');
  assert.equal((await server.call('GET', `/v1/bookings?event_id=${event_id}`)).items[0].seller, 'Window 2');
});
