import { Queue } from '../client/queue.js';
import { UsherError } from '../client/errors.js';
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
 * The buyer's place in an event's waiting room. It draws nothing. Until it is the buyer's turn, seats can only be looked at.
 */
export class WaitingRoom {
  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../client/live.js').Live} o.live
   * @param {import('../usher.js').EventInfo} o.event
   * @param {import('../usher.js').EventInfo[]} o.others
   * @param {string} o.holderId
   * @param {Storage} o.store
   * @param {import('../event/clock.js').ServerClock} o.clock
   * @param {string} [o.returnUrl]
   * @param {boolean} o.begins  whether the page may begin an admitted buyer's session; else the first hold does.
   * @param {AbortSignal} o.signal
   * @param {(name: string, detail: unknown, identity?: string) => void} o.report  tells the shop's page
   * @param {(eventId: string) => void} o.openEvent  shows another night of the series instead
   * @param {() => void} o.onRefused  the buyer has tried something that has to wait for their turn
   * @param {() => void} o.onChange
   */
  constructor(o) {
    this.usher = o.usher;
    this.event = o.event;
    this.clock = o.clock;
    this.returnUrl = o.returnUrl;
    this.begins = o.begins;
    this.signal = o.signal;
    this.report = o.report;
    this.openEvent = o.openEvent;
    this.showWhyClosed = o.onRefused;
    this.onChange = o.onChange;
    this.nights = nightsOf(o.event, o.others);
    /** @type {import('../usher.js').Draw|null} */
    this.draw = null;
    this.queue = new Queue({ ...o, eventId: o.event.event_id, room: this.nights.length > 0 ? `series/${o.event.series}` : `event/${o.event.event_id}`, onChange: () => this.#changed() });
    document.addEventListener('visibilitychange', () => this.#enter(), { signal: o.signal });
    o.signal.addEventListener('abort', () => this.queue.close());
  }

  async start() {
    await Promise.all([this.queue.restore(), this.#fetchDraw()]);
    this.#changed();
  }

  /** Reports whether the sale of all events of the queue has ended. */
  isOver() {
    return (this.nights.length > 0 ? this.nights : [this.event]).every((e) => isOver(e, this.clock.now()));
  }

  // ---- called by the checkout

  isOpen() {
    return this.queue.token !== '';
  }

  token() {
    return this.queue.token;
  }

  /** The server rejected the token, so fetch the place's current state. */
  refused() {
    this.queue.ask();
  }

  // ---- changes of the queue

  #changed() {
    if (this.signal.aborted) return this.queue.close(); // a late response would otherwise be tracked
    this.#syncClock();
    if (this.queue.token) this.report('admit', this.queue.place, this.queue.place.ticket);
    if (this.queue.place && this.queue.place.phase !== this.phase) {
      this.phase = this.queue.place.phase;
      // The draw changes only when the line has formed, and its response is not cacheable before then.
      if (!this.draw || this.phase === 'line') this.#fetchDraw();
    }
    this.onChange();
    return this.#enter();
  }

  /** Applies each server timestamp to the clock only once. Applying it again later would set all countdowns back. */
  #syncClock() {
    const time = this.queue.place?.server_time;
    if (time !== this.syncedTo) this.clock.sync(time);
    this.syncedTo = time;
  }

  /** Takes an admitted buyer to the shop, but only while the tab is visible: otherwise the session would run with nobody there. */
  #enter() {
    const { queue, event } = this;
    const { place } = queue;
    if (queue.state !== 'admitted' || this.gone || document.visibilityState === 'hidden') return;
    if (this.returnUrl) return this.#redirectToShop();
    if (place.session_started) return;
    if (place.event_id && place.event_id !== event.event_id) {
      this.gone = true;
      return this.openEvent(place.event_id);
    }
    if (queue.busy) return; // begin() would be ignored. The end of the request leads here again
    if (!this.begins || this.begun === place.ticket) return; // the request is in flight or has completed; an error is shown
    this.begun = place.ticket;
    queue.begin();
  }

  /** Sends the buyer back to the shop. The server makes the URL with the token, because it knows which URLs are allowed. */
  #redirectToShop() {
    const { place } = this.queue;
    if (place.redirect_url) {
      this.gone = true;
      return location.assign(place.redirect_url);
    }
    if (this.asked === place.ticket) return;
    this.asked = place.ticket;
    this.queue.ask();
  }

  async #fetchDraw() {
    if (!this.event.waiting_room.lobby || !this.event.onsale_at || this.draw?.seed) return; // without an opening time there is no draw
    try {
      const options = { attempts: 2, shared: true }; // the whole lobby asks, and a token would cost each buyer a preflight
      this.draw = await this.usher.draw(this.event.event_id, options);
      this.onChange();
    } catch (error) {
      if (!(error instanceof UsherError)) throw error; // the page works without the draw's data
    }
  }
}
