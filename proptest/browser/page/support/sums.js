// Adds up the amounts that a page shows, as a buyer with a calculator would.
import assert from 'node:assert/strict';
import { until } from '../../harness/index.js';

const AMOUNT = /(?:(\d+) × )?(-?)€([\d,]+)\.(\d\d)/g;

/** Returns the sum of the amounts in a text, such as `2 × €20.00`, in cents. @param {string} text */
const centsIn = (text) => [...text.matchAll(AMOUNT)].reduce((sum, [, times = 1, sign, euros, cents]) => sum + Number(times) * Number(sign + euros.replaceAll(',', '') + cents), 0);

/**
 * Waits until a list has this total and at least `least` lines, and checks that they add up to it. So must the payments below it.
 *
 * @param {import('../../harness/index.js').Buyer} buyer @param {string} list  a selector @param {number} euros @param {number} [least]
 */
export async function addsUp({ page }, list, euros, least = 2) {
  const cents = Math.round(euros * 100);
  let shown;
  await until(`a total of ${euros} in ${list}`, async () => {
    shown = await page.locator(list).evaluate(readList);
    return centsIn(shown.total) === cents && shown.lines.length >= least;
  }).catch((error) => assert.fail(`${error.message}: ${JSON.stringify(shown)}`));
  assert.equal(centsIn(shown.lines.join(' ')), cents, JSON.stringify(shown));
  const [paid, ...returned] = shown.payments.split('·').map(centsIn);
  if (shown.payments) assert.equal(returned.reduce((rest, amount) => rest - amount, paid), cents, shown.payments);
}

/** Runs in the page. A line is an amount in the right column. @param {Element} list */
function readList(list) {
  const texts = (selector) => [...list.querySelectorAll(selector)].map((element) => element.textContent);
  return { lines: texts('.chosen .price, .part > span:nth-child(2)'), total: texts('.total strong').join(), payments: texts('.payments').join() };
}
