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
  /** Pixels. */
  height?: number;
  /** Of the times on the axis; by default the browser's. */
  timeZone?: string;
}

/** Plots series over time as lines, or one series over names as bars. */
export function Plot({ label, x, series, format = formatNumber, height = 180, timeZone }: Props) {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>();
  const names = typeof x[0] === 'string' ? (x as string[]) : undefined;
  const data = [names ? names.map((_, i) => i) : x, ...series.map((one) => one.values)] as uPlot.AlignedData;
  const latest = useRef({ data, series, names, format });
  latest.current = { data, series, names, format };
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

  return <div ref={host} class="plot" role="img" aria-label={label} />;
}

type Content = () => { series: Series[]; names?: string[]; format: (value: number) => string };

function optionsOf(element: HTMLElement, height: number, timeZone: string | undefined, content: Content): uPlot.Options {
  const style = getComputedStyle(element);
  const colour = (name: string) => style.getPropertyValue(name).trim();
  const bars = Boolean(content().names);
  const axis: uPlot.Axis = { stroke: colour('--muted'), font: `12px ${style.fontFamily}`, grid: { stroke: colour('--line'), width: 1 }, ticks: { show: false } };
  const nameAt = (i: number | null) => content().names?.[i ?? -1] ?? '';
  const clock = (seconds: number | null) => (seconds === null ? '' : new Date(seconds * 1000).toLocaleTimeString(undefined, { timeZone }));
  const wholeSteps = Array.from({ length: 14 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
  return {
    width: element.clientWidth,
    height,
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: bars ? { time: false, range: (_, min, max) => [min - 0.5, max + 0.5] } : {},
      y: { range: (_, min, max) => [Math.min(0, min ?? 0), Math.max(1, (max ?? 0) * 1.1)] },
    },
    axes: [
      { ...axis, size: 28, space: 90, grid: { show: false }, incrs: bars ? wholeSteps : undefined, values: (_, ticks) => ticks.map(bars ? nameAt : clock) },
      { ...axis, incrs: wholeSteps, values: (_, ticks) => ticks.map((v) => content().format(v)), size: (_, labels) => 16 + 7 * Math.max(2, ...(labels ?? []).map((text) => text.length)) },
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
