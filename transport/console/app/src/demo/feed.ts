// Keeps the demo's state current, and sends the controls.
import { batch, signal } from '@preact/signals';
import { addSamples, latestSampleAt } from './history';
import type { PanelState } from './state';

const POLL_EVERY_MS = 500;
const POLL_TIMEOUT_MS = 10_000;

/** Undefined until the demo has started. */
export const state = signal<PanelState>();
/** Whether the last poll has failed. */
export const unreachable = signal(false);

/** Counts the controls that have been answered. A poll that began before one of them may report an older state. */
let controls = 0;

/** Polls for as long as the page lives, but not while the tab is hidden. */
export async function follow(): Promise<void> {
  for (;;) {
    if (!document.hidden) await poll();
    await new Promise((resolve) => setTimeout(resolve, POLL_EVERY_MS));
  }
}

async function poll() {
  const before = controls;
  const next: PanelState | undefined = await fetch(`/demo/state?since=${latestSampleAt()}`, { signal: AbortSignal.timeout(POLL_TIMEOUT_MS) })
    .then((response) => (response.ok ? response.json() : undefined))
    .catch(() => undefined);
  batch(() => {
    unreachable.value = !next;
    if (!next || controls !== before) return;
    addSamples(next);
    state.value = next;
  });
}

/** Sends a control, such as `rush`, and returns the state after it. Its errors have a sentence for the visitor. */
export async function send(path: string): Promise<PanelState> {
  const response = await fetch(`/demo/${path}`, { method: 'POST' }).catch(() => undefined);
  const body = await response?.json().catch(() => undefined);
  if (!response?.ok || !body) throw new Error(body?.message ?? 'The demo does not respond. Is it still running?');
  controls++;
  return body;
}
