import { plural } from '../../text/t';
import type { Picked } from '../model/selection';

/** Says what is selected: "24 seats, 1 drawing". It returns '' if nothing is. */
export function summaryOf({ seats, areas, drawings, focalPoints }: Picked): string {
  return [
    seats.length > 0 && plural('{n} seat', '{n} seats', seats.length),
    areas.length > 0 && plural('{n} standing area', '{n} standing areas', areas.length),
    drawings.length > 0 && plural('{n} drawing', '{n} drawings', drawings.length),
    focalPoints.length > 0 && plural('{n} focal point', '{n} focal points', focalPoints.length),
  ].filter(Boolean).join(', ');
}
