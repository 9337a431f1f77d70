// The types of @usherhq/usher/elements. docs/reference/components.md describes the elements.
import type { TextKey } from './texts.js';
import type { Booking, BookRequest, ClientOptions, EventInfo, Hold, HoldRequest, Place, UsherError } from './usher.js';

export type { TextKey };

/** A text with `{values}`, or its plural forms, of which `count` chooses one. */
export type Text = string | ({ other: string } & Partial<Record<Intl.LDMLPluralRule, string>>);

/** Texts in place of Usher's own, and what buyers read in place of the names of ticket types and fees. */
export type Texts = Partial<Record<TextKey, Text> & Record<`${'type' | 'fee'}.${string}`, string>>;

/** Options of the elements' client. */
export type Options = Omit<ClientOptions, 'base' | 'token' | 'onTokenEnd' | 'holderId'>;

/** How a hold is paid. */
export type Payment = BookRequest['payment'];

/**
 * Takes the money for a hold. It returns how Usher is to book the hold, or nothing if the shop's server has booked it. The buyer reads the
 * message of an error that it throws.
 */
export type Pay = (hold: Hold) => Payment | void | Promise<Payment | void>;

/** The `detail` of each event. */
export interface Details {
  /** The event is loaded, or its settings have changed. */
  'usher-event': EventInfo;
  /** The choice has changed. This is the body of the request that would hold it. */
  'usher-select': HoldRequest;
  /** Seats are held, or held for longer. */
  'usher-hold': Hold;
  /** The hold was given up, or its payment was declined. */
  'usher-release': Hold;
  /** The hold's time has run out. */
  'usher-expire': Hold;
  /** It is the buyer's turn. */
  'usher-admit': Place;
  /** The seats are booked. */
  'usher-book': Booking;
  /** Loading or a request has failed. The buyer is told by the elements. */
  'usher-error': UsherError;
}

type UsherEventMap = { [Name in keyof Details]: CustomEvent<Details[Name]> };

/** What all three elements have. Elements with the same `server` and `event` share their other settings. */
export interface UsherElement extends HTMLElement {
  /** Such as `https://tickets.example.com`. Default: the page's own server. */
  server: string;
  /** The `event_id`. */
  event: string;
  /** The buyer's token, or a function that returns a fresh one. */
  token: ClientOptions['token'] | null;
  /** Default: the page's `color-scheme`. `auto` follows the device. */
  theme: 'light' | 'dark' | 'auto' | '';
  texts: Texts | undefined;
  /** Is read once, when the elements begin to load. */
  options: Options | undefined;
  /** Holds what is chosen. Null if that failed, or nothing is chosen. */
  hold(): Promise<Hold | null>;
  /** Gives the held seats back. */
  release(): Promise<void>;
  /** Books the held seats. Null if that failed, or the payment goes on: `usher-book` tells when it has succeeded. */
  book(payment: Payment): Promise<Booking | null>;
}

export interface UsherSeatMap extends UsherElement {}

export interface UsherQueue extends UsherElement {}

export interface UsherCheckout extends UsherElement {
  /** Default: `sandbox`. It does not count while there is `pay`. */
  payment: 'sandbox' | 'stripe' | '';
  /** Stripe's publishable key, `pk_…`. */
  stripeKey: string;
  /** The shop's own payment, whose form is in the slot `payment`. */
  pay: Pay | undefined;
}

export declare const UsherSeatMap: { prototype: UsherSeatMap; new (): UsherSeatMap };
export declare const UsherQueue: { prototype: UsherQueue; new (): UsherQueue };
export declare const UsherCheckout: { prototype: UsherCheckout; new (): UsherCheckout };

declare global {
  interface HTMLElementTagNameMap {
    'usher-seat-map': UsherSeatMap;
    'usher-queue': UsherQueue;
    'usher-checkout': UsherCheckout;
  }
  interface GlobalEventHandlersEventMap extends UsherEventMap {}
}
