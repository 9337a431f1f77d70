import { ArrowLeft } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { BASE } from '../api/base';
import { client } from '../api/client';
import { useLoad } from '../api/load';
import { Designer } from '../designer/Designer';
import { NotOffered } from '../shell/NotFound';
import { chartPath } from '../shell/paths';
import { t } from '../text/t';
import { Page, useTitle } from '../ui';
import { chartName, findEntry } from './lists';
import { isChartId, isOwn } from './ShortName';
import './design.css';

export function DesignPage({ chartId }: { chartId: string }) {
  return isChartId(chartId) && isOwn(chartId) ? <OwnChart chartId={chartId} /> : <Page title={chartId}><NotOffered /></Page>;
}

/** The designer needs all the room, so the navigation is hidden. */
function OwnChart({ chartId }: { chartId: string }) {
  const load = useLoad((signal) => findEntry(chartId, signal), [chartId]);
  const entry = load.value;
  useTitle(t('Design {name}', { name: entry ? chartName(entry.chart ?? entry.draft) : chartId }));
  const label = entry === null ? t('Back to the charts') : t('Back to the chart');
  const back = <Link href={entry === null ? '/charts' : chartPath(chartId)} className="button quiet" aria-label={label} title={label}><ArrowLeft size={16} aria-hidden /></Link>;
  return <div class="design-page"><Designer client={client} server={BASE} chartId={chartId} leading={back} onPublished={load.reload} /></div>;
}
