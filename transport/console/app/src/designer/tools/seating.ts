// The tools that add seats. Each is a `Recipe`, whose `propose` turns the points of a click or a drag into a preview and an edit. A
// `Home` is the floor, section and category that the new seats get.
import { middleOf } from '../../../../../web/static/event/box.js';
import { plural, t } from '../../text/t';
import { addRows, layBlock, type Home, type Shape } from '../edits/add';
import { boxAround } from '../geometry/plane';
import { layTable, type TablePlan } from '../geometry/table';
import type { Point } from '../model/design';
import { addCategory } from '../paint/categories';
import { addBox, addTables, extendRow, rowEndAt, rowsAdded } from './edits';
import { blockBetween, rowBetween, squared } from './fit';
import { addAt, sectionFor, type Arrival } from './home';
import { angleOfBox, angleOfRows, blockIn, boxIn, layBox, rowAlong, tableGrid } from './layout';
import { isOverPlan, stretches, type Proposal, type Recipe, type Situation } from './recipe';
import type { Settings } from './settings';

const seatsText = (n: number) => plural('{n} seat', '{n} seats', n);
const rowsText = (n: number) => plural('{n} row', '{n} rows', n);
const chairsText = (n: number) => plural('{n} chair', '{n} chairs', n);
const inSection = (n: number, section: string) => plural('{n} seat in {section}', '{n} seats in {section}', n, { section });
const middle = (points: readonly Point[]) => middleOf(boxAround(points));

function homeFor({ design, floor, category, settings }: Situation, arrival: Omit<Arrival, 'named'>): Home {
  return { floor, category, section: sectionFor(design, floor, { ...arrival, named: settings.section }) };
}

function proposeRows(rows: Point[][], caption: string, situation: Situation, apart = false): Proposal {
  const all = rows.flat();
  const home = homeFor(situation, { at: middle(all), apart });
  return {
    seats: rows,
    caption,
    detail: inSection(all.length, home.section),
    add() {
      const added = addAt(situation.design, home, (design) => addRows(design, home, rows));
      const values = { rows: rowsText(rows.length), row: rowsAdded(added, home.section)[0].name, seats: seatsText(all.length), section: home.section };
      return { ...added, status: rows.length > 1 ? t('Added {rows} with {seats} to {section}.', values) : t('Added row {row} with {seats} to {section}.', values) };
    },
  };
}

export const block: Recipe = {
  counts: true,
  gesture: () => ['place'],
  hint: (_, situation) => (stretches(situation)
    ? t('Enter the number of rows. Then drag from one end of the front row to the opposite end of the back row.')
    : t('Drag a rectangle to fill it with rows, or click where the middle of the front row goes.')),
  propose(points, situation) {
    const { design, floor, settings } = situation;
    const angle = angleOfRows(design, floor, settings.facing, middle(points));
    const rows = points.length > 1 ? (stretches(situation) ? blockBetween : blockIn)(settings, points[0], points[1], angle) : layBlock(settings, points[0], angle);
    const [front, back] = [rows[0].length, rows.at(-1)!.length];
    return proposeRows(rows, `${rowsText(rows.length)} × ${front === back ? seatsText(front) : t('{front} to {back} seats', { front, back })}`, situation, true);
  },
};

export const row: Recipe = {
  stays: true,
  gesture: ({ bent }) => (bent ? ['arc'] : ['span', 'angle']),
  hint: ({ bent }) => (bent ? t('Click the first seat, the last one, and then one near the middle.') : t('Drag from the first seat to the last, or click both. Shift keeps steps of 15°.')),
  propose([from, to = from, via], situation) {
    const { spacing, rowSeats, bent } = situation.settings;
    const traced = isOverPlan(situation);
    const [first, last] = traced ? squared(from, to) : [from, to];
    const seats = bent || rowSeats > 0 || traced ? rowBetween(first, last, via, spacing, rowSeats) : rowAlong(from, to, spacing);
    return proposeRows([seats], seatsText(seats.length), situation);
  },
};

export const seat: Recipe = {
  stays: true,
  gesture: () => ['place'],
  hint: () => t('Click to add a seat. At the end of a row, it continues that row.'),
  propose(points, situation) {
    const { design, floor, category, settings } = situation;
    const at = points.at(-1)!;
    const end = rowEndAt(design, floor, at);
    if (!end || !['', end.section.name].includes(settings.section)) return proposeRows([[at]], t('New row'), situation);
    const values = { row: end.row.name, section: end.section.name };
    return {
      seats: [[at]],
      caption: t('Continues row {row}', values),
      detail: inSection(1, end.section.name),
      add: () => ({ ...extendRow(addCategory(design, category), end, category, at), status: t('Added a seat to row {row} of {section}.', values) }),
    };
  },
};

export const box: Recipe = {
  stays: true,
  counts: true,
  gesture: () => ['place'],
  hint: () => t('Click to add a box, or drag its wall to fill it with chairs.'),
  propose(points, situation) {
    const { design, floor, settings } = situation;
    const at = middle(points);
    const angle = angleOfBox(design, floor, settings.facing, at);
    const laid = points.length > 1 ? boxIn(points[0], points[1], angle) : layBox(settings.boxLines, settings.boxChairs, at, angle);
    const [home, chairs] = [homeFor(situation, { at, kind: 'box' }), laid.lines.flat().length];
    return {
      seats: laid.lines,
      shapes: [laid.wall],
      caption: `${plural('{n} line', '{n} lines', laid.lines.length)} × ${chairsText(laid.lines[0].length)}`,
      detail: inSection(chairs, home.section),
      add() {
        const added = addBox(design, home, laid, settings.whole);
        return { ...added, status: t('Added box {name} with {seats} to {section}.', { name: rowsAdded(added, home.section)[0].name, seats: seatsText(chairs), section: home.section }) };
      },
    };
  },
};

const table = (planOf: (settings: Settings) => TablePlan): Recipe => ({
  stays: true,
  counts: true,
  gesture: () => ['place'],
  hint: () => t('Click to add a table, or drag to add a grid of them.'),
  propose([from, to = from], situation) {
    const plan = planOf(situation.settings);
    const [middles, { width, height, chairs }] = [tableGrid(plan, from, to), layTable(plan)];
    const home = homeFor(situation, { at: middle(middles), kind: 'table' });
    const [tables, count] = [plural('{n} table', '{n} tables', middles.length), middles.length * chairs.length];
    return {
      seats: middles.map((at) => chairs.map(({ x, y }) => ({ x: at.x + x, y: at.y + y }))),
      shapes: middles.map((at): Shape => ({ kind: plan.shape === 'round' ? 'ellipse' : 'rect', ...at, width, height })),
      caption: `${tables} × ${chairsText(chairs.length)}`,
      detail: inSection(count, home.section),
      add() {
        const added = addTables(situation.design, home, plan, middles, situation.settings.whole);
        const values = { tables, name: rowsAdded(added, home.section)[0].name, seats: seatsText(count), section: home.section };
        return { ...added, status: middles.length > 1 ? t('Added {tables} with {seats} to {section}.', values) : t('Added table {name} with {seats} to {section}.', values) };
      },
    };
  },
});

export const roundTable = table(({ roundChairs }) => ({ shape: 'round', chairs: roundChairs }));

export const rectangularTable = table(({ rectangularChairs, chairsAtEnds }) => ({ shape: 'rectangular', chairs: rectangularChairs, ends: chairsAtEnds }));
