import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, HAMLET, Person, PLAYHOUSE, putChart, Server } from './support/index.js';

const PATH = `/v1/events/${HAMLET}`;
const KEY = 'open sesame';
const GENERAL = '2030-03-01T10:00';

const seesRow = (person, name) => person.page.getByRole('row', { name }).waitFor();

async function submit(person, button) {
  await person.press(button);
  await person.page.locator('dialog[open], .notice:has-text("not saved yet")').waitFor({ state: 'detached' });
  return person.server.call('GET', PATH);
}

test('presales outlast other changes, their channels outlast them, and a copy has none', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { onsale_at: GENERAL, channels: { crew: { key: 'backstage', seat_ids: ['B-1'] } }, waiting_room: { max_active: 5, new_per_minute: 7, first_use_seconds: 5400 } });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`/events/${HAMLET}/settings`);
  await shop.openDialog('Add a presale');
  await shop.fill({ 'Presale begins': '2030-01-01T10:00' });
  await submit(shop, 'Save presale');
  await shop.openDialog('Add a presale');
  await shop.fill({ 'Channel name': 'fans', 'Presale code': 'FRIENDS', 'Presale begins': '2030-02-01T10:00', 'Presale ends': '2030-02-03T10:00' });
  assert.match(await shop.page.getByLabel('Presale code').evaluate((/** @type {HTMLInputElement} */ field) => field.validationMessage), /at least 8 characters/);
  await shop.fill({ 'Presale code': KEY });
  const link = new URL(await shop.page.getByLabel('Link to send').inputValue());
  assert.deepEqual([link.searchParams.get('event'), new URLSearchParams(link.hash.slice(1)).get('presale')], [HAMLET, KEY]);
  await shop.inspect('presale-new');
  const { presales } = await submit(shop, 'Save presale');
  assert.deepEqual([presales.crew.all_seats, presales.fans.all_seats], [undefined, true]);
  assert.equal((await server.call('POST', `${PATH}/queue`, { holder_id: 'ada', channel_key: KEY })).channel, 'fans');

  await shop.fill({ 'Sell companion seats only with a wheelchair place': true });
  await shop.sees('Your changes are not saved yet.');
  assert.deepEqual((await submit(shop, 'Save settings')).presales, presales);
  await shop.inspectAlsoNarrow('presale-settings');
  await shop.openDialog('Edit crew');
  await shop.press('Remove presale…');
  await shop.fill({ Reason: 'Not needed' });
  assert.deepEqual((await submit(shop, 'Remove presale')).presales, { fans: presales.fans });
  assert.deepEqual((await server.call('GET', `${PATH}/blocks`)).items[0].seat_ids, ['B-1']);

  await shop.follow('Overview');
  await shop.openDialog('Correct the time zone…');
  await shop.fill({ 'Time zone': 'UTC' });
  assert.equal(Date.parse((await submit(shop, 'Save time zone')).presales.fans.until), Date.parse('2030-02-03T10:00Z'));

  await shop.follow('Copy to other dates');
  assert.equal(await shop.page.getByLabel('Turn is kept for').inputValue(), '5400');
  await shop.fill({ Date: '2030-06-01', 'Turn is kept for': '7 days', Stalls: '40' });
  await shop.press('Create event');
  await shop.sees('The event is created.');
  const copy = await server.call('GET', '/v1/events/playhouse:2030-06-01:19:30');
  assert.deepEqual([copy.presales, copy.pair_companions, copy.waiting_room.first_use_seconds], [undefined, true, 604_800]);
});

test('a presale of all seats warns that it does not use its channel’s prices', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { onsale_at: GENERAL, channels: { fans: { key: KEY, seat_ids: ['B-1'] } }, channel_prices: { fans: { prices: { Stalls: euros(30) } } } });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  const warning = 'its channel’s prices are only for the channel’s own seats';
  await shop.open(`/events/${HAMLET}/settings`);
  await shop.openDialog('Add a presale');
  await shop.fill({ 'Presale begins': '2030-01-01T10:00', Seats: 'The channel’s, and those of the general sale' });
  await shop.sees(warning);
  await shop.inspect('presale-prices');
  await submit(shop, 'Save presale');
  await shop.follow('Overview');
  await shop.sees(warning);
});

test('a promoter sees the demand of each line, and pauses only the presale', async (t) => {
  const server = await Server.start(t);
  const channels = { fans: { key: KEY, seat_ids: ['A-1', 'A-2', 'A-3', 'A-4'], presale: { from: '2030-02-01T10:00' } } };
  const settings = { series: 'run', onsale_at: GENERAL, waiting_room: { max_active: 1, new_per_minute: 300, scope: 'series' } };
  await createEvent(server, { ...settings, channels });
  const { event_id: second } = await createEvent(server, { ...settings, event_date: '2030-05-02' });
  let holders = 0;
  const join = (people, body) => Promise.all(Array.from({ length: people }, () => server.call('POST', `${PATH}/queue`, { holder_id: `fan-${holders++}`, ...body })));
  await join(50, { nights: [HAMLET, second], request: { quantity: 2, categories: ['Stalls', 'Balcony'] } });
  await join(20, { nights: [second], request: { quantity: 4, categories: ['Stalls'] } });
  await join(14, { nights: [HAMLET], request: { quantity: 3, categories: ['Balcony'] } });
  await join(9, { request: { quantity: 1 } });
  await join(7, {});
  const [{ line_id }] = await join(5, { channel_key: KEY, request: { quantity: 2, categories: ['Stalls'] } });

  const promoter = await Person.arrive(t, server, { role: 'box-office', device: { viewport: { width: 1440, height: 900 } } });
  await promoter.open(`/events/${HAMLET}/onsale`);
  await promoter.sees('People with a request: 93 of 100.');
  for (const row of ['142 132 1.1 ×', 'Any date 9', 'Stalls 180 116 1.6 ×', 'Total 231 268', /^4 tickets .*20$/]) await seesRow(promoter, row);
  await promoter.inspectAlsoNarrow('onsale-requests');
  await promoter.page.getByLabel('Date', { exact: true }).selectOption(second);
  await seesRow(promoter, 'Stalls 80 60');

  await promoter.page.getByRole('button', { name: 'fans 5 waiting, opens' }).click();
  await seesRow(promoter, 'Stalls 10 4');
  await promoter.sees('Presale opens in');
  await server.call('PATCH', PATH, { channels: { fans: { presale: { from: '2020-01-01' } } } });
  await promoter.sees('4 waiting, 1 inside');
  await seesRow(promoter, 'Stalls 8 2');
  await promoter.inspect('onsale-presale');
  await promoter.openDialog('Pause');
  await submit(promoter, 'Pause admissions');
  const states = await Promise.all(['', `?line=${line_id}`].map(async (query) => (await server.call('GET', `${PATH}/room${query}`)).state));
  assert.deepEqual(states, ['open', 'paused']);
});

test('the counter sells in a presale, and a companion seat alone', async (t) => {
  const server = await Server.start(t);
  const chart = structuredClone(PLAYHOUSE);
  Object.assign(chart.sections[0].rows[0].seats[1], { companion: true });
  Object.assign(chart.sections[0].rows[0].seats[0], { accessible: true });
  await putChart(server, 'step-free', chart);
  await createEvent(server, { chart_id: 'step-free', onsale_at: GENERAL, pair_companions: true, channels: { fans: { key: KEY, presale: { from: '2020-01-01', all_seats: true } } } });
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  await clerk.open(`/events/${HAMLET}/counter`);
  await clerk.page.locator('.badge', { hasText: 'Presale' }).waitFor();
  await clerk.page.locator('[name=seats]').fill('A2');
  await clerk.keys('Enter');
  await clerk.sees('Total for 1 ticket');
  await clerk.press(/^Hold seats/);
  await clerk.sees('The general sale of this event has not begun.');
  await clerk.fill({ Presale: 'fans' });
  await clerk.fill({ 'Stalls, Standard': 1 });
  await clerk.sees('Total for 2 tickets');
  await clerk.sees('This sale makes an exception.');
  await clerk.inspect('counter-presale');
  await clerk.keys('Enter');
  await clerk.page.locator('.counter-grid').waitFor({ state: 'detached' });
  assert.equal((await server.call('GET', PATH)).seats.held, 2);
});

test('a viewer sees the choices on the waiting list', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { channels: { crew: { key: KEY, sections: ['Stalls', 'Balcony'] } } });
  await server.call('POST', `${PATH}/waitlist`, { holder_id: 'ada', quantity: 2, categories: ['Balcony', 'Stalls'], max_price: euros(45) });
  const viewer = await Person.arrive(t, server, { role: 'viewer' });
  await viewer.open(`/events/${HAMLET}/onsale`);
  await viewer.fill({ View: 'Demand' });
  await seesRow(viewer, 'Balcony, Stalls 2 45.00 EUR');
  await viewer.inspect('onsale-waiting-list');
});
