import { plotted } from './history';
import { count, milliseconds } from './numbers';
import { Spark } from './Spark';
import type { Rush, Sample } from './state';

/** How many samples make a second. Rates are averaged over them, so that they can be read. */
const SECOND = 5;

/** The plots of claims, their latency, and the people. After a rush, their captions have its totals. */
export function Load({ rush }: { rush: Rush | null }) {
  const recent = plotted.value.slice(-SECOND);
  const last = recent.at(-1);
  const rate = (of: (sample: Sample) => number) => recent.reduce((sum, sample) => sum + of(sample), 0) / Math.max(1, recent.length);
  const totals = rush?.phase === 'sold_out' ? rush : undefined;
  const timed = totals ?? recent.findLast(({ p50_ms }) => p50_ms !== null);
  const latency = (ms?: number | null) => (typeof ms === 'number' ? milliseconds(ms) : '–');
  return (
    <div class="engine-load">
      <Spark
        kind="claims"
        title="Claims a second"
        note={totals && 'in all'}
        lines={[
          { label: 'granted', of: (s) => s.granted, figure: count(totals?.claims_granted ?? rate((s) => s.granted)) },
          { label: 'refused', of: (s) => s.refused, figure: count(totals?.claims_refused ?? rate((s) => s.refused)) },
        ]}
      />
      <Spark
        kind="latency"
        title="Latency"
        logarithmic
        lines={[
          { label: 'p50', of: (s) => s.p50_ms, figure: latency(timed?.p50_ms) },
          { label: 'p99', of: (s) => s.p99_ms, figure: latency(timed?.p99_ms) },
        ]}
      />
      <Spark
        kind="people"
        title="People"
        lines={[
          { label: 'in line', of: (s) => s.in_line, figure: count(last?.in_line ?? 0) },
          { label: 'inside', of: (s) => s.inside, figure: count(last?.inside ?? 0) },
        ]}
      />
    </div>
  );
}
