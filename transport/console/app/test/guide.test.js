import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Camera, Person, PHONE, readQrCode, Server } from './support/index.js';

const sections = ['first-sale', 'signing-in'].flatMap((name) => readFileSync(new URL(`../../../../docs/console/${name}.md`, import.meta.url), 'utf8').split(/^## /m));
const section = (heading) => sections.find((text) => text.startsWith(heading));

/** The steps that need no mail server. guide-online.test.js takes the others. */
const STEPS = ['With a one-time link', '4. Put a show on sale', '8. Sell at the counter', 'Sign a door phone in', '7. Check the guest in', '9. Read the report'];
const ONLINE_ONLY = ['Charts', 'Sell online to guests', 'Orders', 'Checked in', 'Sent'];

test('the guide leads from an empty server to the first scanned ticket', async (t) => {
  // The test takes each label from those steps, in their order, so that neither can change alone.
  const labels = STEPS.flatMap((heading) => [...section(heading).matchAll(/\*\*(.+?)\*\*/g)]).map(([, label]) => label).filter((label) => !ONLINE_ONLY.includes(label));
  const next = () => labels.shift();

  const server = await Server.start(t, { keys: false });
  const organiser = await Person.arrive(t, server, { role: null });
  const { page } = organiser;
  await page.addInitScript(() => (window.print = () => {}));
  await page.goto(server.usher('console').trim());
  await organiser.press(next());
  await organiser.sees('First draw a chart');
  await organiser.inspect('events-empty');
  await organiser.follow(next());
  const example = await organiser.download(next());
  await organiser.upload(next(), 'Town Hall.csv', example.text);
  await page.locator('canvas').first().waitFor();
  await organiser.inspect('charts-upload');
  const charts = async () => (await server.call('GET', '/v1/charts')).items.map((chart) => [chart.chart_id, chart.seats, chart.standing]);
  assert.deepEqual(await charts(), []);
  await organiser.press(next());
  await organiser.sees('Upload a new version');
  assert.deepEqual(await charts(), [['town-hall', 60, 50]]);
  await organiser.inspect('charts-one');

  await organiser.follow(next());
  await organiser.fill({ [next()]: 'Opening night', [next()]: 'Town Hall', [next()]: '2030-05-01', [next()]: '19:30', [next()]: 20, [next()]: 15, [next()]: 10 });
  await organiser.press(next());
  await organiser.sees('Open the buyers’ page');
  await organiser.sees('0% of 110');

  await organiser.follow(next());
  await page.locator('.counter-grid input:focus').waitFor();
  await page.keyboard.type('2');
  await page.getByRole('button', { name: next() }).click();
  await organiser.sees('To pay: 40.00 EUR');
  await organiser.fill({ [next()]: 50 });
  await page.getByRole('button', { name: next() }).click();
  await organiser.sees('Sold 2 tickets');
  await organiser.sees('10.00 EUR');
  await page.getByRole('button', { name: next() }).click();
  await page.locator('.print-ticket').first().waitFor({ state: 'attached' });
  await page.emulateMedia({ media: 'print' });
  const ticket = readQrCode(await page.locator('.print-ticket').first().screenshot());
  await page.emulateMedia({ media: null });

  await organiser.follow(next());
  await organiser.follow(next());
  await organiser.press(next());
  const [name, door, role] = [next(), next(), next()];
  await organiser.fill({ [name]: 'Main door', [role]: door });
  await organiser.press(next());
  const phone = await Person.arrive(t, server, { role: null, device: PHONE });
  const camera = await Camera.of(phone);
  await phone.page.goto(readQrCode(await page.getByRole('img', { name: /QR code/ }).screenshot()));
  await phone.press(next());
  await phone.page.getByRole('heading', { name: next(), exact: true }).waitFor();
  await organiser.press('Done');

  await phone.follow('Opening night');
  await phone.press(next());
  assert.ok((await camera.scan(ticket)).startsWith(`go: ${next()} |`));

  await organiser.follow(next());
  await organiser.follow('Opening night');
  await organiser.follow(next());
  await organiser.sees('40.00 EUR');
  await organiser.sees('1 of 2 tickets');
  assert.deepEqual(labels, []);
});
