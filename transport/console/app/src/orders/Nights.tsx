// The dates of an order in a series, which can change one by one.
import type { ComponentChildren } from 'preact';
import { eventName, eventStart, formatMoney } from '../text/format';
import { t } from '../text/t';
import { Badge, Card, Table } from '../ui';
import { namesDiffer, nightOf, placeIn, priceOfAll, type Order } from './order';
import { shortPlaces } from './words';

function NightStatus({ night: { booking, event, tickets } }: { night: Order }) {
  const ended = booking.items?.find((item) => item.event_id === event.event_id)?.status;
  const inside = tickets.filter((ticket) => ticket.checked_in_at).length;
  if (ended === 'exchanged') return <Badge>{t('Exchanged')}</Badge>;
  if (event.status === 'cancelled') return <Badge tone="bad">{t('Event cancelled')}</Badge>;
  if (ended || booking.status === 'cancelled') return <Badge>{t('Cancelled')}</Badge>;
  return inside > 0 ? <Badge tone="info">{inside === tickets.length ? t('Checked in') : t('{n} of {count} checked in', { n: inside, count: tickets.length })}</Badge> : null;
}

/** Names the places of a date that were resold or are for resale, on a line of their own: they are not among its valid tickets. */
function GivenBack({ night, status }: { night: Order; status: 'sold' | 'on_sale' }) {
  const places = night.resale.filter((item) => item.status === status).map((item) => placeIn(night, item));
  if (places.length === 0) return null;
  return <small class="orders-line">{status === 'sold' ? <Badge tone="good">{t('Resold')}</Badge> : <Badge tone="info">{t('For resale')}</Badge>} {places.join(' · ')}</small>;
}

const priceOf = ({ tickets }: Order) => tickets[0]?.price && formatMoney(priceOfAll(tickets)!);

/** One line for each date. `action` returns the button that opens it. A span has its dates in one line above, so its list is closed. */
export function Nights({ order, action }: { order: Order; action: (night: Order) => ComponentChildren }) {
  const nights = [...order.parts.keys()].map((id) => nightOf(order, id));
  const named = namesDiffer(order);
  const places = (night: Order) => <>{shortPlaces(night.tickets)} <NightStatus night={night} /><GivenBack night={night} status="sold" /><GivenBack night={night} status="on_sale" /></>;
  const table = (
    <div class="orders-nights">
      <Table
        label={t('Dates of this order')} rows={nights} rowKey={(night) => night.event.event_id}
        columns={[
          { title: t('Date'), cell: (night) => <><span class="nowrap">{eventStart(night.event)}</span>{named && <small class="orders-line">{eventName(night.event)}</small>}<small class="orders-line orders-phone">{places(night)}</small></> },
          { title: t('Tickets'), minor: true, cell: places },
          { title: t('Price'), end: true, minor: true, cell: priceOf },
          ...(nights.some(action) ? [{ title: t('Action'), end: true, cell: action }] : []),
        ]}
      />
    </div>
  );
  return <Card title={t('Dates')}>{order.booking.through ? <details><summary>{t('Show each date')}</summary>{table}</details> : table}</Card>;
}

/** Says in a dialog that it changes only one date. */
export function WhichNight({ order: { oneNight, event } }: { order: Order }) {
  return oneNight ? <p>{t('Only for {name} on {when}. The other dates stay as they are.', { name: eventName(event), when: eventStart(event) })}</p> : null;
}
