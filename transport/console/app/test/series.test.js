import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, HAMLET, MARKUP, Person, PLAYHOUSE, putChart, sell, Server } from './support/index.js';

const HOUSE_SEATS = Array.from({ length: 12 }, (_, i) => `A-${i + 1}`);
const closed = (person) => person.page.locator('dialog[open]').waitFor({ state: 'detached' });

/** Creates a night on each of these days, and returns their ids. */
async function createRun(server, days, settings = {}) {
  const ids = [];
  for (const event_date of days) ids.push((await createEvent(server, { series: 'run', event_date, ...settings })).event_id);
  return ids;
}

const MAY = ['2030-05-01', '2030-05-08', '2030-05-15', '2030-05-22', '2030-05-29'];

async function selectRowA(person) {
  await person.follow('Map');
  await person.finds('[data-state=ready]');
  await person.fill({ Section: 'Stalls', Row: 'A' });
  await person.press('Select 12 seats');
}

test('twelve nights with concessions, a fee, a voucher and house seats take no more forms than one', async (t) => {
  const server = await Server.start(t);
  await putChart(server, 'playhouse', PLAYHOUSE);
  const shop = await Person.arrive(t, server, { role: 'shop' });

  /** Returns how many forms the browser has submitted. */
  async function setUp(name, nights, when) {
    async function save(button, picture) {
      if (nights > 1) await shop.page.locator('body, dialog[open]').last().getByText(`Changes ${nights} dates.`).waitFor();
      if (nights > 1 && picture) await shop.inspectAlsoNarrow(picture);
      await shop.press(nights > 1 ? `${button} for ${nights} dates` : button);
      await closed(shop);
    }
    await shop.open('/events/new');
    const forms = await shop.page.evaluateHandle(() => {
      const counter = { submitted: 0 };
      addEventListener('submit', (e) => /** @type {Element} */ (e.target).matches('.form') && counter.submitted++, true);
      return counter;
    });
    await shop.fill({ Name: name, Venue: 'Playhouse', Stalls: '40', Balcony: '25', Standing: '15', ...when });
    await shop.press(/^Create (12 )?events?$/);
    if (nights > 1) await shop.sees('12 of 12 created.');
    await shop.follow(nights > 1 ? 'Set up prices for all dates' : 'Prices');
    await shop.openDialog('Add a ticket type');
    await shop.fill({ Name: 'Concession' });
    await save('Save ticket type');
    await shop.fill({ 'Stalls, Concession': '30', 'Balcony, Concession': '18' });
    await save('Save prices', 'series-prices');
    await shop.page.getByText('Your changes are not saved yet.').waitFor({ state: 'detached' });
    await shop.openDialog('Add a fee');
    await shop.fill({ Name: 'Service', Amount: '1.15' });
    await save('Save fee');
    await shop.openDialog('Add a voucher');
    await shop.fill({ Code: 'FRIENDS', Percent: 10, 'Orders for each code': 50 });
    await save('Add voucher', 'series-voucher');
    await selectRowA(shop);
    await shop.openDialog('Block');
    await shop.fill({ Reason: 'House seats' });
    await save('Block');

    const { items } = await server.call('GET', `/v1/events?q=${name}`);
    assert.equal(items.length, nights);
    for (const { event_id } of items) await assertSetUp(event_id, nights > 1 ? 'series' : undefined);
    return (await forms.jsonValue()).submitted;
  }
  async function assertSetUp(id, scope) {
    const [event, { items: [voucher] }, { items: [block] }] = await Promise.all(['', '/vouchers', '/blocks'].map((part) => server.call('GET', `/v1/events/${id}${part}`)));
    assert.deepEqual([event.ticket_types, event.fees.Service.amount, voucher.uses, voucher.scope, block.seat_ids], [{ Concession: { Stalls: euros(30), Balcony: euros(18) } }, euros(1.15), 50, scope, HOUSE_SEATS], id);
    return event;
  }
  const one = await setUp('Lear', 1, { Date: '2030-04-01', Time: '19:30' });
  const twelve = await setUp('Hamlet', 12, { 'How often': 'Every week', 'First day': '2030-05-01', 'Last day': '2030-06-08', Wed: true, Sat: true, 'Time 1': '19:30' });
  assert.deepEqual({ one, twelve }, { one: 6, twelve: 6 });

  await shop.follow('Series');
  await shop.follow('Add dates');
  await shop.fill({ Date: '2030-06-12' });
  await shop.press('Create event');
  await shop.sees('Open the buyers’ page');
  assert.equal((await assertSetUp('playhouse:2030-06-12:19:30', 'series')).series, 'hamlet-2030-05-01');
});

test('a change reaches only the chosen dates, keeps their own prices, and names a date that cannot take it', async (t) => {
  const server = await Server.start(t);
  const ids = await createRun(server, MAY);
  const each = (read, part = '') => Promise.all(ids.map(async (id) => read(await server.call('GET', `/v1/events/${id}${part}`))));
  await server.call('PATCH', `/v1/events/${HAMLET}`, { ticket_types: { Press: {} }, reserved_types: { Press: {} }, checkout: { name: 'required' } });
  await server.call('PATCH', `/v1/events/${ids[1]}`, { prices: { Balcony: euros(20) } });
  await sell(server, { event_id: ids[2], seat_ids: ['A-3'] });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/prices`);
  await shop.fill({ 'Stalls, Standard': '45', 'Stalls, Press': '0', 'Apply to': 'Some dates', 'All dates': true, 'Wed, 29 May 2030, 19:30': false });
  await shop.sees('Stalls: 40.00 EUR → 45.00 EUR');
  await shop.press('Save prices for 4 dates');
  await shop.sees('Saved for 4 dates.');
  assert.deepEqual(await each(({ prices, reserved_types = {} }) => [prices.Stalls.amount, prices.Balcony.amount, ...Object.keys(reserved_types)].join()), ['4500,2500,Press', '4500,2000,Press', '4500,2500,Press', '4500,2500,Press', '4000,2500']);

  await selectRowA(shop);
  await shop.openDialog('Block');
  await shop.fill({ Reason: 'House seats' });
  await shop.sees('Wed, 15 May 2030, 19:30 – Held or sold: Stalls, row A, seat 3.');
  await shop.inspectAlsoNarrow('series-block');
  await shop.press('Block for 4 dates');
  await shop.sees('Not all dates were changed');
  await shop.press('Done');
  assert.deepEqual(await each(({ seats }) => seats.blocked), [12, 12, 0, 12, 0]);
  await shop.openDialog('Release House seats');
  await shop.fill({ 'Wed, 15 May 2030, 19:30': false, 'Wed, 22 May 2030, 19:30': false });
  await shop.press('Release for 2 dates');
  await closed(shop);
  assert.deepEqual(await each(({ seats }) => seats.blocked), [0, 0, 0, 12, 0]);

  await shop.follow('Settings');
  await shop.fill({ Time: '20:00', 'Apply to': 'All coming dates' });
  await shop.sees('only one date at a time');
  await shop.fill({ Time: '19:30', 'E-mail address': 'Required', 'Also copy what you have not changed': true });
  await shop.press('Save settings for 5 dates');
  await shop.sees('Saved for 5 dates.');
  assert.deepEqual(await each(({ checkout }) => checkout), ids.map(() => ({ name: 'required', email: 'required' })));
});

test('a cap counts for each date, the preview names the dates, and resale is restricted for all', async (t) => {
  const server = await Server.start(t);
  const ids = await createRun(server, MAY.slice(0, 2));
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/prices`);
  await shop.openDialog('Add a ticket type');
  await shop.sees('For each date, including');
  await shop.fill({ Name: 'Early bird', 'Number of tickets': 3, 'Apply to': 'All coming dates' });
  await shop.sees('Changes 2 dates.');
  const preview = shop.page.locator('dialog .series-lines');
  assert.equal(await preview.innerText(), 'Early bird: added; Early bird: 3 tickets for each date\nWed, 1 May 2030, 19:30; Wed, 8 May 2030, 19:30');
  await preview.scrollIntoViewIfNeeded();
  await shop.inspect('series-cap');
  await shop.press('Save ticket type for 2 dates');
  await closed(shop);

  await shop.follow('Settings');
  await shop.fill({ Resale: 'Only when sold out' });
  await shop.sees('Resale: when sold out');
  await shop.inspect('series-resale');
  await shop.press('Save settings for 2 dates');
  await shop.sees('Saved for 2 dates.');
  await shop.page.getByText('Your changes are not saved yet.').waitFor({ state: 'detached' });
  for (const id of ids) assert.equal((await server.call('GET', `/v1/events/${id}`)).resale, 'when_sold_out');
});

test('taxes, lists of vouchers and channels reach all dates, and a package sells a channel’s seats', async (t) => {
  const server = await Server.start(t);
  const ids = await createRun(server, MAY.slice(0, 2), { fees: { Service: { per: 'ticket', amount: euros(1) } } });
  await server.call('PUT', `/v1/events/${HAMLET}/packages/both`, { event_ids: ids, prices: { Stalls: euros(70) } });
  const read = (part = '', id = ids[1]) => server.call('GET', `/v1/events/${id}${part}`);
  const shop = await Person.arrive(t, server, { role: 'shop' });
  async function submit(fields) {
    await shop.fill(fields);
    await shop.sees('Changes 2 dates.');
    await shop.press(/ for 2 dates$/);
    await closed(shop);
  }
  await shop.open(`/events/${HAMLET}/prices`);
  await shop.openDialog('Add a tax');
  await submit({ 'Tax name': 'VAT', 'Rate in %': '7', 'The tax is': 'Included', 'Apply to': 'All coming dates' });
  await shop.openDialog('Edit Service');
  await shop.press('Remove fee…');
  await submit({ Reason: 'Included now' });
  assert.deepEqual((({ taxes, fees }) => [taxes.VAT.percent, fees])(await read()), [7, undefined]);
  await shop.openDialog('Generate codes');
  await submit({ 'How many': 2, Percent: 10 });
  await shop.openDialog('Import a list');
  await shop.upload('File', 'codes.csv', 'code,percent\nFIRST,15\nSECOND,25\n');
  await shop.press(/ for 2 dates$/);
  await shop.press('Use it anyway'); // once for all dates, although a code for a single use should be longer
  await shop.page.getByRole('dialog', { name: 'Import vouchers' }).waitFor({ state: 'detached' });
  await shop.openDialog('Withdraw FIRST');
  await submit({ Reason: 'Leaked' });
  const { items } = await read('/vouchers');
  assert.deepEqual([items.map(({ scope }) => scope), items], [['series', 'series', 'series'], (await read('/vouchers', HAMLET)).items]);

  await selectRowA(shop);
  await shop.fill({ 'Places to select in Pit': 5 });
  await shop.openDialog('Assign to a channel');
  await submit({ 'Channel name': 'club', Ends: '2030-04-30T12:00' });
  assert.equal((await read('/blocks')).items[0].until, '2030-05-07T12:00:00+02:00');
  await shop.follow('Counter');
  await shop.follow('both');
  await shop.sees('48 available');
  await shop.fill({ 'Take places from': 'Channel: club', Seats: 'A1' });
  await shop.keys('Enter');
  await shop.sees('60 available');
  await shop.press('Hold seats');
  await shop.sees('To pay: 70.00 EUR');
  await shop.press('Back');
  await shop.sees('Best available');
  await shop.follow('Series');
  await shop.follow('Add dates');
  await shop.fill({ Date: '2030-06-01', Series: 'None', 'Key of the channel club': 'open sesame' });
  await shop.press('Create event');
  await shop.sees('Open the buyers’ page');
  await server.call('POST', '/v1/reservations', { event_id: 'playhouse:2030-06-01:19:30', holder_id: 'ada', seat_ids: ['A-1'], channel_key: 'open sesame' });

  await shop.open(`/events/${HAMLET}/map`);
  await shop.finds('[data-state=ready]');
  await shop.openDialog('Release club');
  await submit({ 'Apply to': 'All coming dates' });
  assert.deepEqual((await read('/blocks')).items, []);
});

test('a package is set up and sold, and its dates change one by one', async (t) => {
  const server = await Server.start(t);
  const ids = await createRun(server, MAY, { ticket_types: { Child: {} }, fees: { Service: { per: 'booking', amount: euros(3) } } });
  await sell(server, { event_id: ids[3], seat_ids: ['A-1', 'A-2', 'A-3'] });
  await sell(server, { event_id: ids[4], seat_ids: ['C-7', 'C-8'] });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/series`);
  await shop.openDialog('Add a package');
  await shop.fill({ Name: 'Spring season', 'Stalls, Standard': '150', 'Stalls, Child': '75', 'Balcony, Standard': '100' });
  await shop.inspectAlsoNarrow('series-package');
  await shop.press('Save package');
  await shop.sees('5 dates · 100.00 EUR – 150.00 EUR');
  await shop.inspectAlsoNarrow('series-tab');

  await shop.follow('Sell');
  await shop.sees('55 available');
  await shop.fill({ Seats: 'B1-2' });
  await shop.keys('Enter');
  await shop.fill({ 'Ticket type of Stalls, row B, seat 2': 'Child' });
  await shop.sees('228.00 EUR');
  await shop.inspectAlsoNarrow('series-counter');
  await shop.press('Hold seats');
  await shop.sees('To pay: 228.00 EUR');
  await shop.page.reload();
  const [extended] = await Promise.all([shop.page.waitForResponse('**/extend'), shop.press('More time')]);
  assert.equal(extended.status(), 200);
  await shop.fill({ Name: 'Ada Lovelace', 'Cash received': '228' });
  await shop.press('Complete sale');
  await shop.sees('Sold 2 season tickets');
  await shop.follow('Open the order');
  await shop.sees('Stalls, row B, seats 1, 2');
  const order = shop.page.url().split('/').at(-1);
  const read = (part = '') => server.call('GET', `/v1/bookings/${order}${part}`);
  async function change(day, action, fields, confirm) {
    await shop.openDialog(day ? `Open Wed, ${day} May 2030, 19:30` : action);
    if (day) await shop.press(action);
    await shop.fill({ Reason: 'Asked at the counter', ...fields });
    await shop.press(confirm);
    if (action === 'Refund') await shop.press('Record payout');
    await closed(shop);
  }
  await change(1, 'Refund', {}, 'Refund');
  await change(8, 'Move or change', { 'New seat for Stalls, row B, seat 1': 'B 3' }, 'Change tickets');
  await change(0, 'Resell', { 'Wed, 15 May 2030, 19:30': true }, 'List for resale');
  await shop.press(/^Withdraw .* seat 1$/);
  await shop.sees('Withdrawn');
  await shop.sees('For resale Stalls, row B, seat 2');
  const before = await read('/tickets');
  await change(22, 'Reissue', {}, 'Reissue');
  const after = await read('/tickets');
  assert.deepEqual(after.items.filter(({ ticket }) => !before.items.some((old) => old.ticket === ticket)).map((ticket) => ticket.event_id), [ids[3], ids[3]]);
  await change(0, 'Reissue', {}, 'Reissue');
  assert.notEqual((await read('/tickets')).passes[0].ticket, after.passes[0].ticket);
  const { items, ledger } = await read();
  assert.deepEqual([items.map((item) => item.status ?? item.seat_ids.toSorted().join()), ledger.net], [['cancelled', 'B-2,B-3', 'B-1', 'B-1,B-2', 'B-1,B-2'], 18300]);
  await shop.inspectAlsoNarrow('series-order');

  await shop.openDialog('Refund');
  await shop.sees('Cancels 8 tickets');
  await shop.inspect('series-refund');
  await shop.press('Close');
  await change(0, 'Refund', { 'Wed, 8 May 2030, 19:30': false, 'Stalls, row B, seat 1 on 3 dates': false }, 'Refund');
  assert.equal((await read()).ledger.net, 15300);
  await shop.open(`/events/${ids[4]}`);
  await shop.press('Cancel event…');
  await shop.sees('Refunds 2 orders, 113.00 EUR');
  await shop.sees('1 of these orders keeps its other dates');
});

test('tickets are exchanged for other dates, and the difference is paid or refunded', async (t) => {
  const server = await Server.start(t);
  await createRun(server, [MAY[0]]);
  const [dear] = await createRun(server, [MAY[1]], { prices: { Stalls: euros(50), Balcony: euros(25), Standing: euros(15) } });
  const [cheap] = await createRun(server, [MAY[2]], { prices: { Stalls: euros(30), Balcony: euros(25), Standing: euros(15) } });
  await sell(server, { event_id: dear, seat_ids: ['A-2'] });
  const { booking_id } = await sell(server, { event_id: HAMLET, seat_ids: ['A-1', 'A-2'] }, { buyer_name: MARKUP });
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  async function exchangeFor(id) {
    await clerk.openDialog('Exchange for another date');
    await clerk.page.getByLabel('New date').selectOption(id);
  }
  await clerk.open(`/orders/${booking_id}`);
  await exchangeFor(dear);
  await clerk.sees('Not available: Stalls, row A, seat 2.');
  await clerk.fill({ 'New seat for Stalls, row A, seat 2': 'B 1' });
  await clerk.sees('The buyer pays 20.00 EUR more.');
  await clerk.inspectAlsoNarrow('series-exchange');
  await clerk.press('Exchange tickets');
  await clerk.sees('Transferred in');
  await clerk.sees('Exchanged for another date');
  await clerk.inspect('series-exchanged');

  await exchangeFor(cheap);
  await clerk.fill({ 'New seat for Stalls, row B, seat 1': '' });
  await clerk.sees('The buyer gets 20.00 EUR back.');
  await clerk.press('Exchange tickets');
  await clerk.press('Record payout');
  await closed(clerk);
  const { tickets, ledger } = await server.call('GET', `/v1/bookings/${booking_id}`);
  assert.deepEqual([tickets.map((ticket) => [ticket.event_id, ticket.seat_id]), ledger.net, ledger.owed], [[[dear, 'B-1'], [cheap, 'A-1']], 8000, 0]);
  await clerk.open(`/events/${HAMLET}/report`);
  await clerk.page.locator('.stat', { hasText: 'Transferred' }).getByText('-80.00 EUR').waitFor();
});

test('renewals are started, followed, paid at the counter and downloaded', async (t) => {
  const server = await Server.start(t);
  const seasons = [await createRun(server, MAY.slice(0, 2)), await createRun(server, ['2031-05-07', '2031-05-14'], { series: 'next', name: 'Lear' })];
  for (const event_ids of seasons) await server.call('PUT', `/v1/events/${event_ids[0]}/packages/season`, { display_name: 'Spring season', event_ids, prices: { Stalls: euros(70) } });
  for (const [buyer_name, seat_ids] of Object.entries({ Ada: ['A-1', 'A-2'], Ben: ['B-1', 'B-2'], Cleo: ['C-1'] })) {
    await sell(server, { event_id: HAMLET, package: 'season', holder_id: buyer_name, seat_ids }, { buyer_name, email: `${buyer_name.toLowerCase()}@example.com` });
  }
  await server.call('POST', `/v1/events/${seasons[1][1]}/seats`, { action: 'block', seat_ids: ['B-2', 'C-1'] });
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  await clerk.open(`/events/${seasons[1][0]}/series`);
  await clerk.follow('Renewals');
  await clerk.openDialog('Start renewals');
  await clerk.fill({ Deadline: new Date(Date.now() + 20 * 86_400_000).toISOString().slice(0, 16), 'Last season': 'Hamlet' });
  await clerk.page.getByRole('option', { name: /^Hamlet/ }).first().click();
  await clerk.sees('Last season has 3 subscribers.');
  await clerk.inspect('series-renewals-start');
  await clerk.press('Hold seats');
  await clerk.sees('Stalls, row C, seat 1: blocked (Wed, 14 May 2031, 19:30)');
  await clerk.openDialog('Take payment from Ada');
  await clerk.press('Complete sale');
  await clerk.sees('Stalls, row A, seats 1, 2');
  await clerk.page.goBack();
  await clerk.sees('Open the order');
  await clerk.inspectAlsoNarrow('series-renewals');
  const { text } = await clerk.download('Download CSV');
  assert.deepEqual(text.trim().split('\n').slice(1).map((line) => /\b(renewed|held|not_held)\b/.exec(line)[1]).sort(), ['held', 'not_held', 'renewed']);
});

test('staff override a closed resale, and exchange a ticket for a date that is over', async (t) => {
  const server = await Server.start(t);
  const daysAgo = (/** @type {number} */ days) => new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);
  await createRun(server, [MAY[0]], { resale: 'off' });
  const [past] = await createRun(server, [daysAgo(3)], { offsale_at: `${daysAgo(3)}T22:00:00Z` });
  const { booking_id } = await sell(server, { event_id: HAMLET, seat_ids: ['A-1'] });
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  await clerk.open(`/orders/${booking_id}`);
  await clerk.openDialog('Resell');
  await clerk.fill({ Reason: 'Is ill', 'Resell anyway, although the event’s setting “Resale” does not allow it now': true });
  await clerk.inspect('series-resale-override');
  await clerk.press('List for resale');
  await clerk.sees('allows no resale');
  await clerk.press(/^Withdraw/);
  await clerk.sees('Withdrawn');

  await clerk.openDialog('Exchange for another date');
  await clerk.page.getByLabel('New date').selectOption(past);
  await clerk.sees('This date is over, so its tickets admit nobody.');
  await clerk.inspect('series-exchange-over');
  await clerk.fill({ 'Exchange for a date that is over': true });
  await clerk.sees('The price stays the same.');
  await clerk.press('Exchange tickets');
  await closed(clerk);
  const { tickets } = await server.call('GET', `/v1/bookings/${booking_id}`);
  assert.deepEqual(tickets.map((ticket) => ticket.event_id), [past]);
});
