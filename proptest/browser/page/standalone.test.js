// A waiting room without seats, in front of a shop's own site.
import assert from 'node:assert/strict';
import { request } from 'node:http';
import { after, test } from 'node:test';
import { PNG } from 'pngjs';
import { startSite } from '../harness/index.js';
import { phone, ProbingBuyer, visitShop } from './support/buyer.js';
import { HALL, Night, Venue } from './support/venue.js';

const venue = await Venue.start({ after }, { keys: true });
const BACK = `${venue.shop}/back`;
const logo = new PNG({ width: 64, height: 64 });
logo.data.fill(Buffer.from([230, 80, 30, 255]));
await venue.call('PUT', '/v1/venues/venue', { name: 'Sole Mates' });
await venue.call('PUT', '/v1/venues/venue/logo', PNG.sync.write(logo), { 'Content-Type': 'image/png' });
let rooms = 0;

/** Returns a room that is full until `admit()`. @param {object} [settings]  of the room */
async function fullRoom(settings) {
  rooms++;
  const waiting_room = { standalone: true, max_active: 1, new_per_minute: 6000, return_urls: [BACK], ...settings };
  const { event_id } = await venue.call('POST', '/v1/events', { venue_id: 'venue', name: 'Spring drop', event_date: `2039-01-${10 + rooms}`, waiting_room });
  const room = new Night(venue, event_id);
  const first = await room.call('POST', '/queue', { holder_id: 'first' });
  return { room, admit: () => venue.call('DELETE', `/v1/queue/${first.ticket}`) };
}

/** @param {Night} room */
const pageOf = (room, back = BACK, base = venue.server.base) => `${base}/?event=${room.id}&return_url=${encodeURIComponent(back)}`;

/** Waits for the redirect, and returns its queue ticket. @param {ProbingBuyer} buyer */
async function reachesShop({ page }) {
  await page.waitForURL(({ href }) => href.startsWith(BACK));
  return new URL(page.url()).searchParams.get('usher_ticket');
}

for (const [name, device] of Object.entries({ phone: phone(390, 780), laptop: { viewport: { width: 1366, height: 768 } } })) {
  test(`on a ${name}, a visitor joins without a click, and sees only the shop and the queue`, async (t) => {
    const { room, admit } = await fullRoom();
    const ada = await ProbingBuyer.start(t, device);
    await ada.page.goto(`${venue.server.base}/?event=${room.id}`);
    await ada.sees(ada.page.locator('.position strong'), /^1$/);
    await ada.sees(ada.page.locator('.turn-advice'), /Keep this page in view.*2 minutes to begin/);
    await ada.sees(ada.page.locator('h1'), /^Sole Mates$/);
    await ada.sees(ada.page.locator('.logo'));
    assert.doesNotMatch(await ada.page.locator('body').ariaSnapshot() + await ada.page.title(), /seat|ticket|event|left|2039|Usher/i);
    assert.doesNotMatch(await ada.run(() => performance.getEntriesByType('resource').map((entry) => entry.name).join()), /charts|seats|bookings/);
    await ada.inspect(`standalone-${name}`);
    await admit();
    assert.match(await reachesShop(ada), /^tick_/);
  });
}

test('the page takes over a shop’s ticket, below a path and without a websocket', async (t) => {
  const { room, admit } = await fullRoom();
  const ada = await ProbingBuyer.start(t);
  const site = await startSite(t, async (asked, response) => {
    if (!asked.url.startsWith('/wait/') || asked.headers.upgrade) return response.writeHead(404).end();
    if (asked.url.startsWith('/wait/?')) { // a server that is mounted below a path names the page's files in this way
      const page = await (await fetch(venue.server.base)).text();
      return response.writeHead(200, { 'Content-Type': 'text/html' }).end(page.replaceAll('="/', '="/wait/'));
    }
    const options = { method: asked.method, headers: asked.headers };
    return asked.pipe(request(venue.server.base + asked.url.slice('/wait'.length), options, (got) => got.pipe(response.writeHead(got.statusCode, got.headers))));
  });
  ada.expected.push(/\/wait\/v1\/live/);
  const { ticket } = await room.call('POST', '/queue', { holder_id: 'ada' });
  const address = pageOf(room, BACK, `${site}/wait`);
  await ada.page.goto(`${address}#ticket=${ticket}`);
  await ada.queueIs('waiting');
  assert.equal(ada.page.url(), address); // a copied link does not share the ticket
  await ada.page.reload();
  await ada.queueIs('waiting');
  assert.equal((await room.call('GET', '/room')).waiting, 1);
  await ada.counts('#queue .leave:not([hidden])', 0); // only the shop can end its visitor's place
  await admit();
  assert.equal(await reachesShop(ada), ticket);
});

test('a ticket that is over or unknown leads back to the shop, and to no other site', async (t) => {
  const { room } = await fullRoom();
  const { ticket } = await room.call('POST', '/queue', { holder_id: 'ada' });
  await venue.call('DELETE', `/v1/queue/${ticket}`);
  const ada = await ProbingBuyer.start(t, phone(390, 780));
  ada.expected.push(/status of 40[04]/, /usher: bad_request/);
  for (const given of ['tick_unknown', ticket]) {
    await ada.page.goto(`${pageOf(room, `${venue.shop}/elsewhere`)}#ticket=${given}`);
    await ada.reads('#queue .notice', /link that brought you here is invalid/);
    await ada.counts('#queue .actions', 0);
    await ada.page.goto(`${pageOf(room)}#ticket=${given}`);
    await ada.finds('[data-key=to-shop]');
    await ada.fits('standalone-over');
    await ada.press('to-shop');
    assert.equal(await reachesShop(ada), null);
  }
  assert.equal((await room.call('GET', '/room')).waiting, 0);
});

test('without an address to return to, the page and the element say that the wait is over', async (t) => {
  const { room } = await fullRoom({ return_urls: undefined, max_active: 3 });
  const ada = await ProbingBuyer.start(t, phone(390, 780));
  await ada.page.goto(`${venue.server.base}/?event=${room.id}`);
  const bob = await visitShop(t, room, ['queue']);
  for (const visitor of [ada, bob]) await visitor.reads('#queue', /^It is your turn.*left to beginYour wait is over/);
  await ada.fits('standalone-turn');
  assert.match((await bob.hears('admit')).admission_token, /^ua1/);
});

test('the page passes the bot check by itself', async (t) => {
  const ada = await ProbingBuyer.start(t);
  const checking = await Venue.start(t, { keys: true, flags: ['--check-people', 'join'] });
  const { event_id } = await checking.call('POST', '/v1/events', { venue_id: 'venue', event_date: '2020-01-01', waiting_room: { standalone: true, return_urls: [BACK] } });
  ada.expected.push(/status of 403/);
  const challenged = ada.page.waitForResponse((response) => response.status() === 403);
  await ada.page.goto(`${checking.server.base}/?event=${event_id}`);
  await challenged;
  assert.match(await reachesShop(ada), /^tick_/);
});

test('a standalone queue is not among a venue’s events', async (t) => {
  await fullRoom();
  await venue.night(HALL, { name: 'Hamlet' });
  const ada = await ProbingBuyer.start(t);
  await ada.page.goto(`${venue.server.base}/?venue=venue`);
  await ada.readsAll('.programme strong', ['Hamlet']);
  await ada.page.goto(venue.server.base);
  await ada.reads('#event-name', 'Hamlet');
  await ada.counts('[data-key=events]', 0);
});
