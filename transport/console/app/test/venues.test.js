import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, HAMLET, LOGO, MARKUP, Person, PLAYHOUSE, putChart, readPixels, readQrCode, sell, Server, until } from './support/index.js';

/** Runs in the page. It returns a WebP of noise, which compresses as badly as any photo, in base64. */
function noisyPicture() {
  const noise = new ImageData(Uint8ClampedArray.from({ length: 900 * 600 * 4 }, (_, i) => (i % 4 === 3 ? 255 : 256 * Math.random())), 900);
  const canvas = Object.assign(document.createElement('canvas'), { width: 900, height: 600 });
  canvas.getContext('2d').putImageData(noise, 0, 0);
  return canvas.toDataURL('image/webp').split(',')[1];
}

test('a venue gets a name, an address and a logo, which screens and tickets show in place of its id', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  await createEvent(server, { venue_id: 'studio', name: 'Lear' });
  const { booking_id } = await sell(server, { event_id: HAMLET, seat_ids: ['A-1', 'A-2', 'A-3', 'A-4'] }, { names: { 'A-1': 'Ada' } });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  const { page } = shop;
  await page.addInitScript(() => (window.print = () => document.documentElement.setAttribute('data-logos', String([...document.querySelector('.print-sheet').querySelectorAll('img')].filter((image) => image.naturalWidth).length))));
  const name = `Little ${MARKUP} Theatre`;
  const logoAs = (type) => until(`a logo as ${type}`, async () => {
    const response = await server.request('GET', '/v1/venues/playhouse/logo');
    return response.headers.get('Content-Type') === type && await page.getByText('Not saved yet').isHidden() && Buffer.from(await response.arrayBuffer());
  });
  await shop.open('/venues');
  await shop.follow('playhouse');
  await shop.fill({ Name: name, Address: '12 Mill Lane\nBath BA1 1AA', 'Contact e-mail': ' box@example.org ', 'Link to your terms': 'example.org/terms', Language: 'German' });
  await shop.upload('Logo', 'logo.png', 'no picture', 'image/png');
  await shop.sees('cannot read logo.png');
  await shop.upload('Logo', 'photo.webp', Buffer.from(await page.evaluate(noisyPicture), 'base64'), 'image/webp');
  await shop.press('Save venue');
  await logoAs('image/jpeg');
  await shop.upload('Logo', 'logo.svg', LOGO, 'image/svg+xml');
  await shop.press('Save venue');
  const { width, height } = readPixels(await logoAs('image/png'));
  const { terms_url, contact_email, language } = await server.call('GET', '/v1/venues/playhouse');
  assert.deepEqual([width, height, terms_url, contact_email, language], [600, 300, 'https://example.org/terms', 'box@example.org', 'de']);
  assert.equal(await page.getByRole('link', { name: 'Open the venue’s page' }).getAttribute('href'), `${server.base}/?venue=playhouse`);
  await shop.inspectAlsoNarrow('venue');

  const door = await Person.arrive(t, server, { role: 'door', venues: ['playhouse'] });
  for (const [person, path] of /** @type {const} */ ([[door, '/door'], [shop, '/events'], [shop, '/reports'], [shop, `/events/${HAMLET}`], [shop, '/venues']])) {
    await person.open(path);
    await person.page.locator('main').getByText(name).first().waitFor({ state: 'attached' });
    assert.doesNotMatch(await person.page.locator('body').innerText(), /(?<!Chart\s+)playhouse/, path);
  }
  await shop.inspectAlsoNarrow('venues');

  for (const [paper, pages] of /** @type {const} */ ([['sheet', 1], ['roll', 4]])) {
    await page.evaluate((value) => localStorage.setItem('usher-console-paper', value), paper);
    await shop.open(`/orders/${booking_id}`);
    await shop.press('Print tickets');
    await shop.finds('html[data-logos="4"]');
    assert.equal((await page.pdf({ preferCSSPageSize: true })).toString('latin1').match(/MediaBox/g).length, pages);
    await page.setViewportSize({ width: paper === 'roll' ? 272 : 700, height: 800 });
    await page.emulateMedia({ media: 'print' });
    const ticket = page.locator('.print-ticket').first();
    assert.ok((await ticket.innerText()).includes(`${name}\n12 Mill Lane, Bath BA1 1AA`));
    assert.ok(readQrCode(await ticket.screenshot()));
    await shop.screenshot(`venue-${paper}`);
    await page.emulateMedia({ media: null });
  }

  await shop.open('/venues/playhouse');
  await shop.press('Remove the logo');
  await shop.press('Save venue');
  await shop.sees('The venue is saved.');
  assert.equal((await server.request('GET', '/v1/venues/playhouse/logo')).status, 404);
  assert.deepEqual(shop.questions, []);
});

test('a typed name creates a venue, and never takes over another', async (t) => {
  const server = await Server.start(t);
  await putChart(server, 'yunist', { ...PLAYHOUSE, name: 'Yunist' });
  const rival = await server.call('PUT', '/v1/venues/little-theatre', { name: 'The Rival', address: 'Elsewhere' });
  await server.createKey('shop', { venues: ['little-theatre-2'] });
  const admin = await Person.arrive(t, server);
  async function create(prefilled, typed, day) {
    await admin.open('/events/new');
    assert.equal(await admin.page.getByLabel('Venue', { exact: true }).inputValue(), prefilled);
    await admin.fill({ Name: 'Concert', Venue: typed, Date: day, Stalls: 1, Balcony: 1, Standing: 1 });
    await admin.press('Create event');
    await admin.sees('The event is created.');
    const { items: [event] } = await server.call('GET', `/v1/events?from=${day}`);
    return server.call('GET', `/v1/venues/${event.venue_id}`);
  }
  const little = { venue_id: 'little-theatre-3', name: 'Little Theatre' };
  assert.deepEqual(await create('', 'Little Theatre', '2030-05-01'), little);
  assert.equal((await create('Little Theatre', 'Юність', '2030-05-02')).name, 'Юність');
  assert.deepEqual(await create('', ' little  THEATRE', '2030-05-03'), little);

  await admin.follow('Venues');
  await admin.follow('New venue');
  await admin.fill({ Name: 'the rival' });
  await admin.press('Create venue');
  await admin.sees('There is already a venue with this name.');
  await admin.fill({ 'Short name': 'little-theatre' });
  await admin.press('Create venue');
  await admin.sees('Another venue has this short name.');
  assert.deepEqual(await server.call('GET', '/v1/venues/little-theatre'), rival);
});
