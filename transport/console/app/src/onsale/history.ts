// Turns the running sums of a sale's history into rates.
import type { Api } from '../api/types';

type Point = Api['SalePoint'];

export const secondOf = ({ at }: Pick<Point, 'at'>) => Date.parse(at) / 1000;

/** Returns the seconds that a rate is given for: a minute, or for a long sale an hour or a day, so that it is not a tiny fraction. */
export const unitFor = (step: number) => (step <= 600 ? 60 : step <= 3600 ? 3600 : 86_400);

/** Returns for each point what was sold in the `unit` seconds before it, or on average if the points are further apart. */
export function rates(points: Point[], field: 'tickets' | 'bookings', unit: number): number[] {
  let from = 0;
  return points.map((point) => {
    while (from + 1 < points.length && secondOf(points[from + 1]) <= secondOf(point) - unit) from++;
    return ((point[field] - points[from][field]) * unit) / Math.max(unit, secondOf(point) - secondOf(points[from]));
  });
}
