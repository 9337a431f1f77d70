// Numbers, money and times, as the browser's locale writes them.
import { decimalsOf } from '../../../../web/static/event/money.js';
import type { Api } from '../api/types';
import { t } from './t';

export const formatNumber = (n: number, decimals = 0) => n.toLocaleString(undefined, { minimumFractionDigits: decimals, maximumFractionDigits: decimals });

/** Formats a share from 0 to 1, to the nearest percent. Only the whole is 100%, so that a house with seats left never reads as full. */
export const formatPercent = (share: number) => (share < 1 ? Math.min(share, 0.99) : share).toLocaleString(undefined, { style: 'percent' });

/** Formats money with its currency's code, which is clearer than a symbol where several currencies meet: 171,200.00 EUR. */
export function formatMoney({ amount, currency }: Api['Money']): string {
  const decimals = decimalsOf(currency);
  return `${formatNumber(amount / 10 ** decimals, decimals)} ${currency}`.trim();
}

/** Formats minor units for a text field, without grouping. `parseAmount` reads it back. */
export const amountText = (amount: number, currency: string) => (amount / 10 ** decimalsOf(currency)).toFixed(decimalsOf(currency));

/**
 * Reads an amount as people type it: 25, 25.5, 25,50, 1,200.00 or 1.200,00. It returns minor units, or undefined if the text is no
 * amount or could mean two, as 1,200 can.
 */
export function parseAmount(text: string, currency: string): number | undefined {
  const decimals = decimalsOf(currency);
  const plain = text.normalize('NFKC').replace(/[\s'’]/g, '');
  const match = /^(\d+)(?:[.,](\d*))?$/.exec(plain) ?? /^(\d{1,3}(?:,\d{3})+)(?:\.(\d*))?$/.exec(plain) ?? /^(\d{1,3}(?:\.\d{3})+)(?:,(\d*))?$/.exec(plain);
  if (!match) return undefined;
  const [whole, fraction] = [match[1].replace(/\D/g, ''), match[2] ?? ''];
  if (decimals === 0 && /^[1-9]\d{0,2}[.,]\d{3}$/.test(plain)) return Number(whole + fraction); // 1,200 yen can only be grouped
  if (fraction.length > decimals || /^[1-9]\d{0,2},\d{3}$/.test(plain)) return undefined; // also for dinars, which have three decimals
  const amount = Number(whole + fraction.padEnd(decimals, '0'));
  return Number.isSafeInteger(amount) ? amount : undefined;
}

/** Formats seconds in the largest unit that divides them. */
export function formatDuration(seconds: number): string {
  const [unit, size] = Object.entries({ day: 86_400, hour: 3600, minute: 60 }).find(([, length]) => seconds % length === 0) ?? ['second', 1];
  return (seconds / size).toLocaleString(undefined, { style: 'unit', unit, unitDisplay: 'long' });
}

type Moment = string | number | Date;

// Making a formatter takes far longer than using it, and a table has a time in every row.
const formatters = new Map<string, Intl.DateTimeFormat>();

function formatMoment(moment: Moment, options: Intl.DateTimeFormatOptions): string {
  const key = JSON.stringify(options);
  if (!formatters.has(key)) formatters.set(key, new Intl.DateTimeFormat(undefined, options));
  return formatters.get(key)!.format(new Date(moment));
}

/** These take the event's time zone for times that belong to an event. Without one, they use the browser's. */
export const formatDateTime = (moment: Moment, timeZone?: string) => formatMoment(moment, { dateStyle: 'medium', timeStyle: 'short', timeZone });
export const formatToSecond = (moment: Moment) => formatMoment(moment, { dateStyle: 'medium', timeStyle: 'medium' });
export const formatTime = (moment: Moment, timeZone?: string) => formatMoment(moment, { timeStyle: 'short', timeZone });

/** Formats a day such as 2030-05-01, with its weekday. */
export const formatDay = (day: string) => formatMoment(day, { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric', timeZone: 'UTC' });

/** Returns the value of a `datetime-local` field that shows a moment in a time zone: 2030-05-01T19:30. */
export function localTimeOf(moment: Moment, timeZone?: string): string {
  return new Date(moment).toLocaleString('sv-SE', { timeZone }).slice(0, 16).replace(' ', 'T');
}

/** The console replaces this. The designer's element, which shares this module, knows no venues. */
export const lookUp = { venueName: (id: string) => id };

export const eventName = (event: Pick<Api['Event'], 'name' | 'event_id' | 'stock_id'>) => event.name || event.stock_id || t('Event at {venue}', { venue: lookUp.venueName(event.event_id.split(':')[0]) });

/** Returns when an event begins, in its own time zone. Its space follows, to tell parallel events apart. A stock has no start. */
export function eventStart(event: Pick<Api['Event'], 'event_date' | 'show_time' | 'space' | 'starts_at' | 'timezone'>): string {
  if (!event.event_date) return '';
  const start = event.show_time
    ? formatMoment(event.starts_at!, { weekday: 'short', day: 'numeric', month: 'short', year: 'numeric', hour: 'numeric', minute: '2-digit', timeZone: event.timezone })
    : formatDay(event.event_date);
  return event.space ? `${start} (${event.space})` : start;
}

/** Returns the date and time with which an event was created, for when it cannot be read. It may have been postponed since. */
export function startInId(eventId: string): string {
  const [, day, time, space] = /:(\d{4}-\d\d-\d\d)(?::(\d\d:\d\d))?(?:_\d+)?(?:~(.+))?$/.exec(eventId) ?? [];
  const starts_at = `${day}T${time ?? '00:00'}Z`;
  return !day || Number.isNaN(Date.parse(starts_at)) ? '' : eventStart({ event_date: day, show_time: time, space, starts_at, timezone: 'UTC' });
}
