// What the screens call a booking's parts and states.
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { tenderName } from '../counter/payment';
import { formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { Badge } from '../ui';

export const money = (amount: number, currency = '') => formatMoney({ amount, currency });

export const eventIdsOf = (booking: Api['Booking']) => booking.items?.map((item) => item.event_id) ?? [booking.event_id];

/** Returns the events of a booking that were neither cancelled nor exchanged for others. */
export const validEventIds = (booking: Api['Booking']) => booking.items?.filter((item) => !item.status).map((item) => item.event_id) ?? [booking.event_id];

export const buyerOf = (booking: Api['Booking']) => booking.buyer_name || Object.values(booking.names ?? {})[0] || '';

export const isGuest = (holderId = '') => holderId.startsWith('usher-guest-');

/** The server records what guests do under the name "guests". */
export const sellerName = (name = '') => (name === 'guests' ? t('Guest checkout') : name);

export function methodName(method = ''): string {
  const names: Record<string, string> = { external: t('Collected by the shop'), imported: t('Paid in another system'), sandbox: t('Test payment'), stripe: t('Stripe') };
  return Object.hasOwn(names, method) ? names[method] : tenderName(method);
}

/** A provider's reason is a code such as product_not_received, and one that staff have recorded is text. */
export const reasonText = (reason = '') => (/^[a-z_]+$/.test(reason) ? reason.replaceAll('_', ' ') : reason);

const MOST_ROWS = 2;

const seatsText = (numbers: string[]) => plural('seat {numbers}', 'seats {numbers}', numbers.length, { numbers: numbers.sort((a, b) => a.localeCompare(b, undefined, { numeric: true })).join(', ') });

/** Returns "Stalls, row A, seats 3, 4 · 2 standing", short enough for a list. */
export function shortPlaces(tickets: Api['Ticket'][]): string {
  const rows = new Map<string, string[]>();
  const seated = tickets.filter((ticket) => ticket.seat_id);
  for (const { section, row, number, seat_id } of seated) {
    const name = [section, row && t('row {name}', { name: row })].filter(Boolean).join(', ');
    rows.set(name, [...new Set([...(rows.get(name) ?? []), number || seat_id!])]);
  }
  const seats = rows.size > MOST_ROWS || seated.length > 6 ? [plural('{n} seat', '{n} seats', seated.length)] : [...rows].map(([row, numbers]) => [row, seatsText(numbers)].filter(Boolean).join(', '));
  const standing = tickets.length - seated.length;
  return [...seats, ...(standing > 0 ? [t('{n} standing', { n: standing })] : [])].join(' · ');
}

/** Returns the tickets that count as a booking's guests. Those of a span have one on each event, so only the last with a check-in counts. */
function ticketsAtDoor({ through, tickets = [] }: Api['Booking']): Api['Ticket'][] {
  const last = tickets.filter((ticket) => ticket.checked_in_at).map((ticket) => ticket.event_id).sort().at(-1);
  return through ? tickets.filter((ticket) => ticket.event_id === last) : tickets;
}

/**
 * Reports whether an order lacks a night or a place that it has had. Only a move brings a place back, and then only the history
 * knows what is still missing. That is a costly read, so the other orders of a list do without it.
 */
function usePartlyCancelled(booking: Api['Booking']): boolean {
  const { booking_id, status, series, items = [], tickets = [], ledger } = booking;
  const reasons = ledger?.entries.map(({ reason }) => reason) ?? [];
  const lacksNight = items.some((item) => item.status === 'cancelled');
  const lastLoss = Math.max(reasons.lastIndexOf('cancellation'), reasons.lastIndexOf('resale'));
  const mayBeBack = status === 'booked' && Boolean(series) && !lacksNight && lastLoss >= 0 && reasons.includes('move', lastLoss);
  const history = useLoad(async (signal) => {
    return mayBeBack ? call('GET', '/v1/bookings/{booking_id}/history', { path: { booking_id }, query: { consistency: 'linearizable' }, signal }) : undefined;
  }, [mayBeBack && [booking_id, reasons.length, tickets.length]]);
  if (!mayBeBack) return lacksNight || lastLoss >= 0;
  const valid = validEventIds(booking); // `ended` also has the nights that were exchanged
  return history.value?.ended.some((place) => valid.includes(place.event_id)) ?? false;
}

export function OrderStatus({ booking }: { booking: Api['Booking'] }) {
  const { status, payment_status: payment, ledger } = booking;
  const tickets = ticketsAtDoor(booking);
  const inside = tickets.filter((ticket) => ticket.checked_in_at).length;
  const refused = Boolean(ledger?.refunds?.refused);
  const partly = usePartlyCancelled(booking);
  return (
    <span class="row orders-badges">
      {status === 'cancelled' ? <Badge>{t('Cancelled')}</Badge> : <Badge tone="good">{partly ? t('Partly cancelled') : ledger?.paid ? t('Paid') : t('Confirmed')}</Badge>}
      {payment === 'disputed' && <Badge tone="bad">{t('Disputed')}</Badge>}
      {payment === 'charged_back' && <Badge tone="bad">{t('Charged back')}</Badge>}
      {payment === 'uncollected' && <Badge tone="bad">{t('Payment failed')}</Badge>}
      {refused && <Badge tone="bad">{t('Refund refused')}</Badge>}
      {ledger?.owed ? <Badge tone="warn">{t('To pay out')}</Badge> : payment === 'refunding' && !refused && <Badge tone="info">{t('Refund in progress')}</Badge>}
      {Boolean(ledger?.for_resale) && <Badge tone="info">{t('For resale')}</Badge>}
      {inside > 0 && <Badge tone="info">{inside === tickets.length ? t('Checked in') : t('{n} of {count} checked in', { n: inside, count: tickets.length })}</Badge>}
    </span>
  );
}

/** Reports whether an order is of a stock. An event's id has a date after its first colon. */
export const isOfStock = (booking: Api['Booking']) => !/^[^:]*:\d/.test(booking.event_id);

/** Lists what an order of a stock has in place of tickets. */
export const itemsText = ({ areas = [] }: Api['Booking']) => areas.map(({ area_id, quantity }) => `${quantity} × ${area_id}`).join(', ');
