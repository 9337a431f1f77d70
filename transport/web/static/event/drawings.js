import { boxAround } from './box.js';

/**
 * A shape, text, icon or picture of a chart, in the units of the map. docs/reference/files.md#drawings describes the fields.
 *
 * @typedef {object} Drawing
 * @property {string} kind
 * @property {string} [role]
 * @property {number} floor    index in the chart's floors; −1: on all
 * @property {number} section  indexes of what it is the shape of; −1: none
 * @property {number} row
 * @property {number} area
 * @property {number} x  the centre
 * @property {number} y
 * @property {number} width
 * @property {number} height
 * @property {number} angle  radians, clockwise
 * @property {number} radius  of a rectangle's corners
 * @property {[number, number][]} points  its outline, rotated; of an ellipse an approximation, of a text an estimate
 * @property {import('./box.js').Box} box
 * @property {string} [fill]
 * @property {string} [stroke]
 * @property {number} strokeWidth  0: not given
 * @property {number} opacity
 * @property {string} text
 * @property {number} textSize  0: not given
 * @property {string} [textColor]
 * @property {string} [icon]
 * @property {string} [url]
 */

/** The size of a text or an icon that has none, map units: a little more than a seat. */
const DEFAULT_SIZE = 14;
/** The width of an average letter, as a part of the font's size. */
const LETTER = 0.58;
const ELLIPSE_POINTS = 24;

/** @param {any[]} list @param {import('./chart.js').Chart} chart  with its sections, rows and areas @param {number} unit  see units.js @returns {Drawing[]} */
export function readDrawings(list, chart, unit) {
  const sections = new Map(chart.sections.map(({ name }, s) => [name, s]));
  return list.map((json) => {
    const section = sections.get(json.section) ?? -1;
    const area = chart.areas.findIndex(({ id }) => id === json.area_id);
    const named = json.floor ? chart.floors.findIndex(({ name }) => name === json.floor) : -1;
    return {
      kind: json.kind,
      role: json.role,
      floor: named >= 0 ? named : (chart.sections[section] ?? chart.areas[area])?.floor ?? -1,
      section,
      row: chart.sections[section]?.rows.find((r) => chart.rows[r].name === json.row) ?? -1,
      area,
      fill: json.fill,
      stroke: json.stroke,
      opacity: json.opacity ?? 1,
      textColor: json.text_color,
      icon: json.icon,
      url: json.url,
      ...geometry(json, unit),
    };
  }).filter(({ points }) => points.length > 1);
}

/** Returns the sizes and the outline of a drawing in Usher's format. @param {any} json @param {number} unit */
export function geometry(json, unit) {
  const length = (value) => (value ?? 0) * unit;
  const text = json.text ?? '';
  const textSize = length(json.text_size) || (json.kind === 'text' ? DEFAULT_SIZE : 0);
  const angle = ((json.rotation ?? 0) * Math.PI) / 180;
  const rest = { text, textSize, angle, radius: length(json.corner_radius), strokeWidth: length(json.stroke_width) };
  if (json.points) {
    const points = json.points.map((p) => [length(p.x), length(p.y)]);
    const box = boxAround(points);
    const [width, height] = [box?.right - box?.left, box?.bottom - box?.top];
    return { ...rest, angle: 0, x: box?.left + width / 2, y: box?.top + height / 2, width, height, points, box };
  }
  const [x, y] = [length(json.x), length(json.y)];
  const width = json.kind === 'text' ? text.length * textSize * LETTER : length(json.width ?? json.height) || DEFAULT_SIZE;
  const height = json.kind === 'text' ? textSize : length(json.height) || width;
  const corners = json.kind === 'ellipse'
    ? Array.from({ length: ELLIPSE_POINTS }, (_, k) => [Math.cos((2 * Math.PI * k) / ELLIPSE_POINTS), Math.sin((2 * Math.PI * k) / ELLIPSE_POINTS)])
    : [[-1, -1], [1, -1], [1, 1], [-1, 1]];
  const [cos, sin] = [Math.cos(angle) / 2, Math.sin(angle) / 2];
  /** @type {[number, number][]} */
  const points = corners.map(([u, v]) => [x + u * width * cos - v * height * sin, y + u * width * sin + v * height * cos]);
  return { ...rest, x, y, width, height, points, box: boxAround(points) };
}
