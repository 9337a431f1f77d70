// The dialog that cancels tickets and refunds them. Staff may keep a part of the money, such as the fees.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { warningText } from '../text/server';
import { plural, t } from '../text/t';
import { taxAmounts } from '../text/tax';
import { AmountField, CheckField, Confirm, Loaded, Notice, SelectField, toast } from '../ui';
import { Amounts, less } from './Amounts';
import { RefundRoutes } from './Difference';
import { WhichNight } from './Nights';
import { explainConflict, splitsTable, type ChangeProps, type Order } from './order';
import { TicketChoice } from './TicketChoice';
import { money } from './words';

type Keep = 'nothing' | 'fees' | 'amount' | 'all';

export function RefundDialog({ order, onDone, onClose }: ChangeProps) {
  const { booking, tickets } = order;
  const path = { booking_id: booking.booking_id };
  const [chosen, setChosen] = useState(tickets.map((ticket) => ticket.ticket_id));
  const [withListed, setWithListed] = useState(true);
  const [override, setOverride] = useState<boolean>();
  const [keep, setKeep] = useState<Keep>('nothing');
  const [amount, setAmount] = useState<number>();

  const all = chosen.length === tickets.length;
  const nights = all ? [...order.parts.keys()] : [...new Set(tickets.filter((ticket) => chosen.includes(ticket.ticket_id)).map((ticket) => ticket.event_id))];
  const listed = order.resale.filter((item) => item.status === 'on_sale' && (all || nights.includes(item.event_id ?? ''))).length;
  const allOfNights = nights.length > 0 && tickets.every((ticket) => chosen.includes(ticket.ticket_id) || !nights.includes(ticket.event_id));
  const endsNights = allOfNights && (listed === 0 || withListed);
  const whole = endsNights && all && !order.oneNight;
  const selection = { ...(!whole && (endsNights ? { event_ids: nights } : { ticket_ids: chosen })), override, if_revision: booking.revision };
  const count = chosen.length + (endsNights ? listed : 0);
  const previewOf = (body: Api['CancelRequest'], signal: AbortSignal) => call('POST', '/v1/bookings/{booking_id}/cancel/preview', { path, body, signal }).catch(explainConflict);
  const inFull = useLoad(async (signal) => (endsNights || chosen.length > 0 ? previewOf(selection, signal) : null), [selection]);

  // A second preview has the result of keeping money, once the clerk has stopped typing.
  const currency = booking.ledger?.currency ?? '';
  const most = inFull.value?.cancelled?.total ?? 0;
  const toKeep = { nothing: 0, fees: inFull.value?.fees ?? 0, amount: amount ?? 0, all: most }[keep];
  const body = { ...selection, keep: toKeep > 0 ? { amount: toKeep, currency } : undefined };
  const canPreview = useSettled(toKeep) === toKeep && toKeep > 0 && toKeep <= most;
  const keeping = useLoad(async (signal) => (canPreview ? previewOf(body, signal) : null), [body, canPreview]);
  const preview = inFull.value && toKeep > 0 ? keeping : inFull;

  async function refund(attempt: Attempt) {
    const changed = await call('POST', '/v1/bookings/{booking_id}/cancel', { path, body, ...attempt }).catch(explainConflict);
    toast(whole ? t('The order is cancelled.') : plural('{n} ticket is cancelled.', '{n} tickets are cancelled.', count));
    warnOfRules(changed);
    onDone(changed);
  }
  const inside = tickets.filter((ticket) => ticket.checked_in_at && chosen.includes(ticket.ticket_id)).length;
  return (
    <Confirm title={t('Refund tickets')} confirm={t('Refund')} disabled={!preview.value} onConfirm={refund} onClose={onClose}>
      <WhichNight order={order} />
      {order.parts.size > 1 && !booking.series
        ? <p>{plural('This order is for {n} event.', 'This order is for {n} events, and can only be refunded as a whole.', order.parts.size)}</p>
        : tickets.length > 0 && <TicketChoice order={order} tickets={tickets} value={chosen} onChange={setChosen} />}
      {listed > 0 && allOfNights && <CheckField label={plural('Also the ticket that is listed for resale', 'Also the {n} tickets that are listed for resale', listed)} value={withListed} onChange={setWithListed} />}
      {(splitsTable(inFull.error) || override !== undefined) && <CheckField label={t('Split the table anyway')} value={Boolean(override)} onChange={setOverride} />}
      {Boolean(booking.ledger?.paid) && (
        <div class="fields">
          <SelectField label={t('Keep')} value={keep} onChange={setKeep} options={[['nothing', t('Nothing')], ['fees', t('The fees')], ['amount', t('An amount')], ['all', t('Everything')]]} />
          {keep === 'amount' && <AmountField label={t('Amount to keep')} name="keep" required currency={currency} value={amount} onChange={setAmount} />}
        </div>
      )}
      {inside > 0 && <Notice tone="warn">{plural('{n} of these tickets has already been checked in.', '{n} of these tickets have already been checked in.', inside)}</Notice>}
      <div class="orders-outcome">
        {inFull.value === null && <p class="muted">{t('Choose the tickets to refund.')}</p>}
        {inFull.value && toKeep > most && <Notice tone="bad">{t('At most {amount} can be kept.', { amount: money(most, currency) })}</Notice>}
        <Loaded load={preview}>{(loaded) => loaded && <Consequences order={order} count={count} preview={loaded} />}</Loaded>
      </div>
    </Confirm>
  );
}

function Consequences({ order, count, preview }: { order: Order; count: number; preview: Api['ChangePreview'] }) {
  const { refund, kept, covered, cancelled, tax, currency = '' } = preview;
  const isOnlyTickets = !cancelled?.booking_fees && !kept && !covered;
  return (
    <>
      {cancelled && !isOnlyTickets && (
        <Amounts
          items={[[t('Tickets'), cancelled.tickets], [t('Fees per order'), cancelled.booking_fees], [t('You keep'), less(kept)], [t('Charged back'), less(covered)]]}
          total={[t('Refund'), refund]} currency={currency}
        />
      )}
      <Notice>
        <p>
          <strong>
            {order.booking.ledger ? plural('Cancels {n} ticket and refunds {amount}.', 'Cancels {n} tickets and refunds {amount}.', count, { amount: money(refund, currency) }) : plural('Cancels {n} ticket.', 'Cancels {n} tickets.', count)}
          </strong>
          {[...order.parts.values()].some((part) => part.event.status === 'open') && ` ${t('The seats go back on sale.')}`}
        </p>
        {tax?.rates && <p>{t('The refund includes {taxes}', { taxes: taxAmounts(tax, currency) })}</p>}
        <RefundRoutes preview={preview} />
      </Notice>
    </>
  );
}

/** Tells of the event's rules that a change by staff has broken. */
export function warnOfRules({ warnings = [] }: Pick<Api['Booking'], 'warnings'>): void {
  for (const warning of warnings) toast(t('The order now breaks a rule of the event: {rule}', { rule: warningText(warning) }), 'warn');
}
