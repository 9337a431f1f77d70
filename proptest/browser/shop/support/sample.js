// The sample shop of transport/examples/shop.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder, Program, USHER } from '../../harness/index.js';
import { Backend } from './project.js';

/** The sample shop's events: one with ticket types and a voucher, and one with a waiting room. */
export const DERBY = 'metalist:2030-05-01:19:30';
export const CONCERT = 'metalist:2030-06-01:20:00';

/** Starts the copy of the sample shop, which has the packed package and a bundled page. */
export async function startShop({ data = newFolder(), port = 0, usherPort = 0, bundled = true, env = {}, usherFlags = [] } = {}) {
  const flags = ['--usher', USHER, '--data', data, '--port', port, '--usher-port', usherPort, ...(bundled ? ['--bundle', 'built/shop'] : [])];
  const program = new Program(process.execPath, ['examples/shop/start.js', ...flags.map(String), '--', ...usherFlags], { env });
  const [, server, origin] = await program.prints(/Usher is at (\S+)\/,.*open (\S+)\//s);
  const key = JSON.parse(readFileSync(join(data, 'key.json'), 'utf8'));
  const usher = new Backend({ base: server, key: key.secret });
  return {
    program, data, server, origin, key, usher,
    stop: program.interrupt,
    bookingsOf: async (holder_id) => (await usher.bookings({ holder_id })).items,

    /** Opens an event, as somebody who has logged in before. @param {import('./index.js').Buyer} buyer @param {string} name @param {string} eventId */
    async open(buyer, name, eventId) {
      await buyer.page.context().addCookies([{ name: 'shop-name', value: name, url: origin }]);
      await buyer.page.goto(`${origin}/event?id=${eventId}`);
      await buyer.mapIsReady();
    },

    /** Returns the order of a booking, once a webhook has told the shop that it is paid. */
    async orderOf({ booking_id, holder_id, seat_ids }) {
      await program.prints(new RegExp(`order \\d+ of ${holder_id}: ${seat_ids.join(', ')} booked, payment captured`));
      return JSON.parse(readFileSync(join(data, 'orders.json'), 'utf8'))[booking_id];
    },
  };
}
