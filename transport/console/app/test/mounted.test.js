// Usher below /tickets in an application. MOUNTED_PROGRAM is the binary of proptest/browser/mounted.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Buyer, Camera, createEvent, Designer, HAMLET, newFolder, Person, PHONE, Program, Server, startProvider } from './support/index.js';

const APPLICATION = process.env.MOUNTED_PROGRAM ?? assert.fail('set MOUNTED_PROGRAM');

/** @param {import('./support/index.js').Visitor} visitor */
async function linksStayInside({ page }) {
  const paths = await page.evaluate(() => [...document.links].filter(({ origin }) => origin === location.origin).map(({ pathname }) => pathname));
  assert.deepEqual([...new Set(paths.map((path) => path.split('/')[1]))], ['tickets']);
}

test('the page, the docs and the console work below a path, and request nothing outside it', async (t) => {
  const provider = await startProvider(t);
  const program = new Program(APPLICATION, ['-data', newFolder(), '-issuer', provider.issuer, '-secret', provider.secret]);
  const [, base] = await program.prints(/serving (\S+)\n/);
  const server = Object.assign(new Server('', []), { program, base, operations: base, running: true });
  t.after(() => server.kill());
  await createEvent(server);

  // A buyer, in a language that is loaded on demand.
  const ada = await Buyer.start(t, PHONE);
  await ada.page.goto(`${base}?lang=de`);
  await ada.mapIsReady();
  await ada.hold('C-6');
  const { booking_id } = await ada.book();
  const { items: [ticket] } = await server.call('GET', `/v1/bookings/${booking_id}/tickets`);
  await ada.fits('mounted-booked');
  await ada.closeSheet();
  await ada.press('my-tickets');
  await ada.finds('usher-tickets svg.qr');
  await ada.page.close();

  // The docs, with their search and examples, and the client's link to them.
  const admin = await Person.arrive(t, server, { role: null });
  const { page } = admin;
  await page.goto(`${base}/docs`);
  await page.getByRole('searchbox').fill('hold seats');
  await page.locator('.found a[href$="reservations#hold-seats"]').click();
  await page.waitForFunction((id) => [...document.querySelectorAll('textarea')].some(({ value }) => value.includes(id) && /"[A-H]-\d+"/.test(value)), HAMLET);
  await page.getByRole('button', { name: 'Send' }).first().click();
  await admin.sees('201 Created');
  await linksStayInside(admin);
  const help = await page.evaluate(async (at) => new (await import(`${at}/usher.js`)).Usher({ base: at }).event('none').catch((error) => error.help), base);
  assert.equal(help, `${base}/docs/api/errors#unknown_event`);

  // A key, deep links, a websocket, a download, and the designer's script.
  server.adminKey = (await server.createKey('admin')).secret;
  await admin.open(`/events/${HAMLET}`);
  await page.getByText('Use a key instead').click();
  await admin.fill({ Key: server.adminKey });
  await admin.press('Sign in');
  assert.equal(await page.getByRole('link', { name: 'Open the buyers’ page' }).getAttribute('href'), `${base}/?event=${HAMLET}`);
  await linksStayInside(admin);
  await Promise.all([page.waitForEvent('websocket').then((socket) => socket.waitForEvent('framereceived')), admin.open(`/events/${HAMLET}/map`)]);
  await admin.open(`/events/${HAMLET}/orders`);
  assert.ok((await admin.download('Export for programs')).text.includes(booking_id));
  await admin.open('/charts/playhouse/design');
  await Designer.on(page);

  // The identity provider.
  await admin.open('/operations/sessions');
  await admin.press('Sign out');
  provider.user = { sub: '7', email: 'grace@example.com', groups: ['it'] };
  await admin.press('Sign in with Playhouse ID');
  await admin.press('New sign-in link');
  await admin.fill({ Name: 'North', Role: 'Door' });
  await admin.press('Create link');

  // A link, and a door that reloads and scans while the server is down.
  const door = await Person.arrive(t, server, { role: null, device: PHONE });
  await door.signInWithLink(await page.getByLabel('Link', { exact: true }).inputValue());
  await door.fill({ 'Name of this door': 'North' });
  await door.follow('Hamlet');
  await door.sees('ready to work offline');
  const camera = await Camera.of(door);
  await camera.print(ticket.ticket);
  await server.kill();
  await door.page.reload();
  await door.press('Start camera');
  assert.match(await camera.scan(ticket.ticket), /^go: Welcome/);
  await door.fits('mounted-door');

  assert.doesNotMatch(program.printed, /outside:/);
});
