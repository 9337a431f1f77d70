import { button, fold } from '../elements/controls.js';
import { HURRY, untilSalesOpen } from '../elements/countdown.js';
import { every, fill, focusAgain, focusedKey, h, watchPress } from '../elements/dom.js';
import { Leave, turnCountdown } from '../queue/turn.js';
import { guaranteeWords, limitWords, turnAdvice } from './advice.js';
import { endWords, milestoneWords, outlookWords, spoken, statusWords, titleWords } from './queuewords.js';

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
   * @param {import('../queue/waiting.js').WaitingRoom} o.room
   * @param {import('../event/clock.js').ServerClock} o.clock
   * @param {import('./queuejoin.js').QueueJoin} o.wish
   * @param {import('./requestview.js').RequestView} o.request
   * @param {import('./stockview.js').StockView} o.stock
   * @param {() => HTMLElement|null} o.presale
   * @param {AbortSignal} o.signal
   * @param {string} o.entrantsUrl  URL of the list of all who were in the draw
   * @param {(text: string, urgent?: boolean) => void} o.announce
   * @param {import('../guests/confirming.js').Confirming} [o.confirming]
   * @param {() => Promise<void>|undefined} o.readEvent  brings the event's settings up to date
   * @param {HTMLElement} [o.account]  lets a guest sign out
   * @param {() => void} o.open  opens the sheet
   * @param {() => boolean} o.hasTickets  whether to offer the way to the buyer's tickets
   * @param {() => void} o.showTickets
   * @param {() => boolean} o.hasHold
   * @param {() => string} o.saleEnd  returns the sale's state if nothing can be bought, and else ''
   * @param {() => import('../checkout/checkout.js').Notice|null} o.notice  returns the warning of the checkout that the queue stands in for
   * @param {() => void} o.onJoin
   * @param {() => boolean} o.isDocked  whether the panel is a bottom sheet
   */
  constructor(host, o) {
    this.host = host;
    this.words = o.words;
    this.room = o.room;
    this.queue = o.room.queue;
    this.clock = o.clock;
    this.wish = o.wish;
    this.request = o.request;
    this.stock = o.stock;
    this.presale = o.presale;
    this.entrantsUrl = o.entrantsUrl;
    this.over = () => o.room.isOver();
    this.announce = o.announce;
    this.open = o.open;
    this.confirming = o.confirming;
    this.readEvent = o.readEvent;
    this.hasTickets = o.hasTickets;
    this.isDocked = o.isDocked;
    this.hasHold = o.hasHold;
    this.saleEnd = o.saleEnd;
    this.notice = o.notice;
    this.onJoin = o.onJoin;
    this.showTickets = o.showTickets;
    this.title = h('h2', { id: 'queue-title' });
    this.facts = h('div.piece.queue-facts');
    this.outcome = h('div.piece');
    this.news = h('div.piece');
    this.wanted = h('div.piece');
    this.limit = h('div.piece');
    this.left = h('div.piece');
    this.notes = h('div.piece');
    this.form = h('div', {}, this.wish.element);
    this.proof = h('div.piece');
    this.leave = new Leave(o.words, this.queue, o.announce);
    this.foot = h('div.foot');
    /** @type {import('../elements/countdown.js').Countdown|null} */
    this.countdown = null;
    /** Whether a part was not rebuilt, because it was being pressed. */
    this.due = false;
    this.shown = {};
    this.spokenAt = -Infinity;
    this.spokenState = '';
    this.spokenMessage = '';
    this.spokenNews = '';
    this.isPressed = watchPress(host);
    this.details = h('div.details', {}, this.wanted, this.limit, this.left, this.notes, this.form, this.proof, this.leave.element, o.account);
    host.replaceChildren(h('div.head', {}, this.title, this.outcome, this.facts, this.news), this.details, this.foot);
    every(() => this.#tick(), 500, o.signal);
  }

  render() {
    const { queue, request, stock, room: { draw } } = this;
    const { form } = request;
    this.due = false;
    this.host.classList.toggle('asking', Boolean(form));
    this.host.dataset.state = queue.state;
    this.host.dataset.phase = queue.place?.phase ?? '';
    this.host.setAttribute('aria-busy', String(queue.busy));
    this.title.textContent = this.#title();
    this.form.hidden = !this.#canJoin() || this.over() || !this.wish.asks || this.room.joinsAtShop;
    this.proof.hidden = queue.state !== 'none' && !queue.waits;
    this.#showOutcome();
    this.#part('facts', this.facts, this.#factsKey(), () => this.#facts());
    this.#built('news', this.news, !form && this.#barred && (this.#advisesConfirming || queue.state === 'expired') && h('p.notice.warn.must-confirm', {}, this.words.text('queue.must_confirm')),
      !form && this.#advice(), !form && stock.odds() && h('p.odds', {}, stock.odds()), !form && stock.news() && h('p.notice.warn', {}, stock.news()), request.outcome(), !form && this.presale());
    this.#built('wanted', this.wanted, !form && this.#terms(), request.view());
    fill(this.limit, form?.currency && form.limit.element);
    this.#built('left', this.left, !form && stock.tables());
    this.#built('notes', this.notes, ...(form ? [] : this.#notes()));
    this.#part('proof', this.proof, [queue.place?.entrant, queue.place?.drawn_place, draw?.commitment, draw?.seed], () => [this.#proof()]);
    this.#built('foot', this.foot, this.#actions());
    this.leave.render().hidden ||= this.room.onlyWatches;
    this.#placeButtons();
    this.#speak();
    this.#countDown();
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

  /** Puts a waiting buyer's buttons above the details, which can be longer than the window. A sheet keeps its foot in sight anyway. */
  #placeButtons() {
    const comeFirst = this.queue.waits && !this.request.form && !this.isDocked();
    if (comeFirst === (this.foot.nextSibling === this.details)) return;
    const focused = focusedKey(this.foot);
    if (comeFirst) this.details.before(this.foot);
    else this.details.after(this.foot);
    focusAgain(this.foot, focused);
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

  /** Like #part, for content that is cheap to build and compare. @param {string} name @param {HTMLElement} host @param {...(HTMLElement|''|false|null|undefined)} nodes */
  #built(name, host, ...nodes) {
    if (this.isPressed() && host.matches(':active')) this.due = true;
    else this.#part(name, host, nodes.map((node) => node && [node.textContent, ...[...node.querySelectorAll('button')].map((b) => b.className + b.disabled)]), () => nodes);
  }

  /** Whether the page is still getting a place that needs no button. */
  get #arriving() {
    const { room } = this;
    return room.restoring && (room.standalone || room.joinsAtShop) && !this.queue.waits;
  }

  #title() {
    const { queue, words } = this;
    if (this.#arriving) return words.text('choice.busy');
    const end = this.saleEnd() || (this.over() && 'over');
    return end && (queue.state === 'none' || queue.place?.sale_over) ? words.text(`sale.title.${end}`) : titleWords(words, queue);
  }

  /** Shows how the buyer's payment went, and why nothing can be bought unless the title or the checkout says so. */
  #showOutcome() {
    const { queue, words } = this;
    const notice = this.notice();
    const end = queue.state !== 'admitted' && !(queue.waits && this.saleEnd() === 'out') && this.saleEnd(); // a line has its own text for that
    const ending = end && words.text(`sale.title.${end}`);
    this.#built('outcome', this.outcome, notice && h('p.notice.warn', {}, notice.text), ending !== this.title.textContent && ending && h('p.notice.warn', {}, words.sentences(ending)));
    if (notice?.payment && notice.payment !== this.shown.payment && !this.isDocked()) this.outcome.firstElementChild?.scrollIntoView({ block: 'nearest' });
    this.shown.payment = notice?.payment;
  }

  /** Returns what must be in sight even while the sheet is closed: how not to miss the turn, or what the turn guarantees. */
  #advice() {
    const { queue, room } = this;
    if (queue.waits) return !queue.place.sale_over && !this.#barred && h('p.turn-advice', {}, turnAdvice(room));
    const promise = queue.state === 'admitted' && !this.hasHold() && !room.expectsHold && guaranteeWords(room);
    return promise && h('p.hint.guarantee', {}, promise);
  }

  /** Returns the room's guarantee and limit, for a buyer whose turn may yet come. */
  #terms() {
    const { queue, room, words } = this;
    const matters = queue.waits ? !queue.place.sale_over : queue.state === 'none' && !this.over() && !this.saleEnd();
    const text = matters && words.sentences(guaranteeWords(room), limitWords(room));
    return text && h('p.hint.terms', {}, text);
  }

  #canJoin() {
    return !this.#arriving && ['none', 'expired', 'left'].includes(this.queue.state);
  }

  async #join() {
    const { confirming, queue, room } = this;
    const wish = this.wish.wish();
    if (!wish) return;
    this.onJoin();
    if (!confirming?.needed) {
      await room.join(wish);
      if (queue.error?.code !== 'confirmation_required' && queue.error?.code !== 'network_limit') return;
      await this.readEvent(); // in a crowd, the page does not hear that the event has begun to ask for an address
    }
    confirming?.open({ wish });
  }

  /** Whether the anonymous guest's place ends at its turn, or has ended: none of the queue's events sells to them any more. */
  get #barred() {
    const { confirming, room } = this;
    const returnsToGate = room.standalone && room.event.waiting_room.return_urls?.some((url) => url.endsWith('/.usher/'));
    if (returnsToGate) return false; // the gate's visitors keep their places
    return Boolean(confirming?.needed) && room.nights.every((night) => night.confirm_email || night.event_id === room.event.event_id);
  }

  /** Whether a buyer who waits should confirm an address. */
  get #advisesConfirming() {
    const { confirming, queue } = this;
    return queue.waits && !queue.place.sale_over && (this.#barred || (queue.deferred && Boolean(confirming?.offered)));
  }

  #factsKey() {
    const { server_time, admission_token, milestone, ...rest } = this.queue.place ?? {};
    return [rest, this.#arriving, this.#barred, this.#advisesConfirming, this.over(), this.#early(), this.room.opensAt, this.room.needsTap, this.queue.milestone, this.queue.error?.code, this.queue.error?.message];
  }

  /** Returns the countdown, the position and any messages. On a phone, these stay visible while the bottom sheet is closed. */
  #facts() {
    const { queue, words } = this;
    const opens = queue.state === 'lobby' ? queue.place.phase !== 'drawing' : (queue.state === 'none' || queue.deferred) && this.#early() && !this.over();
    const opensAt = queue.place?.opens_at ?? this.room.opensAt;
    this.countdown = opens && opensAt ? untilSalesOpen(words, () => this.clock.left(opensAt)) : turnCountdown(words, queue, this.clock);
    return [this.countdown?.element, ...this.#state(), queue.message && h('p.notice.info.queue-message', { dir: 'auto' }, queue.message), queue.error && h('p.notice.warn', {}, words.explain(queue.error))];
  }

  #state() {
    const { queue: { state, place }, words } = this;
    const notice = (text) => [h('p.notice.info', {}, text)];
    if (this.#arriving) return [];
    switch (state) {
      case 'lobby': return [place.in_lobby > 0 && h('p.outlook', {}, ...words.marked(place.in_lobby === 1 ? 'queue.alone' : 'queue.in_lobby', { count: place.in_lobby }, (n) => h('strong', {}, n)))];
      case 'waiting': return place.sale_over ? notice(words.text('queue.sale_over')) : this.#line();
      case 'admitted':
        if (this.room.standalone && !this.room.returnUrl) return [h('p', {}, words.text('queue.go_on'))];
        return this.room.needsTap && place.hold_id ? notice(words.text('request.ready')) : [];
      case 'none':
        if (this.over()) return notice(words.text('queue.sale_over'));
        if (!this.room.joinsAtShop || this.queue.error) return [];
        return notice(words.text(this.room.shopUrl ? 'queue.gone' : 'error.bad_request.return_url'));
      default: return notice(endWords(words, place));
    }
  }

  #line() {
    const { queue, words } = this;
    const { place } = queue;
    const pause = place.paused && words.sentences(place.paused_reason, queue.deferred ? words.text('queue.title.paused') : !this.#barred && words.text('queue.place_kept'));
    const paused = pause && h('p.notice.warn', {}, pause);
    if (queue.deferred) return [!this.#barred && h('p.notice.info.deferred', {}, words.sentences(words.text('queue.deferred'), this.#advisesConfirming && words.text('guest.may_help'))), paused];
    const milestone = milestoneWords(words, queue.milestone);
    return [
      h('div.standing', {},
        h('p.position', {}, h('small', {}, words.text('queue.position')), h('strong', {}, words.number(place.position))),
        h('p.outlook', {}, milestone && h('strong.milestone', {}, milestone), ' ', h('span', {}, outlookWords(words, place)))),
      h('progress.queue-bar', { max: 1, value: queue.progress, 'aria-label': words.text('queue.progress') }),
      paused || (place.reason === 'guarantee' && h('p.notice.info', {}, words.text('queue.all_promised'))),
    ];
  }

  /** Returns the explanations. */
  #notes() {
    const { queue: { state, place }, words } = this;
    const hint = (...keys) => h('p.hint', {}, words.sentences(...keys.map((key) => words.text(key))));
    if (state === 'none' && (this.#arriving || this.room.joinsAtShop || this.over())) return [];
    if (state === 'none' && this.saleEnd()) return [this.saleEnd() === 'out' && hint('sale.hint.out')];
    if (state === 'none') return [h('p.hint', {}, words.sentences(words.text(this.#joinsLobby ? 'queue.hint.before' : 'queue.hint.open'), turnAdvice(this.room)))];
    if (state === 'lobby') return [hint(place.phase === 'drawing' ? 'queue.hint.drawing' : 'queue.hint.lobby')];
    if (state !== 'waiting' || place.sale_over) return [];
    if (this.queue.deferred) return [this.room.draw && this.#early() && hint('queue.hint.deferred'), hint('queue.hint.kept')];
    const rate = !place.paused && place.rate_per_minute > 0 && words.text('queue.rate', { count: place.rate_per_minute });
    return [h('p.hint', {}, words.sentences(words.text(place.ahead > 0 ? 'queue.ahead' : 'queue.nobody_ahead', { count: place.ahead }), rate)), place.request || this.room.standalone ? hint('queue.hint.kept') : hint('choice.wait_for_turn', 'queue.hint.kept')];
  }

  /** Reports whether sales have yet to open. */
  #early() {
    return Boolean(this.room.opensAt) && this.clock.left(this.room.opensAt) > 0;
  }

  /** Whether a buyer who joins now is in the draw. Without a lobby, those who come early queue in their order of arrival. */
  get #joinsLobby() {
    return this.#early() && Boolean(this.room.event.waiting_room.lobby);
  }

  /** Returns what anyone needs to check the draw; null if there was none. */
  #proof() {
    const { room: { draw }, words, queue: { place } } = this;
    if (!draw?.commitment || (draw.done && !draw.entrants)) return null;
    const line = (key, value) => value && h('p', {}, ...words.marked(key, { value: String(value) }, (text) => h('code', {}, text)));
    return fold('proof', 'proof', words.text('draw.title'), {},
      h('p', {}, words.text(draw.seed ? 'draw.after' : 'draw.before')),
      line('draw.commitment', draw.commitment),
      line('draw.seed', draw.seed),
      line('draw.entropy', draw.entropy),
      line('draw.entrant', place?.entrant),
      line('draw.place', draw.seed && place?.drawn_place),
      draw.seed && h('p', {}, h('a', { href: this.entrantsUrl + (place?.line_id ? `?line=${encodeURIComponent(place.line_id)}` : ''), download: '' }, words.text('draw.entrants', { count: draw.entrants ?? 0 }))),
    );
  }

  #actions() {
    const { queue, words } = this;
    if (this.room.needsTap) return h('div.actions', {}, button('primary', 'show-seats', words.text('request.show'), () => this.room.tapped()));
    const confirm = this.#advisesConfirming && !this.request.form && button('primary', 'confirm-open', words.text('guest.confirm'), () => this.confirming.open({}));
    const asking = [confirm, ...this.request.buttons(confirm ? 'quiet' : 'primary')];
    if (asking.some(Boolean)) return h('div.actions', {}, ...asking);
    const tickets = this.hasTickets() && (this.#canJoin() || this.over()) && button('primary', 'queue-tickets', words.text('sheet.tickets'), this.showTickets);
    if (!this.#canJoin() || this.over()) return tickets && h('div.actions', {}, tickets);
    if (this.room.joinsAtShop) return this.#backToShop();
    const text = words.text(queue.state !== 'none' ? 'queue.join_again' : this.#joinsLobby ? 'queue.enter_lobby' : 'queue.join');
    const kind = tickets || queue.place?.reason === 'booked' || this.saleEnd() ? 'quiet' : 'primary'; // it must not outshine the tickets, or "Sold out"
    const join = (when = '') => button(kind + when, 'join', text, () => this.#join(), { disabled: queue.busy });
    // If there is a form, the closed sheet's button only opens the sheet, so that nobody joins without seeing the form.
    return h('div.actions', {}, ...(this.wish.asks ? [button(`${kind}.when-closed`, 'queue-open', text, this.open), join('.when-open')] : [join()]), tickets);
  }

  /** Returns the link to the shop that gave the visitor their place. */
  #backToShop() {
    const { shopUrl, handover } = this.room;
    return shopUrl && h('div.actions', {}, h('a.primary', { href: shopUrl, 'data-key': 'to-shop', onclick: () => handover.forget() }, this.words.text('queue.to_shop')));
  }

  #tick() {
    const times = [this.over(), this.#early(), this.saleEnd()].join();
    if (this.due || times !== this.times) this.render();
    this.times = times;
    this.#countDown();
  }

  #countDown() {
    const left = this.countdown?.tick();
    const { state, place } = this.queue;
    if (state !== 'admitted' || !left || left > HURRY || this.warned === place.expires_at) return;
    this.warned = place.expires_at;
    this.announce(this.words.text('queue.last_minute'), true);
  }

  /** Announces changes of state, milestones, messages and bad news at once, and positions now and then. */
  #speak() {
    const { queue } = this;
    const state = [queue.state, queue.deferred, queue.place?.phase, Boolean(queue.place?.paused), Boolean(queue.place?.sale_over), queue.milestone].join(' ');
    if (queue.state === 'none') {
      this.spokenState = state;
      return;
    }
    const now = performance.now();
    const news = this.stock.news();
    const message = this.words.sentences(queue.message !== this.spokenMessage && queue.message, news !== this.spokenNews && news);
    this.spokenNews = news;
    this.spokenMessage = queue.message;
    const same = state === this.spokenState && !message;
    if (same && (queue.state !== 'waiting' || now - this.spokenAt < SPEAK_EVERY)) return;
    const text = this.words.sentences(spoken(this.words, queue), queue.state === 'lobby' && turnAdvice(this.room));
    this.spokenAt = now;
    if (same && text === this.spokenText) return;
    this.spokenState = state;
    this.spokenText = text;
    this.announce(message ? this.words.sentences(message, text) : text, queue.state === 'admitted');
  }
}
