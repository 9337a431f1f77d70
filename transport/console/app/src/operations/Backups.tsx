import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { BASE } from '../api/base';
import { call, saveAs, send, UsherError } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { formatDateTime, formatNumber, formatToSecond, localTimeOf } from '../text/format';
import { t } from '../text/t';
import { Badge, Button, Card, Confirm, Facts, Loaded, Notice, toast } from '../ui';

/** How long the server may take to begin a backup, in milliseconds. */
const BEGIN_TIMEOUT = 120_000;

export function Backups() {
  const load = useLoad((signal) => call('GET', '/v1/admin/backup/status', { signal }), [], { every: 5000 });
  const [asking, setAsking] = useState(false);

  async function download({ reason }: { reason: string }) {
    const response = await send('GET', '/v1/admin/backup', { reason, timeout: BEGIN_TIMEOUT, attempts: 1 }).catch((error: unknown) => {
      if (!(error instanceof UsherError && error.code === 'forbidden')) throw error;
      throw new Error(t('Downloading a backup needs an admin who is signed in, on a server that does not trust callers without a key.'), { cause: error });
    });
    await saveAs(response, `usher-${localTimeOf(Date.now()).replace(':', '')}.backup`);
    toast(t('The backup is complete.'));
  }
  return (
    <div class="columns">
      <Card title={t('Continuous backup')}>
        <Loaded load={load}>{(status) => <Continuous status={status} />}</Loaded>
      </Card>
      <Card title={t('Backup file')}>
        <p>{t('One file with all data as it is now. Sales continue while it is made.')}</p>
        <div class="row"><Button icon={Download} onClick={() => setAsking(true)}>{t('Download a backup')}</Button></div>
      </Card>
      {asking && (
        <Confirm title={t('Download a backup')} confirm={t('Download')} onConfirm={download} onClose={() => setAsking(false)}>
          <p>{t('The file is not encrypted. It has the details of all buyers, and the keys that sign tickets.')}</p>
        </Confirm>
      )}
    </div>
  );
}

function Continuous({ status }: { status: Api['BackupStatus'] }) {
  if (!status.enabled) {
    return <Notice tone="warn">{t('It is off. If all disks are lost, so is every sale since the last backup file.')} <a href={`${BASE}/docs/operations/backup`}>{t('Set it up')}</a></Notice>;
  }
  const moment = (at?: string) => at && formatDateTime(at);
  return (
    <>
      {status.conflict && <Notice tone="bad">{t('The store belongs to another cluster.')}</Notice>}
      {status.error && <Notice tone="bad">{status.error}</Notice>}
      {status.gaps?.map(({ from, to }) => (
        <Notice key={from} tone={to ? 'warn' : 'bad'}>
          {to
            ? t('The backup has a gap: no moment from {from} to {to} can be restored.', { from: formatToSecond(from), to: formatToSecond(to) })
            : t('The backup has a gap: nothing after {from} can be restored until new snapshots are uploaded.', { from: formatToSecond(from) })}
        </Notice>
      ))}
      <Facts
        items={[
          [t('State'), status.restorable ? <Badge tone="good">{t('Restorable')}</Badge> : <Badge tone="warn">{t('Not restorable yet')}</Badge>],
          [t('Lag'), t('{seconds} s', { seconds: formatNumber(status.lag_seconds, 1) })],
          [t('Restorable from'), moment(status.oldest)],
          [t('Restorable until'), moment(status.newest)],
          [t('Last snapshot'), moment(status.last_snapshot)],
          [t('Written by'), status.shipper],
        ]}
      />
    </>
  );
}
