import { CalendarPlus, Copy, PencilRuler, Trash2, Upload } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { ChartView } from '../map/StaffMap';
import { NotOffered } from '../shell/NotFound';
import { designPath } from '../shell/paths';
import { formatDateTime, formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { Button, LinkButton, Loaded, Notice, Page, Stat } from '../ui';
import { DraftBadge } from './ChartList';
import { CopyDialog, DeleteDialog } from './dialogs';
import type { Entry } from './entries';
import { Exports } from './Exports';
import { chartName, findEntry, UPLOAD_PATH } from './lists';
import { isChartId } from './ShortName';
import { subjectOf } from './stored';
import { Versions } from './Versions';

export function ChartPage({ chartId }: { chartId: string }) {
  const load = useLoad(async (signal) => (isChartId(chartId) ? findEntry(chartId, signal) : null), [chartId]);
  const entry = load.value;
  const title = entry ? chartName(entry.chart ?? entry.draft) : chartId;
  return (
    <Page
      title={title}
      subtitle={entry && <>{title !== chartId && chartId}<DraftBadge entry={entry} /></>}
      actions={entry && (
        <>
          <LinkButton kind={entry.chart ? 'plain' : 'primary'} icon={PencilRuler} href={designPath(chartId)}>{t('Edit in the designer')}</LinkButton>
          {entry.chart && <LinkButton kind="primary" icon={CalendarPlus} href={`/events/new?${new URLSearchParams({ chart: chartId })}`}>{t('Create an event')}</LinkButton>}
        </>
      )}
    >
      <Loaded load={load}>{(found) => (found ? <Details entry={found} onChange={load.reload} /> : <NotOffered />)}</Loaded>
    </Page>
  );
}

function Details({ entry, onChange }: { entry: Entry; onChange: () => void }) {
  const [dialog, setDialog] = useState<'copy' | 'delete'>();
  const { chart_id, chart, draft } = entry;
  const subject = subjectOf(entry);
  const contents = useLoad(async (signal) => subject.load(signal), [subject.key]);
  const close = () => setDialog(undefined);
  return (
    <>
      {draft && (!chart || draft.edited) && (
        <Notice>{chart ? t('The map below is the published version.') : t('Publish this draft in the designer to create events on it.')} {savedText(draft)}</Notice>
      )}
      {chart && (
        <dl class="stats">
          <Stat label={t('Seats')} value={formatNumber(chart.seats)} />
          <Stat label={t('Standing places')} value={formatNumber(chart.standing)} />
          <Stat label={t('Sections')} value={formatNumber(chart.sections)} />
          <Stat label={t('Categories')} value={formatNumber(chart.categories)} />
          <Stat label={t('Events')} value={formatNumber(chart.events)} />
        </dl>
      )}
      <Loaded load={contents}>{(json) => <ChartView chart={json} height="28rem" />}</Loaded>
      <div class="row">
        <Button icon={Copy} onClick={() => setDialog('copy')}>{t('Copy…')}</Button>
        {chart && <Exports chartId={chart_id} sha256={chart.sha256} />}
        {chart && <LinkButton icon={Upload} href={`${UPLOAD_PATH}?${new URLSearchParams({ chart: chart_id })}`}>{t('Upload a new version')}</LinkButton>}
        {chart?.events
          ? <small class="muted">{plural('It cannot be deleted while {n} event uses it.', 'It cannot be deleted while {n} events use it.', chart.events)}</small>
          : <Button icon={Trash2} onClick={() => setDialog('delete')}>{t('Delete chart…')}</Button>}
      </div>
      {chart && <Versions chart={chart} onRestored={onChange} />}
      {dialog === 'copy' && <CopyDialog entry={entry} onClose={close} />}
      {dialog === 'delete' && <DeleteDialog entry={entry} onClose={close} />}
    </>
  );
}

function savedText({ saved_at, saved_by }: Api['Draft']): string {
  const when = formatDateTime(saved_at);
  return saved_by ? t('The draft was last changed on {when} by {name}.', { name: saved_by, when }) : t('The draft was last changed on {when}.', { when });
}
