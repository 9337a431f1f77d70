// usher protect with its embedded node, in front of an ordinary site.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { PNG } from 'pngjs';
import { newFolder, PHONE, Program, startChromium, startSite, USHER, Visitor } from '../harness/index.js';

const TARGET = '/buy?size=9&size=10&q=a%2Bb';

/** Returns the origin of a guarded site that has space for one visitor. @param {import('../harness/index.js').Scope} t @param {string[]} flags */
async function guardedSite(t, ...flags) {
  const site = await startSite(t, (request, response) => {
    if (request.url.startsWith('/style.css')) return response.writeHead(200, { 'Content-Type': 'text/css' }).end();
    return response.writeHead(200, { 'Content-Type': 'text/html' }).end('<link rel="stylesheet" href="/style.css"><h1 id="shop">Shoes</h1>');
  });
  const cwd = newFolder();
  const logo = new PNG({ width: 64, height: 64 });
  logo.data.fill(Buffer.from([230, 80, 30, 255]));
  writeFileSync(join(cwd, 'logo.png'), PNG.sync.write(logo));
  const gate = new Program(USHER, [
    'protect', '--site', site, '--listen', '127.0.0.1:0', '--node-listen', '127.0.0.1:0',
    '--max-active', '1', '--done', '/thanks', '--name', 'Sole Mates', '--logo', 'logo.png', ...flags,
  ], { cwd });
  t.after(gate.kill);
  return (await gate.prints(/serving (http:[^ ]+)\/ /))[1];
}

/** @param {Visitor} visitor */
const isFirstInLine = (visitor) => visitor.finds('.position strong:text-is("1")');

/**
 * Lets the second visitor wait until the first is done, and returns the link with which the second one enters.
 * @param {string} origin @param {Visitor} first @param {Visitor} second @param {string} screenshot
 */
async function takeTurns(origin, first, second, screenshot) {
  await first.page.goto(origin + TARGET);
  await first.finds('#shop');
  await second.page.goto(origin + TARGET);
  await isFirstInLine(second);
  await second.finds('h1:text-is("Sole Mates")');
  await second.inspect(screenshot);

  const entering = second.page.waitForRequest(/usher_ticket=/);
  await first.page.goto(`${origin}/thanks`);
  const link = (await entering).url();
  await second.finds('#shop');
  assert.equal(second.page.url(), origin + TARGET);
  return link;
}

test('of two browsers with one link, the second is queued', async (t) => {
  const [ada, bob, eve] = [await Visitor.start(t), await Visitor.start(t, PHONE), await Visitor.start(t)];
  const origin = await guardedSite(t);
  await eve.page.goto(await takeTurns(origin, ada, bob, 'gate-queue'));
  await isFirstInLine(eve);
  await bob.page.reload();
  await bob.finds('#shop');
  await bob.page.goto(`${origin}/thanks`);
  await eve.finds('#shop');
});

test('a queue address that is copied to another browser waits only once', async (t) => {
  const [ada, bob, phone, cem] = [await Visitor.start(t), await Visitor.start(t), await Visitor.start(t, PHONE), await Visitor.start(t)];
  const origin = await guardedSite(t);
  const isAt = (/** @type {Visitor} */ visitor, /** @type {number} */ position) => visitor.finds(`.position strong:text-is("${position}")`);
  await ada.page.goto(origin + TARGET);
  await ada.finds('#shop');
  await bob.page.goto(origin + TARGET);
  await isAt(bob, 1);
  await phone.page.goto(bob.page.url());
  await isAt(phone, 2);
  await cem.page.goto(origin + TARGET);
  await isAt(cem, 3);

  for (const [done, next] of [[ada, bob], [bob, phone], [phone, cem]]) {
    await done.page.goto(`${origin}/thanks`);
    await next.finds('#shop');
    assert.equal(next.page.url(), origin + TARGET);
  }
});

test('with the bot check, the page joins, and its link still admits one browser', async (t) => {
  const [ada, bob, eve] = [await Visitor.start(t), await Visitor.start(t), await Visitor.start(t, PHONE)];
  for (const visitor of [ada, bob, eve]) visitor.expected.push(/status of 403/);
  const origin = await guardedSite(t, '--bot-check');
  const refused = await eve.page.goto(await takeTurns(origin, ada, bob, 'gate-bot-check'));
  assert.equal(refused.status(), 403);
  await eve.inspect('gate-in-use');
  await eve.page.getByRole('link').click();
  await isFirstInLine(eve);
  await bob.page.goto(`${origin}/thanks`);
  await eve.finds('#shop');

  await ada.page.goto(origin + TARGET); // her page still knows the ticket of her first turn
  await isFirstInLine(ada);
});

test('the queue works at a host with plain HTTP, and without a websocket', async (t) => {
  const browser = await startChromium(['--host-resolver-rules=MAP shop.test 127.0.0.1, MAP * ~NOTFOUND']);
  const [ada, bob] = [await Visitor.start(t, PHONE, browser), await Visitor.start(t, PHONE, browser)];
  t.after(() => browser.close());
  const origin = (await guardedSite(t)).replace('127.0.0.1', 'shop.test');
  for (const visitor of [ada, bob]) visitor.faked.push(origin);
  bob.expected.push(/Cross-Origin-Opener-Policy header has been ignored/, /status of 426/);
  await bob.page.routeWebSocket(/live/, (socket) => socket.close());
  await takeTurns(origin, ada, bob, 'gate-plain-http');
  assert.equal(await ada.page.evaluate(async () => (await fetch('/cart', { method: 'POST' })).status), 401);
  ada.expected.push(/status of 401.*\/cart/);
});
