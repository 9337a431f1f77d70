import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Camera, createEvent, euros, MARKUP, Person, PHONE, scanByHand, sell, Server, takeResult, typeCode, until } from './support/index.js';

const german = (character) => ({ y: 'z', z: 'y', Y: 'Z', Z: 'Y', '-': 'ß', _: '?' })[character] ?? character;

async function sellTickets(server, claim, booking) {
  const { booking_id } = await sell(server, claim, booking);
  return (await server.call('GET', `/v1/bookings/${booking_id}/tickets`)).items;
}

test('door staff choose today’s event, and scan with the camera', async (t) => {
  const server = await Server.start(t);
  const today = new Date().toLocaleDateString('sv-SE', { timeZone: 'Europe/Berlin' });
  await createEvent(server, { name: 'Macbeth' });
  await createEvent(server, { name: 'Elsewhere', venue_id: 'arena' });
  const { event_id } = await createEvent(server, {
    name: MARKUP, event_date: today, show_time: '23:59', offsale_at: '2030-01-01T00:00:00Z',
    ticket_types: { child: { Stalls: euros(20) } }, ticket_type_info: { child: { display_name: 'Child' } },
  });
  const [ada] = await sellTickets(server, { event_id, seat_ids: ['A-1'] }, { buyer_name: 'Ada Lovelace' });
  const [kim] = await sellTickets(server, { event_id, seats: [{ seat_id: 'A-2', ticket_type: 'child' }] }, { buyer_name: 'Kim Ito', names: { 'A-2': MARKUP } });
  const counts = () => server.call('GET', `/v1/events/${event_id}/checkins`);

  const staff = await Person.arrive(t, server, { role: 'door', venues: ['playhouse'], device: PHONE });
  const camera = await Camera.of(staff);
  const { page } = staff;
  await staff.inspectLoadingAndFailed('door-choice', '/', /\/v1\/events\?/);
  await page.getByRole('region', { name: 'Today' }).getByRole('link', { name: MARKUP }).waitFor();
  await page.getByRole('region', { name: 'Later' }).getByRole('link', { name: 'Macbeth' }).waitFor();
  assert.equal(await page.getByText('Elsewhere').count(), 0);
  await staff.fill({ 'Name of this door': 'North' });
  await staff.inspect('door-choice');
  await staff.follow(MARKUP);
  await staff.sees('ready to work offline');

  await page.evaluate(() => (/** @type {any} */ (window).fakeCamera.refusal = 'NotAllowedError'));
  await staff.press('Start camera');
  await staff.sees('The browser may not use the camera.');
  await staff.inspect('door-camera-refused');
  await page.evaluate(() => (/** @type {any} */ (window).fakeCamera.refusal = ''));
  const secure = (value) => page.evaluate((to) => void Object.defineProperty(window, 'isSecureContext', { value: to, configurable: true }), value);
  await secure(false);
  await staff.press('Start camera');
  await staff.sees('only over HTTPS');
  await secure(true);
  await staff.press('Start camera');
  await staff.press('Torch');
  await page.waitForFunction(() => /** @type {any} */ (window).fakeCamera.torch);

  await camera.show(ada.ticket);
  assert.match(await takeResult(staff), /^go: Welcome \| Stalls, row A, seat 1 \| Ada Lovelace/);
  await camera.films(25); // longer than a code must be away to count again
  assert.equal(await page.getByRole('dialog').count(), 0, 'a code that stays in view is scanned again');
  await camera.show(kim.ticket);
  await page.getByRole('heading', { name: 'Welcome' }).dispatchEvent('pointerdown'); // a touch keeps the result on the screen
  await staff.press('Undo');
  await staff.sees('Undone');
  await until('the undo', async () => (await counts()).checked_in === 1);
  await staff.inspect('door-scanner');
  await camera.films(25); // so that Ada's code counts again
  await camera.show(ada.ticket);
  await staff.sees(/^Came in at \d\d:\d\d, North$/);
  await staff.press('Next');
  await staff.press('Stop camera');

  await typeCode(staff, kim.ticket);
  await page.getByRole('heading', { name: 'Welcome' }).dispatchEvent('pointerdown');
  await staff.inspect('door-go');
  await typeCode(staff, kim.ticket); // the next scan replaces a result
  await staff.sees('Already in');
  await staff.inspect('door-wait');
  await typeCode(staff, '4006381333931');
  await staff.sees('Not a ticket');
  await staff.inspect('door-stop');
  assert.deepEqual((await counts()).doors, [{ door: 'North', checked_in: 2 }]);
});

/** Runs in the page. WebKit mutes Web Audio on a silenced phone unless it is for playback, and denies a first wake lock without a touch. */
function mockIPhone() {
  const phone = { locks: 0, tones: 0 };
  const audioSession = { type: 'auto' };
  async function request() {
    if (window.event?.type !== 'click') throw new DOMException('no touch', 'NotAllowedError');
    phone.locks++;
    return { released: false, release: async () => void phone.locks-- };
  }
  Object.defineProperties(navigator, { audioSession: { value: audioSession }, wakeLock: { value: { request } }, vibrate: { value: undefined } });
  Object.assign(OscillatorNode.prototype, { start: () => audioSession.type === 'playback' && phone.tones++, stop() {} });
  Object.assign(window, { phone });
}

test('a silenced iPhone sounds, and stays awake after a touch', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const staff = await Person.arrive(t, server, { role: 'door', device: PHONE });
  await staff.page.addInitScript(mockIPhone);
  await staff.open(`/door/${event_id}`);
  await staff.press('Exit');
  await staff.press('Entry');
  await scanByHand(staff, '4006381333931');
  assert.deepEqual(await staff.page.evaluate('phone'), { locks: 1, tones: 3 });
});

test('a hand scanner, exits, and the search', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const other = await createEvent(server, { event_date: '2030-05-02' });
  const [ada] = await sellTickets(server, { event_id, seat_ids: ['A-1'] }, { buyer_name: 'Ada Lovelace', email: 'ada@example.org' });
  const [zoe] = await sellTickets(server, { event_id, areas: [{ area_id: 'pit', quantity: 1 }] }, { buyer_name: 'Zoë Müller' });
  const [tomorrow] = await sellTickets(server, { event_id: other.event_id, seat_ids: ['A-1'] });
  const counts = async () => {
    const { checked_in, inside } = await server.call('GET', `/v1/events/${event_id}/checkins`);
    return [checked_in, inside];
  };

  const staff = await Person.arrive(t, server, { role: 'door' });
  const { page } = staff;
  await staff.inspectLoadingAndFailed('door-scanner', `/door/${event_id}`, /\/ticket-keys/);
  await staff.sees('ready to work offline');
  assert.match(await scanByHand(staff, ada.ticket, german), /^go: Welcome \|/);
  assert.match(await scanByHand(staff, tomorrow.ticket), /^stop: Wrong event/);
  await staff.press('Exit');
  assert.match(await scanByHand(staff, ada.ticket), /^go: Checked out/);
  await until('the exit', async () => `${await counts()}` === '1,0');
  await staff.press('Entry');

  // Real keystrokes, while the search has the focus.
  const search = page.getByRole('searchbox');
  await search.focus();
  await page.keyboard.type(`${ada.ticket_id}\n`);
  assert.match(await takeResult(staff), /^go: Welcome back/);
  assert.equal(await search.inputValue(), '');

  const guests = page.getByRole('list', { name: 'Guests' }).getByRole('listitem');
  for (const [query, name] of [['a1', 'Ada'], [zoe.booking_code.toLowerCase(), 'Zoë'], ['love', 'Ada'], ['mull zoe', 'Zoë']]) {
    await search.fill(query);
    await guests.filter({ hasText: name }).waitFor();
    assert.equal(await guests.count(), 1, query);
  }
  await staff.press('Check in');
  assert.match(await takeResult(staff), /^go: Welcome \| Pit \| Zoë Müller/);
  await guests.getByText('Came in at').waitFor();
  await until('both guests', async () => `${await counts()}` === '2,2');
  await staff.inspect('door-search-desktop');
  await search.fill('example.org');
  await staff.sees('Nobody found');
  await page.setViewportSize(PHONE.viewport);
  await staff.inspect('door-search-empty');

  const viewer = await Person.arrive(t, server, { role: 'viewer' });
  await viewer.open(`/door/${event_id}`);
  await viewer.sees('There is nothing here');
});

test('before the list has arrived, the server finds names and decides scans', async (t) => {
  const server = await Server.start(t);
  const staff = await Person.arrive(t, server, { role: 'door', device: { ...PHONE, serviceWorkers: 'block' } });
  staff.expected.push(/Service Worker registration blocked/);
  await staff.open('/door');
  await staff.sees('No upcoming events');
  await staff.inspect('door-choice-empty');
  const { event_id } = await createEvent(server);
  await sellTickets(server, { event_id, seat_ids: ['B-3', 'B-4'] }, { buyer_name: 'Ada Lovelace', names: { 'B-4': 'Kim Ito' } });
  await staff.page.route(/door-list\?limit/, () => {});
  await staff.open(`/door/${event_id}`);
  await staff.sees('downloading the list');
  await staff.fill({ 'Name, seat or order code': 'lovelace' });
  await staff.sees('bought by Ada Lovelace');
  await staff.inspect('door-search');
  await staff.page.getByRole('listitem').filter({ hasText: 'Kim Ito' }).getByRole('button', { name: 'Check in' }).click();
  assert.match(await takeResult(staff), /^go: Welcome \| Stalls, row B, seat 4 \| Kim Ito$/);
});
