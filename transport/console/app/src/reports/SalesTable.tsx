import { Link } from 'wouter-preact';
import type { Api } from '../api/types';
import { eventPath } from '../shell/paths';
import { formatMoney, formatNumber, formatPercent } from '../text/format';
import { plural, t } from '../text/t';
import { Table, type Column } from '../ui';
import { eventOf, itemName, keyNames, NO_CURRENCY, paidBack, type By, type Item } from './keys';

type Figures = Api['ReportTotal'];

/** The key of the row that adds up those that are not listed. No other key has a control character. */
const REST = '\0';

/** A report's rows and their sums. Columns that have only zeros are left out, except for the main ones. */
export function SalesTable({ by, sales: { total, items: listed, omitted = 0, rest } }: { by: By; sales: Api['ReportInCurrency'] }) {
  const items = rest ? [...listed, { ...rest, key: REST, name: plural('{n} other', '{n} others', omitted) }] : listed;
  const figure = (title: string, cell: (row: Figures) => string, minor = true): Column<Item> => ({ title, cell, total: cell(total), end: true, minor });
  const priced = total.paid.currency !== NO_CURRENCY;
  const money = (title: string, field: 'paid' | 'owed' | 'charged_back' | 'net' | 'fees' | 'discounts') => priced && figure(title, (row) => formatMoney(row[field]), field !== 'net');
  const name = (item: Item) => (by === 'event' ? <EventCell item={item} /> : <span class={item.key ? undefined : 'muted'}>{itemName(by, item)}</span>);
  const columns = [
    { title: keyNames()[by][0], cell: name, total: t('Total') },
    figure(t('Tickets'), (row) => formatNumber(row.tickets), false),
    items.some((item) => item.capacity) && figure(t('Sold'), (row) => (row.capacity ? formatPercent(row.tickets / row.capacity) : '')),
    by === 'event' && total.checked_in > 0 && figure(t('Checked in'), (row) => formatNumber(row.checked_in)),
    by === 'voucher' && figure(t('Orders'), (row) => formatNumber(row.bookings)),
    by === 'voucher' && money(t('Discounts'), 'discounts'),
    money(t('Paid'), 'paid'),
    priced && figure(t('Refunded'), (row) => formatMoney(paidBack(row))),
    total.owed.amount !== 0 && money(t('To pay out'), 'owed'),
    items.some((item) => item.charged_back.amount !== 0) && money(t('Charged back'), 'charged_back'),
    items.some((item) => item.transferred?.amount) && figure(t('Transferred'), (row) => formatMoney({ ...row.net, amount: row.transferred?.amount ?? 0 })),
    money(t('Net'), 'net'),
    total.fees.amount !== 0 && money(t('Of which fees'), 'fees'),
    items.some((item) => item.tax) && figure(t('Of which tax'), (row) => formatMoney({ ...row.net, amount: row.tax?.amount ?? 0 })),
  ];
  return <Table label={t('Rows of the report')} rows={items} rowKey={(item) => item.key} columns={columns.filter((column) => column !== false)} />;
}

function EventCell({ item }: { item: Item }) {
  const { title, when } = eventOf(item);
  return <><Link href={eventPath(item.key, 'report')}>{title}</Link> <small class="muted report-when">{when}</small></>;
}
