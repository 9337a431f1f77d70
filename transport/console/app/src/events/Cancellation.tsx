import { useEffect, useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { WhoIsTold } from '../mail/WhoIsTold';
import { may } from '../session/caller';
import { owedOrdersPath } from '../shell/paths';
import type { EventTabProps } from '../shell/screens';
import { eventName, eventStart, formatDateTime, formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, CheckField, Confirm, Facts, LinkButton, Loaded, Meter, Notice, toast } from '../ui';
import { placesOf } from './counts';

/** Cancels an event, or refunds the bookings of one that was cancelled without that. */
export function CancelDialog({ event, onChange, onClose }: EventTabProps & { onClose: () => void }) {
  const [refund, setRefund] = useState(true);
  const path = { event_id: event.event_id };
  const first = event.status !== 'cancelled';
  // The sale goes on while the person reads.
  const preview = useLoad((signal) => call('POST', '/v1/events/{event_id}/cancel', { path, body: { reason: 'preview', dry_run: true }, signal }), [path], { every: 10_000 });
  return (
    <Confirm
      title={first ? t('Cancel the event?') : t('Refund all orders?')} confirm={first ? t('Cancel event') : t('Refund all orders')} disabled={!preview.value} onClose={onClose}
      onConfirm={async ({ reason, ...attempt }) => {
        onChange(await call('POST', '/v1/events/{event_id}/cancel', { ...attempt, path, body: { reason, refund } }));
        toast(first ? t('The event is cancelled.') : t('The refunds have begun.'));
      }}
    >
      {first && <p>{t('This permanently ends the sale of {name} on {when}. Buyers can read your reason.', { name: eventName(event), when: eventStart(event) })}</p>}
      {first && event.series && <p>{t('The other dates of the series are not cancelled.')}</p>}
      <Loaded load={preview}>
        {({ cancellation }) => cancellation!.bookings === 0 ? <Notice>{t('There are no orders to refund.')}</Notice> : (
          <>
            {first && <CheckField label={t('Cancel and refund all orders')} value={refund} onChange={setRefund} />}
            {refund ? <Consequences {...cancellation!} /> : <Notice tone="warn">{plural('{n} order stays as it is. You can refund it later.', '{n} orders stay as they are. You can refund them later.', cancellation!.bookings)}</Notice>}
            {first && <WhoIsTold event={event} />}
          </>
        )}
      </Loaded>
    </Confirm>
  );
}

function Consequences({ bookings, tickets, multi_event_bookings: multi, series_bookings: partly = 0, refunds }: Api['CancellationPreview']) {
  return (
    <Notice tone="warn">
      <div class="events-consequences">
        {refunds.length === 0 && <strong>{t('There is no money to refund.')}</strong>}
        {refunds.map(({ currency, ...sums }) => {
          const money = (amount: number) => formatMoney({ amount, currency });
          return (
            <div key={currency}>
              <strong>{plural('Refunds {n} order, {amount}', 'Refunds {n} orders, {amount}', sums.bookings, { amount: money(sums.amount) })}</strong>
              <ul class="events-list">
                {sums.by_provider > 0 && <li>{t('{amount} is refunded by the payment provider.', { amount: money(sums.by_provider) })}</li>}
                {sums.by_staff > 0 && <li>{t('{amount} must be paid out by you: it was paid at the counter or in another system.', { amount: money(sums.by_staff) })}</li>}
              </ul>
            </div>
          );
        })}
        <p>{plural('Cancels {tickets} in {n} order.', 'Cancels {tickets} in {n} orders.', bookings, { tickets: plural('{n} ticket', '{n} tickets', tickets) })}</p>
        {partly > 0 && <p>{plural('{n} of these orders keeps its other dates, and is refunded only this date’s share.', '{n} of these orders keep their other dates, and are refunded only this date’s share.', partly)}</p>}
        {multi > 0 && <p>{plural('{n} of these orders also loses its tickets for other events. The sum includes those.', '{n} of these orders also lose their tickets for other events. The sum includes those.', multi)}</p>}
      </div>
    </Notice>
  );
}

const PROGRESS_EVERY = 1500;
const PAYOUTS_EVERY = 15_000;

/** Says why an event was cancelled, and how far its refunds are. */
export function Cancelled(tab: EventTabProps) {
  const { event, onChange } = tab;
  const { refunds } = event;
  const [asking, setAsking] = useState(false);
  const { sold } = placesOf(event);
  const running = Boolean(refunds && (sold > 0 || refunds.done + refunds.failed < refunds.total));
  const done = (refunds?.done ?? 0) - (refunds?.with_shop ?? 0);
  const total = (refunds?.total ?? 0) + (refunds?.owed ?? 0);
  useEffect(() => {
    const timer = running || done < total ? setTimeout(() => onChange(), running ? PROGRESS_EVERY : PAYOUTS_EVERY) : undefined;
    return () => clearTimeout(timer);
  }, [running, event]); // eslint-disable-line react-hooks/exhaustive-deps -- onChange is a new function each time
  return (
    <Card title={t('This event is cancelled')}>
      <Facts
        items={[
          [t('When'), event.cancelled_at && formatDateTime(event.cancelled_at, event.timezone)],
          [t('Reason'), event.cancel_reason],
          [t('Refunds'), refunds && total > 0 && t('{done} of {total} done', { done, total })],
        ]}
      />
      {refunds && total > 0 && <Meter label={t('Refunds')} value={done} max={total} />}
      <Debt event={event} />
      {refunds && refunds.failed > 0 && (
        <Notice tone="bad">{plural('The payment provider rejects {n} refund. Usher keeps trying; an admin finds the cause in Operations.', 'The payment provider rejects {n} refunds. Usher keeps trying; an admin finds the cause in Operations.', refunds.failed)}</Notice>
      )}
      {!refunds && sold > 0 && (
        <Notice tone="warn" action={may('make') && <Button onClick={() => setAsking(true)}>{t('Refund all orders…')}</Button>}>{plural('{n} ticket has not been refunded.', '{n} tickets have not been refunded.', sold)}</Notice>
      )}
      {asking && <CancelDialog {...tab} onClose={() => setAsking(false)} />}
    </Card>
  );
}

/** What staff have yet to pay out for an event, also from before its cancellation. */
function Debt({ event: { event_id, refunds } }: Pick<EventTabProps, 'event'>) {
  const { value: report } = useLoad((signal) => call('GET', '/v1/events/{event_id}/report', { path: { event_id }, signal }), [event_id, refunds?.owed, refunds?.with_shop]);
  const owed = (report ? [report, ...report.other_currencies ?? []] : []).map(({ total }) => total.owed).filter(({ amount }) => amount > 0);
  if (owed.length === 0) return null;
  return (
    <Notice tone="warn" action={<div class="nowrap"><LinkButton href={owedOrdersPath(event_id)}>{t('Show orders')}</LinkButton></div>}>
      <strong>{t('{amount} still to pay out.', { amount: owed.map((sum) => formatMoney(sum)).join(' + ') })}</strong> {t('Usher cannot send back what was paid at the counter or in another system.')}
    </Notice>
  );
}
