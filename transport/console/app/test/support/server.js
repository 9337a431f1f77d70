import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** How long a test waits for anything, on a machine that does many other things, milliseconds. */
export const TIMEOUT = Number(process.env.CONSOLE_TIMEOUT ?? 60_000);

const program = process.env.USHER_PROGRAM ?? assert.fail('set USHER_PROGRAM to the binary');

/** Polls until the result is truthy, and returns it. @template T @param {string} what @param {() => T|Promise<T>} ask @returns {Promise<T>} */
export async function until(what, ask) {
  for (const end = Date.now() + TIMEOUT; Date.now() < end; await sleep(25)) {
    const answer = await ask();
    if (answer) return answer;
  }
  return assert.fail(`waited in vain for ${what}`);
}

/** A node of its own for one test, on loopback. */
export class Server {
  /** The origins of the main listener and of the operations listener. */
  base = '';
  operations = '';
  /** The secret of an admin's key; '' on a server without keys. */
  adminKey = '';
  printed = '';
  running = false;

  /** @param {import('node:test').TestContext} t @param {{flags?: string[], keys?: boolean}} [options]  `flags` are those of usher serve */
  static async start(t, { flags = [], keys = true } = {}) {
    const server = new Server(mkdtempSync(join(tmpdir(), 'usher-console-')), flags);
    t.after(async () => {
      await server.kill();
      rmSync(server.data, { recursive: true });
    });
    await server.run();
    if (keys) server.adminKey = (await server.createKey('admin', { name: 'test' })).secret;
    return server;
  }

  /** @param {string} data @param {string[]} flags */
  constructor(data, flags) {
    this.data = data;
    this.flags = flags;
  }

  /** Starts the process. After `kill`, it starts on the same ports and data. */
  async run() {
    const address = (origin) => origin.replace('http://', '') || '127.0.0.1:0';
    this.printed = '';
    const child = spawn(program, ['serve', '--data', this.data, '--listen', address(this.base), '--admin-listen', address(this.operations), ...this.flags]);
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (this.printed += text));
    process.setMaxListeners(0).on('exit', () => child.kill('SIGKILL'));
    const ended = once(child, 'close');
    this.running = true;
    this.kill = () => {
      this.running = false;
      child.kill('SIGKILL');
      return ended;
    };
    [, this.base, this.operations] = await until('the server', () => {
      assert.equal(child.exitCode, null, this.printed);
      return /serving (\S+)\/ \(operations (\S+)\/\)/.exec(this.printed);
    });
    await until('the server to be ready', async () => (await fetch(`${this.operations}/readyz`)).ok);
  }

  /** Does what kill -9 does. @type {() => Promise<unknown>} */
  kill = async () => {};

  /** Sends a request, by default as an admin. @param {string} method @param {string} path @param {unknown} [body] @param {Record<string, string>} [headers] */
  request(method, path, body, headers = {}) {
    const sent = body === undefined || typeof body === 'string' ? /** @type {string} */ (body) : JSON.stringify(body);
    return fetch(new URL(path, this.base), { method, body: sent, headers: { 'Content-Type': 'application/json', ...(this.adminKey && { Authorization: `Bearer ${this.adminKey}` }), ...headers } });
  }

  /** Like `request`, but it must succeed, and the JSON is returned. @type {(...request: Parameters<Server['request']>) => Promise<any>} */
  call = async (method, path, body, headers) => {
    const response = await this.request(method, path, body, headers);
    const text = await response.text();
    assert.ok(response.ok, `${method} ${path}: ${text}`);
    return text ? JSON.parse(text) : null;
  };

  /** @param {string} role @param {{name?: string, venues?: string[]}} [more] */
  createKey(role, more = {}) {
    return this.call('POST', `${this.operations}/v1/keys`, { name: role, role, ...more }, { 'Usher-Operator': 'test' });
  }

  /** Runs a command of the CLI against this server's operations listener, and returns what it prints. @param {string[]} words */
  usher(...words) {
    return execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe', env: { ...process.env, USHER_ADMIN: this.operations } });
  }
}
