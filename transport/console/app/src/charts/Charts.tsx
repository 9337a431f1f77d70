import { LayoutGrid, SearchX, Upload } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link, Route, Switch } from 'wouter-preact';
import { call } from '../api/client';
import { usePages, useSettled } from '../api/load';
import { NotFound } from '../shell/NotFound';
import { chartPath } from '../shell/paths';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Empty, LinkButton, Page, PagedTable, SearchField } from '../ui';
import { ChartPage } from './ChartPage';
import { ChartUpload } from './ChartUpload';
import { DesignPage } from './DesignPage';
import { chartName, UPLOAD_PATH } from './lists';

export function Charts() {
  return (
    <Switch>
      <Route path="/charts" component={ChartList} />
      <Route path={UPLOAD_PATH} component={ChartUpload} />
      <Route path="/charts/:id/design">{({ id }) => <DesignPage key={id} chartId={id} />}</Route>
      <Route path="/charts/:id">{({ id }) => <ChartPage key={id} chartId={id} />}</Route>
      <Route component={NotFound} />
    </Switch>
  );
}

function ChartList() {
  const [search, setSearch] = useState('');
  const q = useSettled(search.trim());
  const pages = usePages((after, signal) => call('GET', '/v1/charts', { query: { q, after, limit: 50 }, signal }), [q]);
  const none = (
    <Empty icon={LayoutGrid} title={t('No charts yet')}>
      <p>{t('A chart lists the seats and standing areas of a venue. Upload a spreadsheet, or a plan from seats.io or pretix.')}</p>
    </Empty>
  );
  return (
    <Page title={t('Charts')} actions={<LinkButton kind="primary" icon={Upload} href={UPLOAD_PATH}>{t('Upload a chart')}</LinkButton>}>
      <div class="toolbar"><SearchField label={t('Search charts')} value={search} onChange={setSearch} /></div>
      <PagedTable
        label={t('Charts')}
        pages={pages}
        rowKey={(chart) => chart.chart_id}
        empty={q ? <Empty icon={SearchX} title={t('No charts match')} /> : none}
        columns={[
          { title: t('Chart'), cell: (chart) => <Link href={chartPath(chart.chart_id)}>{chartName(chart)}</Link> },
          { title: t('Short name'), minor: true, cell: (chart) => chart.chart_id },
          { title: t('Seats'), end: true, cell: (chart) => formatNumber(chart.seats) },
          { title: t('Standing'), end: true, cell: (chart) => formatNumber(chart.standing) },
          { title: t('Categories'), end: true, minor: true, cell: (chart) => formatNumber(chart.categories) },
          { title: t('Events'), end: true, cell: (chart) => formatNumber(chart.events) },
        ]}
      />
    </Page>
  );
}
