import { button } from '../elements/controls.js';
import { fill, focusAgain, focusedKey, h, later, watchPress } from '../elements/dom.js';
import { signIn } from '../elements/signin.js';
import { cancellationWords } from '../event/sale.js';
import { findTickets } from '../guests/find.js';
import { signOut } from '../guests/signout.js';
import { TicketsView } from './view.js';

/** Says that an event is cancelled, and what becomes of the money. @param {import('../texts/words.js').Words} words @param {import('../usher.js').EventInfo} [event] @param {import('../usher.js').Booking[]} [bookings] */
export function cancelledNotice(words, event, bookings) {
  return event?.status === 'cancelled' && h('p.notice.warn', {}, words.sentences(words.text('sale.title.cancelled'), cancellationWords(words, event, bookings)));
}

/** The inside of <usher-tickets>. It follows no seats, and loads the chart only once there are tickets, for its display names. */
export class TicketsPanel {
  /** @type {TicketsView|undefined} */
  view;
  /** The result of the buyer's last action. It stands below the tickets, as their buttons do. @type {HTMLElement|undefined} */
  #notice;
  #askedForChart = false;

  /** @param {HTMLElement} element @param {HTMLElement} frame @param {import('../elements/visit.js').Visit} visit @param {AbortSignal} signal */
  constructor(element, frame, visit, signal) {
    this.element = element;
    this.visit = visit;
    this.signal = signal;
    this.box = frame.appendChild(h('section.stack.ticket-panel', { 'aria-labelledby': 'tickets-title' }));
    this.isPressed = watchPress(this.box);
    for (const topic of ['link', 'change', 'tickets']) visit.on(topic, () => this.render(), signal);
    signal.addEventListener('abort', () => {
      this.view?.wallet.elements.delete(element);
      this.view?.wallet.changed(); // the checkout shows the tickets again
      delete element.dataset.state;
      delete element.dataset.count;
    });
    this.render();
    visit.openMine().then((open) => {
      if (!open || signal.aborted) return;
      this.view = new TicketsView(visit, { element, frame, say: (text, kind) => this.#say(text, kind) });
      this.find = visit.mail.enabled && findTickets(visit.usher, visit.words, visit.event.venue_id);
      this.view.wallet.elements.add(element);
      this.view.wallet.changed();
    });
  }

  render() {
    const { box, view, visit, element } = this;
    if (this.isPressed()) return void later(() => this.render(), 100, this.signal);
    const [state, ...content] = this.#content();
    const focused = focusedKey(box);
    const isNew = this.#notice && !this.#notice.isConnected;
    fill(box, h('h2', { id: 'tickets-title', tabIndex: -1 }, visit.words.text('basket.title.tickets')), cancelledNotice(visit.words, visit.event, visit.mine?.bookings), ...content, this.#notice, this.find, view && signOut(visit));
    Object.assign(element.dataset, { state, count: view?.wallet.cards.length ?? 0 });
    focusAgain(box, focused);
    if (isNew) this.#notice.scrollIntoView({ block: 'nearest' });
    if (state !== 'ready' || this.#askedForChart) return;
    this.#askedForChart = true;
    visit.openChart().then(view.wallet.changed, () => {}); // without it, the tickets have the chart's own names
  }

  /**
   * Returns the panel's state and content. Loaded tickets stay even if the connection or the token is lost: the buyer may be at the
   * door.
   *
   * @returns {[state: string, ...content: HTMLElement[]]}
   */
  #content() {
    const { view, visit, visit: { words, mine, trouble } } = this;
    const hint = (text) => h('p.hint', {}, text);
    if (view && !view.empty) return ['ready', view.render()];
    if (view && visit.visitor.state === 'unconfirmed') return ['signed-out', hint(words.text('tickets.sign_in')), button('quiet', 'confirm-open', words.text('guest.confirm'), () => visit.confirming.open({}))];
    const way = view && !visit.has('checkout') && signIn(visit); // a checkout has the same button
    if (view && !visit.visitor.mayBuy) return ['signed-out', hint(words.text('tickets.sign_in')), way && h('div', {}, way)];
    if (view && mine.known) return ['none', hint(words.text(visit.guest && !visit.guest.email ? 'tickets.none_here' : 'tickets.none'))];
    if (trouble || mine?.error) return ['failed', h('p.notice.warn', {}, trouble?.text ?? words.explain(mine.error))];
    return ['loading', mine?.paused ? button('quiet', 'show-tickets', words.text('sheet.tickets'), () => mine.refresh()) : hint(words.text('tickets.loading'))];
  }

  /** @param {string} text @param {"info"|"warn"} kind */
  #say(text, kind) {
    this.#notice = h(`p.notice.${kind}`, {}, text);
    this.visit.announce(text, kind === 'warn');
    this.render();
  }
}
