// The seats that a stroke of the brush covers.
import { boxAround, type Box } from '../geometry/plane';
import type { Design, Point, Row, Seat } from '../model/design';
import { memo } from '../model/memo';

const boxOf = memo((row: Row): Box => boxAround(row.seats));

/** Returns the seats of a floor whose middles are within `reach` of a straight way, each with its row. A fast pointer thus skips none. */
export function seatsAlong(design: Design, floor: string, from: Point, to: Point, reach: number): { row: Row; seat: Seat }[] {
  const [way, dx, dy] = [boxAround([from, to]), to.x - from.x, to.y - from.y];
  const isNear = (box: Box) => box.left - reach <= way.right && way.left <= box.right + reach && box.top - reach <= way.bottom && way.top <= box.bottom + reach;
  function isCovered({ x, y }: Point) {
    const share = Math.max(0, Math.min(1, ((x - from.x) * dx + (y - from.y) * dy) / (dx * dx + dy * dy || 1)));
    return Math.hypot(x - from.x - share * dx, y - from.y - share * dy) <= reach;
  }
  const rows = design.sections.filter((section) => section.floor === floor).flatMap((section) => section.rows.filter((row) => isNear(boxOf(row))));
  return rows.flatMap((row) => row.seats.filter(isCovered).map((seat) => ({ row, seat })));
}
