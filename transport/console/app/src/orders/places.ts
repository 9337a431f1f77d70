// The new places and types that a clerk gives tickets.
import type { Chart } from '../../../../web/static/event/chart.js';
import { readSeats } from '../counter/typed';
import { t } from '../text/t';

/** What is entered for one ticket. */
export interface Target {
  /** A seat or an area, as it was typed; '' for none. */
  text: string;
  type: string;
  /** The console has filled it in, so a click on the map may replace it. */
  proposed?: boolean;
}

export interface Place {
  seat_id?: string;
  area_id?: string;
  /** Why the text names no place. */
  problem?: string;
}

export function readPlace(chart: Chart, typed: string): Place {
  const text = typed.trim();
  if (!text) return {};
  if (chart.indexOf(text) >= 0) return { seat_id: text };
  const area = chart.areas.find(({ id }) => id === text) ?? chart.areas.find(({ id, label }) => [id, label].some((name) => name.toLowerCase() === text.toLowerCase()));
  if (area) return { area_id: area.id };
  const read = readSeats(chart, text);
  if ('ambiguous' in read) return { problem: t('Add the section: {sections}.', { sections: read.sections.join(', ') }) };
  return 'seatIds' in read && read.seatIds.length === 1 ? { seat_id: read.seatIds[0] } : { problem: t('There is no such seat.') };
}

/** Returns the targets after a click on the map. It goes to the row that the clerk was in, or else to the first without a chosen place. */
export function withClicked(targets: Target[], id: string, row: number | undefined): Target[] {
  const candidates = [targets.findIndex((target) => !target.text.trim()), targets.findIndex((target) => target.proposed), targets.length - 1];
  const at = row ?? candidates.find((i) => i >= 0);
  return targets.map((target, i) => (i === at ? { type: target.type, text: id } : target));
}
