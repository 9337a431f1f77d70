// The types of @usherhq/usher/react. docs/reference/components.md describes the components.
import type { ForwardRefExoticComponent, HTMLAttributes, RefAttributes } from 'react';
import type { Details, UsherCheckout, UsherElement, UsherQueue, UsherSeatMap, UsherTickets } from './elements.js';

/** A handler gets the event's `detail`: `onHold` gets that of `usher-hold`. */
export type Handlers = {
  [Name in keyof Details as Name extends `usher-${infer What}` ? `on${Capitalize<What>}` : never]?: (detail: Details[Name]) => void;
};

export interface UsherProps extends Omit<HTMLAttributes<HTMLElement>, keyof Handlers>, Handlers, Partial<Pick<UsherElement, 'server' | 'package' | 'token' | 'theme' | 'texts' | 'options'>> {
  /** The `event_id`. */
  event: string;
  /** Where a visitor without a valid token can sign in. */
  loginUrl?: string;
}

export interface SeatMapProps extends UsherProps, Partial<Pick<UsherSeatMap, 'heat' | 'counters'>> {
  /** The wheel and one finger always move the map, and never the page. */
  greedy?: boolean;
}

/** Set on the queue or the checkout, for both. */
export interface SheetProps {
  /** `off` keeps the elements in their place in the page on a phone. */
  sheet?: 'off';
  /** `off` leaves the tab's title alone. */
  tabTitle?: 'off';
}

export interface QueueProps extends UsherProps, SheetProps {
  /** Where an admitted buyer is sent, if the event's `return_urls` allow it. */
  returnUrl?: string;
  /** Whether buyers can request seats while they wait. Default: `on` if the page has a checkout. */
  requests?: 'on' | 'off';
}

export interface CheckoutProps extends UsherProps, SheetProps, Partial<Pick<UsherCheckout, 'payment' | 'stripeKey' | 'stripeMethods' | 'stripeReturnUrl' | 'pay' | 'resale' | 'waitlist'>> {}

export interface TicketsProps extends UsherProps, Partial<Pick<UsherTickets, 'resale'>> {}

export declare const SeatMap: ForwardRefExoticComponent<SeatMapProps & RefAttributes<UsherSeatMap>>;
export declare const Queue: ForwardRefExoticComponent<QueueProps & RefAttributes<UsherQueue>>;
export declare const Checkout: ForwardRefExoticComponent<CheckoutProps & RefAttributes<UsherCheckout>>;
export declare const Tickets: ForwardRefExoticComponent<TicketsProps & RefAttributes<UsherTickets>>;
