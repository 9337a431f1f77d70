// This phone's scans, of all events. Each is stored before staff see its result, and is sent until the server has responded.
import { signal } from '@preact/signals';
import { BASE } from '../api/base';
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { caller, may } from '../session/caller';
import { explain } from '../ui';
import { isPending, placeOf, type Refusal, type Scan } from './model';
import { readScans, removeScan, writeScan } from './storage';

/** Oldest first. */
export const scans = signal<Scan[]>([]);

/** Whether the last request got a response. While it is false, nobody waits for the server. */
export const connected = signal(true);

let loading: Promise<void> | undefined;
let otherTabs: BroadcastChannel | undefined;

export function loadScans(): Promise<void> {
  return (loading ??= readScans().catch(() => []).then((stored) => {
    scans.value = stored.sort((a, b) => a.at - b.at);
    otherTabs = new BroadcastChannel(`usher-door${BASE}`);
    otherTabs.onmessage = ({ data }: MessageEvent<Scan>) => show(data);
  }));
}

function show(scan: Scan) {
  scans.value = [...scans.value.filter(({ key }) => key !== scan.key), scan].sort((a, b) => a.at - b.at);
}

/** Stores a new scan. If that fails, the scan does not exist. */
export async function addScan(scan: Scan): Promise<void> {
  await writeScan(scan).catch((error: unknown) => {
    if (isPending(scan)) throw error;
  });
  show(scan);
  otherTabs?.postMessage(scan);
}

/** Changes a scan. If the change cannot be stored, a reload only repeats a request. */
export function changeScan(key: string, change: Partial<Scan>): Promise<void> {
  const scan = { ...scans.value.find((one) => one.key === key)!, ...change };
  show(scan);
  otherTabs?.postMessage(scan);
  return writeScan(scan).catch(() => {});
}

export async function forgetScans(which: (scan: Scan) => boolean): Promise<void> {
  const going = scans.value.filter(which);
  scans.value = scans.value.filter((scan) => !which(scan));
  await Promise.all(going.map(({ key }) => removeScan(key)));
}

export async function undoScan(key: string): Promise<void> {
  const scan = scans.value.find((one) => one.key === key);
  if (!scan || scan.undo) return;
  await changeScan(key, scan.triedAs === undefined ? { undo: 'done', text: undefined } : { undo: 'wanted' });
  void sendScans();
}

/** Reports whether the caller may scan for an event. The server would reject another venue's scans permanently, so they must wait. */
export function mayScanFor(eventId: string): boolean {
  const { venues = [], events = [] } = caller.value ?? {};
  return may('check-in') && (venues.length + events.length === 0 || venues.includes(eventId.split(':')[0]) || events.includes(eventId));
}

/** Idempotency keys are the caller's own, so a retry by somebody else is a new request. */
export const whoSends = () => caller.value?.session_id ?? '';

/** Returns the server's decision that an error stands for, or undefined if the request must be sent again. */
export function refusalIn(error: unknown): Refusal | undefined {
  if (!(error instanceof UsherError) || error.retryable || ![400, 404, 409, 422].includes(error.status)) return undefined;
  const { checked_in_at = '', door = '', lost, reason } = problemOf(error);
  if (lost) return { why: 'lost' };
  if (error.code === 'ticket_ended' && reason) return { why: 'pass', reason: reason as Api['DoorPass']['reason'] };
  if (error.code === 'already_checked_in') return { why: 'duplicate', other: { at: Date.parse(checked_in_at), door, exit: false } };
  if (error.code === 'ticket_foreign') return { why: 'foreign', eventId: error.event_id };
  const why = ({ ticket_ended: 'ended', ticket_invalid: 'invalid', event_cancelled: 'cancelled' } as const)[error.code as string];
  if (why) return { why };
  return error.code === 'bad_request' || error.code === 'idempotency_mismatch' ? { why: 'error', detail: explain(error) } : undefined; // any other error is taken to come from a proxy
}

const problemOf = (error: UsherError) => error as unknown as Partial<Api['Problem']>; // the error has all fields of the response

/** Sends a scan, without retries. With `late`, the request includes the time at which the ticket was scanned. */
export function postScan(scan: Scan, late: boolean, timeout: number): Promise<Api['Checkin']> {
  const body = { ticket: scan.text!, door: scan.door, event_id: scan.eventId, ...(scan.exit && { exit: true }), ...(late && { scanned_at: new Date(scan.at).toISOString() }) };
  return call('POST', '/v1/checkins', { body, idempotencyKey: scan.key, attempts: 1, timeout });
}

/** Returns what a scan becomes once the server has accepted it. */
export const accepted = (checkin: Api['Checkin']): Partial<Scan> => ({ text: undefined, sentAt: Date.now(), checkinId: checkin.checkin_id, at: Date.parse(checkin.checked_in_at), place: placeOf(checkin) });

const TIMEOUT = 8000;
let sending: Promise<void> | undefined;

/** Sends what is pending, oldest first, until a request gets no decision. It never rejects. */
export function sendScans(): Promise<void> {
  return (sending ??= sendAll().finally(() => (sending = undefined)));
}

async function sendAll() {
  await loadScans();
  try {
    const next = () => {
      const pending = scans.value.filter((scan) => isPending(scan) && mayScanFor(scan.eventId));
      return pending.find((scan) => scan.sentAt) ?? pending[0]; // an undo first: its check-in would conflict with a later scan
    };
    for (let scan = next(); scan; scan = next()) await (scan.sentAt ? sendUndo(scan) : sendScan(scan));
  } catch {
    connected.value = false;
  }
}

/** How long after a scan its first request can have reached the server, milliseconds. */
const FIRST_REQUEST = 10_000;

async function sendScan(scan: Scan) {
  if (scan.triedAs === undefined) await changeScan(scan.key, { triedAs: whoSends() });
  try {
    // A scan that is to be undone is sent only to learn its id. With its time, the server would keep it even as a duplicate.
    await changeScan(scan.key, accepted(await postScan(scan, !scan.undo, TIMEOUT)));
  } catch (error) {
    const conflict = refusalIn(error);
    if (!conflict) throw error;
    // After a change of session, the idempotency key no longer matches. A duplicate at the same door and time is then this scan's
    // own first attempt, and not a conflict.
    const isOwn = conflict.why === 'duplicate' && (scan.triedAs ?? whoSends()) !== whoSends() && conflict.other.door === scan.door && Math.abs(conflict.other.at - scan.at) < FIRST_REQUEST;
    await changeScan(scan.key, { text: undefined, sentAt: Date.now(), ...(isOwn ? { checkinId: problemOf(error as UsherError).checkin_id } : { conflict }) });
  }
}

async function sendUndo({ key, checkinId }: Scan) {
  if (checkinId) {
    await call('DELETE', '/v1/checkins/{checkin_id}', { path: { checkin_id: checkinId }, attempts: 1, timeout: TIMEOUT }).catch((error: unknown) => {
      if (!(error instanceof UsherError && error.code === 'unknown_checkin')) throw error;
    });
  }
  await changeScan(key, { undo: 'done', sentAt: Date.now() });
}
