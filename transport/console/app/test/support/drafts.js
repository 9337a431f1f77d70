// Steps that the tests of drafts and of publishing share.
import { Designer } from './designer.js';
import { Person } from './person.js';

/** Signs a person in, and opens a chart in the designer. @param {import('node:test').TestContext} t @param {import('./server.js').Server} server @param {import('./person.js').Arrival} [arrival] */
export async function arriveAtDesigner(t, server, arrival = {}, chartId = 'playhouse') {
  const person = await Person.arrive(t, server, { role: 'shop', ...arrival });
  return { person, designer: await Designer.open(person, chartId) };
}

/** @param {Designer} designer @param {string[]} ids */
export async function deleteSeats(designer, ...ids) {
  await designer.select(ids);
  await designer.press('Delete');
}

/** Waits until the top bar says how far the work is saved. @param {Person} person @param {string} text */
export const saveStatus = (person, text) => person.page.locator('.designer-saved').getByText(text, { exact: true }).waitFor();

/** Chooses an item of the menu More. @param {Person} person @param {string} name */
export async function more(person, name) {
  await person.press('More');
  await person.page.getByRole('menuitem', { name }).click();
}

/** Returns the requests that a page makes from now on to store something, as "PUT /v1/…". @param {Person} person */
export function writesOf({ page }) {
  /** @type {string[]} */
  const writes = [];
  page.on('request', (request) => request.method() === 'GET' || writes.push(`${request.method()} ${new URL(request.url()).pathname}`));
  return writes;
}
