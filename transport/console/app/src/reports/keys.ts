// The keys that a sales report can be grouped by, and the names of its rows.
import type { Api, Query } from '../api/types';
import { methodName, sellerName } from '../orders/words';
import { formatDay, formatTime } from '../text/format';
import { t } from '../text/t';
import { EVENT_NAME } from './bars';

export type By = NonNullable<Query<'GET', '/v1/venues/{venue_id}/report'>['by']>;
export type Item = Api['ReportItem'];

export const EVENT_KEYS = ['category', 'section', 'ticket_type', 'channel', 'voucher', 'payment_method', 'seller', 'day', 'tax'] as const;
export const VENUE_KEYS = ['event', ...EVENT_KEYS] as const;

/** Each order may have a voucher of its own, so only the largest are listed. */
export const queryOf = <B extends By>(by: B) => ({ by, top: by === 'voucher' ? 1000 : undefined });

/** The currency of a report in which nothing has a price. */
export const NO_CURRENCY = 'XXX';

/** Returns what buyers have got back. A report's `refunded` includes what is still to be paid out. */
export const paidBack = ({ refunded, owed }: Api['ReportTotal']): Api['Money'] => ({ ...refunded, amount: refunded.amount - owed.amount });

/** Each key's name, and that of the row for what has none. */
export function keyNames(): Record<By, [name: string, none: string]> {
  return {
    event: [t('Event'), ''],
    category: [t('Category'), t('No category')],
    section: [t('Section'), t('No section')],
    ticket_type: [t('Ticket type'), t('Standard')],
    channel: [t('Channel'), t('General sale')],
    voucher: [t('Voucher'), t('No voucher')],
    payment_method: [t('Payment method'), t('Paid elsewhere')],
    seller: [t('Seller'), t('No seller')],
    day: [t('Day'), ''],
    tax: [t('Tax rate'), t('No tax')],
  };
}

/** Splits the name of an event's row, such as "Hamlet, 2030-05-01 19:30". An event without a name is named by its date. */
export function eventOf({ name }: Pick<Item, 'name'>): { title: string; when?: string } {
  const [, title, day, time] = EVENT_NAME.exec(name) ?? [];
  if (!day) return { title: name };
  const when = [formatDay(day), time && formatTime(`${day}T${time}Z`, 'UTC')].filter(Boolean).join(', ');
  return title ? { title, when } : { title: when };
}

export function itemName(by: By, { key, name }: Pick<Item, 'key' | 'name'>): string {
  if (key === '') return name || keyNames()[by][1];
  if (by === 'day') return formatDay(key);
  if (by === 'seller') return sellerName(name);
  return by === 'payment_method' ? methodName(key) : name;
}
