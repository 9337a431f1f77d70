// Steps that the designer's tests share.
import { after } from 'node:test';
import { Server } from '../../../../../proptest/browser/harness/index.js';
import { Designer } from './designer.js';
import { Person } from './person.js';
import { putChart } from './venue.js';

/** Signs a person in, and opens a chart in the designer. @param {import('node:test').TestContext} t @param {import('./index.js').Server} server @param {import('./person.js').Arrival} [arrival] */
export async function arriveAtDesigner(t, server, arrival = {}, chartId = 'playhouse') {
  const person = await Person.arrive(t, server, { role: 'shop', ...arrival });
  return { person, page: person.page, designer: await Designer.open(person, chartId) };
}

/** The server of all tests in a file that use `openDesigner`. @type {Server|undefined} */
let shared;
let charts = 0;
after(() => shared?.kill());

/** Opens a chart that no other test has, or an empty design. @param {import('node:test').TestContext} t @param {object|string} [chart] @param {import('./index.js').Device} [device] */
export async function openDesigner(t, chart, device) {
  shared ??= await Server.start({ after() {} });
  const id = `hall-${++charts}`;
  if (chart) await putChart(shared, `${id}?allow_duplicate_seats=true`, chart); // some charts are flawed on purpose
  return arriveAtDesigner(t, shared, { role: 'admin', device }, id);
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
