import { Link } from 'wouter-preact';
import type { Api } from '../api/types';
import { EventName } from '../shell/names';
import { orderPath } from '../shell/paths';
import { formatDateTime, formatMoney, formatTime } from '../text/format';
import { plural, t } from '../text/t';
import { Table } from '../ui';
import { tenderName } from './payment';

function describeEntry({ type, tickets }: Api['TillEntry']): string {
  if (type === 'tax_adjustment') return t('Tax changed by a move or a refund');
  return type === 'payout' ? t('Refund paid out') : type === 'move' ? t('Surcharge') : plural('{n} ticket', '{n} tickets', tickets);
}

const isToday = (moment: string) => new Date(moment).toDateString() === new Date().toDateString();

/** The newest sales and payouts of a till. Times are those of the desk, since the events can be in several zones. */
export function Movements({ report: { entries, entry_count } }: { report: Api['TillReport'] }) {
  const taxColumn = { title: t('Of which tax'), end: true, minor: true, cell: ({ tax, currency }: Api['TillEntry']) => tax && formatMoney({ amount: tax.amount, currency }) };
  return (
    <>
      <Table
        label={t('Newest sales and payouts')} rows={entries} rowKey={(_, i) => i}
        columns={[
          { title: t('Time'), cell: ({ at }) => (isToday(at) ? formatTime(at) : formatDateTime(at)) },
          { title: t('Order'), cell: (one) => <Link href={orderPath(one.booking_id)}>{describeEntry(one)}</Link> },
          { title: t('Event'), minor: true, cell: (one) => <EventName id={one.event_id} /> },
          { title: t('Payment'), cell: (one) => tenderName(one.method) },
          { title: t('Amount'), end: true, cell: formatMoney },
          ...(entries.some((one) => one.tax) ? [taxColumn] : []),
        ]}
      />
      {entry_count > entries.length && <p class="muted">{t('These are the newest {shown} of {all}. The CSV file has them all.', { shown: entries.length, all: entry_count })}</p>}
    </>
  );
}
