import type { Api } from '../api/types';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Button } from '../ui';

interface Props {
  /** The general line. */
  room: Api['Room'];
  timeZone: string;
  /** A channel, or '' for the general line. */
  chosen: string;
  onChoose: (channel: string) => void;
}

/** The lines of a waiting room with their counts. The rest of the screen is about the chosen one. */
export function Lines({ room, timeZone, chosen, onChoose }: Props) {
  if (!room.lines?.length) return null;
  const general = { channel: '', opens_at: room.opens_at, waiting: room.in_lobby + room.waiting, inside: room.admitted + room.in_shop };
  return (
    <div class="row onsale-lines" role="group" aria-label={t('Lines')}>
      {[general, ...room.lines].map(({ channel, opens_at = '', waiting, inside }) => (
        <Button key={channel} aria-pressed={channel === chosen} onClick={() => onChoose(channel)}>
          {channel || t('General sale')}{' '}
          <small>
            {Date.parse(opens_at) > Date.parse(room.server_time)
              ? t('{waiting} waiting, opens {time}', { waiting, time: formatDateTime(opens_at, timeZone) })
              : t('{waiting} waiting, {inside} inside', { waiting, inside })}
          </small>
        </Button>
      ))}
    </div>
  );
}
