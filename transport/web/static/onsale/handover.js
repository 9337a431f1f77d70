import { takeToken } from '../event/visitor.js';

/** Reports whether the page's address has a queue ticket. A shop's page may use `#ticket` for something else. */
export const hasTicketInAddress = () => /[#&]ticket=tick_/.test(location.hash);

/**
 * The queue ticket with which a shop has sent its visitor to the page, as `#ticket=…`. The shop admits only that ticket, so the page
 * must not replace it with a place of its own. The ticket leaves the address, where a copied link would share it.
 */
export class Handover {
  #store;
  #key;

  /** @param {Storage} store @param {string} eventId */
  constructor(store, eventId) {
    this.#store = store;
    this.#key = `usher:handover:${eventId}`; // out of forgetOtherBuyer's reach: the ticket belongs to none of the page's guests
    /** '' without one. */
    this.ticket = hasTicketInAddress() ? takeToken(store, 'ticket', this.#key) : store.getItem(this.#key) ?? '';
  }

  /** Makes the next visit begin without the ticket. */
  forget() {
    this.#store.removeItem(this.#key);
  }
}

/** Reports whether an address is one of a room's `return_urls`, or below one, as the server does. @param {string} address @param {string[]} [allowed] */
export function allowsReturn(address, allowed = []) {
  try {
    const { origin, pathname, username, password } = new URL(address, location.href);
    if (username || password || /%2f|%5c/i.test(pathname)) return false;
    return allowed.map((text) => new URL(text, location.href)).some((url) => url.origin === origin && `${pathname}/`.startsWith(url.pathname.replace(/\/?$/, '/')));
  } catch {
    return false; // not a URL
  }
}
