import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, MARKUP, Person, PHONE, sell, Server, startCrowd, until } from './support/index.js';

const LAPTOP = { viewport: { width: 1440, height: 900 } };
const inSeconds = (n) => new Date(Date.now() + 1000 * n).toISOString();
const screenOf = ({ event_id }) => `/events/${event_id}/onsale`;

/** Waits until the figure with this label has a value. */
function shows(person, label, value) {
  const stat = person.page.locator('.stat').filter({ has: person.page.getByText(label, { exact: true }) });
  return stat.locator('.stat-value').filter({ hasText: value instanceof RegExp ? value : new RegExp(`^${value}$`) }).waitFor();
}

async function inspectWithoutScrolling(person, name) {
  await person.page.locator('[data-state=ready]').waitFor();
  // After a restart, the notice of a failed read takes room until the next one.
  await person.page.waitForFunction(() => document.documentElement.scrollHeight === innerHeight, undefined, { polling: 100 });
  await person.inspect(name);
}

test('a promoter watches a sale, slows it down, pauses it and tells the line', async (t) => {
  const server = await Server.start(t);
  const event = await createEvent(server, { onsale_at: inSeconds(2), waiting_room: { max_active: 10, new_per_minute: 6000 } });
  const room = () => server.call('GET', `/v1/events/${event.event_id}/room`);
  const first = await (await startCrowd(server, event.event_id, { buyers: 20 })).done;
  assert.deepEqual([first.bookings.length, first.declined, first.tickets], [16, 4, 24]);

  const promoter = await Person.arrive(t, server, { role: 'box-office', venues: ['playhouse'], device: LAPTOP });
  await promoter.open(screenOf(event));
  await shows(promoter, 'Tickets per minute', 24);
  await promoter.sees('20 admitted in 60 s');
  await shows(promoter, 'Revenue', /^[1-9][\d,]+\.00 EUR$/);
  await promoter.sees('not with this line');
  await shows(promoter, 'Payment failures, last 5 minutes', /^4 20% of attempts$/);
  await promoter.sees('112 available,');
  await promoter.page.getByRole('listitem').filter({ hasText: 'Standing 40 of 40' }).waitFor();

  await promoter.press('Change pace');
  await promoter.fill({ 'Admissions per minute': 120, 'Most people inside': 3 });
  await promoter.inspect('onsale-pace');
  await promoter.press('Apply');
  await promoter.sees('Up to 120 a minute, at most 3 inside');
  await promoter.press('Pause');
  await promoter.fill({ 'What people in line are told': MARKUP });
  await promoter.inspect('onsale-pause');
  await promoter.press('Pause admissions');
  await promoter.sees('Admissions are paused');
  await promoter.page.locator('button:focus', { hasText: 'Resume' }).waitFor();
  const { state, reason, new_per_minute, max_active } = await room();
  assert.deepEqual([state, reason, new_per_minute, max_active], ['paused', MARKUP, 120, 3]);
  assert.ok((await server.call('GET', '/v1/audit')).items.some((entry) => entry.name === 'box-office' && entry.action.endsWith('/room')), 'the audit log names who did it');

  const second = await startCrowd(server, event.event_id, { buyers: 40, name: 'later', within: 120_000 });
  await shows(promoter, 'In line', 40);
  await shows(promoter, 'Tickets wanted', '~60');
  await promoter.sees('nobody is admitted');
  await promoter.press('Send a message');
  await promoter.fill({ Message: 'é'.repeat(251) });
  await promoter.press('Send message');
  await promoter.sees('This text is too long.');
  await promoter.fill({ Message: `Few seats\nare left ${MARKUP}` });
  await promoter.inspect('onsale-message');
  await promoter.press('Send message');
  await promoter.sees('Everybody who waits sees:');
  assert.equal((await room()).message, `Few seats are left ${MARKUP}`);
  await promoter.press('Resume');
  await shows(promoter, 'Time to reserve, last 5 seconds', / ms /);
  await inspectWithoutScrolling(promoter, 'onsale');
  await promoter.page.setViewportSize({ width: 1220, height: 750 });
  await inspectWithoutScrolling(promoter, 'onsale-small');
  await promoter.press('Withdraw message');
  await until('the message to be withdrawn', async () => !(await room()).message);
  await promoter.page.locator('button:focus', { hasText: 'Send a message' }).waitFor();

  const rest = await second.stop();
  assert.equal(rest.bookings.length + rest.declined + rest.unserved + rest.gaveUp, 40);
  await promoter.sees(`${16 + rest.bookings.length} orders in all`);
  await promoter.sees(`${112 - rest.tickets} available,`);
});

test('a buyer sees and hears the message, in the lobby and in line', async (t) => {
  const server = await Server.start(t, { keys: false });
  const { event_id } = await createEvent(server, { onsale_at: inSeconds(3600), waiting_room: { max_active: 1, new_per_minute: 60 } });
  const other = await createEvent(server, { event_date: '2030-05-02', waiting_room: { max_active: 1, new_per_minute: 60 } });
  await server.call('POST', `/v1/events/${other.event_id}/queue`, { holder_id: 'first' });
  const buyer = await Person.arrive(t, server, { role: null, device: PHONE });
  const { page } = buyer;
  const shown = page.locator('usher-queue .queue-message');

  for (const [id, state] of [[event_id, 'lobby'], [other.event_id, 'waiting']]) {
    const say = (message) => server.call('PATCH', `/v1/events/${id}/room`, { message });
    await say('Sent before you came');
    await page.goto(`${server.base}/?event=${encodeURIComponent(id)}`);
    await page.locator('usher-queue [data-key=join]').click();
    await page.locator(`usher-queue[data-queue=${state}]`).waitFor({ state: 'attached' });
    await shown.filter({ hasText: 'Sent before you came' }).waitFor();
    await say(`The stalls are sold out ${MARKUP}`);
    await shown.filter({ hasText: `The stalls are sold out ${MARKUP}` }).waitFor();
    await page.locator('#polite').filter({ hasText: `The stalls are sold out ${MARKUP}` }).waitFor({ state: 'attached' });
    await buyer.screenshot(`onsale-buyer-${state}`);
    await say('');
    await shown.waitFor({ state: 'detached' });
  }
});

test('a viewer looks at a series before its sale, on a laptop and on a phone', async (t) => {
  const server = await Server.start(t);
  const settings = { series: 'run', onsale_at: inSeconds(1800), waiting_room: { max_active: 50, new_per_minute: 300, scope: 'series' } };
  const event = await createEvent(server, { ...settings, name: MARKUP });
  const other = await createEvent(server, { ...settings, event_date: '2030-05-02' });
  for (const { event_id } of [event, other]) await server.call('POST', `/v1/events/${event_id}/queue`, { holder_id: `for ${event_id}` });
  await server.call('PATCH', `/v1/events/${other.event_id}/room`, { message: 'Have your card ready.' });

  const viewer = await Person.arrive(t, server, { role: 'viewer', device: LAPTOP });
  await viewer.inspectLoadingAndFailed('onsale', screenOf(event), /\/v1\/events\/[^/]+\/onsale/);
  await shows(viewer, 'In the lobby', 2);
  await shows(viewer, 'Sale opens in', /^2\d:\d\d$/);
  await viewer.sees('One queue for 2 dates');
  await viewer.sees('Have your card ready.');
  assert.equal(await viewer.page.getByRole('button', { name: /pace|Pause|message/ }).count(), 0);
  await inspectWithoutScrolling(viewer, 'onsale-before');

  const boss = await Person.arrive(t, server, { device: PHONE });
  await boss.open(screenOf(event));
  await boss.page.locator('[data-state=ready]').waitFor();
  await boss.inspect('onsale-phone');
  await boss.press('Pause');
  await boss.sees('This applies to all 2 dates that share the queue.');
});

test('without a waiting room, it outlasts a restart, a sell-out and the end of the sale', async (t) => {
  const server = await Server.start(t);
  const event = await createEvent(server);
  const { event_id } = event;
  await (await startCrowd(server, event_id, { buyers: 5 })).done;
  const promoter = await Person.arrive(t, server, { device: LAPTOP });
  promoter.expected.push(/ERR_CONNECTION|ERR_EMPTY_RESPONSE|WebSocket|status of 503/);
  await promoter.open(screenOf(event));
  await promoter.sees('This event has no waiting room.');
  await shows(promoter, 'Sold', 6);
  await promoter.page.locator('[data-state=ready]').waitFor();

  const start = async () => (await server.call('GET', `/v1/events/${event_id}/onsale/summary`)).history[1];
  const { tickets, revenue } = await start();
  await server.kill();
  await promoter.sees('These figures are from');
  await shows(promoter, 'Sold', 6);
  await promoter.inspect('onsale-outdated');
  await server.run();
  await promoter.page.getByText('These figures are from').waitFor({ state: 'detached' });
  await shows(promoter, 'Payment failures, last 5 minutes', /^1 /);
  const after = await start();
  assert.deepEqual([after.tickets, after.revenue], [tickets, revenue], 'the history outlasts the restart');

  const { seats } = await server.call('GET', `/v1/events/${event_id}/seats`);
  await sell(server, { event_id, seat_ids: seats.filter((seat) => seat.status === 'available').map((seat) => seat.seat_id) });
  const { hold_id } = await server.call('POST', '/v1/reservations', { event_id, holder_id: 'bob', areas: [{ area_id: 'pit', quantity: 40 }] });
  await promoter.sees('the last 40 places are held');
  await server.call('POST', '/v1/bookings', { hold_id, payment: { method: 'sandbox' } });
  await shows(promoter, 'Expected sell-out', 'Sold out');
  await inspectWithoutScrolling(promoter, 'onsale-sold-out');
  await server.call('PATCH', `/v1/events/${event_id}`, { offsale_at: inSeconds(1) });
  await promoter.sees('The sale has ended');
});

test('a line that wants more than is left fits a small laptop, below the notice of a server without keys', async (t) => {
  const server = await Server.start(t, { keys: false });
  const event = await createEvent(server, { waiting_room: { max_active: 500, new_per_minute: 10 } });
  for (let i = 0; i < 140; i++) await server.call('POST', `/v1/events/${event.event_id}/queue`, { holder_id: `fan-${i}` });
  const promoter = await Person.arrive(t, server, { role: null, device: { viewport: { width: 1366, height: 768 } } });
  await promoter.open(screenOf(event));
  await promoter.sees('Manage keys');
  await promoter.sees('only 136 left');
  await shows(promoter, 'Wait at the back', /^\d+–\d+ min$/);
  await promoter.fill({ Period: 'Last 10 minutes' });
  await promoter.page.getByRole('img', { name: 'People' }).waitFor();
  await inspectWithoutScrolling(promoter, 'onsale-demand');
});

test('the map draws rings around a few seats, but none in a rush', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const promoter = await Person.arrive(t, server, { device: LAPTOP });
  const { page } = promoter;
  await promoter.open(screenOf({ event_id }));
  await page.locator('[data-state=ready]').waitFor();
  const flashed = await page.locator('.map-canvas').evaluateHandle((/** @type {any} */ { seatMap }) => {
    const counts = [];
    seatMap.flash = (seats) => seats.length > 0 && counts.push(seats.length);
    return counts;
  });
  const ids = (await server.call('GET', `/v1/events/${event_id}/seats`)).seats.map((seat) => seat.seat_id);
  for (const [from, to] of [[0, 2], [2, 50]]) {
    await server.call('POST', '/v1/reservations', { event_id, holder_id: 'ada', seat_ids: ids.slice(from, to) });
    await page.getByRole('list', { name: 'Seats by state' }).getByText(`Held ${to}`).waitFor();
  }
  assert.deepEqual(await flashed.jsonValue(), [2]);
});
