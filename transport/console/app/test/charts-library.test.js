// The list of charts, templates, versions, copies and exports.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, Designer, FORMULA, MARKUP, Person, PHONE, PLAYHOUSE, putChart, readPixels, Server, STADIUM, until } from './support/index.js';

const tile = (person, text) => person.page.locator('.chart-tile').filter({ hasText: text });
const idsIn = async (server, list) => (await server.call('GET', `/v1/${list}`)).items.map(({ chart_id }) => chart_id);

/** Returns what a CSV file must keep of a chart. */
function placesOf({ sections, areas }) {
  const seats = sections.flatMap(({ name, display_name = name, floor, rows }) => rows.flatMap((row) => row.seats.map((seat) => ({ ...seat, section: display_name, floor, row: row.name, whole: row.whole }))));
  return [...seats.sort((a, b) => (a.seat_id < b.seat_id ? -1 : 1)), ...areas];
}

/** Waits for a tile's picture, and reports whether it has a pixel of a colour. @param {import('./support/index.js').Locator} within @param {string} colour */
async function shows(within, colour) {
  const { data } = readPixels(await within.locator('img').screenshot());
  const wanted = [...Buffer.from(colour.slice(1), 'hex')];
  return data.some((_, i) => i % 4 === 0 && wanted.every((channel, k) => Math.abs(data[i + k] - channel) < 12));
}

test('each template is accepted without a warning, and comes back from its CSV file', async (t) => {
  const server = await Server.start(t);
  const admin = await Person.arrive(t, server);
  for (const name of ['Theatre', 'Cinema', 'Arena', 'Gala tables', 'Club']) {
    await admin.open('/charts/new/draw');
    await admin.fill({ Name: name });
    await tile(admin, new RegExp(`^${name}`)).click();
    await admin.press('Start drawing');
    await Designer.on(admin.page);
    await admin.press('More');
    const file = await admin.download(admin.page.getByText('Download as JSON'));
    const { chart_id, warnings, chart } = await server.call('PUT', `/v1/charts/${name.split(' ')[0]}?with_chart=true`, file.text);
    assert.deepEqual(warnings, [], name);

    await admin.open(`/charts/${chart_id}`);
    const again = await server.call('PUT', '/v1/charts/again?dry_run=true&with_chart=true', (await admin.download('Export CSV')).text, { 'Content-Type': 'text/csv' });
    assert.deepEqual(placesOf(again.chart), placesOf(chart), name);
  }
});

test('an organiser starts a draft, which replaces nothing, and copies and deletes it', async (t) => {
  const server = await Server.start(t);
  await server.call('PUT', '/v1/charts/club.old', PLAYHOUSE);
  const shop = await Person.arrive(t, server, { role: 'shop', venues: ['club'] });
  await shop.open('/charts');
  await shop.follow('Draw a chart');
  await shop.fill({ Name: 'Old' });
  await tile(shop, /^Club/).locator('img').click();
  await shop.press('Start drawing');
  await shop.sees('There is already a chart with the short name club.old.');
  await shop.inspect('charts-draw');
  await shop.fill({ Name: MARKUP, 'Short name': 'arena.main' });
  await shop.press('Start drawing');
  await shop.page.getByRole('alert').getByText('It must be your venue').waitFor();
  assert.deepEqual(await idsIn(server, 'drafts'), []);

  await shop.fill({ 'Short name': 'club.main' });
  await shop.press('Start drawing');
  assert.equal((await (await Designer.on(shop.page)).seats()).length, 72);
  await until('the title', async () => (await shop.page.title()) === `Design ${MARKUP} · Usher`);
  await shop.follow('Back to the chart');
  await shop.sees('Publish this draft in the designer');
  await shop.page.locator('.map canvas').first().waitFor();
  await shop.inspect('charts-draft');

  await shop.openDialog('Copy…');
  await shop.fill({ Name: 'Cellar', 'Short name': 'club.main' });
  await shop.press('Copy chart');
  await shop.sees('There is already a chart with the short name club.main.');
  await shop.fill({ 'Short name': 'club.cellar' });
  await shop.press('Copy chart');
  await shop.sees('The chart is copied.');
  const copy = await server.call('GET', '/v1/charts/club.cellar/draft');
  assert.deepEqual([copy.name, copy.design.name, copy.seats], ['Cellar', 'Cellar', 72]);

  await shop.follow('Charts');
  await tile(shop, 'Cellar').getByText('Draft', { exact: true }).waitFor();
  assert.ok(await shows(tile(shop, 'Cellar'), '#009e73'));
  await shop.follow(MARKUP);
  await shop.openDialog('Delete chart…');
  await shop.fill({ Reason: 'A trial' });
  await shop.press('Delete chart');
  await shop.sees('The chart is deleted.');
  assert.deepEqual([await idsIn(server, 'charts'), await idsIn(server, 'drafts')], [['club.old'], ['club.cellar']]);
});

test('a long list paints only what is in sight, one chart at a time, and each once', async (t) => {
  const server = await Server.start(t);
  const coloured = (name) => ({ ...PLAYHOUSE, name, categories: PLAYHOUSE.categories.map((category) => ({ ...category, color: '#aa4499' })) });
  for (let i = 100; i < 160; i++) await server.call('PUT', `/v1/charts/hall-${i}`, coloured(`Hall ${i}`));
  await putChart(server, 'a-stadium', STADIUM);
  const { sha256 } = (await server.call('GET', '/v1/charts?q=hall-101')).items[0];
  await server.call('PUT', '/v1/charts/hall-101/draft', { base_sha256: sha256, name: 'Renamed', seats: 1, edited: true, design: {} });
  await server.call('PUT', '/v1/charts/hall-102/draft', { name: 'Hall 102', seats: 96, edited: false, design: {} });
  await server.call('PUT', '/v1/charts/unreadable/draft', { name: 'Unreadable', seats: 0, edited: true, design: {} });

  const admin = await Person.arrive(t, server);
  const { page } = admin;
  const reads = () => page.evaluate(() => performance.getEntriesByType('resource').filter(({ name }) => name.includes('sha256=')).map(({ name, startTime, duration }) => ({ name, startTime, duration })));
  await admin.open('/charts');
  assert.ok(await shows(tile(admin, 'Hall 102'), '#aa4499'));
  for (const name of ['a-stadium', 'Hall 106']) await tile(admin, name).locator('img').waitFor();
  assert.deepEqual(await page.locator('.chart-tile:has(.badge)').getByRole('link').allInnerTexts(), ['Hall 101']);
  const first = await reads();
  assert.ok(first.length < 20 && first.every((read, i) => i === 0 || read.startTime >= first[i - 1].startTime + first[i - 1].duration));

  await admin.fill({ 'Search charts': 'renamed' });
  await tile(admin, 'Hall 100').waitFor({ state: 'detached' });
  await tile(admin, 'Hall 101').getByText('Unpublished changes').waitFor();
  await admin.fill({ 'Search charts': '' });
  await tile(admin, 'a-stadium').locator('img').waitFor();
  assert.equal((await reads()).filter(({ name }) => name.includes('a-stadium')).length, 1);
  await admin.inspect('charts-tiles');

  await page.locator('.chart-tile').last().scrollIntoViewIfNeeded();
  await tile(admin, 'Unreadable').scrollIntoViewIfNeeded();
  await tile(admin, 'Hall 159').locator('img').waitFor();
  assert.equal(await page.locator('.chart-tile').count(), 62);
});

test('versions name their events, and are exported, restored, copied and deleted', async (t) => {
  const server = await Server.start(t);
  const { chart_sha256: first, event_id } = await createEvent(server);
  const original = await server.call('GET', '/v1/charts/playhouse');
  const [stalls, balcony] = original.sections;
  const hostile = { ...original, areas: [], sections: [{ ...stalls, name: FORMULA, floor: 'Ground' }, { ...balcony, name: 'Up, "high"', floor: 'Upper', rows: balcony.rows.map((row, i) => ({ ...row, name: ['007', '', '-1'][i] })) }] };
  const { sha256: second } = await server.call('PUT', '/v1/charts/playhouse', hostile);
  const shop = await Person.arrive(t, server, { role: 'shop', venues: ['playhouse'] });
  const row = (sha256) => shop.page.getByRole('row').filter({ hasText: sha256.slice(0, 8) });
  const current = async () => (await server.call('GET', '/v1/charts?q=playhouse')).items[0].sha256;
  await shop.open('/charts/playhouse');
  assert.equal(await row(first).getByRole('link', { name: 'Hamlet' }).getAttribute('href'), `/console/events/${event_id}`);
  await row(second).getByText('Current').waitFor();
  await shop.inspect('charts-versions');

  const csv = (await shop.download('Export CSV')).text;
  assert.doesNotMatch(csv, /(^|[,;])"?=1/m);
  const again = await server.call('PUT', '/v1/charts/again?dry_run=true&with_chart=true', csv, { 'Content-Type': 'text/csv' });
  assert.deepEqual(placesOf(again.chart), placesOf(await server.call('GET', '/v1/charts/playhouse')));

  await shop.openDialog(`View version ${first.slice(0, 8)}`);
  await shop.page.locator('dialog canvas').first().waitFor();
  await shop.inspect('charts-version');
  assert.deepEqual(JSON.parse((await shop.download('Export JSON')).text), original);
  const { sha256: third } = await server.call('PUT', '/v1/charts/playhouse', { ...PLAYHOUSE, name: 'By a colleague' });
  await shop.press('Restore this version');
  await shop.sees('Somebody has published another version');
  assert.equal(await current(), third);
  await row(third).waitFor();
  await shop.press('Restore this version');
  await row(first).getByText('Current').waitFor();
  assert.equal(await current(), first);

  await shop.openDialog('Delete unused versions…');
  await shop.fill({ Reason: 'Tidying up' });
  await shop.press('Delete versions');
  await shop.sees('The unused versions are deleted.');
  assert.deepEqual((await server.call('GET', '/v1/charts/playhouse/versions')).items.map(({ sha256 }) => sha256), [first]);

  await shop.openDialog('Copy…');
  await shop.press('Copy chart');
  await shop.sees('The chart is copied.');
  assert.deepEqual(await server.call('GET', '/v1/charts/playhouse.copy'), { ...original, name: 'Copy of Playhouse' });
});

test('on a phone, an upload leads to the designer', async (t) => {
  const server = await Server.start(t);
  const admin = await Person.arrive(t, server, { device: PHONE });
  await admin.open('/charts/new/upload');
  await admin.upload('File', 'playhouse.json', JSON.stringify(PLAYHOUSE), 'application/json');
  await admin.fill({ 'Then open it in the designer': true });
  await admin.press('Store chart');
  assert.equal((await (await Designer.on(admin.page)).seats()).length, 96);
  await admin.follow('Back to the chart');
  await admin.sees('Current');
  await admin.inspect('charts-one-phone');
  await admin.open('/charts/new/draw');
  await tile(admin, /^Theatre/).locator('img').waitFor();
  await admin.inspect('charts-draw-phone');
});
