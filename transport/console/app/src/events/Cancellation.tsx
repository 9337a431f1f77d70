import { useEffect, useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { may } from '../session/caller';
import type { EventTabProps } from '../shell/screens';
import { eventName, eventStart, formatDateTime, formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, CheckField, Confirm, Facts, Loaded, Meter, Notice, toast } from '../ui';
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
      title={first ? t('Cancel the event?') : t('Refund all bookings?')} confirm={first ? t('Cancel event') : t('Refund all bookings')} disabled={!preview.value} onClose={onClose}
      onConfirm={async ({ reason, ...attempt }) => {
        onChange(await call('POST', '/v1/events/{event_id}/cancel', { ...attempt, path, body: { reason, refund } }));
        toast(first ? t('The event is cancelled.') : t('The refunds have begun.'));
      }}
    >
      {first && <p>{t('This permanently ends the sale of {name} on {when}. Buyers can read your reason.', { name: eventName(event), when: eventStart(event) })}</p>}
      <Loaded load={preview}>
        {({ cancellation }) => cancellation!.bookings === 0 ? <Notice>{t('There are no bookings to refund.')}</Notice> : (
          <>
            {first && <CheckField label={t('Cancel and refund all bookings')} value={refund} onChange={setRefund} />}
            {refund ? <Consequences {...cancellation!} /> : <Notice tone="warn">{plural('{n} booking stays as it is. You can refund it later.', '{n} bookings stay as they are. You can refund them later.', cancellation!.bookings)}</Notice>}
          </>
        )}
      </Loaded>
    </Confirm>
  );
}

function Consequences({ bookings, tickets, multi_event_bookings: multi, refunds }: Api['CancellationPreview']) {
  return (
    <Notice tone="warn">
      <div class="events-consequences">
        {refunds.length === 0 && <strong>{t('There is no money to refund.')}</strong>}
        {refunds.map(({ currency, ...sums }) => {
          const money = (amount: number) => formatMoney({ amount, currency });
          return (
            <div key={currency}>
              <strong>{plural('Refunds {n} booking, {amount}', 'Refunds {n} bookings, {amount}', sums.bookings, { amount: money(sums.amount) })}</strong>
              <ul class="events-list">
                {sums.by_provider > 0 && <li>{t('{amount} is refunded by the payment provider.', { amount: money(sums.by_provider) })}</li>}
                {sums.by_staff > 0 && <li>{t('{amount} must be paid out by you: it was paid at the counter or in another system.', { amount: money(sums.by_staff) })}</li>}
              </ul>
            </div>
          );
        })}
        <p>{plural('Cancels {n} booking with {tickets}.', 'Cancels {n} bookings with {tickets}.', bookings, { tickets: plural('{n} ticket', '{n} tickets', tickets) })}</p>
        {multi > 0 && <p>{plural('{n} of them also loses its tickets for other events. The sum includes those.', '{n} of them also lose their tickets for other events. The sum includes those.', multi)}</p>}
      </div>
    </Notice>
  );
}

const PROGRESS_EVERY = 1500;

/** Says why an event was cancelled, and how far its refunds are. */
export function Cancelled(tab: EventTabProps) {
  const { event, onChange } = tab;
  const { refunds } = event;
  const [asking, setAsking] = useState(false);
  const { sold } = placesOf(event);
  const running = Boolean(refunds && (sold > 0 || refunds.done + refunds.failed < refunds.total));
  useEffect(() => {
    const timer = running ? setTimeout(() => onChange(), PROGRESS_EVERY) : undefined;
    return () => clearTimeout(timer);
  }, [running, event]); // eslint-disable-line react-hooks/exhaustive-deps -- onChange is a new function each time
  return (
    <Card title={t('This event is cancelled')}>
      <Facts
        items={[
          [t('When'), event.cancelled_at && formatDateTime(event.cancelled_at, event.timezone)],
          [t('Reason'), event.cancel_reason],
          [t('Refunds'), refunds && refunds.total > 0 && t('{done} of {total} done', refunds)],
        ]}
      />
      {refunds && refunds.total > 0 && <Meter label={t('Refunds')} value={refunds.done} max={refunds.total} />}
      {refunds && <small class="muted">{t('What was paid at the counter or in another system is not sent back by Usher. Each order shows what you owe.')}</small>}
      {refunds && refunds.failed > 0 && (
        <Notice tone="bad">{plural('The payment provider rejects {n} refund. Usher keeps trying; an admin finds the cause in Operations.', 'The payment provider rejects {n} refunds. Usher keeps trying; an admin finds the cause in Operations.', refunds.failed)}</Notice>
      )}
      {!refunds && sold > 0 && (
        <Notice tone="warn" action={may('make') && <Button onClick={() => setAsking(true)}>{t('Refund all bookings…')}</Button>}>{plural('{n} ticket has not been refunded.', '{n} tickets have not been refunded.', sold)}</Notice>
      )}
      {asking && <CancelDialog {...tab} onClose={() => setAsking(false)} />}
    </Card>
  );
}
