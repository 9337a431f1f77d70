// Where the new places of tickets come from: general sale, a channel, or a block.
import { useRef, useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { blockAgain, borrow, HOUSE_CHANNEL } from '../counter/holding';
import type { Block } from '../map/house';
import { t } from '../text/t';
import { CheckField, Loaded, Notice, SelectField } from '../ui';
import type { Place } from './places';

/** Returns the blocks and channels that some seats are in, each with only these seats. */
function blocksWith(all: Block[], seats: string[]): Block[] {
  return all.map((block) => ({ ...block, seat_ids: block.seat_ids.filter((id) => seats.includes(id)) })).filter((block) => block.seat_ids.length > 0);
}

/** Returns the channels that have free places in any of these areas. */
function channelsIn(all: Block[], areas: string[]): string[] {
  const free = all.filter((block) => block.areas?.some((area) => areas.includes(area.area_id) && area.taken < area.quantity));
  return [...new Set(free.flatMap((block) => block.channel ?? []))];
}

/**
 * Finds the channel that a request for these places must name. Send the request once `ready` is true. If the clerk agrees, blocked
 * seats are "borrowed": moved to HOUSE_CHANNEL, where staff can sell them. They are blocked again when the choice changes or the
 * dialog closes, unless `keep` was called.
 */
export function useSource(event_id: string, places: Place[]) {
  const [seats, areas] = [places.flatMap((place) => place.seat_id ?? []), places.flatMap((place) => place.area_id ?? [])];
  const choice = JSON.stringify([event_id, seats, areas]);
  const [agreedTo, agree] = useState('');
  const [picked, pick] = useState('');
  const kept = useRef(false);
  const last = useRef<Promise<unknown>>(Promise.resolve());
  /** Runs requests one at a time, since a list of blocks that is read while seats are borrowed would lack their original blocks. */
  function inTurn<T>(step: () => Promise<T>): Promise<T> {
    const result = last.current.then(step);
    last.current = result.catch(() => {});
    return result;
  }

  const list = useLoad(async (signal) => {
    return seats.length + areas.length > 0 ? (await inTurn(() => call('GET', '/v1/events/{event_id}/blocks', { path: { event_id }, signal }))).items : [];
  }, [choice]);
  const blocks = blocksWith(list.value ?? [], seats);
  const blocked = blocks.filter((block) => !block.channel);
  const [ofSeats, second] = new Set(blocks.map((block) => block.channel || HOUSE_CHANNEL));
  const offered = ofSeats ? [] : channelsIn(list.value ?? [], areas);
  const channel = ofSeats ?? offered.find((name) => name === picked);
  const agreed = agreedTo === choice && blocked.length > 0;

  const borrowed = useLoad(async (signal) => {
    if (!agreed) return false;
    signal.addEventListener('abort', () => kept.current || void inTurn(() => blockAgain(event_id, blocked)));
    await inTurn(() => borrow(event_id, blocked));
    return true;
  }, [agreed, choice]);

  const reasons = [...new Set(blocked.flatMap((block) => block.reason || []))].join('; ');
  const fields = second ? <Notice tone="bad">{t('One change can use either blocked seats, or seats of one channel. Change the other tickets separately.')}</Notice> : (
    <>
      {Boolean(list.error) && <Loaded load={list}>{() => null}</Loaded>}
      {ofSeats && ofSeats !== HOUSE_CHANNEL && <p class="muted">{t('This uses seats of the channel “{name}”.', { name: ofSeats })}</p>}
      {offered.length > 0 && <SelectField label={t('Take places from')} value={channel ?? ''} onChange={pick} options={[['', t('Automatic')], ...offered.map((name): [string, string] => [name, t('Channel: {name}', { name })])]} />}
      {blocked.length > 0 && <CheckField label={t('Use the blocked seats')} hint={reasons && t('Blocked: {reason}', { reason: reasons })} value={agreed} onChange={(on) => agree(on ? choice : '')} />}
      {Boolean(borrowed.error) && <Loaded load={borrowed}>{() => null}</Loaded>}
    </>
  );
  const ready = Boolean(list.value && !second && (blocked.length === 0 || borrowed.value));
  return { channel, ready, fields, keep: () => void (kept.current = true) };
}
