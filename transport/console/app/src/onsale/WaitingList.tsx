import { call } from '../api/client';
import { usePages } from '../api/load';
import type { Api } from '../api/types';
import { useChart } from '../map/seats';
import { formatDateTime, formatMoney, formatNumber } from '../text/format';
import { t } from '../text/t';
import { Button, Card, PagedTable } from '../ui';

/** The parties that wait for seats to come back, in their order. */
export function WaitingList({ event }: { event: Api['Event'] }) {
  const path = { event_id: event.event_id };
  const pages = usePages((after, signal) => call('GET', '/v1/events/{event_id}/waitlist', { path, query: { status: 'waiting', after }, signal }), [path]);
  const labels = useChart(event).value?.chart.categories;
  const labelOf = (category = '') => labels?.find(({ name }) => name === category)?.label || category;
  return (
    <Card title={t('Waiting list')} actions={<Button kind="quiet" onClick={pages.reload}>{t('Refresh')}</Button>}>
      <PagedTable
        label={t('Parties on the waiting list')} pages={pages} rowKey={(party) => party.entry_id} empty={<p class="muted">{t('Nobody is waiting for seats to come back.')}</p>}
        columns={[
          { title: t('Joined'), minor: true, cell: (party) => formatDateTime(party.joined_at, event.timezone) },
          { title: t('Categories'), cell: ({ choices, category }) => (choices?.categories ?? [category]).map(labelOf).join(', ') || t('Any category') },
          { title: t('Tickets'), end: true, cell: (party) => formatNumber(party.quantity) },
          { title: t('Most per ticket'), end: true, cell: ({ choices }) => (choices?.max_price ? formatMoney(choices.max_price) : '–') },
        ]}
      />
    </Card>
  );
}
