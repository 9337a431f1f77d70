// The icons of the toolbar, and the names of those that a chart may have.
import { Armchair, Circle, createLucideIcon, Drama, Image, MousePointer2, Pentagon, Signpost, Slash, Square, Type, Users, type LucideIcon } from 'lucide-preact';
import { t } from '../../text/t';
import type { IconName } from './settings';
import type { ToolName } from './shortcuts';

type Node = [element: 'circle' | 'rect' | 'path', attributes: Record<string, string | number>];

const drawn = (name: string, ...nodes: Node[]) => createLucideIcon(name, nodes.map(([element, attributes], key) => [element, { ...attributes, key: String(key) }]) as never);
const dots = (r: number, ...places: [number, number][]) => places.map(([cx, cy]): Node => ['circle', { cx, cy, r, fill: 'currentColor', stroke: 'none' }]);
const grid = (xs: number[], ys: number[]) => ys.flatMap((y) => xs.map((x): [number, number] => [x, y]));

export const TOOL_ICONS: Record<ToolName, LucideIcon> = {
  select: MousePointer2,
  block: drawn('seat-rows', ...dots(2, ...grid([3.75, 9.25, 14.75, 20.25], [5.5, 12, 18.5]))),
  row: drawn('seat-row', ...dots(2.2, [4, 17.4], [9.3, 13.8], [14.7, 10.2], [20, 6.6])),
  seat: Armchair,
  box: drawn('seat-box', ['path', { d: 'M3 21V8c5-5 13-5 18 0v13z' }], ...dots(1.8, ...grid([9, 15], [10.5, 16]))),
  roundTable: drawn('round-table', ['circle', { cx: 12, cy: 12, r: 4.75 }], ...dots(1.9, [12, 2.5], [20.2, 7.25], [20.2, 16.75], [12, 21.5], [3.8, 16.75], [3.8, 7.25])),
  rectangularTable: drawn('rectangular-table', ['rect', { x: 3, y: 8.5, width: 18, height: 7, rx: 1 }], ...dots(1.9, ...grid([6, 12, 18], [3.75, 20.25]))),
  area: Users,
  outline: drawn('section-outline', ['path', { d: 'M6 4h12l4 16H2z', 'stroke-dasharray': '3 3.5' }], ...dots(1.4, [10, 10], [14, 10], [8, 15], [12, 15], [16, 15])),
  stage: Drama,
  rectangle: Square,
  ellipse: Circle,
  polygon: Pentagon,
  line: Slash,
  text: Type,
  icon: Signpost,
  tracing: Image,
};

export const iconLabels = (): Record<IconName, string> => ({
  entrance: t('Entrance'),
  exit: t('Exit'),
  stairs: t('Stairs'),
  elevator: t('Elevator'),
  restrooms: t('Restrooms'),
  'restrooms-men': t('Restrooms for men'),
  'restrooms-women': t('Restrooms for women'),
  wheelchair: t('Wheelchair'),
  food: t('Food'),
  bar: t('Bar'),
  cafe: t('Café'),
  cloakroom: t('Cloakroom'),
  'first-aid': t('First aid'),
  info: t('Information'),
  warning: t('Warning'),
  stage: t('Stage'),
});
