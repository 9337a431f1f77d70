/**
 * The countdown of a buyer's turn (their admission), and the control for leaving the queue. The queue shows them, and so does the
 * checkout while its bottom sheet hides the queue.
 */
import { button } from '../elements/controls.js';
import { Countdown } from '../elements/countdown.js';
import { focusAgain, focusedKey, h } from '../elements/dom.js';

/** @typedef {import('../texts/words.js').Words} Words */
/** @typedef {import('../client/queue.js').Queue} Queue */

/** Returns the time left of the turn; null if it is not the buyer's turn, or has no end. @param {Words} words @param {Queue} queue @param {import('../event/clock.js').ServerClock} clock @param {boolean} [choosing]  whether the buyer is known to hold no seats */
export function turnCountdown(words, { state, place }, clock, choosing = false) {
  if (state !== 'admitted' || !place.expires_at) return null;
  const [text, label] = (place.session_started || place.hold_id) && !choosing ? ['queue.shop_timer', 'queue.shop_timer_label'] : ['queue.begin_timer', 'queue.begin_timer_label'];
  return new Countdown(words, { text: words.text(text), label: words.text(label), left: () => clock.left(place.expires_at), deadline: true });
}

/** Returns why no seats were held for a request; '' if that is not so. @param {Words} words @param {import('../client/queue.js').Place} place */
export function missWords(words, { no_hold_reason: reason }) {
  const key = `request.miss.${reason}`;
  return reason ? words.text(words.has(key) ? key : 'request.miss.no_seats') : '';
}

/** The link that leaves the queue. It asks for confirmation: one wrong tap must not lose a place that took an hour to reach. */
export class Leave {
  element = h('div.leave');
  #asking = false;
  #shown = '';

  /** @param {Words} words @param {Queue} queue @param {(text: string) => void} announce @param {string} [prefix]  of the buttons' keys */
  constructor(words, queue, announce, prefix = '') {
    this.words = words;
    this.queue = queue;
    this.announce = announce;
    this.prefix = prefix;
  }

  /** Brings the element up to date, and returns it. It is rebuilt only if it has changed, so that no button is replaced while it is pressed. */
  render() {
    const { queue, words, element } = this;
    element.hidden = !queue.waits && queue.state !== 'admitted';
    this.#asking &&= !element.hidden;
    const shown = [queue.state, queue.busy, this.#asking].join();
    if (shown === this.#shown) return element;
    this.#shown = shown;
    const focused = focusedKey(element);
    const make = (kind, key, text, onclick) => button(kind, this.prefix + key, words.text(text), onclick, { disabled: queue.busy });
    if (element.hidden) element.replaceChildren();
    else if (this.#asking) element.replaceChildren(h('p.notice.warn', {}, words.text('queue.leave_warning')), h('div.actions', {}, make('primary', 'stay', 'queue.stay', () => this.#ask(false)), make('quiet.danger', 'leave-now', 'queue.leave_now', () => this.#leave())));
    else element.replaceChildren(make('link', 'leave', queue.state === 'admitted' ? 'queue.end_turn' : 'queue.leave', () => this.#ask(true)));
    focusAgain(element, focused);
    return element;
  }

  #ask(asking) {
    this.#asking = asking;
    this.render().querySelector('button').focus();
  }

  async #leave() {
    this.#asking = false;
    await this.queue.leave();
    if (!this.queue.error) this.announce(this.words.text('queue.end.left'));
  }
}
