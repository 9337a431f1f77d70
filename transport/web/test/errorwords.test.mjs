import assert from 'node:assert/strict';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { Words } from '../static/texts/words.js';
import { apiCodes } from './codes.mjs';

const words = new Words();

/** Keeps the page's log out of the test's output. */
test.beforeEach((t) => t.mock.method(console, 'warn', () => {}));

test('buyers read sentences, whatever the developers are told', () => {
  const detail = 'return_url: is none that the event allows';
  for (const code of [...apiCodes(), 'network', 'timeout', 'bad_answer', 'brand_new', 'http_404', 'http_429', 'http_502']) {
    for (const status of [0, 400, 409, 429, 500, 503]) {
      for (const outcome of [null, 'applied', 'not_applied', 'unknown']) {
        const text = words.explain(new UsherError({ code, status, outcome, detail, field: 'return_url' }), outcome === null);
        assert.match(text, /^[A-Z][^_{}]*\.$/, `${code} ${status} ${outcome}`);
        assert.doesNotMatch(text, /is none that|undefined|null/);
      }
    }
  }
});

test('what a buyer cannot fix is in the console, once', () => {
  const error = new UsherError({ code: 'bad_request', status: 400, detail: 'seat_ids: is missing' });
  words.explain(error, false);
  words.explain(error, false);
  words.explain(new UsherError({ code: 'seats_unavailable', status: 409 }), false);
  assert.deepEqual(console.warn.mock.calls.map((c) => c.arguments), [['usher: bad_request: seat_ids: is missing']]);
});

test('words say what is known and no more', () => {
  assert.match(words.explain(new UsherError({ code: 'no_quorum', outcome: 'unknown' }), true), /do not know/);
  assert.match(words.explain(new UsherError({ code: 'no_quorum', outcome: 'not_applied' }), true), /Nothing has changed/);
  assert.match(words.explain(new UsherError({ code: 'new', status: 500, outcome: 'not_applied' }), true), /not been charged/);
  assert.doesNotMatch(words.explain(new UsherError({ code: 'new', status: 500, outcome: 'applied' }), true), /not been charged|Nothing/);
  assert.match(words.explain(new UsherError({ code: 'limit_exceeded', limit: 4, has: 3 }), false), /may have 4 .* have 3 already/);
});

test('an answer that another server made cannot replace the text of an error', () => {
  const error = new UsherError(/** @type {any} */ ({ code: 'http_502', status: 502, title: 'Bad Gateway', message: null }));
  assert.equal(error.message, 'Bad Gateway');
});
