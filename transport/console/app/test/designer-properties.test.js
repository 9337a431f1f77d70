import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MARKUP, openDesigner, PHONE, PLAYHOUSE, STADIUM } from './support/index.js';

const chairs = [[0, -1.5], [1.5, 0], [0, 1.5], [-1.5, 0]].map(([x, y], i) => ({ seat_id: `T-${i + 1}`, number: `${i + 1}`, category: 'Stalls', x: x - 8, y: y + 3 }));
const HALL = {
  ...PLAYHOUSE,
  sections: [...PLAYHOUSE.sections, { name: 'Bar', rows: [{ name: '1', kind: 'table', seats: chairs }] }],
  drawings: [
    { kind: 'rect', role: 'stage', x: 5.5, y: -5, width: 10, height: 3 },
    { kind: 'ellipse', role: 'table', section: 'Bar', row: '1', x: -8, y: 3, width: 1.8, height: 1.8 },
    { kind: 'rect', x: -8, y: 10, width: 5, height: 3, text: 'Kiosk' },
    { kind: 'icon', icon: 'exit', x: -6, y: 11, width: 2, height: 2 },
  ],
  focal_points: [{ x: 5.5, y: -5 }],
};

/** @param {import('node:test').TestContext} t @param {{chart?: object|string, device?: import('./support/index.js').Device}} [options] */
async function open(t, { chart = HALL, device } = {}) {
  const { person, designer, page } = await openDesigner(t, chart, device);
  const panel = page.getByRole('tabpanel');
  const field = (label) => panel.getByLabel(label, { exact: true }).and(page.locator('input, select'));
  return {
    person, designer, page, panel, field,
    press: (name) => panel.getByRole('button', { name, exact: true }).click(),
    /** Replaces a field's text, key by key. */
    async type(label, text) {
      await field(label).selectText();
      await field(label).pressSequentially(text);
    },
    /** Selects the first part that a search finds, and opens its fields. */
    async choose(query) {
      await person.openTab('Parts');
      await field('Search the parts').fill(query);
      await field('Search the parts').press('Enter');
      await panel.getByRole('button', { name: 'Edit the selection' }).click();
      await panel.getByRole('heading', { name: 'Arrange' }).waitFor();
    },
  };
}

test('typing reshapes rows, loses nothing on the way, and is one undo step', async (t) => {
  const { person, designer, page, field, type, press, choose } = await open(t);
  const first = await designer.design();
  const inStalls = async () => (await designer.seats()).filter(({ section }) => section === 'Stalls');
  await choose('stalls');
  assert.deepEqual(await Promise.all(['Number of rows', 'Seats in a row', 'Seat spacing (m)', 'Row spacing (m)'].map((label) => field(label).inputValue())), ['5', '12', '0.5', '0.65']);
  await type('Seats in a row', '24');
  await person.sees('120 seats');
  assert.deepEqual((await inStalls()).slice(0, 12).map(({ seat_id }) => seat_id), Array.from({ length: 12 }, (_, i) => `A-${i + 1}`));
  await person.press('Undo');
  assert.deepEqual(await designer.design(), first);
  assert.equal(await field('Seats in a row').inputValue(), '12');

  await type('Seats in a row', '900');
  await person.sees('Enter a whole number from 1 to 500.');
  await person.inspect('designer-properties-invalid');
  assert.deepEqual(await designer.design(), first);
  await type('Number of rows', '2');
  await designer.says('Seats in a row is unchanged.');
  await page.keyboard.press('Escape');
  assert.deepEqual([await designer.design(), await designer.evaluate(({ editor }) => editor.undoLabel.value)], [first, undefined]);

  await type('Row spacing (m)', '0,6');
  await type('Aisles after seats', '3, 9');
  await type('Aisle width (m)', '1');
  const spaced = await inStalls();
  assert.deepEqual([spaced[12].y - spaced[0].y, spaced[3].x - spaced[2].x, spaced[9].x - spaced[8].x].map(Math.round), [12, 30, 30]);
  await type('Curve (°)', '40');
  await page.keyboard.press('ArrowUp');
  assert.equal(await field('Slider: Curve (°)').inputValue(), '45');
  await field('Slider: Curve (°)').fill('60');
  assert.equal(await field('Curve (°)').inputValue(), '60');
  await press('Add a row');
  await designer.says('Added 12 seats.');
  await press('Decrease: Seats in a row');
  assert.equal((await inStalls()).length, 66);
  await press('Draw outline around the seats');
  await person.inspect('designer-properties-rows');
  await person.fill({ Kind: 'Box', 'Sold whole': true });
  assert.ok((await designer.design()).sections[0].rows.every(({ kind, whole }) => kind === 'box' && whole));

  await press('Edit outline');
  await type('Section name', 'Parterre');
  await press('Remove outline');
  const last = await designer.design();
  assert.deepEqual([last.sections[0].name, last.drawings.length, (await designer.selection()).length], ['Parterre', first.drawings.length, 66]);
});

test('seats move between sections, and sections between floors', async (t) => {
  const { person, designer, page, panel, field, type, press, choose } = await open(t);
  const sections = async () => (await designer.design()).sections.map(({ name, floor, rows }) => `${floor}/${name}: ${rows.map((row) => row.name).join('')}`);
  await choose('stalls e');
  await type('Section name', 'Balcony front'); // it passes the name of another section
  assert.deepEqual(await sections(), ['/Stalls: ABCD', '/Balcony front: E', '/Balcony: FGH', '/Bar: 1']);
  await type('Section name', 'Balcony');
  assert.deepEqual(await sections(), ['/Stalls: ABCD', '/Balcony: FGHE', '/Bar: 1']);

  await designer.select([]);
  await press('Add a floor');
  await page.waitForFunction(() => document.activeElement.matches('input'));
  await page.keyboard.type(MARKUP);
  await type('Name of floor 1', 'Ground');
  await choose('balcony');
  await person.fill({ Floor: MARKUP });
  const switcher = page.getByLabel('Floor shown');
  assert.equal(await switcher.inputValue(), MARKUP);
  await type('Section name', 'Stalls');
  await person.sees('The floor Ground has a section of this name.');
  await switcher.selectOption('Ground');
  assert.deepEqual(await designer.selection(), []);
  assert.deepEqual(await sections(), ['Ground/Stalls: ABCD', `${MARKUP}/Balcony: FGHE`, 'Ground/Bar: 1']);
  await type('Chart name', 'Old hall');
  await person.inspect('designer-properties-floors');

  await press('Move Ground down');
  await panel.locator(':focus[aria-label="Move Ground down"]').waitFor();
  assert.equal(await field('Name of floor 2').inputValue(), 'Ground');
  await press(`Delete ${MARKUP} and all that is on it`);
  await designer.says('with 48 seats.');
  await switcher.waitFor({ state: 'detached' });
  assert.deepEqual(await sections(), ['/Stalls: ABCD', '/Bar: 1']);
  await page.keyboard.press('Control+z');
  await switcher.waitFor();
  assert.equal((await designer.design()).name, 'Old hall');
});

test('seats, tables, areas and drawings have their own fields', async (t) => {
  const { person, designer, panel, field, type, press, choose } = await open(t);
  await choose('B-7');
  assert.equal(await field('Seat ID').inputValue(), 'B-7');
  await type('Seat number', '12');
  await person.sees('Another seat of this row has this number.');
  await field('Seat number').press('a');
  await person.inspect('designer-properties-seat');
  await panel.getByText('Picture of the view').click();
  await type('View from the seat', '/b7.jpg');
  const { row, number, view } = (await designer.seats()).find(({ seat_id }) => seat_id === 'B-7');
  assert.deepEqual([row, number, view], ['B', '12a', '/b7.jpg']);

  await choose('table 1');
  await type('Chairs', '10');
  await person.fill({ Shape: 'Rectangular', 'A chair at each end': true, 'Sold whole': true });
  await person.inspect('designer-properties-table');
  const [table] = (await designer.design()).sections[2].rows;
  assert.deepEqual([table.whole, table.seats.length, table.seats.slice(0, 4).map(({ seat_id }) => seat_id)], [true, 10, ['T-1', 'T-2', 'T-3', 'T-4']]);

  await choose('pit');
  await type('Area name', 'Mosh pit');
  await type('Capacity', '250');
  await type('X (m)', '-9,5');
  const [area] = (await designer.design()).areas;
  assert.deepEqual([area.area_id, area.name, area.capacity, Math.round(area.x)], ['pit', 'Mosh pit', 250, -190]);

  await choose('kiosk');
  for (const [label, text] of Object.entries({ Text: 'Shop', 'Width (m)': '4', 'Corner radius (m)': '0.25', 'Opacity (%)': '80', 'Fill colour': 'fa0', 'Line colour': '#0072B2' })) await type(label, text);
  await person.inspect('designer-properties-drawing');
  await press('Reset: Line colour');
  await press('Bring forward');
  const { text, width, corner_radius, opacity, fill, stroke } = (await designer.design()).drawings.at(-1);
  assert.deepEqual([text, width, corner_radius, opacity, fill, stroke], ['Shop', 80, 5, 0.8, '#ffaa00', undefined]);

  await designer.select((await designer.design()).drawings.filter(({ kind, owner }) => kind === 'rect' && !owner).map(({ key }) => key));
  await person.sees('2 drawings');
  assert.deepEqual([await field('Width (m)').inputValue(), await field('Width (m)').getAttribute('placeholder')], ['', 'Mixed']);
  await press('Align centres');
  await type('Rotate by (°)', '90');
  await press('Rotate clockwise');
  const shapes = await designer.evaluate(({ editor }) => editor.picked.value.drawings);
  assert.deepEqual([shapes.map(({ rotation }) => rotation), Math.abs(shapes[0].y - shapes[1].y) < 1e-6], [[90, 90], true]);
  await press('Duplicate');
  await press('Delete');
  await designer.says('Deleted 2 drawings.');
  assert.equal((await designer.design()).drawings.length, HALL.drawings.length);
});

test('the tree selects anything by keyboard', async (t) => {
  const { person, designer, page, panel } = await open(t);
  const first = await designer.design();
  await person.openTab('Parts');
  const tree = panel.getByRole('tree');
  const keys = async (...all) => {
    for (const key of all) await tree.press(key);
  };
  const active = () => tree.evaluate((element) => document.getElementById(element.getAttribute('aria-activedescendant')).querySelector('.designer-part').textContent);
  await keys('ArrowRight', 'ArrowDown', 'ArrowDown', 'Enter');
  assert.equal((await designer.selection()).length, 12);
  await keys('Shift+ArrowDown', 'ArrowDown', 'ArrowRight', 'ArrowRight', 'Space');
  assert.deepEqual([await active(), (await designer.selection()).length, (await designer.selection()).at(-1)], ['Seat 1', 25, 'D-1']);
  assert.equal(await tree.getByRole('treeitem', { selected: true }).count(), 3);
  await person.inspect('designer-parts');
  await keys('Space', 'ArrowLeft', 'ArrowLeft', 'End', 'Control+Enter');
  await person.sees('24 seats, 1 focal point');
  await person.openTab('Edit');
  await person.openTab('Parts');
  assert.equal(await active(), 'Focal point');

  await tree.getByRole('treeitem', { name: /^Row A/ }).click();
  await tree.getByRole('treeitem', { name: /^Pit/ }).click({ modifiers: ['Control'] });
  await person.sees('12 seats, 1 standing area');
  assert.deepEqual(await designer.design(), first); // the arrow keys have moved nothing
  await keys('Delete');
  await designer.says('Deleted 12 seats, 1 standing area.');
  await page.getByRole('searchbox').fill('nothing like it');
  await person.sees('0 matches');
});

test('the panels fit a phone', async (t) => {
  const { person, panel, choose } = await open(t, { device: PHONE });
  await choose('stalls'); // which scrolls to the end of Parts
  assert.equal(await panel.evaluate(({ scrollTop }) => scrollTop), 0);
  await person.inspect('designer-properties-phone');
  await person.openTab('Parts');
  await person.inspect('designer-parts-phone');
});

test('the tree of a stadium renders only the lines in view', async (t) => {
  const { person, designer, panel, field } = await open(t, { chart: STADIUM });
  await person.openTab('Parts');
  const [tree, items] = [panel.getByRole('tree'), panel.getByRole('treeitem')];
  await field('Search the parts').fill('seat');
  await person.sees('Showing the first 500 matches.');
  await tree.press('End');
  await items.and(panel.locator('[aria-posinset="499"]')).waitFor();
  assert.ok((await items.count()) < 70);

  const last = await designer.evaluate(({ editor }) => editor.design.value.sections.at(-1).rows.at(-1).seats.at(-1).seat_id);
  await field('Search the parts').fill(last);
  await items.filter({ hasText: /^Seat/ }).last().click();
  assert.deepEqual(await designer.selection(), [last]);
  await field('Search the parts').fill('');
  for (const key of ['Home', 'Shift+End']) await tree.press(key);
  await designer.says('39,616 seats');
  await person.openTab('Edit');
  await person.sees('To reshape rows, select those of at most 20 sections.');
});
