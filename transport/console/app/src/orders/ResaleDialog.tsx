import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { plural, t } from '../text/t';
import { Confirm, Notice, toast } from '../ui';
import { WhichNight } from './Nights';
import { explainConflict, type ChangeProps, type Order } from './order';
import { TicketChoice } from './TicketChoice';

/** Returns the unused tickets of events that are still on sale. */
export const resellable = (order: Order) => order.tickets.filter((ticket) => !ticket.checked_in_at && order.parts.get(ticket.event_id)?.event.status === 'open');

export function ResaleDialog({ order, onClose }: ChangeProps) {
  const tickets = resellable(order);
  // Of a season, a buyer gives up single dates.
  const [chosen, setChosen] = useState(order.parts.size > 1 ? [] : tickets.map((ticket) => ticket.ticket_id));

  async function list(attempt: Attempt) {
    await call('POST', '/v1/bookings/{booking_id}/resale', { path: { booking_id: order.booking.booking_id }, body: { ticket_ids: chosen }, ...attempt }).catch(explainConflict);
    toast(plural('{n} ticket is listed for resale.', '{n} tickets are listed for resale.', chosen.length));
  }
  return (
    <Confirm title={t('Resell tickets')} confirm={t('List for resale')} disabled={chosen.length === 0} onConfirm={list} onClose={onClose}>
      <WhichNight order={order} />
      <TicketChoice order={order} tickets={tickets} value={chosen} onChange={setChosen} />
      <Notice>{t('The tickets stop admitting, and their places go on sale. The buyer is refunded for each that somebody else buys. Until then, you can withdraw it.')}</Notice>
    </Confirm>
  );
}
