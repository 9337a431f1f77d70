// A theatre from the empty list of charts to the door. The designer gets only mouse and key events, and is otherwise only read.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buyerToken } from '../../../web/backend/token.js';
import { Actions, Buyer, Designer, Person, saveStatus, Server, until } from './support/index.js';

const MOST_ACTIONS = 60;
const EVENT = 'lyric:2030-05-01:19:30';

/** The numbers of a row from left to right: 5 3 1 2 4 6. @param {number} seats */
const oddAndEven = (seats) => Array.from({ length: seats }, (_, i) => String(i < seats / 2 ? seats - 1 - 2 * i : 2 * i + 2 - seats));

const distance = (a, b) => Math.hypot(a.x - b.x, a.y - b.y);
const leftToRight = ({ seats }) => seats.toSorted((a, b) => a.x - b.x);

/** Returns the seats of a stored chart, each with a label such as "Stalls A 1". */
const seatsOf = (chart) => chart.sections.flatMap((section) => section.rows.flatMap((row) => row.seats.map((seat) => ({ ...seat, label: `${section.name} ${row.name} ${seat.number}` }))));

/** Returns the seats of a row that an aisle follows, from 1. */
function aislesOf(row) {
  const steps = leftToRight(row).map((seat, i, seats) => (i > 0 ? distance(seats[i - 1], seat) : Infinity));
  return [...steps.keys()].filter((i) => i > 0 && steps[i] > 1.5 * Math.min(...steps));
}

/** Returns where a seat is in the designer. @param {Designer} designer @param {string} label @returns {Promise<[number, number]>} */
async function placeOf(designer, label) {
  const { x, y } = seatsOf(await designer.design()).find((seat) => seat.label === label) ?? assert.fail(`there is no ${label}`);
  return [x, y];
}

/** @param {Person} person @param {Actions} user */
async function drawTheatre(person, user) {
  const at = (label) => placeOf(user.designer, label);
  await user.click('link', 'Draw a chart');
  await user.fill({ Name: 'Lyric' });
  await user.click('button', 'Start drawing');
  await user.designer.painted();

  await user.click('button', 'A stage');
  await user.clickAt([0, -170]);
  await user.click('button', 'Rows');
  await user.fill({ 'Number of rows': 14, 'Seats in a row': 28, 'Curve (°)': 30, 'Aisles after seats': '7, 21', Section: 'Stalls' });
  await user.clickAt([0, -90]);
  await user.click('button', 'Rows');
  await user.fill({ 'Number of rows': 6, 'Seats in a row': 32, 'Curve (°)': 20, 'Aisles after seats': '9, 23', Section: 'Balcony' });
  await user.clickAt([0, 170]);
  await user.key('0');

  await user.key('Control+a');
  await user.click('tab', 'Label');
  await user.choose('Row names', 'A, B, C');
  await user.click('checkbox', 'Skip I and O');
  await user.choose('Seat numbers', 'Odd left, even right');
  await user.click('button', 'Apply');

  await user.click('button', 'Box');
  for (const x of [-200, 200]) for (const y of [-80, -30]) await user.clickAt([x, y]);
  await user.key('Escape');

  await user.key('Shift+Enter');
  await user.click('tab', 'Paint');
  await user.fill({ 'New category': 'Box' });
  await user.key('Enter');
  await user.clickAt(await at('Balcony A 1'));
  await user.fill({ 'New category': 'Balcony' });
  await user.key('Enter');
  await user.click('button', 'Select Rows');
  await user.drag([0, -115], await at('Stalls E 2'));
  await user.fill({ 'New category': 'Premium' });
  await user.key('Enter');

  await user.click('button', 'Deselect');
  await user.click('button', 'Wheelchair');
  await user.drag(await at('Stalls P 27'), await at('Stalls P 25'));
  await user.drag(await at('Stalls P 26'), await at('Stalls P 28'));
  await user.click('button', 'Companion');
  await user.clickAt(await at('Stalls P 23'));
  await user.clickAt(await at('Stalls P 24'));
  await user.key('Escape');
}

function assertTheatre(chart) {
  const [stalls, balcony, boxes] = chart.sections;
  const seats = seatsOf(chart);
  const labelsWith = (mark) => seats.filter((seat) => seat[mark]).map(({ label }) => label).sort();
  assert.deepEqual([seats.length, new Set(seats.map(({ seat_id }) => seat_id)).size, new Set(seats.map(({ label }) => label)).size], [600, 600, 600]);
  assert.deepEqual(chart.sections.map(({ name, rows }) => `${name}: ${rows.map((row) => row.name).join('')}`), ['Stalls: ABCDEFGHJKLMNP', 'Balcony: ABCDEF', 'Boxes: 1234']);
  for (const [{ rows }, length, aisles] of [[stalls, 28, [7, 21]], [balcony, 32, [9, 23]]]) {
    for (const row of rows) {
      const line = leftToRight(row);
      assert.deepEqual([line.map(({ number }) => number), aislesOf(row)], [oddAndEven(length), aisles], `row ${row.name}`);
      const bend = line[length / 2].y - line[0].y;
      assert.ok(bend > distance(line[0], line[1]) && Math.abs(line[0].y - line.at(-1).y) < bend / 100, `row ${row.name} does not curve evenly towards the stage`);
    }
  }
  assert.deepEqual(boxes.rows.map((row) => `${row.kind} ${row.seats.length}`), Array(4).fill('box 4'));
  assert.deepEqual(chart.categories.map(({ name }) => [name, seats.filter(({ category }) => category === name).length]), [['Standard', 252], ['Box', 16], ['Balcony', 192], ['Premium', 140]]);
  assert.ok(seats.every(({ label, category }) => /^Stalls [A-E] /.test(label) === (category === 'Premium')));
  assert.deepEqual([labelsWith('accessible'), labelsWith('companion')], [['Stalls P 25', 'Stalls P 26', 'Stalls P 27', 'Stalls P 28'], ['Stalls P 23', 'Stalls P 24']]);

  const [stage, ...others] = chart.drawings.filter(({ role }) => role === 'stage');
  assert.ok(others.length === 0 && seats.every(({ y }) => y > stage.y + stage.height / 2), 'one stage is in front of all seats');
  const nearest = seats.toSorted((a, b) => distance(a, chart.focal_points[0]) - distance(b, chart.focal_points[0]));
  assert.deepEqual(nearest.slice(0, 2).map(({ label }) => label).sort(), ['Stalls A 1', 'Stalls A 2']);
}

/** Chooses a seat on the buyers' map, and pays for it. @param {Buyer} buyer @param {string} seatId @param {RegExp} label  as the basket has it */
async function buy(buyer, seatId, label) {
  const { page } = buyer;
  const map = page.locator('#map');
  await until(`the seat ${label} on the buyers’ map`, () => map.evaluate((/** @type {any} */ element, id) => element.seatMap?.chart.indexOf(id) >= 0, seatId));
  await map.evaluate((/** @type {any} */ { seatMap }, id) => seatMap.showSeat(seatMap.chart.indexOf(id)), seatId);
  await buyer.choose(seatId);
  await page.locator('.chosen li').filter({ hasText: label }).waitFor();
  await page.getByRole('button', { name: /^Hold / }).click();
  await page.getByRole('button', { name: 'Book now' }).click();
  await page.getByText('You are going!').first().waitFor();
}

test('a theatre of 600 seats is drawn, sold, and changed during the sale', async (t) => {
  const buyer = await Buyer.start(t); // before the server, so as to leave before it ends
  const server = await Server.start(t);
  const person = await Person.arrive(t, server, { role: 'shop' });
  const designer = new Designer(person.page);
  const user = new Actions(designer);
  const stored = () => server.call('GET', '/v1/charts/lyric');
  const event = () => server.call('GET', `/v1/events/${EVENT}`);
  await person.open('/charts');
  await drawTheatre(person, user);
  await saveStatus(person, 'Saved');
  await designer.painted();
  await person.inspect('theatre-drawn');
  await user.click('button', 'Publish…');
  await person.sees('600 seats');
  await user.click('button', 'Publish');
  await person.sees('The chart is published.');
  t.diagnostic(`${user.done.length} actions from the list of charts to the published theatre`);
  assert.ok(user.done.length <= MOST_ACTIONS, user.done.join('\n'));
  const first = await stored();
  assertTheatre(first);

  await user.click('button', 'Done');
  await user.click('link', 'Back to the chart');
  await user.click('link', 'Create an event');
  await person.fill({ Name: 'Hamlet', Venue: 'Lyric', Date: '2030-05-01', Time: '19:30', Premium: '55', Standard: '40', Balcony: '25', Box: '70' });
  await person.press('Create event');
  const address = await person.page.getByRole('link', { name: 'Open the buyers’ page' }).getAttribute('href');
  await buyer.page.goto(`${new URL(address, server.base)}#token=${buyerToken(await server.createKey('shop'), { holder_id: 'ada', events: [EVENT] })}`);
  const sold = seatsOf(first).find(({ label }) => label === 'Stalls C 5').seat_id;
  await buy(buyer, sold, /Stalls.*C.*5/);
  const [booking] = (await server.call('GET', `/v1/bookings?event_id=${EVENT}`)).items;
  const [ticket] = (await server.call('GET', `/v1/bookings/${booking.booking_id}/tickets`)).items;
  assert.deepEqual(booking.seat_ids, [sold]);

  // During the sale, the balcony gets a row. The buyer's page stays open.
  await Designer.open(person, 'lyric');
  await user.clickAt(await placeOf(designer, 'Balcony F 1'));
  await user.click('button', 'Add a row');
  await user.click('button', 'Publish…');
  for (const text of ['Added: 32 seats', 'row G, seats 1–32']) await person.sees(text);
  await user.click('button', 'Publish and move 1 event');
  await person.sees('1 event has moved to it.');
  await user.click('button', 'Done');
  const second = await stored();
  const added = second.sections[1].rows.at(-1);
  assert.deepEqual(seatsOf(second).filter(({ label }) => !label.startsWith('Balcony G ')), seatsOf(first));
  assert.deepEqual([added.name, leftToRight(added).map(({ number }) => number), aislesOf(added)], ['G', oddAndEven(32), [9, 23]]);
  await buyer.page.locator('[data-key=more]').click();
  await buy(buyer, added.seats.find(({ number }) => number === '2').seat_id, /Balcony.*G.*2/);
  const moved = await event();
  assert.deepEqual([moved.seats.total, moved.seats.booked], [632, 2]);

  // The sold seat is deleted in the draft, but the event cannot lose it.
  await user.click('button', 'Select Seats');
  await user.clickAt(await placeOf(designer, 'Stalls C 5'));
  await user.key('Delete');
  await user.click('button', 'Publish…');
  for (const text of ['Removed: 1 seat', 'Stalls, row C, seat 5 (sold)', '1 event keeps its version']) await person.sees(text);
  assert.ok(await person.page.getByLabel(/^Hamlet/).isDisabled());
  await person.inspect('theatre-sold-seat');
  await user.click('button', 'Publish without moving events');
  await person.sees('The chart is published.');
  const kept = await event();
  assert.deepEqual([seatsOf(await stored()).length, kept.chart_sha256, kept.seats.total, kept.seats.booked], [631, moved.chart_sha256, 632, 2]);
  assert.equal((await server.call('POST', '/v1/checkins', { ticket: ticket.ticket, event_id: EVENT })).seat_id, sold);
});

test('a chart is drawn, labelled, painted and published without a mouse', async (t) => {
  const server = await Server.start(t);
  const person = await Person.arrive(t, server, { role: 'shop' });
  const { page } = person;
  const designer = new Designer(page);
  const user = new Actions(designer);
  const control = (role, name) => page.getByRole(role, { name, exact: true }).last();
  const field = (label) => page.getByLabel(label, { exact: true });
  await person.open('/charts');
  await user.tabTo(control('link', 'Draw a chart'));
  await person.keys('Enter');
  await user.tabTo(field('Name'));
  await user.type('Studio');
  await person.keys('Enter');

  await user.tabTo(designer.canvas);
  await person.keys('d', 'Shift+ArrowUp', 'Shift+ArrowUp', 'Enter', 'r');
  await user.tabTo(field('Number of rows'));
  await user.type('3');
  await user.tabTo(field('Seats in a row'));
  await user.type('6');
  await user.tabTo(designer.canvas, 'Shift+Tab');
  await person.keys('Shift+ArrowDown', 'Shift+ArrowDown');
  await person.keys('Enter');
  await designer.says('3 rows, 18 seats');

  await user.tabTo(control('tab', 'Edit'));
  await person.keys('ArrowRight');
  await user.tabTo(field('Seat numbers'));
  await user.type('Odd');
  await user.tabTo(control('button', 'Apply'));
  await person.keys('Enter');

  await user.tabTo(designer.canvas, 'Shift+Tab');
  await person.keys('Enter');
  await designer.says('row A, 6 seats');
  await user.tabTo(control('tab', 'Label'));
  await person.keys('ArrowRight');
  await user.tabTo(field('New category'));
  await user.type('Front');
  await person.keys('Enter');
  await user.tabTo(designer.canvas, 'Shift+Tab');
  await person.keys('Enter', 'Alt+ArrowDown');
  await designer.says('row B, seat 5');
  await user.tabTo(control('button', 'Wheelchair'));
  await person.keys('Space');

  await user.tabTo(control('button', 'Publish…'), 'Shift+Tab');
  await person.keys('Enter');
  await user.tabTo(control('button', 'Publish'));
  await person.keys('Enter');
  await person.sees('The chart is published.');
  const { sections: [{ rows }], drawings } = await server.call('GET', '/v1/charts/studio');
  const text = (row) => `${row.name} ${[...new Set(row.seats.map(({ category }) => category))]}: ${leftToRight(row).map(({ number, accessible }) => number + (accessible ? '♿' : '')).join(' ')}`;
  assert.deepEqual([rows.map(text), drawings.map(({ role }) => role)], [['A Front: 5 3 1 2 4 6', 'B Standard: 5♿ 3 1 2 4 6', 'C Standard: 5 3 1 2 4 6'], ['stage']]);
});
