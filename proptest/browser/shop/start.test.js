// The command that starts the sample shop.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { DERBY, newFolder, Program, REPOSITORY, startShop, startSite, USHER } from './support/index.js';

const ANY_PORTS = ['--port', '0', '--usher-port', '0'];

/** Building Usher takes this long at most, milliseconds. */
const BUILD = 240_000;

const isGone = (address) => assert.rejects(fetch(address), /fetch failed/);

test('one command in the repository builds and starts both, and Ctrl-C ends both', async (t) => {
  const start = new Program(process.execPath, ['transport/examples/shop/start.js', ...ANY_PORTS, '--data', newFolder()], { cwd: REPOSITORY });
  t.after(start.kill);
  const [, server, origin] = await start.prints(/Usher is at (\S+),.*open (\S+)/s, BUILD);
  assert.match(await (await fetch(origin)).text(), /The Spring Derby.*The Night Owls/s);
  assert.equal(await start.interrupt(), 0, start.printed);
  assert.doesNotMatch(start.printed, /has ended/);
  await Promise.all([isGone(server), isGone(origin)]);
});

// A second signal ends Usher at once, in the middle of its work.
test('after Ctrl-C Usher gets no second signal', async (t) => {
  const usher = join(newFolder(), 'slow-to-stop.cjs');
  writeFileSync(usher, `#!/usr/bin/env node
    process.on('SIGTERM', () => console.error('got SIGTERM'));
    process.on('SIGINT', () => setTimeout(process.exit, 300));
    setInterval(() => {}, 1000);
    console.error('is listening');`, { mode: 0o700 });
  const start = new Program(process.execPath, ['examples/shop/start.js', ...ANY_PORTS, '--data', newFolder(), '--usher', usher]);
  t.after(start.kill);
  await start.prints(/is listening/);
  assert.equal(await start.interrupt(), 0);
  assert.equal(start.printed, 'is listening\n');
});

test('a second start has the bookings and the orders of the first', async (t) => {
  const first = await startShop();
  t.after(first.stop);
  const sell = async ({ usher }) => {
    const { hold_id } = await usher.reserve({ event_id: DERBY, best: { quantity: 1 }, holder_id: 'ada' });
    return usher.book({ hold_id, payment: { method: 'sandbox' } });
  };
  assert.equal((await first.orderOf(await sell(first))).number, 1001);
  first.program.child.kill('SIGTERM'); // the shop alone, which must end Usher
  await first.program.ended;
  await isGone(first.server);

  // At another port the shop is a new receiver, which gets all webhooks again.
  const second = await startShop({ data: first.data });
  t.after(second.stop);
  assert.equal((await second.orderOf(await sell(second))).number, 1002);
  assert.equal((await second.bookingsOf('ada')).length, 2);
});

test('what keeps it from starting is said in one line', async (t) => {
  const used = new URL(await startSite(t, () => {})).port;
  const built = ['--usher', USHER];
  for (const [flags, env, message] of /** @type {[string[], Record<string, string>, string][]} */ ([
    [[], { PATH: newFolder() }, 'Go is not installed. Install Go 1.27 or later, or name a built program with --usher'],
    [[...built, '--port', used], {}, `port ${used} is in use. Choose another one with --port`],
    [[...built, '--usher-port', used], {}, `port ${used} is in use. Choose another one with --usher-port`],
    [['--port', 'http'], {}, '--port must be a number from 0 to 65535, not "http"'],
    [['--data', process.execPath], {}, `the directory ${process.execPath} cannot be created (EEXIST). Choose another one with --data`],
    [['--usher', './nothing'], {}, './nothing was not found'],
    [built, { STRIPE_SECRET_KEY: 'sk_live_1', STRIPE_PUBLISHABLE_KEY: 'pk_live_1' }, 'STRIPE_SECRET_KEY must be a test key of Stripe: sk_test_…'],
    [built, { STRIPE_SECRET_KEY: 'sk_test_1' }, 'STRIPE_PUBLISHABLE_KEY must be a test key of Stripe: pk_test_…'],
  ])) {
    const start = new Program(process.execPath, ['examples/shop/start.js', ...ANY_PORTS, '--data', newFolder(), ...flags], { env });
    t.after(start.kill);
    await start.prints(/shop: (?!building)/);
    assert.equal(await start.ended, 1);
    assert.equal(start.printed.replace(/shop: building.*\n/, ''), `shop: ${message}\n`);
  }
});
