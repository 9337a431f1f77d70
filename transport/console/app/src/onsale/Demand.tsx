// What the people in a line have asked for, against the places that they can get.
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { useChart } from '../map/seats';
import { eventStart, formatNumber, startInId } from '../text/format';
import { plural, t } from '../text/t';
import { Badge, Card, Meter, SelectField, Table } from '../ui';
import { leftIn, sumOf, ticketsOf, type Requests } from './line';

export function Demand({ event, room, requests }: { event: Api['Event']; room: Api['Room']; requests: Requests }) {
  const [night, setNight] = useState('');
  const labels = useChart(event).value?.chart.categories;
  const starts = useLoad((signal) => Promise.all(room.events.map((event_id) => call('GET', '/v1/events/{event_id}', { path: { event_id }, signal }).then(eventStart, () => ''))), [room.events]);
  const dates = room.events.map((id, i): [string, string] => [id, starts.value?.[i] || startInId(id)]);
  const on = (id: string) => ({ items: requests.items.filter(({ event_id = '' }) => event_id === id), nights: requests.nights.filter(({ event_id }) => event_id === id) });
  const byDate = [...dates, ['', t('Any date')]].map(([id, label]) => ({ id, label, tickets: ticketsOf(on(id).items), left: leftIn(on(id).nights) }));

  const { items, nights } = night ? on(night) : requests;
  const names = new Set([...nights.flatMap(({ stock }) => stock?.categories.map(({ name }) => name) ?? []), ...items.map(({ category = '' }) => category)]);
  const byCategory = [...names].map((id) => ({
    id, label: id ? labels?.find(({ name }) => name === id)?.label || id : t('Any category'),
    tickets: ticketsOf(items.filter(({ category = '' }) => category === id)), left: id ? leftIn(nights, id) : undefined,
  }));
  const shared = dates.length > 1;
  return (
    <Card
      title={room.channel ? t('Requests in the line of {name}', { name: room.channel }) : t('Requests')}
      actions={shared && <SelectField label={t('Date')} hideLabel value={night} onChange={setNight} options={[['', t('All dates')], ...dates]} />}
    >
      <p class="muted">
        {t('People with a request: {requests} of {people}.', { requests: requests.requests, people: requests.people })} {t('A request counts for its first choice, until its turn comes.')}
      </p>
      <div class="onsale-requests">
        <div class="stack">
          {shared && !night && <Against label={t('Requests by date')} title={t('Date')} rows={byDate} />}
          <Against label={t('Requests by category')} title={t('Category')} rows={byCategory} total={{ tickets: ticketsOf(items), left: leftIn(nights) }} />
        </div>
        {items.length > 0 && <Parties items={items} />}
      </div>
    </Card>
  );
}

interface Counts {
  tickets: number;
  left?: number;
}

/** A table of the requested tickets and the available places. The row without an id is for those who take anything. */
function Against({ label, title, rows, total }: { label: string; title: string; rows: (Counts & { id: string; label: string })[]; total?: Counts }) {
  const column = <T,>(heading: string, cell: (counts: Counts) => T) => ({ title: heading, end: true, cell, total: total && cell(total) });
  return (
    <Table
      label={label} rows={rows.filter((row) => row.id || row.tickets > 0)} rowKey={(row) => row.id}
      columns={[
        { title, cell: (row) => row.label, total: total && t('Total') },
        column(t('Requested'), ({ tickets }) => formatNumber(tickets)),
        column(t('Available'), ({ left }) => (left === undefined ? '–' : formatNumber(left))),
        { ...column(t('Per place'), ratio), minor: true },
      ]}
    />
  );
}

function ratio({ tickets, left }: Counts) {
  if (left === undefined || tickets === 0) return '–';
  return <Badge tone={tickets > left ? 'warn' : 'neutral'}>{left > 0 ? `${formatNumber(tickets / left, 1)} ×` : t('None left')}</Badge>;
}

function Parties({ items }: Pick<Requests, 'items'>) {
  const sizes = [...new Set(items.map((item) => item.quantity))].sort((a, b) => a - b);
  const rows = sizes.map((size) => ({ label: plural('{n} ticket', '{n} tickets', size), count: sumOf(items, (item) => (item.quantity === size ? item.requests : 0)) }));
  const all = sumOf(rows, (row) => row.count);
  return (
    <Table
      label={t('Requests by party size')} rows={rows} rowKey={(row) => row.label}
      columns={[
        { title: t('Party size'), cell: (row) => row.label },
        { title: t('Share'), cell: (row) => <Meter label={row.label} value={row.count} max={all} /> },
        { title: t('Requests'), end: true, cell: (row) => formatNumber(row.count) },
      ]}
    />
  );
}
