// The types of @usherhq/usher/elements. `.ci/run generate` writes docs/reference/components-api.md from this file.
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

/** The DOM events that the elements dispatch, with the type of their `detail`. */
export interface Details {
  /** The event is loaded, or its settings have changed. */
  'usher-event': EventInfo;
  /** The selection has changed. This is the body of the request that would hold it. A hold clears the selection. */
  'usher-select': HoldRequest;
  /** Seats were held, or the hold was extended, changed, or restored after a reload. */
  'usher-hold': Hold;
  /** The hold was released, or its payment was declined. */
  'usher-release': Hold;
  /** The hold has expired. */
  'usher-expire': Hold;
  /** The buyer is admitted. The place has the `admission_token`. */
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

/**
 * What all four elements have. Elements with the same `server` and `event` share their other settings. Each property is also an
 * attribute, in kebab case, except `texts`, `options` and `pay`. If the server rejects a method's request, the promise still resolves, and
 * `usher-error` reports the reason.
 *
 * @attr login-url - Your login page. Visitors without a valid token get a link to it.
 * @attr lang - `en`, `de`, `fr`, `es` or `ar`, optionally with a region. Default: the page's language.
 * @csspart frame - The box around the element's contents.
 * @csspart title - A heading.
 * @csspart hint - An explanatory text.
 * @csspart notice - An info or warning message.
 * @csspart countdown - The time left.
 * @csspart actions - A row of buttons.
 * @csspart primary - The main button.
 * @csspart quiet - A secondary button.
 * @cssprop --usher-font - The font family.
 * @cssprop --usher-font-size - The font size.
 * @cssprop --usher-radius - The corner radius.
 * @cssprop --usher-shadow - The shadow of floating elements.
 * @cssprop --usher-surface - The background of text.
 * @cssprop --usher-ground - The default of `--usher-map-ground`.
 * @cssprop --usher-ink - The colour of text.
 * @cssprop --usher-muted - The colour of secondary text.
 * @cssprop --usher-line - The colour of lines.
 * @cssprop --usher-accent - The colour of the primary button and the focus ring.
 * @cssprop --usher-accent-ink - The colour of the primary button's text.
 * @cssprop --usher-good - The colour of progress.
 * @cssprop --usher-hurry - The colour of a countdown's last minute.
 * @cssprop --usher-info-ground - The background of info messages.
 * @cssprop --usher-info-ink - The text colour of info messages.
 * @cssprop --usher-warn-ground - The background of warnings.
 * @cssprop --usher-warn-ink - The text colour of warnings.
 * @cssprop --usher-sheet-z - The `z-index` of the bottom sheet. Default: 100.
 * @cssprop --usher-sheet-height - Read-only. It is set on `<html>` to the height of the closed bottom sheet, and is unset without one.
 */
export interface UsherElement extends HTMLElement {
  /** What precedes `/v1` in the server's URLs, such as `https://tickets.example.com` or `/tickets`. Default: the page's origin. */
  server: string;
  /** The `event_id`. Without it, the element is empty. */
  event: string;
  /** The name of a package of the event's series. The elements then sell that package instead of the single event. */
  package: string;
  /** The buyer's token, or a function that returns a fresh one. Once the server has keys, the elements are read-only without it, unless the event has `guest_checkout`. */
  token: ClientOptions['token'] | null;
  /** Default: the page's `color-scheme`. `auto` follows the device. */
  theme: 'light' | 'dark' | 'auto' | '';
  /** Your own texts, by key. */
  texts: Texts | undefined;
  /** Client options such as `check` and `reads`. They are read once, when the elements start loading. */
  options: Options | undefined;
  /** Starts again with a fresh token from the `token` function, as after a login. The same buyer keeps their selection. */
  refreshToken(): Promise<void>;
  /** Holds the selected seats. Null if that failed, if nothing is selected, or if a guest must first confirm an address. */
  hold(): Promise<Hold | null>;
  /** Releases the held seats. */
  release(): Promise<void>;
  /** Books the held seats. Null if that failed, if the buyer has yet to accept a higher price, or if the payment is still in progress; `usher-book` fires when it succeeds. */
  book(payment: Payment, details?: OrderDetails): Promise<Booking | null>;
}

/**
 * `<usher-seat-map>` shows the live seat map, and the same seats as a list for keyboards and screen readers. Its default height is 560px.
 * Free seats have their category's colour. Held seats and the buyer's own switch colour if theirs is too close to a category's.
 *
 * @attr greedy - The wheel and one-finger drags always move the map, never the page. Use it for maps that fill the window.
 * @attr data-state - Read-only: `loading`, `ready` or `failed`.
 * @attr data-live - Read-only: `connecting`, `live`, `reconnecting`, `polling`, `stale` or `closed`.
 * @csspart tools - The toolbar.
 * @csspart legend - The categories with their prices.
 * @csspart filter - The price filter. It compares full prices with fees per ticket, and ignores ticket types.
 * @csspart floors - The switch between floors.
 * @csspart pane - The list of seats. Arrow keys move within a row, Space selects, and Escape closes it.
 * @csspart stage - The area in which the map is drawn.
 * @csspart zoom - The zoom buttons.
 * @csspart heat-box - The controls of the heat map.
 * @csspart banner - A message over the map.
 * @csspart status - The status line.
 * @csspart tip - A seat's tooltip.
 * @csspart view-button - The button that opens the view from a seat.
 * @csspart view - The view from a seat. Its picture is loaded on demand.
 * @cssprop --usher-map-ground - The background of the map.
 * @cssprop --usher-map-ink - The colour of text.
 * @cssprop --usher-map-muted - The colour of secondary text.
 * @cssprop --usher-map-line - The colour of lines.
 * @cssprop --usher-map-focus - The colour of the focus ring.
 * @cssprop --usher-map-mine - The colour of the buyer's own seats.
 * @cssprop --usher-map-selected - The colour of selected seats.
 * @cssprop --usher-map-selected-ink - The colour of the mark on selected seats.
 * @cssprop --usher-map-held - The colour of held seats.
 * @cssprop --usher-map-held-ink - The colour of the mark on held seats.
 * @cssprop --usher-map-booked - The colour of booked seats.
 * @cssprop --usher-map-booked-ink - The colour of the mark on booked seats.
 * @cssprop --usher-map-blocked - The colour of blocked seats.
 * @cssprop --usher-map-blocked-ink - The colour of the mark on blocked seats.
 * @cssprop --usher-map-heat-1 - Step 1 of the heat map's colour scale.
 * @cssprop --usher-map-heat-2 - Step 2 of the heat map's colour scale.
 * @cssprop --usher-map-heat-3 - Step 3 of the heat map's colour scale.
 * @cssprop --usher-map-heat-4 - Step 4 of the heat map's colour scale.
 * @cssprop --usher-map-heat-5 - Step 5 of the heat map's colour scale.
 * @cssprop --usher-map-heat-6 - Step 6 of the heat map's colour scale.
 * @cssprop --usher-map-heat-7 - Step 7 of the heat map's colour scale.
 */
export interface UsherSeatMap extends UsherElement {
  /** `off` removes the heat map. The map then does not report which seats the buyer looks at either. */
  heat: 'on' | 'off' | '';
  /** `off` hides how many seats and places are free, held and sold. The status line then appears only while the connection is lost. */
  counters: 'on' | 'off' | '';
}

/**
 * `<usher-queue>` shows the waiting room: the lobby, the buyer's position, and the time left to buy. It is empty while the event has no waiting
 * room. Used on its own, it does not load the chart. In a standalone room it joins by itself.
 *
 * @attr return-url - Where to send an admitted buyer, if the event's `return_urls` allow it.
 * @attr requests - `on` or `off`: whether buyers can request seats while they wait. Default: on if the page has a checkout. Always off with `return-url`.
 * @attr sheet - `off` turns off the bottom sheet on phones, for both the queue and the checkout.
 * @attr tab-title - `off` keeps the buyer's status out of the tab's title, for both the queue and the checkout.
 * @attr data-queue - Read-only: `none`, `lobby`, `waiting`, `admitted`, `left` or `expired`. Absent without a waiting room.
 * @attr data-sheet - Read-only: `closed`, `open`, or `behind` while the checkout's sheet replaces it. Absent unless it is a bottom sheet.
 * @csspart queue - The whole panel.
 * @csspart position - The buyer's position.
 * @csspart head - The top section.
 * @csspart details - The middle section.
 * @csspart foot - The bottom section.
 * @csspart toggle - The button that opens the bottom sheet.
 */
export interface UsherQueue extends UsherElement {}

/**
 * `<usher-checkout>` shows the selection, the search for the best available seats, the hold, the payment and the booking. At a sold-out
 * event, it offers the waiting list. It also shows the buyer's tickets while the page has no visible `<usher-tickets>`.
 *
 * @attr sheet - `off` turns off the bottom sheet on phones, for both the queue and the checkout.
 * @attr tab-title - `off` keeps the buyer's status out of the tab's title, for both the queue and the checkout.
 * @attr data-phase - Read-only: `choosing`, `holding`, `held`, `paying`, `late` or `booked`.
 * @attr data-sheet - Read-only: `closed` or `open`. Absent unless it is a bottom sheet.
 * @slot payment - Your own payment form, for `pay`.
 * @slot payment-methods - Your choice of payment methods, shown above the payment form.
 * @csspart basket - The whole panel.
 * @csspart chosen - The list of selected seats and places.
 * @csspart total - The total price.
 * @csspart voucher - The field for a voucher code.
 * @csspart finder - The search for the best available seats, and the form of the waiting list.
 * @csspart order - The form for order details.
 * @csspart payment - The payment form.
 * @csspart confirmation - The confirmation of a booking.
 * @csspart ticket - One ticket.
 * @csspart head - The top section.
 * @csspart details - The middle section.
 * @csspart foot - The bottom section.
 * @csspart toggle - The button that opens the bottom sheet.
 */
export interface UsherCheckout extends UsherElement {
  /** Default: `sandbox`. With `none`, only free holds can be booked. Ignored while `pay` is set. */
  payment: 'sandbox' | 'stripe' | 'none' | '';
  /** Stripe's publishable key, `pk_…`. */
  stripeKey: string;
  /** Stripe's methods to offer besides cards, as in the server's `--stripe-method`: `ideal,klarna`. */
  stripeMethods: string;
  /** The page with this checkout to which those methods return. Default: this page, with only `event` and `lang` in its query. */
  stripeReturnUrl: string;
  /** The shop's own payment, whose form is in the slot `payment`. */
  pay: Pay | undefined;
  /** `off` removes the link to give tickets back. Buyers can still take back what they have listed. */
  resale: 'off' | '';
  /** `off`: buyers cannot join the waiting list here. Offers are still shown. */
  waitlist: 'off' | '';
}

/**
 * `<usher-tickets>` shows the buyer's tickets, to print, show at the door or give back. Below a width of about 600px, it shows one at a time.
 * Used on its own, it watches no seats, and loads the chart only if the buyer has tickets.
 *
 * @attr data-state - Read-only: `loading`, `ready`, `none`, `signed-out` or `failed`.
 * @attr data-count - Read-only: the number of valid tickets.
 * @csspart ticket - One ticket.
 */
export interface UsherTickets extends UsherElement {
  /** `off` removes the link to give tickets back. Buyers can still take back what they have listed. */
  resale: 'off' | '';
  /** Prints the tickets without the rest of the page, with QR codes of 52 mm. False if there are none, or a QR code is still loading. */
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
