import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { guaranteeWords, turnAdvice } from '../static/onsale/advice.js';
import { allowsReturn } from '../static/onsale/handover.js';
import { StockView } from '../static/onsale/stockview.js';
import { Words } from '../static/texts/words.js';

const words = new Words('en-GB');
const localTime = (day, hour, minute) => new Date(2030, 4, day, hour, minute).toISOString();
const NOW = Date.parse(localTime(1, 12, 0));
const clock = { now: () => NOW, left: (time) => Date.parse(time) - NOW };

function advice(first_use_seconds, place, more) {
  return turnAdvice({ words, clock, event: { waiting_room: { first_use_seconds } }, queue: { place, waits: true }, ...more });
}

test('the lobby says when to be there, with the day unless it is today', () => {
  assert.equal(advice(120, { opens_at: localTime(1, 18, 48), request: {} }), 'Be here by 18:48. When it is your turn, you have 2 minutes to begin.');
  assert.equal(advice(120, { opens_at: localTime(2, 18, 48) }), 'Be here by 2 May, 18:48. When it is your turn, you have 2 minutes to choose and hold your seats.');
  assert.match(advice(120, { opens_at: localTime(1, 11, 0) }), /^Keep this page in view\./);
});

test('the length of a turn is never overstated', () => {
  for (const [seconds, text] of [[1, '1 second'], [90, '90 seconds'], [359, '5 minutes'], [5400, '90 minutes'], [129_600, '36 hours'], [172_800, '2 days']]) {
    assert.match(advice(seconds, {}), new RegExp(`you have ${text} to`));
  }
});

test('mail is promised only if it is sent, and replaces the page only for a long turn', () => {
  assert.match(advice(86_400, { has_email: true }, { mails: true }), /^When it is your turn.*We write/);
  assert.match(advice(301, { has_email: true }, { mails: true }), /^Keep this page in view.*We write/);
  assert.match(advice(86_400, { has_email: true }, { mails: false }), /^Check this page regularly(?!.*We write)/);
  assert.match(advice(86_400, {}, { mails: true }), /^Check this page regularly(?!.*We write)/);
});

test('a guarantee is named only where it holds', () => {
  const promise = (queue, inLine = false, guarantee = true) => guaranteeWords({ words, queue, channel: { inLine }, event: { waiting_room: { guarantee } } });
  assert.match(promise({ state: 'waiting' }), /^If your turn comes.*not which seats/);
  assert.match(promise({ state: 'admitted', place: { guaranteed: 3 } }), /^3 tickets are kept.*not which seats/);
  assert.equal(promise({ state: 'admitted', place: { guaranteed: 0 } }), '');
  assert.equal(promise({ state: 'waiting' }, true), '');
  assert.equal(promise({ state: 'waiting' }, false, false), '');
});

test('the limit of a tour is told from that of a night', () => {
  const explain = (more) => words.explain(new UsherError({ code: 'limit_exceeded', limit: 4, has: 3, ...more }));
  assert.equal(explain({ all_nights: true }), 'One person may have 4 for all dates together, and you have 3 already.');
  assert.match(explain({}), /4 at this event/);
});

test('a capped price comes with its number and the price after it', () => {
  const capped = { name: 'Front', left: 30, price: 4000, ticket_type: 'early', type_left: 2, later_price: 5000 };
  const priceOf = (...categories) => {
    const nights = categories.map((category) => ({ currency: 'EUR', categories: [category] }));
    const stock = new StockView({ words: words.at(() => ({ ticket_type_info: { early: { tickets: 10 } } })), room: { queue: { place: {}, stock: { nights } } } });
    return stock.price(stock.categories()[0]);
  };
  assert.equal(priceOf(capped), 'early: €40.00 for the first 2, then €50.00');
  assert.equal(priceOf({ ...capped, type_left: 1, later_max_price: 6000 }), 'early: €40.00 for one ticket, then €50.00 – €60.00');
  assert.equal(priceOf(capped, capped), '€40.00 – €50.00, early, only 10 in total');
  assert.equal(priceOf({ ...capped, type_left: undefined }), '€40.00, early, only 10 in total');
});

test('the page links only to an address that the room allows', (t) => {
  globalThis.location = new URL('https://queue.example/');
  t.after(() => delete globalThis.location);
  const isAllowed = (address) => allowsReturn(address, ['https://shop.example/buy', '/.usher/']);
  const good = ['https://shop.example/buy', 'https://SHOP.example:443/buy/now?a=1', '/.usher/enter?to=%2F'];
  const bad = ['https://shop.example/buying', 'https://shop.example/buy/../x', 'https://shop.example/buy/..%2fx', 'http://shop.example/buy', 'https://shop.example@other.example/buy', '//other.example/.usher/', 'data:text/html,', 'https://', '/'];
  assert.deepEqual([...good, ...bad].filter(isAllowed), good);
});
