import { Link } from 'wouter-preact';
import { call, send, UsherError } from '../api/client';
import { useLoad, usePages } from '../api/load';
import type { Api } from '../api/types';
import { ChartView } from '../map/StaffMap';
import { eventPath } from '../shell/paths';
import { eventName, eventStart, formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Dialog, Form, Loaded, PagedTable, toast } from '../ui';
import { Exports } from './Exports';
import { chartName, sizeText } from './lists';
import { readVersion } from './stored';

export type Version = Api['ChartVersion'];

export const shortSum = ({ sha256 }: Version) => sha256.slice(0, 8);

/** Reads a page of the caller's events on a version, the latest first. */
export function eventsOn(chartId: string, { sha256 }: Version, page: { after?: string; limit: number }, signal: AbortSignal) {
  return call('GET', '/v1/events', { query: { own: true, descending: true, chart_id: chartId, chart_sha256: sha256, ...page }, signal });
}

interface Props {
  chart: Api['ListedChart'];
  version: Version;
  /** The chart has another current version. */
  onRestored: () => void;
  onClose: () => void;
}

export function VersionDialog({ chart, version, onRestored, onClose }: Props) {
  const { chart_id } = chart;
  const { sha256, stored_at } = version;
  const contents = useLoad((signal) => readVersion(chart_id, sha256, signal), [chart_id, sha256]);
  const events = usePages((after, signal) => eventsOn(chart_id, version, { after, limit: 50 }, signal), [chart_id, sha256]);

  async function restore() {
    const stored = await send('GET', '/v1/charts/{chart_id}', { path: { chart_id }, query: { sha256 } });
    const upload = { body: new Uint8Array(await stored.arrayBuffer()), headers: { 'Content-Type': 'application/json' }, timeout: 120_000 };
    await call('PUT', '/v1/charts/{chart_id}', { ...upload, path: { chart_id }, query: { if_sha256: chart.sha256, allow_duplicate_seats: true } }).catch((error: unknown) => {
      if (!(error instanceof UsherError && error.code === 'chart_replaced')) throw error;
      onRestored();
      throw new Error(t('Somebody has published another version in the meantime. Check the list of versions before you try again.'));
    });
    toast(t('The version is restored.'));
    onRestored();
    onClose();
  }
  return (
    <Dialog wide title={t('Version {sum}', { sum: shortSum(version) })} onClose={onClose}>
      <div class="card-head">
        <p class="muted">{[chartName({ ...version, chart_id }), sizeText(version), stored_at && formatDateTime(stored_at)].filter(Boolean).join(' · ')}</p>
        <div class="row"><Exports chartId={chart_id} sha256={sha256} name={`${chart_id}-${shortSum(version)}`} /></div>
      </div>
      <Loaded load={contents}>{(json) => <ChartView chart={json} height="20rem" />}</Loaded>
      {version.events > 0 && (
        <PagedTable
          label={t('Events on this version')} pages={events} rowKey={(event) => event.event_id}
          columns={[
            { title: t('Event'), cell: (event) => <Link href={eventPath(event.event_id)}>{eventName(event)}</Link> },
            { title: t('Date'), cell: eventStart },
          ]}
        />
      )}
      {sha256 !== chart.sha256 && (
        <Form submit={t('Restore this version')} onSubmit={restore}>
          <p>{t('Restoring makes this the current version, which new events get. Events keep their version until you move them.')}</p>
        </Form>
      )}
    </Dialog>
  );
}
