import { useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { DateChecks } from '../series/DateChecks';
import { formatMoney } from '../text/format';
import { t } from '../text/t';
import { Badge, CheckField } from '../ui';
import { byPlace, placeIn, samePlaceIn, type Order } from './order';

interface Props {
  order: Order;
  tickets: Api['Ticket'][];
  /** The ids of the chosen tickets. */
  value: string[];
  onChange: (ids: string[]) => void;
}

export function TicketChoice(props: Props) {
  return props.order.booking.series && new Set(props.tickets.map((ticket) => ticket.event_id)).size > 1 ? <ByDateAndPlace {...props} /> : <OneByOne {...props} />;
}

/** A season has too many tickets to list. The chosen ones are those with a ticked place on a ticked date. */
function ByDateAndPlace({ order, tickets, value, onChange }: Props) {
  const nights = [...order.parts.values()].map((part) => part.event).filter((event) => tickets.some((ticket) => ticket.event_id === event.event_id));
  const places = byPlace(order, tickets);
  const [choice, setChoice] = useState({ dates: value.length > 0 ? nights.map((night) => night.event_id) : [], ticked: places.map(() => true) });
  function change(next: typeof choice) {
    setChoice(next);
    onChange(places.filter((_, i) => next.ticked[i]).flat().filter((ticket) => next.dates.includes(ticket.event_id)).map((ticket) => ticket.ticket_id));
  }
  return (
    <>
      <DateChecks nights={nights} value={choice.dates} onChange={(dates) => change({ ...choice, dates })} />
      {places.length > 1 && (
        <fieldset class="orders-choice">
          <legend>{t('Tickets')}</legend>
          {places.map((same, i) => <CheckField key={i} label={samePlaceIn(order, same)} value={choice.ticked[i]} onChange={(on) => change({ ...choice, ticked: choice.ticked.with(i, on) })} />)}
        </fieldset>
      )}
    </>
  );
}

function OneByOne({ order, tickets, value, onChange }: Props) {
  const all = tickets.map((ticket) => ticket.ticket_id);
  const toggle = (id: string) => (on: boolean) => onChange(all.filter((other) => (other === id ? on : value.includes(other))));
  return (
    <fieldset class="orders-choice">
      <legend>{t('Tickets')}</legend>
      {tickets.length > 2 && <CheckField label={t('All tickets')} value={value.length === all.length} onChange={(on) => onChange(on ? all : [])} />}
      <ul>
        {tickets.map((ticket) => (
          <li key={ticket.ticket_id}>
            <CheckField label={placeIn(order, ticket)} hint={ticket.name} value={value.includes(ticket.ticket_id)} onChange={toggle(ticket.ticket_id)} />
            {ticket.checked_in_at && <Badge tone="info">{t('Checked in')}</Badge>}
            <span class="muted nowrap">{ticket.price && formatMoney(ticket.price)}</span>
          </li>
        ))}
      </ul>
    </fieldset>
  );
}
