import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { hasCode } from '../counter/holding';
import { plural, t } from '../text/t';
import { CheckField, Confirm, Notice, toast } from '../ui';
import { WhichNight } from './Nights';
import { explainConflict, splitsTable, type ChangeProps, type Order } from './order';
import { warnOfRules } from './RefundDialog';
import { TicketChoice } from './TicketChoice';

/** Returns the unused tickets of events that are still on sale. */
export const resellable = (order: Order) => order.tickets.filter((ticket) => !ticket.checked_in_at && order.parts.get(ticket.event_id)?.event.status === 'open');

export function ResaleDialog({ order, onClose }: ChangeProps) {
  const tickets = resellable(order);
  // Of a season, a buyer gives up single dates.
  const [chosen, setChosen] = useState(order.parts.size > 1 ? [] : tickets.map((ticket) => ticket.ticket_id));
  const [override, setOverride] = useState<boolean>();
  const [refusal, setRefusal] = useState<unknown>();
  const closed = hasCode(refusal, 'resale_closed') || tickets.some((ticket) => chosen.includes(ticket.ticket_id) && order.parts.get(ticket.event_id)?.event.resale_closed);
  const exception = closed ? t('Resell anyway, although the event’s setting “Resale” does not allow it now') : splitsTable(refusal) ? t('Split the table anyway') : '';

  async function list(attempt: Attempt) {
    const body = { ticket_ids: chosen, override: exception ? override : undefined };
    const listed = await call('POST', '/v1/bookings/{booking_id}/resale', { path: { booking_id: order.booking.booking_id }, body, ...attempt }).catch((error: unknown) => {
      if (hasCode(error, 'resale_closed') || splitsTable(error)) setRefusal(error);
      return explainConflict(error);
    });
    toast(plural('{n} ticket is listed for resale.', '{n} tickets are listed for resale.', chosen.length));
    warnOfRules(listed);
  }
  return (
    <Confirm title={t('Resell tickets')} confirm={t('List for resale')} disabled={chosen.length === 0} onConfirm={list} onClose={onClose}>
      <WhichNight order={order} />
      <TicketChoice order={order} tickets={tickets} value={chosen} onChange={setChosen} />
      {exception && <CheckField label={exception} value={Boolean(override)} onChange={setOverride} />}
      <Notice>{t('The tickets stop admitting, and their places go on sale. The buyer is refunded for each that somebody else buys. Until then, you can withdraw it.')}</Notice>
    </Confirm>
  );
}
