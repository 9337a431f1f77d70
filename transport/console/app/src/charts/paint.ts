import { readChart } from '../../../../web/static/event/chart.js';
import { parse } from '../../../../web/static/map/colour.js';
import type { Pictures } from '../../../../web/static/map/drawings/pictures.js';
import { Floor } from '../../../../web/static/map/floor.js';
import type { Labels } from '../../../../web/static/map/labels.js';
import { readTheme } from '../../../../web/static/map/theme.js';
import { Viewport } from '../../../../web/static/map/viewport.js';
import { House } from '../map/house';
import { saleOf } from '../map/renderer';

/** Pixels. It is shown at about half this size. */
const SIZE = { width: 560, height: 380, margin: 14 };

/** Labels could not be read at this size, and a list of charts should not fetch pictures from their venues' servers. */
const NO_LABELS = { draw() {} } as unknown as Labels;
const NO_PICTURES = { get: () => null } as unknown as Pictures;

/** Lets the browser handle input between the steps, each of which takes tens of milliseconds for a stadium. */
const nextTask = () => new Promise((resolve) => setTimeout(resolve));

function currentTheme() {
  const section = document.body.appendChild(document.createElement('section'));
  const theme = readTheme(section.appendChild(document.createElement('div')), []);
  section.remove();
  return theme;
}

/** Paints the first floor of a chart in Usher's format with the buyers' renderer, in the console's current theme. */
export async function paintThumbnail(json: object): Promise<Blob> {
  const theme = currentTheme();
  await nextTask();
  const chart = readChart(json);
  await nextTask();
  const floor = new Floor(saleOf(House.empty(chart)), 0, NO_PICTURES);
  await nextTask();
  const view = new Viewport(floor.layout.box);
  view.resize(SIZE.width, SIZE.height, { top: SIZE.margin, side: SIZE.margin, bottom: SIZE.margin });
  const categories = chart.categories.map(({ color }) => parse(color));
  const canvas = new OffscreenCanvas(SIZE.width, SIZE.height);
  floor.paint(canvas.getContext('2d', { willReadFrequently: true })!, view, 1, { theme, categories }, NO_LABELS);
  return canvas.convertToBlob();
}
