import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { ServerClock } from '../static/event/clock.js';
import { Words } from '../static/texts/words.js';
import { spoken, titleWords } from '../static/onsale/queuewords.js';
import { Sale, isOver } from '../static/event/sale.js';

const words = new Words();
const at = (ms) => new Date(ms).toISOString();

/** Returns a sale of two seats, and a function that sets its clock (milliseconds). */
function sale(event, total = [2, 0, 0, 0]) {
  let now = 0;
  const clock = new ServerClock(() => now);
  clock.sync(at(0));
  return { sale: new Sale({ words, event, clock, chart: { areas: [] }, seats: { known: true, free: [], total } }), to: (ms) => { now = ms; } };
}

test('a sale opens, and ends', () => {
  const { sale: s, to } = sale({ onsale_at: at(1000), offsale_at: at(5000) });
  for (const [ms, state] of [[0, 'before'], [1000, 'open'], [4999, 'open'], [5000, 'over'], [1e12, 'over']]) {
    to(ms);
    assert.equal(s.state, state, `at ${ms}`);
  }
  assert.equal(s.title(), 'Sales have ended');
  assert.match(s.hint(), /not sold here any more/);
});

test('what is sold out is over too, in the end; an event without an end never is', () => {
  const { sale: s, to } = sale({ offsale_at: at(5000) }, [0, 0, 2, 0]);
  assert.equal(s.state, 'out');
  to(5000);
  assert.equal(s.state, 'over');
  assert.equal(isOver({}, Infinity), false);
});

test('buyers are told which it is: too early or too late', () => {
  assert.equal(words.explain(new UsherError({ code: 'not_on_sale', status: 409 }), false), 'This event is not on sale yet.');
  assert.equal(words.explain(new UsherError({ code: 'not_on_sale', status: 409, sale_over: true }), false), 'Sales for this event have ended.');
});

test('who waits when sales end is told that nobody else will be let in', () => {
  const queue = { state: 'waiting', place: { position: 7, eta_seconds: null, paused: true, sale_over: true } };
  assert.equal(titleWords(words, queue), 'Sales have ended');
  assert.match(spoken(words, queue), /Nobody else will be let in/);
});
