import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

/** How long a test waits for anything, on a machine that does many other things, milliseconds. */
export const TIMEOUT = Number(process.env.USHER_TEST_TIMEOUT ?? 60_000);

/** Polls until the result is truthy, and returns it. @template T @param {string} what @param {() => T|Promise<T>} ask @returns {Promise<T>} */
export async function until(what, ask, timeout = TIMEOUT) {
  for (const end = Date.now() + timeout; Date.now() < end; await sleep(25)) {
    const answer = await ask();
    if (answer) return answer;
  }
  return assert.fail(`waited in vain for ${what}`);
}
