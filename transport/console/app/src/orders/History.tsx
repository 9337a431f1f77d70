import { useEffect, useRef } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { feeName } from '../counter/names';
import { formatDateTime, formatMoney } from '../text/format';
import { t } from '../text/t';
import { Card, Loaded } from '../ui';
import { byPlace, samePlaceIn, type Order } from './order';
import { methodName, sellerName } from './words';

type Item = Api['HistoryItem'];

function titleOf({ type, door, at }: Item, { ledger, through }: Api['Booking']): string {
  if (type === 'moved' && through) return t('Dates or places changed');
  if (type === 'moved' && ledger?.entries.some((entry) => entry.type === 'transfer_in' && entry.at === at)) return t('Exchanged for another date');
  const titles: Record<Item['type'], string> = {
    booked: t('Sold'), imported: t('Imported'), changed: t('Details changed'), moved: t('Seats or types changed'), reissued: t('Reissued'),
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
  const places = (all: Api['HistoryPlace'][] = []) => byPlace(order, all).map((same) => samePlaceIn(order, same)).join('; ');
  const waived = (fees?: string[]) => fees && t('Waived fees: {fees}', { fees: fees.map((fee) => feeName(order.event, fee)).join(', ') });
  return (
    <Card title={t('History')}>
      <Loaded load={load}>
        {({ items, ended }) => (
          <>
            <ol class="orders-history">
              {items.map((item, i) => (
                <li key={i}>
                  <time class="muted" dateTime={item.at}>{formatDateTime(item.at, order.event.timezone)}</time>
                  <div>
                    <p><strong>{titleOf(item, order.booking)}</strong> {item.by && <span class="muted">{t('by {name}', { name: sellerName(item.by) })}</span>}</p>
                    {[moneyOf(item), waived(item.waived_fees), places(item.places)].filter(Boolean).map((line) => <p key={line}>{line}</p>)}
                    {item.reason && <p><q>{item.reason}</q></p>}
                  </div>
                </li>
              ))}
            </ol>
            {ended.length > 0 && <p class="muted orders-more">{t('No longer valid: {seats}', { seats: places(ended) })}</p>}
          </>
        )}
      </Loaded>
    </Card>
  );
}
