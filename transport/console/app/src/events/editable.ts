// An event's settings as forms edit them.
import { decimalsOf } from '../../../../web/static/event/money.js';
import type { Api } from '../api/types';
import { localTimeOf } from '../text/format';
import { entry, isEmpty, isMoney, mapValues, withEntry, type Patch } from './patch';

export type TypeInfo = NonNullable<Api['Event']['ticket_type_info']>[string];

export interface Presale {
  from: string;
  until?: string;
  all_seats?: boolean;
  /** Creates the presale's channel. */
  key?: string;
}

/** Changes the times between which ticket types are on sale. */
export function mapTypeDates(types: Record<string, TypeInfo>, change: (time: string) => string | undefined): Record<string, TypeInfo> {
  return mapValues(types, (info) => ({ ...info, from: info.from && change(info.from), until: info.until && change(info.until) }));
}

/** Times are local, and maps are never absent, so that emptying one patches only the entries that the form has seen. */
export function editable(event: Partial<Api['Event']>) {
  const local = (moment?: string) => moment && localTimeOf(moment, event.timezone);
  const { name, event_date, show_time, space, hold_seconds, orphans, pair_companions, keep_after_decline, cancel_on_dispute, resale, unpublished, guest_checkout, confirm_email, mail_to } = event;
  const { prices = {}, ticket_types = {}, channel_prices = {}, seat_prices = {}, fees = {}, taxes = {}, ticket_rules = {}, reserved_types = {}, ticket_type_info = {}, limits = {}, checkout = {} } = event;
  return {
    name, event_date, show_time, space, hold_seconds, orphans, pair_companions, keep_after_decline, cancel_on_dispute, resale, unpublished, guest_checkout, confirm_email, mail_to,
    prices, ticket_types, channel_prices, seat_prices, fees, taxes, ticket_rules, reserved_types, limits, checkout,
    ticket_type_info: mapTypeDates(ticket_type_info, local),
    presales: mapValues(event.presales, ({ from, until, all_seats }): Presale => ({ from: local(from)!, until: local(until ?? undefined), all_seats: all_seats ?? undefined })),
    onsale_at: local(event.onsale_at), offsale_before_seconds: event.offsale_before_seconds,
    offsale_at: event.offsale_before_seconds === undefined ? local(event.offsale_at) : undefined, // otherwise it is only a result
  };
}

export type Editable = ReturnType<typeof editable>;

/** Turns a patch of `Editable` into one of the API, which reads presales from their channels. It never removes a channel. */
export function eventPatch({ presales, ...rest }: Patch): Patch {
  const channels = mapValues(presales as Record<string, Partial<Presale> | null>, (one) => ({ key: one?.key, presale: one && { ...one, key: undefined } }));
  return isEmpty(channels) ? rest : { ...rest, channels };
}

/** What the fields of a form get. */
export interface Editing {
  value: Editable;
  set: (change: Partial<Editable>) => void;
}

/**
 * Switches guest checkout on, with the settings that suit it. `terms` are the venue's. Who gets mail stays as it is once there are
 * orders, since `everyone` would write to all earlier buyers.
 */
export function forGuests(settings: Editable, terms: string | undefined, hasOrders: boolean): Editable {
  const { checkout, mail_to } = settings;
  return {
    ...settings,
    guest_checkout: true,
    mail_to: mail_to ?? (hasOrders ? undefined : 'everyone'),
    checkout: { ...checkout, email: 'required', name: 'required', terms_url: checkout.terms_url ?? (terms || undefined) },
  };
}

/** Returns the currency of the first money in a value. An event has only one. */
export function currencyIn(value: unknown): string | undefined {
  if (isMoney(value)) return value.currency;
  return typeof value === 'object' && value !== null ? Object.values(value).map(currencyIn).find(Boolean) : undefined;
}

/** Gives all money in a value another currency. The figures stay as people read them: 25.00 EUR becomes 25 JPY. */
export function inCurrency<T>(value: T, currency: string): T {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const inner = mapValues(value as Record<string, unknown>, (part) => inCurrency(part, currency));
  return (isMoney(value) ? { ...inner, currency, amount: Math.round(value.amount * 10 ** (decimalsOf(currency) - decimalsOf(value.currency))) } : inner) as T;
}

/** Removes a ticket type from every setting that names it. A rule that needs only this type goes too. */
export function withoutType(settings: Editable, type: string): Editable {
  const drop = <T>(map: Record<string, T> | undefined) => withEntry(map, type, undefined);
  const dropInside = <T extends { ticket_types?: Record<string, unknown> }>(one: T) => (entry(one.ticket_types, type) ? { ...one, ticket_types: drop(one.ticket_types) } : one);
  const rules = Object.entries(drop(settings.ticket_rules)).filter(([, rule]) => rule.needs?.join('\n') !== type);
  return {
    ...settings,
    ticket_types: drop(settings.ticket_types),
    ticket_type_info: drop(settings.ticket_type_info),
    reserved_types: drop(settings.reserved_types),
    ticket_rules: mapValues(Object.fromEntries(rules), (rule) => ({ ...rule, needs: rule.needs?.filter((other) => other !== type) })),
    channel_prices: mapValues(settings.channel_prices, dropInside),
    seat_prices: mapValues(settings.seat_prices, dropInside),
  };
}

/** Removes the prices of categories that a chart lacks. */
export function onlyCategories(settings: Editable, categories: string[]): Editable {
  const known = (prices: Api['Prices'] = {}) => Object.fromEntries(Object.entries(prices).filter(([name]) => categories.includes(name)));
  return {
    ...settings,
    prices: known(settings.prices),
    ticket_types: mapValues(settings.ticket_types, known),
    channel_prices: mapValues(settings.channel_prices, (own) => ({ prices: known(own.prices), ticket_types: mapValues(own.ticket_types, known) })),
  };
}
