// Compares the elements' types and their manual with the sources. The tests of proptest/browser use the elements in a browser.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import test from 'node:test';
import { gzipSync } from 'node:zlib';

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const manual = read('../../../docs/reference/components.md');
const types = read('../types/elements.d.ts');
const sources = readdirSync(new URL('../static/', import.meta.url), { recursive: true }).filter((name) => /\.(js|css)$/.test(name)).map((name) => read(`../static/${name}`)).join('\n');
const all = (text, pattern) => [...new Set([...text.matchAll(pattern)].map((match) => match[1]))].sort();

test('the types have every variable, and no other', () => {
  assert.deepEqual(all(types, /@cssprop (\S+)/g), all(sources, /(--usher-[\w-]*\w)/g));
});

test('the types have every part, and each is made somewhere', () => {
  const parts = /const PARTS = new Set\('(.*?)'/.exec(sources)[1].split(' ');
  assert.deepEqual(all(types, /@csspart (\S+)/g), [...parts, 'title'].sort());
  for (const part of parts) assert.ok(new RegExp(`h\\(['\`]\\w+(\\.[\\w-]+)*\\.${part}['.]|'${part}'\\)|fold\\('${part}'`).test(sources), part);
});

test('the types and React have the same events', () => {
  const events = all(types, /^ {2}'usher-(\w+)':/gm);
  assert.deepEqual(all(read('../static/react.js'), /on[A-Z]\w+: '(\w+)'/g), events);
  for (const name of events) assert.ok(new RegExp(`report\\([^,]*'${name}'`).test(sources), name);
});

test('the sizes in the manual are those of the files', () => {
  const stated = [...manual.matchAll(/^\| `\/([\w/.]+)`.*\| (\d+) KB \|$/gm)];
  assert.ok(stated.length >= 3);
  for (const [, name, size] of stated) {
    const real = gzipSync(read(`../dist/${name}`), { level: 9 }).length / 1000;
    assert.ok(Math.abs(real - Number(size)) < 2, `${name} has ${real} KB with gzip, but docs/reference/components.md says ${size}`);
  }
});

test('a server can import the elements', async () => {
  for (const file of ['elements.js', 'package/elements.js']) assert.deepEqual(Object.keys(await import(`../dist/${file}`)), ['UsherCheckout', 'UsherQueue', 'UsherSeatMap', 'UsherTickets']);
});
