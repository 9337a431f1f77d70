import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/**
 * The network between one phone and a server, which a test can cut. The browser's own offline mode is not enough: a request can
 * slip past it, and past an interception, while the page reloads.
 */
export class Network {
  /** The server's origin, as reached through this network. */
  base = '';
  #isCut = false;
  /** @type {Set<import('node:net').Socket>} */
  #sockets = new Set();

  /** @param {import('./index.js').Scope} t @param {import('./index.js').Server} server */
  static async to(t, server) {
    const network = new Network();
    const relay = createServer((phone) => network.#relay(phone, Number(new URL(server.base).port)));
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    t.after(() => {
      relay.close();
      network.cut();
    });
    network.base = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (relay.address()).port}`;
    return network;
  }

  /** Closes all connections, and refuses new ones until `restore`. */
  cut() {
    this.#isCut = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  restore() {
    this.#isCut = false;
  }

  /** @param {import('node:net').Socket} phone @param {number} port */
  #relay(phone, port) {
    if (this.#isCut) {
      phone.destroy();
      return;
    }
    const server = connect(port, '127.0.0.1');
    for (const [from, to] of [[phone, server], [server, phone]]) {
      this.#sockets.add(from);
      from.pipe(to);
      from.on('error', () => to.destroy());
      from.on('close', () => this.#sockets.delete(from));
    }
  }
}
