// Lists the caller's events.
import { call } from '../api/client';
import type { Query } from '../api/types';
import { localTimeOf } from '../text/format';
import { addDays } from './dates';

export type Period = 'upcoming' | 'past' | 'all';

/** A show that runs past midnight is still today's for so many milliseconds. */
const NIGHT = 6 * 3_600_000;

/** Reads a page of the caller's own events, beginning with those nearest to today. */
export function listEvents(period: Period, query: Query<'GET', '/v1/events'>, signal: AbortSignal) {
  const today = localTimeOf(Date.now() - NIGHT).slice(0, 10);
  const dates = { upcoming: { from: today }, past: { to: addDays(today, -1), descending: true }, all: {} }[period];
  return call('GET', '/v1/events', { query: { own: true, ...dates, ...query }, signal });
}
