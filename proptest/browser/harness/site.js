import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { newFolder } from './program.js';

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

/** Writes a self-signed certificate for 127.0.0.1, and returns its files. */
export function newCertificate(folder = newFolder()) {
  const [cert, key] = [join(folder, 'fullchain.pem'), join(folder, 'privkey.pem')];
  const request = 'req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=test -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', [...request.split(' '), '-out', cert, '-keyout', key], { stdio: 'pipe' });
  return { cert, key };
}
