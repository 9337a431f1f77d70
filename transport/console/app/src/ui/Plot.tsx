import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { formatDateTime, formatNumber, formatTime } from '../text/format';
import { isDark } from './theme';
import './plot.css';

export interface Series {
  label: string;
  /** One value for each x; null leaves a gap. */
  values: (number | null)[];
}

interface Props {
  /** Says what the plot shows, for screen readers. Its figures must also be on the screen as text. */
  label: string;
  /** Unix times in seconds for lines, or names for bars. */
  x: number[] | string[];
  series: Series[];
  format?: (value: number) => string;
  /** For the axis, if `format` is too long for it. */
  formatAxis?: (value: number) => string;
  /** Pixels. */
  height?: number;
  /** Of the times on the axis; by default the browser's. */
  timeZone?: string;
  /** Narrow margins, for plots that are stacked. */
  dense?: boolean;
  /** Changes uPlot's options. Another function makes the plot anew. */
  adapt?: (options: uPlot.Options) => uPlot.Options;
}

/** Plots series over time as lines, or one series over names as bars. */
export function Plot({ label, x, series, format = formatNumber, formatAxis = format, height = 180, timeZone, dense, adapt }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const names = typeof x[0] === 'string' ? (x as string[]) : undefined;
  const data = [names ? names.map((_, i) => i) : x, ...series.map((one) => one.values)] as uPlot.AlignedData;
  const latest = useRef({ data, series, names, format, formatAxis });
  latest.current = { data, series, names, format, formatAxis };
  const shape = JSON.stringify([series.map((one) => one.label), Boolean(names), isDark.value]);

  useLayoutEffect(() => {
    const element = host.current!;
    const options = optionsOf(element, { height, timeZone, dense }, () => latest.current);
    const made = (plot.current = new uPlot(adapt?.(options) ?? options, latest.current.data, element));
    const resizes = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height }));
    resizes.observe(element);
    return () => {
      resizes.disconnect();
      made.destroy();
    };
  }, [shape, height, timeZone, dense, adapt]);
  useLayoutEffect(() => plot.current?.setData(data));

  return <div ref={host} class={names && series.length === 1 ? 'plot plot-bars' : 'plot'} role="img" aria-label={label} />;
}

type Content = () => { series: Series[]; names?: string[]; format: (value: number) => string; formatAxis: (value: number) => string };

function optionsOf(element: HTMLElement, { height, timeZone, dense }: Pick<Props, 'timeZone' | 'dense'> & { height: number }, content: Content): uPlot.Options {
  const style = getComputedStyle(element);
  const colour = (name: string) => style.getPropertyValue(name).trim();
  const bars = Boolean(content().names);
  const font = `12px ${style.fontFamily}`;
  const axis: uPlot.Axis = { stroke: colour('--muted'), font, grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false } };
  const nameAt = (i: number | null) => content().names?.[i ?? -1] ?? '';
  const wholeSteps = Array.from({ length: 14 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
  return {
    width: element.clientWidth,
    height,
    padding: dense ? [6, 24, 0, 0] : undefined,
    tzDate: timeZone ? (seconds) => uPlot.tzDate(new Date(1000 * seconds), timeZone) : undefined,
    cursor: { x: !bars, y: false, drag: { x: false, y: false } },
    scales: {
      x: bars ? { time: false, range: () => [-0.5, (content().names?.length ?? 1) - 0.5] } : {},
      y: { range: (_, min, max) => [Math.min(0, (min ?? 0) * 1.1), Math.max(1, (max ?? 0) * 1.1)] },
    },
    axes: [
      { ...axis, size: dense ? 20 : 28, grid: { show: false }, ...(bars ? namesAxis(font, () => content().names ?? []) : { incrs: TIME_STEPS, space: (plot) => (isRecent(plot) ? 80 : 120), values: (plot, ticks, _axis, _space, step) => ticks.map(timeNames(plot, step, timeZone)) }) },
      { ...axis, incrs: wholeSteps, space: dense ? 16 : 30, values: (_, ticks) => ticks.map((v) => content().formatAxis(v)), size: (_, labels) => 16 + 7 * Math.max(dense ? 4 : 2, ...(labels ?? []).map((text) => text.length)) },
    ],
    series: [
      { label: '', value: (plot, v) => (bars ? nameAt(v) : v === null ? '' : isRecent(plot) ? formatTime(1000 * v, timeZone) : formatDateTime(1000 * v, timeZone)) },
      ...content().series.map(({ label }, i): uPlot.Series => {
        const stroke = colour(`--series-${(i % 5) + 1}`);
        const look = bars ? { fill: stroke, width: 0, paths: uPlot.paths.bars!({ size: [0.7, 72] }) } : { fill: `${stroke}1a`, width: 2 };
        return { label, stroke, points: { show: false }, value: (_, v) => (v === null ? '' : content().format(v)), ...look };
      }),
    ],
  };
}

const DAY = 86_400;
/** Seconds between ticks. The default goes from one minute to five, which leaves a narrow plot with a single tick. */
const TIME_STEPS = [1, 5, 15, 30, 60, 120, 300, 600, 1800, ...[1, 2, 6, 12].map((hours) => 3600 * hours), ...[1, 2, 5, 10, 30, 60, 180, 365].map((days) => DAY * days)];

/** Reports whether the times of a plot are clear without their dates. */
const isRecent = (plot: uPlot) => Date.now() / 1000 - plot.data[0][0] < DAY / 2;

/** Names ticks that are `step` seconds apart. */
function timeNames(plot: uPlot, step: number, timeZone?: string): (seconds: number) => string {
  const date = isRecent(plot) ? {} : ({ day: 'numeric', month: 'short' } as const);
  const time = step >= DAY ? {} : ({ hour: 'numeric', minute: '2-digit', second: step < 60 ? '2-digit' : undefined } as const);
  const names = new Intl.DateTimeFormat(undefined, { ...date, ...time, timeZone });
  return (seconds) => names.format(1000 * seconds);
}

/** Pixels: a name that is cut shorter than this says nothing. Beyond it, only some bars are named. */
const SHORTEST_NAME = 56;

/** Names every bar if there is room, and cuts the names to fit. */
function namesAxis(font: string, names: () => string[]): uPlot.Axis {
  const ruler = document.createElement('canvas').getContext('2d')!;
  ruler.font = font;
  const widthOf = (text: string) => ruler.measureText(text).width;
  function layOut(plot: uPlot) {
    const each = plot.bbox.width / uPlot.pxRatio / Math.max(names().length, 1);
    const longest = Math.max(0, ...names().map(widthOf)) + 10;
    const step = Math.ceil((each >= SHORTEST_NAME ? each : Math.min(longest, 2 * SHORTEST_NAME)) / each - 0.001) || 1;
    return { step, room: step * each - 8 };
  }
  function cut(name: string, room: number) {
    const letters = [...name];
    if (widthOf(name) <= room) return name;
    while (letters.length > 1 && widthOf(`${letters.join('')}…`) > room) letters.pop();
    return `${letters.join('').trimEnd()}…`;
  }
  return {
    space: 1,
    splits(plot) {
      const { step } = layOut(plot);
      return [...names().keys()].filter((i) => i % step === Math.floor(step / 2));
    },
    values(plot, ticks) {
      const { room } = layOut(plot);
      return ticks.map((i) => cut(names()[i] ?? '', room));
    },
  };
}
