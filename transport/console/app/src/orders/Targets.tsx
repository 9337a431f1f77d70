import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import { placeName, typeName } from '../counter/names';
import { isOnSale, statusText } from '../events/typeStates';
import { StaffMap } from '../map/StaffMap';
import { t } from '../text/t';
import { Badge, SelectField, TextField, useId } from '../ui';
import { placeIn, type Order, type Venue } from './order';
import { readPlace, withClicked, type Target } from './places';

interface Props {
  order: Order;
  /** The event that the tickets go to. */
  to: Venue;
  /** One for each of the order's tickets. */
  value: Target[];
  onChange: (targets: Target[]) => void;
  /** What comes below the tickets. */
  children: ComponentChildren;
}

/** A map, and beside it each ticket with its new place and type. Places are clicked or typed. */
export function Targets({ order, to: { event, chart }, value, onChange, children }: Props) {
  const areas = useId();
  const row = useRef<number>(undefined);
  const places = value.map(({ text }) => readPlace(chart.chart, text));
  const selected = places.flatMap((place) => place.seat_id ?? []);
  // A move can override a type's dates, or swap a sold-out type between tickets. An exchange is a new sale, which cannot.
  const isMove = event === order.event;
  const offered = ['', ...Object.keys(event.ticket_types ?? {})].filter((type) => isMove || isOnSale(event, type));
  const labelOf = (type: string, own?: string) => (type === own || isOnSale(event, type) ? typeName(event, type) : `${typeName(event, type)} (${statusText(event, type)})`);
  const set = (at: number, change: Partial<Target>) => onChange(value.map((target, i) => (i === at ? { ...target, ...change } : target)));

  function clicked(id: string) {
    onChange(withClicked(value, id, row.current));
    row.current = undefined;
  }
  function select(ids: string[]) {
    const added = ids.find((id) => !selected.includes(id));
    if (added) clicked(added);
    else onChange(value.map((target, i) => (places[i].seat_id && !ids.includes(places[i].seat_id) ? { ...target, text: '' } : target)));
  }
  return (
    <div class="orders-move">
      <div class="stack">
        <ul class="orders-targets">
          {order.tickets.map((ticket, i) => {
            const from = placeIn(order, ticket);
            const { problem, seat_id, area_id } = places[i];
            const types = [...new Set([...offered, ...(isMove ? [ticket.ticket_type ?? ''] : [])])];
            return (
              <li key={ticket.ticket_id}>
                <p><strong>{from}</strong> <span class="muted">{ticket.name}</span> {ticket.checked_in_at && <Badge tone="info">{t('Checked in')}</Badge>}</p>
                <div class="orders-target">
                  <div onFocusIn={(e) => e.relatedTarget && (row.current = i)}>
                    <TextField
                      label={t('New seat for {seat}', { seat: from })} hideLabel placeholder={t('New seat')} list={areas} value={value[i].text} onChange={(text) => set(i, { text, proposed: false })}
                      hint={problem ? <span class="orders-problem">{problem}</span> : (seat_id ?? area_id) && `→ ${placeName(chart, places[i])}`}
                    />
                  </div>
                  {types.length > 1 && <SelectField label={t('Type for {seat}', { seat: from })} hideLabel value={value[i].type} onChange={(type) => set(i, { type })} options={types.map((type) => [type, labelOf(type, ticket.ticket_type)])} />}
                </div>
              </li>
            );
          })}
        </ul>
        <datalist id={areas}>{chart.chart.areas.map((area) => <option key={area.id} value={area.label} />)}</datalist>
        {children}
      </div>
      <StaffMap key={event.event_id} eventId={event.event_id} selectable="unsold" selected={selected} onSelect={select} onArea={clicked} height="min(24rem, 50dvh)" />
    </div>
  );
}
