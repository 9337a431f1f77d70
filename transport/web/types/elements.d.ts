// The types of @usherhq/usher/elements. docs/reference/components.md describes the elements.
import type { TextKey } from './texts.js';
import type { Booking, BookRequest, ClientOptions, EventInfo, Hold, HoldRequest, Place, Ticket, UsherError, WaitlistEntry } from './usher.js';

export type { TextKey };

/** A text with `{values}`, or its plural forms, of which `count` chooses one. */
export type Text = string | ({ other: string } & Partial<Record<Intl.LDMLPluralRule, string>>);

/** Overrides for Usher's own texts, and display names for ticket types and fees. */
export type Texts = Partial<Record<TextKey, Text> & Record<`${'type' | 'fee'}.${string}`, string>>;

/** Options of the elements' client. */
export type Options = Omit<ClientOptions, 'base' | 'token' | 'onTokenEnd' | 'beforeWrite' | 'holderId'>;

/** How a hold is paid. */
export type Payment = BookRequest['payment'];

/** What is stored with a booking besides its payment. The checkout fills in what the event asks for. */
export type OrderDetails = Pick<BookRequest, 'email' | 'buyer_name' | 'names' | 'accepted_terms' | 'order_reference' | 'metadata'>;

/**
 * Collects the payment for a hold. It returns how Usher should book the hold, or nothing if the shop's server has booked it. If it
 * throws, the error's message is shown to the buyer.
 */
export type Pay = (hold: Hold, details: OrderDetails) => Payment | void | Promise<Payment | void>;

/** The `detail` of each event. */
export interface Details {
  /** The event is loaded, or its settings have changed. */
  'usher-event': EventInfo;
  /** The selection has changed. This is the body of the request that would hold it. */
  'usher-select': HoldRequest;
  /** Seats were held, or the hold was extended. */
  'usher-hold': Hold;
  /** The hold was released, or its payment was declined. */
  'usher-release': Hold;
  /** The hold has expired. */
  'usher-expire': Hold;
  /** It is the buyer's turn. */
  'usher-admit': Place;
  /** The seats are booked. */
  'usher-book': Booking;
  /** The buyer's valid tickets are loaded, or have changed. */
  'usher-tickets': Ticket[];
  /** The buyer's entry on the waiting list is loaded, or has changed. */
  'usher-waitlist': WaitlistEntry;
  /** Loading or a request has failed. The elements inform the buyer themselves. */
  'usher-error': UsherError;
}

type UsherEventMap = { [Name in keyof Details]: CustomEvent<Details[Name]> };

/** The properties common to all elements. Elements with the same `server` and `event` share their other settings. */
export interface UsherElement extends HTMLElement {
  /** Such as `https://tickets.example.com` or `/tickets`. Default: the page's own server. */
  server: string;
  /** The `event_id`. */
  event: string;
  /** The buyer's token, or a function that returns a fresh one. */
  token: ClientOptions['token'] | null;
  /** Default: the page's `color-scheme`. `auto` follows the device. */
  theme: 'light' | 'dark' | 'auto' | '';
  texts: Texts | undefined;
  /** Read once, when the elements start loading. */
  options: Options | undefined;
  /** Starts again with a fresh token from the `token` function, as after a login. The same buyer keeps their selection. */
  refreshToken(): Promise<void>;
  /** Holds the selected seats. Null if that failed or nothing is selected. */
  hold(): Promise<Hold | null>;
  /** Releases the held seats. */
  release(): Promise<void>;
  /** Books the held seats. Null if that failed, if the buyer has yet to accept a higher price, or if the payment is still in progress; `usher-book` fires when it succeeds. */
  book(payment: Payment, details?: OrderDetails): Promise<Booking | null>;
}

export interface UsherSeatMap extends UsherElement {
  /** `off` removes the heat map. The map then does not report which seats the buyer looks at either. */
  heat: 'on' | 'off' | '';
  /** `off` hides how many seats and places are free, held and sold. */
  counters: 'on' | 'off' | '';
}

export interface UsherQueue extends UsherElement {}

export interface UsherCheckout extends UsherElement {
  /** Default: `sandbox`. Ignored while `pay` is set. */
  payment: 'sandbox' | 'stripe' | '';
  /** Stripe's publishable key, `pk_…`. */
  stripeKey: string;
  /** The shop's own payment, whose form is in the slot `payment`. */
  pay: Pay | undefined;
  /** `off`: buyers cannot give tickets back here. */
  resale: 'off' | '';
  /** `off`: buyers cannot join the waiting list here. Offers are still shown. */
  waitlist: 'off' | '';
}

export interface UsherTickets extends UsherElement {
  /** `off`: buyers cannot give tickets back here. */
  resale: 'off' | '';
  /** Prints the tickets without the rest of the page. False if there are none, or a QR code is still loading. */
  print(): boolean;
}

export declare const UsherSeatMap: { prototype: UsherSeatMap; new (): UsherSeatMap };
export declare const UsherQueue: { prototype: UsherQueue; new (): UsherQueue };
export declare const UsherCheckout: { prototype: UsherCheckout; new (): UsherCheckout };
export declare const UsherTickets: { prototype: UsherTickets; new (): UsherTickets };

declare global {
  interface HTMLElementTagNameMap {
    'usher-seat-map': UsherSeatMap;
    'usher-queue': UsherQueue;
    'usher-checkout': UsherCheckout;
    'usher-tickets': UsherTickets;
  }
  interface GlobalEventHandlersEventMap extends UsherEventMap {}
}
