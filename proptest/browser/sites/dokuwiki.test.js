// The gate before an application that knows nothing of it, in each documented way.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, test } from 'node:test';
import { DESKTOP, freePort, newFolder, PHONE, Program, startChromium, USHER } from '../harness/index.js';
import { Client, CLIENT_ADDRESS } from './support/client.js';
import { SECRET_PAGE, startWiki } from './support/dokuwiki.js';
import { Reader } from './support/reader.js';
import { CERTIFICATE, HOST, SETUPS } from './support/setups.js';

const RECENT = '/doku.php?do=recent';
const RESOURCES = ['/lib/images', '/lib/tpl', '/lib/exe/css.php', '/lib/exe/js.php', '/lib/exe/jquery.php', '/lib/exe/taskrunner.php'];
const GATE_FLAGS = ['--max-active', '1', '--done', '/start?do=logout', ...[RECENT, ...RESOURCES].flatMap((route) => ['--except', route])];
const CRAWLER = { 'User-Agent': 'Mozilla/5.0 (compatible; Googlebot/2.1)', Accept: 'text/html' };
const TARGET = '/wiki:sizes?do=show&size=9&size=10&q=a%2Bb';

/** The statuses for somebody who has not signed in. */
const STATUSES = {
  '/wiki:sizes': 200,
  '/_export/raw/wiki:sizes': 200,
  '/_media/wiki:dokuwiki-128.png': 200,
  '/members:plans': 200, // the form to sign in
  '/data/pages/members/plans.txt': 403,
  '/conf/users.auth.php': 403,
  '/no:such:page': 404,
  '/_media/missing.png': 404,
  '/missing.php': 404,
};

const browser = await startChromium([`--host-resolver-rules=MAP ${HOST} 127.0.0.1, MAP * ~NOTFOUND`]);
after(() => browser.close());

for (const [name, setUp] of Object.entries(SETUPS)) {
  test(`DokuWiki behind ${name}`, async (t) => {
    const [ada, bob] = [await startReader(t, DESKTOP), await startReader(t, PHONE)]; // first, so that they end before the servers
    const wiki = await startWiki(t);
    const gatePort = await freePort();
    const site = await setUp(t, wiki, gatePort);
    await startGate(t, gatePort, site.flags);
    // With a recent sitemap, DokuWiki does not try to tell search engines of a new one.
    assert.equal((await new Client(site.bare).get('/doku.php?do=sitemap')).status, 200);
    for (const reader of [ada, bob]) reader.faked.push(site.guarded);

    await t.test('usher protect check finds nothing to fix', () => runCheck(site));
    await t.test('a crawler reads the site while the room has space', () => crawl(site));
    await t.test('a member signs in, saves a page, and gets her upload back', () => publish(site, ada));
    await t.test('access control and error pages are as without the gate', () => compare(site, ada));
    await t.test('a second visitor waits, and lands where he asked', () => takeTurns(site, ada, bob, name));
    await t.test('PHP sees the scheme and the address, and no cookie of the gate', () => checkSeen(site, wiki));
  });
}

/** @typedef {import('../harness/index.js').Scope} Scope @typedef {import('./support/setups.js').Site} Site */

/** @param {Scope} t @param {number} port @param {string[]} mode */
async function startGate(t, port, mode) {
  const gate = new Program(USHER, ['protect', '--listen', `127.0.0.1:${port}`, '--node-listen', '127.0.0.1:0', ...mode, ...GATE_FLAGS], { cwd: newFolder() });
  t.after(gate.kill);
  await gate.prints(/to see the room/);
}

/** @param {Scope} t @param {import('../harness/index.js').Device} device */
async function startReader(t, device) {
  const reader = await Reader.start(t, { ...device, ignoreHTTPSErrors: true }, browser);
  reader.expected.push(/Cross-Origin-Opener-Policy header has been ignored/); // by the queue page over plain HTTP
  return reader;
}

/** @param {Site} site */
async function runCheck(site) {
  const url = site.guarded.replace(HOST, '127.0.0.1'); // only the browser resolves the name
  const guarded = ['/start', '/doku.php?do=edit', '/_media/wiki:dokuwiki-128.png'];
  const check = new Program(USHER, ['protect', 'check', '--server-ca', CERTIFICATE.cert, url, RECENT, ...guarded]);
  assert.equal(await check.ended, 0, check.printed);
  assert.deepEqual(check.printed.match(/^\S+(?= +guarded$)/gm), guarded);
}

/** @param {Site} site */
async function crawl(site) {
  for (const path of ['/start', '/feed.php', '/doku.php?do=sitemap']) {
    assert.equal((await new Client(site.guarded, CRAWLER).get(path)).status, 200, path);
  }
}

/** @param {Site} site @param {Reader} ada */
async function publish(site, ada) {
  await ada.page.goto(`${site.guarded}/start`);
  await ada.signIn();
  const catalogue = randomBytes(5 << 20);
  await ada.write('====== Größen & more ======\n{{catalogue.zip}}');
  await ada.upload('catalogue.zip', catalogue);
  await ada.save();
  await ada.finds('h1:text-is("Größen & more")');
  assert.equal(ada.page.url(), `${site.guarded}/start`);
  assert.ok(catalogue.equals(await ada.download('catalogue.zip')), 'the file has changed');
}

/** @param {Site} site @param {Reader} ada */
async function compare(site, ada) {
  const [admitted, bare] = [new Client(site.guarded, { Cookie: await ada.cookies('usher_') }), new Client(site.bare)];
  for (const [path, status] of Object.entries(STATUSES)) {
    const expected = await describe(bare, path);
    assert.equal(expected.status, status, path);
    assert.ok(!expected.body.includes(SECRET_PAGE), path);
    assert.deepEqual(await describe(admitted, path), expected);
  }
  await ada.page.goto(`${site.guarded}/members:plans`);
  await ada.finds(`p:text-is("${SECRET_PAGE}")`);
}

/** Returns a response without the port and the time, which differ in any case. @param {Client} client @param {string} path */
async function describe(client, path) {
  const { status, headers, body } = await client.get(path);
  const steady = (text) => text?.replaceAll(client.origin.host, HOST).replaceAll(/\d{10}/g, 'time');
  return { path, status, type: headers['content-type'], caching: headers['cache-control'], location: steady(headers.location), body: steady(body.toString(headers['content-type'] === 'image/png' ? 'base64' : 'utf8')) };
}

/** @param {Site} site @param {Reader} ada @param {Reader} bob @param {string} name */
async function takeTurns(site, ada, bob, name) {
  await bob.page.goto(`${site.guarded}${RECENT}&show_changes=pages`);
  await bob.finds('h1:text-is("Recent Changes")');
  await bob.page.goto(site.guarded + TARGET);
  await bob.finds('.position strong:text-is("1")');
  await bob.fits(`dokuwiki-queue-${name}`);

  await ada.page.goto(`${site.guarded}/start`);
  await ada.signOut();
  await bob.finds('h1:text-is("Sizes")');
  assert.equal(bob.page.url(), site.guarded + TARGET);
}

/** @param {Site} site @param {import('./support/dokuwiki.js').Wiki} wiki */
function checkSeen(site, wiki) {
  const { host, protocol } = new URL(site.guarded);
  const requests = wiki.seen().filter((request) => request.host === host);
  assert.ok(requests.some(({ cookies }) => cookies.includes('DokuWiki=')), 'the cookies of the site do not arrive');
  assert.equal(requests.find(({ cookies }) => cookies.includes('usher_')), undefined);
  assert.equal(requests.find(({ scheme, forwardedScheme }) => `${scheme}:` !== protocol || (forwardedScheme ?? scheme) !== scheme), undefined);
  assert.equal(requests.find(({ target }) => target === '/no:such:page').address, CLIENT_ADDRESS);
}
