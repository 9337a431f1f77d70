import { button } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { missWords } from '../queue/turn.js';
import { listButton } from './listbutton.js';
import { RequestForm } from './requestform.js';

/** The request of a buyer who waits. It is asked for only after the join, so that filling it in costs nobody a place. */
export class RequestView {
  /** @type {RequestForm|null} */
  #form = null;

  /**
   * @param {import('../elements/visit.js').Visit} visit
   * @param {object} o
   * @param {import('./stockview.js').StockView} o.stock
   * @param {() => boolean} o.enabled  whether the page takes requests
   * @param {() => import('../checkout/finder.js').Finder} o.newFinder
   * @param {(key: string) => void} o.show  renders the panel, and gives a control the focus
   */
  constructor(visit, o) {
    this.visit = visit;
    this.words = visit.words;
    this.queue = visit.room.queue;
    this.o = o;
  }

  get #possible() {
    return this.queue.waits && !this.queue.place.sale_over && Boolean(this.visit.checkout) && this.o.enabled();
  }

  /** The form while it is open. */
  get form() {
    if (!this.#possible) this.#form = null;
    return this.#form;
  }

  /** Returns the form, the summary of the request, or what a request is good for. */
  view() {
    if (!this.#possible) return null;
    const { request, nothing_left } = this.queue.place;
    return this.form?.fields() ?? (request ? this.#summary(request) : !nothing_left && h('p.hint', {}, this.words.text('request.how')));
  }

  /** Returns the buttons for the foot of the panel. @param {string} kind  of the one that is shown while the form is closed */
  buttons(kind) {
    if (!this.#possible) return [];
    const { request, nothing_left } = this.queue.place;
    if (this.form) {
      return [
        this.#button('primary.when-closed', 'request-continue', 'sheet.continue', () => this.o.show('best-quantity-more')),
        this.#button('primary.when-open', 'request-save', 'request.save', () => this.#save()),
        this.#button('quiet', 'request-close', 'view.close', () => this.#close()),
      ];
    }
    if (request) return [this.o.stock.exhausted && listButton(this.visit, kind)];
    return [!nothing_left && this.#button(kind, 'request-open', 'request.ask', () => this.#open())];
  }

  /** Returns what has come of the request, or of its move to the waiting list. The basket may be absent or out of sight. */
  outcome() {
    const { waitlist, checkout } = this.visit;
    const miss = this.queue.token && !this.visit.has('checkout') && missWords(this.words, this.queue.place);
    if (miss) return h('p.notice.warn', {}, miss);
    if (!this.#possible || !this.queue.place.request || !waitlist) return null;
    if (waitlist.list.waits) return h('p.notice.good', {}, this.words.text('request.listed'));
    return checkout.notice?.kind === 'warn' && h('p.notice.warn', {}, checkout.notice.text);
  }

  /** @param {import('../usher.js').SeatRequest} request */
  #summary({ quantity, apart, accessible, companion, ticket_types = {}, categories = [], max_price }) {
    const { words, o: { stock } } = this;
    const counted = (what, count) => count > 0 && words.text('request.counted', { what, count });
    const wanted = stock.categories().filter((c) => categories.length === 0 || categories.includes(c.name));
    return h('div.card.request', {},
      h('h3', {}, words.text('request.title')),
      h('p', {}, words.facts([
        words.text('booking.tickets', { count: quantity }), quantity > 1 && !apart && this.visit.chart.n > 0 && words.text('best.together'),
        counted(words.text('best.accessible'), accessible), counted(words.text('best.companion'), companion),
        ...Object.entries(ticket_types).map(([type, count]) => counted(words.name('type', type), count)),
      ])),
      h('p', {}, words.facts([
        categories.length > 0 ? categories.map((name) => stock.label(name)).reduce((first, next) => words.text('request.or_else', { first, next })) : words.text('request.any_category'),
        max_price && words.text('request.up_to', { price: words.money(max_price) }),
      ])),
      wanted.length > 0 && wanted.every((c) => c.price > max_price?.amount || (c.max_price > max_price?.amount && stock.nights.length === 1)) && h('p.notice.warn', {}, words.text('request.too_low')),
      h('p.hint', {}, words.text('request.no_promise')),
      h('div.spread', {}, this.#button('link', 'request-open', 'request.change', () => this.#open()), this.#button('link', 'request-withdraw', 'request.withdraw', () => this.#send(null))));
  }

  #button(kind, key, text, onclick) {
    return button(kind, key, this.words.text(text), onclick, { disabled: this.queue.busy });
  }

  #open() {
    this.#form = new RequestForm(this.o.newFinder(), this.o.stock, this.queue.place.request);
    this.#form.limit.input.addEventListener('keydown', (e) => {
      if (e.key === 'Enter' && !this.queue.busy) this.#save();
    });
    this.o.show('best-quantity-more');
  }

  #close() {
    this.#form = null;
    this.o.show('request-open');
  }

  #save() {
    const request = this.#form.read();
    if (request) this.#send(request);
  }

  /** @param {import('../usher.js').SeatRequest|null} request */
  async #send(request) {
    const { queue, visit, words } = this;
    await queue.setRequest(request);
    if (queue.error) return visit.announce(words.explain(queue.error), true);
    if (!queue.waits) return undefined;
    visit.wantMap(false);
    this.#close();
    return visit.announce(words.text(request ? 'request.saved' : 'request.withdrawn'));
  }
}
