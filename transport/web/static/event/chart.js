import { union } from './box.js';
import { readDrawings } from './drawings.js';
import { rescale, ROW_PITCH, SEAT_PITCH, unitOf } from './units.js';

/**
 * The chart as the drawing code needs it: arrays with one entry a seat, in chart order. 90,000 objects with a dozen fields
 * each would cost tens of megabytes and a cache miss for every seat of every frame.
 *
 * @typedef {object} Chart
 * @property {string} name
 * @property {number} n
 * @property {number} unit  the factor by which the chart's coordinates have been multiplied
 * @property {Float32Array} x
 * @property {Float32Array} y
 * @property {Int32Array} section   seat → index in sections
 * @property {Int32Array} row       seat → index in rows
 * @property {Uint8Array} category  seat → index in categories
 * @property {Uint8Array} flags     seat → ACCESSIBLE | COMPANION | RESTRICTED
 * @property {string[]} ids
 * @property {string[]} numbers
 * @property {Section[]} sections
 * @property {Row[]} rows
 * @property {{name: string, label: string, color: string}[]} categories  `label` is for buyers, `name` for the API
 * @property {Area[]} areas
 * @property {import('./drawings.js').Drawing[]} drawings  in the order of painting
 * @property {{name: string, box: Box}[]} floors  at least one; `box` has all that is drawn on it
 * @property {(seat: number) => string} viewOf  the URL of an image of the view from the seat, or ''
 * @property {(seatId: string) => number} indexOf  −1 if there is no such seat
 * @property {(seatIds: string[]) => number[]} seatsOf  unknown seats are left out
 *
 * @typedef {object} Section
 * @property {string} name   its name in the chart and in the API
 * @property {string} title  its name for buyers; '' if an importer made it up
 * @property {string} label  the same, but it tells the floor too: `Left (Balcony)`
 * @property {number} floor  index in floors
 * @property {string} [view]
 * @property {number[]} rows
 * @property {number} seats
 * @property {number} category  of most of its seats
 * @property {number} x  a point among its seats, near the middle
 * @property {number} y
 * @property {Box} box
 *
 * @typedef {object} Row  its seats are first … first+count−1
 * @property {string} name
 * @property {number} section
 * @property {number} first
 * @property {number} count
 * @property {boolean} whole  its seats are sold only together
 * @property {'table'|'booth'|'box'} [kind]  what it is, if not a row
 * @property {string} [view]
 *
 * @typedef {{id: string, name: string, label: string, capacity: number, category: number, floor: number, box: Box}} Area  `label` tells the floor too
 * @typedef {import('./box.js').Box} Box
 */

export const ACCESSIBLE = 1;
export const COMPANION = 2;
export const RESTRICTED = 4;

export { ROW_PITCH, SEAT_PITCH };

/** Colours for categories that have none. They differ in lightness as well as hue. None is near the amber of held or the grey of booked. */
const PALETTE = ['#2f6fdb', '#0c8f7e', '#a8479f', '#15508f', '#5fa83a', '#6d5bd0', '#c2476b', '#1d9cc4'];

/** What the importers call the section of seats that are in none, also with its floor. Only newer charts mark it as `unnamed`. */
const DEFAULT_SECTION_NAME = 'Main';

/** @param {any} json a chart in Usher's format @returns {Chart} */
export function readChart(json) {
  /** @type {Map<number, string>} by seat, of those that have a view of their own */
  const views = new Map();
  const chart = allocate(json, views);
  const seen = new Map(chart.categories.map((c, i) => [c.name, i]));
  let placed = true; // whether every seat has coordinates
  let i = 0;
  for (const section of json.sections ?? []) {
    const s = addSection(chart, section);
    for (const row of section.rows ?? []) {
      const r = chart.rows.push({ name: text(row.name), section: s, first: i, count: row.seats.length, whole: row.whole === true, kind: row.kind, view: row.view }) - 1;
      chart.sections[s].rows.push(r);
      chart.sections[s].seats += row.seats.length;
      for (const seat of row.seats) {
        placed &&= Number.isFinite(seat.x) && Number.isFinite(seat.y);
        chart.x[i] = seat.x;
        chart.y[i] = seat.y;
        chart.section[i] = s;
        chart.row[i] = r;
        chart.category[i] = categoryOf(chart, seen, seat.category);
        chart.flags[i] = (seat.accessible ? ACCESSIBLE : 0) | (seat.companion ? COMPANION : 0) | (seat.restricted_view ? RESTRICTED : 0);
        chart.ids[i] = seat.seat_id;
        chart.numbers[i] = text(seat.number);
        if (seat.view) views.set(i, seat.view);
        i++;
      }
    }
  }
  const unit = (chart.unit = placed ? unitOf(chart, json) : 1);
  rescale(chart, unit);
  if (!placed) placeInBlocks(chart);
  measure(chart, json, seen, placed, unit);
  nameSections(chart, new Set(json.sections?.filter((s) => s.unnamed).map((s) => s.name)));
  return chart;
}

function text(value) {
  return value === undefined || value === null ? '' : String(value);
}

/** @param {any} json @param {Map<number, string>} views @returns {Chart} */
function allocate(json, views) {
  let n = 0;
  for (const section of json.sections ?? []) for (const row of section.rows ?? []) n += row.seats.length;
  /** @type {Map<string, number>|null} made at the first look-up: many pages never need its 90,000 entries */
  let byId = null;
  const floors = new Set([...json.sections ?? [], ...json.areas ?? []].map((part) => text(part.floor)));
  /** @type {Chart} */
  const chart = {
    name: text(json.name),
    n,
    unit: 1,
    x: new Float32Array(n),
    y: new Float32Array(n),
    section: new Int32Array(n),
    row: new Int32Array(n),
    category: new Uint8Array(n),
    flags: new Uint8Array(n),
    ids: new Array(n),
    numbers: new Array(n),
    sections: [],
    rows: [],
    categories: (json.categories ?? []).map((c, i) => ({ name: c.name, label: text(c.display_name || c.name), color: c.color || PALETTE[i % PALETTE.length] })),
    areas: [],
    drawings: [],
    floors: (floors.size ? [...floors] : ['']).map((name) => ({ name, box: null })),
    viewOf: (i) => views.get(i) || chart.rows[chart.row[i]].view || chart.sections[chart.section[i]].view || '',
    indexOf: (id) => {
      byId ??= new Map(chart.ids.map((seatId, i) => [seatId, i]));
      return byId.get(id) ?? -1;
    },
    seatsOf: (ids) => ids.map(chart.indexOf).filter((i) => i >= 0),
  };
  return chart;
}

/** Adds a section. Sections with the same name become one. */
function addSection(chart, section) {
  const name = text(section.name);
  const known = chart.sections.findIndex((s) => s.name === name);
  if (known >= 0) return known;
  const [x, y] = [Number(section.x ?? NaN), Number(section.y ?? NaN)];
  return chart.sections.push({ name, title: text(section.display_name), label: '', floor: floorOf(chart, section), view: section.view, rows: [], seats: 0, category: 0, x, y, box: null }) - 1;
}

/** Sets the names for buyers. Beside other sections, a “Main” that is not marked may be a real name. @param {Chart} chart @param {Set<string>} unnamed */
function nameSections(chart, unnamed) {
  for (const section of chart.sections) {
    const floor = chart.floors[section.floor].name;
    const madeUp = [DEFAULT_SECTION_NAME, `${DEFAULT_SECTION_NAME} (${floor})`, `${floor} ${DEFAULT_SECTION_NAME}`].includes(section.name) && chart.sections.every((s) => s === section || s.floor !== section.floor);
    if (!madeUp && !unnamed.has(section.name)) section.title ||= section.name;
    section.label = withFloor(chart, section.title, section.floor);
  }
}

function floorOf(chart, part) {
  return chart.floors.findIndex(({ name }) => name === text(part.floor));
}

/** Adds the floor to the name of a section or area, unless the chart has only one or the name has it already, as those from spreadsheets do. */
function withFloor({ floors }, name, floor) {
  const inWords = (s) => ` ${s.replace(/[()]/g, '').toLowerCase()} `;
  if (floors.length < 2 || inWords(name).includes(inWords(floors[floor].name))) return name;
  return name ? `${name} (${floors[floor].name})` : floors[floor].name;
}

function categoryOf(chart, seen, name) {
  let c = seen.get(name);
  if (c === undefined) {
    c = chart.categories.push({ name: text(name), label: text(name), color: PALETTE[chart.categories.length % PALETTE.length] }) - 1;
    seen.set(name, c);
  }
  return c;
}

/** Places the seats of a chart without coordinates: each section is a block of its rows, and the blocks are set in lines. */
function placeInBlocks(chart) {
  const gap = 40;
  const lineWidth = Math.max(400, Math.sqrt(chart.n * SEAT_PITCH * ROW_PITCH) * 1.5);
  let left = 0;
  let top = 0;
  let lineHeight = 0;
  for (const section of chart.sections) {
    const longest = Math.max(...section.rows.map((r) => chart.rows[r].count));
    const width = longest * SEAT_PITCH;
    if (left > 0 && left + width > lineWidth) {
      left = 0;
      top += lineHeight + gap;
      lineHeight = 0;
    }
    section.rows.forEach((r, k) => {
      const row = chart.rows[r];
      const indent = ((longest - row.count) * SEAT_PITCH) / 2;
      for (let j = 0; j < row.count; j++) {
        chart.x[row.first + j] = left + indent + j * SEAT_PITCH;
        chart.y[row.first + j] = top + k * ROW_PITCH;
      }
    });
    left += width + gap;
    lineHeight = Math.max(lineHeight, section.rows.length * ROW_PITCH);
  }
}

/** Reads the areas and drawings, and computes the boxes of sections and floors. `seen` maps category names to indexes. */
function measure(chart, json, seen, placed, unit) {
  let all = null;
  for (const section of chart.sections) {
    section.box = sectionBox(chart, section);
    if (!section.box) continue;
    all = union(all, section.box);
    grow(chart.floors[section.floor], section.box);
    section.category = commonCategory(chart, section);
    anchor(chart, section, placed);
  }
  chart.areas = areas(json.areas ?? [], unit, chart, seen, all);
  if (placed) chart.drawings = readDrawings(json.drawings ?? [], chart, unit);
  for (const { role, row, area, floor, box } of chart.drawings) {
    if (role === 'table' && row >= 0) chart.rows[row].kind ??= 'table';
    if (role === 'area' && area >= 0) chart.areas[area].box = box; // in place of the block, which only stands in for a shape
    for (const on of floor < 0 ? chart.floors : [chart.floors[floor]]) grow(on, box);
  }
  for (const area of chart.areas) grow(chart.floors[area.floor], area.box);
  for (const floor of chart.floors) floor.box ??= { left: 0, top: 0, right: 100, bottom: 100 };
}

function grow(floor, box) {
  floor.box = union(floor.box, box);
}

/** @returns {Box|null} null without seats */
function sectionBox({ rows, x, y }, section) {
  let [left, top, right, bottom] = [Infinity, Infinity, -Infinity, -Infinity];
  for (const r of section.rows) {
    const { first, count } = rows[r];
    for (let i = first; i < first + count; i++) {
      if (x[i] < left) left = x[i];
      if (x[i] > right) right = x[i];
      if (y[i] < top) top = y[i];
      if (y[i] > bottom) bottom = y[i];
    }
  }
  return left > right ? null : { left, top, right, bottom };
}

/** Returns the category of most of a section's seats. It gives the section its colour from afar. */
function commonCategory(chart, section) {
  const count = new Int32Array(chart.categories.length);
  for (const r of section.rows) {
    const { first, count: seats } = chart.rows[r];
    for (let i = first; i < first + seats; i++) count[chart.category[i]]++;
  }
  return count.indexOf(Math.max(...count));
}

/**
 * Sets a section's position: the given point if it lies within the section's box, else the seat nearest to the middle.
 * The middle itself may lie outside a curved section.
 */
function anchor(chart, section, placed) {
  const { box } = section;
  const inside = section.x >= box.left && section.x <= box.right && section.y >= box.top && section.y <= box.bottom;
  if (placed && inside) return;
  let mx = 0;
  let my = 0;
  const each = (fn) => {
    for (const r of section.rows) for (let i = chart.rows[r].first, end = i + chart.rows[r].count; i < end; i++) fn(i);
  };
  each((i) => {
    mx += chart.x[i] / section.seats;
    my += chart.y[i] / section.seats;
  });
  let best = Infinity;
  each((i) => {
    const d = (chart.x[i] - mx) ** 2 + (chart.y[i] - my) ** 2;
    if (d >= best) return;
    best = d;
    section.x = chart.x[i];
    section.y = chart.y[i];
  });
}

/** The height of an area's block, divided by its width. */
const AREA_SHAPE = 0.6;

/** Returns the areas with their blocks: at the given point or else below the seats, sized by capacity, and clear of the others on their floor. */
function areas(list, unit, chart, seen, all) {
  let left = all?.left ?? 0;
  const below = (all?.bottom ?? 0) + 100;
  const placed = list.map((area) => {
    if (Number.isFinite(area.x) && Number.isFinite(area.y)) return { area, cx: area.x * unit, cy: area.y * unit };
    left += 200;
    return { area, cx: left - 100, cy: below };
  });
  return placed.map(({ area, cx, cy }, k) => {
    const nearest = Math.min(...placed.map((p, j) => (j === k || p.area.floor !== area.floor ? Infinity : Math.max(Math.abs(p.cx - cx), Math.abs(p.cy - cy) / AREA_SHAPE))));
    const width = Math.min(Math.max(60, Math.sqrt(area.capacity ?? 0) * 11), nearest * 0.9);
    const height = width * AREA_SHAPE;
    const name = text(area.name || area.area_id);
    return {
      id: area.area_id,
      name,
      label: withFloor(chart, name, floorOf(chart, area)),
      floor: floorOf(chart, area),
      capacity: area.capacity ?? 0,
      category: categoryOf(chart, seen, area.category),
      box: { left: cx - width / 2, top: cy - height / 2, right: cx + width / 2, bottom: cy + height / 2 },
    };
  });
}
