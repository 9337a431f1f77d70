// The calls that price, hold and release a basket.
// To sell blocked seats, the counter "borrows" them: it moves them to HOUSE_CHANNEL, and blocks them again if they are not sold.
import { newKey } from '../../../../web/static/client/backoff.js';
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { runningPresales } from '../events/channels';
import type { Block, House } from '../map/house';
import type { Product } from '../series/season';
import { t } from '../text/t';
import { placesOf, type Basket, type FindBest } from './basket';
import { waivedFees } from './offer';

/** Blocked seats are moved to this channel to be sold. Unblocking them would put them on general sale for a moment. */
export const HOUSE_CHANNEL = 'counter.house-seats';

/** The most attempts to search for seats and claim them, if other buyers take the seats in between. */
const SEARCHES = 3;

export const hasCode = (error: unknown, ...codes: string[]): error is UsherError => error instanceof UsherError && codes.includes(error.code);

/** Returns the blocks and channels that the named seats are in, each with only these seats. */
export function blocksOf(house: House, basket: Basket): Block[] {
  const blocks = new Map<Block, string[]>();
  for (const { seat_id } of basket.seats) {
    const seat = house.chart.indexOf(seat_id);
    const block = ['blocked', 'channel'].includes(house.kindOf(seat)) && house.blockOf(seat);
    if (block) blocks.set(block, [...(blocks.get(block) ?? []), seat_id]);
  }
  return [...blocks].map(([block, seat_ids]) => ({ ...block, seat_ids }));
}

function channelOf(blocks: Block[]): string | undefined {
  const channels = new Set(blocks.map((block) => block.channel || HOUSE_CHANNEL));
  if (channels.size > 1) throw new Error(t('One sale can have either blocked seats, or seats of one channel. Sell the others separately.'));
  return [...channels][0];
}

/** Returns the channel that the clerk has chosen. */
const chosenChannel = (event: Product, basket: Basket) => event.package?.channel ?? runningPresales(event).find((channel) => channel === basket.presale);

function searcher(event: Product, basket: Basket, signal?: AbortSignal): FindBest {
  const { event_id, limits } = event;
  return async (best) => {
    const quantity = Math.max(best.quantity, limits?.min_per_claim ?? 1); // the minimum is meant for the whole basket
    return (await call('POST', '/v1/counter/quotes', { query: { channel: chosenChannel(event, basket) }, body: { event_id, package: event.package?.name, best: { ...best, quantity } }, signal })).seat_ids;
  };
}

export async function quote(event: Product, basket: Basket, blocks: Block[], signal: AbortSignal): Promise<Api['Quote']> {
  const query = { channel: channelOf(blocks) ?? chosenChannel(event, basket) };
  return call('POST', '/v1/counter/quotes', { query, body: { event_id: event.event_id, package: event.package?.name, waive_fees: waivedFees(event, basket), ...await placesOf(basket, searcher(event, basket, signal)) }, signal });
}

/** What one attempt to hold a basket may have taken. */
export interface Taken {
  event_id: string;
  /** Each customer is a holder of their own, so that limits per holder apply to them and not to the counter. */
  holder_id: string;
  /** The blocks that seats were taken from. */
  borrowed: Block[];
  hold_id?: string;
}

export const newAttempt = ({ event_id }: Api['Event'], blocks: Block[]): Taken => ({ event_id, holder_id: `counter-${newKey()}`, borrowed: blocks.filter((block) => !block.channel) });

/** Moves blocked seats to the channel in which staff can sell them. */
export async function borrow(event_id: string, borrowed: Block[]): Promise<void> {
  for (const { seat_ids, reason } of borrowed) {
    await call('POST', '/v1/events/{event_id}/seats', { path: { event_id }, body: { action: 'allot', seat_ids, reason, channel: HOUSE_CHANNEL, channel_key: newKey() } });
  }
}

/** Holds a basket. If it fails, call `giveBack`. */
export async function hold(event: Product, basket: Basket, blocks: Block[], { event_id, holder_id, borrowed }: Taken): Promise<Api['Hold']> {
  const query = { channel: channelOf(blocks) ?? chosenChannel(event, basket) };
  await borrow(event_id, borrowed);
  const named = new Set(basket.seats.map(({ seat_id }) => seat_id));
  for (let search = 1; ; search++) {
    const places = await placesOf(basket, searcher(event, basket));
    try {
      return await call('POST', '/v1/counter/reservations', { query, body: { event_id, package: event.package?.name, holder_id, mode: 'direct', waive_fees: waivedFees(event, basket), ...places }, idempotencyKey: newKey() });
    } catch (error) {
      const lost = hasCode(error, 'seats_unavailable') ? (error.conflicts ?? []) : [];
      if (search === SEARCHES || lost.length === 0 || lost.some(({ seat_id }) => named.has(seat_id))) throw error;
    }
  }
}

/** Releases what an attempt holds, also if its response was lost, and blocks borrowed seats again. It fails if they are sold. */
export async function giveBack({ event_id, holder_id, hold_id, borrowed }: Taken): Promise<void> {
  const holds = hold_id ? [{ hold_id }] : (await call('GET', '/v1/reservations', { query: { event_id, holder_id, consistency: 'linearizable' } })).items;
  for (const { hold_id } of holds) await call('DELETE', '/v1/reservations/{hold_id}', { path: { hold_id } });
  await blockAgain(event_id, borrowed);
}

/** Undoes `borrow` for the blocks whose seats are still free. */
export async function blockAgain(event_id: string, borrowed: Block[]): Promise<void> {
  for (const { seat_ids, reason, until } of borrowed) {
    const path = { event_id };
    await call('POST', '/v1/events/{event_id}/seats', { path, body: { action: 'block', seat_ids, reason, until } }).catch((error: unknown) => {
      if (!hasCode(error, 'bad_request') || error.field !== 'until') throw error;
      return call('POST', '/v1/events/{event_id}/seats', { path, body: { action: 'unblock', seat_ids } }); // the block is over, by the server's clock
    }).catch((error: unknown) => {
      if (!hasCode(error, 'seats_unavailable')) throw error; // another counter has them by now
    });
  }
}
