import { readChart } from '../event/chart.js';
import { plannedAs } from '../event/settings.js';
import { KeptGuests } from '../guests/keptguests.js';
import { isSeason } from '../tickets/wallet.js';
import { Usher, UsherError } from '../usher.js';
import { Night } from './night.js';

/** Errors after which a link never works again. */
const DEAD = new Set(['link_invalid', 'bad_request']);

/** The order that a link from a mail opens. It begins with its saved copies, and keeps them up to date. Draws nothing. */
export class Order {
  /** @type {Night[]} */
  nights = [];
  /** Why the last read failed. @type {UsherError|null} */
  error = null;
  dead = false;
  #closed = false;
  #reading = Promise.resolve();
  #readAt = 0;
  /** @type {import('../usher.js').OpenedLink|undefined} */
  #granted;

  /** @param {{client: import('../usher.js').ClientOptions, link: string, copies: import('./copies.js').Copies, onChange: () => void}} o */
  constructor({ client, link, copies, onChange }) {
    this.link = link;
    this.copies = copies;
    this.onChange = onChange;
    // Not the option `token`, which would hide why a renewal has failed.
    this.usher = new Usher({ ...client, attempts: 2, headers: () => (this.#granted ? { Authorization: `Bearer ${this.#granted.token}` } : {}) });
    this.nights = copies.list((copy) => copy.link === link).map((copy) => this.#newNight(copy));
  }

  /** Reads the order again. It does not reject: see `error`. */
  refresh() {
    return (this.#reading = this.#reading.then(async () => {
      if (this.#closed) return;
      try {
        await this.#read();
        this.error = null;
      } catch (error) {
        if (!(error instanceof UsherError)) throw error;
        this.error = error;
        for (const night of this.nights) night.savedAt ||= this.#readAt;
        this.dead = DEAD.has(error.code);
        if (this.dead) this.forget();
      }
      this.onChange();
    }));
  }

  close() {
    this.#closed = true;
    for (const night of this.nights.splice(0)) night.close();
  }

  /** Stops, and deletes the copies. */
  forget() {
    this.close();
    this.copies.remove((copy) => copy.link === this.link);
  }

  async #read() {
    const { usher } = this;
    // Each read opens the link again: a token that is still valid would not tell that the link has been revoked.
    const { booking_id, holder_id, event_id } = (this.#granted = await usher.openLink(this.link));
    if (!booking_id) throw new UsherError({ code: 'link_invalid' });
    const booking = await usher.booking(booking_id);
    const items = booking.package || booking.through || isSeason(booking) ? [this.nights[0]?.event ?? booking] : booking.items ?? [{ event_id }]; // one view has all nights of a season
    const events = await Promise.all(items.map((item) => this.#readEvent(item.event_id)));
    if (this.#closed) return;
    this.#readAt = Date.now();
    for (const night of this.nights) if (!items.some((item) => item.event_id === night.event.event_id)) night.close();
    this.nights = events.map((event) => this.#nightOf(event.event_id) ?? this.#newNight({ booking, event }));
    for (const [k, night] of this.nights.entries()) {
      const isFirst = !night.holderId || night.savedAt > 0;
      Object.assign(night, { event: events[k], holderId: holder_id, savedAt: 0 }).mine.bookings = [booking];
      night.tell('mine');
      if (isFirst) this.#readNames(night);
    }
  }

  /** @param {string} eventId */
  #nightOf(eventId) {
    return this.nights.find((night) => night.event.event_id === eventId);
  }

  /** An event that has been unpublished is shown as it was last seen, or else by its id, which has its first date. @param {string} event_id @returns {Promise<import('../usher.js').EventInfo>} */
  #readEvent(event_id) {
    return this.usher.event(event_id).catch((error) => {
      if (error.code !== 'unknown_event') throw error;
      const planned = plannedAs(event_id);
      return { ...planned, starts_at: planned.event_date, ...this.#nightOf(event_id)?.event, unpublished: true };
    });
  }

  /** Tickets are valid without the venue's profile and the chart's display names, so nothing waits for these. @param {Night} night */
  #readNames(night) {
    const { venue_id, chart_id, chart_sha256: sha256 } = night.event;
    this.usher.venue(venue_id).then((venue) => (night.venue = venue)).then(night.wallet.changed, () => {});
    if (chart_id && !night.chart) this.usher.chart(chart_id, { sha256 }).then((chart) => (night.chart = readChart(chart))).then(night.wallet.changed, () => {});
  }

  /** @param {Partial<import('./copies.js').Copy>} copy */
  #newNight(copy) {
    const night = new Night(this.usher, copy, () => this.refresh());
    const kept = new KeptGuests(this.copies.store, this.usher.base, copy.event.venue_id);
    night.on('tickets', () => {
      if (!night.savedAt && !kept.forgotten) this.copies.save(night.wallet, this.link);
      this.onChange();
    }, night.signal);
    return night;
  }
}
