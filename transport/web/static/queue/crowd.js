import { pollDelay } from '../client/backoff.js';
import { CROWD } from '../client/progress.js';
import { later } from '../elements/dom.js';

/** How often a visitor without a place checks whether there is a crowd, in milliseconds. */
const CHECK_EVERY = 60_000;

/**
 * Keeps the seat map from opening a websocket while more than CROWD people are in the event's waiting room: otherwise every visitor
 * would connect before joining the queue. For a buyer who is waiting, the map is live only while their queue ticket needs a websocket
 * anyway.
 */
export class Crowd {
  /** Assumed until the progress document says otherwise. */
  #crowded = true;
  /** Whether the sale has opened, and none of the room's events had anything free at the last check. */
  nothingLeft = false;

  /**
   * @param {object} o
   * @param {import('../client/live.js').Live} o.live
   * @param {string} o.eventId
   * @param {import('../client/queue.js').Queue} [o.queue]  absent for a guest
   * @param {AbortSignal} o.signal
   */
  constructor(o) {
    this.o = o;
    this.update();
    this.#check();
  }

  /** Tells the connection whether maps can do without a websocket. Call it when the buyer's place in the queue has changed. */
  update() {
    this.o.live.letMapsWait(this.#crowded || Boolean(this.o.queue?.waits));
  }

  async #check() {
    const { live, eventId, queue, signal } = this.o;
    let failure;
    try {
      const { doc } = await live.polls.progress({ event_id: eventId });
      this.#crowded = doc.in_lobby + doc.waiting > CROWD;
      this.nothingLeft = doc.phase === 'line' && doc.nights.length > 0 && doc.nights.every((night) => night.nothing_left || night.sale_over);
    } catch (error) {
      failure = error;
      this.#crowded &&= Boolean(error.retryable) && error.code !== 'network'; // only an overloaded server suggests a crowd
    }
    this.update();
    if (failure && !failure.retryable) return;
    const again = () => later(() => (queue?.waits ? again() : this.#check()), pollDelay(CHECK_EVERY, failure), signal);
    again();
  }
}
