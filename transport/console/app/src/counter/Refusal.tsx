import { UsherError } from '../api/client';
import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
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

/** Says why a basket cannot be sold, with the names of seats and types in place of their ids. */
export function Refusal({ error, event, chart }: { error: unknown; event: Api['Event']; chart: NamedChart }) {
  if (hasCode(error, 'seats_unavailable')) return <Notice tone="bad">{unavailable(error, chart).join(' ')}</Notice>;
  const name = (type?: string) => typeName(event, type);
  return <Problem error={hasCode(error, 'tickets_missing') ? new UsherError({ ...error, ticket_type: name(error.ticket_type), needs: error.needs?.map(name) }) : error} />;
}
