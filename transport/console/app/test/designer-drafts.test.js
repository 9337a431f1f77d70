import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { arriveAtDesigner, deleteSeats, Designer, MARKUP, more, Person, PLAYHOUSE, saveStatus, Server, until, writesOf } from './support/index.js';

const DRAFT = '/v1/charts/playhouse/draft';

async function startWithChart(t) {
  const server = await Server.start(t);
  await server.call('PUT', '/v1/charts/playhouse', PLAYHOUSE);
  return server;
}

/** Returns the playhouse's seats that a design lacks. */
function missingIn({ sections }) {
  const idsIn = (some) => some.flatMap(({ rows }) => rows).flatMap(({ seats }) => seats.map(({ seat_id }) => seat_id));
  return idsIn(PLAYHOUSE.sections).filter((id) => !idsIn(sections).includes(id));
}

const localCopies = ({ page }) => page.evaluate(() => new Promise((resolve) => {
  const opening = indexedDB.open('usher-designer');
  opening.onsuccess = () => (opening.result.transaction('copies').objectStore('copies').count().onsuccess = ({ target }) => resolve(/** @type {IDBRequest} */ (target).result));
}));

test('a draft saves itself, outlasts a reload, and can be downloaded and discarded', async (t) => {
  const server = await startWithChart(t);
  const person = await Person.arrive(t, server, { role: 'shop' });
  const writes = writesOf(person);
  const designer = await Designer.open(person, 'playhouse');
  await saveStatus(person, 'Published');
  await person.page.reload();
  await saveStatus(person, 'Published');
  assert.deepEqual(writes, []);

  await deleteSeats(designer, 'A-1');
  await saveStatus(person, 'Saved');
  await person.page.reload();
  await saveStatus(person, 'Saved');
  assert.deepEqual([missingIn(await designer.design()), writes, await localCopies(person)], [['A-1'], [`PUT ${DRAFT}`], 0]);
  const { name, seats, edited } = await server.call('GET', DRAFT);
  assert.deepEqual([name, seats, edited], ['Playhouse', 95, true]);

  await person.press('More');
  await person.inspect('drafts-menu');
  const [download] = await Promise.all([person.page.waitForEvent('download'), person.page.keyboard.press('Enter')]);
  assert.equal((await server.call('PUT', '/v1/charts/downloaded', readFileSync(await download.path(), 'utf8'))).seats, 95);

  await more(person, 'Discard draft…');
  await person.press('Discard draft');
  await saveStatus(person, 'Published');
  assert.equal((await server.request('GET', DRAFT)).status, 404);
  await person.press('Undo');
  await saveStatus(person, 'Saved');
  assert.deepEqual(missingIn((await server.call('GET', DRAFT)).design), ['A-1']);
});

test('work outlasts a server that is killed, and a tab that is closed meanwhile', async (t) => {
  const server = await startWithChart(t);
  const { person, designer } = await arriveAtDesigner(t, server);
  person.expected.push(/ERR_CONNECTION|ERR_EMPTY_RESPONSE|status of 503/);
  await server.kill();
  await deleteSeats(designer, 'A-1');
  await person.sees('The server cannot be reached. Your changes are kept in this browser.');
  await saveStatus(person, 'Not saved');
  await person.inspect('drafts-offline');
  await server.run();
  await saveStatus(person, 'Saved');

  await server.kill();
  await deleteSeats(designer, 'A-2');
  await person.sees('Your changes are kept in this browser.');
  await deleteSeats(designer, 'A-3'); // just before leaving, so only the leaving stores it
  const [warning] = await Promise.all([person.page.waitForEvent('dialog').then((dialog) => dialog.type()), person.page.goto('about:blank')]);
  assert.equal(warning, 'beforeunload');
  await server.run();
  await Designer.open(person, 'playhouse');
  await person.sees('restored from this browser');
  await saveStatus(person, 'Saved');
  assert.deepEqual(missingIn((await server.call('GET', DRAFT)).design), ['A-1', 'A-2', 'A-3']);
  await until('the local copy to be removed', async () => (await localCopies(person)) === 0);
});

test('work outlasts the end of the session', async (t) => {
  const server = await startWithChart(t);
  const { person, designer } = await arriveAtDesigner(t, server);
  await person.page.context().clearCookies();
  await deleteSeats(designer, 'A-1');
  await person.fill({ Key: (await server.createKey('shop', { name: 'again' })).secret });
  await person.press('Sign in');
  await person.sees('restored from this browser');
  await saveStatus(person, 'Saved');
  assert.deepEqual(missingIn((await server.call('GET', DRAFT)).design), ['A-1']);
});

test('a traced picture is sent once, and stays after publishing', async (t) => {
  const server = await startWithChart(t);
  const { person, designer } = await arriveAtDesigner(t, server);
  const withPictures = [];
  person.page.on('request', (request) => request.method() === 'PUT' && request.url().endsWith(DRAFT) && withPictures.push('pictures' in request.postDataJSON()));
  await designer.evaluate(({ editor }) => {
    const canvas = document.createElement('canvas');
    editor.pictures.value = { plan: canvas.toDataURL(), unused: canvas.toDataURL() };
    editor.edit('Trace', (design) => ({ ...design, tracings: [{ picture: 'plan', floor: '', x: 0, y: 0, width: 300, height: 150, rotation: 0, opacity: 0.5 }] }));
  });
  await saveStatus(person, 'Published');
  await deleteSeats(designer, 'A-1');
  await saveStatus(person, 'Saved');
  await person.press('Publish…');
  await person.press('Publish');
  await person.press('Done');
  await saveStatus(person, 'Published');
  const { edited, base_sha256, pictures } = await server.call('GET', DRAFT);
  assert.deepEqual([withPictures, edited, base_sha256, Object.keys(pictures)], [[true, false, false], false, (await server.call('GET', '/v1/charts')).items[0].sha256, ['plan']]);
  await person.page.reload();
  await saveStatus(person, 'Published');
  assert.deepEqual(await designer.evaluate(({ editor }) => [editor.design.value.tracings.length, Object.keys(editor.pictures.value)]), [1, ['plan']]);
});

test('two editors never overwrite each other unasked', async (t) => {
  const server = await startWithChart(t);
  const ada = await arriveAtDesigner(t, server, { name: MARKUP });
  const bea = await arriveAtDesigner(t, server, { name: 'Bea' });
  const onServer = async (path = DRAFT) => missingIn((await server.call('GET', path)).design);
  await deleteSeats(ada.designer, 'A-1');
  await saveStatus(ada.person, 'Saved');
  await deleteSeats(bea.designer, 'B-1');
  await bea.person.sees(`${MARKUP} saved this draft on`);
  await bea.person.inspect('drafts-conflict');
  assert.deepEqual(await onServer(), ['A-1']);

  await bea.person.press('Load theirs');
  await saveStatus(bea.person, 'Saved');
  assert.deepEqual(missingIn(await bea.designer.design()), ['A-1']);
  await bea.person.press('Undo');
  await until('Bea’s work on the server', async () => (await onServer()).join() === 'B-1');

  await ada.person.page.evaluate(() => dispatchEvent(new Event('focus')));
  await ada.person.sees('Bea saved this draft on');
  await ada.person.press('Keep mine');
  await saveStatus(ada.person, 'Saved');
  assert.deepEqual(await onServer(), ['A-1']);

  await deleteSeats(bea.designer, 'B-2');
  await bea.person.press('Save as a copy…');
  await bea.person.fill({ 'Short name': 'playhouse' });
  await bea.person.press('Save the copy');
  await bea.person.sees('There is a chart with this short name already.');
  await bea.person.fill({ 'Short name': 'playhouse.bea' });
  await bea.person.press('Save the copy');
  await bea.person.sees('Your work is saved as the draft of playhouse.bea.');
  await saveStatus(bea.person, 'Saved');
  assert.deepEqual([await onServer(), await onServer('/v1/charts/playhouse.bea/draft'), missingIn(await bea.designer.design())], [['A-1'], ['B-1', 'B-2'], ['A-1']]);
});

test('a draft of a newer release is replaced only on request', async (t) => {
  const server = await startWithChart(t);
  const { revision } = await server.call('PUT', DRAFT, { name: 'Later', seats: 1, edited: true, design: { format: 99 } });
  const person = await Person.arrive(t, server, { role: 'shop' });
  await person.open('/charts/playhouse/design');
  await person.sees('It was saved by a newer release');
  await person.inspect('drafts-unreadable');
  await person.press('Go on without it');
  const designer = await Designer.on(person.page);
  assert.equal((await server.call('GET', DRAFT)).revision, revision);
  await deleteSeats(designer, 'A-1');
  await saveStatus(person, 'Saved');
  assert.deepEqual(missingIn((await server.call('GET', DRAFT)).design), ['A-1']);
});

test('a second organiser sees no draft of the first, and can only make a copy of the chart', async (t) => {
  const server = await startWithChart(t);
  const STUDIO = 'playhouse.studio'; // a venue of its own, although the console cannot tell that from a chart of the playhouse
  await server.call('PUT', `/v1/charts/${STUDIO}`, await server.call('GET', '/v1/charts/playhouse'));
  const owner = await arriveAtDesigner(t, server, { venues: [STUDIO] }, STUDIO);
  await deleteSeats(owner.designer, 'A-1');
  await saveStatus(owner.person, 'Saved');
  const { person, designer } = await arriveAtDesigner(t, server, { venues: ['playhouse'] }, STUDIO);
  await person.sees('You are not allowed to change this chart.');
  assert.deepEqual([missingIn(await designer.design()), await person.page.getByRole('button', { name: 'Publish…' }).isDisabled()], [[], true]);
  await deleteSeats(designer, 'B-1');
  await saveStatus(person, 'Not saved');
  await person.press('Save as a copy…');
  await person.fill({ 'Short name': 'playhouse.hall' });
  await person.press('Save the copy');
  await person.sees('Your work is saved as the draft of playhouse.hall.');
  assert.deepEqual([missingIn((await server.call('GET', `/v1/charts/${STUDIO}/draft`)).design), missingIn((await server.call('GET', '/v1/charts/playhouse.hall/draft')).design)], [['A-1'], ['B-1']]);
});
