// The dialog that extends, shortens or shifts a span, and settles the difference.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import { useLoad } from '../api/load';
import { hasCode } from '../counter/holding';
import { paymentOf, tillName } from '../counter/payment';
import { nightLabel, useNights, type Night } from '../series/nights';
import { startInId } from '../text/format';
import { t } from '../text/t';
import { Dialog, Form, Loaded, SelectField, toast } from '../ui';
import { Difference } from './Difference';
import { useTender } from './MoveDialog';
import { explainConflict, type ChangeProps } from './order';
import { warnOfRules } from './RefundDialog';
import { validEventIds } from './words';

/** A span has at most so many events. */
const LONGEST = 64;

/** Rethrows an error with the dates that are in the way. */
function explainTaken(error: unknown): never {
  if (!hasCode(error, 'seats_unavailable')) throw error;
  const ids = error.event_ids ?? (error.event_id ? [error.event_id] : []);
  throw new UsherError({ ...error, detail: t('The places of this order are not available on {dates}.', { dates: ids.map(startInId).join('; ') }) });
}

export function StayDialog(props: ChangeProps) {
  const { event } = props.order;
  const nights = useNights(event, [event.event_date, new Date().toISOString().slice(0, 10)].sort()[0]);
  return <Dialog title={t('Change dates')} onClose={props.onClose}><Loaded load={nights}>{(all) => <StayForm {...props} nights={all} />}</Loaded></Dialog>;
}

function StayForm({ order: { booking }, nights, onDone, onClose }: ChangeProps & { nights: Night[] }) {
  const path = { booking_id: booking.booking_id };
  const own = validEventIds(booking).sort();
  const [ends, setEnds] = useState({ event_id: own[0], through: own.at(-1)! });
  const { tender, choice } = useTender();

  const indexOf = (id: string) => nights.findIndex((night) => night.event_id === id);
  const first = indexOf(ends.event_id);
  const options = (some: Night[]) => some.map((night): [string, string] => [night.event_id, nightLabel(night, nights)]);
  /** The last date stays, unless the span would then be empty or too long. In that case the span keeps its length. */
  function changeFirst(event_id: string) {
    const length = indexOf(ends.through) - indexOf(event_id) + 1;
    const shifted = nights[indexOf(event_id) + indexOf(ends.through) - first] ?? nights.at(-1);
    setEnds({ event_id, through: length > 0 && length <= LONGEST ? ends.through : shifted.event_id });
  }

  const differs = ends.event_id !== own[0] || ends.through !== own.at(-1); // the same ends do not fill a gap
  const request = { ...ends, if_revision: booking.revision };
  const explained = <T,>(response: Promise<T>) => response.catch(explainTaken).catch(explainConflict);
  const preview = useLoad(async (signal) => (differs ? explained(call('POST', '/v1/bookings/{booking_id}/move/preview', { path, body: request, signal })) : null), [request, differs]);
  const { due = 0, currency = '' } = preview.value ?? {};

  async function save(attempt: Attempt) {
    const payment = due > 0 ? { payment: paymentOf(tender!, { amount: due, currency }), seller: tillName() } : {};
    const changed = await explained(call('POST', '/v1/bookings/{booking_id}/move', { path, body: { ...request, ...payment }, ...attempt })).catch((error: unknown) => {
      if (error instanceof UsherError && ['payment_required', 'amount_mismatch'].includes(error.code)) preview.reload(); // the prices have changed
      throw error;
    });
    if (changed.payment) toast(t('The tickets change as soon as the payment has been recorded.'), 'info');
    else toast(t('The dates are changed.'));
    warnOfRules(changed);
    onDone(changed);
    onClose();
  }
  return (
    <Form submit={t('Change dates')} disabled={!preview.value || (due > 0 && !tender)} onSubmit={save} onCancel={onClose}>
      <SelectField label={t('First date')} value={ends.event_id} onChange={changeFirst} options={options(nights)} />
      <SelectField
        label={t('Last date')} hint={t('The order includes this date. For a stay, it is the last night.')} value={ends.through}
        onChange={(through) => setEnds({ ...ends, through })} options={options(nights.slice(first, first + LONGEST))}
      />
      <Loaded load={preview}>{(loaded) => loaded && <Difference count={0} preview={loaded} />}</Loaded>
      {due > 0 && choice}
    </Form>
  );
}
