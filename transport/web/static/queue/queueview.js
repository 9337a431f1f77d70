import { every, focusAgain, focusedKey, h } from '../elements/dom.js';
import { endWords, milestoneWords, spoken, titleWords } from './queuewords.js';

/** A new position is announced at most this often, milliseconds. */
const SPEAK_EVERY = 15_000;
/** A session's countdown with less time left than this is highlighted, milliseconds. */
const HURRY = 60_000;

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
    this.title = h('h2', { id: 'queue-title' });
    this.facts = h('div.queue-facts');
    this.form = h('div', {}, this.wish.element);
    this.proof = h('div');
    this.actions = h('div.actions');
    this.leaving = false;
    this.ended = this.over();
    this.shown = {};
    this.spokenAt = -Infinity;
    this.spokenState = '';
    host.replaceChildren(this.title, this.facts, this.form, this.actions, this.proof);
    every(() => this.#tick(), 500, o.signal);
  }

  render() {
    const { queue } = this;
    this.host.dataset.state = queue.state;
    this.host.dataset.phase = queue.place?.phase ?? '';
    this.host.setAttribute('aria-busy', String(queue.busy));
    if (this.#canJoin()) this.leaving = false;
    this.title.textContent = queue.state === 'none' && this.over() ? this.words.text('sale.title.over') : titleWords(this.words, queue);
    this.form.hidden = !this.#canJoin() || this.over();
    this.proof.hidden = queue.state !== 'none' && !queue.waits;
    this.#part('facts', this.facts, this.#factsKey(), () => this.#facts());
    this.#part('proof', this.proof, [queue.place?.entrant, queue.place?.drawn_place, this.draw?.commitment, this.draw?.seed], () => [this.#proof()]);
    this.#part('actions', this.actions, [queue.state, queue.place?.reason, queue.busy, this.leaving, this.over()], () => this.#actions());
    this.#speak();
    this.#tick();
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
    const focused = focusedKey(host === this.actions ? this.host : host); // the heading may stand in for a button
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

  #facts() {
    const { queue } = this;
    this.timer = this.bar = null;
    const error = queue.error && h('p.notice.warn', {}, this.words.explain(queue.error));
    switch (queue.state) {
      case 'lobby': return [...this.#lobby(), error];
      case 'waiting': return [...this.#line(), error];
      case 'admitted': return [...this.#session(), error];
      case 'none': return [...this.#outside(), error];
      default: return [h('p.notice.info', {}, endWords(this.words, queue.place)), error];
    }
  }

  #outside() {
    if (this.over()) return [h('p.notice.info', {}, this.words.text('queue.sale_over'))];
    const opens = this.opensAt && this.clock.left(this.opensAt) > 0;
    return [opens && this.#opening(), this.#hint(opens ? 'queue.hint.before' : 'queue.hint.open'), this.#hint('queue.hint.kept')];
  }

  #hint(key) {
    return h('p.hint', {}, this.words.text(key));
  }

  /** Returns a countdown, which #tick updates. */
  #opening() {
    this.timer = h('span.timer', { role: 'timer', 'aria-label': this.words.text('sale.timer_label') });
    this.until = this.queue.place?.opens_at ?? this.opensAt;
    return h('p.countdown', {}, this.timer, h('span', {}, this.words.text('sale.timer')));
  }

  #lobby() {
    const { place } = this.queue;
    const waiting = place.in_lobby > 0 && h('p', {}, ...this.words.marked(place.in_lobby === 1 ? 'queue.alone' : 'queue.in_lobby', { count: place.in_lobby }, (n) => h('strong', {}, n)));
    if (place.phase === 'drawing') return [this.#hint('queue.hint.drawing'), waiting];
    return [this.#opening(), waiting, this.#hint('queue.hint.lobby')];
  }

  #line() {
    const { queue, words } = this;
    const { place } = queue;
    if (place.sale_over) return [h('p.notice.info', {}, words.text('queue.sale_over'))];
    this.bar = h('progress.queue-bar', { max: 1, value: queue.progress, 'aria-label': words.text('queue.progress') });
    const rate = !place.paused && place.rate_per_minute > 0 && words.text('queue.rate', { count: place.rate_per_minute });
    const milestone = milestoneWords(words, queue.milestone);
    return [
      place.position && h('p.position', {}, h('small', {}, words.text('queue.position')), h('strong', {}, words.number(place.position))),
      this.bar,
      h('p', {}, words.sentences(words.text(place.ahead > 0 ? 'queue.ahead' : 'queue.nobody_ahead', { count: place.ahead }), words.wait(place.eta_seconds))),
      milestone && h('p.notice.info.milestone', {}, milestone),
      place.paused && h('p.notice.warn', {}, words.sentences(words.text('queue.title.paused'), place.paused_reason, words.text('queue.place_kept'))),
      place.nothing_left && h('p.notice.warn', {}, words.text('queue.nothing_left')),
      rate && h('p.hint', {}, rate),
    ];
  }

  #session() {
    const { place } = this.queue;
    this.timer = h('span.timer', { role: 'timer', 'aria-label': this.words.text(place.session_started ? 'queue.shop_timer_label' : 'queue.begin_timer_label') });
    this.until = place.expires_at;
    return [place.expires_at && h('p.countdown', {}, this.timer, h('span', {}, this.words.text(place.session_started ? 'queue.shop_timer' : 'queue.begin_timer')))];
  }

  /** Returns what anyone needs to check the draw; null if there was none. */
  #proof() {
    const { draw, words, queue: { place } } = this;
    if (!draw?.commitment || (draw.done && !draw.entrants)) return null;
    const line = (key, value) => value && h('p', {}, ...words.marked(key, { value: String(value) }, (text) => h('code', {}, text)));
    return h('details.proof', {}, h('summary', {}, words.text('draw.title')),
      h('p', {}, words.text(draw.seed ? 'draw.after' : 'draw.before')),
      line('draw.commitment', draw.commitment),
      line('draw.seed', draw.seed),
      line('draw.entrant', place?.entrant),
      line('draw.place', draw.seed && place?.drawn_place),
      draw.seed && h('p', {}, h('a', { href: this.entrantsUrl, download: '' }, words.text('draw.entrants', { count: draw.entrants ?? 0 }))),
    );
  }

  #actions() {
    const { queue } = this;
    if (this.#canJoin() && this.over()) return [];
    if (this.#canJoin()) {
      const textKey = queue.state === 'none' ? (this.opensAt && this.clock.left(this.opensAt) > 0 ? 'queue.enter_lobby' : 'queue.join') : 'queue.join_again';
      return [this.#button('join', textKey, () => queue.join(this.wish.wish()), 'primary')];
    }
    if (!this.leaving) return [this.#button('leave', queue.state === 'admitted' ? 'queue.end_turn' : 'queue.leave', () => this.#ask(true), 'quiet')];
    return [this.#button('stay', 'queue.stay', () => this.#ask(false), 'primary'), this.#button('leave-now', 'queue.leave_now', () => this.#leave(), 'quiet')];
  }

  /** Shows or hides the confirmation before leaving: one wrong click must not lose a place that took an hour to reach. */
  #ask(leaving) {
    this.leaving = leaving;
    this.render();
  }

  async #leave() {
    this.leaving = false;
    await this.queue.leave();
    if (!this.queue.error) this.announce(this.words.text('queue.end.left'));
  }

  #button(key, textKey, onclick, kind) {
    return h(`button.${kind}`, { type: 'button', 'data-key': key, disabled: this.queue.busy, onclick }, this.words.text(textKey));
  }

  #tick() {
    if (this.over() !== this.ended) {
      this.ended = this.over();
      this.render();
    }
    if (!this.timer || !this.until) return;
    const left = this.clock.left(this.until);
    const inShop = this.queue.state === 'admitted';
    this.timer.textContent = inShop ? this.words.minutes(left) : this.words.countdown(left);
    this.timer.classList.toggle('hurry', inShop && left < HURRY);
    if (!inShop || left > HURRY || left === 0 || this.warned === this.until) return;
    this.warned = this.until;
    this.announce(this.words.text('queue.last_minute'), true);
  }

  /** Announces changes of state and milestones at once, and positions now and then. */
  #speak() {
    const { queue } = this;
    const state = [queue.state, queue.place?.phase, Boolean(queue.place?.paused), Boolean(queue.place?.sale_over), queue.milestone].join(' ');
    if (queue.state === 'none') {
      this.spokenState = state;
      return;
    }
    const now = performance.now();
    if (state === this.spokenState && (queue.state !== 'waiting' || now - this.spokenAt < SPEAK_EVERY)) return;
    const text = spoken(this.words, queue);
    this.spokenAt = now;
    if (state === this.spokenState && text === this.spokenText) return;
    this.spokenState = state;
    this.spokenText = text;
    this.announce(text, queue.state === 'admitted');
  }
}
