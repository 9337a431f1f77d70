import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { outlookOf, stockOf } from '../static/client/progress.js';

test('positions, waits, turns and requests ahead are those that Go computes', () => {
  const vectors = JSON.parse(readFileSync(new URL('../../../engine/progress/testdata/vectors.json', import.meta.url)));
  assert.ok(vectors.length > 0);
  for (const { name, document, cases } of vectors) {
    for (const { tier, drawn_place, events, ...want } of cases) {
      const { night, eta = null, ...rest } = outlookOf(document, { tier, drawn_place, events });
      const requested_ahead = stockOf(document, { tier, drawn_place, events }).requestedAhead;
      assert.deepEqual({ ...rest, ...night, eta_seconds: eta, requested_ahead }, want, `${name}: place ${drawn_place} of ${tier ?? 'the general lane'} for ${events}`);
    }
  }
});
