// Connects a script to the node, gateway and JavaScript client that proptest/product/released has chosen.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

export const [client, node, base, event_id, secret, token] = process.argv.slice(2);
/** @type {typeof import('../../../transport/web/static/usher.js')} */
export const { Queue, Usher } = await import(pathToFileURL(client).href);
export const shop = new Usher({ base: node, token: secret });
export const ada = new Usher({ base, token });

/** Waits until the test ends this process. @param {string} what @param {() => unknown} done */
export async function until(what, done) {
  console.log(`waiting for ${what}`);
  while (!(await done())) await sleep(20);
}

/** @param {object} error */
export const fail = (error) => assert.fail(JSON.stringify(error));
