import { button, fold } from '../elements/controls.js';
import { HURRY, untilSalesOpen } from '../elements/countdown.js';
import { every, focusAgain, focusedKey, h } from '../elements/dom.js';
import { endWords, milestoneWords, spoken, statusWords, titleWords } from './queuewords.js';
import { Leave, turnCountdown } from './turn.js';

/** A new position is announced at most this often, milliseconds. */
const SPEAK_EVERY = 15_000;

/**
 * The waiting room's panel: shows the state of a Queue and passes on what is pressed. A part is rebuilt only when its content has
 * changed, so that no button is replaced while it is pressed.
 */
export class QueueView {
  /**
   * @param {HTMLElement} host
   * @param {object} o
   * @param {import('../texts/words.js').Words} o.words
   * @param {import('../client/queue.js').Queue} o.queue
   * @param {import('../event/clock.js').ServerClock} o.clock
   * @param {import('./queuejoin.js').QueueJoin} o.wish
   * @param {AbortSignal} o.signal
   * @param {string} o.entrantsUrl  URL of the list of all who were in the draw
   * @param {string|undefined} o.opensAt
   * @param {() => boolean} o.over  whether the sale of all events of the queue has ended
   * @param {(text: string, urgent?: boolean) => void} o.announce
   * @param {import('../guests/confirming.js').Confirming} [o.confirming]
   * @param {HTMLElement} [o.account]  lets a guest sign out
   * @param {() => void} o.open  opens the sheet
   * @param {() => boolean} o.hasTickets  whether to offer the way to the buyer's tickets
   * @param {() => void} o.showTickets
   */
  constructor(host, o) {
    this.host = host;
    this.words = o.words;
    this.queue = o.queue;
    this.clock = o.clock;
    this.wish = o.wish;
    /** @type {import('../usher.js').Draw|null} */
    this.draw = null;
    this.entrantsUrl = o.entrantsUrl;
    this.opensAt = o.opensAt;
    this.over = o.over;
    this.announce = o.announce;
    this.open = o.open;
    this.join = (wish) => (o.confirming?.needed ? o.confirming.open({ wish }) : o.queue.join(wish));
    this.hasTickets = o.hasTickets;
    this.showTickets = o.showTickets;
    this.title = h('h2', { id: 'queue-title' });
    this.facts = h('div.piece.queue-facts');
    this.notes = h('div.piece');
    this.form = h('div', {}, this.wish.element);
    this.proof = h('div.piece');
    this.leave = new Leave(o.words, o.queue, o.announce);
    this.foot = h('div.foot');
    /** @type {import('../elements/countdown.js').Countdown|null} */
    this.countdown = null;
    this.ended = this.over();
    this.shown = {};
    this.spokenAt = -Infinity;
    this.spokenState = '';
    this.spokenMessage = '';
    host.replaceChildren(h('div.head', {}, this.title, this.facts), h('div.details', {}, this.notes, this.form, this.proof, this.leave.element, o.account), this.foot);
    every(() => this.#tick(), 500, o.signal);
  }

  render() {
    const { queue } = this;
    this.host.dataset.state = queue.state;
    this.host.dataset.phase = queue.place?.phase ?? '';
    this.host.setAttribute('aria-busy', String(queue.busy));
    this.title.textContent = queue.state === 'none' && this.over() ? this.words.text('sale.title.over') : titleWords(this.words, queue);
    this.form.hidden = !this.#canJoin() || this.over() || !this.wish.asks;
    this.proof.hidden = queue.state !== 'none' && !queue.waits;
    this.#part('facts', this.facts, this.#factsKey(), () => this.#facts());
    this.#part('notes', this.notes, this.#factsKey(), () => this.#notes());
    this.#part('proof', this.proof, [queue.place?.entrant, queue.place?.drawn_place, this.draw?.commitment, this.draw?.seed], () => [this.#proof()]);
    this.#part('foot', this.foot, [queue.state, queue.place?.reason, queue.busy, this.over(), this.#early(), this.hasTickets()], () => [this.#actions()]);
    this.leave.render();
    this.#speak();
    this.#tick();
  }

  /** @returns {string} for the tab's title */
  status() {
    return statusWords(this.words, this.queue, this.countdown);
  }

  /** Draws attention to the panel, when the buyer tries to do something that has to wait. */
  highlight() {
    this.host.scrollIntoView({ block: 'nearest' });
    this.host.classList.add('highlighted');
    clearTimeout(this.highlightTimer);
    this.highlightTimer = setTimeout(() => this.host.classList.remove('highlighted'), 800);
  }

  /** Rebuilds a part if its content has changed. The keyboard's focus stays where it was. */
  #part(name, host, says, build) {
    const key = JSON.stringify(says);
    if (this.shown[name] === key) return;
    this.shown[name] = key;
    const focused = focusedKey(host === this.foot ? this.host : host); // the heading may stand in for a button
    host.replaceChildren(...build().filter(Boolean));
    focusAgain(host, focused);
  }

  #canJoin() {
    return ['none', 'expired', 'left'].includes(this.queue.state);
  }

  #factsKey() {
    const { server_time, admission_token, milestone, ...rest } = this.queue.place ?? {};
    return [rest, this.over(), this.queue.milestone, this.queue.error?.code, this.queue.error?.message];
  }

  /** Returns the countdown, the position and any messages. On a phone, these stay visible while the bottom sheet is closed. */
  #facts() {
    const { queue, words } = this;
    const opens = queue.state === 'lobby' ? queue.place.phase !== 'drawing' : queue.state === 'none' && this.#early() && !this.over();
    const opensAt = queue.place?.opens_at ?? this.opensAt;
    this.countdown = opens && opensAt ? untilSalesOpen(words, () => this.clock.left(opensAt)) : turnCountdown(words, queue, this.clock);
    return [this.countdown?.element, ...this.#state(), queue.message && h('p.notice.info.queue-message', { dir: 'auto' }, queue.message), queue.error && h('p.notice.warn', {}, words.explain(queue.error))];
  }

  #state() {
    const { queue: { state, place }, words } = this;
    const notice = (text) => [h('p.notice.info', {}, text)];
    switch (state) {
      case 'lobby': return [place.in_lobby > 0 && h('p.outlook', {}, ...words.marked(place.in_lobby === 1 ? 'queue.alone' : 'queue.in_lobby', { count: place.in_lobby }, (n) => h('strong', {}, n)))];
      case 'waiting': return place.sale_over ? notice(words.text('queue.sale_over')) : this.#line();
      case 'admitted': return [];
      case 'none': return this.over() ? notice(words.text('queue.sale_over')) : [];
      default: return notice(endWords(words, place));
    }
  }

  #line() {
    const { queue, words } = this;
    const { place } = queue;
    const milestone = milestoneWords(words, queue.milestone);
    return [
      h('div.standing', {},
        place.position && h('p.position', {}, h('small', {}, words.text('queue.position')), h('strong', {}, words.number(place.position))),
        h('p.outlook', {}, milestone && h('strong.milestone', {}, milestone), ' ', h('span', {}, words.wait(place.eta_seconds)))),
      h('progress.queue-bar', { max: 1, value: queue.progress, 'aria-label': words.text('queue.progress') }),
      place.paused && h('p.notice.warn', {}, words.sentences(place.paused_reason, words.text('queue.place_kept'))),
      place.nothing_left && h('p.notice.warn', {}, words.text('queue.nothing_left')),
    ];
  }

  /** Returns the explanations. */
  #notes() {
    const { queue: { state, place }, words } = this;
    const hint = (...keys) => h('p.hint', {}, words.sentences(...keys.map((key) => words.text(key))));
    if (state === 'none' && !this.over()) return [hint(this.#early() ? 'queue.hint.before' : 'queue.hint.open', 'queue.hint.kept')];
    if (state === 'lobby') return [hint(place.phase === 'drawing' ? 'queue.hint.drawing' : 'queue.hint.lobby')];
    if (state !== 'waiting' || place.sale_over) return [];
    const rate = !place.paused && place.rate_per_minute > 0 && words.text('queue.rate', { count: place.rate_per_minute });
    return [h('p.hint', {}, words.sentences(words.text(place.ahead > 0 ? 'queue.ahead' : 'queue.nobody_ahead', { count: place.ahead }), rate)), hint('choice.wait_for_turn', 'queue.hint.kept')];
  }

  /** Reports whether sales have yet to open. */
  #early() {
    return Boolean(this.opensAt) && this.clock.left(this.opensAt) > 0;
  }

  /** Returns what anyone needs to check the draw; null if there was none. */
  #proof() {
    const { draw, words, queue: { place } } = this;
    if (!draw?.commitment || (draw.done && !draw.entrants)) return null;
    const line = (key, value) => value && h('p', {}, ...words.marked(key, { value: String(value) }, (text) => h('code', {}, text)));
    return fold('proof', 'proof', words.text('draw.title'), {},
      h('p', {}, words.text(draw.seed ? 'draw.after' : 'draw.before')),
      line('draw.commitment', draw.commitment),
      line('draw.seed', draw.seed),
      line('draw.entrant', place?.entrant),
      line('draw.place', draw.seed && place?.drawn_place),
      draw.seed && h('p', {}, h('a', { href: this.entrantsUrl, download: '' }, words.text('draw.entrants', { count: draw.entrants ?? 0 }))),
    );
  }

  #actions() {
    const { queue, words } = this;
    const tickets = this.hasTickets() && (this.#canJoin() || this.over()) && button('primary', 'queue-tickets', words.text('sheet.tickets'), this.showTickets);
    if (!this.#canJoin() || this.over()) return tickets && h('div.actions', {}, tickets);
    const text = words.text(queue.state !== 'none' ? 'queue.join_again' : this.#early() ? 'queue.enter_lobby' : 'queue.join');
    const kind = tickets || queue.place?.reason === 'booked' ? 'quiet' : 'primary'; // it must not outshine the tickets
    const join = (when = '') => button(kind + when, 'join', text, () => this.join(this.wish.wish()), { disabled: queue.busy });
    // If there is a form, the closed sheet's button only opens the sheet, so that nobody joins without seeing the form.
    return h('div.actions', {}, ...(this.wish.asks ? [button(`${kind}.when-closed`, 'queue-open', text, this.open), join('.when-open')] : [join()]), tickets);
  }

  #tick() {
    if (this.over() !== this.ended) {
      this.ended = this.over();
      this.render();
    }
    const left = this.countdown?.tick();
    const { state, place } = this.queue;
    if (state !== 'admitted' || !left || left > HURRY || this.warned === place.expires_at) return;
    this.warned = place.expires_at;
    this.announce(this.words.text('queue.last_minute'), true);
  }

  /** Announces changes of state, milestones and messages at once, and positions now and then. */
  #speak() {
    const { queue } = this;
    const state = [queue.state, queue.place?.phase, Boolean(queue.place?.paused), Boolean(queue.place?.sale_over), queue.milestone].join(' ');
    if (queue.state === 'none') {
      this.spokenState = state;
      return;
    }
    const now = performance.now();
    const message = queue.message !== this.spokenMessage && queue.message;
    this.spokenMessage = queue.message;
    const same = state === this.spokenState && !message;
    if (same && (queue.state !== 'waiting' || now - this.spokenAt < SPEAK_EVERY)) return;
    const text = spoken(this.words, queue);
    this.spokenAt = now;
    if (same && text === this.spokenText) return;
    this.spokenState = state;
    this.spokenText = text;
    this.announce(message ? this.words.sentences(message, text) : text, queue.state === 'admitted');
  }
}
