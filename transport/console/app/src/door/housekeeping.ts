// Background work of a phone that has been used at a door: it retries unsent scans, and deletes ticket lists, which contain names.
import { effect } from '@preact/signals';
import { caller } from '../session/caller';
import { prompt } from '../session/state';
import { isPending } from './model';
import { forgetScans, loadScans, mayScanFor, scans, sendScans } from './queue';
import { readKits, removeList } from './storage';

const HOUR = 3_600_000;
const RESEND = 15_000;

/** Events have no end, so one is over this long after its start and after the last use of its list, whichever is later. */
const OVER_AFTER = 12 * HOUR;

/** Removes the lists of events that are over or not the caller's, all lists if nobody is signed in, and old scans that were sent. */
async function removeUnneeded() {
  const [kits] = await Promise.all([readKits(), loadScans()]);
  const kept = new Set<string>();
  for (const { event, countedAt = 0 } of kits) {
    const lastScan = scans.value.findLast(({ eventId }) => eventId === event.event_id)?.at ?? 0;
    const isOver = Date.now() > Math.max(Date.parse(event.starts_at!), countedAt, lastScan) + OVER_AFTER;
    // `prompt` is set while the console asks the user to sign in.
    if (isOver || prompt.value || (caller.value && !mayScanFor(event.event_id))) await removeList(event.event_id);
    else kept.add(event.event_id);
  }
  await forgetScans((scan) => !isPending(scan) && !kept.has(scan.eventId) && Date.now() > (scan.sentAt ?? scan.at) + OVER_AFTER);
}

let started = false;

export function startHousekeeping(): void {
  if (started) return;
  started = true;
  const tidy = () => removeUnneeded().catch(() => {}); // a browser without storage has nothing to remove
  setInterval(tidy, HOUR / 4);
  setInterval(sendScans, RESEND);
  addEventListener('online', sendScans);
  void tidy();
  effect(() => void (prompt.value && tidy()));
  effect(() => void (caller.value && tidy().then(sendScans)));
}
