import { ScrollText } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad, usePages, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Badge, Empty, PagedTable, SearchField, SelectField, TextField } from '../ui';

export function Audit() {
  const [search, setSearch] = useState('');
  const [keyId, setKeyId] = useState('');
  const [day, setDay] = useState('');
  const text = useSettled(search.trim());
  const [about, by] = /^ses_\w+$/.test(text) ? ['', text] : [text, keyId];
  const since = /^[2-9]\d{3}-/.test(day) ? new Date(`${day}T00:00`).toISOString() : undefined; // not while the year is being typed
  const keys = useLoad((signal) => call('GET', '/v1/keys', { signal }), []);
  const pages = usePages((after, signal) => call('GET', '/v1/audit', { query: { about, key_id: by, since, after }, signal }), [about, by, since]);
  const keyOptions = (keys.value?.items ?? []).map((key): [string, string] => [key.key_id, `${key.name} (${key.key_id})`]);
  return (
    <>
      <div class="toolbar">
        <SearchField label={t('Search by action, event id or session id')} value={search} onChange={setSearch} />
        <SelectField label={t('Key')} options={[['', t('All keys')], ...keyOptions]} value={keyId} onChange={setKeyId} />
        <TextField label={t('Since')} type="date" value={day} onChange={setDay} />
      </div>
      <PagedTable
        label={t('Audit log')}
        pages={pages}
        rowKey={(entry, i) => `${entry.number} ${i}`}
        empty={<Empty icon={ScrollText} title={t('No entries')} />}
        columns={[
          { title: t('Time'), cell: (entry) => formatDateTime(entry.at) },
          { title: t('Who'), cell: (entry) => <>{entry.name ?? t('Without a key')} <small class="muted">{entry.address} {entry.session_id}</small></> },
          { title: t('Action'), cell: (entry) => <><code>{entry.action}</code> {entry.made && <small class="muted">{t('Created {path}', { path: entry.made })}</small>}</> },
          { title: t('Reason'), minor: true, cell: (entry) => entry.reason },
          { title: t('Result'), minor: true, cell: (entry) => <Result entry={entry} /> },
        ]}
      />
    </>
  );
}

/** An entry is written before its action, so it has no status if the node stopped meanwhile. */
function Result({ entry: { status } }: { entry: Api['AuditPage']['items'][number] }) {
  if (!status) return <Badge>{t('Unknown')}</Badge>;
  return status < 400 ? <Badge tone="good">{t('Done')}</Badge> : <Badge tone="bad">{t('Failed ({status})', { status })}</Badge>;
}
