import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, FORMULA, HAMLET, MARKUP, Person, PLAYHOUSE, sell, Server, until } from './support/index.js';

const PATH = `/v1/events/${HAMLET}`;

/** Presses a button, and returns the event once its settings have changed. */
async function save(person, button) {
  const { settings_version } = await person.server.call('GET', PATH);
  await person.press(button);
  await until('the change', async () => (await person.server.call('GET', PATH)).settings_version > settings_version);
  await person.page.locator('dialog[open], .notice:has-text("not saved yet")').waitFor({ state: 'detached' });
  return person.server.call('GET', PATH);
}

test('ticket types, fees and the prices of a channel', async (t) => {
  const server = await Server.start(t);
  const ownPrice = { ...euros(99), ticket_types: { adult: euros(98) } };
  await createEvent(server, { ticket_types: { adult: {} }, seat_prices: { 'A-1': ownPrice }, channels: { fans: { key: 'open sesame', seat_ids: ['B-1'] } } });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.inspectLoadingAndFailed('events-prices', `/events/${HAMLET}/prices`, /\/vouchers/);
  await shop.fill({ 'Balcony, Standard': '27' }); // it stays unsaved while the dialogs save
  await shop.press('Add a ticket type');
  await shop.fill({ Name: MARKUP, 'Only staff can sell it': true, fans: true, 'Only together with another ticket': true, adult: true, 'Most for each such ticket': 3 });
  await shop.inspect('events-ticket-type');
  await shop.press('Save ticket type');
  await shop.sees('By staff, and to fans, with adult, up to 3 each');
  await shop.press('Add a fee');
  await shop.fill({ Name: 'Service', Charge: 'A percentage', Percent: 2.5 });
  await shop.inspect('events-fee');
  await shop.press('Save fee');
  await shop.sees('2.5% per ticket');
  await shop.fill({ 'Stalls, Standard': '45 €', 'Prices for': 'Seats of the channel fans' });
  assert.equal(await shop.page.getByLabel('Prices for').inputValue(), '', 'a price that cannot be read was left behind, as free');
  await shop.fill({ 'Stalls, Standard': '3,000', Currency: 'JPY' });
  assert.equal(await shop.page.locator('.events-matrix input:invalid').inputValue(), '3,000');
  await shop.fill({ Currency: 'EUR', 'Stalls, Standard': '40' });
  await shop.fill({ [`Stalls, ${MARKUP}`]: '12.50', 'Prices for': 'Seats of the channel fans', 'Stalls, Standard': '30' });
  let event = await save(shop, 'Save prices');
  assert.deepEqual(event, {
    ...event,
    prices: { Stalls: euros(40), Balcony: euros(27), Standing: euros(15) },
    ticket_types: { adult: {}, [MARKUP]: { Stalls: euros(12.5) } },
    channel_prices: { fans: { prices: { Stalls: euros(30) } } },
    reserved_types: { [MARKUP]: { channels: ['fans'] } },
    ticket_rules: { [MARKUP]: { needs: ['adult'], per_needed: 3 } },
    fees: { Service: { per: 'ticket', percent: 2.5, skip_free: true } },
    seat_prices: { 'A-1': ownPrice },
  });
  await shop.fill({ 'Prices for': 'Everybody' });
  await shop.inspect('events-prices');

  await shop.press('Edit Service');
  await shop.fill({ Name: 'Booking fee', Charge: 'A fixed amount', Amount: '1.50' });
  assert.deepEqual((await save(shop, 'Save fee')).fees, { Service: { per: 'ticket', amount: euros(1.5), display_name: 'Booking fee', skip_free: true } });
  await shop.press('Edit adult');
  await shop.press('Remove ticket type…');
  await shop.fill({ Reason: 'Not needed' });
  event = await save(shop, 'Remove ticket type');
  assert.deepEqual([Object.keys(event.ticket_types), event.ticket_rules], [[MARKUP], undefined]);
  await shop.fill({ Currency: 'JPY' });
  event = await save(shop, 'Save prices');
  assert.deepEqual([event.prices.Stalls, event.seat_prices['A-1']], [{ amount: 40, currency: 'JPY' }, { amount: 99, currency: 'JPY' }]);
});

test('taxes, the options of fees and early birds are set, and survive other edits', async (t) => {
  const server = await Server.start(t);
  const early = { from: '2020-01-01T10:00:30-05:00', until: '2030-04-01T00:00:00-04:00', tickets: 3, preselect: true, taxes: {} };
  const old = { per: 'booking', amount: euros(2), taxes: {} };
  await createEvent(server, { timezone: 'America/New_York', ticket_types: { early: { Stalls: euros(30) } }, ticket_type_info: { early, '': { display_name: 'Adult', taxes: {} } }, fees: { old } });
  await sell(server, { event_id: HAMLET, seats: [{ seat_id: 'A-1', ticket_type: 'early' }] });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/prices`);
  await shop.sees('2 of 3 left');
  await shop.press('Add a tax');
  await shop.fill({ 'Tax name': 'VAT', 'Rate in %': '107', 'The tax is': 'Included' });
  await shop.press('Save taxes');
  await shop.sees('Enter a rate from 0 to 100');
  await shop.fill({ 'Rate in %': '7 %' });
  await shop.press('Add another tax');
  const second = shop.page.getByRole('group', { name: 'Tax 2' });
  await second.getByLabel('Tax name').fill('VAT ');
  await second.getByLabel('Rate in %').fill('8,875');
  await second.getByLabel('The tax is').selectOption('Added on top');
  await shop.press('Save taxes');
  await shop.sees('There is a tax with this name.');
  await second.getByLabel('Tax name').fill(MARKUP);
  await shop.inspectAlsoNarrow('events-taxes');
  assert.deepEqual((await save(shop, 'Save taxes')).taxes, { VAT: { percent: 7, included: true }, [MARKUP]: { percent: 8.875, included: false } });

  await shop.press('Add a fee');
  await shop.fill({ Name: 'Service', Amount: '1.50', Applies: 'Online only', Tax: 'Its own tax' });
  await shop.press('Remove tax 1');
  await shop.fill({ 'Rate in %': '19' });
  await shop.inspectAlsoNarrow('events-fee-tax');
  await save(shop, 'Save fee');
  await shop.press('Add a ticket type');
  await shop.fill({ Name: 'Late', 'On sale from': '2030-04-01T00:00', 'On sale until': '2030-03-01T00:00', 'Number of tickets': 50, 'Preselect it while it is on sale': true });
  await shop.press('Save ticket type');
  await shop.sees('must end after it begins');
  await shop.fill({ 'On sale until': '' });
  await shop.inspectAlsoNarrow('events-early-bird');
  await save(shop, 'Save ticket type');
  for (const [name, Name, button] of [['early', 'Early bird', 'Save ticket type'], ['Adult', '', 'Save ticket type'], ['old', 'Postage', 'Save fee']]) {
    await shop.press(`Edit ${name}`);
    await shop.fill({ Name });
    await save(shop, button);
  }
  let event = await server.call('GET', PATH);
  const service = { per: 'ticket', amount: euros(1.5) };
  assert.deepEqual(event.fees, { old: { ...old, display_name: 'Postage' }, Service: { ...service, only: 'online', skip_free: true, taxes: { VAT: { percent: 19, included: true } } } });
  assert.deepEqual(event.ticket_type_info, { '': { taxes: {} }, early: { ...early, display_name: 'Early bird' }, Late: { from: early.until, tickets: 50, preselect: true } });
  assert.deepEqual(event.ticket_type_states, { early: { status: 'on_sale', left: 2 }, Late: { status: 'upcoming', left: 50 } });
  await shop.inspectAlsoNarrow('events-prices-tax');

  await shop.press('Edit Service');
  await shop.fill({ Applies: 'Online and at the counter', 'Leave out free tickets': false, Tax: 'No tax' });
  assert.deepEqual((await save(shop, 'Save fee')).fees.Service, { ...service, taxes: {} });
  await shop.press('Edit Early bird');
  await shop.fill({ 'On sale from': '', 'On sale until': '', 'Number of tickets': '', 'Preselect it while it is on sale': false, Tax: 'Same as the event' });
  await save(shop, 'Save ticket type');
  await shop.press('Edit taxes');
  await shop.press('Remove tax 1');
  await shop.fill({ 'Tax name': 'MwSt.' });
  event = await save(shop, 'Save taxes');
  assert.deepEqual([event.taxes, event.ticket_type_info.early], [{ 'MwSt.': { percent: 7, included: true } }, { display_name: 'Early bird' }]);
});

test('a copy has the taxes, and its early bird ends with the original’s or moves with its date', async (t) => {
  const server = await Server.start(t);
  const source = await createEvent(server, {
    taxes: { VAT: { percent: 7, included: true } }, fees: { web: { per: 'ticket', percent: 5, only: 'online', skip_free: true, taxes: {} } },
    ticket_types: { early: { Stalls: euros(30) } }, ticket_type_info: { early: { until: '2030-03-15', tickets: 20, preselect: true } },
  });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  for (const [day, how, shown, end] of [['2030-06-01', 'Move with each event’s date', '16 Apr', '2030-04-16T00:00:00+02:00'], ['2030-06-02', 'Stay the same for all events', '16 Mar', '2030-03-16T00:00:00+01:00']]) {
    await shop.open(`/events/new?copy=${HAMLET}`);
    await shop.fill({ Date: day, Stalls: '40', 'Dates of ticket types': how });
    await shop.sees(`Until ${shown} 2030`);
    await shop.inspectAlsoNarrow('events-copy-tax');
    await shop.press('Create event');
    await shop.sees('The event is created.');
    const copy = await server.call('GET', `/v1/events/playhouse:${day}:19:30`);
    assert.deepEqual([copy.taxes, copy.fees, copy.ticket_type_info], [source.taxes, source.fees, { early: { until: end, tickets: 20, preselect: true } }]);
  }
});

test('vouchers are added, generated, imported, exported and withdrawn', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { vouchers: { 'PRESS-NIGHT': { percent: 100, uses: 5 } } });
  await sell(server, { event_id: HAMLET, seat_ids: ['A-1'], voucher: 'PRESS-NIGHT' });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/prices`);
  await shop.sees('1 of 5');
  await shop.press('Add a voucher');
  await shop.fill({ Code: 'press-night', Discount: 'A fixed amount', Amount: '5', 'Last day': '2030-04-01' });
  await shop.press('Add voucher');
  await shop.sees('There is a voucher with this code.');
  await shop.inspect('events-voucher');
  await shop.fill({ Code: FORMULA, 'Orders for each code': 1 });
  await shop.press('Add voucher');
  await shop.sees('is easy to guess, because it has fewer than 8 characters.');
  await shop.press('Use it anyway');
  await shop.sees('1 voucher added.');
  await shop.press('Generate codes');
  await shop.fill({ 'How many': 3, Percent: 10 });
  await shop.press('Generate');
  await shop.sees('3 vouchers added.');
  await shop.press('Import a list');
  await shop.page.getByLabel('File').setInputFiles({ name: 'codes.csv', mimeType: 'text/csv', buffer: Buffer.from('code\nFRIEND-KQ7XM2\nFRIEND-W9TPC4\n') });
  await shop.sees('2 vouchers, starting with');
  await shop.fill({ Discount: 'A fixed amount', Amount: '7.50' });
  await shop.press('Import');
  await shop.sees('FRIEND-W9TPC4');
  await shop.inspect('events-vouchers');

  const { text: csv } = await shop.download('Download CSV');
  assert.match(csv, /^FRIEND-KQ7XM2,,7.50,EUR,1,/m);
  assert.doesNotMatch(csv, /^"?=/m);
  await shop.press('Withdraw PRESS-NIGHT');
  await shop.sees('1 order keeps its discount.');
  await shop.fill({ Reason: 'It was leaked' });
  await shop.press('Withdraw voucher');
  await shop.sees('The voucher is withdrawn.');
  assert.deepEqual((await server.call('GET', `${PATH}/vouchers`)).items.map((voucher) => voucher.percent ?? voucher.amount.amount), [500, 10, 10, 10, 750, 750]);
});

test('saving keeps what the form does not show, and what a colleague has changed', async (t) => {
  const server = await Server.start(t);
  const before = await createEvent(server, { limits: { max_hold_seconds: 900, per_holder: 2 }, checkout: { name: 'optional' }, onsale_at: '2026-01-01T10:00:30Z', waiting_room: { max_active: 5, new_per_minute: 7 } });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/settings`);
  await shop.fill({ 'Most per buyer': '', 'Minutes to pay': 5, 'E-mail address': 'Required', 'Buyer’s name': 'Not asked' });
  await shop.inspect('events-settings');
  await server.call('PATCH', PATH, { name: 'Macbeth', limits: { max_per_claim: 6 } });
  const { warnings: _, ...kept } = before;
  assert.deepEqual(await save(shop, 'Save settings'), { ...kept, settings_version: 3, name: 'Macbeth', hold_seconds: 300, limits: { max_hold_seconds: 900, max_per_claim: 6 }, checkout: { email: 'required' } });

  await shop.fill({ Name: 'Mine', 'Minutes to pay': 6 });
  await server.call('PATCH', PATH, { name: 'Theirs' });
  await shop.press('Save settings');
  await shop.sees('A colleague has just changed the same setting.');
  await shop.inspect('events-settings-clash');
  assert.equal((await server.call('GET', PATH)).settings_version, 4);
  await shop.press('Discard my changes');
  assert.equal(await shop.page.getByLabel('Name', { exact: true }).inputValue(), 'Theirs');
});

test('a move to another chart is tried first', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const { booking_id } = await sell(server, { event_id: HAMLET, seat_ids: ['A-1'] });
  const rebuilt = structuredClone(PLAYHOUSE);
  Object.assign(rebuilt.sections[0].rows[0].seats[0], { seat_id: 'box-1', category: 'Box' });
  rebuilt.sections[1].rows.pop();
  await server.call('PUT', '/v1/charts/rebuilt', { ...rebuilt, name: 'Rebuilt', categories: [...rebuilt.categories, { name: 'Box' }] });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/settings`);
  await shop.press('Move to another chart…');
  await shop.fill({ 'New chart': 'rebu' });
  await shop.page.getByRole('option', { name: /^Rebuilt/ }).waitFor();
  await shop.inspect('events-picker');
  await shop.page.keyboard.press('Enter');
  await shop.sees('1 seat is sold or in a basket, and this chart lacks it.');
  await shop.fill({ 'Stalls, row A, seat 1': 'box-1', Box: '80', Reason: 'The balcony is closed' });
  await shop.sees('84 (0 added, 12 removed)');
  await shop.inspect('events-move');
  await server.call('PATCH', PATH, { name: 'Changed meanwhile' });
  await shop.press('Move the event');
  await shop.sees('The event was not moved, because a colleague has just changed it.');
  const event = await save(shop, 'Move the event');
  assert.deepEqual([event.chart_id, event.prices.Box], ['rebuilt', euros(80)]);
  assert.deepEqual((await server.call('GET', `/v1/bookings/${booking_id}`)).seat_ids, ['box-1']);
});
