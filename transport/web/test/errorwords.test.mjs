import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import test from 'node:test';
import { UsherError } from '../static/client/errors.js';
import { textOfCode } from '../static/texts/errorwords.js';
import { Words } from '../static/texts/words.js';

const words = new Words();
const transport = new URL('../../', import.meta.url);

/** Keeps the page's log out of the test's output. */
test.beforeEach((t) => t.mock.method(console, 'warn', () => {}));

/** Returns every error code in the sources of the API. */
function codes() {
  const found = new Set();
  for (const name of readdirSync(transport, { recursive: true })) {
    if (!name.endsWith('.go') || name.endsWith('_test.go')) continue;
    for (const [, code] of readFileSync(new URL(name, transport), 'utf8').matchAll(/\bkind\{\d{3}, "(\w+)"/gi)) found.add(code);
  }
  return found;
}

test('every code of the API has a sentence for buyers', () => {
  const all = codes();
  assert.ok(all.size > 50, `only ${all.size} codes found: is the pattern right?`);
  for (const code of all) assert.ok(textOfCode(words, { code }), `transport has the code ${code}: say in the catalogues of static/texts what a buyer is to read`);
});

test('buyers read sentences, whatever the developers are told', () => {
  const detail = 'return_url: is none that the event allows';
  for (const code of [...codes(), 'network', 'timeout', 'bad_answer', 'brand_new', 'http_404', 'http_429', 'http_502']) {
    for (const status of [0, 400, 409, 429, 500, 503]) {
      for (const outcome of [null, 'applied', 'not_applied', 'unknown']) {
        const text = words.explain(new UsherError({ code, status, outcome, detail, extra: { field: 'return_url' } }), outcome === null);
        assert.match(text, /^[A-Z][^_{}]*\.$/, `${code} ${status} ${outcome}`);
        assert.doesNotMatch(text, /is none that|undefined|null/);
      }
    }
  }
});

test('what a buyer cannot mend is in the console, once', () => {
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
  assert.match(words.explain(new UsherError({ code: 'limit_exceeded', extra: { limit: 4, has: 3 } }), false), /may have 4 .* have 3 already/);
});

test('an answer that another server made cannot replace the text of an error', () => {
  const error = new UsherError(/** @type {any} */ ({ code: 'http_502', status: 502, title: 'Bad Gateway', message: null }));
  assert.equal(error.message, 'Bad Gateway');
});
