import { UsherError } from '../api/client';
import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { Notice, Problem } from '../ui';
import type { Basket } from './basket';
import { hasCode } from './holding';
import { typeName } from './names';

/** Explains those of the basket's categories that have only boxes or tables, for which fewer seats or seats apart are no way out. */
function soldWhole({ quantities }: Basket, { chart }: NamedChart): string[] {
  return chart.categories.flatMap(({ name, label }, category) => {
    if (!quantities.some(({ of, id }) => of === 'category' && id === name)) return [];
    const rows = chart.rows.filter(({ first, count }) => chart.category.subarray(first, first + count).includes(category));
    if (!rows.every(({ whole }) => whole)) return [];
    const sizes = [...new Set(rows.map(({ count }) => count))].sort((a, b) => a - b).join(', ');
    return t('{category}: a box or table is only sold whole, with {sizes} seats.', { category: label, sizes });
  });
}

function unavailable({ conflicts = [], areas = [], alternatives = [] }: UsherError, chart: NamedChart, basket: Basket): string[] {
  const list = (ids: string[]) => ids.map(chart.label).join('; ');
  const texts = areas.map(({ area_id, left = 0 }) => plural('{area} has {n} place left.', '{area} has {n} places left.', left, { area: chart.areaLabel(area_id) }));
  if (conflicts.length > 0) texts.push(t('Not available: {seats}.', { seats: list(conflicts.map(({ seat_id }) => seat_id)) }));
  if (alternatives.length > 0) texts.push(t('Available nearby: {seats}.', { seats: list(alternatives[0]) }));
  if (texts.length > 0) return texts;
  const wholes = soldWhole(basket, chart);
  return wholes.length > 0 ? [t('These seats are not available.'), ...wholes] : [t('There are not that many available seats side by side. Let them be apart, take fewer, or name seats.')];
}

/** Gives an error about ticket types their names, and their dates in the event's time zone. */
export function withTypeNames(error: unknown, event: Api['Event']): unknown {
  if (!hasCode(error, 'tickets_missing', 'ticket_type_sold_out', 'ticket_type_not_on_sale')) return error;
  const type = typeName(event, error.ticket_type);
  const at = (moment: string) => ({ type, time: formatDateTime(moment, event.timezone) });
  const detail = error.from ? t('The ticket type {type} goes on sale on {time}. Choose another type.', at(error.from))
    : error.until ? t('The ticket type {type} was on sale until {time}. Choose another type.', at(error.until)) : error.detail;
  return new UsherError({ ...error, detail, ticket_type: type, needs: error.needs?.map((other) => typeName(event, other)) });
}

/** Says why a basket cannot be sold, with the names of seats and types in place of their ids. */
export function Refusal({ error, event, chart, basket }: { error: unknown; event: Api['Event']; chart: NamedChart; basket: Basket }) {
  if (hasCode(error, 'seats_unavailable')) return <Notice tone="bad">{unavailable(error, chart, basket).join(' ')}</Notice>;
  return <Problem error={withTypeNames(error, event)} />;
}
