import { ChartColumn } from 'lucide-preact';
import { useRef } from 'preact/hooks';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { t } from '../text/t';
import { Card, Empty, Loaded, Notice, SelectField } from '../ui';
import { useChoice } from './choice';
import { Downloads, type FileQuery } from './Downloads';
import { keyNames, type By } from './keys';
import { SalesPlots } from './SalesPlots';
import { SalesTable } from './SalesTable';
import { TaxTable } from './TaxTable';
import { Totals } from './Totals';
import './reports.css';

/** How often a report is read again, in milliseconds. */
export const REFRESH = 15_000;

interface Props<B extends By> {
  /** What the report is of. It is read again when this changes. */
  subject: unknown;
  /** The first is the default. */
  keys: readonly B[];
  fetchReport(by: B, signal: AbortSignal): Promise<Api['Report']>;
  fetchFile(by: B, query: FileQuery): Promise<Response>;
}

/** The sales of an event or a venue: totals, and rows by a key of the person's choice. */
export function Sales<B extends By>({ subject, keys, fetchReport, fetchFile }: Props<B>) {
  const [by, setBy] = useChoice('by', keys);
  const load = useLoad((signal) => fetchReport(by, signal), [subject, by], { every: REFRESH });
  // The totals do not depend on the key, so they stay while other rows are loaded.
  const last = useRef<{ of: string; report?: Api['Report'] }>(undefined);
  if (load.value || last.current?.of !== JSON.stringify(subject)) last.current = { of: JSON.stringify(subject), report: load.value };
  const { report } = last.current;
  const currencies = report ? inEachCurrency(report).map(({ total }) => total.paid.currency) : [];
  const [currency, setCurrency] = useChoice('currency', currencies);
  const chosen = (of: Api['Report']) => inEachCurrency(of)[currencies.indexOf(currency)];
  return (
    <>
      {currencies.length > 1 && (
        <Notice action={<SelectField label={t('Currency')} hideLabel value={currency} onChange={setCurrency} options={currencies.map((code) => [code, code])} />}>
          {t('There are sales in several currencies, which are not added up. This page shows those in {currency}.', { currency })}
        </Notice>
      )}
      {report && report.events > 0 && <Totals total={chosen(report).total} />}
      <Card
        title={t('Sales')}
        actions={
          <div class="report-actions">
            <SelectField label={t('Sales by')} value={by} onChange={setBy} options={keys.map((key) => [key, keyNames()[key][0]])} />
            <Downloads fetchFile={(query) => fetchFile(by, query)} />
          </div>
        }
      >
        <Loaded load={load}>{(loaded) => <Rows by={by} events={loaded.events} sales={chosen(loaded)} />}</Loaded>
      </Card>
    </>
  );
}

const inEachCurrency = (report: Api['Report']): Api['ReportInCurrency'][] => [report, ...(report.other_currencies ?? [])];

function Rows({ by, events, sales }: { by: By; events: number; sales: Api['ReportInCurrency'] }) {
  const { total, items } = sales;
  if (events === 0) return <Empty icon={ChartColumn} title={t('No events')}>{t('The venue has no events on these dates.')}</Empty>;
  if (total.tickets === 0 && total.paid.amount === 0) return <Empty icon={ChartColumn} title={t('Nothing is sold yet')}>{t('The figures appear here with the first order.')}</Empty>;
  if (by === 'tax') {
    return total.tax ? <TaxTable label={t('Rows of the report')} tax={total.tax} currency={total.net.currency} /> : <Empty icon={ChartColumn} title={t('No tax was charged')}>{t('Set taxes in an event’s tab Prices. They apply to later sales.')}</Empty>;
  }
  return (
    <>
      <SalesPlots by={by} items={items} currency={total.paid.currency} />
      <SalesTable by={by} sales={sales} />
    </>
  );
}
