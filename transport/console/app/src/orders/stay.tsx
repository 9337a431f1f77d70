// An order that was sold as a span, such as a stay or a journey. It is one line, unless single nights were changed.
import { rangeOf, stayName, stretchesOf } from '../../../../web/static/season/stay.js';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { recently } from '../api/recent';
import type { Api } from '../api/types';
import { placeName, typeName } from '../counter/names';
import { eventName, formatDateTime, formatMoney, startInId } from '../text/format';
import { t } from '../text/t';
import { Badge, Card, Table } from '../ui';
import { byPlace, priceOfAll, readTimeline, type Order } from './order';
import { eventIdsOf, shortPlaces, validEventIds } from './words';

type Ticket = Api['Ticket'];

/** Returns the runs of consecutive events for which there are some tickets. Without tickets, they are those that the booking had last. */
export function runsOf({ booking, timeline }: Pick<Order, 'booking' | 'timeline'>, tickets = booking.tickets ?? []): string[][] {
  const ids = tickets.length > 0 ? tickets.map((ticket) => ticket.event_id) : validEventIds(booking);
  return stretchesOf(timeline, (id) => (ids.length > 0 ? ids.includes(id) : id === booking.event_id));
}

export interface StayWords {
  name: string;
  when: string;
}

/** Names runs of events. `eventOf` is asked only for their ends. */
export function stayWords(runs: string[][], eventOf: (id: string) => Api['Event']): StayWords {
  return {
    name: stayName(eventName(eventOf(runs[0][0])), eventName(eventOf(runs.at(-1)!.at(-1)!))),
    when: runs.map((run) => rangeOf(eventOf(run[0]), eventOf(run.at(-1)!))).join(' · '),
  };
}

/** Is `stayWords` for a screen that has not loaded the events. */
export async function readStayWords(runs: string[][]): Promise<StayWords> {
  const read = (event_id: string) => recently(`event ${event_id}`, () => call('GET', '/v1/events/{event_id}', { path: { event_id } }));
  const events = await Promise.all(runs.flatMap((run) => [run[0], run.at(-1)!]).map(read));
  return stayWords(runs, (id) => events.find((event) => event.event_id === id)!);
}

/** The name and the dates of a span, in a list of orders. */
export function StayOf({ booking, datesOnly }: { booking: Api['Booking']; datesOnly?: boolean }) {
  const { value: words, error } = useLoad(async () => readStayWords(runsOf({ booking, timeline: await readTimeline(booking) })), [booking.booking_id, booking.revision]);
  return (
    <span class="orders-text orders-event">
      {!datesOnly && words?.name}
      <small class="orders-line">{words ? words.when : Boolean(error) && startInId(booking.event_id)}</small>
    </span>
  );
}

/** Is `shortPlaces` for a span, whose areas are types of rooms or classes. */
function placesOn({ tickets = [] }: Api['Booking'], eventId: string): string {
  const here = tickets.filter((ticket) => ticket.event_id === eventId);
  const areas = [...new Set(here.map((ticket) => ticket.area_id))].filter(Boolean);
  const counted = areas.map((id) => `${here.filter((ticket) => ticket.area_id === id).length} × ${id}`);
  return [shortPlaces(here.filter((ticket) => ticket.seat_id)), ...counted].filter(Boolean).join(' · ');
}

/** Returns a span's places on one event, or else all that it has, in the order of their dates. */
export function stayPlaces(booking: Api['Booking'], eventId?: string): string {
  if (eventId) return placesOn(booking, eventId);
  return eventIdsOf(booking).sort().map((id) => placesOn(booking, id)).filter(Boolean).filter((places, i, all) => places !== all[i - 1]).join(' → ');
}

/** One line for each place and run of dates, in place of one for each ticket. */
export function StayTickets({ order }: { order: Order }) {
  const partOf = (id: string) => order.parts.get(id)!;
  const lines = byPlace(order, order.tickets)
    .flatMap((same) => runsOf(order, same).map((run) => run.map((id) => same.find((ticket) => ticket.event_id === id)!)))
    .sort(([a], [b]) => a.event_id.localeCompare(b.event_id));
  const when = (line: Ticket[]) => rangeOf(partOf(line[0].event_id).event, partOf(line.at(-1)!.event_id).event);
  const distinct = (texts: (string | undefined)[]) => [...new Set(texts)].filter(Boolean).join(', ');
  const price = (line: Ticket[]) => line[0].price && formatMoney(priceOfAll(line)!);
  function door(line: Ticket[]) {
    const used = line.find((ticket) => ticket.checked_in_at);
    if (!used) return <span class="muted">{t('Not used')}</span>;
    return <><Badge tone="info">{t('Checked in')}</Badge><small class="orders-line">{formatDateTime(used.checked_in_at!, partOf(used.event_id).event.timezone)}</small></>;
  }
  const place = (line: Ticket[]) => (
    <span class="orders-text">
      {placeName(partOf(line[0].event_id).chart, line[0])}
      <small class="orders-line">{[when(line), distinct(line.map((ticket) => ticket.name))].filter(Boolean).join(' · ')}</small>
    </span>
  );
  return (
    <Card title={t('Tickets')}>
      <Table
        label={t('Valid tickets')} rows={lines} rowKey={([ticket]) => ticket.ticket_id} empty={<p class="muted">{t('This order has no valid tickets.')}</p>}
        columns={[
          { title: t('Place'), cell: place },
          { title: t('Type'), minor: true, cell: (line) => distinct(line.map((ticket) => typeName(partOf(ticket.event_id).event, ticket.ticket_type))) },
          { title: t('Door'), cell: door },
          { title: t('Price'), end: true, minor: true, cell: price },
        ]}
      />
    </Card>
  );
}
