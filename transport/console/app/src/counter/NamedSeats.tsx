import { X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Api } from '../api/types';
import type { House } from '../map/house';
import type { NamedChart } from '../map/seats';
import { t } from '../text/t';
import { Badge, Button, Notice, SelectField, TextField } from '../ui';
import { withSeats, type Basket } from './basket';
import { channelName, typeName } from './names';
import { counterPrices, withTypedSeats } from './offer';
import { focusField, Key } from './shortcuts';
import { readSeats } from './typed';

function State({ house, seat }: { house: House; seat: number }) {
  const block = house.blockOf(seat);
  switch (house.kindOf(seat)) {
    case 'held': return <Badge tone="bad">{t('Held')}</Badge>;
    case 'sold': return <Badge tone="bad">{t('Sold')}</Badge>;
    case 'blocked': return <Badge tone="warn">{block?.reason ? t('Blocked: {reason}', { reason: block.reason }) : t('Blocked')}</Badge>;
    case 'channel': return <Badge tone="warn">{t('Channel: {name}', { name: channelName(block?.channel ?? '') })}</Badge>;
    default: return null;
  }
}

interface Props {
  event: Api['Event'];
  chart: NamedChart;
  house: House;
  basket: Basket;
  onChange: (basket: Basket) => void;
}

/** The seats that the customer names, each with its ticket type. */
export function NamedSeats({ event, chart, house, basket, onChange }: Props) {
  const [text, setText] = useState('');
  const [fault, setFault] = useState('');
  const ids = basket.seats.map(({ seat_id }) => seat_id);
  const prices = counterPrices(event, house.chart, basket);
  void house.revision.value; // renders again when seats change

  /** Enter adds what is typed. In the empty field it holds the basket, as everywhere else. */
  function pressed(e: KeyboardEvent) {
    const typed = (e.currentTarget as HTMLInputElement).value;
    if (e.key !== 'Enter' || !typed.trim()) return;
    e.preventDefault();
    const read = readSeats(house.chart, typed);
    if ('unknown' in read) return setFault(t('There is no seat “{name}”.', { name: read.unknown }));
    if ('ambiguous' in read) return setFault(t('“{name}” fits several seats, in {sections}. Type the section, the row and the number with spaces between them.', { name: read.ambiguous, sections: read.sections.slice(0, 5).join(', ') }));
    onChange(withTypedSeats(prices, house, basket, [...ids, ...read.seatIds]));
    edit('');
  }
  function edit(value: string) {
    setText(value);
    setFault('');
  }
  function remove(id: string) {
    onChange(withSeats(basket, ids.filter((other) => other !== id)));
    focusField('seats');
  }
  const setType = (id: string, type: string) => onChange({ ...basket, seats: basket.seats.map((one) => (one.seat_id === id ? { seat_id: id, ticket_type: type || undefined } : one)) });

  return (
    <>
      <div class="counter-keyed">
        <TextField label={t('Seats')} name="seats" hint={t('Row and number, such as A3 or A3-6, then Enter. Put the section first if the row is in several.')} value={text} onChange={edit} onKeyDown={pressed} />
        <Key name="S" />
      </div>
      {fault && <Notice tone="bad">{fault}</Notice>}
      {ids.length > 0 && (
        <ul class="counter-seats" aria-label={t('Named seats')}>
          {basket.seats.map(({ seat_id, ticket_type = '' }) => {
            const seat = house.chart.indexOf(seat_id);
            const types = ['', ...prices.typesOfSeat(seat, ticket_type)].map((type): [string, string] => [type, typeName(event, type)]);
            const label = chart.label(seat_id);
            return (
              <li key={seat_id}>
                <span>{label} <State {...{ house, seat }} /></span>
                {types.length > 1 && <SelectField hideLabel label={t('Ticket type of {seat}', { seat: label })} value={ticket_type} options={types} onChange={(type) => setType(seat_id, type)} />}
                <Button kind="quiet" icon={X} aria-label={t('Remove {seat}', { seat: label })} onClick={() => remove(seat_id)} />
              </li>
            );
          })}
        </ul>
      )}
    </>
  );
}
