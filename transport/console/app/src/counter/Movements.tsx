import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { orderPath } from '../shell/paths';
import { eventName, formatDateTime, formatDay, formatMoney, formatTime } from '../text/format';
import { plural, t } from '../text/t';
import { Table } from '../ui';
import { tenderName } from './payment';

function what({ type, tickets }: Api['TillEntry']): string {
  return type === 'payout' ? t('Refund paid out') : type === 'move' ? t('Surcharge') : plural('{n} ticket', '{n} tickets', tickets);
}

const isToday = (moment: string) => new Date(moment).toDateString() === new Date().toDateString();

/** Loads what events are called. Until then, and if that fails, their ids are shown. */
function useEventNames(entries: Api['TillEntry'][]): Map<string, string> | undefined {
  const ids = [...new Set(entries.map(({ event_id }) => event_id))].sort();
  return useLoad(async (signal) => {
    const events = await Promise.all(ids.map((event_id) => call('GET', '/v1/events/{event_id}', { path: { event_id }, signal })));
    return new Map(events.map((event) => [event.event_id, `${eventName(event)}, ${formatDay(event.event_date)}`]));
  }, ids).value;
}

/** The newest sales and payouts of a till. Times are those of the desk, since the events can be in several zones. */
export function Movements({ report: { entries, entry_count } }: { report: Api['TillReport'] }) {
  const names = useEventNames(entries);
  return (
    <>
      <Table
        label={t('Newest sales and payouts')} rows={entries} rowKey={(_, i) => i}
        columns={[
          { title: t('Time'), cell: ({ at }) => (isToday(at) ? formatTime(at) : formatDateTime(at)) },
          { title: t('Order'), cell: (one) => <Link href={orderPath(one.booking_id)}>{what(one)}</Link> },
          { title: t('Event'), minor: true, cell: (one) => names?.get(one.event_id) ?? one.event_id },
          { title: t('Payment'), cell: (one) => tenderName(one.method) },
          { title: t('Amount'), end: true, cell: formatMoney },
        ]}
      />
      {entry_count > entries.length && <p class="muted">{t('These are the newest {shown} of {all}. The CSV file has them all.', { shown: entries.length, all: entry_count })}</p>}
    </>
  );
}
