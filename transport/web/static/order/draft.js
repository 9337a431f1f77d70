import { entries } from '../client/kept.js';
import { digest } from '../elements/buyer.js';

const PREFIX = 'usher.order.';

/** What was typed longer ago than this is deleted, milliseconds. */
const MAX_AGE_MS = 3_600_000;

/**
 * What a buyer has typed into the checkout, by field. It survives a reload and a declined card.
 *
 * This is personal data that an erasure on the server cannot delete. So only this tab stores it, and only until the booking is made,
 * another buyer logs in, or MAX_AGE_MS has passed.
 */
export class Draft {
  /** @param {Storage} session @param {import('../usher.js').EventInfo} event @param {string} holderId */
  constructor(session, event, holderId) {
    this.session = session;
    this.name = PREFIX + event.event_id;
    this.buyer = digest(holderId);
    /** @type {Record<string, string>} */
    this.values = {};
    for (const [name, { at, buyer, values }] of entries(session, PREFIX)) {
      if (!(Date.now() - at < MAX_AGE_MS) || (name === this.name && buyer !== this.buyer)) session.removeItem(name);
      else if (name === this.name) this.#assign(values);
    }
  }

  /** @param {Record<string, string|undefined>} changes  undefined deletes a field */
  change(changes) {
    this.#assign(changes);
    this.#write();
  }

  clear() {
    if (Object.keys(this.values).length === 0) return;
    this.values = {};
    this.#write();
  }

  #assign(changes) {
    for (const [field, text] of Object.entries(changes ?? {})) {
      if (typeof text === 'string') this.values[field] = text;
      else delete this.values[field];
    }
  }

  #write() {
    const { buyer, values } = this;
    try {
      if (Object.keys(values).length === 0) this.session.removeItem(this.name);
      else this.session.setItem(this.name, JSON.stringify({ at: Date.now(), buyer, values }));
    } catch {
      // Storage is full or forbidden: the input lasts as long as the page.
    }
  }
}
