import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import test from 'node:test';
import * as source from '../static/usher.js';
import * as bundle from '../dist/usher.js';

test('the bundle exports what its source does', () => {
  const own = Object.keys(bundle).filter((name) => !name.startsWith('$')); // names with $ are for dist/client/*.js
  assert.deepEqual(own.sort(), Object.keys(source).sort());
  assert.equal(new bundle.PackedMap(8).counts().available, 8);
  assert.equal(bundle.UsherError.name, 'UsherError');
});

test('the modules that the package’s components import export the same things as the bundle', async () => {
  const modules = readdirSync(new URL('../static/client/', import.meta.url));
  for (const name of modules) {
    const [was, now] = await Promise.all([import(`../static/client/${name}`), import(`../dist/client/${name}`)]);
    assert.deepEqual(Object.keys(now), Object.keys(was), name);
    for (const [key, value] of Object.entries(now)) if (bundle[key]) assert.equal(value, bundle[key], `${name} has a ${key} of its own`);
  }
});
