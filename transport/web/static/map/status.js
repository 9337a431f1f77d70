import { AVAILABLE, STATES } from '../client/packed.js';
import { h, throttled } from '../elements/dom.js';

/** The counts are written at most this often, milliseconds. Each time the browser lays the line out anew. */
const COUNT_EVERY = 500;

/** The status line under the map: the connection, and the number of seats in each state. Free standing places count as free seats. */
export class Status {
  /** @param {HTMLElement} host @param {import('./floor.js').Sale} sale @param {AbortSignal} signal */
  constructor(host, sale, signal) {
    this.host = host;
    this.sale = sale;
    this.light = h('span.light', {}, h('span.dot', { 'aria-hidden': 'true' }), h('span.word'));
    this.counts = STATES.map(() => h('span'));
    host.replaceChildren(this.light, ...STATES.map((name, state) => h(`span.count.is-${name}`, {}, h('span.key', { 'aria-hidden': 'true' }), this.counts[state])));
    this.set('connecting');
    this.#count();
    /** Shows the current counts, throttled. */
    this.show = throttled(() => this.#count(), COUNT_EVERY);
    for (const change of ['online', 'offline']) addEventListener(change, () => this.set(this.state), { signal });
  }

  /** @param {import('../event/feed.js').Link} state */
  set(state) {
    this.state = state;
    this.host.dataset.state = state;
    this.light.lastChild.textContent = this.sale.words.text(state !== 'live' && navigator.onLine === false ? 'status.offline' : `status.connection.${state}`);
  }

  #count() {
    const { seats, words } = this.sale;
    const count = (state) => (state === AVAILABLE ? seats.free.reduce((n, free) => n + (free ?? 0), seats.total[state]) : seats.total[state]);
    this.counts.forEach((span, state) => span.replaceChildren(...words.marked(`status.seats.${STATES[state]}`, { count: seats.known ? count(state) : '–' }, (n) => h('b', {}, n))));
  }
}
