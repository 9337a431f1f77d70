import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { channelName, ownTypeName } from '../counter/names';
import { orderPath } from '../shell/paths';
import { formatDateTime, formatMoney } from '../text/format';
import { t } from '../text/t';
import { Facts, LinkButton, Loaded } from '../ui';
import type { House } from './house';
import { kindLabel } from './Legend';
import { seatLabel } from './seats';

/** Says all that is known about one seat. */
export function SeatFacts({ event, house, seat }: { event: Api['Event']; house: House; seat: number }) {
  const { chart } = house;
  const [kind, block] = [house.kindOf(seat), house.blockOf(seat)];
  return (
    <div class="map-seat" data-revision={house.revision.value}>
      <h3>{seatLabel(chart, seat)}</h3>
      <Facts items={[
        [t('State'), kindLabel(kind, house)],
        [t('Category'), chart.categories[chart.category[seat]].label],
        [t('Channel'), block?.channel && channelName(block.channel)],
        [t('Reason'), block?.reason],
        [t('Ends'), block?.until && formatDateTime(block.until, event.timezone)],
      ]} />
      {kind === 'sold' && <Order event={event} seatId={chart.ids[seat]} />}
    </div>
  );
}

function Order({ event, seatId }: { event: Api['Event']; seatId: string }) {
  const { event_id, timezone } = event;
  const load = useLoad((signal) => call('GET', '/v1/bookings', { query: { event_id, seat_id: seatId }, signal }), [event_id, seatId]);
  return (
    <Loaded load={load}>
      {({ items: [booking] }) => {
        if (!booking) return <p class="muted">{t('No order that you may see has this seat.')}</p>;
        const ticket = booking.tickets?.find((one) => one.seat_id === seatId && one.event_id === event_id);
        return (
          <>
            <Facts items={[
              [t('Order'), booking.code],
              [t('Buyer'), booking.buyer_name],
              [t('E-mail'), booking.email],
              [t('On the ticket'), ticket?.name],
              [t('Ticket type'), ticket && ownTypeName(event, ticket.ticket_type)],
              [t('Tickets'), booking.tickets?.length],
              [t('Total'), booking.amount && formatMoney(booking.amount)],
              [t('Bought'), formatDateTime(booking.booked_at, timezone)],
            ]} />
            <LinkButton href={orderPath(booking.booking_id)}>{t('Open order')}</LinkButton>
          </>
        );
      }}
    </Loaded>
  );
}
