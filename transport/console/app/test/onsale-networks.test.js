import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, HAMLET, Mailpit, Person, PHONE, Server, until } from './support/index.js';

/** Addresses for documentation. They appear only in a header, which the server believes. */
const [SCRIPT, HOME] = ['203.0.113.7', '198.51.100.1'];
const BEHIND_PROXY = ['--trusted-proxy', '127.0.0.1/32', '--payments', 'sandbox'];
const SCREEN = `/events/${HAMLET}/onsale`;

/** Returns a function that calls the API as a new anonymous guest. @param {Server} server @param {string} address */
async function guestAt(server, address) {
  const from = { 'X-Forwarded-For': address };
  const { token } = await server.call('POST', '/v1/guests', { event_id: HAMLET }, { ...from, Authorization: '' });
  return (method, path, body) => server.call(method, path, body, { ...from, Authorization: `Bearer ${token}` });
}

const rowsOf = (person) => person.page.getByRole('table', { name: 'Networks with the most places' }).locator('tbody tr');

/** Waits until the table has these counts, row by row. @param {Person} person @param {string[]} wanted */
function lists(person, wanted) {
  const counts = async () => (await rowsOf(person).allInnerTexts()).map((row) => row.replace(/net_\w+|Remove/g, '').replace(/\s+/g, ' ').trim());
  return until(`the networks ${wanted}`, async () => String(await counts()) === String(wanted));
}

test('staff remove the baskets of a network, except one that is being paid for, and the audit log says why', async (t) => {
  const server = await Server.start(t, { flags: BEHIND_PROXY });
  await createEvent(server, { guest_checkout: true, mail_to: 'nobody' });
  const admin = await Person.arrive(t, server);
  await admin.open(SCREEN);
  await admin.fill({ View: 'Networks' });
  await admin.sees('No network holds places');

  async function hold(address, quantity) {
    const guest = await guestAt(server, address);
    return { guest, ...await guest('POST', '/v1/reservations', { event_id: HAMLET, best: { quantity } }) };
  }
  const [paying, ...idle] = [await hold(SCRIPT, 4), await hold(SCRIPT, 5), await hold(SCRIPT, 6)];
  const other = await hold(HOME, 2);
  await paying.guest('POST', '/v1/bookings', { hold_id: paying.hold_id, payment: { method: 'sandbox', outcome: 'pending', delay_ms: 60_000 } });
  await lists(admin, ['15 of 30 0', '2 of 30 0']);
  await admin.inspectAlsoNarrow('networks-holds');

  const id = await rowsOf(admin).first().locator('code').innerText();
  await rowsOf(admin).first().getByRole('button', { name: 'Remove' }).click();
  await admin.sees('15 held places');
  await admin.fill({ Reason: 'A script holds the stalls' });
  await admin.inspectAlsoNarrow('networks-remove');
  await admin.press('Remove network');
  await admin.sees(`Removed from ${id}: 2 baskets. 1 basket stays`);
  await lists(admin, ['4 of 30 0', '2 of 30 0']);
  await admin.inspectAlsoNarrow('networks-removed');
  const statuses = await Promise.all([paying, ...idle, other].map(async ({ hold_id }) => (await server.call('GET', `/v1/reservations/${hold_id}`)).status));
  assert.deepEqual(statuses, ['paying', 'released', 'released', 'held']);

  await admin.open('/operations/audit');
  await admin.page.getByRole('row').filter({ hasText: /Removed the guests of a network.*Hamlet.*A script holds the stalls.*Done/ }).waitFor();

  await server.call('PATCH', `/v1/events/${HAMLET}`, { guest_checkout: null });
  await admin.open(`${SCREEN}?view=networks`);
  await admin.sees('Places left');
  assert.deepEqual(await admin.page.getByLabel('View', { exact: true }).locator('option').allTextContents(), ['Sales', 'Demand']);
});

test('guests who are deferred lead to their network, which the box office can remove from a phone and a viewer cannot', async (t) => {
  const server = await Server.start(t, { flags: [...BEHIND_PROXY, '--public-url', 'https://tickets.example.org', ...(await Mailpit.start(t)).flags] });
  await createEvent(server, { guest_checkout: true, onsale_at: new Date(Date.now() + 3_600_000).toISOString(), waiting_room: { max_active: 10, new_per_minute: 60 } });
  for (const address of [...Array(12).fill(SCRIPT), ...Array(5).fill(HOME)]) await (await guestAt(server, address))('POST', `/v1/events/${HAMLET}/queue`, {});

  const viewer = await Person.arrive(t, server, { role: 'viewer' });
  await viewer.open(SCREEN);
  await viewer.sees('5 guests are deferred');
  await viewer.page.locator('.stat').filter({ hasText: /^In the lobby12waiting/ }).waitFor();
  await viewer.inspectAlsoNarrow('networks-notice');
  await viewer.press('Show networks');
  await lists(viewer, ['0 of 30 7 of 14 0 5 0', '0 of 30 5 of 14 0 0 0']);
  assert.equal(await viewer.page.getByRole('button', { name: 'Remove' }).count(), 0);

  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open(`${SCREEN}?view=networks`);
  await shop.sees('Require confirmation');
  await rowsOf(shop).first().waitFor();
  await shop.inspect('networks-line');

  const clerk = await Person.arrive(t, server, { role: 'box-office', venues: ['playhouse'], device: PHONE });
  await clerk.open(`${SCREEN}?view=networks`);
  await rowsOf(clerk).first().waitFor();
  await clerk.inspect('networks-phone');
  assert.ok(await clerk.page.locator('.table').evaluate((table) => table.scrollWidth <= table.clientWidth), 'the button is in sight without scrolling');
  await rowsOf(clerk).first().getByRole('button', { name: 'Remove' }).click();
  await clerk.fill({ Reason: 'A script' });
  await clerk.press('Remove network');
  await clerk.sees(/Removed from net_\w+: 12 places in the waiting room\.$/);
  const { in_lobby, deferred } = await server.call('GET', `/v1/events/${HAMLET}/room`);
  assert.deepEqual([in_lobby, deferred], [5, undefined]);
});
