// The phone's copy of an event's valid tickets. It is a log of pages, in which a later copy of a booking replaces an earlier one.
// A `Party` is a booking, and a `Guest` is one of its tickets.
import type { Api } from '../api/types';
import { placeOf, type Guest, type Party } from './model';

export function partyOf({ booking_id, booking_code, buyer_name, tickets, passes }: Api['DoorBooking']): Party {
  const guests = tickets.map(({ last_scan: last, ...ticket }) => ({
    id: ticket.ticket_id,
    place: placeOf(ticket),
    name: ticket.name ?? buyer_name,
    came: ticket.checked_in_at ? true : undefined,
    last: last && { at: Date.parse(last.at), door: last.door ?? '', exit: Boolean(last.exit) },
  }));
  return { id: booking_id, code: booking_code, buyer: buyer_name, guests, passes };
}

const PLAIN_LETTERS: Record<string, string> = { ß: 'ss', ø: 'o', ł: 'l', đ: 'd', æ: 'ae', œ: 'oe', ı: 'i' };

/** Returns a text as it is compared: in lower case, without accents, and with single spaces between its words. */
function fold(text: string): string {
  const plain = /^[ -~]*$/.test(text) ? text.toLowerCase() : text.toLowerCase().normalize('NFKD').replace(/\p{M}/gu, '').replace(/[ßøłđæœı]/g, (letter) => PLAIN_LETTERS[letter]);
  return plain.replace(/[^\p{L}\p{N}]+/gu, ' ').trim();
}

const joined = (text = '') => fold(text).replaceAll(' ', '');

interface Entry {
  party: Party;
  page: number;
  /** For each ticket, the words by which it is found. Those that must match as a whole are between bars. */
  words: string[];
}

function wordsOf({ buyer = '', code, guests }: Party): string[] {
  const shared = ` ${fold(buyer)} |${joined(code)}|`;
  return guests.map(({ name, place: { seat, row = '', number = '' } }) => `${shared}${joined(seat)}|${joined(row + number)}| ${name === buyer ? '' : fold(name ?? '')}`);
}

export interface Found {
  party: Party;
  guest: Guest;
}

const PARTIES_PER_PAGE = 500;

export class TicketList {
  readonly #entries = new Map<string, Entry>();
  /** The booking of each ticket id and pass hash that was ever listed. */
  readonly #bookingOf = new Map<string, string>();
  /** Stored pages that are not parsed yet. Parsing a stadium takes longer than the first guest should wait. */
  readonly #unread: Map<number, string>;
  /** The number of bookings in the parsed pages, including outdated copies. */
  #copies = 0;
  pages: number;

  constructor(stored: string[] = []) {
    this.#unread = new Map(stored.entries());
    this.pages = stored.length;
  }

  get isRead() {
    return this.#unread.size === 0;
  }

  /** Parses one stored page. */
  readSome(): void {
    const [page] = this.#unread.keys();
    if (page !== undefined) this.#read(page);
  }

  add(parties: Party[]): void {
    this.#apply(parties, this.pages++);
  }

  /** Returns a valid ticket; 'ended' if it has left the list, and undefined if it never was in it. */
  find(ticketId: string): Guest | 'ended' | undefined {
    const party = this.#partyWith(ticketId);
    if (!party) return undefined;
    return party.guests.find(({ id }) => id === ticketId) ?? 'ended';
  }

  findPass(hash: string): Api['DoorPass'] | undefined {
    return this.#partyWith(hash)?.passes?.find(({ pass_hash }) => pass_hash === hash);
  }

  /** Finds tickets by the beginnings of the words in a name, or by a whole seat or booking code. */
  search(query: string, limit: number): Found[] {
    const [beginnings, whole] = [fold(query).split(' ').map((word) => ` ${word}`), `|${joined(query)}|`];
    const found: Found[] = [];
    if (whole === '||') return found;
    for (const { party, words } of this.#entries.values()) {
      words.forEach((text, i) => (text.includes(whole) || beginnings.every((word) => text.includes(word))) && found.push({ party, guest: party.guests[i] }));
      if (found.length >= limit) break;
    }
    return found.slice(0, limit);
  }

  /** Reports whether most of the log is outdated. */
  get isBloated() {
    return this.isRead && this.#copies > 2 * this.#entries.size + PARTIES_PER_PAGE;
  }

  /** Returns pages that have each booking once. */
  compacted(): string[] {
    const parties = [...this.#entries.values()].map(({ party }) => party);
    return Array.from({ length: Math.ceil(parties.length / PARTIES_PER_PAGE) }, (_, i) => JSON.stringify(parties.slice(i * PARTIES_PER_PAGE, (i + 1) * PARTIES_PER_PAGE)));
  }

  #partyWith(id: string): Party | undefined {
    this.#readThoseWith(id);
    const bookingId = this.#bookingOf.get(id);
    if (!bookingId) return undefined;
    this.#readThoseWith(bookingId);
    return this.#entries.get(bookingId)?.party;
  }

  #readThoseWith(id: string) {
    const quoted = JSON.stringify(id);
    for (const [page, text] of this.#unread) if (text.includes(quoted)) this.#read(page);
  }

  #read(page: number) {
    this.#apply(JSON.parse(this.#unread.get(page)!), page);
    this.#unread.delete(page);
  }

  #apply(parties: Party[], page: number) {
    this.#copies += parties.length;
    for (const party of parties) {
      for (const { id } of party.guests) this.#bookingOf.set(id, party.id);
      for (const { pass_hash } of party.passes ?? []) this.#bookingOf.set(pass_hash, party.id);
      if ((this.#entries.get(party.id)?.page ?? -1) <= page) this.#entries.set(party.id, { party, page, words: wordsOf(party) });
    }
  }
}
