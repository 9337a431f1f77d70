import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { newFolder, Program, USHER } from './program.js';
import { freePort } from './site.js';
import { until } from './wait.js';

/** A process of Usher on loopback, and its API. */
export class Server {
  /** The origins of the main listener and of the operations listener. */
  base = '';
  operations = '';
  /** The secret of an admin's key; '' on a server without keys. */
  adminKey = '';
  data = newFolder();
  running = false;
  /** @type {Program} */
  program;

  /** @param {import('./index.js').Scope} t @param {{command?: 'serve'|'demo', flags?: string[], keys?: boolean}} [options] */
  static async start(t, { command = 'serve', flags = [], keys = true } = {}) {
    const server = new Server(command, flags);
    server.base = `http://127.0.0.1:${await freePort()}`;
    server.operations = `http://127.0.0.1:${await freePort()}`;
    t.after(() => server.kill());
    await server.run();
    if (keys) server.adminKey = (await server.createKey('admin', { name: 'test' })).secret;
    return server;
  }

  /** @param {string} command @param {string[]} flags */
  constructor(command, flags) {
    this.command = command;
    this.flags = flags;
  }

  /** Starts the process. After `kill`, it starts on the same ports and data. */
  async run() {
    const listeners = ['--listen', new URL(this.base).host, '--admin-listen', new URL(this.operations).host];
    this.program = new Program(USHER, [this.command, '--data', this.data, ...listeners, ...this.flags]);
    this.running = true;
    await this.program.prints(new RegExp(`${this.base}/`));
    await until('the server to be ready', async () => (await fetch(`${this.operations}/readyz`)).ok);
  }

  /** Does what kill -9 does. */
  kill() {
    this.running = false;
    return this.program.kill();
  }

  /** Sends a request, by default as an admin. @param {string} method @param {string} path @param {unknown} [body] @param {Record<string, string>} [headers] */
  request(method, path, body, headers = {}) {
    const sent = body === undefined || typeof body === 'string' || body instanceof Uint8Array ? /** @type {BodyInit} */ (body) : JSON.stringify(body);
    return fetch(path.startsWith('/') ? this.base + path : path, { method, body: sent, headers: { 'Content-Type': 'application/json', ...(this.adminKey && { Authorization: `Bearer ${this.adminKey}` }), ...headers } });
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
    return execFileSync(USHER, words, { encoding: 'utf8', stdio: 'pipe', env: { ...process.env, USHER_ADMIN: this.operations } });
  }
}
