import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';

const transport = new URL('../../', import.meta.url);
const STATUS_AND_CODE = /(?:\bkind\{|\b(?:permanent|temporary)\([\w.]+, )[45]\d\d, "(\w+)"/gi;

/** Returns every error code in the sources of the API. */
export function apiCodes() {
  const found = new Set();
  const own = readdirSync(transport, { recursive: true }).filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'));
  for (const name of [...own, '../engine/error_codes.go', '../internal/errcode/errcode.go']) {
    for (const [, code] of readFileSync(new URL(name, transport), 'utf8').matchAll(STATUS_AND_CODE)) found.add(code);
  }
  assert.ok(found.size > 50, `only ${found.size} codes found: is the pattern right?`);
  return found;
}
