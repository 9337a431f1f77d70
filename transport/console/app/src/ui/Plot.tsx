import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { formatNumber } from '../text/format';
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
}

/** Plots series over time as lines, or one series over names as bars. */
export function Plot({ label, x, series, format = formatNumber, formatAxis = format, height = 180, timeZone }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>();
  const names = typeof x[0] === 'string' ? (x as string[]) : undefined;
  const data = [names ? names.map((_, i) => i) : x, ...series.map((one) => one.values)] as uPlot.AlignedData;
  const latest = useRef({ data, series, names, format, formatAxis });
  latest.current = { data, series, names, format, formatAxis };
  const shape = JSON.stringify([series.map((one) => one.label), Boolean(names), isDark.value]);

  useLayoutEffect(() => {
    const element = host.current!;
    const made = (plot.current = new uPlot(optionsOf(element, height, timeZone, () => latest.current), latest.current.data, element));
    const resizes = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height }));
    resizes.observe(element);
    return () => {
      resizes.disconnect();
      made.destroy();
    };
  }, [shape, height, timeZone]);
  useLayoutEffect(() => plot.current?.setData(data));

  return <div ref={host} class={names && series.length === 1 ? 'plot plot-bars' : 'plot'} role="img" aria-label={label} />;
}

type Content = () => { series: Series[]; names?: string[]; format: (value: number) => string; formatAxis: (value: number) => string };

function optionsOf(element: HTMLElement, height: number, timeZone: string | undefined, content: Content): uPlot.Options {
  const style = getComputedStyle(element);
  const colour = (name: string) => style.getPropertyValue(name).trim();
  const bars = Boolean(content().names);
  const font = `12px ${style.fontFamily}`;
  const axis: uPlot.Axis = { stroke: colour('--muted'), font, grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false } };
  const nameAt = (i: number | null) => content().names?.[i ?? -1] ?? '';
  const clock = (seconds: number | null) => (seconds === null ? '' : new Date(seconds * 1000).toLocaleTimeString(undefined, { timeZone }));
  const wholeSteps = Array.from({ length: 14 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
  return {
    width: element.clientWidth,
    height,
    cursor: { x: !bars, y: false, drag: { x: false, y: false } },
    scales: {
      x: bars ? { time: false, range: () => [-0.5, (content().names?.length ?? 1) - 0.5] } : {},
      y: { range: (_, min, max) => [Math.min(0, (min ?? 0) * 1.1), Math.max(1, (max ?? 0) * 1.1)] },
    },
    axes: [
      { ...axis, size: 28, grid: { show: false }, ...(bars ? namesAxis(font, () => content().names ?? []) : { space: 90, values: (_, ticks) => ticks.map(clock) }) },
      { ...axis, incrs: wholeSteps, values: (_, ticks) => ticks.map((v) => content().formatAxis(v)), size: (_, labels) => 16 + 7 * Math.max(2, ...(labels ?? []).map((text) => text.length)) },
    ],
    series: [
      { label: '', value: (_, v) => (bars ? nameAt(v) : clock(v)) },
      ...content().series.map(({ label }, i): uPlot.Series => {
        const stroke = colour(`--series-${(i % 5) + 1}`);
        const look = bars ? { fill: stroke, width: 0, paths: uPlot.paths.bars!({ size: [0.7, 72] }) } : { fill: `${stroke}1a`, width: 2 };
        return { label, stroke, points: { show: false }, value: (_, v) => (v === null ? '' : content().format(v)), ...look };
      }),
    ],
  };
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
