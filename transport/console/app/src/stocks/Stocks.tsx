import { Boxes, Diff } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link, Route, Switch } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad, usePages, type Pages } from '../api/load';
import type { Api } from '../api/types';
import { sellerName } from '../orders/words';
import { may, worksFor } from '../session/caller';
import { NotFound } from '../shell/NotFound';
import { stockPath } from '../shell/paths';
import { formatDateTime, formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, Empty, Loaded, Page, PagedTable, SearchField, Table } from '../ui';
import { venueName } from '../venues/known';
import { AdjustDialog, type Levels } from './AdjustDialog';

type Change = Api['AdjustmentPage']['items'][number];

/** How many items of one adjustment the history names. A delivery may have thousands. */
const NAMED_ITEMS = 5;

/** Only a stock's staff get this page, and their levels have all fields. */
const fullLevels = (stock: Api['StockLevels']) => stock.items as Levels;

const byName = new Intl.Collator(undefined, { numeric: true }).compare;

export function Stocks() {
  return (
    <Switch>
      <Route path="/stocks"><StockList /></Route>
      <Route path="/stocks/:id">{({ id }) => (worksFor(id.split(':')[0]) ? <StockPage key={id} stock_id={id} /> : <NotFound />)}</Route>
      <Route><NotFound /></Route>
    </Switch>
  );
}

function StockList() {
  const pages = usePages((after, signal) => call('GET', '/v1/stocks', { query: { after }, signal }), []);
  return (
    <Page title={t('Stock')}>
      <PagedTable
        label={t('Stocks')} pages={pages} rowKey={(stock) => stock.event_id}
        empty={<Empty icon={Boxes} title={t('No stock yet')}><p>{t('A stock counts goods that your own shop sells. It appears here after its first delivery.')}</p></Empty>}
        columns={[
          { title: t('Stock'), cell: (stock) => <Link href={stockPath(stock.event_id)}>{stock.name || stock.event_id}</Link> },
          { title: t('Venue'), minor: true, cell: (stock) => venueName(stock.venue_id) },
          { title: t('Items'), end: true, cell: (stock) => formatNumber(stock.areas?.length ?? 0) },
        ]}
      />
    </Page>
  );
}

function StockPage({ stock_id }: { stock_id: string }) {
  const path = { stock_id };
  const levels = useLoad((signal) => call('GET', '/v1/stocks/{stock_id}', { path, query: { consistency: 'leader' }, signal }), [stock_id], { every: 5000 });
  const history = usePages((after, signal) => call('GET', '/v1/stocks/{stock_id}/adjustments', { path, query: { after }, signal }), [stock_id]);
  // The dialog keeps the levels that it was opened with, because a stocktake must notice what has been sold since.
  const [adjusting, setAdjusting] = useState<Levels>();
  const items = levels.value && fullLevels(levels.value);
  function adjusted() {
    levels.reload();
    history.reload();
  }
  return (
    <Page title={stock_id} actions={may('make') && items && Object.keys(items).length > 0 && <Button kind="primary" icon={Diff} onClick={() => setAdjusting(items)}>{t('Adjust…')}</Button>}>
      <Card title={t('Levels')}><Loaded load={levels}>{(stock) => <LevelTable levels={fullLevels(stock)} />}</Loaded></Card>
      <Card title={t('Adjustments')}><History pages={history} /></Card>
      {adjusting && <AdjustDialog stock_id={stock_id} levels={adjusting} items={Object.keys(adjusting).sort(byName)} onAdjusted={adjusted} onClose={() => setAdjusting(undefined)} />}
    </Page>
  );
}

function LevelTable({ levels }: { levels: Levels }) {
  const [search, setSearch] = useState('');
  const items = Object.keys(levels).filter((item) => item.toLowerCase().includes(search.trim().toLowerCase())).sort(byName);
  const column = (title: string, field: keyof Levels[string], minor = false) => ({ title, minor, end: true, cell: (item: string) => formatNumber(levels[item][field]) });
  return (
    <>
      <SearchField label={t('Find an item')} value={search} onChange={setSearch} />
      <Table
        label={t('Levels')} rows={items} rowKey={(item) => item} empty={<p class="muted">{t('No items')}</p>}
        columns={[
          { title: t('Item'), cell: (item) => item },
          column(t('Free'), 'free'), column(t('Held'), 'held', true), column(t('Blocked'), 'blocked', true), column(t('On hand'), 'on_hand'), column(t('Sold'), 'sold'),
        ]}
      />
    </>
  );
}

function History({ pages }: { pages: Pages<Change> }) {
  return (
    <PagedTable
      label={t('Adjustments')} pages={pages} rowKey={(_, i) => i} empty={<p class="muted">{t('No entries')}</p>}
      columns={[
        { title: t('Time'), cell: (change) => formatDateTime(change.at) },
        { title: t('Change'), cell: (change) => <Deltas {...change} /> },
        { title: t('Who'), minor: true, cell: (change) => sellerName(change.by) },
      ]}
    />
  );
}

function Deltas({ counts, reason }: Change) {
  const items = Object.keys(counts).sort(byName);
  const more = items.length - NAMED_ITEMS;
  return (
    <>
      {items.slice(0, NAMED_ITEMS).map((item) => <p key={item}>{item}: {counts[item] > 0 && '+'}{formatNumber(counts[item])}</p>)}
      {more > 0 && <p>{plural('and {n} more item', 'and {n} more items', more)}</p>}
      {reason && <q class="muted">{reason}</q>}
    </>
  );
}
