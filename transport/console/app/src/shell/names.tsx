// Shows the name of something of which a screen has only the id.
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { useRecent } from '../api/recent';
import { findChart } from '../charts/lists';
import { eventName, eventStart, startInId } from '../text/format';
import { t } from '../text/t';
import { venueName } from '../venues/known';
import { orderPath } from './paths';

export const useEvent = (event_id: string) => useRecent(`event ${event_id}`, () => call('GET', '/v1/events/{event_id}', { path: { event_id } }));

/** Of a deleted event, only the date in its id is known. */
export function EventName({ id }: { id: string }) {
  const { value: event, error } = useEvent(id);
  return <>{event ? `${eventName(event)}, ${eventStart(event)}` : Boolean(error) && startInId(id)}</>;
}

export function OrderLink({ id }: { id: string }) {
  const { value: booking } = useRecent(`order ${id}`, () => call('GET', '/v1/bookings/{booking_id}', { path: { booking_id: id } }));
  return booking ? <Link href={orderPath(id)}>{t('Order {code}', { code: booking.code ?? '' })}</Link> : null;
}

/** A chart's id is the short name that staff have given it. */
export function ChartName({ id }: { id: string }) {
  return <>{useRecent(`chart ${id}`, () => findChart(id)).value?.name || id}</>;
}

/** Of a package that was removed, only its short name is known. */
export function PackageName({ event: { event_id }, name }: { event: { event_id: string }; name: string }) {
  const { value } = useRecent(`packages ${event_id}`, () => call('GET', '/v1/events/{event_id}/packages', { path: { event_id } }));
  return <>{value?.items.find((one) => one.name === name)?.display_name || name}</>;
}

export function VenueName({ id }: { id: string }) {
  return <>{venueName(id)}</>;
}

/** The name of somebody who was removed is not stored. */
export function StaffName({ id }: { id: string }) {
  return <>{useRecent('staff', () => call('GET', '/v1/staff')).value?.items.find((member) => member.staff_id === id)?.name}</>;
}
