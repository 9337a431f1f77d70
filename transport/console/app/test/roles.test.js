// What each role is offered, and that the server rejects the rest when it is sent with the person's own session.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, Person, PLAYHOUSE, sell, Server } from './support/index.js';

const ROLES = ['door', 'viewer', 'box-office', 'shop', 'admin'];
const from = (role) => ROLES.slice(ROLES.indexOf(role));
const SCANNERS = ROLES.filter((role) => role !== 'viewer');

/** @typedef {[method: string, path: string, body?: object, headers?: object]} Call */

/**
 * Each screen with its link, its roles, and a call that it makes. The calls succeed any number of times.
 *
 * @returns {{link?: string, tab?: string, button?: string, path: string, roles: string[], call: Call, refusedAs?: number[]}[]}
 */
function screens(event_id, booking_id, ticket_id) {
  const [tab, event] = [`/events/${event_id}`, `/v1/events/${event_id}`];
  return [
    { link: 'Events', path: '/events', roles: from('viewer'), call: ['GET', `${event}/blocks`] },
    { link: 'Orders', path: '/orders', roles: from('viewer'), call: ['GET', `/v1/bookings/${booking_id}`] },
    { link: 'Till', path: '/till', roles: from('box-office'), call: ['POST', '/v1/till/closings', { to: new Date().toISOString(), counts: [] }] },
    { link: 'Reports', path: '/reports', roles: from('viewer'), call: ['GET', '/v1/venues/playhouse/report'] },
    { link: 'Door', path: '/door', roles: SCANNERS, call: ['POST', '/v1/checkins', { event_id, ticket: ticket_id }, { 'Idempotency-Key': 'scan' }], refusedAs: [409] },
    { link: 'Stock', path: '/stocks', roles: from('viewer'), call: ['GET', `/v1/stocks/${event_id}/adjustments`] },
    { link: 'Charts', path: '/charts', roles: from('shop'), call: ['PUT', '/v1/charts/playhouse', PLAYHOUSE] },
    { link: 'Venues', path: '/venues', roles: from('shop'), call: ['PUT', '/v1/venues/playhouse', { name: 'Playhouse' }] },
    { link: 'Operations', path: '/operations', roles: ['admin'], call: ['GET', '/v1/admin/cluster'] },
    { tab: 'Overview', path: tab, roles: from('viewer'), call: ['GET', `${event}/report`] },
    { tab: 'Map', path: `${tab}/map`, roles: from('viewer'), call: ['GET', `/v1/bookings?event_id=${event_id}&seat_id=A-1`] },
    { tab: 'On-sale', path: `${tab}/onsale`, roles: from('viewer'), call: ['GET', `${event}/onsale`] },
    { tab: 'Counter', path: `${tab}/counter`, roles: from('box-office'), call: ['POST', '/v1/counter/quotes', { event_id, holder_id: 'ada', seat_ids: ['B-1'] }] },
    { tab: 'Orders', path: `${tab}/orders`, roles: from('viewer'), call: ['GET', `/v1/bookings?event_id=${event_id}`] },
    { tab: 'Report', path: `${tab}/report`, roles: from('viewer'), call: ['GET', `${event}/report?by=seller`] },
    { tab: 'Prices', path: `${tab}/prices`, roles: from('shop'), call: ['PATCH', event, { hold_seconds: 300 }] },
    { tab: 'Settings', path: `${tab}/settings`, roles: from('shop'), call: ['PATCH', event, { name: 'Hamlet' }] },
    { path: '/events/new', roles: from('shop'), call: ['POST', `${event}/cancel`, { reason: 'A test', dry_run: true }] },
    { path: '/charts/new/draw', roles: from('shop'), call: ['PUT', '/v1/charts/playhouse.new/draft', { name: 'New', seats: 0, edited: true, design: {} }] },
    { path: '/charts/playhouse/design', roles: from('shop'), call: ['GET', '/v1/charts/playhouse.new/draft'] },
    { path: '/charts/playhouse', button: 'Copy…', roles: from('shop'), call: ['PUT', '/v1/charts/playhouse.copy?if_sha256=none', PLAYHOUSE] },
    { path: '/orders/import', roles: from('box-office'), call: ['PATCH', `/v1/bookings/${booking_id}`, { email: 'ada@example.org' }] },
    { path: '/operations/keys', roles: ['admin'], call: ['GET', '/v1/keys'] },
    { path: '/operations/staff', roles: ['admin'], call: ['GET', '/v1/staff'] },
    { path: '/operations/sessions', roles: ['admin'], call: ['GET', '/v1/sessions'] },
    { path: `/orders/${booking_id}`, button: 'Refund', roles: from('box-office'), call: ['POST', `/v1/bookings/${booking_id}/reissue`, {}] },
    { path: `${tab}/map`, button: 'Block', roles: from('box-office'), call: ['POST', `${event}/seats`, { seat_ids: ['H-1'], action: 'block' }] },
    { path: `${tab}/onsale`, button: 'Pause', roles: from('box-office'), call: ['PATCH', `${event}/room`, { new_per_minute: 600 }] },
    { path: tab, button: 'Cancel event…', roles: from('shop'), call: ['POST', `${event}/cancel`, { reason: 'A test', dry_run: true }] },
  ];
}

/** Sends a request from the person's page, as the console would, and returns its status. @param {Person} person @param {Call} call */
async function statusOf({ page, server }, [method, path, body = undefined, headers = {}]) {
  const { items: [{ session_id }] } = await server.call('GET', '/v1/sessions');
  const request = { method, body: JSON.stringify(body), headers: { 'Content-Type': 'application/json', 'Usher-Session': session_id, ...headers } };
  return page.evaluate(async ({ url, ...init }) => (await fetch(url, init)).status, { url: path, ...request });
}

/** Goes to a screen as a link does, and returns whether it is there. @param {Person} person @param {string} path */
async function isOffered(person, path) {
  for (const to of ['/nowhere', path]) { // the first takes the last screen away
    await person.page.evaluate((url) => history.pushState(null, '', url), `/console${to}`);
    await person.twoFrames();
  }
  await person.page.waitForFunction(() => document.querySelector('main h1') && !document.querySelector('main .loading'));
  assert.deepEqual(await person.page.getByRole('alert').filter({ hasText: /\w/ }).allInnerTexts(), [], path);
  return !(await person.page.getByText('There is nothing here').isVisible());
}

async function stage(t) {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server, { waiting_room: { max_active: 10, new_per_minute: 600 } });
  const { hold_id } = await server.call('POST', '/v1/counter/reservations', { event_id, holder_id: 'ada', seat_ids: ['A-1'] });
  const { booking_id, tickets } = await server.call('POST', '/v1/bookings', { hold_id, payment: { method: 'cash' } });
  return { server, event_id, all: screens(event_id, booking_id, tickets[0].ticket_id) };
}

for (const role of ROLES) {
  test(`the role ${role} is offered what it may do, and the rest is rejected`, async (t) => {
    const { server, event_id, all } = await stage(t);
    const person = await Person.arrive(t, server, { role, venues: role === 'admin' ? undefined : ['playhouse'] });
    const linksIn = (name) => person.page.getByRole('navigation', { name, exact: true }).getByRole('link').allInnerTexts();
    const own = all.filter((screen) => screen.roles.includes(role));
    await person.open('/nowhere');
    await person.sees('There is nothing here');
    await isOffered(person, `/events/${event_id}`);
    assert.deepEqual(await linksIn('Main'), own.flatMap((screen) => screen.link ?? []));
    assert.deepEqual(await linksIn('Event'), own.flatMap((screen) => screen.tab ?? []));

    for (const screen of all) {
      let offered = await isOffered(person, screen.path);
      if (screen.button) offered &&= await person.page.getByRole('button', { name: screen.button, exact: true }).isVisible();
      const status = await statusOf(person, screen.call);
      const what = `${screen.path} ${screen.button ?? ''}: ${screen.call[0]} ${screen.call[1]} got ${status}`;
      assert.deepEqual([offered, status < 300 || status], own.includes(screen) ? [true, true] : [false, 403], what);
    }
  });
}

test('another venue’s staff find nothing of this one', async (t) => {
  const { server, event_id, all } = await stage(t);
  const other = await createEvent(server, { venue_id: 'arena', name: 'Cup final' });
  const theirs = await sell(server, { event_id: other.event_id, seat_ids: ['A-1'] });
  const person = await Person.arrive(t, server, { role: 'shop', venues: ['arena'] });
  for (const [path, shown] of [['/events', 'Cup final'], ['/orders', theirs.code], ['/reports', '40.00 EUR'], ['/door', 'Cup final']]) {
    await person.open(path);
    await person.sees(shown);
    assert.doesNotMatch(await person.page.locator('main').innerText(), /Hamlet|playhouse|80\.00/, path);
  }
  for (const path of [`/events/${event_id}/orders`, '/venues/playhouse', '/venues/new/venue', '/charts/playhouse', '/charts/playhouse/design']) assert.equal(await isOffered(person, path), false, path);
  for (const { call, refusedAs = [403, 404] } of all.filter(({ call: [, path] }) => !path.startsWith('/v1/till'))) {
    const status = await statusOf(person, call);
    assert.ok(refusedAs.includes(status), `${call[0]} ${call[1]} got ${status}`);
  }
});
