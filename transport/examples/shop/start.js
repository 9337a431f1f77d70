#!/usr/bin/env node
// Starts Usher and the sample shop beside it, and ends both. A real shop has no such file: its operators run Usher.
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { Mistake, readOptions } from './launch/options.js';
import { buildUsher, installPackage, stopPrograms } from './launch/programs.js';
import { hookSecret, runUsher, shopKey } from './launch/usher.js';

/** A terminal sends Ctrl-C to Usher too, and a second signal would kill it immediately. So it gets this long to stop, milliseconds. */
const AFTER_CTRL_C = 10_000;

const server = createServer();
let stopping = false;

/** @param {number} status @param {number} timeout  see stopPrograms */
async function stop(status, timeout = 0) {
  if (stopping) return;
  stopping = true;
  await stopPrograms(timeout); // Usher first: it may be sending a webhook
  process.exit(status);
}

/** @param {unknown} error */
function fail(error) {
  if (!stopping) console.error('shop:', error instanceof Mistake ? error.message : error);
  stop(1);
}

/** @param {number} port @returns {Promise<string>} the shop's origin */
async function listen(port) {
  await once(server.listen(port, '127.0.0.1'), 'listening').catch((error) => {
    throw new Mistake(`port ${port} ${error.code === 'EADDRINUSE' ? 'is in use' : `cannot be opened (${error.code})`}. Choose another one with --port`);
  });
  return `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
}

async function start() {
  const options = readOptions(process.argv.slice(2), process.env);
  /** @type {import('node:http').RequestListener} Usher retries a webhook after this response. */
  let answer = (_, response) => void response.writeHead(503, { 'Retry-After': '1' }).end('The shop is starting.');
  server.on('request', (request, response) => answer(request, response));
  const origin = await listen(options.port);

  await mkdir(options.data, { recursive: true, mode: 0o700 }).catch((error) => {
    throw new Mistake(`the directory ${options.data} cannot be created (${error.code}). Choose another one with --data`);
  });
  await installPackage();
  const program = options.usher ?? (await buildUsher(join(options.data, 'usher')));
  const usher = await runUsher(program, origin, options, fail);
  const key = await shopKey(program, usher.operations, options.data);

  // These import the package, which may have been installed a moment ago.
  const { putOnSale } = await import('./launch/events.js');
  const { createShop } = await import('./backend/shop.js');
  await putOnSale(usher.base, key);
  answer = createShop({
    origin, key, server: usher.base, hookSecret: hookSecret(options.data).text, stripeKey: options.stripe?.publishable,
    ordersFile: join(options.data, 'orders.json'), bundle: options.bundle,
  });
  console.log(`shop: Usher is at ${usher.base}/, and Stripe is ${options.stripe ? 'on' : 'off'}`);
  console.log(`shop: open ${origin}/ (Ctrl-C ends both)`);
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stop(0, signal === 'SIGINT' ? AFTER_CTRL_C : 0));
start().catch(fail);
