// Chooses the samples that the plots show.
import { signal } from '@preact/signals';
import { isRunning, type PanelState, type Sample } from './state';

/** Milliseconds: how much the plots show at most, without a rush, and of the time before and after its sale. */
const [LONGEST, QUIET, BEFORE, AFTER] = [120_000, 30_000, 12_000, 3000];

export const plotted = signal<Sample[]>([]);

let kept: Sample[] = [];
/** The event of the kept samples. Another tab, or a restart, can turn the panel to another one. */
let keptOf = '';
/** When the rush's sale opened or will open, in Unix milliseconds. It is 0 on a page that was loaded after the rush. */
let opensAt = 0;
/** Since when the rush is over and all nodes are up. */
let calmSince: number | undefined;

export const latestSampleAt = () => kept.at(-1)?.at ?? 0;

/** Takes in the samples of a poll. The plots stand still after a rush, so that the visitor can study it. */
export function addSamples({ event_id, samples, rush, nodes }: PanelState): void {
  if (event_id !== keptOf) kept = [];
  keptOf = event_id;
  const all = [...kept, ...(samples ?? [])];
  const now = all.at(-1)?.at ?? 0;
  kept = all.filter(({ at }) => at > now - LONGEST);

  if (rush && isRunning(rush)) opensAt = now - 1000 * rush.seconds;
  const isCalm = rush && !isRunning(rush) && nodes.every(({ state }) => state === 'up');
  calmSince = isCalm ? (calmSince ?? now) : undefined;
  if (calmSince !== undefined && now > calmSince + AFTER) return;

  const from = rush ? Math.min(opensAt, now) - BEFORE : now - QUIET;
  plotted.value = kept.filter(({ at }) => at >= from);
}
