import { UsherError } from '../api/client';
import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { Notice, Problem } from '../ui';
import { hasCode } from './holding';
import { typeName } from './names';

function unavailable({ conflicts = [], areas = [], alternatives = [] }: UsherError, chart: NamedChart): string[] {
  const list = (ids: string[]) => ids.map(chart.label).join('; ');
  const texts = areas.map(({ area_id, left = 0 }) => plural('{area} has {n} place left.', '{area} has {n} places left.', left, { area: chart.areaLabel(area_id) }));
  if (conflicts.length > 0) texts.push(t('Not available: {seats}.', { seats: list(conflicts.map(({ seat_id }) => seat_id)) }));
  if (alternatives.length > 0) texts.push(t('Available nearby: {seats}.', { seats: list(alternatives[0]) }));
  return texts.length > 0 ? texts : [t('There are not that many available seats side by side. Let them be apart, take fewer, or name seats.')];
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
export function Refusal({ error, event, chart }: { error: unknown; event: Api['Event']; chart: NamedChart }) {
  if (hasCode(error, 'seats_unavailable')) return <Notice tone="bad">{unavailable(error, chart).join(' ')}</Notice>;
  return <Problem error={withTypeNames(error, event)} />;
}
