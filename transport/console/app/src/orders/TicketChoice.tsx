import type { Api } from '../api/types';
import { formatMoney } from '../text/format';
import { t } from '../text/t';
import { Badge, CheckField } from '../ui';
import { placeIn, type Order } from './order';

interface Props {
  order: Order;
  tickets: Api['Ticket'][];
  /** The ids of the chosen tickets. */
  value: string[];
  onChange: (ids: string[]) => void;
}

export function TicketChoice({ order, tickets, value, onChange }: Props) {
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
