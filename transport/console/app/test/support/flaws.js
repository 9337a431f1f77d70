// Generates changes that put values at and beyond the server's rules into a design, as no panel would.
import * as fc from 'fast-check';
import { addDrawing } from '../../src/designer/edits/add';
import { changeRows, changeSeats, rowsOf, seatsIn } from './designs.js';
import { nth } from './edits.js';

const one = fc.constantFrom;
const joined = (...pieces) => fc.array(one(...pieces), { maxLength: 3 }).map((some) => some.join(''));

const text = fc.oneof(
  one('', ' ', '\u00a0', '\u0085', '\ufeff', '\u2028', 'a\tb', 'a\n', '\0', '\x7f', '\ud83c', '\ufffd', '__proto__', '"\\', '=1+1', 'Standard', 'Stalls', 'A', '1'),
  fc.tuple(one('x', 'é', '🎭'), one(127, 128, 129)).map(([letter, count]) => letter.repeat(count)),
  fc.string({ unit: 'binary', maxLength: 3 }),
);
const number = one(0, -1, 0.001, 0.5, 1, 1.004, 1.01, 360, 360.01, -361, 1e6, 1e6 + 1, 1e9, -1e9 - 1, 1e21, NaN, Infinity);
const colour = one('', '#abc', '#ABCDEF', '#abcd', 'abcdef', '#ggg', '#+12', '#abc\n', 'url(x)');
const id = one('', 'a b', 'ä', 'a\n', 'a.b_c-D', 'x'.repeat(64), 'x'.repeat(65));

/** They are only sent as text: nothing fetches them. */
export const url = fc.oneof(
  { weight: 8, arbitrary: fc.tuple(
    one('https://', 'https://', 'http://', 'HTTPS://', '/', '//', '', 'https:/', 'ftp://', 'javascript:'),
    one('example.com', 'example.com', 'bücher.example', '[2001:db8::1]', '[2001:db8::1%25x]', '[192.0.2.1]', '[x]', 'a b.example', 'user@example.com', '%41.example', '%c3%a4.example', 'a|b', '"<a>"', ''),
    one('', '', ':8080', ':', ':x', ':1:2', ':99999'),
    joined('/a.jpg', '/', ' ', '%', '%2f', '%zz', '?', '#', '\\', '\t', 'é', '@', ':'),
  ).map((parts) => parts.join('')) },
  { weight: 1, arbitrary: one(`/${'x'.repeat(511)}`, `/${'x'.repeat(512)}`, `/${'é'.repeat(256)}`) },
);

export const image = fc.oneof(url, fc.tuple(
  one('png', 'jpeg', 'webp', 'svg+xml'),
  one('iVBORw0KGgo=', '/9j/', 'UklGRgAAAABXRUJQ', ''),
  one('', '', 'AAAA', 'AA==', 'A', '\n', '===='),
).map(([type, head, rest]) => `data:image/${type};base64,${head}${rest}`));

/** Generates an object with one of some fields. */
const field = (fields) => fc.oneof(...Object.entries(fields).map(([name, values]) => values.map((value) => ({ [name]: value }))));

const within = (list) => (design, i, fields) => ({ ...design, [list]: design[list].map((part, k, all) => (k === i % all.length ? { ...part, ...fields } : part)) });
const lengths = Object.fromEntries(['x', 'width', 'height', 'rotation', 'corner_radius', 'stroke_width', 'text_size', 'opacity'].map((name) => [name, number]));
const drawn = (design, i, fields) => addDrawing(design, '', { kind: nth(['rect', 'ellipse', 'icon'], i), x: 0, y: 0, width: 9, height: 9, ...(i % 3 === 2 && { icon: 'bar' }), ...fields }).design;

/** @type {Record<string, [(design: import('./designs.js').Design, i: number, fields: any) => any, fc.Arbitrary<unknown>]>} */
const FLAWS = {
  chart: [(design, _, fields) => ({ ...design, ...fields }), field({ name: text, categories: one([]), focalPoints: number.map((x) => [{ x, y: 0 }]) })],
  category: [(design, _, fields) => ({ ...design, categories: [...design.categories, { name: 'Other', ...fields }] }), field({ name: text, display_name: text, color: colour })],
  section: [within('sections'), field({ name: text, display_name: text, floor: text, view: url, anchor: number.map((y) => ({ x: 0, y })), rows: one([]) })],
  hidden: [within('sections'), fc.record({ unnamed: fc.constant(true), display_name: one('', 'Shown') })],
  row: [(design, i, fields) => changeRows(design, (_, k) => k === i % rowsOf(design).length && fields), field({ name: text, view: url, seats: one([]) })],
  seat: [(design, i, fields) => changeSeats(design, (_, k) => k === i % seatsIn(design).length && fields), field({ seat_id: id, number: text, category: text, x: number, view: url })],
  twin: [(design, i) => changeSeats(design, (_, k) => k === 0 && { seat_id: nth(design.areas, i)?.area_id ?? nth(seatsIn(design), i).seat_id }), fc.constant({})],
  area: [
    (design, _, fields) => ({ ...design, areas: [...design.areas, { area_id: `lawn-${design.areas.length}`, name: 'Lawn', capacity: 9, category: design.categories[0]?.name ?? '', floor: design.floors[0], x: 0, y: 0, ...fields }] }),
    field({ area_id: id, name: text, capacity: number, category: text, floor: text, y: number }),
  ],
  drawing: [drawn, field({ ...lengths, fill: colour, stroke: colour, text, icon: one('bar', 'toString'), floor: text })],
  image: [drawn, fc.record({ kind: fc.constant('image'), icon: fc.constant(undefined), url: image })],
  shape: [within('drawings'), field({ kind: one('line', 'polygon', 'text'), role: one(undefined, 'table', 'section', 'area', 'stage'), owner: one(undefined, '#gone'), points: fc.array(number.map((x) => ({ x, y: 0 })), { maxLength: 3 }) })],
};

export const flaws = fc.noBias(fc.array(fc.oneof(...Object.entries(FLAWS).map(([part, [, fields]]) => fc.record({ part: fc.constant(part), i: fc.nat(99), fields }))), { maxLength: 2 }));

/** @param {import('./designs.js').Design} design @returns {import('./designs.js').Design} */
export const withFlaws = (design, some) => some.reduce((next, { part, i, fields }) => FLAWS[part][0](next, i, fields), design);
