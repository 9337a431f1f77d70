import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Editor } from '../../src/designer/editor';
import { distance } from '../../src/designer/geometry/plane';
import { toChart } from '../../src/designer/model/chart';
import { emptyDesign } from '../../src/designer/model/design';
import { backgroundOn, changeTracing, removeTracing, roomForBackground, setBackground, setTracing } from '../../src/designer/tracing/edits';
import { typeOf, whyNot } from '../../src/designer/tracing/filetype';
import { cornersOf, fitted, fromPicture, lengthOf, scaledBy, toPicture } from '../../src/designer/tracing/placement';
import { TracingTool } from '../../src/designer/tracing/tool';

const PLAN = { picture: 'plan', floor: '', x: 0, y: 0, width: 400, height: 300, rotation: 0, opacity: 0.5 };
const traced = setTracing(emptyDesign('Hall'), PLAN);
const near = (a, b) => assert.ok(Math.abs(a - b) < 1e-6, `${a} is not ${b}`);

test('a picture is fitted into the view, and distances are counted in seats or metres', () => {
  const placement = fitted({ width: 400, height: 100 }, { left: 0, top: 0, right: 400, bottom: 400 });
  assert.deepEqual(placement, { x: 200, y: 200, width: 360, height: 90, rotation: 0 });
  assert.deepEqual(cornersOf(placement)[2], { x: 380, y: 245 });
  assert.deepEqual([lengthOf(20, 'seats'), lengthOf(12.5, 'metres')], [190, 250]);
});

test('after scaling, the two points of the picture are as far apart as was said', async () => {
  const number = (min, max) => fc.integer({ min, max });
  const point = fc.record({ x: number(-500, 500), y: number(-500, 500) });
  await fc.assert(fc.property(point, number(-180, 180), point, point, number(2, 2000), fc.boolean(), (centre, rotation, a, b, length, level) => {
    fc.pre(distance(a, b) > 0);
    const before = { ...PLAN, ...centre, rotation };
    const after = scaledBy(before, a, b, length, level);
    const [c, d] = [a, b].map((one) => fromPicture(after, toPicture(before, one)));
    near(distance(c, d), length);
    near(distance({ x: c.x + d.x, y: c.y + d.y }, { x: a.x + b.x, y: a.y + b.y }), 0);
    near(after.width / after.height, 4 / 3);
    near(level ? c.y : after.rotation % 180, level ? d.y : rotation % 180);
    assert.ok(Math.cos(((after.rotation - rotation) * Math.PI) / 180) > -1e-9, 'the picture is turned upside down');
  }));
});

test('a background follows its tracing, outlasts it, and leaves room for others', () => {
  const url = `data:image/png;base64,${'A'.repeat(978)}`;
  const moved = changeTracing(setBackground(setBackground(traced, '', 'data:old'), '', url), '', { x: 30, rotation: 5 });
  assert.deepEqual(toChart(moved).drawings, [{ kind: 'image', url, x: 30, y: 0, width: 400, height: 300, rotation: 5, opacity: 0.5 }]);
  assert.equal(changeTracing(moved, '', { x: 30 }), moved);
  assert.equal(roomForBackground(moved, ''), 2 ** 20);
  const next = setTracing(removeTracing(moved, ''), PLAN);
  assert.deepEqual([next.drawings.length, backgroundOn(next, ''), roomForBackground(next, '')], [1, undefined, 2 ** 20 - 1000]);
  assert.equal(roomForBackground({ ...next, drawings: Array(32).fill(next.drawings[0]) }, ''), 0);
});

test('a move is previewed until it is made, cancelled or left', () => {
  const editor = new Editor(traced);
  const tool = (editor.tool.value = new TracingTool(editor));
  /** @returns {any} */
  const at = (x) => ({ x, y: 0, unsnapped: { x, y: 0 }, shift: false, view: { scale: 1 } });
  const places = () => [editor.shown.value.tracings[0].x, editor.design.value.tracings[0].x];
  const begin = () => [tool.down(at(10)), tool.move(at(43), true)];
  begin();
  assert.deepEqual(places(), [33, 0]);
  tool.cancel();
  assert.deepEqual(places(), [0, 0]);
  begin();
  tool.up(at(43), true);
  begin();
  assert.deepEqual(places(), [66, 33]);
  editor.tool.value = undefined;
  assert.deepEqual(places(), [33, 33]);
});

test('a file is known by its first bytes, and one that is no picture is explained', () => {
  const type = (text) => typeOf(Buffer.from(text, 'latin1'));
  const pictures = ['\x89PNG\r\n\x1a\n', '\xff\xd8\xff\xe1', 'RIFF\n\0\0\0WEBP', 'GIF89a', '<svg>', '\xef\xbb\xbf<?xml version="1.0"?>\n<!-- plan -->\n<svg\n'];
  assert.deepEqual(pictures.map(type), ['png', 'jpeg', 'webp', 'gif', 'svg+xml', 'svg+xml'].map((name) => `image/${name}`));
  assert.equal(whyNot(type(pictures[0]), 'plan'), undefined);
  /** @type {[string, RegExp][]} */
  const others = [['%PDF-1.7', /PDF.*PNG/], ['\0\0\0\x18ftypheic', /HEIC.*JPEG/], ['II*\0', /format/], ['AC1032', /CAD/], ['', /empty/], ['<!DOCTYPE html><svg>', /not a picture/], ['row,seat', /not a picture/]];
  for (const [text, message] of others) assert.match(whyNot(type(text), 'plan'), message);
});
