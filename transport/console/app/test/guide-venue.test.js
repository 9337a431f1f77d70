import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Designer, Person, Server } from './support/index.js';

const inDocs = (name) => fileURLToPath(new URL(`../../../../docs/${name}`, import.meta.url));
const guide = readFileSync(inDocs('console/designer.md'), 'utf8').split(/^## /m).find((section) => section.startsWith('Draw a venue'));

/** The plan is 1000 by 700, and its seats are 20 apart. */
const PLAN = { width: 1000, height: 700, pitch: 20 };
const count = (length) => Array.from({ length }, (_, i) => i);
const run = (section, row, first, last, x, y) => count(last - first + 1).map((i) => ({ section, row: String(row), number: String(first + i), x: x + i * PLAN.pitch, y }));

/** What the plan shows, each row from left to right. */
const SEATS = [
  ...count(10).map((i) => run('Stalls', i + 1, 11, 31, 300, 120 + 24 * i)),
  run('Stalls', 11, 1, 21, 300, 396),
  run('Stalls', 12, 1, 6, 300, 420),
  run('Stalls', 12, 11, 16, 600, 420),
  run('Left', 1, 2, 10, 80, 144),
  run('Right', 1, 32, 40, 760, 144),
  ...count(8).flatMap((i) => [run('Left', i + 2, 1, 10, 60, 168 + 24 * i), run('Right', i + 2, 32, 41, 760, 168 + 24 * i)]),
  ...count(5).map((i) => run('Amphitheatre', 13 + i, 1, 31 + 2 * i, 200 - 20 * i, 476 + 24 * i)),
  ...count(3).map((i) => run('Amphitheatre', 18 + i, 1, 39, 120, 612 + 24 * i)),
].flat();

const seatsIn = (section, row) => SEATS.filter((seat) => seat.section === section && seat.row === row);
const labelOf = ({ section, row, number }) => `${section} ${row} ${number}`;

test('the guide leads from a picture of a plan to a chart on sale', async (t) => {
  // The test takes each label from the guide, in its order, and the tables' values too, so that neither can change alone.
  const labels = [...guide.matchAll(/\*\*(.+?)\*\*/g)].map(([, label]) => label);
  const next = () => labels.shift();
  const blocks = [...guide.matchAll(/^\| `(\w+)` \| (\d+) \| (\d+) \| row (\d+) \| row (\d+) \|$/gm)].map((match) => match.slice(1));
  const firstSeats = [...guide.matchAll(/^\| [^|]+ \| (\d+) \|$/gm)].map(([, first]) => first);

  const person = await Person.arrive(t, await Server.start(t));
  const { page } = person;
  await person.open('/');
  await person.follow(next());
  await person.follow(next());
  await person.fill({ [next()]: 'Yunist' });
  await person.press(next());
  const designer = await Designer.on(page);
  await person.press(next());
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), person.press(next())]);
  await chooser.setFiles(inDocs('yunist-plan.svg'));
  await designer.says('Added the plan.');

  let [tracing] = (await designer.design()).tracings;
  /** @returns {[number, number]} */
  const on = ({ x, y }) => [tracing.x + ((x - PLAN.width / 2) * tracing.width) / PLAN.width, tracing.y + ((y - PLAN.height / 2) * tracing.width) / PLAN.width];
  const drag = (left, top, right, bottom) => designer.drag(on({ x: left, y: top }), on({ x: right, y: bottom }));
  const clickAmphitheatre = () => designer.click(on(seatsIn('Amphitheatre', '15')[5]));
  await designer.click(on(seatsIn('Amphitheatre', '20')[0]));
  await designer.click(on(seatsIn('Amphitheatre', '20').at(-1)));
  await person.fill({ [next()]: 39 });
  await person.press(next());
  await designer.painted();
  [tracing] = (await designer.design()).tracings;

  await person.press(next());
  await drag(300, 30, 700, 80);
  const [tool, sectionField, rowsField, moreField] = [next(), next(), next(), next()];
  for (const [section, rows, more, from, to] of blocks) {
    await person.press(tool);
    await person.fill({ [sectionField]: section, [rowsField]: rows, [moreField]: more });
    await designer.drag(on(seatsIn(section, from)[0]), on(seatsIn(section, to).at(-1)));
  }

  await page.keyboard.press('Control+a');
  await person.openTab(next());
  await person.fill({ [next()]: '1, 2, 3', [next()]: true });
  await person.press(next());
  await clickAmphitheatre();
  await person.fill({ [next()]: '1, 2, 3', [next()]: 13 });
  await person.press(next());
  const [numbers, first, apply] = [next(), next(), next()];
  for (const select of [() => designer.click(on(seatsIn('Right', '5')[4])), () => drag(270, 100, 720, 350), () => drag(720, 440, 590, 408)]) {
    await select();
    await person.fill({ [numbers]: 'Left to right: 1 2 3 4', [first]: firstSeats.shift() });
    await person.press(apply);
  }

  for (const [left, top, right, bottom] of [[410, 445, 590, 408], [40, 120, 70, 156], [960, 120, 930, 156]]) {
    await drag(left, top, right, bottom);
    await page.keyboard.press('Delete');
  }

  await clickAmphitheatre();
  await person.openTab(next());
  await person.fill({ [next()]: 'Rear' });
  await person.press(next());

  const drawn = await designer.seats();
  assert.deepEqual(drawn.map(labelOf).sort(), SEATS.map(labelOf).sort());
  assert.ok(guide.includes(`its ${drawn.length} seats`));
  const planned = new Map(SEATS.map((seat) => [labelOf(seat), on(seat)]));
  assert.deepEqual(drawn.filter((seat) => Math.hypot(seat.x - planned.get(labelOf(seat))[0], seat.y - planned.get(labelOf(seat))[1]) > 2).map(labelOf), []);
  assert.deepEqual(drawn.filter(({ section, category }) => (section === 'Amphitheatre') !== (category === 'Rear')), []);

  await person.press(next());
  await page.locator('dialog[open]').waitFor();
  await person.sees('The first version');
  await person.press(next());
  await person.press(next());
  await person.follow(next());
  await person.follow(next());
  await person.fill({ [next()]: 'Spring concert', [next()]: 'Yunist', [next()]: '2030-05-01', [next()]: '19:00', [next()]: 30, [next()]: 20 });
  await person.press(next());
  await page.goto(await page.getByRole('link', { name: next() }).evaluate((link) => /** @type {HTMLAnchorElement} */ (link).href));
  await person.sees('Spring concert');
  await page.locator('canvas').first().waitFor();
  const { items: [event] } = await person.server.call('GET', '/v1/events');
  assert.equal(event.seats.total, SEATS.length);
  assert.deepEqual([labels, firstSeats], [[], []]);
});
