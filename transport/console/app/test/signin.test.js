import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createEvent, MARKUP, newFolder, Person, PHONE, readQrCode, Server, startProvider, until } from './support/index.js';

const sessionsOf = async (server) => (await server.call('GET', '/v1/sessions')).items;
const atSignIn = (person) => person.page.getByRole('heading', { name: 'Sign in' }).waitFor();
const isSignedIn = (person, name) => person.page.locator('.session-account').getByText(name).waitFor({ state: 'attached' });

test('a key signs in, is kept nowhere, and a revoked session leads back to the same screen', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server, { unpublished: true });
  const { secret } = await server.createKey('box-office', { name: MARKUP, venues: ['playhouse'] });
  const ada = await Person.arrive(t, server, { role: null });
  const { page } = ada;
  await ada.open(`/events/${event_id}/map`);
  await atSignIn(ada);
  await ada.inspect('signin');
  await ada.fill({ Key: `${secret}X` });
  await ada.press('Sign in');
  await ada.sees('No key has this secret.');
  await ada.fill({ Key: secret });
  const socket = page.waitForEvent('websocket').then((opened) => opened.waitForEvent('framereceived'));
  await ada.press('Sign in');
  await ada.sees('Box office · playhouse');
  assert.doesNotMatch(String((await socket).payload), /error/, 'only staff may follow an unpublished event');
  await ada.inspect('signin-account');

  const [cookie] = await page.context().cookies();
  assert.deepEqual([cookie.httpOnly, cookie.sameSite], [true, 'Strict']);
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }, document.cookie, location.href])), /us[ksl]_/);
  assert.equal(await page.evaluate(async () => (await fetch('/v1/feed')).status), 401, "a request of the buyers' page has no session");

  await server.call('DELETE', `/v1/sessions/${(await sessionsOf(server))[0].session_id}`);
  await ada.sees('Your session has ended.');
  await ada.fill({ Key: secret });
  await ada.press('Sign in');
  await page.getByRole('heading', { name: 'Hamlet' }).waitFor();
  assert.ok(page.url().endsWith('/map'));

  const otherTab = Object.assign(new Person(await page.context().newPage()), { server });
  await otherTab.open('/nowhere');
  await otherTab.press('Sign out');
  await atSignIn(ada);
  assert.deepEqual(await sessionsOf(server), []);
});

test('usher console prints a link that works once, and the session survives a restart and a lost network', async (t) => {
  const server = await Server.start(t);
  const link = server.usher('console', '--name', 'Ada').trim();
  const ada = await Person.arrive(t, server, { role: null });
  await ada.signInWithLink(link);
  await isSignedIn(ada, 'Ada');
  assert.doesNotMatch(ada.page.url(), /usl_/);
  await ada.signInWithLink(link);
  await ada.sees('The link was already used');
  await ada.inspect('signin-used-link');
  await ada.press('Continue as Ada');

  const second = await Server.start(t); // cookies ignore ports
  await ada.signInWithLink(second.usher('console', '--name', 'Bob').trim());
  await isSignedIn(ada, 'Bob');
  await ada.press('Sign out');
  await atSignIn(ada);

  await server.kill();
  await server.run();
  await ada.open('/operations/sessions');
  await ada.page.getByRole('row', { name: /Ada You/ }).waitFor();

  ada.expected.push(/ERR_FAILED/);
  await ada.page.route(/\/v1\//, (route) => route.abort());
  await ada.page.clock.setFixedTime(Date.now() + 13 * 3600_000);
  await ada.open('/nowhere');
  await isSignedIn(ada, 'Ada');
  await ada.press('Sign out');
  await ada.sees('You are still signed in');
});

test('a mail scanner that opens a link does not use it up', async (t) => {
  const server = await Server.start(t);
  const link = server.usher('console', '--name', 'Ada').trim();
  const scanner = await Person.arrive(t, server, { role: null, device: PHONE });
  await scanner.page.goto(link);
  await scanner.sees('This link works once');
  await scanner.inspect('signin-link');
  assert.deepEqual((await sessionsOf(server)).map((session) => session.status), ['unused']);

  const ada = await Person.arrive(t, server, { role: null });
  await ada.signInWithLink(link);
  await isSignedIn(ada, 'Ada');
});

test('a link replaces a session only after a click', async (t) => {
  const server = await Server.start(t);
  const ada = await Person.arrive(t, server, { name: 'Ada', device: PHONE });
  const link = server.usher('console', '--name', 'Bob').trim();
  await ada.page.goto(link);
  await ada.sees('This link replaces your session');
  await ada.inspect('signin-replace');
  await ada.press('Continue as Ada');
  await isSignedIn(ada, 'Ada');
  await ada.page.goto(link);
  await ada.press('Sign in with the link');
  await isSignedIn(ada, 'Bob');
});

test('an admin signs a door phone in with a QR code, and revokes it', async (t) => {
  const server = await Server.start(t);
  await server.call('PUT', '/v1/venues/playhouse', { name: 'Playhouse' });
  const admin = await Person.arrive(t, server, { name: 'Grace' });
  await admin.inspectLoadingAndFailed('sessions', '/operations/sessions', /\/v1\/sessions$/);
  await admin.press('New sign-in link');
  await admin.fill({ Name: MARKUP, Role: 'Door', 'All venues': false, Playhouse: true, 'Stays signed in for': '7 days' });
  await admin.inspect('sessions-new-link');
  await admin.press('Create link');
  const code = admin.page.getByRole('img', { name: 'The link as a QR code' });
  const scanned = await until('the code', async () => readQrCode(await code.screenshot()));
  assert.equal(scanned, await admin.page.getByLabel('Link', { exact: true }).inputValue());
  await admin.inspect('sessions-link');

  const phone = await Person.arrive(t, server, { role: null, device: PHONE });
  await phone.signInWithLink(scanned);
  await phone.page.waitForURL(/\/console\/door/);
  await admin.sees(`${MARKUP} has signed in.`);
  await admin.press('Done');
  const [session] = await sessionsOf(server);
  assert.deepEqual([session.role, session.venues, Math.round((Date.parse(session.expires_at) - Date.now()) / 86_400_000)], ['door', ['playhouse'], 7]);
  await admin.page.getByRole('row').filter({ hasText: 'playhouse', hasNotText: 'Link not opened yet' }).getByText('Details').click();
  await admin.sees(session.session_id);
  server.usher('console', '--name', 'Linus', '--role', 'viewer');
  await admin.sees('Link not opened yet');
  await admin.inspect('sessions');

  await admin.fill({ 'Search by name, role or venue': 'door' });
  await admin.press('Revoke');
  await admin.fill({ Reason: 'lost' });
  await admin.inspect('sessions-revoke');
  await admin.press('Revoke session');
  await admin.sees('No session matches');
  await admin.inspect('sessions-empty');
  const [entry] = (await server.call('GET', '/v1/audit')).items;
  assert.deepEqual([entry.name, entry.action, entry.reason], ['Grace', `DELETE /v1/sessions/${session.session_id}`, 'lost']);
  await phone.page.reload();
  await phone.sees('Your session has ended.');
  await phone.inspect('signin-phone-ended');
});

test('people sign in through an identity provider, by their groups', async (t) => {
  const provider = await startProvider(t);
  const folder = newFolder();
  writeFileSync(join(folder, 'secret'), provider.secret, { mode: 0o600 });
  const flags = ['--oidc-issuer', provider.issuer, '--oidc-client-id', 'usher', '--oidc-secret-file', join(folder, 'secret'), '--oidc-name', 'Playhouse ID', '--oidc-group', 'tills=box-office:playhouse,studio'];
  const server = await Server.start(t, { flags });
  const ada = await Person.arrive(t, server, { role: null });
  await ada.open('/orders?from=here');
  await ada.press('Sign in with Playhouse ID');
  await ada.sees('did not sign you in (access_denied)');
  provider.user = { sub: '7', email: 'ada@example.com', groups: ['canteen'] };
  await ada.press('Sign in with Playhouse ID');
  await ada.sees('ada@example.com is in no group that may use the console');
  await ada.inspect('signin-provider-rejected');
  assert.deepEqual(await sessionsOf(server), []);

  provider.user = { sub: '7', email: 'ada@example.com', groups: ['canteen', 'tills'] };
  await ada.press('Sign in with Playhouse ID');
  await ada.sees('Box office · playhouse, studio');
  assert.equal(ada.page.url(), `${server.base}/console/orders?from=here`);
  const [entry] = (await server.call('GET', '/v1/audit')).items;
  assert.deepEqual([entry.name, entry.privilege], ['ada@example.com', 'sign_in']);

  // The browser has the cookie of an attempt that this tab did not begin, as if a sibling host name had set it.
  provider.user = { sub: '8', email: 'mallory@example.com', groups: ['tills'] };
  const { url } = await (await ada.page.request.post(`${server.base}/v1/sign-in/oidc`)).json();
  await ada.page.goto(url);
  await ada.sees('did not begin in this tab');
  await ada.page.route(/\/authorize/, (route) => route.fulfill({ status: 302, headers: { Location: url } }), { times: 1 });
  await Promise.all([ada.page.waitForEvent('load'), ada.press('Sign in with Playhouse ID')]); // now it has begun another
  await ada.press('Continue as ada@example.com');
  assert.deepEqual((await sessionsOf(server)).map(({ name }) => name), ['ada@example.com']);
});

test('a server without keys needs no sign-in and says so, and an idle screen notices the end of its session', async (t) => {
  const server = await Server.start(t, { keys: false });
  const anyone = await Person.arrive(t, server);
  await anyone.open('/nowhere');
  await anyone.sees('Anyone who connects as you do can do everything');
  await anyone.inspect('signin-without-keys');

  await anyone.signInWithLink(server.usher('console', '--session-length', '4s').trim());
  await anyone.sees('Your session has ended.');
  await anyone.press('Continue without signing in');
  await anyone.sees('Anyone who connects as you do can do everything');
});
