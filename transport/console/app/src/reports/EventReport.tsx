import { call, send } from '../api/client';
import type { EventTabProps } from '../shell/screens';
import { Attendance } from './Attendance';
import { EVENT_KEYS, queryOf } from './keys';
import { Sales } from './Sales';

export function EventReport({ event }: EventTabProps) {
  const path = { event_id: event.event_id };
  return (
    <div class="stack">
      <Sales
        subject={path}
        keys={EVENT_KEYS}
        fetchReport={(by, signal) => call('GET', '/v1/events/{event_id}/report', { path, query: queryOf(by), signal })}
        fetchFile={(by, query) => send('GET', '/v1/events/{event_id}/report', { path, query: { by, ...query } })}
      />
      <Attendance event={event} />
    </div>
  );
}
