// The examples in the API reference that a server serves at /docs.
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { after, test } from 'node:test';
import { until } from '../harness/index.js';
import { ProbingBuyer } from './support/buyer.js';
import { Venue } from './support/venue.js';

const venue = await Venue.start({ after });
const night = await venue.night();

test('examples find an event and free seats, and take their ids from each other’s responses', async (t) => {
  const { page } = await ProbingBuyer.start(t);
  async function send(topic, operation) {
    await page.goto(`${venue.server.base}/docs/api/${topic}`);
    const example = page.locator(`[aria-labelledby=${operation}] .example`).first();
    await example.locator('[name=send]:enabled').waitFor();
    await until('an example without made-up ids', () => example.evaluate((form) =>
      [...form.querySelectorAll('textarea')].every(({ value }) => !/metalist:|west-1-1-1|hold_7f3k|book_9x2m/.test(value))));
    await example.locator('[name=send]').click();
    return JSON.parse(await example.locator('.answer:has(.good) pre').first().textContent());
  }
  const hold = await send('reservations', 'hold-seats');
  assert.deepEqual([hold.status, hold.event_id, hold.seat_ids.length], ['held', night.id, 2]);
  const booking = await send('bookings', 'pay-for-a-hold');
  assert.deepEqual([booking.status, booking.hold_id], ['booked', hold.hold_id]);
  const cancelled = await send('bookings', 'cancel-a-booking');
  assert.deepEqual([cancelled.status, cancelled.booking_id], ['cancelled', booking.booking_id]);
});

test('an invalid path is shown as an error, and "Copy as curl" quotes whatever the reader has written', async (t) => {
  const reader = await ProbingBuyer.start(t);
  reader.expected.push(/status of 405/);
  await reader.page.goto(`${venue.server.base}/docs/api/bookings`);
  await reader.page.fill('[name=path]', '//[');
  await reader.page.click('[name=send]');
  await reader.until(({ $ }) => $('.answer .bad') && !$('[name=send]').disabled);

  const holder_id = "Jeanne d'Arc `id`";
  const body = JSON.stringify({ event_id: night.id, best: { quantity: 2 }, holder_id }, null, 1);
  const request = { method: 'POST', url: `${venue.server.base}/v1/reservations`, headers: { 'Idempotency-Key': "it's $HOME" }, body };
  const command = await reader.run(async (_, sent) => (await import(`${location.origin}/docs/request.js`)).curl(sent), request);
  assert.ok(execSync(command, { stdio: 'pipe' }).includes(`"holder_id":"${holder_id}"`), command);
});
