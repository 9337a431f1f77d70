import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { contrast } from '../static/map/colour.js';
import { ICONS } from '../static/map/drawings/icons.js';
import { coloursOf, legible } from '../static/map/drawings/palette.js';

const LIGHT = { ground: 0xf3f5f8, ink: 0x131822, muted: 0x5f6a7d };
const DARK = { ground: 0x0c0f14, ink: 0xeaeef5, muted: 0x96a1b3 };
const COLOURS = ['#000000', '#ffffff', '#d0d1d2', '#777777', '#ffff00', '#0000aa', '#cd254a', undefined];

test('the map draws every icon that a chart may have', () => {
  const source = readFileSync(new URL('../../../engine/chart/drawing.go', import.meta.url), 'utf8');
  assert.deepEqual(Object.keys(ICONS), /var Icons = \[\]string\{(.*?)\}/s.exec(source)[1].match(/[a-z-]+/g));
});

test('a text of any colour can be read on a shape of any colour, in both themes', () => {
  for (const theme of [LIGHT, DARK]) {
    for (const fill of COLOURS) {
      const under = coloursOf({ kind: 'rect', fill }, theme).fill;
      for (const colour of COLOURS) assert.ok(contrast(legible(colour, under, theme), under) >= 3.5, `${colour} on ${fill}`);
    }
  }
});

test('a chart keeps its colours on a light map, and does not glare on a dark one', () => {
  assert.deepEqual(coloursOf({ kind: 'rect', fill: '#d0d1d2', stroke: '#cd254a' }, LIGHT), { fill: 0xd0d1d2, stroke: 0xcd254a });
  assert.equal(legible('#cd254a', LIGHT.ground, LIGHT), 0xcd254a);
  for (const fill of COLOURS) assert.ok(contrast(coloursOf({ kind: 'rect', fill }, DARK).fill, DARK.ground) < 4, fill);
  assert.ok(contrast(coloursOf({ kind: 'line', stroke: '#000000' }, DARK).stroke, DARK.ground) > 3);
});
