import { ServerClock } from '../event/clock.js';
import { Topics } from '../elements/topics.js';
import { walletOf } from '../tickets/wallet.js';

/** One order's tickets for one event. To the views of tickets it is a Visit, but it needs no connection, and no public event. */
export class Night extends Topics {
  #ending = new AbortController();
  signal = this.#ending.signal;
  clock = new ServerClock();
  o = { report: () => {} };
  holderId = '';
  /** When it was last heard of, in unix milliseconds; 0 while it is up to date. */
  savedAt = 0;
  /** @type {import('../event/chart.js').Chart|undefined} */
  chart;
  /** @type {import('../texts/words.js').Words} */
  words;
  /** @type {(text: string, urgent?: boolean) => void} */
  announce;

  /** @param {import('../usher.js').Usher} usher @param {Partial<import('./copies.js').Copy>} copy @param {() => Promise<void>} [refresh]  reads the order again */
  constructor(usher, { booking, event, venue, names, codes, at = 0 }, refresh) {
    super();
    this.usher = usher;
    this.event = event;
    this.venue = venue;
    this.savedNames = names;
    this.savedAt = at;
    this.mine = { bookings: [booking], known: true, refresh };
    this.wallet = walletOf(/** @type {any} */ (this));
    this.wallet.codes.restore(codes ?? {});
  }

  get visitor() {
    return { mayBuy: !this.savedAt, mayCancel: false };
  }

  close() {
    this.#ending.abort();
  }
}
