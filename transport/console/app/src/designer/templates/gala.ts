// The template "Gala tables": round tables around a dance floor.
import { t } from '../../text/t';
import type { Design, Point } from '../model/design';
import { pointsOf, Sketch, symmetric } from './sketch';

const COLUMN_SPACING = 62;
const LINE_SPACING = 56;

/** The columns of each line of tables, right of the middle. The first two lines leave room for the dance floor. */
const LINES = [[2, 3], [2.5, 3.5], [0, 1, 2, 3], [0.5, 1.5, 2.5, 3.5], [1, 2, 3]];

export function gala(name: string): Design {
  const [gold, silver] = [t('Patrons'), t('Guests')];
  const sketch = new Sketch(name, [gold, silver]);
  sketch.walls(symmetric(pointsOf([256, -100], [256, 296])));
  sketch.draw({ kind: 'rect', role: 'stage', x: 0, y: -64, width: 190, height: 48, corner_radius: 6 });
  sketch.draw({ kind: 'rect', x: 0, y: 24, width: 170, height: 96, corner_radius: 6, fill: '#f3e9d8', text: t('Dance floor'), text_size: 11 });

  const places = LINES.flatMap((columns, line) => symmetric(columns.map((column): Point => ({ x: column * COLUMN_SPACING, y: line * LINE_SPACING }))));
  const chairs = places.flatMap((at) => {
    const near = Math.abs(at.x) < 2.6 * COLUMN_SPACING && at.y <= 2 * LINE_SPACING;
    const table = sketch.table(t('Ballroom'), near ? gold : silver, { shape: 'round', chairs: 10 }, at);
    if (near) sketch.paint(table, { mark: 'whole', on: true });
    else if (at.y === 4 * LINE_SPACING && Math.abs(at.x) <= 2 * COLUMN_SPACING) sketch.wheelchairs(table.slice(5)); // on the side of the entrance
    return table;
  });
  sketch.label(chairs, { tables: {} });
  sketch.draw({ kind: 'rect', x: -150, y: 274, width: 130, height: 20, corner_radius: 4, text: t('Buffet'), text_size: 10 });
  sketch.draw({ kind: 'rect', x: 150, y: 274, width: 130, height: 20, corner_radius: 4, text: t('Bar'), text_size: 10 });
  sketch.icons(['entrance', 0, 278], ['cloakroom', -42, 278], ['restrooms', 42, 278], ['exit', -236, -80], ['exit', 236, -80]);
  return sketch.design;
}
