import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MARKUP, openDesigner, PHONE, PLAYHOUSE } from './support/index.js';

/** The playhouse with a doubled number, a seat on top of another, and an empty section. */
function flawed() {
  const chart = structuredClone(PLAYHOUSE);
  chart.sections[0].rows[1].seats[4].number = '4';
  chart.sections[1].rows[2].seats[11].x = 10.3;
  chart.sections.push({ name: MARKUP, rows: [] });
  return chart;
}

/** Opens the flawed chart, and takes the category from row E. */
async function openProblems(t, device) {
  const { person, designer } = await openDesigner(t, flawed(), device);
  await designer.evaluate(({ editor }) => editor.edit('Paint', (design) => {
    const [stalls, ...others] = design.sections;
    const rows = stalls.rows.map((row) => (row.name === 'E' ? { ...row, seats: row.seats.map((seat) => ({ ...seat, category: '' })) } : row));
    return { ...design, sections: [{ ...stalls, rows }, ...others] };
  }));
  await person.page.getByRole('tab', { name: /^Problems ?4$/ }).click();
  return { person, designer, page: person.page };
}

test('problems are listed and marked, and lead to where they are fixed', async (t) => {
  const { person, designer, page } = await openProblems(t);
  const entry = (text) => page.getByRole('listitem').filter({ hasText: text });
  await person.sees('1 error');
  await person.sees('3 warnings');
  await designer.painted();
  await person.inspect('designer-problems');

  await page.getByRole('button', { name: 'Section Stalls 2 seats share their labels, such as row B, seat 4.' }).click();
  assert.deepEqual(await designer.selection(), ['B-4', 'B-5']);

  await entry('It has no seats.').getByRole('button', { name: 'Delete the section' }).click();
  await person.sees('2 warnings');
  assert.deepEqual((await designer.design()).sections.map(({ name }) => name), ['Stalls', 'Balcony']);

  await page.getByRole('button', { name: '1 seat overlaps another.' }).press('Enter');
  assert.deepEqual(await designer.selection(), ['H-12']);

  await entry('12 seats have no category.').getByRole('button', { name: 'Fix in Paint' }).press('Enter');
  assert.equal((await designer.selection()).length, 12);
  await page.getByRole('tabpanel', { name: 'Paint' }).and(page.locator(':focus')).waitFor();
  await designer.press('Control+z', 'Control+z');
  await page.getByRole('tab', { name: /^Problems ?3$/ }).waitFor();
});

test('the marks stay on the map in every panel, and go with the problems', async (t) => {
  const { person, designer, page } = await openProblems(t, PHONE);
  await designer.painted();
  await person.inspect('designer-problems-phone');
  await person.openTab('Edit');
  const overlays = () => designer.evaluate(({ editor }) => editor.overlays.value.length);
  const marked = await overlays();
  await designer.evaluate(({ editor }) => editor.edit('Delete', (design) => ({ ...design, sections: [] })));
  await page.getByRole('tab', { name: 'Problems', exact: true }).waitFor();
  assert.equal(await overlays(), marked - 1);
  await person.openTab('Problems');
  await person.sees('No problems');
});
