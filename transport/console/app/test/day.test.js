// A venue's day. Staff use only the console. The API is called only by buyers, and to look at what buyers have.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Camera, scanByHand } from './support/camera.js';
import { startCrowd } from './support/crowd.js';
import { Person, PHONE } from './support/person.js';
import { Server, until } from './support/server.js';
import { FORMULA, MARKUP, PLAYHOUSE } from './support/venue.js';

const EVENT = 'playhouse:2030-05-01:19:30';

/** In cents. */
const priceOf = (/** @type {string} */ seatId) => (seatId < 'F' ? 4000 : 2500);
const money = (/** @type {number} */ cents) => `${(cents / 100).toLocaleString('en-GB', { minimumFractionDigits: 2 })} EUR`;

/** What the test has seen happen, by payment method. It takes no figure from the server. */
class Books {
  /** @type {Record<string, {tickets: number, paid: number, refunded: number}>} */
  methods = {};

  add(method, { tickets = 0, paid = 0, refunded = 0 }) {
    const sums = (this.methods[method] ??= { tickets: 0, paid: 0, refunded: 0 });
    Object.assign(sums, { tickets: sums.tickets + tickets, paid: sums.paid + paid, refunded: sums.refunded + refunded });
  }

  get total() {
    const sum = (field) => Object.values(this.methods).reduce((all, one) => all + one[field], 0);
    return { tickets: sum('tickets'), paid: sum('paid'), refunded: sum('refunded') };
  }
}

/** @param {Person} person @param {string} label @param {string|number} value */
function seesFigure({ page }, label, value) {
  return page.locator('.stat').filter({ has: page.getByText(label, { exact: true }) }).locator('.stat-value').getByText(String(value), { exact: true }).waitFor();
}

/** Types text, and presses Enter. @param {Person} person @param {string[]} keys */
async function type({ page }, ...keys) {
  for (const key of keys) await (['Enter', 'Tab'].includes(key) ? page.keyboard.press(key) : page.keyboard.type(key));
}

test('a venue’s day', async (t) => {
  const server = await Server.start(t);
  const books = new Books();
  const owner = await Person.arrive(t, server, { role: null });
  await owner.page.goto(server.usher('console', '--name', 'Owen').trim());

  /** The owner makes a sign-in link, and a colleague opens it. */
  async function invite(name, role, device = undefined) {
    await owner.open('/operations/sessions');
    await owner.press('New sign-in link');
    await owner.fill({ Name: name, Role: role, Venues: 'playhouse' });
    await owner.press('Create link');
    const colleague = await Person.arrive(t, server, { role: null, device });
    await colleague.page.goto(await owner.page.getByLabel('Link', { exact: true }).inputValue());
    await colleague.page.locator('.session-account').waitFor({ state: 'attached' });
    return colleague;
  }
  const bookings = async () => (await server.call('GET', `/v1/bookings?event_id=${EVENT}&limit=1000`)).items;
  const ticketsOf = async ({ booking_id }) => (await server.call('GET', `/v1/bookings/${booking_id}/tickets`)).items;

  // In the morning, the owner creates the event and blocks the house seats.
  await owner.follow('Upload a chart');
  await owner.page.getByLabel('File', { exact: true }).setInputFiles({ name: 'playhouse.json', mimeType: 'application/json', buffer: Buffer.from(JSON.stringify(PLAYHOUSE)) });
  await owner.sees('Standing');
  await owner.press('Store chart');
  await owner.follow('Create an event');
  await owner.fill({ Name: MARKUP, Date: '2030-05-01', Time: '19:30', Stalls: '40', Balcony: '25', Standing: '15', 'Keep unpublished for now': true });
  await owner.fill({ 'Use a waiting room': true, 'Admissions per minute': 6000, 'Most people inside': 10 });
  await owner.press('Create event');
  await owner.sees('Only staff can see this event.');
  await owner.follow('Map');
  await owner.fill({ Section: 'Stalls', Row: 'A', 'Seat numbers': '1-12' });
  await type(owner, 'Enter');
  await owner.press('Block');
  await owner.fill({ Reason: 'House seats' });
  await owner.press('Block');
  await owner.sees('Blocked 12 seats');
  await owner.follow('Overview');
  await owner.press('Publish');
  await owner.sees('Open the buyers’ page');

  // At noon, the sale begins. The promoter watches it, and slows it down.
  const promoter = await invite('Pia', 'Box office');
  await promoter.follow(MARKUP);
  await promoter.follow('On-sale');
  const first = await (await startCrowd(server, EVENT, { buyers: 15 })).done;
  await promoter.sees(`${first.bookings.length} orders in all`);
  await promoter.press('Change pace');
  await promoter.fill({ 'Admissions per minute': 1, 'Most people inside': 1 });
  await promoter.press('Apply');
  await promoter.sees('Up to 1 a minute, at most 1 inside');
  const later = await startCrowd(server, EVENT, { buyers: 10, name: 'later' });
  await promoter.page.locator('.stat').filter({ hasText: 'In line' }).locator('.stat-value').getByText(/^([7-9]|10)$/).waitFor();
  await promoter.inspect('day-on-sale');
  const rest = await later.stop();
  assert.ok(rest.gaveUp >= 7, `the slower pace has kept only ${rest.gaveUp} of 10 waiting`);
  const online = [...first.bookings, ...rest.bookings];
  for (const seat of online.flatMap((booking) => booking.seat_ids)) {
    assert.ok(!seat.startsWith('A-'), `the house seat ${seat} was sold`);
    books.add('sandbox', { tickets: 1, paid: priceOf(seat) });
  }

  // In the afternoon, the clerk sells at the counter, by keyboard.
  const clerk = await invite(FORMULA, 'Box office');
  await clerk.follow(MARKUP);
  await clerk.follow('Counter');
  await clerk.page.locator('.counter-grid input:focus').waitFor();
  await type(clerk, 's', 'H1-3', 'Enter', 'Enter');
  await clerk.sees('To pay: 75.00 EUR');
  await type(clerk, '100', 'd', 'Walter Walkin', 'Enter');
  await clerk.sees('Sold 3 tickets');
  books.add('cash', { tickets: 3, paid: 7500 });
  await type(clerk, 'n');
  await clerk.page.locator('.counter-grid input:focus').waitFor();
  await type(clerk, 's', 'H11-12', 'Enter', 'Enter');
  await clerk.sees('To pay: 50.00 EUR');
  await type(clerk, 'k', 'Enter');
  await clerk.sees('Sold 2 tickets');
  books.add('card', { tickets: 2, paid: 5000 });
  const walter = (await bookings()).find((booking) => booking.buyer_name === 'Walter Walkin');
  const printed = await ticketsOf(walter);

  // Walter moves one ticket to the stalls, and returns another. An online buyer gets a refund.
  const taken = online.flatMap((booking) => booking.seat_ids);
  const better = ['E-1', 'E-12', 'D-1', 'D-12', 'B-1', 'B-12'].find((seat) => !taken.includes(seat));
  await clerk.open('/orders');
  await clerk.fill({ 'Search orders': 'walk' });
  await clerk.follow(walter.code);
  await clerk.openDialog('Move or change');
  await clerk.fill({ 'New seat for Balcony, row H, seat 1': better.replace('-', ''), Reason: 'Wants to be closer' });
  await clerk.sees('The buyer pays 15.00 EUR more.');
  await clerk.press('Cash');
  await clerk.press('Change tickets');
  await clerk.sees('Seats or types changed');
  books.add('cash', { paid: 1500 });
  await clerk.openDialog('Refund');
  await clerk.fill({ 'All tickets': false, 'Balcony, row H, seat 3': true, Reason: 'A friend is ill' });
  await clerk.sees('refunds 25.00 EUR');
  await clerk.press('Refund');
  await clerk.sees('Give the buyer');
  await clerk.fill({ Method: 'Cash' });
  await clerk.press('Record payout');
  await clerk.sees('Paid out');
  books.add('cash', { tickets: -1, refunded: 2500 });

  const [returned, ...guests] = online;
  const refund = returned.seat_ids.reduce((sum, seat) => sum + priceOf(seat), 0);
  await clerk.open('/orders');
  await clerk.fill({ 'Search orders': returned.code.toLowerCase() });
  await clerk.follow(returned.code);
  await clerk.openDialog('Refund');
  await clerk.sees(`refunds ${money(refund)}`);
  await clerk.fill({ Reason: 'Cannot come' });
  await clerk.press('Refund');
  await clerk.page.locator('dialog[open]').waitFor({ state: 'detached' });
  books.add('sandbox', { tickets: -returned.seat_ids.length, refunded: refund });

  // In the evening, two doors scan. The south door has no network.
  async function openDoor(name) {
    const staff = await invite(name, 'Door', PHONE);
    const camera = await Camera.of(staff);
    staff.expected.push(/ERR_INTERNET_DISCONNECTED|ERR_FAILED|fetching the script/);
    await staff.page.reload();
    await staff.fill({ 'Name of this door': name });
    await staff.follow(MARKUP);
    await staff.sees('ready to work offline');
    return { staff, camera };
  }
  const [north, south] = [await openDoor('North'), await openDoor('South')];
  const [a, b, c, d] = await Promise.all(guests.slice(0, 4).map(async (booking) => (await ticketsOf(booking))[0].ticket));
  await south.staff.page.context().setOffline(true);
  await south.staff.page.reload();
  await south.staff.sees('Offline, with the list of');
  await south.staff.press('Start camera');
  assert.match(await scanByHand(north.staff, a), /^go: Welcome/);
  assert.match(await scanByHand(north.staff, a), /^wait: Already in/);
  assert.match(await scanByHand(north.staff, printed.find((ticket) => ticket.seat_id === 'H-3').ticket), /^stop: Not valid/);
  assert.match(await scanByHand(north.staff, (await ticketsOf(walter)).find((ticket) => ticket.seat_id === better).ticket), /^go: Welcome/);
  for (const ticket of [b, c, d]) assert.match(await south.camera.scan(ticket), /^go: Welcome/);
  await south.staff.press('Stop camera');
  assert.match(await scanByHand(south.staff, printed.find((ticket) => ticket.seat_id === 'H-1').ticket), /^stop: Not valid/);
  await south.staff.sees('3 scans to send');
  await south.staff.page.context().setOffline(false);
  await south.staff.page.getByText(/scans? to send/).waitFor({ state: 'detached' });

  // At night, the clerk closes the till, and the owner reads the report.
  await clerk.follow('Till');
  await clerk.sees('90.00 EUR taken, 25.00 EUR paid out');
  await clerk.press('Close the till');
  const drawer = 10_000 + books.methods.cash.paid - books.methods.cash.refunded;
  await clerk.fill({ 'Opening float': '100', 'Counted cash': drawer / 100 });
  await clerk.sees(`Expected: ${money(drawer)}`);
  await clerk.press('Close the till');
  await clerk.sees('Closing report');
  await clerk.inspect('day-closing');

  await owner.open('/events');
  await owner.follow(MARKUP);
  await owner.follow('Report');
  await owner.fill({ 'Sales by': 'Payment method', 'Attendance by': 'Door' });
  const { total, methods } = books;
  await seesFigure(owner, 'Net', money(total.paid - total.refunded));
  const rowOf = (name, { tickets, paid, refunded }) => [name, tickets, money(paid), money(refunded), money(paid - refunded)].join(' | ');
  const tables = {
    'Rows of the report': [rowOf('Cash', methods.cash), rowOf('Card', methods.card), rowOf('sandbox', methods.sandbox), rowOf('Total', total)],
    'Rows of the attendance': ['North | 2 | 40%', 'South | 3 | 60%', 'Total | 5 | 100%'],
  };
  for (const [name, want] of Object.entries(tables)) {
    const rows = async () => (await owner.page.getByRole('table', { name }).locator('tbody tr, tfoot tr').evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent).join(' | ')))).sort();
    await until(name, async () => String(await rows()) === String(want.sort())).catch(async () => assert.deepEqual(await rows(), want));
  }
  await owner.sees(`5 of ${total.tickets} tickets are checked in`);
  await owner.inspect('day-report');

  await owner.open('/operations/audit');
  for (const [who, what] of [['Owen', 'House seats'], ['Pia', '/room'], [FORMULA, 'A friend is ill'], [FORMULA, '/v1/till/closings']]) {
    await owner.page.getByRole('row').filter({ hasText: who }).filter({ hasText: what }).first().waitFor();
  }
});
