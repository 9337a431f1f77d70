import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MARKUP, openDesigner, PHONE } from './support/index.js';

async function begin(t, device) {
  const { person, designer } = await openDesigner(t, undefined, device);
  const toolbar = person.page.getByRole('toolbar', { name: 'Tools' });
  return {
    person,
    designer,
    toolbar,
    async use(name, options = {}) {
      await toolbar.getByRole('button', { name, exact: true }).click();
      await person.fill(options);
    },
    inUse: (name) => toolbar.getByRole('button', { name, exact: true, pressed: true }).waitFor(),
    sections: async () => (await designer.design()).sections.map(({ name, rows }) => `${name}: ${rows.length} rows, ${rows.flatMap(({ seats }) => seats).length} seats`),
    drawings: async () => (await designer.design()).drawings.map(({ kind, role }) => role ?? kind),
  };
}

test('the mouse draws a stage, rows, seats, boxes and tables', async (t) => {
  const { person, designer, use, inUse, sections, drawings } = await begin(t);
  await designer.show([-300, -250], [300, 250]);
  await person.press('Snap');
  await use('Stage');
  await designer.click([0, -200]);
  await inUse('Select');

  await use('Rows');
  await designer.drag([-120, -140], [120, 20], {
    async before() {
      await person.sees('11 rows × 25 seats');
      await person.inspect('designer-tools-rows');
    },
  });
  await designer.says('Added 11 rows with 275 seats to Section 1.');
  await inUse('Select');
  assert.equal((await designer.selection()).length, 275);
  await use('Round table');
  await person.page.keyboard.press('Delete');
  assert.equal((await designer.selection()).length, 275);
  await person.openTab('Label');
  await inUse('Select');

  await use('Rows', { 'Number of rows': 3, 'Seats in a row': 24, 'Curve (°)': 40, 'Aisles after seats': '6, 18', 'More seats per row': 5, Section: MARKUP });
  await person.sees('From -10 to 10');
  await designer.hover([0, 70]);
  await person.sees('3 rows × 24 to 34 seats');
  await person.fill({ 'More seats per row': 2 });
  await designer.hover([0, 80]);
  await person.sees('3 rows × 24 to 28 seats');
  await designer.click([0, 80]);
  const front = (await designer.seats()).filter(({ section, row }) => section === MARKUP && row === 'A');
  const gaps = front.slice(1).flatMap((seat, i) => (Math.hypot(seat.x - front[i].x, seat.y - front[i].y) > 15 ? [i + 1] : []));
  assert.deepEqual(gaps, [6, 18]);
  assert.ok(front[0].y < front[11].y - 15);

  await use('Single row');
  await designer.drag([-280, 40], [-200, 100]);
  await designer.says('Added row D with 11 seats');
  await use('Seat');
  await designer.click([200, 100]);
  await designer.says('Added row E with 1 seat');
  await use('Box');
  await designer.click([-200, -120], { count: 2 });
  await designer.drag([180, -140], [220, -80]);
  await use('Round table', { Chairs: 6 });
  await designer.drag([-200, 180], [-100, 180]);
  await use('Rectangular table', { 'A chair at each end': true });
  await designer.click([40, 180]);
  await designer.click([120, 180]);
  await designer.hover([200, 180]);
  await inUse('Rectangular table');
  await person.inspect('designer-tools-tables');
  assert.deepEqual(await sections(), ['Section 1: 11 rows, 275 seats', `${MARKUP}: 5 rows, 90 seats`, 'Boxes: 2 rows, 19 seats', 'Tables: 5 rows, 30 seats']);
  assert.deepEqual(await drawings(), ['stage', ...Array(7).fill('table')]);
  await person.press('Done');
  await inUse('Select');
});

test('the mouse draws areas, outlines, shapes, a text and an icon', async (t) => {
  const { person, designer, use, inUse, sections, drawings } = await begin(t);
  await designer.show([-300, -250], [300, 250]);
  await person.press('Snap');
  const clicks = async (...places) => {
    for (const place of places) await designer.click(place);
  };
  await use('Icon');
  await person.page.getByRole('radio', { name: 'Bar' }).check();
  await designer.hover([-200, -160]);
  await person.inspect('designer-tools-icon');
  await designer.click([-200, -160]);
  await use('Standing area', { Name: 'Pit', Capacity: 350, Shape: 'Ellipse' });
  await designer.drag([-280, -200], [-120, -80]);
  await designer.says('Added the area Pit with 350 standing places.');

  await use('Rows', { 'Number of rows': 4, 'Seats in a row': 8 });
  await designer.click([0, -180]);
  await use('Section outline', { Shape: 'Polygon', Section: 'Rear' });
  await clicks([-60, -156], [60, -156], [80, -100]);
  await designer.hover([-80, -100]);
  await person.sees('Takes 2 rows into Rear');
  await person.inspect('designer-tools-outline');
  await clicks([-80, -100], [-60, -156]);
  await use('Section outline', { Shape: 'Rectangle' });
  await designer.drag([140, -200], [280, -100]);
  await designer.says('Added the empty section Section 2.');
  assert.deepEqual(await sections(), ['Section 1: 2 rows, 16 seats', 'Rear: 2 rows, 16 seats', 'Section 2: 0 rows, 0 seats']);

  await use('Stage', { Kind: 'Football pitch' });
  await designer.drag([-100, -40], [100, 80]);
  await use('Rectangle');
  await clicks([-280, 0], [-200, 60]);
  await use('Ellipse');
  await designer.drag([160, 0], [240, 40], { keys: ['Shift'] });
  await use('Polygon');
  await clicks([-280, 120], [-200, 120]);
  await designer.click([-240, 180], { count: 2 });
  await use('Line');
  await designer.drag([-100, 140], [100, 140]);
  await use('Text', { Text: MARKUP });
  await designer.click([0, 180]);
  await inUse('Select');
  assert.deepEqual(await drawings(), ['area', 'icon', 'section', 'section', 'pitch', 'rect', 'ellipse', 'polygon', 'line', 'text']);
  const [, icon, , , , , circle, triangle, , text] = (await designer.design()).drawings;
  assert.deepEqual([icon.icon, circle.width, triangle.points.length, text.text], ['bar', circle.height, 3, MARKUP]);
});

test('the keyboard alone chooses tools and draws', async (t) => {
  const { person, designer, toolbar, inUse, sections, drawings } = await begin(t);
  await designer.press('Shift+Tab');
  await person.keys('ArrowUp', 'Home', 'ArrowDown');
  await person.page.locator('.designer-tool-tip').filter({ hasText: 'Rows R' }).waitFor();
  assert.equal(await toolbar.locator('[tabindex="0"]').count(), 1);
  await person.keys('Enter');
  await inUse('Rows');

  await person.page.getByLabel('Section', { exact: true }).focus();
  await person.page.keyboard.type('Stalls'); // letters in a field choose no tool
  await designer.press('Enter');
  await designer.says('Added 10 rows with 200 seats to Stalls.');

  await person.keys('d', 'Shift+ArrowUp', 'Enter');
  await designer.says('Added a stage.');
  await person.keys('p', 'Shift+ArrowUp', 'Enter', 'Shift+ArrowRight', 'Enter', 'Shift+ArrowRight', 'Enter', 'Backspace', 'Shift+ArrowUp', 'Enter', 'c');
  await designer.says('Added a polygon.');
  await person.keys('w', 'Enter', 'Escape');
  await inUse('Single row');
  await person.keys('ArrowUp', 'Enter', 'Shift+ArrowLeft', 'Enter');
  await designer.says('Added row K');
  await person.keys('Escape', 'Shift+Tab', 't', 'Shift+ArrowLeft', 'Shift+ArrowLeft', 'Enter', 'v');
  await inUse('Select');
  assert.deepEqual((await sections()).map((text) => text.split(',')[0]), ['Stalls: 11 rows', 'Tables: 1 rows']);
  assert.deepEqual(await drawings(), ['stage', 'polygon', 'table']);
  assert.equal((await designer.design()).drawings[1].points.length, 3);
});

test('on a phone the toolbar is horizontal, and a tap draws', async (t) => {
  const { person, designer, toolbar } = await begin(t, PHONE);
  assert.equal(await toolbar.getAttribute('aria-orientation'), 'horizontal');
  await toolbar.getByRole('button', { name: 'Round table' }).tap();
  await person.page.touchscreen.tap(...(await designer.onScreen([0, 0])));
  await designer.says('Added table 1 with 8 seats to Tables.');
  await person.inspect('designer-tools-phone');
});
