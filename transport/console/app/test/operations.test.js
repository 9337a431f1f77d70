import assert from 'node:assert/strict';
import { writeFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEvent, FORMULA, MARKUP, newFolder, Person, PHONE, Program, sell, Server, startSite, until, USHER } from './support/index.js';

/** A shop's webhook receiver, which rejects messages until it is told otherwise. @param {import('node:test').TestContext} t */
async function startReceiver(t) {
  const receiver = { status: 422, /** @type {string[]} */ accepted: [], url: '' };
  receiver.url = await startSite(t, (request, response) => {
    if (receiver.status === 200) receiver.accepted.push(request.url);
    response.writeHead(receiver.status).end();
  });
  return receiver;
}

test('an admin sees the checks, the nodes with their gateways, and the backups', async (t) => {
  const store = join(newFolder(), 'store');
  const server = await Server.start(t, { flags: ['--backup-to', `file://${store}`] });
  const folder = newFolder();
  await createEvent(server);
  const admin = await Person.arrive(t, server);
  await admin.inspectLoadingAndFailed('operations-checks', '/operations', /admin\/doctor/);
  await admin.sees(/No payment method is named/);
  await admin.sees(/^Hamlet/); // nobody can buy it
  await admin.inspect('operations-checks');
  await until('the first snapshots', async () => (await server.call('GET', '/v1/admin/backup/status')).restorable);
  renameSync(store, `${store}.unmounted`);

  await admin.inspectLoadingAndFailed('operations-cluster', '/operations/cluster', /admin\/cluster/);
  await admin.sees('Groups with a quorum');
  writeFileSync(join(folder, 'key'), (await server.createKey('gateway', { name: MARKUP })).secret, { mode: 0o600 });
  const gateway = new Program(USHER, ['gateway', '--upstream', server.base, '--key-file', join(folder, 'key'), '--listen', '127.0.0.1:0', '--admin-listen', 'off']);
  t.after(gateway.kill);
  await admin.sees(MARKUP);
  await admin.inspect('operations-cluster');

  await admin.inspectLoadingAndFailed('operations-backups', '/operations/backups', /backup\/status/);
  await admin.sees(/has a gap: no moment from/);
  await admin.sees(/^Restorable$/);
  await admin.inspect('operations-backups');
  await admin.press('Download a backup');
  await admin.fill({ Reason: 'Vor dem Umzug nach Köln' });
  await admin.inspect('operations-backup-dialog');
  server.usher('restore', '--file', (await admin.download('Download')).path, '--verify'); // throws unless the file is whole

  await admin.follow('Audit log');
  await admin.sees('Vor dem Umzug nach Köln');
});

test('an admin creates and revokes a key, and finds both in the audit log', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  await server.call('PUT', '/v1/venues/arena', { name: 'City Arena' });
  const admin = await Person.arrive(t, server, { name: 'Ann' });
  await admin.inspectLoadingAndFailed('operations-keys', '/operations/keys', /v1\/keys/);
  await admin.press('New key');
  await admin.fill({ Name: MARKUP, Role: 'Shop', 'All venues': false, 'Last valid day': '2040-01-31' });
  await admin.press('Create key');
  await admin.sees('Choose at least one venue');
  await admin.inspect('operations-key-new');
  await admin.fill({ playhouse: true, 'City Arena': true });
  await admin.press('Create key');
  const secret = await admin.page.getByLabel('Secret', { exact: true }).inputValue();
  await admin.inspect('operations-key-secret');
  const asKey = () => server.request('GET', '/v1/caller', undefined, { Authorization: `Bearer ${secret}` });
  const { role, venues, expires_at } = await (await asKey()).json();
  assert.deepEqual({ role, venues, expires_at }, { role: 'shop', venues: ['playhouse', 'arena'], expires_at: '2040-02-01T00:00:00Z' });
  await admin.press('Done');

  const row = admin.page.getByRole('row').filter({ hasText: MARKUP });
  await row.waitFor();
  await admin.inspect('operations-keys');
  const webhooks = '/v1/venues/arena/webhooks';
  assert.equal((await server.request('POST', webhooks, { url: 'https://thief.example/' }, { Authorization: `Bearer ${secret}` })).status, 201);
  await row.getByRole('button', { name: 'Revoke' }).click();
  await admin.fill({ Reason: FORMULA });
  await admin.press('Revoke key');
  await admin.sees('https://thief.example/');
  await admin.inspect('operations-dependents');
  await admin.page.getByLabel('What becomes of these?').selectOption('revoke');
  await admin.press('Revoke key');
  await row.waitFor({ state: 'detached' });
  assert.deepEqual((await server.call('GET', webhooks)).items, []);
  assert.equal((await asKey()).status, 401);

  await admin.inspectLoadingAndFailed('operations-audit', '/operations/audit', /v1\/audit/);
  await admin.page.getByRole('row').filter({ hasText: `Revoked a key ${MARKUP}` }).filter({ hasText: 'Ann' }).filter({ hasText: FORMULA }).filter({ hasNotText: 'Not done' }).waitFor();
  await admin.inspect('operations-audit');
  const [creation] = (await server.call('GET', '/v1/audit?about=/v1/keys')).items.filter((entry) => entry.session_id && entry.made);
  await admin.fill({ 'Order code, or text from the details': 'nothing has this' });
  await admin.sees('No entries');
  await admin.fill({ 'Order code, or text from the details': creation.session_id });
  await admin.page.getByRole('row').filter({ hasText: `Created a key ${MARKUP}` }).getByText('Details').click();
  await admin.sees(creation.made);
  await admin.fill({ 'Order code, or text from the details': 'nothing has this' });
  await admin.sees('No entries');
  await admin.inspect('operations-audit-empty');
});

test('an admin adds a webhook, and retries and drops dead letters', async (t) => {
  const receiver = await startReceiver(t);
  const secretFile = join(newFolder(), 'secret');
  writeFileSync(secretFile, `whsec_${'a'.repeat(32)}`, { mode: 0o600 });
  const server = await Server.start(t, { flags: ['--hook', `${receiver.url}/own`, '--hook-secret-file', secretFile, '--hook-set-aside-after', '1ms', '--webhook-network', '127.0.0.0/8'] });
  const { event_id } = await createEvent(server);
  const admin = await Person.arrive(t, server);
  await admin.inspectLoadingAndFailed('operations-webhooks', '/operations/webhooks', /hooks\/failed/);
  await admin.sees('This venue has no webhooks');
  await admin.inspect('operations-webhooks-empty');
  await admin.press('New webhook');
  await admin.fill({ URL: `${receiver.url}/venue` });
  await admin.press('Save webhook');
  const secret = await admin.page.getByLabel('Secret', { exact: true }).inputValue();
  assert.match(secret, /^whsec_/);
  await admin.press('Done');

  const deadLetters = async () => (await server.call('GET', '/v1/admin/hooks/failed')).items;
  for (const seat of ['A-1', 'A-2']) await sell(server, { event_id, seat_ids: [seat] });
  await until('two dead letters', async () => (await deadLetters()).filter((letter) => letter.type === 'booking.captured').length === 2);
  await admin.page.reload();
  const own = admin.page.getByRole('region', { name: /own receivers/ }); // a venue's webhook has none before ten minutes have passed
  await own.getByRole('button', { name: 'Retry all' }).waitFor();
  await admin.page.getByRole('region', { name: /Dead letters of http/ }).getByText('No dead letters').waitFor();
  await admin.inspect('operations-webhooks');

  await own.getByRole('button', { name: 'Drop', exact: true }).first().click();
  await admin.fill({ Reason: 'Entered by hand' });
  await admin.press('Drop');
  await admin.sees('1 message was dropped.');
  receiver.status = 200;
  await admin.press('Retry all');
  await until('no dead letters', async () => (await deadLetters()).length === 0);
  assert.deepEqual(receiver.accepted.filter((path) => path === '/own'), ['/own']);

  await admin.press('Rotate secret');
  await admin.fill({ Reason: 'Yearly' });
  await admin.press('Rotate secret');
  assert.notEqual(await admin.page.getByLabel('Secret', { exact: true }).inputValue(), secret);
  await admin.press('Done');
  await admin.press('Delete');
  await admin.fill({ Reason: 'The shop has closed' });
  await admin.press('Delete webhook');
  await admin.sees('This venue has no webhooks');
});

test('an admin sees open payments and chargebacks, on a phone', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const admin = await Person.arrive(t, server, { name: 'Ann', device: PHONE });
  await admin.inspectLoadingAndFailed('operations-payments', '/operations/payments', /payments\/open/);
  await admin.sees('No payment is waiting for its provider');
  await admin.inspect('operations-payments-empty');

  await sell(server, { event_id, seat_ids: ['A-1'] }, { payment: { method: 'sandbox', outcome: 'dispute' } });
  const { hold_id } = await sell(server, { event_id, seat_ids: ['F-1'] }, { payment: { method: 'sandbox', outcome: 'pending', delay_ms: 60_000 } });
  await until('the chargeback', async () => (await server.call('GET', '/v1/disputes')).items.length === 1);
  await admin.page.reload();
  await admin.page.getByRole('row').filter({ hasText: 'Authorization' }).filter({ hasText: '25.00 EUR' }).waitFor();
  await admin.page.getByRole('region', { name: 'Chargebacks' }).getByText('40.00 EUR').waitFor();
  await admin.inspect('operations-payments');

  // The sandbox never rejects a refund. So the list claims one, and the server rejects resolving a payment that it still wants.
  const open = await server.call('GET', '/v1/admin/payments/open');
  await admin.page.route(/payments\/open/, (route) => route.fulfill({ json: { items: open.items.map((payment) => ({ ...payment, wants: 'refund' })) } }));
  await admin.press('Refresh');
  await admin.press('Resolve');
  await admin.sees('Usher stops asking sandbox to return 25.00 EUR');
  await admin.fill({ Reason: 'Paid by transfer' });
  const request = admin.page.waitForResponse(/payments\/end/);
  await admin.press('Resolve payment');
  assert.deepEqual((await request).request().postDataJSON(), { checkout_id: hold_id, by: 'Ann', reason: 'Paid by transfer' });
  await admin.page.getByRole('dialog').getByRole('alert').waitFor();
  await admin.inspect('operations-payment-resolve');
});
