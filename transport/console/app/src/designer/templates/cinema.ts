// The template "Cinema": a screen, and three blocks of curved rows with two aisles.
import { t } from '../../text/t';
import { layBlock } from '../edits/add';
import type { Design } from '../model/design';
import { bothEnds, halfCurve, pointsOf, Sketch, symmetric } from './sketch';

const ROWS = { spacing: 10, rowSpacing: 14, aisleWidth: 12, curve: 14 };

export function cinema(name: string): Design {
  const [standard, front, recliner] = [t('Standard'), t('Front'), t('Recliner')];
  const sketch = new Sketch(name, [standard, front, recliner]);
  sketch.walls(symmetric(pointsOf([138, -84], [166, 10], [166, 216])));
  sketch.draw({ kind: 'polygon', role: 'stage', text: t('Screen'), text_size: 9, points: symmetric([...halfCurve({ x: 116, y: -64 }, -8).reverse(), ...halfCurve({ x: 116, y: -50 }, -8).slice(0, -1), { x: 0, y: -58 }]) });

  const section = t('Auditorium');
  const near = sketch.rows(section, front, layBlock({ ...ROWS, rows: 3, seats: 18, widen: 1, curve: 12, aisles: [2, 16] }, { x: 0, y: 0 }));
  const middle = sketch.rows(section, standard, layBlock({ ...ROWS, rows: 7, seats: 24, widen: 0, aisles: [5, 19] }, { x: 0, y: 58 }));
  const back = sketch.rows(section, recliner, layBlock({ ...ROWS, rows: 2, seats: 20, widen: 0, spacing: 12, rowSpacing: 19, curve: 13, aisles: [4, 16] }, { x: 0, y: 165 }));
  sketch.label([...near, ...middle, ...back].flat(), { rows: { skipIO: true }, seats: {} });
  sketch.wheelchairs(...bothEnds(middle[0]), ...bothEnds(middle[0].slice(5, 19))); // behind the cross aisle, where there are no steps
  sketch.icons(['exit', -130, -28], ['exit', 130, -28], ['entrance', -152, 28], ['entrance', 152, 28], ['restrooms', -150, 202], ['food', 150, 202]);
  return sketch.design;
}
