// The events of a series. Staff read "date" for each; the code says "night", since a date is also a day.
import { call } from '../api/client';
import { useLoad, type Load } from '../api/load';
import type { Api, Result } from '../api/types';
import { eventStart } from '../text/format';

export type Night = Result<'GET', '/v1/events/{event_id}/series'>['items'][number];
export type Dated = Pick<Night, 'event_id' | 'event_date' | 'show_time' | 'space' | 'name'>;

/** Loads the nights of an event's series from a date, or else those that are still to come; none if it has no series. */
export function useNights({ event_id, series }: Pick<Api['Event'], 'event_id' | 'series'>, from?: string): Load<Night[]> {
  return useLoad(async (signal) => {
    const nights: Night[] = [];
    for (let after: string | undefined = series && ''; after !== undefined;) {
      const page = await call('GET', '/v1/events/{event_id}/series', { path: { event_id }, query: { unpublished: true, limit: 1000, from, after }, signal });
      nights.push(...page.items);
      after = page.next;
    }
    return nights;
  }, [event_id, series, from]);
}

export const nightStart = ({ event_date, show_time, space }: Dated) => eventStart({ event_date, show_time, space, starts_at: `${event_date}T${show_time}Z`, timezone: 'UTC' });

/** Adds the name where it tells nights apart, as with a club's matches. */
export const nightLabel = (night: Dated, all: Dated[]) => (night.name && all.some(({ name }) => name && name !== night.name) ? `${nightStart(night)} · ${night.name}` : nightStart(night));
