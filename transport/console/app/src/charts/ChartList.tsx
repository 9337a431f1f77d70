import { LayoutGrid, SearchX } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { usePages, useSettled } from '../api/load';
import { chartPath } from '../shell/paths';
import { plural, t } from '../text/t';
import { Badge, Empty, Loaded, MAX_NAME_SEARCH, Page, SearchField } from '../ui';
import type { Entry } from './entries';
import { chartName, listEntries, sizeText } from './lists';
import { NewChartLinks } from './NewChartLinks';
import { subjectOf } from './stored';
import { Thumbnail, useInSight } from './Thumbnail';

export function ChartList() {
  const [search, setSearch] = useState('');
  const q = useSettled(search.trim());
  const pages = usePages((after, signal) => listEntries(q, after, signal), [q]);
  const none = q ? <Empty icon={SearchX} title={t('No charts match')} /> : (
    <Empty icon={LayoutGrid} title={t('No charts yet')}>
      <p>{t('A chart has the seats and standing areas of a venue. Draw yours, starting from a template, or upload a spreadsheet or a plan from seats.io or pretix.')}</p>
    </Empty>
  );
  return (
    <Page title={t('Charts')} actions={<NewChartLinks />}>
      <div class="toolbar"><SearchField label={t('Search charts')} maxLength={MAX_NAME_SEARCH} value={search} onChange={setSearch} /></div>
      <Loaded load={pages}>
        {({ items, next }) => (items.length === 0 && !next ? none : (
          <>
            <ul class="chart-tiles" aria-label={t('Charts')}>{items.map((entry) => <Tile key={entry.chart_id} entry={entry} />)}</ul>
            {next && <End key={next} onReached={pages.more} />}
          </>
        ))}
      </Loaded>
    </Page>
  );
}

function Tile({ entry }: { entry: Entry }) {
  const { chart_id, chart, draft } = entry;
  const shown = chart ?? draft;
  return (
    <li class="chart-tile">
      <Thumbnail subject={subjectOf(entry)} />
      <Link href={chartPath(chart_id)}>{chartName(shown)}</Link>
      {chartName(shown) !== chart_id && <small>{chart_id}</small>}
      <small>{[sizeText(shown), chart?.events && plural('{n} event', '{n} events', chart.events)].filter(Boolean).join(' · ')}</small>
      <DraftBadge entry={entry} />
    </li>
  );
}

export function DraftBadge({ entry: { chart, draft } }: { entry: Entry }) {
  if (!chart) return <Badge tone="info">{t('Draft')}</Badge>;
  return draft?.edited ? <Badge tone="warn">{t('Unpublished changes')}</Badge> : null;
}

/** An empty element after the list, which calls `onReached` when it is scrolled into view. */
function End({ onReached }: { onReached: () => void }) {
  const end = useRef<HTMLDivElement>(null);
  const inSight = useInSight(end);
  useEffect(() => void (inSight && onReached()), [inSight, onReached]);
  return <div ref={end} />;
}
