// What the phone knows of tickets and scans. Times are unix milliseconds on the server's clock.
import type { Api } from '../api/types';

/** An entry or an exit. */
export interface Passage {
  at: number;
  door: string;
  exit: boolean;
}

/** Where a ticket's holder sits or stands. It has nothing personal, so it can stay on the phone with an unsent scan. */
export interface Place {
  seat?: string;
  area?: string;
  section?: string;
  row?: string;
  number?: string;
  type?: string;
}

/** A valid ticket. */
export interface Guest {
  id: string;
  place: Place;
  /** The attendee's name, or else the buyer's. */
  name?: string;
  came?: boolean;
  last?: Passage;
}

/** A booking with its valid tickets. */
export interface Party {
  id: string;
  code?: string;
  buyer?: string;
  guests: Guest[];
  passes?: Api['DoorPass'][];
}

/** Why a ticket does not admit. */
export type Refusal =
  | { why: 'duplicate'; other: Passage }
  /**
   * `ended`: it was cancelled, returned or replaced. `unlisted`: it is older than the phone's ticket list, but not in it. `lost`:
   * its sale was lost when a backup was restored. `cancelled`: the event is. `unchecked`: it is not in the list, and the phone
   * cannot verify its signature.
   */
  | { why: 'ended' | 'unlisted' | 'lost' | 'invalid' | 'cancelled' | 'unchecked' }
  /** A season pass does not admit. Without a reason, it is not in the phone's list. */
  | { why: 'pass'; reason?: Api['DoorPass']['reason'] }
  /** `event` is the name and present date of the ticket's event, if the server has told them. */
  | { why: 'foreign'; eventId?: string; event?: string }
  | { why: 'error'; detail: string };

/** A scan with which this phone has let somebody in or out. */
export interface Scan extends Passage {
  /** Its idempotency key, which is the same in each attempt to send it. */
  key: string;
  eventId: string;
  ticketId: string;
  place: Place;
  /** It was the ticket's first entry, as far as the phone knew. */
  first: boolean;
  /** The scanned text, until the server has the scan. */
  text?: string;
  /** Who was signed in when it was first sent. Without a response, the server may or may not have it. */
  triedAs?: string;
  /** When the server last responded, on the phone's clock. */
  sentAt?: number;
  checkinId?: string;
  /** The server has rejected it, after the person had passed. */
  conflict?: Refusal;
  conflictSeen?: boolean;
  undo?: 'wanted' | 'done';
  /** The phone turned the person away, but the server may have checked the ticket in. It is not shown. */
  stray?: boolean;
}

/** What staff are told about a scan. */
export interface Verdict {
  guest?: Guest;
  refusal?: Refusal;
  /** Set unless it is refused. */
  scan?: Scan;
  reentry?: boolean;
  /** Of an exit: the ticket was not inside. */
  notInside?: boolean;
  /** The phone has decided without the server. */
  offline?: boolean;
}

/** Reports whether the server has yet to hear of a scan, or of its undo. */
export const isPending = (scan: Scan) => (scan.undo ? scan.undo === 'wanted' : !scan.sentAt);

interface ApiTicket extends Omit<Place, 'seat' | 'area' | 'type'> {
  seat_id?: string;
  area_id?: string;
  ticket_type?: string;
}

export const placeOf = ({ seat_id, area_id, section, row, number, ticket_type }: ApiTicket): Place => ({ seat: seat_id, area: area_id, section, row, number, type: ticket_type });
