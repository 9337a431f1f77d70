import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Editor } from '../../src/designer/editor';
import { layBlock } from '../../src/designer/edits/add';
import { toChart } from '../../src/designer/model/chart';
import { countSeats, emptyDesign, seatsOf } from '../../src/designer/model/design';
import { findProblems } from '../../src/designer/problems/find';
import { blockBetween, rowBetween, squared } from '../../src/designer/tools/fit';
import { blockIn, boxIn, rowAlong, tableGrid } from '../../src/designer/tools/layout';
import { DEFAULTS, MOST } from '../../src/designer/tools/settings';
import { TOOL_KEYS, toolForKey } from '../../src/designer/tools/shortcuts';
import { toolboxOf } from '../../src/designer/tools/toolbox';

const point = (x, y) => ({ x, y });
const rounded = ({ x, y }) => [Math.round(x * 100) / 100 + 0, Math.round(y * 100) / 100 + 0];

/** An editor, and the calls that the canvas would make of its tool. */
function drawing(design = emptyDesign('Hall')) {
  const editor = new Editor(design);
  const toolbox = toolboxOf(editor);
  /** @returns {any} */
  const tool = () => editor.tool.value;
  const at = ([x, y], shift = false) => ({ x, y, unsnapped: { x, y }, shift, view: { scale: 2 } });
  return {
    editor,
    tool,
    at,
    design: () => editor.design.value,
    sections: () => editor.design.value.sections.map(({ name, rows }) => `${name}: ${rows.map((row) => `${row.name}/${row.seats.length}`).join(' ')}`),
    use(name, settings = {}) {
      toolbox.choose(name);
      toolbox.set(settings);
    },
    click(...places) {
      for (const place of places) {
        tool().down(at(place));
        tool().up(at(place), false);
      }
    },
    drag(from, to, shift = false) {
      tool().down(at(from));
      tool().move(at(to, shift), true);
      tool().up(at(to, shift), true);
    },
  };
}

test('every tool has a key of its own, on any layout', () => {
  assert.equal(new Set([...Object.values(TOOL_KEYS), 'C']).size, Object.keys(TOOL_KEYS).length + 1);
  assert.equal(toolForKey({ key: 'r', code: 'KeyP' }), 'block');
  assert.equal(toolForKey({ key: 'к', code: 'KeyR' }), 'block');
  assert.equal(toolForKey({ key: 'é', code: 'KeyW' }), undefined);
  assert.equal(toolForKey({ key: 'Enter', code: 'Enter' }), undefined);
});

test('a block fills the dragged rectangle from any corner, at any angle', () => {
  for (const [from, to] of [[point(0, 0), point(230, 176)], [point(230, 176), point(0, 0)], [point(0, 176), point(230, 0)]]) {
    const rows = blockIn(DEFAULTS, from, to, 0);
    assert.deepEqual([rows.length, rows[0].length, rounded(rows[0][0]), rounded(rows[11][23])], [12, 24, [0, 0], [230, 176]]);
  }
  const sideways = blockIn(DEFAULTS, point(0, 0), point(32, 40), 90);
  assert.deepEqual([sideways.length, rounded(sideways[0][0]), rounded(sideways[2][4])], [3, [32, 0], [0, 40]]);
  const huge = blockIn(DEFAULTS, point(0, 0), point(1e7, 1e7), 0);
  assert.deepEqual([huge.length, huge[0].length], [MOST.rows, MOST.seats]);
});

test('aisles, widening and a curve stay within the dragged width', () => {
  const lengths = (plan) => blockIn({ ...DEFAULTS, ...plan }, point(0, 0), point(230, 32), 0).map((row) => row.length);
  assert.deepEqual(lengths({ aisles: [6, 14, 90] }), [20, 20, 20]);
  assert.deepEqual(lengths({ widen: 1 }), [20, 22, 24]);
  const [front] = blockIn({ ...DEFAULTS, curve: 60 }, point(0, 0), point(230, 32), 0);
  assert.ok(Math.abs(front[0].y) < 1e-9 && front[12].y > 20 && front[0].x > 0);
});

test('a row, a box and a grid of tables follow the drag', () => {
  assert.deepEqual(rowAlong(point(0, 0), point(13, 17.33), 10).map(rounded), [[0, 0], [6, 8], [12, 16]]);
  assert.deepEqual(rowBetween(point(0, 0), point(0, -45), undefined, 10, 4).map(rounded), [[0, 0], [0, -15], [0, -30], [0, -45]]);
  assert.deepEqual(rowBetween(point(3, 3), point(3, 3), undefined, 10, 4), [point(3, 3)]);
  const { lines, wall } = boxIn(point(0, 0), point(30, 46), 90);
  assert.deepEqual([lines.length, lines[0].length, wall.width, wall.height], [2, 4, 29, 46]);
  const grid = tableGrid({ shape: 'round', chairs: 8 }, point(0, 0), point(-110, 50));
  assert.deepEqual(grid.map(rounded), [[-108, 0], [-54, 0], [0, 0], [-108, 54], [-54, 54], [0, 54]]);
});

test('a stretched block has seats at both ends of the drag, whichever way that goes', () => {
  const plan = { ...DEFAULTS, rows: 5, widen: 1, aisles: [4, 8] };
  for (const angle of [0, 90, 180]) {
    const wanted = layBlock({ ...plan, seats: 12, spacing: 10.2, rowSpacing: 11.7 }, point(7, -3), angle);
    const [front, back] = [wanted[0], wanted[4]];
    for (const [from, to] of [[front[0], back.at(-1)], [front.at(-1), back[0]], [back[0], front.at(-1)], [back.at(-1), front[0]]]) {
      assert.deepEqual(blockBetween(plan, from, to, angle).flat().map(rounded), wanted.flat().map(rounded));
    }
  }
  assert.deepEqual(blockBetween(DEFAULTS, point(0, 0), point(21, -2), 0).map((row) => row.map(rounded)), [[[0, 0], [10.5, 0], [21, 0]]]);
  assert.deepEqual(blockBetween(DEFAULTS, point(0, 0), point(0, 20), 0).flat().map(rounded), [[0, 0], [0, 10], [0, 20]]);
});

test('a curved row runs from its first point to its second, through the third', () => {
  const onCircle = (degrees) => point(100 * Math.cos((degrees * Math.PI) / 180), 100 * Math.sin((degrees * Math.PI) / 180));
  for (const [first, step, seats] of [[20, 5.7, 13], [200, -5.7, 13], [-30, 5.7, 43]]) {
    const wanted = Array.from({ length: seats }, (_, i) => onCircle(first + i * step));
    const { use, click, design } = drawing();
    use('row', { bent: true });
    click(...[wanted[0], wanted.at(-1), wanted[(seats >> 1) - 1]].map(({ x, y }) => [x, y]));
    assert.deepEqual(seatsOf(design().sections[0]).map(rounded), wanted.map(rounded));
  }
  assert.deepEqual(rowBetween(point(0, 0), point(20, 0), point(25, 1), 10).map(rounded), [[0, 0], [10, 0], [20, 0]]);
});

test('a traced row that is nearly level or upright becomes so', () => {
  assert.deepEqual(squared(point(0, 0), point(2, -90)), [point(1, 0), point(1, -90)]);
  for (const askew of [point(90, 4), point(10, 2.5)]) assert.deepEqual(squared(point(0, 0), askew), [point(0, 0), askew]);
});

test('over a plan, tools do not snap, and rows end where the drag does', () => {
  const tracing = { picture: 'plan', floor: '', x: 0, y: 0, width: 400, height: 300, rotation: 0, opacity: 0.5 };
  for (const [tracings, ends] of [[[], [[50, 32], [29.94, 80.93]]], [[tracing], [[52, 36], [31, 80]]]]) {
    const { use, drag, tool, design } = drawing({ ...emptyDesign('Hall'), tracings: /** @type {any} */ (tracings) });
    use('block', { rows: 4 });
    assert.equal(tool().unsnapped, tracings.length > 0);
    drag([0, 0], [52, 36]);
    use('row', { section: 'Rear' });
    drag([0, 79], [31, 81]);
    assert.deepEqual(design().sections.map((section) => rounded(seatsOf(section).at(-1))), ends);
  }
});

test('the first block makes a category and a section in one undo step, and is selected', () => {
  const { editor, use, click, design, sections } = drawing();
  use('block', { rows: 2, seats: 3 });
  click([0, 0]);
  assert.deepEqual([sections(), design().categories.map(({ name }) => name), editor.selection.value.size, editor.tool.value], [['Section 1: A/3 B/3'], ['Standard'], 6, undefined]);
  assert.equal(editor.status.value, 'Added 2 rows with 6 seats to Section 1.');
  editor.undo();
  assert.deepEqual(design(), emptyDesign('Hall'));
});

test('a coarse grid places a block, but does not limit its size', () => {
  const { tool, at, use, design } = drawing();
  use('block');
  tool().down({ ...at([0, 0]), unsnapped: point(4, 4) });
  tool().up({ ...at([250, 50]), unsnapped: point(231, 30) }, true);
  const seats = seatsOf(design().sections[0]);
  assert.deepEqual([seats[0], seats.at(-1)].map(rounded), [[0, 0], [230, 32]]);
});

test('blocks get sections of their own unless one is named, and the chosen category if it exists', () => {
  const { editor, use, click, design, sections } = drawing({ ...emptyDesign(), categories: [{ name: 'Front' }, { name: 'Rear' }] });
  const add = (category, section, y) => {
    editor.category.value = category;
    use('block', { rows: 1, seats: 2, ...section });
    click([0, y]);
  };
  add('Gone', { section: 'Stalls' }, 0);
  const [stalls] = design().sections;
  add('Rear', {}, 50);
  add('Rear', {}, 100);
  assert.equal(design().sections[0], stalls);
  add('Rear', { section: 'Stalls' }, 150);
  assert.deepEqual(sections(), ['Stalls: A/2 B/2', 'Section 1: A/2', 'Section 2: A/2']);
  assert.deepEqual(seatsOf(design().sections[0]).map(({ category }) => category), ['Front', 'Front', 'Rear', 'Rear']);
});

test('rows face the stage, and boxes face across the house', () => {
  const { use, click, design } = drawing();
  use('stage');
  click([0, 0]);
  const backwards = (place) => {
    use('block', { rows: 2, seats: 1 });
    click(place);
    const [front, back] = seatsOf(design().sections.at(-1));
    return rounded(point(back.x - front.x, back.y - front.y));
  };
  assert.deepEqual([[-150, 50], [0, -80], [-150, 0], [150, 0]].map(backwards), [[0, 16], [0, -16], [-16, 0], [16, 0]]);
  use('box', { boxChairs: 1 });
  click([-300, 200]);
  assert.deepEqual(seatsOf(design().sections.at(-1)).map(rounded), [[-293.5, 200], [-306.5, 200]]);
});

test('tables and boxes gather in one section for each floor, and a double click adds one', () => {
  const { editor, use, click, drag, design, sections } = drawing({ ...emptyDesign('Hall'), floors: ['Ground', 'Balcony'] });
  use('roundTable');
  click([0, 0], [1, 0]);
  drag([100, 0], [160, 0]);
  use('box', { whole: true });
  click([0, 100], [50, 100]);
  editor.floor.value = 'Balcony';
  use('rectangularTable', { section: 'Tables' });
  click([0, 0], [100, 0]);
  use('block', { rows: 1, seats: 2 });
  click([0, 200]);
  assert.deepEqual(sections(), ['Tables: 1/8 2/8 3/8', 'Boxes: 1/4 2/4', 'Tables 2: 1/6 2/6', 'Section 1: A/2']);
  const chart = toChart(design());
  assert.deepEqual(chart.sections.slice(0, 3).map(({ rows: [row] }) => [row.kind, row.whole]), [['table', undefined], ['box', true], ['table', undefined]]);
  assert.deepEqual(chart.drawings.map(({ section, row }) => `${section} ${row}`), ['Tables 1', 'Tables 2', 'Tables 3', 'Boxes 1', 'Boxes 2', 'Tables 2 1', 'Tables 2 2']);
  assert.deepEqual(findProblems(design()).filter(({ severity }) => severity === 'error'), []);
});

test('a seat continues the row that it is in line with, and else starts a row in the nearest section', () => {
  const { use, click, drag, design, sections } = drawing();
  use('row', { section: 'Left' });
  drag([0, 0], [20, 0]);
  use('row', { section: 'Right' });
  click([200, 0], [220, 0]);
  use('seat');
  click([30, 0], [-10, 1], [210, 16], [220, 16]);
  assert.deepEqual(sections(), ['Left: A/5', 'Right: A/3 B/2']);
  assert.deepEqual(seatsOf(design().sections[0]).map(({ number }) => number), ['5', '1', '2', '3', '4']);
});

test('an outline outlines a section, takes in rows, or waits for seats', () => {
  const { editor, use, click, drag, design, sections } = drawing();
  const outlined = () => toChart(design()).drawings.map(({ section }) => section);
  const outline = (from, to, settings) => {
    use('outline', settings);
    drag(from, to);
  };
  for (const x of [0, 100]) {
    use('block', { rows: 2, seats: 3 });
    click([x, 0]);
  }
  outline([-20, -10], [20, 30]);
  outline([-25, -10], [25, 30]);
  assert.deepEqual([sections(), outlined(), editor.status.value], [['Section 1: A/3 B/3', 'Section 2: A/3 B/3'], ['Section 1'], 'Outlined Section 1.']);

  outline([-30, 8], [130, 30], { section: 'Rear' });
  assert.deepEqual(sections().toSorted(), ['Rear: B/3 C/3', 'Section 1: A/3', 'Section 2: A/3']);
  assert.equal(editor.selection.value.size, 6);

  outline([0, 100], [100, 200]);
  assert.deepEqual(editor.picked.value.sections.map(({ name, rows }) => [name, rows]), [['Section 3', []]]);
  use('block');
  click([50, 120]);
  use('block', { section: 'Named' });
  click([50, 170]);
  assert.deepEqual(sections().slice(-2), ['Section 3: A/3 B/3', 'Named: A/3 B/3']);
});

test('a polygon closes on its first point, its last point or C, and Backspace drops a point', () => {
  const { tool, use, click, design } = drawing();
  const corners = [[0, 0], [50, 0], [50, 50]];
  for (const close of [() => click([1, 1]), () => click([50, 51]), () => tool().key({ key: 'c' })]) {
    use('polygon');
    click([0, 0], [0, 0], [50, 0], [0, 0], [99, 99]);
    tool().key({ key: 'Backspace' });
    assert.equal(tool().key({ key: 'c' }), false);
    click([50, 50]);
    close();
    assert.deepEqual([design().drawings.at(-1).points.map(rounded), tool()], [corners, undefined]);
  }
  assert.equal(design().drawings.length, 3);
});

test('a gesture that is cancelled or has no area adds nothing', () => {
  const { editor, tool, at, use, click, drag } = drawing();
  use('rectangle');
  drag([0, 0], [50, 0]);
  assert.match(editor.status.value, /no area/);
  click([0, 0]);
  assert.deepEqual([tool().cancel(), tool().cancel()], [true, false]);
  tool().down(at([0, 0]));
  tool().cancel();
  tool().up(at([50, 50]), true);
  use('polygon');
  click([0, 0], [10, 10], [20, 20], [20, 20]);
  assert.equal(editor.undoLabel.value, undefined);
});

test('Shift keeps squares and steps of 15°', () => {
  const { use, drag, design } = drawing();
  use('ellipse');
  drag([0, 0], [-40, 25], true);
  use('line');
  drag([0, 0], [100, 4], true);
  const [circle, line] = design().drawings;
  assert.deepEqual([circle.x, circle.y, circle.width, circle.height, line.points[1].y], [-20, 20, 40, 40, 0]);
});

test('a filled shape goes under what it would hide, and over what surrounds it', () => {
  const { use, click, drag, design } = drawing();
  use('icon');
  click([50, 50]);
  use('rectangle');
  drag([-100, -100], [300, 300]);
  use('area', { capacity: 250 });
  drag([0, 0], [100, 100]);
  use('ellipse');
  drag([200, 200], [220, 220]);
  assert.deepEqual(design().drawings.map(({ kind, role }) => role ?? kind), ['rect', 'area', 'icon', 'ellipse']);
  assert.deepEqual(design().areas.map(({ name, capacity, category, x }) => [name, capacity, category, x]), [['Standing', 250, 'Standard', 50]]);
  assert.equal(countSeats(design()), 0);
});
