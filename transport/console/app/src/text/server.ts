// The server's own texts are written for developers. These functions put those that have no error code into the staff's words.
import type { Api } from '../api/types';
import { t } from './t';

/** The labels of the API's fields, as the forms have them. */
function fieldLabels(): Map<string, string> {
  return new Map(Object.entries({
    event_date: t('Date'), show_time: t('Time'), onsale_at: t('Sale begins'), offsale_at: t('Sale ends'), offsale_before_seconds: t('Sale ends'), hold_seconds: t('Minutes to pay'),
    per_holder: t('Most per buyer'), max_per_claim: t('Most per order'), min_per_claim: t('Fewest per order'), valid_until: t('Last day'),
    max_active: t('Most people inside'), new_per_minute: t('Admissions per minute'), order_reference: t('Order number'), display_name: t('Name'),
    guest_checkout: t('Sell online to guests'), confirm_email: t('Guests must confirm their e-mail address'), mail_to: t('Who gets mail'),
    network_percent: t('Share per network, in percent'),
  }));
}

const TERMS = new Map(Object.entries({ booking: 'order', bookings: 'orders', booked: 'sold', book: 'sell', holder: 'buyer', holders: 'buyers', claim: 'order', claims: 'orders' }));

/** What a person has typed, which the server quotes. */
const QUOTED = /("(?:[^"\\]|\\.)*"|“[^”]*”)/;
/** Advice that only the command line or the API can follow. It reaches from the last punctuation to the end of its sentence. */
const ADVICE = /(?:^|[,;:.] )(?:(?![,;:.] ).)*?(?<!\S)(?:--[a-z]|\?\w+=|\/v1\/).*?(?=\. |\.?$)/g;
const EVENT_ID = /(?:(?:the )?event )?[\w.-]+:\d{4}-\d\d-\d\d(?::\d\d:\d\d)?(?:_\d+)?(?:~[\w.-]*[\w-])?/g;
const GUEST_ID = /(?:(?:the )?holder )?usher-guest-[\w-]+/g;
const PENDING_ID = /(?:(?:the )?holder )?usher-queue-\w+/g;
const OTHER_ID = /:? ?\b(?:[a-z]{2,5}_(?=[a-z]*\d)[0-9a-z]{12,}|counter-[0-9a-f-]{20,})/g;

/** Replaces the API's terms, field names and ids, and leaves out advice about flags. Quoted text stays as it is. */
export function inStaffWords(text: string): string {
  const labels = fieldLabels();
  const quotes: string[] = [];
  return text.split(QUOTED).map((part, i) => (i % 2 ? `"${quotes.push(part) - 1}"` : part)).join('')
    .replace(ADVICE, '').replace(/^\.\s*/, '')
    .replace(EVENT_ID, 'the event')
    .replace(GUEST_ID, 'a guest')
    .replace(PENDING_ID, 'a buyer from the waiting room')
    .replace(OTHER_ID, '')
    .replace(/\b[a-z]+(?:_[a-z]+)+\b/g, (name) => (labels.has(name) ? `“${labels.get(name)}”` : name.replace(/_id(s?)$/, '$1').replaceAll('_', ' ')))
    .replace(/(?<![\w-])[a-z]+(?![\w-])/g, (word) => TERMS.get(word) ?? word)
    .replace(/\b(a) order\b/gi, '$1n order')
    .replaceAll('of A-Z a-z 0-9 . _ -', 'letters, digits, dots or dashes, without spaces')
    .replace(/"(\d+)"/g, (whole, i: string) => quotes[Number(i)] ?? whole);
}

const capitalized = (text: string) => text.replace(/^[a-z](?=[a-z]*(?:[ :]|$))/, (letter) => letter.toUpperCase());

export const asSentence = (text: string) => capitalized(text).replace(/(?<=[\w)"”])$/, '.');

/** Names a field by its path: `limits.per_holder` by its label, and `prices.Stalls.amount` by what the person has named. */
export function fieldName(path: string): string {
  const parts = path.replace(/\[\d+\]/g, '').split('.');
  const label = fieldLabels().get(parts.at(-1)!);
  if (label) return label;
  return parts[1] && /^(prices|vouchers|fees|taxes|ticket_type_info|ticket_types|channel_prices|seat_prices)$/.test(parts[0]) ? parts[1] : capitalized(inStaffWords(parts.at(-1)!) || inStaffWords(parts[0]));
}

/** Returns the warning about a sale to guests without confirmation. */
export const anonymousGuestsText = () => t('Guests need not confirm an e-mail address, so a script with many IP addresses can hold the seats or fill the line. Require confirmation if the event may sell out.');

/** Returns the warning about a presale of all seats whose channel has prices. */
export const presalePricesText = () => t('A presale of all seats sells those of the general sale at the general prices: its channel’s prices are only for the channel’s own seats. For a presale price, add a ticket type that only staff and the channel’s buyers can have.');

/** Returns a warning about a setting. Some of the server's leave their subject to `where`. */
export function warningText({ where, problem }: Api['Warning']): string {
  if (where === 'guest_checkout') return anonymousGuestsText().replace(/\.$/, ''); // callers join warnings with full stops
  if (where.startsWith('channel_prices.') && problem.startsWith('the presale ')) return presalePricesText().replace(/\.$/, '');
  const text = inStaffWords(problem.replace(/^overridden: /, ''));
  if (where === 'waiting_room') return `${t('The waiting room')} ${text}`;
  if (where === 'vouchers' || where === 'blocks') return `${fieldName(where)}: ${text}`;
  const name = /^channels\.(.+)\.presale$/.exec(where)?.[1];
  if (name) return `${t('Presale for {name}', { name })} ${text}`;
  return /^(is|has|cannot) /.test(text) ? `${fieldName(where)} ${text}` : capitalized(text);
}
