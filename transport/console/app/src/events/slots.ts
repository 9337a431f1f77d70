// An event's id is made of its slot: venue, date, time and space. A slot has one event. A postponed or cancelled event frees its
// slot but keeps its id, so the next event in that slot gets a suffix: _2, _3 and so on.
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { copyBody, type Plan } from './plan';

/** The warnings that would repeat the form, which asks for the keys of channels and warns of anonymous guests. */
const SHOWN_IN_FORM = /^(channels\..+\.key|guest_checkout)$/;

/**
 * Creates an event with the first free id. A retry gets the same id. With `many` (several dates at once), it does not reuse a slot
 * freed by an event of the same name, so that adding dates to a production does not recreate its cancelled ones.
 */
export async function createInSlot(plan: Plan, spec: Api['EventSpec'], idempotencyKey: string, many: boolean): Promise<Api['Event']> {
  const space = spec.space ? `~${spec.space}` : '';
  const start = [spec.venue_id, spec.event_date, spec.show_time].filter(Boolean).join(':');
  for (let n = 1; ; n++) {
    try {
      const body = { ...spec, id_suffix: n > 1 ? n : undefined };
      const event = !plan.source
        ? await call('POST', '/v1/events', { body, idempotencyKey })
        : await call('POST', '/v1/events/{event_id}/copy', { path: { event_id: plan.source.event_id }, body: copyBody(plan, body), idempotencyKey, timeout: 120_000 });
      return { ...event, warnings: event.warnings?.filter(({ where }) => !SHOWN_IN_FORM.test(where)) };
    } catch (error) {
      if (!(error instanceof UsherError) || error.code !== 'event_exists') throw error;
      const other = await call('GET', '/v1/events/{event_id}', { path: { event_id: n > 1 ? `${start}_${n}${space}` : start + space }, query: { consistency: 'leader' } })
        .catch((failure: unknown) => (failure instanceof UsherError && failure.code === 'unknown_event' ? undefined : Promise.reject(failure)));
      const freed = other && (other.status === 'cancelled' || other.event_date !== spec.event_date || other.show_time !== spec.show_time || other.space !== spec.space);
      if (!freed || (many && other.name === spec.name)) throw error;
    }
  }
}
