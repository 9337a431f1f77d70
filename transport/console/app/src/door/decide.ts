// Decides whether a scanned ticket admits. The server decides if it responds in time. Otherwise the phone does, from the ticket's
// signature and its downloaded list of valid tickets.
import { newKey } from '../../../../web/static/client/backoff.js';
import { call } from '../api/client';
import { eventName, eventStart, startInId } from '../text/format';
import { t } from '../text/t';
import { isPending, placeOf, type Guest, type Refusal, type Scan, type Verdict } from './model';
import { accepted, addScan, connected, postScan, refusalIn, scans, whoSends } from './queue';
import { readPass, readTicket, type Reading } from './signature';
import type { Station } from './station';

/** How long a guest waits for the server, milliseconds: if the phone would let them pass, and if it would turn them away. */
const WAIT = 1200;
const WAIT_TO_REFUSE = 4000;

export interface Gate {
  door: string;
  exit: boolean;
}

/** Returns the verdict without asking the server. */
function decideLocally(station: Station, reading: Reading, exit: boolean): Verdict {
  if (reading.why) return { refusal: reading };
  const { soldAfter, cancelled, lost } = station.kit.value;
  const listed = station.list.find(reading.guest.id);
  const guest = typeof listed === 'object' ? listed : reading.guest;
  const last = station.lastPassage(guest);
  const isInside = Boolean(last && !last.exit);
  const refused = (refusal: Refusal) => ({ guest, refusal });

  if (exit && (isInside || reading.verified)) return { guest, notInside: !isInside };
  if (cancelled) return refused({ why: 'cancelled' });
  if (listed === 'ended') return refused({ why: 'ended' });
  // Ticket ids sort by time. `lost` has the ranges that a restore lost, and ids after `soldAfter` are newer than the list.
  if (reading.verified && lost?.some(({ from, to }) => from < guest.id && guest.id < to)) return refused({ why: 'lost' });
  if (!listed && soldAfter && guest.id < soldAfter) return refused({ why: 'unlisted' });
  if (!listed && !reading.verified) return refused({ why: 'unchecked' });
  if (exit) return { guest, notInside: true };
  return isInside ? refused({ why: 'duplicate', other: last! }) : { guest, reentry: Boolean(last && guest.came) || hasEntered(guest) };
}

const hasEntered = ({ id }: Guest) => scans.value.some((scan) => scan.ticketId === id && !scan.exit && !scan.undo);

/** Is decideLocally for a season pass. If the list has no ticket for it, the guest has no id. */
function decidePass(station: Station, hash: string | undefined, exit: boolean): Verdict {
  const listed = hash ? station.list.findPass(hash) : undefined;
  const guest = { id: listed?.ticket_id ?? '', place: {} };
  if (guest.id) return decideLocally(station, { guest, verified: false }, exit);
  return { guest, refusal: station.kit.value.cancelled ? { why: 'cancelled' } : { why: 'pass', reason: listed?.reason } };
}

/** Decides a scanned text, or the id of a ticket or a season pass. Call it for one at a time. */
export async function decide(station: Station, scanned: string, { door, exit }: Gate): Promise<Verdict> {
  const pass = await readPass(scanned);
  const text = pass?.id ?? scanned; // the server must judge what the phone has judged, and that is not the pass's signature
  const local = pass ? decidePass(station, pass.hash, exit) : decideLocally(station, await readTicket(text, station.eventId, station.kit.value.keys), exit);
  const { guest } = local;
  if (!guest) return withEvent(local); // the server would say the same
  const at = Math.max(station.now(), (station.lastPassage(guest)?.at ?? 0) + 1); // whatever the clock says, it follows the last one
  const scan: Scan = { key: newKey(), eventId: station.eventId, ticketId: guest.id, place: guest.place, text, door, exit, at, first: !exit && !local.reentry };

  if (connected.value && !scans.value.some((other) => other.ticketId === guest.id && isPending(other))) {
    scan.triedAs = whoSends();
    const verdict = await askServer(scan, guest, local.refusal ? WAIT_TO_REFUSE : WAIT);
    if (verdict) return withEvent(verdict);
    connected.value = false;
    station.refreshSoon();
  }
  if (local.refusal) {
    // The guest is refused, but the request without a response may have checked the ticket in. Queue an undo.
    if (scan.triedAs !== undefined) await addScan({ ...scan, stray: true, undo: 'wanted' }).catch(() => {});
    return { ...local, offline: true };
  }
  // A pass also admits to other nights, so the phone keeps only its ticket.
  if (pass) scan.text = guest.id;
  return addScan(scan).then(
    () => ({ ...local, scan, offline: true }),
    () => ({ guest, refusal: { why: 'error', detail: t('The phone is offline and cannot store the scan. Free some space, or leave private browsing.') } }),
  );
}

/** Names the event of a ticket that is for another one. Its id has a date too, but not the new one of a postponed event. */
async function withEvent(verdict: Verdict): Promise<Verdict> {
  const { refusal } = verdict;
  if (refusal?.why !== 'foreign' || !refusal.eventId || !startInId(refusal.eventId) || !connected.value) return verdict;
  const event = await call('GET', '/v1/events/{event_id}', { path: { event_id: refusal.eventId }, attempts: 1, timeout: WAIT_TO_REFUSE }).catch(() => undefined);
  return { ...verdict, refusal: { ...refusal, event: event && `${eventName(event)}, ${eventStart(event)}` } };
}

/** Returns undefined if the server has not decided in time. */
async function askServer(unsent: Scan, guest: Guest, timeout: number): Promise<Verdict | undefined> {
  try {
    const checkin = await postScan(unsent, false, timeout);
    const scan = { ...unsent, ...accepted(checkin), ticketId: unsent.ticketId || checkin.ticket_id, first: !checkin.exit && !checkin.reentry };
    await addScan(scan);
    return { scan, guest: { ...guest, place: placeOf(checkin), name: checkin.name ?? guest.name }, reentry: checkin.reentry, notInside: checkin.not_inside };
  } catch (error) {
    const refusal = refusalIn(error);
    return refusal && { guest, refusal };
  }
}
