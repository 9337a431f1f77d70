import { ICONS as CONTROLS } from '../../elements/controls.js';

const head = (x) => `M${x} 3a1.3 1.3 0 1 0 0 2.6 1.3 1.3 0 0 0 0-2.6`;
const man = (x) => `${head(x)}m-2.5 6h5v6h-5zm1 6v6m3-6v6`;
const woman = (x) => `${head(x)}m-1 6h2l2.5 8h-7zm-.5 8v4m3-4v4`;

/** The icons that a chart may have (chart.Icons in Go), as paths on a grid of 24 × 24, which are stroked. */
export const ICONS = {
  stage: 'M12 3a3 3 0 0 0-3 3v5a3 3 0 0 0 6 0V6a3 3 0 0 0-3-3M6 11a6 6 0 0 0 12 0m-6 6v4m-3 0h6',
  entrance: 'M14 4h5v16h-5M3 12h11m-4-4 4 4-4 4',
  exit: 'M10 4H5v16h5m0-8h11m-4-4 4 4-4 4',
  stairs: 'M3 20h5v-5h4v-5h4V5h5',
  elevator: 'M5 3h14v18H5zm4 7 3-3 3 3m-6 4 3 3 3-3',
  restrooms: man(6) + woman(17.5),
  'restrooms-men': man(12),
  'restrooms-women': woman(12),
  wheelchair: CONTROLS.wheelchair,
  food: 'M5 3v6a3 3 0 0 0 6 0V3M8 3v18m11 0V3c-3 2-4 6-4 11h4',
  bar: 'M4 4h16l-8 9zm8 9v7m-4 0h8',
  cafe: 'M4 8h13v6a5 5 0 0 1-5 5H9a5 5 0 0 1-5-5zm13 1h1a3 3 0 0 1 0 6h-1M8 3v2m5-2v2',
  cloakroom: 'M10 6a2 2 0 1 1 2 2v2l9 8H3l9-8',
  'first-aid': 'M9 4h6v5h5v6h-5v5H9v-5H4V9h5z',
  info: CONTROLS.info,
  warning: 'M12 4 2 20h20zm0 6v4m0 3v.1',
};

/** @type {Map<string, Path2D>} */
const paths = new Map();

/**
 * Draws an icon centred on a point. An unknown icon, as from a later release, is skipped.
 *
 * @param {OffscreenCanvasRenderingContext2D} g
 * @param {string} name
 * @param {string} colour
 */
export function drawIcon(g, name, x, y, side, colour) {
  if (!Object.hasOwn(ICONS, name)) return;
  if (!paths.has(name)) paths.set(name, new Path2D(ICONS[name]));
  g.save();
  g.transform(side / 24, 0, 0, side / 24, x - side / 2, y - side / 2);
  g.strokeStyle = colour;
  g.lineWidth = name === 'wheelchair' ? 2.4 : 1.8;
  g.lineCap = g.lineJoin = 'round';
  g.stroke(paths.get(name));
  g.restore();
}
