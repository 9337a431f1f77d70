// The dialog that extends, shortens or shifts a stay, fills its gaps, and settles the difference.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { hasCode } from '../counter/holding';
import { paymentOf, tillName } from '../counter/payment';
import { withTypeNames } from '../counter/Refusal';
import { nightLabel, useNights, type Night } from '../series/nights';
import { startInId } from '../text/format';
import { plural, t } from '../text/t';
import { CheckField, Dialog, Form, Loaded, Notice, SelectField, toast } from '../ui';
import { Difference } from './Difference';
import { exceptionFor, useTender } from './MoveDialog';
import { explainConflict, type ChangeProps } from './order';
import { warnOfRules } from './RefundDialog';
import { StayPlaces, useOffers } from './StayPlaces';
import { nightsOfMove, planDates, type Choices, type Dates } from './stayPlan';
import { validEventIds } from './words';

/** A span has at most so many events. */
const LONGEST = 64;

const NO_CHOICES: Choices = { places: {}, types: {}, scope: 'new' };

/** Reports whether an order is a stay or a journey, or has one date of a series and so can become one. */
export const changesDates = (booking: Api['Booking']) => Boolean(booking.through ?? (booking.series && !booking.package && validEventIds(booking).length === 1)) && !booking.imported;

/** Rethrows an error with the dates that are in the way. */
function explainDates(error: unknown): never {
  if (!(error instanceof UsherError)) throw error;
  const dates = (error.event_ids ?? [error.event_id ?? '']).map(startInId).join('; ');
  const details: Record<string, string | undefined> = {
    seats_unavailable: t('These places are not available on {dates}. Choose others.', { dates }),
    event_cancelled: dates && t('{date} is cancelled.', { date: dates }),
    not_on_sale: t('One of the new dates is not on sale.'),
  };
  throw new UsherError({ ...error, detail: details[error.code] || error.detail });
}

const needsOtherPlaces = (error: unknown) => hasCode(error, 'seats_unavailable', 'unknown_seat', 'unknown_area', 'ticket_type_sold_out', 'ticket_type_not_on_sale')
  || (error instanceof UsherError && error.subcode === 'type_not_offered');

export function StayDialog(props: ChangeProps) {
  const { event } = props.order;
  const series = useNights(event, [event.event_date, new Date().toISOString().slice(0, 10)].sort()[0]);
  return <Dialog title={t('Change dates')} onClose={props.onClose}><Loaded load={series}>{(all) => <StayForm {...props} series={all} />}</Loaded></Dialog>;
}

function EndFields({ series, value, onChange }: { series: Night[]; value: Dates; onChange: (dates: Dates) => void }) {
  const indexOf = (id: string) => series.findIndex((night) => night.event_id === id);
  const start = indexOf(value.first);
  const labelOf = (night: Night) => (night.status === 'cancelled' ? t('{date} (cancelled)', { date: nightLabel(night, series) }) : nightLabel(night, series));
  const options = (some: Night[]) => some.map((night): [string, string] => [night.event_id, labelOf(night)]);
  /** The last date stays, unless the span would then be empty or too long. In that case the span keeps its length. */
  function changeFirst(first: string) {
    const length = indexOf(value.last) - indexOf(first) + 1;
    const shifted = series[indexOf(first) + indexOf(value.last) - start] ?? series.at(-1);
    onChange({ ...value, first, last: length > 0 && length <= LONGEST ? value.last : shifted.event_id });
  }
  return (
    <>
      <SelectField label={t('First date')} value={value.first} onChange={changeFirst} options={options(series)} />
      <SelectField
        label={t('Last date')} hint={t('The order includes this date. For a stay, it is the last night.')} value={value.last}
        onChange={(last) => onChange({ ...value, last })} options={options(series.slice(start, start + LONGEST))}
      />
    </>
  );
}

function StayForm({ order, series, onDone, onClose }: ChangeProps & { series: Night[] }) {
  const { booking } = order;
  const path = { booking_id: booking.booking_id };
  const own = series.filter((night) => validEventIds(booking).includes(night.event_id));
  const [dates, setDates] = useState<Dates>({ first: own[0].event_id, last: own.at(-1)!.event_id, restored: [] });
  const [choices, setChoices] = useState<Choices>(); // set once the order's own places have been refused
  const [override, setOverride] = useState<string>(); // the label of the box that is checked
  const { tender, choice } = useTender();

  const { nights, gaps, cancelled, differs } = planDates(order, series, dates);
  const choosing = choices !== undefined && nights.some(({ isNew }) => isNew);
  const offers = useOffers(choosing ? nights : []);
  const request = { nights: nightsOfMove(nights, choosing ? choices : NO_CHOICES, offers.value ?? {}), override: override ? true : undefined, if_revision: booking.revision };
  const ready = differs && nights.length > 0 && (!choosing || offers.value !== undefined);

  function explained(error: unknown): never {
    if (needsOtherPlaces(error)) {
      setChoices((made) => made ?? NO_CHOICES);
      offers.reload(); // somebody may have taken a place that is offered
    }
    return explainDates(withTypeNames(error, order.event));
  }
  const preview = useLoad(async (signal) => {
    return ready ? call('POST', '/v1/bookings/{booking_id}/move/preview', { path, body: request, signal }).catch(explained).catch(explainConflict) : null;
  }, [request, ready]);
  const { due = 0, currency = '' } = preview.value ?? {};
  const exception = override ?? exceptionFor(preview.error);

  async function save(attempt: Attempt) {
    const payment = due > 0 ? { payment: paymentOf(tender!, { amount: due, currency }), seller: tillName() } : {};
    const changed = await call('POST', '/v1/bookings/{booking_id}/move', { path, body: { ...request, ...payment }, ...attempt }).catch(explained).catch(explainConflict).catch((error: unknown) => {
      if (hasCode(error, 'payment_required', 'amount_mismatch')) preview.reload(); // the prices have changed
      throw error;
    });
    if (changed.payment) toast(t('The tickets change as soon as the payment has been recorded.'), 'info');
    else toast(t('The dates are changed.'));
    warnOfRules(changed);
    onDone(changed);
    onClose();
  }
  function changeDates(changed: Dates) {
    setDates(changed);
    setOverride(undefined); // it was agreed for other dates
  }
  function changePlaces(changed: typeof choices) {
    setChoices(changed);
    setOverride(undefined);
  }
  const restore = (id: string, wanted: boolean) => changeDates({ ...dates, restored: wanted ? [...dates.restored, id] : dates.restored.filter((other) => other !== id) });
  const cancelledDates = cancelled.map((night) => nightLabel(night, series)).join('; ');
  return (
    <Form submit={t('Change dates')} disabled={!preview.value || (due > 0 && !tender)} onSubmit={save} onCancel={onClose}>
      <EndFields series={series} value={dates} onChange={changeDates} />
      {gaps.map((night) => (
        <CheckField key={night.event_id} label={t('Add {date}', { date: nightLabel(night, series) })} value={dates.restored.includes(night.event_id)} onChange={(wanted) => restore(night.event_id, wanted)} />
      ))}
      {cancelled.length > 0 && (
        <Notice tone="warn">{plural('{dates} is cancelled, so the order will not include it.', '{dates} are cancelled, so the order will not include them.', cancelled.length, { dates: cancelledDates })}</Notice>
      )}
      {choosing && <Loaded load={offers}>{(loaded) => <StayPlaces {...{ order, nights }} offers={loaded} value={choices} onChange={changePlaces} />}</Loaded>}
      <Loaded load={preview}>{(loaded) => loaded && <Difference count={0} preview={loaded} />}</Loaded>
      {exception && <CheckField label={exception} value={override !== undefined} onChange={(agreed) => setOverride(agreed ? exception : undefined)} />}
      {due > 0 && choice}
    </Form>
  );
}
