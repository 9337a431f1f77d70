import { UsherError } from '../api/client';
import type { NamedChart } from '../map/seats';
import { plural, t } from '../text/t';
import { Notice, Problem } from '../ui';

function unavailable({ conflicts = [], areas = [], alternatives = [] }: UsherError, chart: NamedChart): string[] {
  const list = (ids: string[]) => ids.map(chart.label).join('; ');
  const texts = areas.map(({ area_id, left = 0 }) => plural('{area} has {n} place left.', '{area} has {n} places left.', left, { area: chart.areaLabel(area_id) }));
  if (conflicts.length > 0) texts.push(t('Not available: {seats}.', { seats: list(conflicts.map(({ seat_id }) => seat_id)) }));
  if (alternatives.length > 0) texts.push(t('Free nearby: {seats}.', { seats: list(alternatives[0]) }));
  return texts.length > 0 ? texts : [t('There are not that many free seats side by side. Let them be apart, take fewer, or name seats.')];
}

/** Says why a basket cannot be sold, with the seats' labels in place of their ids. */
export function Refusal({ error, chart }: { error: unknown; chart: NamedChart }) {
  const code = error instanceof UsherError ? error.code : '';
  if (code === 'seats_unavailable') return <Notice tone="bad">{unavailable(error as UsherError, chart).join(' ')}</Notice>;
  if (code === 'unknown_voucher') return <Notice tone="bad">{t('This event has no such voucher.')}</Notice>;
  return <Problem error={error} />;
}
