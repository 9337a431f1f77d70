import { Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad, usePages } from '../api/load';
import type { Api } from '../api/types';
import { eventPath } from '../shell/paths';
import { eventName, eventStart, formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { Badge, Button, Card, Confirm, PagedTable, toast } from '../ui';
import { sizeText } from './lists';
import { eventsOn, shortSum, VersionDialog, type Version } from './VersionDialog';

/** How many of its events a version names in the table. Its dialog lists them all. */
const NAMED = 3;

export function Versions({ chart, onRestored }: { chart: Api['ListedChart']; onRestored: () => void }) {
  const [viewed, setViewed] = useState<Version>();
  const [pruning, setPruning] = useState(false);
  const path = { chart_id: chart.chart_id };
  const pages = usePages((after, signal) => call('GET', '/v1/charts/{chart_id}/versions', { path, query: { after, limit: 50 }, signal }), [chart.chart_id, chart.sha256]);
  const prunable = pages.value && (Boolean(pages.value.next) || pages.value.items.some(({ current, events }) => !current && events === 0));
  return (
    <Card title={t('Versions')} actions={prunable && <Button kind="quiet" icon={Trash2} onClick={() => setPruning(true)}>{t('Delete unused versions…')}</Button>}>
      <PagedTable
        label={t('Versions of the chart')} pages={pages} rowKey={(version) => version.sha256}
        columns={[
          { title: t('Version'), cell: (version) => <><code class="nowrap">{shortSum(version)}</code> {version.current && <Badge tone="good">{t('Current')}</Badge>}</> },
          { title: t('Published'), minor: true, cell: ({ stored_at }) => stored_at && formatDateTime(stored_at) },
          { title: t('Size'), minor: true, cell: sizeText },
          { title: t('Events'), cell: (version) => (version.events > 0 ? <FirstEvents chartId={chart.chart_id} version={version} /> : <span class="muted">{t('None')}</span>) },
          { title: t('Actions'), end: true, cell: (version) => <Button aria-label={t('View version {sum}', { sum: shortSum(version) })} onClick={() => setViewed(version)}>{t('View')}</Button> },
        ]}
      />
      {viewed && <VersionDialog chart={chart} version={viewed} onRestored={onRestored} onClose={() => setViewed(undefined)} />}
      {pruning && (
        <Confirm
          title={t('Delete the unused versions?')} confirm={t('Delete versions')} onClose={() => setPruning(false)}
          onConfirm={async (attempt) => {
            await call('DELETE', '/v1/charts/{chart_id}', { ...attempt, path, query: { old_versions: true } });
            toast(t('The unused versions are deleted.'));
            pages.reload();
          }}
        >
          <p>{t('This deletes the earlier versions that none of your events is on. They cannot be restored afterwards. The current version stays.')}</p>
        </Confirm>
      )}
    </Card>
  );
}

function FirstEvents({ chartId, version }: { chartId: string; version: Version }) {
  const first = useLoad((signal) => eventsOn(chartId, version, { limit: NAMED }, signal), [chartId, version.sha256]).value?.items ?? [];
  if (first.length === 0) return <>{plural('{n} event', '{n} events', version.events)}</>;
  return (
    <ul class="version-events">
      {first.map((event) => <li key={event.event_id}><Link href={eventPath(event.event_id)}>{eventName(event)}</Link> <small class="muted">{eventStart(event)}</small></li>)}
      {version.events > first.length && <li class="muted">{t('and {n} more', { n: version.events - first.length })}</li>}
    </ul>
  );
}
