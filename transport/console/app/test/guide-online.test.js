import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Buyer, Camera, colourAt, linkIn, LOGO, Mailpit, Person, PHONE, readQrCode, Server, Visitor } from './support/index.js';

const guide = readFileSync(new URL('../../../../docs/console/first-sale.md', import.meta.url), 'utf8');
const phone = { ...PHONE, viewport: { width: 390, height: 780 } };

test('the guide leads from an empty server to a guest who is checked in with the code from their mail', async (t) => {
  // The test takes the command, each label and each value from the guide, in its order. It makes no call of the API.
  // guide.test.js sells at the counter and reads the report.
  const steps = guide.slice(guide.indexOf('## 2.'), guide.indexOf('## 8.')) + guide.slice(guide.indexOf('## Go live'));
  const words = [...steps.matchAll(/\*\*(.+?)\*\*|`(.+?)`/g)].map(([, label, value]) => label ?? value);
  const next = () => words.shift();
  /** Takes some values, each followed by its field's label. @param {number} count @returns {Record<string, string>} */
  const entries = (count) => Object.fromEntries(Array.from({ length: count }, () => [next(), next()].reverse()));

  // Only the ports and the data directory differ.
  const mailpit = await Mailpit.start(t);
  const [, flags] = /^\$ usher serve --data \S+ (.*)$/m.exec(guide);
  assert.ok(flags.includes('--mail smtp://127.0.0.1:1025 '));
  const server = await Server.start(t, { keys: false, flags: flags.replace('smtp://127.0.0.1:1025', mailpit.smtp).split(' ') });

  const ann = await Person.arrive(t, server, { role: null });
  await ann.page.goto(server.base + new URL(next()).pathname);
  await ann.follow(next());
  await ann.openDialog(next());
  await ann.fill(entries(1));
  await ann.press(next());
  assert.match(await ann.page.getByLabel(next(), { exact: true }).inputValue(), /^usk_/);
  await ann.press(next());
  await ann.finds('.session-account');

  await ann.follow(next());
  await ann.follow(next());
  await ann.fill(entries(2));
  await ann.upload(next(), 'logo.svg', LOGO, 'image/svg+xml');
  await ann.fill(entries(2));
  await ann.press(next());
  const venuePage = await ann.page.getByRole('link', { name: next() }).getAttribute('href');

  await ann.follow(next());
  await ann.follow(next());
  const example = await ann.download(next());
  await ann.upload(next(), example.name, example.text);
  await ann.page.locator('canvas').first().waitFor();
  await ann.press(next());
  await ann.follow(next());
  await ann.fill({ ...entries(2), [next()]: '2030-05-01', ...entries(4), [next()]: true });
  await ann.page.waitForFunction(() => /** @type {HTMLInputElement} */ (document.querySelector('[name="checkout.terms_url"]')).value);
  await ann.press(next());
  await ann.sees('Guests can buy');

  await ann.follow(next());
  await ann.follow(next());
  await ann.openDialog(next());
  await ann.fill(entries(3));
  await ann.press(next());
  const kim = await Person.arrive(t, server, { role: null, device: phone });
  const camera = await Camera.of(kim);
  await kim.page.goto(linkIn(await mailpit.receives('kim@example.org'), '/console/'));
  await kim.press(next());
  await kim.page.getByRole('heading', { name: next(), exact: true }).waitFor();
  await kim.sees('Little Theatre');

  const ada = await Buyer.start(t, phone);
  await ada.page.goto(venuePage);
  await ada.use(ada.page.getByRole('link', { name: next() }));
  await ada.mapIsReady();
  await ada.hold(await ada.page.locator('usher-seat-map #map').evaluate((map) => /** @type {any} */ (map).seatMap.chart.ids[4]));
  await ada.reveal('book');
  const checkout = ada.page.locator('usher-checkout');
  for (const [label, value] of Object.entries(entries(2))) await checkout.getByRole('textbox', { name: label }).fill(value);
  await checkout.getByRole('checkbox', { name: next() }).check();
  await ada.fits('guide-checkout');
  const { code, tickets: [{ ticket_id }] } = await ada.book();
  await ada.fits('guide-bought');

  const message = await mailpit.receives('ada@example.org');
  assert.deepEqual([message.From.Address, message.ReplyTo[0].Address], ['tickets@example.org', 'box@example.org']);
  assert.ok(message.Attachments.some(({ ContentType }) => ContentType === 'text/calendar'));
  const reader = await Visitor.start(t, phone);
  await reader.page.goto(mailpit.pageOf(message));
  for (const text of ['Opening night', 'Little Theatre', '12 Mill Lane', code]) assert.ok((await reader.page.locator('body').innerText()).includes(text), text);
  assert.deepEqual(await reader.page.evaluate(() => [...document.images].map((image) => image.naturalWidth > 0)), [true, true]); // the logo and the code
  const pictures = [];
  for (const colorScheme of /** @type {const} */ (['light', 'dark'])) {
    await reader.page.emulateMedia({ colorScheme });
    assert.equal((await colourAt(reader.page, 1, 1))[1] < 128, colorScheme === 'dark');
    await reader.fits(`guide-mail-${colorScheme}`);
    await reader.screenshot(`guide-mail-${colorScheme}`, { fullPage: true });
    pictures.push(await reader.page.locator('img').last().screenshot());
  }

  const laptop = await Buyer.start(t);
  await laptop.page.goto(await reader.page.getByRole('link', { name: next() }).getAttribute('href'));
  const ticket = await laptop.scan(ticket_id);
  await laptop.fits('guide-order-link');
  assert.deepEqual(pictures.map(readQrCode), [ticket, ticket]);

  await kim.follow(next());
  await kim.press(next());
  camera.usePicture(ticket, pictures[1]);
  assert.match(await camera.scan(ticket), new RegExp(`^go: ${next()} .*Ada Lovelace`));

  await ann.follow(next());
  await ann.follow(code);
  await ann.page.getByRole('region', { name: 'Tickets' }).getByText(next(), { exact: true }).waitFor();
  await ann.page.getByRole('region', { name: 'Mail' }).getByText(next(), { exact: true }).waitFor();

  await ann.follow(next());
  await ann.follow(next());
  await ann.sees('Links in mail lead to');
  await ann.fits('guide-checks');
  assert.deepEqual([words, ann.questions], [[], []]);
});
