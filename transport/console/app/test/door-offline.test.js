import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { Camera, chromiumWithProfile, createEvent, euros, Network, newFolder, Person, PHONE, readQrCode, scanByHand, sell, Server, startSite, typeCode, until } from './support/index.js';

const NETWORK_ERRORS = /ERR_INTERNET_DISCONNECTED|ERR_CONNECTION_|ERR_FAILED|ERR_EMPTY_RESPONSE|fetching the script/;

/** Creates an event, and returns what a test does with it. */
async function evening(t, settings = {}) {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server, settings);
  return {
    server,
    event_id,
    counts: () => server.call('GET', `/v1/events/${event_id}/checkins`),
    async ticket(seat, buyer_name = 'Ada Lovelace') {
      const { booking_id } = await sell(server, { event_id, seat_ids: [seat] }, { buyer_name });
      return { booking_id, ...(await server.call('GET', `/v1/bookings/${booking_id}/tickets`)).items[0] };
    },
    /** @param {string} name @param {import('./support/person.js').Arrival} [arrival] */
    async door(name, arrival) {
      const staff = await Person.arrive(t, server, { role: 'door', name, device: PHONE, ...arrival });
      staff.expected.push(NETWORK_ERRORS);
      await staff.open('/door');
      await staff.fill({ 'Name of this door': name });
      await staff.follow('Hamlet');
      await staff.sees('ready to work offline');
      return staff;
    },
  };
}

/** Returns all that the door has stored on a phone, as JSON. @param {Person} person */
function stored({ page }) {
  return page.evaluate(async () => {
    const done = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const all = [];
    for (const { name } of await indexedDB.databases()) {
      const database = await done(indexedDB.open(name));
      for (const store of database.objectStoreNames) all.push(await done(database.transaction(store).objectStore(store).getAll()));
      database.close();
    }
    return JSON.stringify(all);
  });
}

test('of two doors, one goes offline, is reloaded, and sends its scans later', async (t) => {
  const { server, counts, ticket, door } = await evening(t);
  const [early, shared, own, mistaken, cancelledBefore, cancelledLater] = await Promise.all(['A-1', 'A-2', 'A-3', 'A-4', 'A-5', 'A-6'].map((seat) => ticket(seat)));
  await server.call('DELETE', `/v1/bookings/${cancelledBefore.booking_id}`);
  const [north, south] = [await door('North'), await door('South', { network: await Network.to(t, server) })];
  const camera = await Camera.of(south);
  await server.call('DELETE', `/v1/bookings/${cancelledLater.booking_id}`);
  assert.match(await scanByHand(north, early.ticket), /^go: Welcome/);
  await until('South’s list to have the entry', async () => (await stored(south)).includes(String.raw`\"door\":\"North\"`));

  await south.goOffline();
  const late = await ticket('B-1');
  await south.page.reload();
  await south.sees('Offline, with the list of');
  await south.press('Start camera');
  assert.equal(await camera.scan(own.ticket), 'go: Welcome | Stalls, row A, seat 3 | Ada Lovelace | Checked on this phone only');
  const afterFirstScan = Date.now();
  assert.match(await camera.scan(late.ticket), /^go: Welcome \| seat B-1/);
  await south.press('Stop camera');
  assert.match(await scanByHand(south, early.ticket), /^wait: Already in .* Came in at \d\d:\d\d, North/);
  for (const ended of [cancelledBefore, cancelledLater]) assert.match(await scanByHand(south, ended.ticket), /^stop: Not valid/);
  assert.match(await scanByHand(south, `${late.ticket.slice(0, -20)}${own.ticket.slice(-20)}`), /^stop: Not a ticket/);
  assert.match(await scanByHand(north, shared.ticket), /^go: Welcome/);
  assert.match(await scanByHand(south, shared.ticket), /^go: Welcome/);
  assert.match(await scanByHand(south, mistaken.ticket), /^go: Welcome/);
  await south.page.getByRole('listitem').filter({ hasText: 'seat 4' }).getByRole('button', { name: 'Undo' }).click();
  await south.press('Exit');
  assert.match(await scanByHand(south, early.ticket), /^go: Checked out/);

  await south.page.reload();
  await south.sees('4 scans to send');
  assert.match(await scanByHand(south, own.ticket), /^wait: Already in .* South/);
  assert.match(await scanByHand(south, early.ticket), /^go: Welcome back/);
  await south.inspect('door-offline');
  assert.equal((await counts()).checked_in, 2);

  await south.goOnline();
  await south.sees('1 conflict');
  await south.sees(/^Already in: Came in at \d\d:\d\d, North$/);
  await south.page.getByText('to send').waitFor({ state: 'detached' });
  await south.inspect('door-conflict');
  const { inside, doors } = await counts();
  assert.deepEqual({ inside, doors }, { inside: 4, doors: [{ door: 'North', checked_in: 2 }, { door: 'South', checked_in: 2 }] });
  const { checked_in_at } = (await server.call('GET', `/v1/bookings/${own.booking_id}/tickets`)).items[0];
  assert.ok(Date.parse(checked_in_at) <= afterFirstScan, 'the check-in has the time at which it was sent');
  const cached = await south.page.evaluate(async () => (await (await caches.open((await caches.keys())[0])).keys()).map(({ url }) => new URL(url).pathname));
  assert.deepEqual(cached.filter((path) => !path.startsWith('/console/')), []);
  assert.deepEqual(cached.filter((path) => path.endsWith('.js')).sort(), ['/console/console.js', '/console/decoder.js'], 'a door does not keep the designer');
  assert.deepEqual((await north.scripts()).filter((name) => name !== 'decoder'), ['console'], 'nor does it load it');
});

test('a printed season pass admits once a night, with and without a network', async (t) => {
  const { server, event_id, counts, door } = await evening(t, { series: 'classics' });
  const first = (await createEvent(server, { series: 'classics', name: 'Lear', event_date: '2030-04-01' })).event_id;
  await server.call('PUT', `/v1/events/${first}/packages/all`, { display_name: 'Classics 2030', event_ids: [first, event_id], prices: { Stalls: euros(60) } });
  async function subscribe(...seat_ids) {
    const { booking_id } = await sell(server, { event_id, package: 'all', seat_ids }, { buyer_name: 'Ada Lovelace' });
    return { booking_id, ...await server.call('GET', `/v1/bookings/${booking_id}/tickets`) };
  }
  const { booking_id, passes: [, given, typed] } = await subscribe('A-1', 'A-2', 'A-3');
  await server.call('POST', `/v1/bookings/${booking_id}/reissue`, { ticket_ids: [given.ticket_ids[1]] });

  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  await clerk.page.addInitScript(() => (window.print = () => document.documentElement.setAttribute('data-printed', '')));
  await clerk.open(`/orders/${booking_id}`);
  await clerk.press('Print tickets');
  await clerk.page.locator('html[data-printed]').waitFor({ state: 'attached' });
  await clerk.page.emulateMedia({ media: 'print' });
  assert.deepEqual(await clerk.page.locator('.print-ticket h2').allInnerTexts(), [...Array(3).fill('Classics 2030'), 'Hamlet']);
  const printed = readQrCode(await clerk.page.locator('.print-ticket').first().screenshot());

  const south = await door('South', { network: await Network.to(t, server) });
  await south.intercept(/door-list/, () => {}); // the list stays as it is
  const { passes: [late, later] } = await subscribe('B-1', 'B-2');
  assert.match(await scanByHand(south, late.ticket), /^go: Welcome \| Stalls, row B, seat 1/);
  assert.match(await scanByHand(south, given.ticket), /^stop: Not valid today .* of its own.$/);
  await south.goOffline();
  await south.page.reload();
  await south.sees('Offline, with the list of');
  assert.equal(await scanByHand(south, printed), 'go: Welcome | Stalls, row A, seat 1 | Ada Lovelace | Checked on this phone only');
  assert.match(await scanByHand(south, given.ticket), /^stop: Not valid today .* of its own/);
  assert.match(await scanByHand(south, later.ticket), /^wait: Cannot check/);
  assert.match(await scanByHand(south, typed.pass_id), /^go: Welcome/);
  assert.match(await scanByHand(south, typed.ticket_ids[1]), /^wait: Already in/);
  await south.press('Exit');
  assert.match(await scanByHand(south, printed), /^go: Checked out/);
  assert.ok(!(await stored(south)).includes(typed.pass_id));

  await south.page.unrouteAll();
  await south.goOnline();
  await south.page.getByText('to send').waitFor({ state: 'detached' });
  const { checked_in, inside } = await counts();
  assert.deepEqual([checked_in, inside], [3, 2]);
});

test('after a restore, a lost ticket is called lost with and without a network, and all others admit', async (t) => {
  const { server, ticket, door } = await evening(t);
  const [kept, file] = [await ticket('A-1'), join(newFolder(), 'backup')];
  server.usher('backup', '--out', file);
  const lost = [await ticket('A-2'), await ticket('A-3')];
  await server.kill();
  server.data = newFolder();
  server.usher('restore', '--replace', '--file', file, '--data', server.data);
  await server.run();
  const resold = await ticket('A-3');
  const staff = await door('North', { network: await Network.to(t, server) });
  assert.match(await scanByHand(staff, lost[0].ticket_id), /^stop: Sale lost/);

  await staff.goOffline();
  const late = await ticket('A-2');
  for (const one of lost) assert.match(await scanByHand(staff, one.ticket), /^stop: Sale lost .* Checked on this phone only$/);
  for (const one of [kept, resold, late]) assert.match(await scanByHand(staff, one.ticket), /^go: Welcome/);
  await typeCode(staff, lost[0].ticket);
  await staff.sees('Sale lost');
  await staff.inspect('door-lost');
});

test('a slow server does not hold up the line, and a scan whose response is lost counts once', async (t) => {
  const { server, event_id, counts, ticket, door } = await evening(t);
  const [ada, moved] = [await ticket('A-1'), await ticket('A-2')];
  const staff = await door('North');
  const { page } = staff;
  await page.route('**/door-list?*', (route) => route.fulfill({ json: { items: [], sold_after: 'tkt_z' } }));
  await page.route('**/v1/checkins', (route) => route.fetch().catch(() => {})); // the server gets it, and the phone no response
  assert.match(await scanByHand(staff, ada.ticket), /^go: Welcome .* Checked on this phone only$/);
  await until('the server to have the scan', async () => (await counts()).checked_in === 1);
  await page.unroute('**/v1/checkins');
  await page.getByText('to send').waitFor({ state: 'detached' });
  await staff.sees('ready to work offline');
  assert.equal(await page.getByText('conflict').count(), 0);

  // The phone turns away a ticket that is newer than its list, which the server has checked in. That check-in must not stay.
  await server.call('POST', `/v1/bookings/${moved.booking_id}/move`, { seats: { 'A-2': 'A-9' } });
  const [replacement] = (await server.call('GET', `/v1/bookings/${moved.booking_id}/tickets`)).items;
  let applied = 0;
  await page.route('**/v1/checkins', (route) => route.fetch().then((response) => (applied = response.status())).then(() => route.abort()), { times: 1 });
  assert.match(await scanByHand(staff, replacement.ticket), /^stop: Not valid .* find the guest by name/);
  assert.equal(applied, 201);
  await until('the undo', async () => (await counts()).checked_in === 1);
  assert.equal((await server.call('GET', `/v1/events/${event_id}/tickets`)).items.filter((one) => one.checked_in_at).length, 1);
});

test('a scan that is undone and repeated without a network counts once', async (t) => {
  const { counts, ticket, door } = await evening(t);
  const ada = await ticket('A-1');
  const staff = await door('North');
  const { page } = staff;
  await page.route('**/v1/checkins', (route) => route.abort());
  assert.match(await scanByHand(staff, ada.ticket), /^go: Welcome .* Checked on this phone only$/);
  await page.getByRole('listitem').filter({ hasText: 'seat 1' }).getByRole('button', { name: 'Undo' }).click();
  assert.match(await scanByHand(staff, ada.ticket), /^go: Welcome/);
  await staff.sees('2 scans to send');
  await page.unroute('**/v1/checkins');
  await page.getByText('to send').waitFor({ state: 'detached' });
  assert.deepEqual([(await counts()).checked_in, await page.getByText('conflict').count()], [1, 0]);
});

test('scans outlast a restart of the browser without a server, and the end of the session; names do not', async (t) => {
  const { server, event_id, counts, ticket, door } = await evening(t);
  const [ada, bob] = [await ticket('A-1'), await ticket('A-2')];
  const browser = chromiumWithProfile(newFolder());
  const before = await door('North', { browser });
  await server.kill();
  assert.match(await scanByHand(before, ada.ticket), /^go: Welcome/);
  await before.page.context().close();

  const staff = await Person.arrive(t, server, { role: null, device: PHONE, browser });
  staff.expected.push(NETWORK_ERRORS);
  await staff.open('/');
  await staff.sees('1 scan is not sent yet');
  await staff.inspect('door-choice-offline');
  await staff.follow('Hamlet');
  await staff.sees('Offline, with the list of');
  assert.match(await scanByHand(staff, ada.ticket), /^wait: Already in/);
  assert.match(await scanByHand(staff, bob.ticket), /^go: Welcome \| Stalls, row A, seat 2 \| Ada Lovelace/);

  await staff.page.context().clearCookies();
  await server.run();
  await until('the names to be removed', async () => !(await stored(staff)).includes('Lovelace'));
  assert.equal((await counts()).checked_in, 0);
  await staff.signIn((await server.createKey('box-office')).secret);
  await staff.open('/events');
  await until('the scans', async () => (await counts()).checked_in === 2);

  await staff.open(`/door/${event_id}`);
  await until('the list', async () => (await stored(staff)).includes('Lovelace'));
  await staff.press('Menu');
  await staff.press('Sign out');
  await until('the names to be removed', async () => !(await stored(staff)).includes('Lovelace'));
  await staff.signIn((await server.createKey('box-office')).secret);
  await staff.open(`/door/${event_id}`);
  await until('the list', async () => (await stored(staff)).includes('Lovelace'));
  await staff.page.goto('about:blank');
  await staff.page.clock.setFixedTime('2030-05-02T12:00:00Z');
  await staff.open('/events');
  await until('the phone to forget the event', async () => !(await stored(staff)).includes(event_id));
});

test('a new release replaces the phone’s copy of the console', async (t) => {
  const server = await Server.start(t, { keys: false });
  let release = 'first';
  // A proxy that makes releases of the real files, and then fails as one does when Usher is down.
  const proxy = await startSite(t, async (request, response) => {
    const real = release && (await fetch(server.base + request.url).catch(() => undefined));
    if (!real) return response.writeHead(502).end();
    const type = real.headers.get('Content-Type') ?? '';
    const bytes = Buffer.from(await real.arrayBuffer());
    const marked = type.includes('html') || request.url.includes('worker.js');
    return response.writeHead(real.status, { 'Content-Type': type }).end(marked ? `${bytes}`.replace('<body', `<body id="${release}"`).replace(/hash:"\w+"/, `hash:"${release}"`) : bytes);
  });
  const staff = await Person.arrive(t, server);
  const { page } = staff;
  staff.expected.push(/status of 502|bad HTTP response code/);
  for (release of ['first', 'second']) {
    await page.goto(`${proxy}/console/door`);
    await page.locator(`body#${release}`).waitFor();
    await until(`the copy of the ${release} release`, () => page.evaluate(async (name) => `${await caches.keys()}` === `usher-console-${name}` && Boolean(await caches.match('/console/')), release));
  }
  release = '';
  await page.reload();
  await page.locator('body#second').getByLabel('Name of this door').waitFor();
});
