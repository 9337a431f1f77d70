import { Queue } from '../client/queue.js';
import { UsherError } from '../client/errors.js';
import { QueueJoin, invitationIn } from './queuejoin.js';
import { QueueView } from './queueview.js';
import { isOver } from '../event/sale.js';

/**
 * Returns the events that share the queue: those of the series. None if the event has a queue of its own. Events without `scope`
 * have their own, too: they were made before series had queues.
 */
export function nightsOf(event, others) {
  const shares = (e) => e.waiting_room?.scope === 'series' && e.series === event.series;
  if (!event.series || !shares(event)) return [];
  const list = others.filter(shares);
  return list.some((e) => e.event_id === event.event_id) ? list : [event, ...list];
}

/**
 * The waiting room of an event: its panel, and its effect on the rest of the page. Until it is the shopper's turn, seats can only be
 * looked at.
 */
export class WaitingRoom {
  /**
   * @param {object} o
   * @param {HTMLElement} o.host
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../client/live.js').Live} o.live
   * @param {import('../usher.js').EventInfo} o.event
   * @param {import('../usher.js').EventInfo[]} o.others
   * @param {import('../texts/words.js').Words} o.words
   * @param {string} o.holderId
   * @param {Storage} o.store
   * @param {import('../event/clock.js').ServerClock} o.clock
   * @param {string} [o.returnUrl]
   * @param {boolean} [o.begins]     whether the page may begin an admitted shopper's session; else the first hold does. Default: true
   * @param {(url: string) => void} o.go       opens another page
   * @param {(text: string, urgent?: boolean) => void} o.announce
   * @param {() => void} o.onChange
   */
  constructor(o) {
    this.host = o.host;
    this.usher = o.usher;
    this.live = o.live;
    this.event = o.event;
    this.others = o.others;
    this.holderId = o.holderId;
    this.store = o.store;
    this.clock = o.clock;
    this.returnUrl = o.returnUrl;
    this.begins = o.begins ?? true;
    this.go = o.go;
    this.announce = o.announce;
    this.onChange = o.onChange;
    const nights = nightsOf(o.event, o.others);
    this.shared = nights.length > 0;
    this.queue = new Queue({ ...o, eventId: o.event.event_id, room: this.shared ? `series/${o.event.series}` : `event/${o.event.event_id}`, onChange: () => this.#changed() });
    const tiers = Object.keys(o.event.waiting_room.tiers ?? {}).sort();
    const wish = new QueueJoin({ words: o.words, tiers, nights: nights.map((e) => ({ event_id: e.event_id, label: o.words.event(e) })), eventId: o.event.event_id, invited: Boolean(o.event.waiting_room.invited_only), code: invitationIn(location.hash) });
    const over = () => (nights.length > 0 ? nights : [o.event]).every((e) => isOver(e, o.clock.now()));
    const entrantsUrl = `${o.usher.base}/v1/events/${encodeURIComponent(o.event.event_id)}/room/entrants`;
    this.view = new QueueView(o.host, { words: o.words, queue: this.queue, clock: o.clock, wish, draw: null, entrantsUrl, opensAt: o.event.onsale_at, over, announce: o.announce });
    this.host.hidden = false;
    document.addEventListener('visibilitychange', () => this.#enter());
  }

  async start() {
    this.view.render();
    await Promise.all([this.queue.restore(), this.#learnDraw()]);
    this.#changed();
  }

  // ---- called by the checkout

  isOpen() {
    return this.queue.token !== '';
  }

  token() {
    return this.queue.token;
  }

  showWhyClosed() {
    this.view.highlight();
  }

  /** The server refused the token: asks for the present state of the place. */
  refused() {
    this.queue.ask();
  }

  // ---- changes of the queue

  #changed() {
    if (this.queue.place && this.queue.place.phase !== this.phase) {
      this.phase = this.queue.place.phase;
      this.#learnDraw();
    }
    this.view.render();
    this.onChange();
    this.#enter();
  }

  /** Takes an admitted shopper to the shop, but only while the tab is visible: otherwise the session would run with nobody there. */
  #enter() {
    const { queue, event } = this;
    const { place } = queue;
    if (queue.state !== 'admitted' || this.gone || document.visibilityState === 'hidden') return;
    if (this.returnUrl) return this.#handOver();
    if (place.session_started) return;
    if (place.event_id && place.event_id !== event.event_id) {
      this.gone = true;
      return this.go(`?event=${encodeURIComponent(place.event_id)}`);
    }
    if (!this.begins || this.begun === place.ticket) return; // the request is under way or answered; an error is shown
    this.begun = place.ticket;
    queue.begin();
  }

  /** Sends the shopper back to the shop. The server makes the URL with the token, because it knows which URLs are allowed. */
  #handOver() {
    const { place } = this.queue;
    if (place.redirect_url) {
      this.gone = true;
      return this.go(place.redirect_url);
    }
    if (this.asked === place.ticket) return;
    this.asked = place.ticket;
    this.queue.ask();
  }

  async #learnDraw() {
    if (!this.event.waiting_room.lobby || !this.event.onsale_at || this.view.draw?.seed) return; // without an opening time there is no draw
    try {
      this.view.draw = await this.usher.draw(this.event.event_id, { attempts: 2 });
      this.view.render();
    } catch (error) {
      if (!(error instanceof UsherError)) throw error; // the page works without the draw's data
    }
  }
}
