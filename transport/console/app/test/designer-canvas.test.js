import assert from 'node:assert/strict';
import { test } from 'node:test';
import { colourAt, MARKUP, openDesigner, PHONE, until } from './support/index.js';

function section(name, category, rows, top) {
  const seats = (row, y) => Array.from({ length: 6 }, (_, i) => ({ seat_id: `${row}${i + 1}`, number: `${i + 1}`, category, x: 10 * i, y }));
  return { name, rows: [...rows].map((row, i) => ({ name: row, seats: seats(row, top + 12 * i) })) };
}

const HALL = {
  name: 'Hall',
  categories: [{ name: 'Front', color: '#cc0000' }, { name: 'Back', color: '#008800' }],
  sections: [section('Stalls', 'Front', 'ABC', 0), section(MARKUP, 'Back', 'DE', 80)],
  areas: [{ area_id: 'pit', name: 'Pit', category: 'Back', capacity: 40, x: 150, y: 20 }],
  focal_points: [{ x: 50, y: -60 }],
  drawings: [
    { kind: 'rect', role: 'stage', x: 25, y: -60, width: 90, height: 30 },
    { kind: 'rect', role: 'area', area_id: 'pit', x: 150, y: 20, width: 60, height: 40 },
    { kind: 'polygon', points: [{ x: -120, y: 0 }, { x: -60, y: 0 }, { x: -60, y: 60 }] },
  ],
};

/** @param {import('node:test').TestContext} t @param {import('./support/index.js').Device} [device] */
async function openHall(t, device) {
  const { person, designer, page } = await openDesigner(t, HALL, device);
  const selected = async () => (await designer.selection()).sort().join(' ');
  const drawing = async (index) => (await designer.design()).drawings[index];
  return { person, designer, selected, drawing, page };
}

const rows = (names) => [...names].flatMap((row) => [1, 2, 3, 4, 5, 6].map((n) => row + n)).join(' ');

/** @param {number[]} actual @param {number[]} expected */
const near = (actual, expected) => assert.ok(actual.every((value, i) => Math.abs(value - expected[i]) < 0.6), `${actual} is not ${expected}`);

/** Returns the red, green and blue of a place on the screen. @param {import('./support/index.js').Designer} designer @param {[number, number]} place */
async function colourOf(designer, place) {
  await designer.painted();
  return colourAt(designer.page, ...(await designer.onScreen(place)));
}

/** Sets a tool that notes its calls, and returns a function that takes the notes. @param {import('./support/index.js').Designer} designer */
async function takeNotes(designer) {
  await designer.evaluate(({ editor }) => {
    const notes = [];
    const note = (what, { x, y, hit }) => notes.push(`${what} ${x} ${y}${hit ? ` ${hit}` : ''}`);
    editor.tool.value = Object.assign({ name: 'notes', hint: () => `${notes.length} notes`, down: (at) => note('down', at), up: (at, dragged) => note(dragged ? 'drop' : 'up', at) }, { notes });
  });
  return () => designer.evaluate(({ editor }) => /** @type {any} */ (editor.tool.value).notes.splice(0));
}

test('the mouse selects sections, rows, seats and shapes', async (t) => {
  const { person, designer, selected } = await openHall(t);
  await designer.click([10, 12]);
  assert.equal(await selected(), rows('ABC'));
  await designer.click([10, 12]);
  await designer.says('Selected: Stalls, row B, 6 seats');
  await designer.click([10, 24], { keys: ['Shift'] });
  assert.equal(await selected(), rows('BC'));
  await designer.click([10, 12], { keys: ['Shift'] });
  await designer.click([10, 24]);
  assert.equal(await selected(), 'C2');
  await designer.click([10, 92], { count: 2 });
  await designer.says(`Selected: ${MARKUP}, row E, 6 seats`);
  await person.inspect('designer-selection');

  await designer.click([140, 10]);
  assert.equal(await selected(), 'pit');
  await designer.click([100, 60]);
  assert.equal(await selected(), '');
  await designer.drag([190, -10], [35, 45]);
  assert.equal(await selected(), 'A5 A6 B5 B6 C5 C6 pit');
  await designer.drag([70, 35], [35, 20], { keys: ['Shift'] });
  assert.equal(await selected(), 'A5 A6 B5 B6 pit');

  await person.press('Select Seats');
  await designer.click([0, 24]);
  await designer.click([10, 24], { keys: ['Shift'] });
  await designer.click([20, 12], { keys: ['Shift'] }); // under the handle that rotates
  assert.equal(await selected(), 'B3 C1 C2');
  await designer.drag([-1, -1], [12, 13]);
  assert.equal(await selected(), 'A1 A2 B1 B2');
  await person.press('Select Rows');
  await designer.drag([30, 10], [32, 25]);
  assert.equal(await selected(), rows('BC'));
});

test('a drag moves, snaps, copies and rotates, and is one step to undo', async (t) => {
  const { person, designer, page } = await openHall(t);
  const first = await designer.design();
  const undo = async () => {
    await designer.press('Control+z');
    assert.deepEqual(await designer.design(), first);
  };
  await designer.drag([0, 80], [88, 71], { before: async () => assert.deepEqual([await designer.design(), await colourOf(designer, [90, 70])], [first, [0, 0x88, 0]]) });
  assert.deepEqual(await designer.placeOf('E6'), [140, 82], 'on the grid');
  assert.deepEqual(await colourOf(designer, [90, 67]), [0, 0x88, 0]);
  await undo();
  await designer.drag([0, 80], [153.5, 75], { keys: ['Shift'] });
  assert.deepEqual(await designer.placeOf('D1'), [155, 80], 'its left edge is under the middle of the pit');
  await undo();
  await designer.drag([0, 80], [88, 72], { keys: ['Control'] });
  near(await designer.placeOf('D1'), [88, 72]);
  await undo();
  await person.press('Snap');
  await designer.drag([0, 80], [88, 72]);
  near(await designer.placeOf('D1'), [88, 72]);
  await person.press('Snap');
  await undo();
  await designer.drag([0, 80], [88, 72], { before: () => page.keyboard.press('Escape') });
  assert.deepEqual(await designer.design(), first);

  await designer.drag([0, 80], [90, 80], { keys: ['Alt'] });
  assert.deepEqual((await designer.design()).sections.map(({ rows: [{ seats }] }) => seats[0].x), [0, 0, 90]);
  await undo();

  // The handle is 26 pixels beyond the top right corner, and the middle is at [25, 86].
  const beyond = 26 / Math.SQRT2 / (await designer.evaluate(({ view }) => view.scale));
  await designer.drag([55 + beyond, 75 - beyond], [25 + 11 + beyond + 2, 86 + 30 + beyond], { keys: ['Shift'] });
  near(await designer.placeOf('D1'), [31, 61]);
  await undo();
  await designer.press('Control+Shift+z');
  await designer.says('Redone: Rotate');

  await designer.drag([0, -60], [-30, -60], { keys: ['Control'] });
  near(Object.values((await designer.design()).focalPoints[0]), [20, -60]);
  await designer.drag([20, -60], [100, -30]);
  assert.deepEqual((await designer.design()).focalPoints, [{ x: 100, y: -30 }]);
});

test('handles resize an area and edit a polygon, by mouse and by keyboard', async (t) => {
  const { person, designer, drawing } = await openHall(t);
  await designer.click([140, 10]);
  await designer.drag([180, 40], [160, 70]);
  const size = async () => drawing(1).then(({ x, y, width, height }) => [x, y, width, height]);
  assert.deepEqual(await size(), [140, 35, 40, 70]);
  assert.equal((await designer.design()).areas[0].y, 35);
  await designer.press('Enter', 'Shift+ArrowRight');
  assert.deepEqual(await size(), [145, 35, 50, 70]);

  const points = async () => (await drawing(2)).points.map(({ x, y }) => `${x},${y}`).join(' ');
  await designer.click([-70, 10]);
  await designer.drag([-120, 0], [-110, -20]);
  await designer.drag([-60, 30], [-40, 50]);
  assert.equal(await points(), '-110,-20 -60,0 -40,50 -60,60');
  await designer.click([-60, 0]);
  await designer.painted();
  await person.inspect('designer-handles');
  await designer.press('Delete');
  assert.equal(await points(), '-110,-20 -40,50 -60,60');
  await designer.press('Delete');
  await designer.says('The shape needs all its points.');
  await designer.press('Control+d', 'ArrowUp');
  assert.equal(await points(), '-110,-20 -75,14 -40,50 -60,60');
  await designer.click([-40, 50], { keys: ['Alt'] });
  assert.equal(await points(), '-110,-20 -75,14 -60,60');
});

test('the keyboard selects, moves, copies and deletes', async (t) => {
  const { person, designer, selected, page } = await openHall(t);
  await designer.press('PageDown');
  assert.equal(await selected(), rows('ABC'));
  await designer.press('Enter', 'Alt+ArrowDown', 'Enter', 'Alt+ArrowRight');
  await designer.says('Selected: Stalls, row B, seat 2');
  await designer.press('Alt+Shift+ArrowRight', 'Alt+Shift+ArrowDown');
  assert.equal(await selected(), 'B2 B3 C3');
  await designer.press('Shift+Enter');
  assert.equal(await selected(), rows('BC'));
  await designer.press('Shift+Enter', 'Alt+ArrowDown');
  assert.equal(await selected(), rows('DE'));

  await designer.press('ArrowRight', 'ArrowRight', 'Shift+ArrowDown');
  assert.deepEqual(await designer.placeOf('D1'), [2, 90]);
  await designer.press('Control+z', '.', '.', '.', '.', '.', '.', '.', ',');
  near(await designer.placeOf('D1'), [31, 61]);
  await designer.press('Control+d', 'Control+c', 'Delete', 'Control+v', 'Control+v');
  const seats = await designer.seats();
  assert.deepEqual([seats.length, new Set(seats.map((seat) => `${seat.section} ${seat.row} ${seat.number}`)).size], [54, 54]);

  await person.press('Delete'); // the button goes with the selection, and the canvas takes the focus
  await designer.canvas.and(page.locator(':focus')).waitFor();
  await designer.press('Control+z', 'Escape');
  assert.equal(await selected(), '');
  await designer.press('Control+a', 'Delete');
  await person.sees('Draw your venue');
  await page.getByRole('tab', { name: 'Problems' }).press('Control+z');
  assert.equal((await designer.seats()).length, 54);

  await designer.press('?');
  await page.getByRole('dialog', { name: 'Shortcuts' }).getByText('Round table').waitFor();
  await person.inspect('designer-shortcuts');
});

test('undo in a field is the design’s, unless the field has text of its own', async (t) => {
  const { designer, page } = await openHall(t);
  await designer.select(['A1']);
  await designer.press('ArrowUp');
  await designer.evaluate(({ host, editor }) => {
    const [, live] = ['Own', 'Live'].map((ariaLabel) => host.closest('.designer-map').appendChild(Object.assign(document.createElement('input'), { ariaLabel })));
    live.oninput = () => editor.edit('Rename', (design) => ({ ...design, name: live.value }));
  });
  await page.getByLabel('Own', { exact: true }).pressSequentially('x');
  await page.keyboard.press('Control+z');
  assert.deepEqual([await page.getByLabel('Own', { exact: true }).inputValue(), await designer.placeOf('A1')], ['', [0, -1]]);
  await page.getByLabel('Live', { exact: true }).pressSequentially('x');
  await page.keyboard.press('Control+z');
  assert.equal((await designer.design()).name, 'Hall');
});

test('a tool gets the same calls from the mouse and from the keyboard', async (t) => {
  const { designer, page } = await openHall(t);
  await designer.show([-200, -200], [200, 200]);
  const notes = await takeNotes(designer);
  await designer.click([11, 13]);
  await designer.says('2 notes');
  await designer.drag([-152, 131], [-138, 149]);
  assert.deepEqual(await notes(), ['down 10 12 B2', 'up 10 12 B2', 'down -150 130', 'drop -140 150']);

  await designer.press('ArrowLeft', 'Shift+ArrowDown', 'Enter', 'Control+ArrowUp', 'Enter');
  assert.deepEqual(await notes(), ['down -150 200', 'up -150 200', 'down -150 199', 'up -150 199']);
  await designer.press('ArrowUp');
  await designer.says('Cursor at -7.5 m, 9.5 m');
  await page.keyboard.down('Space');
  await designer.press('ArrowLeft', 'ArrowUp');
  await page.keyboard.up('Space');
  assert.deepEqual(await notes(), ['down -150 190', 'drop -160 180']);
  await designer.press('Escape');
  assert.equal(await designer.evaluate(({ editor }) => editor.tool.value), undefined);
});

test('the view pans and zooms, and reveals a selection', async (t) => {
  const { person, designer, page } = await openHall(t);
  const scale = () => designer.evaluate(({ view }) => view.scale);
  const [first, [x, y]] = [await scale(), await designer.onScreen([0, 0])];
  await designer.hover([0, 0]);
  await page.mouse.wheel(0, -200);
  await until('the zoom', async () => (await scale()) > first);
  assert.ok(Math.hypot(...(await designer.onScreen([0, 0])).map((at, i) => at - [x, y][i])) < 2);
  await person.press('Show all');
  await designer.drag([0, 0], [20, 10], { keys: ['Space'] });
  near(await designer.onScreen([0, 0]), [x + 20 * first, y + 10 * first]);
  await page.mouse.down({ button: 'middle' });
  await page.mouse.move(x, y);
  await page.mouse.up({ button: 'middle' });
  near(await designer.onScreen([0, 0]), [x, y]);
  assert.deepEqual([await designer.selection(), await designer.placeOf('A1')], [[], [0, 0]]);
  await person.press('Zoom out');
  await designer.press('-');
  assert.ok((await scale()) < first / 2);

  await designer.show([5000, 5000], [9000, 9000]);
  await designer.evaluate(({ editor }) => editor.reveal(['E6']));
  assert.deepEqual(await colourOf(designer, [50, 89]), [0, 0x88, 0]);

  // A drag that leaves the canvas pulls the map along.
  await designer.hover([50, 92]);
  await page.mouse.down();
  await page.mouse.move(x, 5, { steps: 2 });
  await until('the map to follow', () => designer.evaluate(({ view }) => view.visible().bottom < 0));
  await page.mouse.up();
  assert.ok((await designer.placeOf('E6'))[1] < -200);
});

test('the canvas shows previews, overlays, tracings and empty floors, in both themes', async (t) => {
  const { person, designer, page } = await openHall(t);
  const before = await designer.onScreen([0, 0]);
  await designer.evaluate(({ editor }) => {
    const design = editor.design.value;
    const spread = (row) => ({ ...row, seats: row.seats.map((seat) => ({ ...seat, x: 2 * seat.x, y: 2 * seat.y, category: '' })) });
    editor.preview.value = { ...design, sections: design.sections.slice(0, 1).map((part) => ({ ...part, rows: part.rows.map(spread) })) };
  });
  // Buyers see seats that are twice as far apart at twice the size. Without a category they are grey.
  const grey = await colourOf(designer, [20, -7]);
  assert.ok(Math.max(...grey) < 190 && Math.max(...grey) - Math.min(...grey) < 30, `${grey}`);
  assert.deepEqual(await designer.onScreen([0, 0]), before);

  await designer.evaluate(({ editor }) => {
    const picture = Object.assign(document.createElement('canvas'), { width: 4, height: 4 });
    Object.assign(picture.getContext('2d'), { fillStyle: '#ff00ff' }).fillRect(0, 0, 4, 4);
    editor.pictures.value = { plan: picture.toDataURL() };
    editor.edit('Trace', (design) => ({ ...design, tracings: [{ picture: 'plan', floor: '', x: 50, y: 30, width: 140, height: 80, rotation: 0, opacity: 1 }] }));
    editor.overlays.value = [(g, view) => Object.assign(g, { fillStyle: '#0000ff' }).fillRect(view.toScreen({ x: 100, y: 90 }).x - 5, view.toScreen({ x: 100, y: 90 }).y - 5, 10, 10)];
  });
  await until('the plan', async () => String(await colourOf(designer, [90, 50])) === '255,0,255');
  assert.deepEqual([await colourOf(designer, [20, 9]), await colourOf(designer, [100, 90])], [[0xcc, 0, 0], [0, 0, 255]]);
  await designer.click([90, 50]);
  assert.deepEqual(await designer.selection(), []);

  await designer.evaluate(({ editor }) => editor.edit('Add a floor', (design) => {
    const onGround = (parts) => parts.map((part) => ({ ...part, floor: 'Ground' }));
    return { ...design, floors: ['Ground', 'Upper'], sections: onGround(design.sections), areas: onGround(design.areas), drawings: onGround(design.drawings), tracings: [] };
  }));
  await person.fill({ 'Floor shown': 'Upper' });
  await person.sees('This floor is empty');
  assert.ok(Math.min(...(await colourOf(designer, [20, 89]))) > 200);
  await page.emulateMedia({ colorScheme: 'dark' });
  await until('the dark theme', async () => Math.max(...(await colourOf(designer, [20, 89]))) < 70);

  await designer.evaluate(({ editor }) => editor.edit('Outline', (design) => ({
    ...design,
    sections: [...design.sections, { key: '#circle', name: 'Circle', floor: 'Upper', rows: [] }],
    drawings: [...design.drawings, { key: '#outline', kind: 'rect', role: 'section', owner: '#circle', floor: 'Upper', x: 0, y: 40, width: 120, height: 60 }],
  })));
  await designer.click([30, 55]);
  await designer.says('Selected: Section outline, Circle');
});

test('from afar, only the selected seats are darkened', async (t) => {
  const { designer } = await openHall(t);
  await designer.show([-800, -600], [800, 600]);
  const colours = async () => [await colourOf(designer, [20, 12]), await colourOf(designer, [20, 92])];
  const plain = await colours();
  const darkened = async () => (await colours()).map((colour, i) => Math.max(...colour) < 0.6 * Math.max(...plain[i]));
  await designer.select(rows('ABC').split(' '));
  assert.deepEqual(await darkened(), [true, false]);
  await designer.select(rows('DE').split(' '));
  assert.deepEqual(await darkened(), [false, true]);
});

test('fingers select, drag, pan and zoom on a phone', async (t) => {
  const { person, designer, selected, page } = await openHall(t, PHONE);
  const session = await page.context().newCDPSession(page);
  /** Each argument has the places of all fingers at one moment. @param {[number, number][][]} moments */
  async function touch(...moments) {
    for (const [k, fingers] of moments.entries()) await session.send('Input.dispatchTouchEvent', { type: k ? 'touchMove' : 'touchStart', touchPoints: fingers.map(([x, y], id) => ({ x, y, id })) });
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
    await designer.painted();
  }
  await designer.show([-60, -20], [120, 110]);
  await touch([await designer.onScreen([20, 12])]);
  assert.equal(await selected(), rows('ABC'));
  await touch([await designer.onScreen([20, 12])], [await designer.onScreen([0, 12])], [await designer.onScreen([-20, 12])]);
  assert.ok((await designer.placeOf('A1'))[0] < -25);
  await person.inspect('designer-phone');

  const notes = await takeNotes(designer);
  const scale = () => designer.evaluate(({ view }) => view.scale);
  const [first, [x, y]] = [await scale(), await designer.onScreen([30, 50])];
  await touch([[x - 20, y], [x + 20, y]], [[x - 30, y + 10], [x + 50, y + 10]]);
  near([(10 * (await scale())) / first, ...(await designer.onScreen([30, 50]))], [20, x + 10, y + 10]);
  assert.deepEqual(await notes(), []);
  await touch([[x + 10, y + 10]]);
  assert.equal((await notes()).length, 2);
});
