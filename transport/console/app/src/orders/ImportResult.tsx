import { useMemo } from 'preact/hooks';
import { Link } from 'wouter-preact';
import type { Api } from '../api/types';
import { orderPath } from '../shell/paths';
import { formatMoney, formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { Badge, Stat, Table } from '../ui';
import { totalOf } from './importing';
import { withLabels } from './importWords';

type Item = Api['ImportedFileItem'];

const lineOf = (where: string) => Number(/(?:line|row) (\d+)/.exec(where)?.[1] ?? 0);

/** Returns why an order was rejected, without the id of its event and the brackets of a list. */
const reasonOf = ({ error, event_id }: Item) => error!.detail.replace(` of ${event_id}`, '').replace(/\[(".*")\]/, '$1');

/** Up to SINGLE similar rejections are listed one by one. More become one line, which names up to NAMED further orders. */
const [SINGLE, NAMED] = [3, 50];

function problemsOf({ items, problems }: Api['ImportedFile']): Api['Warning'][] {
  const groups = new Map<string, Item[]>();
  for (const item of items.filter(({ error }) => error)) {
    const shape = reasonOf(item).replace(/".*"|\S*\d\S*/g, '');
    if (!groups.get(shape)?.push(item)) groups.set(shape, [item]);
  }
  const about = (item: Item, more = '') => ({ where: item.where, problem: t('Order {number}: {problem}', { number: item.order_reference, problem: reasonOf(item) }) + more });
  const rejected = [...groups.values()].flatMap(([first, ...rest]) => {
    if (rest.length < SINGLE) return [first, ...rest].map((item) => about(item));
    const numbers = rest.slice(0, NAMED).map((item) => item.order_reference).join(', ') + (rest.length > NAMED ? ', …' : '');
    return about(first, `; ${t('{n} more orders like it: {numbers}', { n: rest.length, numbers })}`);
  });
  return [...problems, ...rejected].map((one) => ({ ...one, line: lineOf(one.where) })).sort((a, b) => a.line - b.line);
}

const placesOf = ({ seat_ids = [], areas = [] }: Item) => [...seat_ids, ...areas.map(({ area_id, quantity }) => `${quantity} × ${area_id}`)].join(', ');

const eventsOf = ({ event_id, through = event_id }: Item) => (through === event_id ? event_id : `${event_id} – ${through}`);

/** The totals, problems and orders of a preview or an import. `status` is that of the orders that succeed. */
export function ImportResult({ file, status }: { file: Api['ImportedFile']; status: 'valid' | 'imported' }) {
  const { total, existing, problems, accepted, events } = useMemo(() => ({
    total: totalOf(file, status), existing: totalOf(file, 'exists').orders, problems: problemsOf(file),
    accepted: file.items.filter((item) => !item.error), events: new Set(file.items.map((item) => item.event_id)).size,
  }), [file, status]);
  const lines = (label: string, rows: Api['Warning'][]) => rows.length > 0 && (
    <>
      <h3>{label}</h3>
      <Table label={label} rows={rows} rowKey={(_, i) => i} columns={[{ title: t('Where'), cell: (row) => <span class="nowrap">{row.where.replace(/^sheet .*, (?=row \d)/, '')}</span> }, { title: t('What'), cell: (row) => <span class="orders-text">{withLabels(row.problem)}</span> }]} />
    </>
  );
  return (
    <>
      <dl class="stats">
        <Stat label={status === 'valid' ? t('New orders') : t('Imported')} value={formatNumber(total.orders)} note={plural('{n} ticket', '{n} tickets', total.tickets)} />
        {total.amounts.map((amount) => <Stat key={amount.currency} label={t('Sold for')} value={formatMoney(amount)} />)}
        {existing > 0 && <Stat label={t('Already here')} value={formatNumber(existing)} note={t('They stay as they are')} />}
        {problems.length > 0 && <Stat label={t('Problems')} tone="bad" value={formatNumber((file.problems_total ?? 0) + file.items.length - accepted.length)} note={t('Their orders are left out')} />}
      </dl>
      {lines(t('Problems'), problems)}
      {lines(t('Notes'), file.warnings)}
      {accepted.length > 0 && <h3>{t('Orders')}</h3>}
      {accepted.length > 0 && (
        <Table
          label={t('Orders in the file')} rows={accepted} rowKey={(_, i) => i}
          columns={[
            { title: t('Order number'), cell: (item) => (item.booking_id ? <Link href={orderPath(item.booking_id)}>{item.order_reference}</Link> : item.order_reference) },
            { title: t('Seats'), cell: (item) => <span class="orders-text">{placesOf(item)}{(events > 1 || item.through) && <small class="orders-line">{eventsOf(item)}</small>}</span> },
            { title: t('Status'), minor: true, cell: (item) => (item.status === 'exists' ? <Badge>{t('Already here')}</Badge> : <Badge tone="good">{status === 'valid' ? t('New') : t('Imported')}</Badge>) },
            { title: t('Amount'), end: true, cell: (item) => item.amount && formatMoney(item.amount) },
          ]}
        />
      )}
    </>
  );
}
