import { ScrollText } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad, usePages, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { EventPicker } from '../events/EventPicker';
import { sellerName } from '../orders/words';
import { ChartName, EventName, OrderLink, StaffName, VenueName } from '../shell/names';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Badge, Details, Empty, PagedTable, SearchField, SelectField, TextField } from '../ui';
import { actionText, subjectOf } from './actions';

type Entry = Api['AuditPage']['items'][number];

/** The log knows an order only by its id. Text that is no order's code is searched for as it is. */
async function idOf(text: string, signal: AbortSignal): Promise<string> {
  if (!/^[0-9a-z]{5}-?[0-9a-z]{5}$/i.test(text)) return text;
  const { items } = await call('GET', '/v1/bookings', { query: { q: text }, signal });
  return items.find(({ code }) => code?.replace('-', '') === text.replace('-', '').toUpperCase())?.booking_id ?? text;
}

export function Audit() {
  const [search, setSearch] = useState('');
  const [event, setEvent] = useState<Api['Event']>();
  const [keyId, setKeyId] = useState('');
  const [day, setDay] = useState('');
  const text = useSettled(search.trim());
  const [about, by] = /^ses_\w+$/.test(text) ? ['', text] : [event?.event_id ?? text, keyId];
  const since = /^[2-9]\d{3}-/.test(day) ? new Date(`${day}T00:00`).toISOString() : undefined; // not while the year is being typed
  const keys = useLoad((signal) => call('GET', '/v1/keys', { signal }), []);
  const pages = usePages(async (after, signal) => call('GET', '/v1/audit', { query: { about: await idOf(about, signal), key_id: by, since, after }, signal }), [about, by, since]);
  const keyOptions = (keys.value?.items ?? []).map((key): [string, string] => [key.key_id, t('{name}, created {time}', { name: key.name, time: formatDateTime(key.created_at) })]);

  /** The server searches for one text at a time. */
  function find(typed: string, chosen?: Api['Event']) {
    setSearch(typed);
    setEvent(chosen);
  }
  return (
    <>
      <div class="toolbar">
        <SearchField label={t('Order code, or text from the details')} value={search} onChange={find} />
        <EventPicker label={t('Changes to an event')} withStandalone value={event} onChange={(chosen) => find('', chosen)} />
        <SelectField label={t('Key')} options={[['', t('All keys')], ...keyOptions]} value={keyId} onChange={setKeyId} />
        <TextField label={t('Since')} type="date" value={day} onChange={setDay} />
      </div>
      <PagedTable
        label={t('Audit log')}
        pages={pages}
        rowKey={(entry, i) => `${entry.number} ${i}`}
        empty={<Empty icon={ScrollText} title={t('No entries')} />}
        columns={[
          { title: t('Time'), minor: true, cell: (entry) => formatDateTime(entry.at) },
          { title: t('Who'), minor: true, cell: whoOf },
          { title: t('Action'), cell: (entry) => <Action entry={entry} keys={keys.value?.items} /> },
          { title: t('Result'), cell: (entry) => <Result entry={entry} /> },
        ]}
      />
    </>
  );
}

const whoOf = (entry: Entry) => sellerName(entry.name) || t('Not signed in');

function Action({ entry, keys }: { entry: Entry; keys?: Api['Key'][] }) {
  const { kind, id } = subjectOf(entry);
  const Name = kind && { events: EventName, bookings: OrderLink, charts: ChartName, venues: VenueName, staff: StaffName }[kind];
  const waived = /^\w+ \/v1\/counter\/reservations/.test(entry.action) ? new URLSearchParams(entry.action.split('?')[1]).getAll('waive_fees') : [];
  return (
    <div class="operations-action">
      <small class="muted operations-phone">{whoOf(entry)} · {formatDateTime(entry.at)}</small>
      <p><strong>{actionText(entry.action) ?? t('Made another change')}</strong> {Name ? <Name id={id} /> : kind === 'keys' ? keys?.find(({ key_id }) => key_id === id)?.name : id}</p>
      {waived.length > 0 && <p>{t('Waived fees: {fees}', { fees: waived.join(', ') })}</p>}
      {entry.reason && <q>{entry.reason}</q>}
      <Details
        items={[
          [t('Request'), entry.action], [t('Status'), entry.status], [t('Created'), entry.made], [t('Address'), entry.address],
          [t('Key id'), entry.key_id], [t('Session id'), entry.session_id], [t('Customer id'), entry.holder_id],
        ]}
      />
    </div>
  );
}

/** An entry is written before its action, so it has no status if the node stopped meanwhile. After a server error, it may have taken effect. */
function Result({ entry: { status } }: { entry: Entry }) {
  if (!status || status >= 500) return <Badge tone="warn">{t('Not confirmed')}</Badge>;
  if (status < 400) return <Badge tone="good">{t('Done')}</Badge>;
  return <Badge tone="bad">{status === 401 || status === 403 ? t('Not allowed') : t('Not done')}</Badge>;
}
