import { CalendarPlus, Download, Trash2, Upload } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { call, saveAs, send } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { ChartView } from '../map/StaffMap';
import { NotOffered } from '../shell/NotFound';
import { formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Button, Confirm, LinkButton, Loaded, Page, Stat, toast } from '../ui';
import { chartName, findChart, sizeText, UPLOAD_PATH } from './lists';

export function ChartPage({ chartId }: { chartId: string }) {
  const load = useLoad(async (signal) => (/^[\w.-]{1,64}$/.test(chartId) && (await findChart(chartId, signal))) || null, [chartId]);
  const chart = load.value;
  const query = new URLSearchParams({ chart: chartId });
  return (
    <Page
      title={chart ? chartName(chart) : chartId}
      subtitle={chart?.name && chartId}
      actions={chart && <LinkButton kind="primary" icon={CalendarPlus} href={`/events/new?${query}`}>{t('Create an event')}</LinkButton>}
    >
      <Loaded load={load}>{(found) => (found ? <Details chart={found} uploadPath={`${UPLOAD_PATH}?${query}`} /> : <NotOffered />)}</Loaded>
    </Page>
  );
}

function Details({ chart, uploadPath }: { chart: Api['ListedChart']; uploadPath: string }) {
  const [deleting, setDeleting] = useState(false);
  const [, navigate] = useLocation();
  const path = { chart_id: chart.chart_id };
  const download = async () => saveAs(await send('GET', '/v1/charts/{chart_id}', { path }), `${chart.chart_id}.json`);
  return (
    <>
      <dl class="stats">
        <Stat label={t('Seats')} value={formatNumber(chart.seats)} />
        <Stat label={t('Standing places')} value={formatNumber(chart.standing)} />
        <Stat label={t('Sections')} value={formatNumber(chart.sections)} />
        <Stat label={t('Categories')} value={formatNumber(chart.categories)} />
        <Stat label={t('Events')} value={formatNumber(chart.events)} />
      </dl>
      <ChartView chartId={chart.chart_id} height="28rem" />
      <div class="row">
        <LinkButton icon={Upload} href={uploadPath}>{t('Upload a new version')}</LinkButton>
        <ActionButton icon={Download} action={download}>{t('Download')}</ActionButton>
        {chart.events === 0
          ? <Button icon={Trash2} onClick={() => setDeleting(true)}>{t('Delete chart…')}</Button>
          : <small class="muted">{plural('It cannot be deleted while {n} event uses it.', 'It cannot be deleted while {n} events use it.', chart.events)}</small>}
      </div>
      {deleting && (
        <Confirm
          title={t('Delete the chart?')} confirm={t('Delete chart')} onClose={() => setDeleting(false)}
          onConfirm={async (attempt) => {
            await call('DELETE', '/v1/charts/{chart_id}', { ...attempt, path });
            toast(t('The chart is deleted.'));
            navigate('/charts');
          }}
        >
          <p>{t('This deletes {name} ({size}) with all its earlier versions. It cannot be undone.', { name: chartName(chart), size: sizeText(chart) })}</p>
        </Confirm>
      )}
    </>
  );
}
