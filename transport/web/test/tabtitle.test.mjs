import assert from 'node:assert/strict';
import test from 'node:test';
import { statusWords } from '../static/onsale/queuewords.js';
import { TabTitle } from '../static/sheet/tabtitle.js';
import { Words } from '../static/texts/words.js';

/** Returns the titles after each status. A function changes the page in between. */
function titles(title, ...steps) {
  const page = { title };
  const tab = new TabTitle(page);
  return steps.map((step) => {
    if (typeof step === 'function') step(page);
    else tab.show(step);
    return page.title;
  });
}

test('a status stands before the title, which is restored', () => {
  assert.deepEqual(titles('A · B', '', '2:00', ' 1:59  left', ''), ['A · B', '2:00 · A · B', '1:59 left · A · B', 'A · B']);
  assert.deepEqual(titles('', '2:00', '1:59', ''), ['2:00', '1:59', '']);
});

test('a title that the page sets meanwhile is kept', () => {
  assert.equal(titles('Shop', '2:00', (page) => (page.title = 'Cart'), '1:59', '').join(), '2:00 · Shop,Cart,1:59 · Cart,Cart');
  assert.equal(titles('Shop', '2:00', (page) => (page.title = `(1) ${page.title}`), '').at(-1), '(1) Shop');
});

test('a place in the queue has a status for as long as it matters', () => {
  const status = (state, place, countdown) => statusWords(new Words(), { state, place }, countdown);
  assert.equal(status('waiting', { position: 1204 }), 'No. 1,204 in the queue');
  assert.equal(status('admitted', {}, { time: '4:56' }), 'It is your turn · 4:56');
  assert.equal(status('lobby', {}, { status: '12:05 until sales open' }), '12:05 until sales open');
  assert.equal(status('expired', {}), 'Your turn is over');
  assert.deepEqual([status('none'), status('left', { reason: 'booked' })], ['', '']);
});
