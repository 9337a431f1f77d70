import { Printer } from 'lucide-preact';
import type { ComponentProps } from 'preact';
import { readCode } from '../../../../web/static/tickets/codes.js';
import { call, send } from '../api/client';
import type { Api } from '../api/types';
import { loadChart, type NamedChart } from '../map/seats';
import { grouped, priceOfAll, readTimeline } from '../orders/order';
import { readStayWords, runsOf, type StayWords } from '../orders/stay';
import { eventName, eventStart, formatMoney } from '../text/format';
import { t } from '../text/t';
import { includesTax } from '../text/tax';
import { ActionButton } from '../ui';
import { readVenue, type Profile } from '../venues/known';
import { loadLogo } from '../venues/logo';
import { placeName, typeName } from './names';
import { printOnly } from './sheet';

/** What a pass says in place of an event's name and date. A season pass has no `when`. */
type Heading = Pick<StayWords, 'name'> & Partial<StayWords> & {
  /** Set if a span has several places: the dates of each. */
  places?: { ticket: Api['Ticket']; when: string }[];
};

interface Printable {
  ticket: Api['SignedTicket'];
  /** Set for a pass, whose `ticket` has its id and its place, and whose `event` is its first night. */
  pass?: Heading;
  event: Api['Event'];
  chart: NamedChart;
  venue: Profile & { logo?: string };
  code: ReturnType<typeof readCode>;
}

/** How many QR codes are requested at once. A coach party has a hundred. */
const AT_ONCE = 6;

/** A ticket is valid without these, so a failure must not stop the printing. */
async function loadVenue(venue_id: string): Promise<Printable['venue']> {
  const profile = await readVenue(venue_id).catch(() => ({ venue_id }));
  return { ...profile, logo: await loadLogo(profile).catch(() => undefined) };
}

async function loadEvent(event_id: string) {
  const [event, venue] = await Promise.all([call('GET', '/v1/events/{event_id}', { path: { event_id } }), loadVenue(event_id.split(':')[0])]);
  return { event, venue };
}

/** The package may have been deleted since the sale. */
async function packageName(pass: Api['Pass']): Promise<string> {
  const list = await call('GET', '/v1/events/{event_id}/packages', { path: { event_id: pass.event_ids[0] } }).catch(() => undefined);
  return list?.items.find(({ name }) => name === pass.package)?.display_name ?? pass.package;
}

async function stayHeading(booking: Api['Booking'], pass: Api['Pass']): Promise<Heading> {
  const tickets = (booking.tickets ?? []).filter(({ ticket_id }) => pass.ticket_ids.includes(ticket_id));
  if (tickets.length === 0) throw new Error(t('This order has no valid tickets.'));
  const stay = { booking, timeline: await readTimeline(booking) };
  const byPlace = grouped(tickets, ({ seat_id, area_id }) => [seat_id, area_id]);
  const places = await Promise.all(byPlace.map(async (same) => ({ ticket: same[0], when: (await readStayWords(runsOf(stay, same))).when })));
  return { ...await readStayWords(runsOf(stay, tickets)), places: places.length > 1 ? places : undefined };
}

/** Returns the headings of a booking's passes. */
async function loadHeadings(booking_id: string, passes: Api['Pass'][]): Promise<Heading[]> {
  if (passes.length === 0) return [];
  if (passes[0].package) return Array(passes.length).fill({ name: await packageName(passes[0]) });
  const booking = await call('GET', '/v1/bookings/{booking_id}', { path: { booking_id }, query: { consistency: 'linearizable' } });
  return Promise.all(passes.map((pass) => stayHeading(booking, pass)));
}

/** Returns a booking's passes, and the tickets that are on none. */
async function loadTickets(booking_id: string): Promise<Printable[]> {
  const { items, passes = [] } = await call('GET', '/v1/bookings/{booking_id}/tickets', { path: { booking_id }, query: { consistency: 'linearizable' } });
  const events = new Map<string, ReturnType<typeof loadEvent>>();
  const onPass = new Set(passes.flatMap((pass) => pass.ticket_ids));
  const headings = await loadHeadings(booking_id, passes);
  const wanted = [
    ...passes.map((pass, i) => ({ ticket: { ...pass, ticket_id: pass.pass_id, event_id: pass.event_ids[0], price: priceOfAll(items.filter(({ ticket_id }) => pass.ticket_ids.includes(ticket_id))) }, pass: headings[i] })),
    ...items.filter(({ ticket_id }) => !onPass.has(ticket_id)).map((ticket) => ({ ticket })),
  ];
  async function load({ ticket, pass }: Pick<Printable, 'ticket' | 'pass'>): Promise<Printable> {
    const { event_id } = ticket;
    if (!events.has(event_id)) events.set(event_id, loadEvent(event_id));
    const [{ event, venue }, image] = await Promise.all([events.get(event_id)!, send('GET', '/v1/tickets/{ticket}/code', { path: { ticket: ticket.ticket_id }, query: { format: 'svg' } })]);
    return { ticket, pass, event, venue, chart: await loadChart(event), code: readCode(await image.text()) };
  }
  const all: Printable[] = [];
  for (let i = 0; i < wanted.length; i += AT_ONCE) all.push(...await Promise.all(wanted.slice(i, i + AT_ONCE).map(load)));
  return all;
}

/** A ticket must fit its page of the roll, so a longer list of taxes is printed as their sum. */
const LONGEST_TAX_LINE = 100;

function taxLine({ tax, price }: Api['SignedTicket']): string {
  const line = includesTax(tax, price?.currency);
  return line.length <= LONGEST_TAX_LINE ? line : t('Includes {amount} in tax', { amount: formatMoney({ ...price!, amount: tax!.amount }) });
}

function Ticket({ ticket, pass, event, venue, chart, code, number, count }: Printable & { number: number; count: number }) {
  const details = [typeName(event, ticket.ticket_type), ticket.price && formatMoney(ticket.price)];
  return (
    <article class="print-ticket">
      <div>
        <h2>{pass?.name ?? eventName(event)}</h2>
        <p>{pass ? pass.when ?? t('Season pass, from {when}', { when: eventStart(event) }) : eventStart(event)}</p>
        <div class="print-venue">
          {venue.logo && <img src={venue.logo} alt="" />}
          <p>{venue.name || chart.chart.name || event.venue_id}<small>{venue.address?.replaceAll('\n', ', ')}</small></p>
        </div>
        {pass?.places?.map((place) => <p key={place.ticket.ticket_id}><strong>{placeName(chart, place.ticket)}</strong> {place.when}</p>) ?? <p class="print-place">{placeName(chart, ticket)}</p>}
        {ticket.name && <p>{ticket.name}</p>}
        <p>{details.filter(Boolean).join(' · ')}</p>
        {ticket.tax && <p class="print-tax">{taxLine(ticket)}</p>}
        <p>{t('Order {code}', { code: ticket.booking_code ?? '' })} · {t('Ticket {number} of {count}', { number, count })}</p>
      </div>
      <svg role="img" aria-label={t('QR code')} viewBox={`0 0 ${code.side} ${code.side}`} shape-rendering="crispEdges"><path d={code.path} /></svg>
    </article>
  );
}

/** Prints a booking's valid tickets on the desk's paper. It prints all of them or, if a code cannot be loaded, none. */
export async function printTickets(bookingId: string): Promise<void> {
  const all = await loadTickets(bookingId);
  if (all.length === 0) throw new Error(t('This order has no valid tickets.'));
  printOnly(all.map((one, i) => <Ticket key={one.ticket.ticket_id} {...one} number={i + 1} count={all.length} />));
}

export function PrintButton({ bookingId, children, ...button }: { bookingId: string } & Omit<ComponentProps<typeof ActionButton>, 'action'>) {
  return <ActionButton icon={Printer} {...button} action={() => printTickets(bookingId)}>{t('Print tickets')}{children}</ActionButton>;
}
