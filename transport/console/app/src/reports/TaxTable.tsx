import { formatMoney } from '../text/format';
import { t } from '../text/t';
import { fullRateName, type Breakdown } from '../text/tax';
import { Table } from '../ui';

/** An amount by tax rate. It avoids the word "net", which on these screens means "after refunds". */
export function TaxTable({ label, tax, currency }: { label: string; tax: Breakdown; currency: string }) {
  const money = (amount: number) => formatMoney({ amount, currency });
  const rows = (tax.rates ?? []).map((rate) => ({ name: fullRateName(rate), base: rate.base, amount: rate.amount }));
  if (tax.untaxed) rows.push({ name: t('No tax'), base: tax.untaxed, amount: 0 });
  return (
    <>
      <Table
        label={label} rows={rows} rowKey={(row) => row.name}
        columns={[
          { title: t('Tax rate'), total: t('Total'), cell: (row) => row.name },
          { title: t('Before tax'), end: true, total: money(tax.net), cell: (row) => money(row.base) },
          { title: t('Tax'), end: true, total: money(tax.amount), cell: (row) => money(row.amount) },
        ]}
      />
      {rows.reduce((sum, row) => sum + row.base, 0) !== tax.net && <small class="muted">{t('An amount with several taxes is in several rows, but only once in the total.')}</small>}
    </>
  );
}
