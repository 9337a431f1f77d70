import { useEffect, useRef } from 'preact/hooks';
import { rangeOf } from '../../../../web/static/season/stay.js';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { feeName, ownTypeName, placeName } from '../counter/names';
import { formatDateTime, formatMoney } from '../text/format';
import { t } from '../text/t';
import { Card, Loaded } from '../ui';
import { byPlace, eventIn, grouped, samePlaceIn, type Order } from './order';
import { methodName, sellerName } from './words';

type Item = Api['HistoryItem'];
type Place = Api['HistoryPlace'];

const datesOf = (places: Place[]) => [...new Set(places.map(({ event_id, through }) => [event_id, through].join()))].sort().join();

/** A move that the audit log no longer has can have changed anything. */
function moveTitle({ from = [], to = [] }: Item, { booking, parts }: Order): string {
  if (from.length + to.length === 0) return parts.size > 1 ? t('Dates or places changed') : t('Seats or types changed');
  if (datesOf(from) === datesOf(to)) return t('Seats or types changed');
  return booking.through ? t('Dates or places changed') : t('Exchanged for another date');
}

/** Names places with their types and, if the order has had several, their dates. */
function placesText(order: Order, places: Place[]): string {
  const partOf = (id: string) => order.parts.get(id) ?? order;
  function named(same: Place[]): string {
    const { event, chart } = partOf(same[0].event_id);
    const type = ownTypeName(event, same[0].ticket_type);
    return [same.length > 1 && `${same.length} ×`, placeName(chart, same[0]), type && `(${type})`].filter(Boolean).join(' ');
  }
  return grouped(places, (place) => datesOf([place])).map((together) => {
    const { event_id, through } = together[0];
    const when = through ? rangeOf(partOf(event_id).event, partOf(through).event) : eventIn(order, event_id);
    return [when, grouped(together, (place) => place).map(named).join('; ')].filter(Boolean).join(': ');
  }).join(' · ');
}

/** Returns the lines that say which places an item is about. */
function placeLines(order: Order, { type, places = [], from, to }: Item): (string | undefined)[] {
  if (type === 'tickets_cancelled') return [placesText(order, places)];
  if (type !== 'moved') return [countedPlaces(order, places)];
  if (from && to) return [t('Before: {places}', { places: placesText(order, from) }), t('After: {places}', { places: placesText(order, to) })];
  return [from && t('Removed: {places}', { places: placesText(order, from) }), to && t('Added: {places}', { places: placesText(order, to) })];
}

const countedPlaces = (order: Order, places: Place[]) => byPlace(order, places).map((same) => samePlaceIn(order, same)).join('; ');

function titleOf(item: Item, order: Order): string {
  const { type, door } = item;
  const titles: Record<Item['type'], string> = {
    booked: t('Sold'), imported: t('Imported'), changed: t('Details changed'), moved: moveTitle(item, order), reissued: t('Reissued'),
    tickets_cancelled: t('Tickets cancelled'), cancelled: t('Order cancelled'), returned: t('Surcharge returned'), paid_out: t('Paid out'),
    kept_refunded: t('Refund of kept money'), tender_corrected: t('Payment method corrected'),
    listed: t('Listed for resale'), withdrawn: t('Withdrawn from resale'), resold: t('Resold'), checked_in: door ? t('Checked in at {door}', { door }) : t('Checked in'),
    checked_out: door ? t('Left at {door}', { door }) : t('Left'), scanned_twice: door ? t('Admitted a second time at {door}', { door }) : t('Admitted a second time'),
    disputed: t('Payment disputed'), dispute_won: t('Dispute won'), dispute_lost: t('Dispute lost'), event_cancelled: t('Event cancelled'),
    assigned: t('Room assigned'), unassigned: t('Room taken back'),
  };
  return titles[type] ?? type;
}

function moneyOf({ type, paid, refunded, owed, kept, disputed, method }: Item): string {
  const sums = [
    paid && t('{amount} paid', { amount: formatMoney(paid) }),
    refunded && (type === 'paid_out' ? formatMoney(refunded) : t('{amount} refunded', { amount: formatMoney(refunded) })),
    owed && t('{amount} to pay out', { amount: formatMoney(owed) }),
    kept && t('{amount} kept', { amount: formatMoney(kept) }),
    disputed && formatMoney(disputed),
    (paid || type === 'paid_out' || type === 'tender_corrected') && methodName(method),
  ];
  return sums.filter(Boolean).join(' · ');
}

/** An event's refunds run in the background. One that comes later than this, in milliseconds, was ordered separately. */
const REFUNDS_WITHIN = 3_600_000;

/** Merges the cancellation of an event with that of the order's tickets, which it has caused. One that staff have made has a name, a reason or places. */
function withEventRefunds(items: Item[]): Item[] {
  const candidates = items.filter(({ type, by, reason, places }) => (type === 'cancelled' || type === 'tickets_cancelled') && !by && !reason && !places);
  const effects = new Map<Item, Item>();
  for (const cause of items.filter(({ type }) => type === 'event_cancelled')) {
    const delayOf = (item: Item) => Date.parse(item.at) - Date.parse(cause.at);
    const i = candidates.findIndex((item) => delayOf(item) >= 0 && delayOf(item) <= REFUNDS_WITHIN);
    if (i >= 0) effects.set(cause, candidates.splice(i, 1)[0]);
  }
  const merged = new Set(effects.values());
  return items.filter((item) => !merged.has(item)).map((item) => ({ ...effects.get(item), ...item }));
}

export function History({ order }: { order: Order }) {
  const { booking_id } = order.booking;
  const load = useLoad((signal) => call('GET', '/v1/bookings/{booking_id}/history', { path: { booking_id }, query: { consistency: 'linearizable' }, signal }), [booking_id]);
  // It follows each reload of the order: the audit log can have more to say even if the booking is the same.
  const { reload } = load;
  const shown = useRef(order);
  useEffect(() => {
    if (shown.current !== order) reload();
    shown.current = order;
  }, [order, reload]);
  const waived = (fees?: string[]) => fees && t('Waived fees: {fees}', { fees: fees.map((fee) => feeName(order.event, fee)).join(', ') });
  return (
    <Card title={t('History')}>
      <Loaded load={load}>
        {({ items, ended }) => (
          <>
            <ol class="orders-history">
              {withEventRefunds(items).map((item, i) => (
                <li key={i}>
                  <time class="muted" dateTime={item.at}>{formatDateTime(item.at, order.event.timezone)}</time>
                  <div>
                    <p><strong>{titleOf(item, order)}</strong> {item.by && <span class="muted">{t('by {name}', { name: sellerName(item.by) })}</span>}</p>
                    {[...placeLines(order, item), moneyOf(item), waived(item.waived_fees)].filter(Boolean).map((line) => <p key={line}>{line}</p>)}
                    {item.reason && <p><q>{item.reason}</q></p>}
                  </div>
                </li>
              ))}
            </ol>
            {ended.length > 0 && <p class="muted orders-more">{t('No longer valid: {seats}', { seats: countedPlaces(order, ended) })}</p>}
          </>
        )}
      </Loaded>
    </Card>
  );
}
