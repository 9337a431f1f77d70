import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';

const transport = new URL('../../', import.meta.url);

/** Returns every error code in the sources of the API. */
export function apiCodes() {
  const found = new Set();
  for (const name of readdirSync(transport, { recursive: true })) {
    if (!name.endsWith('.go') || name.endsWith('_test.go')) continue;
    for (const [, code] of readFileSync(new URL(name, transport), 'utf8').matchAll(/\bkind\{\d{3}, "(\w+)"/gi)) found.add(code);
  }
  assert.ok(found.size > 50, `only ${found.size} codes found: is the pattern right?`);
  return found;
}
