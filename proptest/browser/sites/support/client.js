import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { buffer } from 'node:stream/consumers';

/** Not the proxies' address, so that a site can tell the two apart. A browser cannot choose its address. */
export const CLIENT_ADDRESS = '127.0.0.2';

/** A client of one origin on loopback, whatever its host name. It follows no redirect and stores no cookie. */
export class Client {
  /** @param {string} origin @param {Record<string, string>} [headers]  of every request */
  constructor(origin, headers = {}) {
    this.origin = new URL(origin);
    this.headers = headers;
  }

  /** @param {string} path @param {Record<string, string>} [headers] */
  async get(path, headers) {
    const { protocol, host, port } = this.origin;
    const request = (protocol === 'https:' ? https : http).get({
      host: '127.0.0.1', port, path, localAddress: CLIENT_ADDRESS, agent: false, rejectUnauthorized: false,
      headers: { Host: host, ...this.headers, ...headers },
    });
    const [response] = /** @type {[http.IncomingMessage]} */ (await once(request, 'response'));
    return { status: response.statusCode, headers: response.headers, body: await buffer(response) };
  }
}
