// The designer shows the order of best available without asking the server. This compares the two.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addArea, addRows, addTable, layBlock } from '../src/designer/edits/add';
import { label } from '../src/designer/labels/label';
import { fromChart, toChart } from '../src/designer/model/chart';
import { emptyDesign, seatsOf } from '../src/designer/model/design';
import { keysOnFloor } from '../src/designer/model/selection';
import { saleOrder } from '../src/designer/paint/best';
import { paint } from '../src/designer/paint/coat';
import { PLAYHOUSE, Server } from './support/index.js';

/** It is symmetrical, so most seats have a twin that is equally near. Its balcony is listed first, and lies above the stalls. */
function theatre() {
  const plan = { rows: 3, seats: 8, widen: 0, spacing: 10, rowSpacing: 14, curve: 40, aisles: [2, 6], aisleWidth: 15 };
  const stalls = { floor: 'Ground', category: 'Front', section: 'Stalls' };
  /** @type {import('../src/designer/model/design').Design} */
  let design = { ...emptyDesign('Theatre'), floors: ['Ground', 'Upper'], categories: [{ name: 'Front' }, { name: 'Rear' }] };
  design = addRows(design, { floor: 'Upper', category: 'Rear', section: 'Balcony' }, layBlock(plan, { x: 0, y: 14 })).design;
  const rows = layBlock(plan, { x: 0, y: 0 });
  // The centre first, and then a wing and its mirrored copy: the server sorts these parts into one row.
  for (const part of [(row) => row.slice(2, 6), (row) => row.slice(6), (row) => row.slice(0, 2).reverse()]) design = addRows(design, stalls, rows.map(part)).design;
  design = label(design, new Set(keysOnFloor(design, 'Ground')), { rows: {}, seats: { pattern: 'odd-even' } });
  const marks = /** @type {const} */ (['accessible', 'companion', 'restricted_view']);
  marks.forEach((mark, i) => (design = paint(design, new Set([seatsOf(design.sections[1])[i].seat_id]), { mark, on: true })));
  for (const [x, chairs, whole] of /** @type {const} */ ([[-50, 4, true], [0, 1, true], [50, 5, false]])) {
    const added = addTable(design, { ...stalls, category: 'Rear', section: 'Tables' }, { shape: 'round', chairs }, { x, y: 80 });
    design = paint(added.design, added.selection, { mark: 'whole', on: whole });
  }
  return addArea(design, stalls, 'Pit', 20, { kind: 'rect', x: 0, y: -35, width: 60, height: 20 }).design;
}

/** Publishes a design, and claims the best seat until there is none. @param {Server} server */
async function soldBy(server, design, category) {
  const id = `chart-${crypto.randomUUID()}`;
  await server.call('PUT', `/v1/charts/${id}`, toChart(design));
  const { event_id } = await server.call('POST', '/v1/events', { venue_id: id, chart_id: id, event_date: '2030-05-01' });
  for (const sold = []; ;) {
    const response = await server.request('POST', '/v1/reservations', { event_id, holder_id: `buyer-${sold.length}`, best: { quantity: 1, category } });
    const { code, seat_ids } = /** @type {any} */ (await response.json());
    if (!response.ok) return { sold, code };
    sold.push(...seat_ids);
  }
}

function shownFor(design, category) {
  const { seats, ranks, count } = saleOrder(design, category);
  return Array.from({ length: count }, (_, i) => seats[ranks.indexOf(i + 1)].seat.seat_id);
}

test('the order of sale that the designer shows is that of the server', async (t) => {
  const server = await Server.start(t);
  const drawn = theatre();
  const focused = { ...drawn, focalPoints: [{ x: 0, y: -60 }, { x: 300, y: 200 }] };
  /** @type {[string, typeof drawn, string|undefined, number][]} */
  const cases = [
    ['the first of two focal points', focused, undefined, 52],
    ['one category', focused, 'Front', 22],
    ['no focal point', drawn, undefined, 52],
    ['a focal point among the seats', { ...drawn, focalPoints: [{ x: -17.333, y: 21.007 }] }, 'Rear', 30],
    ['a chart in other units', fromChart(PLAYHOUSE), 'Stalls', 60],
  ];
  for (const [name, design, category, count] of cases) {
    const shown = shownFor(design, category);
    assert.equal(shown.length, count, name);
    assert.deepEqual(await soldBy(server, design, category), { sold: shown, code: 'seats_unavailable' }, name);
  }
});
