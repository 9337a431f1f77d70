// A venue has one event at a time. A postponed or cancelled event frees its time, but keeps the id that names it.
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';

/**
 * Creates an event with the first id that is free, and a retry arrives at the same id. As one of `many` dates, it does not replace an
 * event of the same name, so that extending a run does not bring back its cancelled nights.
 */
export async function createInSlot(spec: Api['EventSpec'], idempotencyKey: string, many: boolean): Promise<Api['Event']> {
  const slot = [spec.venue_id, spec.event_date, spec.show_time].filter(Boolean).join(':');
  for (let n = 1; ; n++) {
    try {
      return await call('POST', '/v1/events', { body: { ...spec, id_suffix: n > 1 ? n : undefined }, idempotencyKey });
    } catch (error) {
      if (!(error instanceof UsherError) || error.code !== 'event_exists') throw error;
      const other = await call('GET', '/v1/events/{event_id}', { path: { event_id: n > 1 ? `${slot}_${n}` : slot }, query: { consistency: 'leader' } })
        .catch((failure: unknown) => (failure instanceof UsherError && failure.code === 'unknown_event' ? undefined : Promise.reject(failure)));
      const freed = other && (other.status === 'cancelled' || other.event_date !== spec.event_date || other.show_time !== spec.show_time);
      if (!freed || (many && other.name === spec.name)) throw error;
    }
  }
}
