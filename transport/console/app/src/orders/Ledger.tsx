import type { ComponentChildren } from 'preact';
import type { Api } from '../api/types';
import { TaxTable } from '../reports/TaxTable';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { taxAmounts } from '../text/tax';
import { Badge, Card, Table } from '../ui';
import { eventIn, grouped, type Order } from './order';
import { methodName, money, sellerName } from './words';

/** With `dates`, it is the sum of so many events' shares. */
type Entry = Api['LedgerEntry'] & { dates?: number };

export function entryName({ type, reason }: Entry): string {
  if (type === 'payment') return reason === 'move' ? t('Surcharge') : t('Sale');
  if (reason === 'waived') return t('Refund of kept money');
  if (reason === 'repayment') return t('Tax moved between payments');
  if (type === 'refund') return reason === 'move' ? t('Refund of a difference') : reason === 'resale' ? t('Refund after resale') : t('Refund');
  return {
    kept: t('Kept'), chargeback: t('Chargeback'), chargeback_reversal: t('Chargeback reversed'), tax_adjustment: t('Tax changed by a move'),
    transfer_out: t('Transferred out'), transfer_in: t('Transferred in'),
  }[type];
}

function EntryState({ entry }: { entry: Entry }) {
  if (entry.refused) return <Badge tone="bad">{t('Refund refused')}</Badge>;
  if (entry.state === 'succeeded') return entry.paid_out_at ? <Badge tone="good">{t('Paid out')}</Badge> : null;
  return { pending: <Badge tone="info">{t('In progress')}</Badge>, owed: <Badge tone="warn">{t('To pay out')}</Badge>, cancelled: <Badge>{entry.type === 'kept' ? t('No longer kept') : t('Not made')}</Badge> }[entry.state];
}

const isOutgoing = ({ type }: Entry) => type === 'refund' || type === 'chargeback' || type === 'transfer_out';

/** The amounts that count add up to the ledger's net. The others are in brackets. */
function amountOf(entry: Entry, currency: string) {
  if (entry.type === 'kept' || entry.state === 'cancelled') return <span class="muted">({money(entry.amount, currency)})</span>;
  return `${isOutgoing(entry) ? '−' : ''}${money(entry.amount, currency)}`;
}

/** Adds up the shares that the dates of a series have in one payment or refund. */
function summed(entries: Entry[]): Entry[] {
  return grouped(entries, (e) => [e.type, e.reason, e.state, e.refused, e.at, e.payment_id, e.paid_out_at, e.type === 'tax_adjustment' && e.event_id]).flatMap((shares) => {
    const dates = new Set(shares.map((share) => share.event_id)).size;
    return dates === 1 ? shares : { ...shares[0], dates, tax: undefined, amount: shares.reduce((sum, share) => sum + share.amount, 0) };
  });
}

export function Ledger({ order, actions }: { order: Order; actions?: ComponentChildren }) {
  const { ledger } = order.booking;
  if (!ledger) return null;
  const about = (entry: Entry) => [entry.at && formatDateTime(entry.at, order.event.timezone), entry.dates ? plural('{n} date', '{n} dates', entry.dates) : eventIn(order, entry.event_id)].filter(Boolean).join(' · ');
  const methodOf = (entry: Entry) => !entry.type.startsWith('transfer') && methodName(entry.paid_out_with ?? entry.method);
  const taxOf = (entry: Entry) => entry.state !== 'cancelled' && <small class="orders-line">{taxAmounts(entry.tax, ledger.currency, isOutgoing(entry) ? -1 : 1)}</small>;
  return (
    <Card title={t('Ledger')} actions={actions}>
      <Table
        label={t('Ledger entries')} rows={order.booking.series ? summed(ledger.entries) : ledger.entries} rowKey={(_, i) => i}
        columns={[
          { title: t('Entry'), total: t('Net'), cell: (entry) => <span class="orders-text">{entryName(entry)} <EntryState entry={entry} /><small class="orders-line">{about(entry)}</small>{taxOf(entry)}<small class="orders-line orders-phone">{methodOf(entry)}</small></span> },
          { title: t('Method'), minor: true, cell: methodOf },
          { title: t('By'), minor: true, cell: (entry) => (entry.type === 'payment' ? sellerName(entry.seller) : entry.paid_out_by) },
          { title: t('Amount'), end: true, total: money(ledger.net, ledger.currency), cell: (entry) => amountOf(entry, ledger.currency) },
        ]}
      />
      {ledger.tax?.rates && <TaxTable label={t('Tax in this order')} tax={ledger.tax} currency={ledger.currency} />}
    </Card>
  );
}
