import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { t } from '../text/t';
import { Card, Plot } from '../ui';
import type { History } from './history';

type Line = [name: Parameters<History['plot']>[0], label: string];

export function Plots({ hasRoom, ...shared }: { history: History; hasRoom: boolean; timeZone?: string }) {
  const sales: Line = ['sales', t('Sales')];
  return (
    <div class="onsale-plots">
      <FillingPlot {...shared} title={hasRoom ? t('Admissions and sales per minute') : t('Sales over time, per minute')} lines={hasRoom ? [['admitted', t('Admissions')], sales] : [sales]} />
      {hasRoom
        ? <FillingPlot {...shared} title={t('People')} lines={[['waiting', t('Waiting')], ['inside', t('Inside')]]} />
        : <FillingPlot {...shared} title={t('Places over time')} lines={[['unsold', t('Unsold')], ['booked', t('Sold')]]} />}
    </div>
  );
}

/** Pixels below a plot's axis. */
const LEGEND = 28;

/** A plot that is as high as the screen leaves room for. */
function FillingPlot({ title, history, lines, timeZone }: { title: string; history: History; lines: Line[]; timeZone?: string }) {
  const box = useRef<HTMLDivElement>(null);
  const [height, setHeight] = useState(0);
  useLayoutEffect(() => {
    const resizes = new ResizeObserver(([entry]) => setHeight(Math.floor(entry.contentRect.height)));
    resizes.observe(box.current!);
    return () => resizes.disconnect();
  }, []);
  const { x, values } = history.plot(...lines.map(([name]) => name));
  return (
    <Card title={title}>
      <div ref={box} class="onsale-plot">
        {height > LEGEND && <Plot label={title} x={x} series={lines.map(([, label], i) => ({ label, values: values[i] }))} height={height - LEGEND} timeZone={timeZone} />}
      </div>
    </Card>
  );
}
