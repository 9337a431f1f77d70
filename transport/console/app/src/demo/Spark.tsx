import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type uPlot from 'uplot';
import { Plot } from '../ui/Plot';
import { state } from './feed';
import { plotted } from './history';
import { short } from './numbers';
import type { Sample } from './state';

export interface Line {
  label: string;
  of: (sample: Sample) => number | null;
  /** The current value. A line without one is not in the caption. */
  figure?: string;
}

interface Props {
  /** The class that chooses the colours. */
  kind: string;
  title: string;
  lines: Line[];
  /** Follows the figures. */
  note?: string;
  /** For latencies in milliseconds, where the peak of a failover would flatten everything else. */
  logarithmic?: boolean;
}

/** Seconds. A plot spans at least these, so that its first few samples are not stretched. */
const SHORTEST = 12;

/** A small plot of the samples, whose caption is also its legend. It is as high as the panel allows. */
export function Spark({ kind, title, lines, note, logarithmic }: Props) {
  const [room, height] = useHeight();
  const samples = plotted.value;
  const series = lines.map(({ label, of }) => ({ label, values: samples.map(of) }));
  return (
    <figure class={`engine-spark ${kind}`}>
      <figcaption>
        <span>{title}</span>
        {lines.map(({ label, figure }, i) => figure && <span key={label} class={`engine-key series-${i + 1}`}><b>{figure}</b> {label}</span>)}
        {note}
      </figcaption>
      <div ref={room} class="engine-plot">
        {height > 0 && <Plot label={`${title}, over time`} x={samples.map(({ at }) => at / 1000)} series={series} height={height} adapt={logarithmic ? asLogSpark : asSpark} />}
      </div>
    </figure>
  );
}

/** Follows the height that the layout gives an element, in pixels. It is 0 while the panel is closed, and nothing is drawn then. */
function useHeight() {
  const element = useRef<HTMLDivElement>(null);
  const [height, setHeight] = useState(0);
  useLayoutEffect(() => {
    const resizes = new ResizeObserver(([{ contentRect }]) => setHeight(Math.floor(contentRect.height)));
    resizes.observe(element.current!);
    return () => resizes.disconnect();
  }, []);
  return [element, height] as const;
}

/** Leaves only the lines, and the values at the bottom and the top. */
function asSpark(options: uPlot.Options): uPlot.Options {
  const [, values] = options.axes!;
  return {
    ...options,
    padding: [6, 0, 5, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: { x: { time: false, range: (_, min, max) => [min, Math.max(max, min + SHORTEST)] }, y: { range: (_, _min, max) => [0, roundUp(max ?? 0)] } },
    axes: [{ show: false }, { ...values, font: values.font!.replace('12px', '10px'), size: 36, gap: 3, space: 1, splits: (_, _axis, min, max) => [min, max], values: (_, ticks) => ticks.map(short) }],
    series: options.series.map((one) => ({ ...one, width: 1.5 })),
    hooks: { draw: [markFailover] },
  };
}

function asLogSpark(options: uPlot.Options): uPlot.Options {
  const spark = asSpark(options);
  const [times, values] = spark.axes!;
  const range: uPlot.Range.Function = (_, min, max) => [min && min < 1 ? 0.1 : 1, 10 ** Math.ceil(Math.log10(Math.max(10, max ?? 0)))];
  return {
    ...spark,
    scales: { ...spark.scales, y: { distr: 3, range } },
    axes: [times, { ...values, filter: (_, ticks) => ticks, values: (_, ticks) => ticks.map((ms) => (ms < 1000 ? `${ms}ms` : `${ms / 1000}s`)) }],
    series: spark.series.map((one) => ({ ...one, fill: undefined })),
  };
}

/** Returns a round number that is at least `value`, and at least 10. */
function roundUp(value: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(10, value)));
  return power * [1, 1.5, 2, 3, 4, 6, 8, 10].find((step) => step * power >= value)!;
}

/** Draws a dashed line at the moment when the leader was lost. */
function markFailover(plot: uPlot) {
  const { ctx, bbox } = plot;
  const x = plot.valToPos((state.peek()?.failover?.at ?? 0) / 1000, 'x', true);
  if (!(x >= bbox.left && x <= bbox.left + bbox.width)) return;
  ctx.save();
  ctx.strokeStyle = getComputedStyle(plot.root).getPropertyValue('--bad');
  ctx.lineWidth = devicePixelRatio;
  ctx.setLineDash([3 * devicePixelRatio, 2 * devicePixelRatio]);
  ctx.beginPath();
  ctx.moveTo(x, bbox.top);
  ctx.lineTo(x, bbox.top + bbox.height);
  ctx.stroke();
  ctx.restore();
}
