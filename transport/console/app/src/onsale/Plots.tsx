import type { ComponentProps } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { decimalsOf } from '../../../../web/static/event/money.js';
import type { Api } from '../api/types';
import { formatMoney, formatNumber } from '../text/format';
import { t } from '../text/t';
import { Card, Plot, SelectField } from '../ui';
import { rates, secondOf, unitFor } from './history';

/** How much of the sale is plotted, in minutes. */
export const PERIODS = ['all', '60', '10'] as const;
type Period = (typeof PERIODS)[number];

/** Returns the minutes to read: one more than is shown, which the first rates need. */
export const minutesOf = (period: Period) => (period === 'all' ? undefined : Number(period) + 1);

interface Props {
  summary?: Api['SaleSummary'];
  period: Period;
  timeZone?: string;
  /** The event sells nothing. */
  onlyPeople?: boolean;
}

export function Plots({ summary, onPeriod, ...props }: Props & { onPeriod: (period: Period) => void }) {
  const names = { all: t('Whole sale'), 60: t('Last hour'), 10: t('Last 10 minutes') };
  return (
    <div class="onsale-history">
      <Card title={t('History')} actions={<SelectField label={t('Period')} hideLabel value={props.period} onChange={onPeriod} options={PERIODS.map((one) => [one, names[one]])} />}>
        {summary && (summary.history.length > 0 ? <Curves summary={summary} {...props} /> : <p class="muted">{t('The history begins with the first buyer.')}</p>)}
      </Card>
    </div>
  );
}

const compact = new Intl.NumberFormat(undefined, { notation: 'compact', maximumFractionDigits: 2 });

function Curves({ summary: { history, step_seconds, revenue, demand }, period, timeZone, onlyPeople }: Props & { summary: Api['SaleSummary'] }) {
  const first = period === 'all' ? 0 : history.findIndex((point) => secondOf(point) >= secondOf(history.at(-1)!) - 60 * Number(period));
  const points = history.slice(first);
  const shared = { x: points.map(secondOf), timeZone };
  const unit = unitFor(step_seconds);
  const rate = (label: string, field: 'tickets' | 'bookings') => ({ label, values: rates(history, field, unit).slice(first) });
  const line = (label: string, field: 'waiting' | 'inside' | 'admitted_last_minute') => ({ label, values: points.map((point) => point.line?.[field] ?? null) });
  const currency = revenue.at(0)?.currency;
  const people = <FillingPlot {...shared} label={t('People')} series={[line(t('Waiting'), 'waiting'), line(t('Inside'), 'inside')]} />;
  if (onlyPeople) {
    return (
      <div class="onsale-plots">
        {people}
        <FillingPlot {...shared} label={t('Per minute')} series={[line(t('Admissions'), 'admitted_last_minute')]} />
      </div>
    );
  }
  return (
    <div class="onsale-plots">
      <FillingPlot
        {...shared} label={{ 60: t('Per minute'), 3600: t('Per hour'), 86_400: t('Per day') }[unit]} format={(n) => formatNumber(n, n < 10 && n % 1 ? 1 : 0)}
        series={[rate(t('Tickets'), 'tickets'), rate(t('Orders'), 'bookings'), ...(demand && step_seconds <= 60 ? [line(t('Admissions'), 'admitted_last_minute')] : [])]}
      />
      {demand && people}
      {currency
        ? (
          <FillingPlot
            {...shared} label={t('So far')} series={[{ label: t('Revenue in {currency}', { currency }), values: points.map((point) => point.revenue) }]}
            format={(amount) => formatMoney({ amount, currency })} formatAxis={(amount) => compact.format(amount / 10 ** decimalsOf(currency))}
          />
        )
        : <FillingPlot {...shared} label={t('So far')} series={[{ label: t('Tickets'), values: points.map((point) => point.tickets) }]} />}
    </div>
  );
}

/** A plot that is as high as the screen leaves room for. */
function FillingPlot(props: ComponentProps<typeof Plot>) {
  const box = useRef<HTMLDivElement>(null);
  const [height, setHeight] = useState(0);
  useLayoutEffect(() => {
    const resizes = new ResizeObserver(([entry]) => setHeight(Math.floor(entry.contentRect.height)));
    resizes.observe(box.current!);
    return () => resizes.disconnect();
  }, []);
  return (
    <figure>
      <figcaption>{props.label}</figcaption>
      <div ref={box} class="onsale-plot">{height > 0 && <Plot formatAxis={compact.format} {...props} height={height} dense />}</div>
    </figure>
  );
}
