import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocalCopies } from '../../src/designer/drafts/local';
import { emptyDesign } from '../../src/designer/model/design';

/** IndexedDB's order of keys: numbers, strings, arrays. */
function compare(a, b) {
  const [rankA, rankB] = [a, b].map((key) => ['number', 'string', 'object'].indexOf(typeof key));
  if (rankA !== rankB) return rankA - rankB;
  if (!Array.isArray(a)) return Number(a > b) - Number(a < b);
  return a.slice(0, b.length).map((part, i) => compare(part, b[i])).find(Boolean) ?? a.length - b.length;
}

function succeeding(result) {
  const request = { result, onsuccess: () => {}, commit() {} };
  setImmediate(() => request.onsuccess());
  return request;
}

/** Gives Node as much of IndexedDB as the copies use, and returns a function that lists them. */
function fakeDatabase() {
  let records = [];
  const within = (range) => ({ key }) => compare(range.lower ?? range, key) <= 0 && compare(key, range.upper ?? range) <= 0;
  const remove = (range) => (records = records.filter((record) => !within(range)(record)));
  const objectStore = () => ({
    transaction: succeeding(),
    getAll: (range) => succeeding(records.filter(within(range)).map(({ value }) => value)),
    put: (value, key) => remove(key).push({ key, value }),
    delete: remove,
  });
  Object.assign(globalThis, { IDBKeyRange: { bound: (lower, upper) => ({ lower, upper }) }, indexedDB: { open: () => succeeding({ transaction: () => ({ objectStore }) }) } });
  return () => records.map(({ value: { stamp } }) => `${stamp.writer} ${stamp.serial}`).sort();
}

test('a tab replaces the copy that it has recovered, but no later one of that writer', async () => {
  const stored = fakeDatabase();
  const [first, second] = [new LocalCopies('', 'hall'), new LocalCopies('', 'hall')];
  const keep = (tab, writer, serial) => tab.keep({ design: emptyDesign(), pictures: {}, edited: true }, { writer, serial }, undefined);
  await keep(first, 'first', 8);
  await keep(first, 'first', 9);
  assert.deepEqual((await second.recover(() => false))?.stamp, { writer: 'first', serial: 9 });
  await keep(second, 'second', 0);
  assert.deepEqual(stored(), ['second 0']);
  await keep(first, 'first', 10);
  await keep(second, 'second', 1);
  assert.deepEqual(stored(), ['first 10', 'second 1']);
  await second.drop();
  assert.deepEqual(stored(), ['first 10']);
  assert.deepEqual([await new LocalCopies('', 'hall').recover(() => true), stored()], [undefined, []]);
});
