import { fold } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { fateWords, plannedAs } from '../event/settings.js';
import { isComing } from '../page/programme.js';
import { whereIs } from '../tickets/card.js';
import { refundsOf, refundWords } from '../tickets/receipt.js';
import { addStyles, readNights, spanOf } from './shared.js';
import { rangeOf, stayName, stretchesOf } from './stay.js';

/**
 * @typedef {import('../usher.js').Booking} Booking
 * @typedef {import('../tickets/view.js').SeasonNight} SeasonNight
 * @typedef {{nights: SeasonNight[], passes: import('../usher.js').Pass[], name?: string}} Season  `nights` are by date
 */

/** The codes and the nights of a wallet's packages, spans and exchanged bookings. */
export class SeasonTickets {
  /** By booking_id. @type {Map<string, Season>} */
  #seasons = new Map();
  /** The state of the visit's event for which each version of a booking was read. @type {WeakMap<Booking, string>} */
  #asked = new WeakMap();
  /** By booking_id: whether the buyer has opened or closed the dates of a span. @type {Map<string, boolean>} */
  #opened = new Map();

  /** @param {import('../tickets/wallet.js').Wallet} wallet */
  constructor(wallet) {
    this.wallet = wallet;
    this.visit = wallet.visit;
  }

  /** Loads what a booking does not tell, and gives the wallet its cards. @param {Booking} booking */
  async read(booking) {
    const { usher, holderId, signal, event } = this.visit;
    const { booking_id } = booking;
    if (this.#asked.get(booking) === event.starts_at + event.status) return;
    this.#asked.set(booking, event.starts_at + event.status);
    const known = this.#seasons.get(booking_id);
    const planned = (booking.items ?? [booking]).map(({ event_id }) => plannedNight(event_id));
    const [from] = [new Date().toISOString().slice(0, 10), ...planned.map((night) => night.event_date)].sort();
    const [{ passes = [] }, calendar, name] = await Promise.all([
      hasPasses(booking) ? usher.tickets(booking_id, { holderId, signal }) : { passes: [] },
      readNights(usher, event.event_id, from).catch((error) => (error.retryable ? Promise.reject(error) : [])),
      known?.name ?? (booking.package && usher.packages(event.event_id).then(({ items }) => items.find((each) => each.name === booking.package)?.display_name, () => undefined)),
    ]).catch((error) => {
      this.#asked.delete(booking);
      throw error;
    });
    if (!this.wallet.bookings.includes(booking)) return; // a newer version is being read
    const nights = planned.map((plan) => {
      // The visit's own event is newer than a cached calendar.
      const night = /** @type {{event_id: string, status?: string}} */ ([event, ...calendar].find(({ event_id }) => event_id === plan.event_id) ?? plan);
      return /** @type {SeasonNight} */ ({ ...night, booking_id, ...(night.status === 'sale_over' && { offsale_at: '1970-01-01' }) });
    }).sort((a, b) => Date.parse(a.starts_at) - Date.parse(b.starts_at));
    this.#seasons.set(booking_id, { nights, passes, name });
    this.wallet.show(booking, this.#cards(booking));
  }

  /** Returns the nights of a booking for its saved copy; undefined until they are loaded. @param {Booking} booking */
  datesOf({ booking_id }) {
    return this.#seasons.get(booking_id)?.nights.map(({ event_id, starts_at }) => ({ event_id, starts_at }));
  }

  /** Returns a card for each pass, and for each ticket that no pass stands for. All have the visit's event, under which they are saved. @param {Booking} booking @returns {import('../tickets/wallet.js').Card[]} */
  #cards(booking) {
    const { words, venue, event: { event_id } } = this.visit;
    const { nights, passes, name } = this.#seasons.get(booking.booking_id);
    const { through } = booking;
    const held = nights.filter((night) => night.status !== 'cancelled');
    return [
      ...passes.map(({ pass_id, event_ids, ticket_ids, seat_id, area_id, section, row, number, category, ticket_type, name: guest }) => ({
        ticket_id: pass_id, event_id, seat_id, area_id, section, row, number, category, ticket_type, name: guest, through,
        heading: through ? this.#stayHeading(booking, ticket_ids) : [name || words.text('season.pass'), spanOf(words, held.filter((night) => event_ids.includes(night.event_id)))],
      })),
      ...held.flatMap((night) => this.wallet.ticketsOf(booking, night).filter((ticket) => !passOf(passes, ticket))
        .map((ticket) => ({ ...ticket, event_id, through, heading: [night.name || venue?.name || booking.series, words.facts([words.when(night), fateWords(words, night)])] }))),
    ];
  }

  /**
   * Returns the title and the dates of a span's pass. If its place is not the same throughout, each run of dates names its own.
   *
   * @param {Booking} booking @param {string[]} ticketIds  of the pass
   */
  #stayHeading(booking, ticketIds) {
    const { words, venue } = this.visit;
    const ticketOn = (/** @type {SeasonNight} */ night) => this.wallet.ticketsOf(booking, night).find(({ ticket_id }) => ticketIds.includes(ticket_id));
    const placeOn = (/** @type {SeasonNight} */ night) => ticketOn(night)?.seat_id ?? ticketOn(night)?.area_id;
    const stretches = stretchesOf(this.#seasons.get(booking.booking_id).nights, placeOn);
    const nights = stretches.flat();
    const moves = new Set(nights.map(placeOn)).size > 1;
    const dates = stretches.map((some) => words.facts([rangeOf(some[0], some.at(-1), [words.lang, 'en']), moves && whereIs(this.visit, ticketOn(some[0]))]));
    return [stayName(nights[0]?.name, nights.at(-1)?.name) || venue?.name || booking.series, dates.join('\n')];
  }

  /** Returns the list of a booking's nights. @param {import('../tickets/view.js').TicketsView} view @param {Booking} booking */
  nights(view, booking) {
    const { words } = this.visit;
    const season = this.#seasons.get(booking.booking_id);
    addStyles(view.frame);
    if (!season) return undefined;
    const title = words.facts([words.text('run.dates'), this.#seasons.size > 1 && booking.code]);
    const list = (/** @type {SeasonNight[]} */ nights) => h('ul.season-nights', {}, ...nights.map((night) => this.#night(view, booking, season, night)));
    if (!booking.through) return h('div.season', {}, h('h3', {}, title), list(season.nights));

    // The pass of a span has its dates, so the list is closed unless a night was called off or given back.
    const { booking_id } = booking;
    const nights = season.nights.filter((night) => !endOf(booking, night) || night.status === 'cancelled');
    const open = this.#opened.get(booking_id) ?? nights.some((night) => night.status === 'cancelled' || this.wallet.listedOf(booking, night).length > 0);
    const ontoggle = (/** @type {Event} */ { target }) => this.#opened.set(booking_id, /** @type {HTMLDetailsElement} */ (target).open);
    return fold('stay', `dates-${booking_id}`, title, { open, ontoggle }, list(nights));
  }

  /** @param {import('../tickets/view.js').TicketsView} view @param {Booking} booking @param {Season} season @param {SeasonNight} night */
  #night(view, booking, { passes }, night) {
    const { wallet, visit, visit: { words } } = this;
    const tickets = wallet.ticketsOf(booking, night);
    const listed = view.resaleRows(booking, night);
    const status = this.#statusOf(booking, passes, night);
    // The row of a resold ticket has its own refund.
    const refunds = refundsOf(booking, night.event_id).filter((entry) => entry.reason !== 'resale' || !listed.length).map((entry) => refundWords(words, booking, entry));
    const asSold = tickets.length === passes.length && tickets.every((t) => passOf(passes, t)?.seat_id === t.seat_id && passOf(passes, t)?.area_id === t.area_id);
    return h('li', { 'data-night': night.event_id, 'data-status': status },
      h('div.spread', {},
        h('span.where', {},
          h('strong', {}, words.when(night)),
          h('small', {}, words.facts([night.name, night.status !== 'cancelled' && fateWords(words, night)])),
          !asSold && status !== 'cancelled' && h('small', {}, words.groups(tickets.map((ticket) => whereIs(visit, ticket)))),
          h(`span.badge.${{ valid: 'good', own: 'info', cancelled: 'warn', listed: 'warn' }[status] ?? 'plain'}`, {}, words.text(status === 'listed' ? 'resale.list' : `season.night.${status}`)),
          ...refunds.map((text) => text && h('small.refund', {}, text))),
        status !== 'past' && view.opener('resale', `give-back-${booking.booking_id}-${night.event_id}`, night)),
      listed.length > 0 && h('ul.given-back', {}, ...listed));
  }

  /** @param {Booking} booking @param {Season['passes']} passes @param {SeasonNight} night */
  #statusOf(booking, passes, night) {
    const tickets = this.wallet.ticketsOf(booking, night);
    const ended = endOf(booking, night);
    if (ended || night.status === 'cancelled') return ended ?? 'cancelled';
    if (tickets.length === 0) return 'listed';
    if (tickets.every((ticket) => ticket.checked_in_at)) return 'used';
    if (!isComing(night, this.visit.clock.now())) return 'past';
    return hasPasses(booking) && tickets.some((ticket) => !passOf(passes, ticket)) ? 'own' : 'valid';
  }
}

/** @param {Booking} booking */
const hasPasses = (booking) => Boolean(booking.package || booking.through);

/** Returns why a night of a booking has ended. @param {Booking} booking @param {SeasonNight} night */
const endOf = ({ items }, { event_id }) => items?.find((item) => item.event_id === event_id)?.status;

/** @param {Season['passes']} passes @param {import('../usher.js').Ticket} ticket */
const passOf = (passes, { ticket_id }) => passes.find((pass) => pass.ticket_ids.includes(ticket_id));

/** Returns what an id tells of a night, for one that the calendar lacks because it is unpublished. @param {string} event_id */
function plannedNight(event_id) {
  const planned = plannedAs(event_id);
  return { ...planned, starts_at: `${planned.event_date}T23:59Z` };
}
