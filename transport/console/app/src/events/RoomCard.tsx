import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { may } from '../session/caller';
import { eventPath } from '../shell/paths';
import type { EventTabProps } from '../shell/screens';
import { formatDuration, formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, Facts, LinkButton, Loaded } from '../ui';
import { AddRoomButton, ChangeRoomDialog } from './roomDialogs';

export function RoomCard(tab: EventTabProps) {
  return (
    <Card title={t('Waiting room')}>
      {tab.event.waiting_room ? <Room {...tab} /> : <p class="muted">{t('This event has none.')}</p>}
      <AddRoomButton {...tab} />
    </Card>
  );
}

/** The room has the current limits. The event keeps those that the room began with. */
function Room(tab: EventTabProps) {
  const { event_id, settings_version, waiting_room, status } = tab.event;
  const { lobby, per_holder, guarantee, return_urls } = waiting_room!;
  const load = useLoad((signal) => call('GET', '/v1/events/{event_id}/room', { path: { event_id }, signal }), [event_id, settings_version]);
  const [changing, setChanging] = useState(false);
  return (
    <>
      <Loaded load={load}>
        {(room) => (
          <Facts
            items={[
              [t('Most people inside'), formatNumber(room.max_active)],
              [t('Admissions per minute'), formatNumber(room.new_per_minute)],
              [t('Pace'), room.pace_mode === 'auto' ? t('Automatic') : t('Fixed')],
              [t('Turn is kept for'), formatDuration(room.first_use_seconds)],
              [t('Time inside'), formatDuration(room.session_seconds)],
              [t('Early arrivals'), lobby === false ? t('Queue in order') : t('Draw lots')],
              [t('Limit'), per_holder && plural('{n} ticket per buyer in this queue', '{n} tickets per buyer in this queue', per_holder)],
              [t('Guarantee'), guarantee && t('A turn guarantees tickets')],
              [t('Return addresses'), return_urls?.join(', ')],
            ]}
          />
        )}
      </Loaded>
      <div class="row">
        <LinkButton href={eventPath(event_id, 'onsale')}>{may('run') ? t('Change the pace') : t('Watch the on-sale')}</LinkButton>
        {may('make') && status !== 'cancelled' && <Button onClick={() => setChanging(true)}>{t('Change the waiting room…')}</Button>}
      </div>
      {changing && <ChangeRoomDialog {...tab} onClose={() => setChanging(false)} />}
    </>
  );
}
