// The room of usher protect outlasts an operator's accidents, and its page invents no wait.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { newFolder, PHONE, Program, startSite, USHER, Visitor } from '../harness/index.js';

const EVENT = 'site:2099-01-01';

test('after attempts to delete and to cancel the event, everybody has their turn or their position', async (t) => {
  const site = await startSite(t, (_, response) => response.writeHead(200, { 'Content-Type': 'text/html' }).end('<h1 id="shop">Shoes</h1>'));
  const gate = new Program(USHER, ['protect', '--site', site, '--data', newFolder(), '--listen', '127.0.0.1:0', '--node-listen', '127.0.0.1:0', '--max-active', '1', '--done', '/thanks']);
  t.after(gate.kill);
  const [, origin] = await gate.prints(/serving (http:[^ ]+)\/ /);
  const [, ...access] = await gate.prints(/(--server) (\S+) (--key-file) (\S+)\n/);
  const [ada, bob, eve] = [await Visitor.start(t, PHONE), await Visitor.start(t, PHONE), await Visitor.start(t, PHONE)];
  await ada.page.goto(`${origin}/buy`);
  await ada.finds('#shop');
  await bob.page.goto(`${origin}/buy`);
  await bob.finds('.position strong:text-is("1")');

  for (const words of [['delete', EVENT], ['cancel', EVENT, '--reason', 'Oops.']]) {
    const { status, stderr } = spawnSync(USHER, ['event', ...words, ...access], { encoding: 'utf8' });
    assert.equal(status, 1);
    assert.match(stderr, /--state paused/);
  }
  await eve.page.goto(`${origin}/buy`);
  await eve.finds('.position strong:text-is("2")');
  await eve.finds('.outlook:has-text("not known yet")');
  await eve.inspect('gate-room-kept');
  await ada.page.goto(`${origin}/thanks`);
  await bob.finds('#shop');
  await eve.finds('.position strong:text-is("1")');
});
