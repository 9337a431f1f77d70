// The parts of the order page that show what the booking has.
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { placeName, typeName } from '../counter/names';
import { may } from '../session/caller';
import { formatDateTime, formatMoney } from '../text/format';
import { t } from '../text/t';
import { ActionButton, Badge, Card, Details, Facts, Table, toast } from '../ui';
import { Amounts, less } from './Amounts';
import { eventIn, placeIn, type Order } from './order';
import { isGuest, isOfStock, methodName, reasonText, sellerName } from './words';

export function Tickets({ order }: { order: Order }) {
  const partOf = (ticket: Api['Ticket']) => order.parts.get(ticket.event_id) ?? order;
  const eventOf = (ticket: Api['Ticket']) => partOf(ticket).event;
  const { tickets } = order;
  return (
    <Card title={t('Tickets')}>
      <Table
        label={t('Valid tickets')} rows={tickets} rowKey={(ticket) => ticket.ticket_id} empty={<p class="muted">{t('This order has no valid tickets.')}</p>}
        columns={[
          { title: t('Seat'), cell: (ticket) => <span class="orders-text">{placeName(partOf(ticket).chart, ticket)}<small class="orders-line">{[eventIn(order, ticket.event_id), ticket.name].filter(Boolean).join(' · ')}</small></span> },
          { title: t('Type'), minor: order.parts.size > 1, cell: (ticket) => typeName(eventOf(ticket), ticket.ticket_type) },
          { title: t('Door'), cell: (ticket) => (ticket.checked_in_at ? <><Badge tone="info">{t('Checked in')}</Badge><small class="orders-line">{formatDateTime(ticket.checked_in_at, eventOf(ticket).timezone)}</small></> : <span class="muted">{t('Not used')}</span>) },
          { title: t('Price'), end: true, minor: true, cell: (ticket) => ticket.price && formatMoney(ticket.price) },
        ]}
      />
    </Card>
  );
}

/** The metadata that the console writes itself. */
export const detailName = (key: string) => (key === 'note' ? t('Note') : key === 'exchanged_from' ? t('Exchanged from') : key);

export function Buyer({ order: { booking, event } }: { order: Order }) {
  const { buyer_name, email, order_reference, metadata = {}, terms_accepted_at } = booking;
  return (
    <>
      {!buyer_name && !email && <p class="muted">{t('No name or e-mail address is stored.')}</p>}
      <Facts
        items={[
          [t('Name'), buyer_name], [t('E-mail'), email], [t('Bought as'), isGuest(booking.holder_id) && t('Guest')], [t('Order number'), order_reference],
          [t('Terms accepted'), terms_accepted_at && formatDateTime(terms_accepted_at, event.timezone)],
        ]}
      />
      {Object.keys(metadata).length > 0 && <div class="orders-more"><Facts items={Object.entries(metadata).map(([key, value]) => [detailName(key), String(value)])} /></div>}
    </>
  );
}

export function Payment({ order: { booking, event } }: { order: Order }) {
  const { ledger } = booking;
  const states = {
    authorized: t('Being collected'), captured: t('Collected'), refunding: ledger?.refunds?.refused ? t('Refund refused') : t('Refund in progress'), refunded: t('Refunded'), uncollected: t('Could not be collected'),
    elsewhere: '', disputed: t('Disputed'), charged_back: t('Charged back'),
  };
  const reference = !booking.payment_id.startsWith('hold_') && booking.payment_id; // a counter payment without a receipt number has the hold's id
  return (
    <Card title={t('Payment')}>
      <Facts
        items={[
          [t('Ordered'), formatDateTime(booking.booked_at, event.timezone)], [t('Sold by'), sellerName(booking.seller)], [t('Method'), methodName(booking.imported ? 'imported' : booking.payment_method)],
          [t('Status'), ledger?.owed ? t('To pay out') : booking.payment_status && states[booking.payment_status]],
          [t('Voucher'), ledger?.entries.find((e) => e.voucher)?.voucher], [t('Receipt number'), booking.payment_method === 'card' && reference],
        ]}
      />
      {ledger && (
        <Amounts
          items={[
            [t('Paid'), ledger.paid], [t('Refunded'), less(ledger.refunds?.succeeded)], [t('Being refunded'), less(ledger.refunds?.pending)],
            [t('Refund refused'), less(ledger.refunds?.refused)], [t('Still to pay out'), less(ledger.owed)], [t('Charged back'), less(ledger.charged_back)],
          ]}
          total={[t('Total'), ledger.net]} currency={ledger.currency}
        />
      )}
      <Details items={[[t('Order id'), booking.booking_id], [t('Customer id'), booking.holder_id], [t('Payment id'), reference]]} />
    </Card>
  );
}

/** Leads from the tickets' prices to the order's total, if it has more than those. */
export function Balance({ order: { booking } }: { order: Order }) {
  const { balance, net, charged_back, currency = '' } = booking.ledger ?? {};
  if (!balance || !(balance.fees || balance.for_resale || balance.kept || balance.other)) return null;
  const other = charged_back ? t('Charged back') : booking.imported ? t('Difference from the import') : t('Not collected');
  return (
    <Card title={t('What the total is for')}>
      <Amounts
        items={[
          [isOfStock(booking) ? t('Items') : t('Tickets'), balance.tickets], [t('Fees per order'), balance.fees], [t('Refunded if resold'), balance.for_resale],
          [t('Kept'), balance.kept], [other, balance.other],
        ]}
        total={[t('Total'), net]} currency={currency}
      />
    </Card>
  );
}

export function Disputes({ order: { booking, event } }: { order: Order }) {
  if (!booking.disputes) return null;
  const states = { open: <Badge tone="bad">{t('Open')}</Badge>, won: <Badge tone="good">{t('Won')}</Badge>, lost: <Badge tone="bad">{t('Lost')}</Badge> };
  const time = (at?: string) => at && formatDateTime(at, event.timezone);
  return (
    <Card title={t('Disputes')}>
      {booking.disputes.map((d) => (
        <Facts
          key={`${d.payment_id} ${d.dispute_id}`}
          items={[[t('Status'), states[d.status]], [t('Amount'), formatMoney(d.amount)], [t('Reason'), reasonText(d.reason)], [t('Opened'), time(d.opened_at)], [t('Respond by'), d.status === 'open' && time(d.respond_by)], [t('Closed'), time(d.closed_at)]]}
        />
      ))}
    </Card>
  );
}

export function Resale({ order, onChange }: { order: Order; onChange: () => void }) {
  if (order.resale.length === 0) return null;
  async function withdraw({ event_id, seat_id, area_id }: Api['ResaleItem'], attempt: Attempt) {
    const query = { seat_id, area_id, event_id: order.parts.size > 1 ? event_id : undefined };
    await call('DELETE', '/v1/bookings/{booking_id}/resale', { path: { booking_id: order.booking.booking_id }, query, ...attempt });
    toast(t('The ticket is valid again.'));
    onChange();
  }
  const withdrawal = (item: Api['ResaleItem']) => item.status === 'on_sale' && may('run') && (
    <ActionButton kind="quiet" aria-label={t('Withdraw {seat}', { seat: placeIn(order, item) })} action={(attempt) => withdraw(item, attempt)}>{t('Withdraw')}</ActionButton>
  );
  const states = { on_sale: <Badge tone="info">{t('On sale')}</Badge>, sold: <Badge tone="good">{t('Resold')}</Badge>, taken_back: <Badge>{t('Withdrawn')}</Badge>, cancelled: <Badge>{t('Cancelled')}</Badge> };
  return (
    <Card title={t('Resale')}>
      <Table
        label={t('Tickets for resale')} rows={order.resale} rowKey={(_, i) => i}
        columns={[
          { title: t('Seat'), cell: (item) => placeIn(order, item) },
          { title: t('Listed'), minor: true, cell: (item) => formatDateTime(item.given_at, order.event.timezone) },
          { title: t('Status'), cell: (item) => <span class="row orders-badges">{states[item.status]}{withdrawal(item)}</span> },
          { title: t('Refund'), end: true, minor: true, cell: (item) => item.amount && formatMoney(item.amount) },
        ]}
      />
    </Card>
  );
}
