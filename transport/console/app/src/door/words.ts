// How places and results are put into words.
import type { Api } from '../api/types';
import { eventStart, formatTime, startInId } from '../text/format';
import { t } from '../text/t';
import { dayOf } from './day';
import type { Passage, Place, Refusal, Verdict } from './model';
import type { Kit } from './storage';

const nameIn = (names: Record<string, string> | undefined, key: string) => (names && Object.hasOwn(names, key) ? names[key] : key);

/** Returns "Stalls, row A, seat 3". A ticket that is newer than the list has only its seat's id. */
export function placeText({ seat, area, section, row, number }: Place, kit: Kit): string {
  if (area) return nameIn(kit.areaNames, area);
  if (!seat) return '';
  return [section && nameIn(kit.sectionNames, section), row && t('row {name}', { name: row }), t('seat {number}', { number: number || seat })].filter(Boolean).join(', ');
}

export const typeText = ({ type }: Place, kit: Kit) => type && (kit.event.ticket_type_info?.[type]?.display_name ?? type);

export function passageText({ at, door, exit }: Passage, kit: Kit): string {
  const values = { time: formatTime(at, kit.event.timezone), door };
  if (exit) return door ? t('Left at {time}, {door}', values) : t('Left at {time}', values);
  return door ? t('Came in at {time}, {door}', values) : t('Came in at {time}', values);
}

/** Warns of a door that is set to another day's event; '' for today's. */
export function dayWarning({ event, skew = 0 }: Kit): string {
  return dayOf(event, Date.now() + skew) === 'today' ? '' : t('This door is set to {when}, which is not today.', { when: eventStart(event) });
}

function foreignText({ event, eventId = '' }: { event?: string; eventId?: string }): string {
  if (event) return t('The ticket is for {event}.', { event });
  const when = startInId(eventId);
  return when ? t('The ticket is for another event, first scheduled for {when}.', { when }) : t('The ticket is for another event or date.');
}

export interface Words {
  signal: 'go' | 'wait' | 'stop';
  /** What is read at arm's length. */
  word: string;
  detail?: string;
}

function passWords(reason: Api['DoorPass']['reason']): Words {
  if (!reason) return { signal: 'wait', word: t('Cannot check'), detail: t('This phone cannot find the pass in its list. Find the guest by name.') };
  if (reason === 'replaced') return { signal: 'stop', word: t('Not valid'), detail: t('A newer pass has replaced this one.') };
  const details = {
    listed: t('The pass’s ticket for this event is listed for resale.'),
    resold: t('The pass’s ticket for this event was resold.'),
    exchanged: t('The pass’s ticket for this event was exchanged for another date.'),
    cancelled: t('The pass’s ticket for this event was cancelled.'),
    reissued: t('The pass’s ticket for this event was reissued with a code of its own.'),
  };
  return { signal: 'stop', word: t('Not valid today'), detail: details[reason] };
}

export function refusalWords(refusal: Refusal, kit: Kit): Words {
  switch (refusal.why) {
    case 'duplicate':
      return { signal: 'wait', word: t('Already in'), detail: passageText(refusal.other, kit) };
    case 'unchecked':
      return { signal: 'wait', word: t('Cannot check'), detail: t('The ticket is not in this phone’s list, and only the server can verify it.') };
    case 'ended':
      return { signal: 'stop', word: t('Not valid'), detail: t('The ticket was cancelled, returned or replaced by a newer one.') };
    case 'unlisted':
      return { signal: 'stop', word: t('Not valid'), detail: t('The ticket is not in the list. If it was changed after {time}, find the guest by name.', { time: formatTime(kit.listedAt ?? 0, kit.event.timezone) }) };
    case 'pass':
      return passWords(refusal.reason);
    case 'lost':
      return { signal: 'stop', word: t('Sale lost'), detail: t('The ticket is genuine, but it was lost when a backup was restored. Send the guest to the box office.') };
    case 'foreign':
      return { signal: 'stop', word: t('Wrong event'), detail: foreignText(refusal) };
    case 'cancelled':
      return { signal: 'stop', word: t('Event cancelled'), detail: t('No ticket admits to it.') };
    case 'invalid':
      return { signal: 'stop', word: t('Not a ticket'), detail: t('This code was not issued here, or it was misread.') };
    case 'error':
      return { signal: 'stop', word: t('Scan failed'), detail: refusal.detail };
  }
}

export function verdictWords({ refusal, scan, reentry, notInside }: Verdict, kit: Kit): Words {
  if (refusal) return refusalWords(refusal, kit);
  if (!scan?.exit) return { signal: 'go', word: reentry ? t('Welcome back') : t('Welcome') };
  return { signal: notInside ? 'wait' : 'go', word: t('Checked out'), detail: notInside ? t('The ticket was not checked in.') : t('The ticket admits once more.') };
}
