// The dialogs that give an order's tickets other seats, ticket types or another date of their series, and settle the difference.
import { useRef, useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { hasCode } from '../counter/holding';
import { PaymentChoice, paymentOf, tillName, useTenders, type Tender } from '../counter/payment';
import { withTypeNames } from '../counter/Refusal';
import { isOnSale } from '../events/typeStates';
import { loadChart } from '../map/seats';
import { nightLabel, useNights } from '../series/nights';
import { plural, t } from '../text/t';
import { CheckField, Dialog, Form, Loaded, Notice, SelectField, TextField, toast } from '../ui';
import { Difference } from './Difference';
import { WhichNight } from './Nights';
import { explainConflict, splitsTable, type ChangeProps, type Order, type Venue } from './order';
import { warnOfRules } from './RefundDialog';
import { Targets } from './Targets';
import { readPlace, type Target } from './places';
import { useSource } from './source';

/** Returns the request for what differs, the places that it takes, and how many tickets change: none while a seat is not understood. */
function moveOf({ tickets, event }: Order, target: Venue, targets: Target[]) {
  const [seats, ticket_types]: Record<string, string>[] = [{}, {}];
  const event_id = target.event === event ? undefined : target.event.event_id;
  const places = targets.map(({ text }) => readPlace(target.chart.chart, text));
  tickets.forEach((ticket, i) => {
    const to = places[i].seat_id ?? places[i].area_id;
    if (event_id && !to) return;
    if (to && (event_id || to !== (ticket.seat_id ?? ticket.area_id))) seats[ticket.ticket_id] = to;
    if (targets[i].type !== (ticket.ticket_type ?? '')) ticket_types[ticket.ticket_id] = targets[i].type;
  });
  const taken = places.filter(({ seat_id }) => event_id || !seat_id || !tickets.some((ticket) => ticket.seat_id === seat_id));
  return { move: { event_id, seats, ticket_types }, taken, count: places.some((place) => place.problem) ? 0 : Object.keys({ ...seats, ...ticket_types }).length };
}

/** Rethrows an error with the names of the seats or ticket types that are not available. */
export const explainTaken = ({ event, chart }: Venue) => (error: unknown): never => {
  if (!hasCode(error, 'seats_unavailable')) throw withTypeNames(error, event);
  const names = [...(error.conflicts ?? []).map((seat) => chart.label(seat.seat_id)), ...(error.areas ?? []).map((area) => chart.areaLabel(area.area_id))];
  throw new UsherError({ ...error, detail: t('Not available: {seats}. Choose other seats.', { seats: names.join('; ') }) });
};

/** The tender that the clerk has chosen, or else the first that the server takes. */
export function useTender() {
  const tenders = useTenders();
  const [chosen, choose] = useState<Tender>();
  const tender: Tender | undefined = chosen ?? tenders.value?.[0];
  return { tender, choice: <Loaded load={tenders}>{(offered) => <PaymentChoice offered={offered} value={tender ?? 'cash'} onChange={choose} />}</Loaded> };
}

export function MoveDialog(props: ChangeProps) {
  return <Dialog wide title={t('Move or change tickets')} onClose={props.onClose}><WhichNight order={props.order} /><MoveForm {...props} to={props.order} /></Dialog>;
}

/** How far back the dates of an exchange go, as for a guest who has come on the wrong day. */
const PAST_MS = 7 * 86_400_000;

/** Returns the label of the box that overrides a rejection; empty if staff cannot override it. */
export function exceptionFor(error: unknown): string {
  if (splitsTable(error)) return t('Split the table anyway');
  if (hasCode(error, 'places_promised')) return t('Take places that are promised to other buyers');
  if (error instanceof UsherError && error.subcode === 'night_over') return t('Exchange for a date that is over');
  if (hasCode(error, 'not_on_sale')) return t('Add dates that are not on sale');
  if (hasCode(error, 'limit_exceeded')) return t('Exceed the limit per buyer');
  return hasCode(error, 'ticket_type_not_on_sale') ? t('Use the ticket type outside its dates') : '';
}

export function OtherDateDialog(props: ChangeProps) {
  const { order } = props;
  const [event_id, choose] = useState('');
  const nights = useNights(order.event, new Date(Date.now() - PAST_MS).toISOString().slice(0, 10));
  const others = nights.value?.filter((night) => night.status !== 'cancelled' && night.event_id !== order.event.event_id) ?? [];
  others.sort((a, b) => Number(a.status === 'sale_over') - Number(b.status === 'sale_over'));
  const target = useLoad(async (signal) => {
    const event = event_id && await call('GET', '/v1/events/{event_id}', { path: { event_id }, signal });
    return event ? { event, chart: await loadChart(event) } : null;
  }, [event_id]);
  const options = others.map((night): [string, string] => [night.event_id, `${nightLabel(night, others)} · ${night.status === 'sale_over' ? t('Sale ended') : t('{n} available', { n: night.left })}`]);
  return (
    <Dialog wide title={t('Exchange for another date')} onClose={props.onClose}>
      <WhichNight order={order} />
      <Loaded load={nights}>
        {() => (others.length === 0 ? <Notice>{t('No other date of this series is on sale.')}</Notice> : <SelectField label={t('New date')} value={event_id} onChange={choose} options={[['', t('Choose…')], ...options]} />)}
      </Loaded>
      {event_id && <Loaded load={target}>{(to) => to && <MoveForm key={event_id} {...props} to={to} />}</Loaded>}
    </Dialog>
  );
}

/** Proposes the same place and type on another date, as far as that has them. A used ticket cannot be exchanged. */
function sameOn({ event, chart }: Venue, { seat_id, area_id = '', ticket_type = '', checked_in_at }: Api['Ticket']): Target {
  const text = seat_id ?? area_id;
  return { proposed: true, text: checked_in_at || readPlace(chart.chart, text).problem ? '' : text, type: Object.hasOwn(event.ticket_types ?? {}, ticket_type) && isOnSale(event, ticket_type) ? ticket_type : '' };
}

function MoveForm({ order, to, onDone, onClose }: ChangeProps & { to: Venue }) {
  const { booking } = order;
  const exchanges = to.event !== order.event;
  const path = { booking_id: booking.booking_id };
  const [targets, setTargets] = useState(order.tickets.map((ticket) => (exchanges ? sameOn(to, ticket) : { text: '', type: ticket.ticket_type ?? '' })));
  const [override, setOverride] = useState<boolean>();
  const [reason, setReason] = useState('');
  const { tender, choice } = useTender();

  const { move, taken, count } = moveOf(order, to, targets);
  const source = useSource(to.event.event_id, taken);
  const request = { ...move, channel: source.channel, override, if_revision: booking.revision };
  const explained = <T,>(response: Promise<T>) => response.catch(explainTaken(to)).catch(explainConflict);
  const preview = useLoad(async (signal) => (count > 0 && source.ready ? explained(call('POST', '/v1/bookings/{booking_id}/move/preview', { path, body: request, signal })) : null), [request, count, source.ready]);
  const { due = 0, currency = '' } = preview.value ?? {};
  const exception = exceptionFor(preview.error);
  const overridden = useRef(''); // the box keeps its label once it has removed the error
  if (exception) overridden.current = exception;

  async function save(attempt: Attempt) {
    const payment = due > 0 ? { payment: paymentOf(tender!, { amount: due, currency }), seller: tillName() } : {};
    const changed = await explained(call('POST', '/v1/bookings/{booking_id}/move', { path, body: { ...request, ...payment }, reason: reason.trim(), ...attempt })).catch((error: unknown) => {
      if (error instanceof UsherError && ['payment_required', 'amount_mismatch'].includes(error.code)) preview.reload(); // the prices have changed
      throw error;
    });
    source.keep();
    if (changed.payment) toast(t('The tickets change as soon as the payment has been recorded.'), 'info');
    else toast(plural('{n} ticket is changed. Print it again.', '{n} tickets are changed. Print them again.', count));
    warnOfRules(changed);
    onDone(changed);
    onClose();
  }
  return (
    <Form submit={exchanges ? t('Exchange tickets') : t('Change tickets')} disabled={!preview.value || (due > 0 && !tender)} onSubmit={save} onCancel={onClose}>
      <Targets order={order} to={to} value={targets} onChange={setTargets}>
        {exchanges && targets.length > 1 && <small class="muted">{t('A ticket without a new seat keeps its date.')}</small>}
        {(exception || override !== undefined) && <CheckField label={overridden.current} value={Boolean(override)} onChange={setOverride} />}
        {source.fields}
        <div class="orders-outcome">
          <Loaded load={preview}>{(loaded) => (loaded ? <Difference count={count} preview={loaded} /> : count === 0 && <p class="muted">{t('Click the new seats on the map, or type them, as in B 4. Tickets that you leave alone stay as they are.')}</p>)}</Loaded>
        </div>
        {due > 0 && choice}
        <TextField label={t('Reason')} hint={t('Optional. It is shown in the history.')} maxLength={200} value={reason} onChange={setReason} />
      </Targets>
    </Form>
  );
}
