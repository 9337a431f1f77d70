import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, Person, Server, until } from './support/index.js';

/** Does something, and waits for the one question that it causes. @param {Person} person @param {() => Promise<unknown>} act */
async function asks(person, act) {
  assert.deepEqual(person.questions, []);
  await act();
  await until('the question', () => person.questions.pop());
}

async function arrive(t, tab) {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server, { ticket_types: { Child: {} } });
  const person = await Person.arrive(t, server);
  person.agrees = false;
  await person.open(`/events/${event_id}`);
  await person.follow(tab);
  return person;
}

test('unsaved prices are marked, and outlast another form’s save, links, Back, a reload and signing out', async (t) => {
  const person = await arrive(t, 'Prices');
  const { page } = person;
  await person.fill({ 'Stalls, Child': '12.50' });
  await person.openDialog('Add a fee');
  await person.fill({ Name: 'Service', Amount: '1' });
  await person.press('Save fee');
  await person.sees('your changes to the prices are not');
  await person.inspect('unsaved-prices');
  for (const leave of [() => person.follow('Counter'), () => person.follow('Till'), () => page.evaluate(() => history.back()), () => page.evaluate(() => location.reload()), () => person.press('Sign out')]) {
    await asks(person, leave);
    assert.equal(await page.locator('[data-unsaved] input').inputValue(), '12.50');
    assert.match(await page.evaluate(() => location.pathname), /\/prices$/);
  }
  await person.press('Save prices');
  await page.locator('[data-unsaved]').waitFor({ state: 'detached' });
  await page.goBack();
  await person.sees('Copy to other dates');

  await person.follow('Prices');
  await person.fill({ 'Balcony, Child': 'ten' });
  person.agrees = true;
  await asks(person, () => page.evaluate(() => history.back()));
  await person.sees('Copy to other dates');
});

test('a dialog asks before it closes, unless nothing is changed', async (t) => {
  const person = await arrive(t, 'Prices');
  const dialog = person.page.locator('dialog[open]');
  await person.openDialog('Add a voucher');
  await person.fill({ Code: 'SPRING' });
  await person.inspect('unsaved-dialog');
  await person.page.mouse.click(2, 2);
  const escape = () => person.keys('Escape');
  for (const close of [escape, escape, escape, () => person.press('Close'), () => person.press('Cancel')]) {
    await asks(person, close);
    assert.equal(await dialog.getByLabel('Code', { exact: true }).inputValue(), 'SPRING');
  }
  await person.fill({ Code: '' });
  await escape();
  await person.openDialog('Add a fee');
  await person.fill({ Name: 'Service' });
  person.agrees = true;
  await asks(person, escape);
  await dialog.waitFor({ state: 'detached' });
  assert.deepEqual(person.questions, []);
});

test('a new event and a sale at the counter are guarded until they are made', async (t) => {
  const person = await arrive(t, 'Copy to other dates');
  await person.fill({ Date: '2030-05-01' });
  await person.press('Create event');
  await person.page.getByRole('alert').waitFor();
  await asks(person, () => person.follow('Draw a new chart'));
  await person.fill({ Date: '2030-05-02' });
  await person.press('Create event');
  await person.follow('Counter');
  await person.fill({ 'Stalls, Standard': 1 });
  await asks(person, () => person.follow('Open the till'));
  await person.press('Hold seats');
  await person.fill({ 'Cash received': 40, Name: 'Ada' });
  await asks(person, () => person.keys('Escape'));
  await person.press('Complete sale');
  await person.follow('Open the order');
  await person.sees('History');
  assert.deepEqual(person.questions, []);
});
