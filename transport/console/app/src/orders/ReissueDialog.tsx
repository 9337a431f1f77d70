import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { plural, t } from '../text/t';
import { Confirm, Notice, toast } from '../ui';
import { WhichNight } from './Nights';
import { explainConflict, type ChangeProps, type Order } from './order';
import { TicketChoice } from './TicketChoice';

/** Returns the tickets that are not for a cancelled event. */
export const reissuable = (order: Order) => order.tickets.filter((ticket) => order.parts.get(ticket.event_id)?.event.status !== 'cancelled');

export function ReissueDialog({ order, onDone, onClose }: ChangeProps) {
  const tickets = reissuable(order);
  const [chosen, setChosen] = useState(tickets.map((ticket) => ticket.ticket_id));

  // Only a request without tickets replaces a pass.
  const hasPasses = Boolean(order.booking.package || order.booking.through);
  const wholePass = hasPasses && !order.oneNight && chosen.length === tickets.length;

  // If a colleague has reissued the tickets meanwhile, these ids are no longer valid, and the request fails.
  async function reissue(attempt: Attempt) {
    onDone(await call('POST', '/v1/bookings/{booking_id}/reissue', { path: { booking_id: order.booking.booking_id }, body: { ticket_ids: wholePass ? undefined : chosen }, ...attempt }).catch(explainConflict));
    toast(plural('{n} ticket is reissued. Print it for the buyer.', '{n} tickets are reissued. Print them for the buyer.', chosen.length));
  }
  return (
    <Confirm title={t('Reissue tickets')} confirm={t('Reissue')} disabled={chosen.length === 0} onConfirm={reissue} onClose={onClose}>
      <WhichNight order={order} />
      <TicketChoice order={order} tickets={tickets} value={chosen} onChange={setChosen} />
      <Notice tone="warn">
        {plural('{n} ticket gets a new code, and its old code no longer admits.', '{n} tickets get new codes, and their old codes no longer admit.', chosen.length)} {t('Seats, names and check-ins stay.')}
        {hasPasses && <p>{wholePass ? t('The passes are replaced too.') : t('The pass no longer admits for these tickets. To replace a lost pass, reissue the whole order.')}</p>}
      </Notice>
    </Confirm>
  );
}
