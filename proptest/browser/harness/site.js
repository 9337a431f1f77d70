import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';

/** Serves HTTP on loopback, and returns the origin. @param {import('./index.js').Scope} t @param {import('node:http').RequestListener} respond */
export async function startSite(t, respond) {
  const site = createServer(respond);
  await once(site.listen(0, '127.0.0.1'), 'listening');
  t.after(() => site.close().closeAllConnections());
  return `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (site.address()).port}`;
}

/**
 * Returns a port that stays free until a program listens there, and while it restarts: it is below those that the system gives
 * away, and this process keeps the UDP port of the same number as a lock against test files that run beside it.
 * @returns {Promise<number>}
 */
export async function freePort() {
  const port = randomInt(20_000, 30_000);
  try {
    await once(createSocket('udp4').unref().bind(port, '127.0.0.1'), 'listening');
    const probe = createServer().listen(port, '127.0.0.1');
    await once(probe, 'listening');
    await once(probe.close(), 'close');
    return port;
  } catch (error) {
    if (error.code === 'EADDRINUSE') return freePort();
    throw error;
  }
}
