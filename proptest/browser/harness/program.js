import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { TIMEOUT, until } from './wait.js';

export const REPOSITORY = fileURLToPath(new URL('../../..', import.meta.url));
export const USHER = process.env.USHER_PROGRAM ?? assert.fail('set USHER_PROGRAM to the binary');

/** @type {Set<Program>} */
const running = new Set();
const scratch = mkdtempSync(join(tmpdir(), 'usher-browser-'));
process.on('exit', () => {
  for (const program of running) program.kill();
  rmSync(scratch, { recursive: true, maxRetries: 5 }); // a killed program may finish a write
});
// By default a signal skips the handler above, and it does not reach the programs' process groups.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
// Node skips a test's other clean-ups once one has failed. What they would have ended must not keep the file running forever.
after(() => void setTimeout(() => process.exit(1), TIMEOUT).unref());

/** Returns an empty directory, which is removed when the file's tests end. */
export const newFolder = () => mkdtempSync(join(scratch, 'data-'));

/** A process in a process group of its own, as a terminal starts it. */
export class Program {
  /** Both of its output streams. */
  printed = '';

  /** @param {string} file @param {string[]} args @param {{env?: Record<string, string>, cwd?: string}} [options] */
  constructor(file, args, { env, cwd } = {}) {
    const own = Object.entries(process.env).filter(([name]) => !name.startsWith('STRIPE_')); // never a developer's real keys
    this.child = spawn(file, args, { cwd, env: { ...Object.fromEntries(own), ...env }, detached: true });
    for (const stream of [this.child.stdout, this.child.stderr]) stream.on('data', (text) => (this.printed += text));
    running.add(this);
    /** Its exit status. @type {Promise<number|null>} */
    this.ended = once(this.child, 'close').then(([status]) => status).finally(() => running.delete(this));
  }

  /** Waits until the program has printed this, and returns the match. @param {RegExp} pattern @param {number} [timeout] */
  prints(pattern, timeout) {
    return until(String(pattern), () => {
      const match = pattern.exec(this.printed);
      assert.ok(match || running.has(this), `it ended after:\n${this.printed}`);
      return match;
    }, timeout);
  }

  /** Does what Ctrl-C does, and returns the exit status. */
  interrupt = () => this.#signal('SIGINT');

  /** Does what kill -9 does. */
  kill = () => this.#signal('SIGKILL');

  /** @param {NodeJS.Signals} name */
  #signal(name) {
    try {
      if (running.has(this)) process.kill(-this.child.pid, name);
    } catch (error) {
      if (error.code !== 'ESRCH') throw error; // it has just ended
    }
    return this.ended;
  }
}
