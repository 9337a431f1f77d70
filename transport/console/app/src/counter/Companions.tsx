import { ACCESSIBLE, COMPANION } from '../../../../web/static/event/chart.js';
import type { Api } from '../api/types';
import type { Chart } from '../map/seats';
import { t } from '../text/t';
import { Notice } from '../ui';

/** Tells the clerk that a sale overrides the event's rule for companion seats, which the server allows at the counter. */
export function Companions({ event, chart, seatIds }: { event: Api['Event']; chart: Chart; seatIds: string[] }) {
  const having = (flag: number) => seatIds.map((id) => chart.indexOf(id)).filter((seat) => chart.flags[seat] & flag);
  if (!event.pair_companions || having(ACCESSIBLE).length > 0 || having(COMPANION).every((seat) => chart.rows[chart.row[seat]].whole)) return null;
  return <Notice tone="warn">{t('Online, a companion seat is only sold with a wheelchair place. This sale makes an exception.')}</Notice>;
}
