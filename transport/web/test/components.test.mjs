// Compares docs/reference/components.md with the sources. The tests of proptest/browser use the elements in a browser.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import test from 'node:test';
import { gzipSync } from 'node:zlib';

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const manual = read('../../../docs/reference/components.md');
const sources = readdirSync(new URL('../static/', import.meta.url), { recursive: true }).filter((name) => /\.(js|css)$/.test(name)).map((name) => read(`../static/${name}`)).join('\n');
const all = (text, pattern) => [...new Set([...text.matchAll(pattern)].map((match) => match[1]))].sort();

test('the manual has every variable, and no other', () => {
  const variable = /(--usher-[a-z-]*[a-z])/g;
  assert.deepEqual(all(manual, variable), all(sources, variable));
});

test('the manual has every part, and each is made somewhere', () => {
  const parts = /const PARTS = new Set\('(.*?)'/.exec(sources)[1].split(' ');
  const table = /\| Element \| Parts \|\n(.*?)\n\n/s.exec(manual)[1];
  assert.deepEqual(all(table, /`([a-z-]+)`/g), [...parts, 'title'].sort());
  for (const part of parts) assert.ok(new RegExp(`h\\(['\`]\\w+(\\.[\\w-]+)*\\.${part}['.]|'${part}'\\)|fold\\('${part}'`).test(sources), part);
});

test('the manual, the types and React have the same events', () => {
  const events = all(read('../types/elements.d.ts'), /^ {2}'usher-(\w+)':/gm);
  assert.deepEqual(all(manual, /^\| `usher-(\w+)` \|/gm), events);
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
