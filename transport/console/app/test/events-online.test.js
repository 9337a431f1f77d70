import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, HAMLET, Mailpit, Person, PLAYHOUSE, putChart, sell, Server, until } from './support/index.js';

const TERMS = 'https://example.org/terms';
const ANONYMOUS = 'Guests need not confirm an e-mail address';

/** Returns the settings about guests of all events, by date. */
async function settingsOf(server) {
  const { items } = await server.call('GET', '/v1/events');
  return JSON.parse(JSON.stringify(items.map(({ guest_checkout, confirm_email, mail_to, checkout }) => ({ guest_checkout, confirm_email, mail_to, checkout }))));
}

const guestGets = async (server, event_id = HAMLET) => (await server.request('POST', '/v1/guests', { event_id }, { Authorization: '' })).status;

test('events are sold to guests only if the form says so, and then with the venue’s terms', async (t) => {
  const server = await Server.start(t, { flags: (await Mailpit.start(t)).flags });
  await putChart(server, 'playhouse', PLAYHOUSE);
  await server.call('PUT', '/v1/venues/playhouse', { name: 'Playhouse', terms_url: TERMS });
  await server.call('PUT', '/v1/venues/studio', { name: 'Studio', terms_url: `${TERMS}/studio` });
  const shop = await Person.arrive(t, server, { role: 'shop' });
  const showsTerms = (url) => until(url, async () => (await shop.page.getByLabel('Link to your terms').inputValue()) === url);
  await shop.open('/events/new');
  await shop.fill({ Name: 'Hamlet', Date: '2030-05-01', Time: '19:30', Stalls: 40, Balcony: 25, Standing: 15 });
  assert.equal(await shop.page.getByLabel('Sell online to guests').isChecked(), false);
  await shop.fill({ 'Sell online to guests': true });
  await showsTerms(TERMS);
  await shop.fill({ 'Sell online to guests': false });
  await shop.press('Create event');

  await shop.follow('Copy to other dates');
  await shop.fill({ 'How often': 'Every week', 'First day': '2030-05-02', 'Last day': '2030-05-09', Thu: true, 'Sell online to guests': true });
  await shop.sees(ANONYMOUS);
  await showsTerms(TERMS);
  await shop.inspectAlsoNarrow('online-new');
  await shop.fill({ 'Guests must confirm their e-mail address': true });
  await shop.press('Create 2 events');
  await shop.sees('2 of 2 created.');

  await shop.open('/events/new?copy=playhouse:2030-05-02:19:30');
  await shop.fill({ Venue: 'Studio', Date: '2030-06-01' });
  await showsTerms(`${TERMS}/studio`);
  await shop.press('Create event');
  await shop.sees('Guests can buy, with a confirmed e-mail address');
  const online = (terms_url) => ({ guest_checkout: true, confirm_email: true, mail_to: 'everyone', checkout: { email: 'required', name: 'required', terms_url } });
  assert.deepEqual(await settingsOf(server), [{ checkout: { email: 'optional', name: 'optional' } }, online(TERMS), online(TERMS), online(`${TERMS}/studio`)]);

  // The shop's earlier buyers get no mail unless somebody chooses that.
  await sell(server, { event_id: HAMLET, seat_ids: ['A-1'] }, { email: 'ada@example.org' });
  await shop.open(`/events/${HAMLET}`);
  for (const [change, dialog, told] of /** @type {const} */ ([
    [{ 'Sell online to guests': true }, 'Postpone', 'Usher e-mails guests'],
    [{ 'Who gets mail': 'Everyone with an e-mail address' }, 'Cancel event…', 'Usher e-mails every buyer'],
  ])) {
    await shop.follow('Settings');
    await shop.fill(change);
    await shop.press('Save settings');
    await shop.page.getByText('Your changes are not saved yet.').waitFor({ state: 'detached' });
    await shop.screenshot('online-settings');
    await shop.follow('Overview');
    await shop.openDialog(dialog);
    await shop.sees(told);
    await shop.press('Close');
  }
  assert.equal(await guestGets(server), 201);
});

test('the first key, the checks and the overview warn that nobody can buy, and one click fixes it', async (t) => {
  const server = await Server.start(t, { keys: false });
  await createEvent(server);
  const hidden = await createEvent(server, { name: 'Faust', event_date: '2030-05-02', unpublished: true });
  const admin = await Person.arrive(t, server, { role: null });
  await admin.open('/operations/keys');
  await admin.openDialog('New key');
  await admin.sees('Online sales will stop for 1 event');
  await admin.inspectAlsoNarrow('online-first-key');
  await admin.press('Sell online to guests');
  await admin.sees('Guests can now buy online.');
  await admin.fill({ Name: 'Ann' });
  await admin.press('Create key');
  server.adminKey = await admin.page.getByLabel('Secret', { exact: true }).inputValue();
  await admin.press('Done');
  await admin.finds('.session-account');
  await server.call('PATCH', `/v1/events/${hidden.event_id}`, { unpublished: false });
  assert.deepEqual([await guestGets(server), await guestGets(server, hidden.event_id)], [201, 403]);

  await admin.follow('Checks');
  for (const event of [/^Faust/, /^Hamlet/]) await admin.sees(event);
  await admin.inspectAlsoNarrow('online-checks');
  await admin.follow(/^Faust/);
  await admin.sees('Nobody can buy online.');
  await admin.inspectAlsoNarrow('online-nobody');
  await admin.press('Sell online to guests');
  await admin.sees('This server sends no mail');
  await admin.sees('Confirmation needs mail');
  assert.equal(await admin.page.getByRole('button', { name: 'Require confirmation' }).count(), 0);
  await admin.inspectAlsoNarrow('online-without-mail');
  assert.equal(await guestGets(server, hidden.event_id), 201);

  await server.call('PATCH', `/v1/events/${HAMLET}`, { confirm_email: true });
  await admin.open(`/events/${HAMLET}`);
  await admin.press('Sell without confirmation');
  await admin.sees('Guests can now buy online.');
  assert.equal(await guestGets(server), 201);
  await admin.follow('Settings');
  await admin.sees('This needs mail');
  assert.ok(await admin.page.getByLabel('Guests must confirm').isDisabled());
});

test('a sale to anonymous guests is warned of, and one click makes them confirm', async (t) => {
  const server = await Server.start(t, { flags: (await Mailpit.start(t)).flags });
  await putChart(server, 'playhouse', PLAYHOUSE);
  const shop = await Person.arrive(t, server, { role: 'shop' });
  const warnings = shop.page.getByText(ANONYMOUS);
  await shop.open('/events/new');
  await shop.fill({ Name: 'Hamlet', Venue: 'playhouse', Date: '2030-05-01', Time: '19:30', Stalls: 40, Balcony: 25, Standing: 15, 'Use a waiting room': true, 'Sell online to guests': true });
  await shop.fill({ 'Share per network, in percent': 20 });
  await shop.sees(ANONYMOUS);
  await shop.press('Create event');
  await shop.sees('Guests who already wait without it must then join again.');
  assert.equal(await warnings.count(), 1);
  const limits = async () => (await server.call('GET', `/v1/events/${HAMLET}`)).limits;
  assert.deepEqual(await limits(), { network_percent: 20 });

  // A guest at a loopback address is what a server sees behind a proxy that it does not trust.
  assert.equal(await guestGets(server), 201);
  await shop.page.reload();
  await shop.sees('This server does not see the IP addresses of guests');
  await shop.page.getByText('Details', { exact: true }).click();
  await shop.sees('--trusted-proxy');
  await shop.inspectAlsoNarrow('online-unprotected');

  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  await clerk.open(`/events/${HAMLET}`);
  await clerk.sees('Guests who already wait without it must then join again.');
  assert.equal(await clerk.page.getByRole('button', { name: 'Require confirmation' }).count(), 0);

  await shop.press('Require confirmation');
  await shop.sees('Guests can buy, with a confirmed e-mail address');
  await warnings.waitFor({ state: 'detached' });
  assert.equal(await guestGets(server), 403);

  await shop.follow('Settings');
  await shop.fill({ 'Share per network, in percent': '', 'Guests must confirm their e-mail address': false });
  await shop.press('Save settings');
  await shop.sees('Saved.');
  assert.equal(await warnings.count(), 1);
  assert.equal(await limits(), undefined);
  await shop.inspectAlsoNarrow('online-anonymous-settings');
});
