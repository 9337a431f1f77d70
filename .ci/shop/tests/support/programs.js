import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Backend } from '@usherhq/usher/backend';

/** The sample shop's events: one with ticket types and a voucher, and one with a waiting room. */
export const DERBY = 'metalist:2030-05-01:19:30';
export const CONCERT = 'metalist:2030-06-01:20:00';

/** How long a test waits for anything, on a machine that does many other things, milliseconds. */
export const TIMEOUT = 60_000;

/** Polls until the result is truthy, and returns it. */
export async function until(what, ask, timeout = TIMEOUT) {
  for (const end = Date.now() + timeout; Date.now() < end; await sleep(25)) {
    const answer = await ask();
    if (answer) return answer;
  }
  return assert.fail(`waited in vain for ${what}`);
}

export const newFolder = () => mkdtempSync(resolve('data-'));

export async function freePort() {
  const port = 20_000 + Math.floor(Math.random() * 10_000); // below those that the system gives to connections meanwhile
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch (error) {
    if (error.code === 'EADDRINUSE') return freePort();
    throw error;
  }
  await once(server.close(), 'close');
  return port;
}

/** A process in a process group of its own, as a terminal starts it. */
export class Program {
  printed = '';

  constructor(file, args, { env, cwd } = {}) {
    const own = Object.entries(process.env).filter(([name]) => !name.startsWith('STRIPE_')); // never a developer's real keys
    this.child = spawn(file, args, { cwd, env: { ...Object.fromEntries(own), ...env }, detached: true });
    for (const stream of [this.child.stdout, this.child.stderr]) stream.on('data', (text) => (this.printed += text));
    this.ended = once(this.child, 'close').then(([status]) => (this.status = status));
    this.kill = () => this.#signal('SIGKILL');
    process.setMaxListeners(0).on('exit', this.kill);
  }

  /** Waits until the program has printed this, and returns the match. */
  prints(pattern, timeout) {
    return until(String(pattern), () => pattern.exec(this.printed) ?? assert.equal(this.status, undefined, `it ended after:\n${this.printed}`), timeout);
  }

  /** Does what Ctrl-C does, and returns the exit status. */
  interrupt() {
    this.#signal('SIGINT');
    return this.ended;
  }

  #signal(name) {
    if (this.status === undefined) process.kill(-this.child.pid, name);
  }
}

/** Starts the copy of the sample shop, which has the packed package and a bundled page. */
export async function startShop({ data = newFolder(), port = 0, usherPort = 0, bundled = true, env, usherFlags = [] } = {}) {
  const flags = ['--usher', process.env.USHER_PROGRAM, '--data', data, '--port', port, '--usher-port', usherPort, ...(bundled ? ['--bundle', 'built/shop'] : [])];
  const program = new Program(process.execPath, ['examples/shop/start.js', ...flags.map(String), '--', ...usherFlags], { env });
  const [, server, origin] = await program.prints(/Usher is at (\S+)\/,.*open (\S+)\//s);
  const key = JSON.parse(readFileSync(join(data, 'key.json'), 'utf8'));
  const usher = new Backend({ base: server, key: key.secret });
  return {
    program, data, server, origin, key, usher,
    stop: () => program.interrupt(),
    bookingsOf: async (holder_id) => (await usher.bookings({ holder_id })).items,

    /** Returns the order of a booking, once a webhook has told the shop that it is paid. */
    async orderOf({ booking_id, holder_id, seat_ids }) {
      await program.prints(new RegExp(`order \\d+ of ${holder_id}: ${seat_ids.join(', ')} booked, payment captured`));
      return JSON.parse(readFileSync(join(data, 'orders.json'), 'utf8'))[booking_id];
    },
  };
}
