import { decimalsOf } from '../../../../web/static/event/money.js';
import { formatMoney, formatNumber } from '../text/format';
import { t } from '../text/t';
import { Plot } from '../ui';
import { byDate, DAY, largest, MOST_BARS, periods, type Bar } from './bars';
import { itemName, NO_CURRENCY, type By, type Item } from './keys';

/** Plots the tickets and the net of a report's rows, side by side. */
export function SalesPlots({ by, items, currency }: { by: By; items: Item[]; currency: string }) {
  const money = (amount: number) => formatMoney({ amount, currency });
  const decimals = decimalsOf(currency);
  const shortMoney = (amount: number) => formatNumber(amount / 10 ** decimals, amount % 10 ** decimals === 0 ? 0 : decimals);
  return (
    <div class="columns">
      <Bars title={t('Tickets')} {...barsOf(by, items, (item) => item.tickets)} />
      {currency !== NO_CURRENCY && <Bars title={t('Net in {currency}', { currency })} {...barsOf(by, items, (item) => item.net.amount)} format={money} formatAxis={shortMoney} />}
    </div>
  );
}

function barsOf(by: By, items: Item[], valueOf: (item: Item) => number): { bars: Bar[]; note?: string } {
  if (by !== 'day') {
    const bars = largest(items.map((item) => ({ name: itemName(by, item), value: valueOf(item) })));
    return { bars: by === 'event' ? byDate(bars) : bars, note: items.length > MOST_BARS ? t('the largest {n}', { n: MOST_BARS }) : undefined };
  }
  const { length, sums } = periods(items.map((item) => [Date.parse(item.key), valueOf(item)]), [DAY, 7 * DAY]);
  const names = new Intl.DateTimeFormat(undefined, { day: 'numeric', month: 'short', year: sums.length * length > 300 * DAY ? 'numeric' : undefined, timeZone: 'UTC' });
  return { bars: sums.map(([start, value]) => ({ name: names.format(start), value })), note: length === DAY ? t('per day') : t('per {n} days', { n: length / DAY }) };
}

interface BarsProps {
  title: string;
  note?: string;
  bars: Bar[];
  format?: (value: number) => string;
  formatAxis?: (value: number) => string;
}

export function Bars({ title, note, bars, ...formats }: BarsProps) {
  return (
    <figure class="report-plot">
      <figcaption>{title} {note && <span class="muted">{note}</span>}</figcaption>
      <Plot label={title} x={bars.map((bar) => bar.name)} series={[{ label: title, values: bars.map((bar) => bar.value) }]} height={170} {...formats} />
    </figure>
  );
}
