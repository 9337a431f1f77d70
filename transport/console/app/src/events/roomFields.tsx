// The fields that the forms for new, added and changed waiting rooms share.
import { t } from '../text/t';
import { CheckField, NumberField } from '../ui';
import type { RoomSettings } from './room';

interface Props {
  room: RoomSettings;
  set: (change: RoomSettings) => void;
}

export function RoomLimitFields({ room, set }: Props) {
  const range = { required: true, min: 1, max: 10_000_000 };
  return (
    <div class="fields">
      <NumberField label={t('Most people inside')} name="waiting_room.max_active" {...range} value={room.max_active} onChange={(max_active) => set({ max_active })} />
      <NumberField label={t('Admissions per minute')} name="waiting_room.new_per_minute" {...range} value={room.new_per_minute} onChange={(new_per_minute) => set({ new_per_minute })} />
    </div>
  );
}

export function AutoPaceField({ room, set }: Props) {
  return (
    <CheckField
      label={t('Set the pace automatically')} hint={t('Fewer are admitted while this server, payments or your shop are slow.')}
      value={room.pace === 'auto'} onChange={(on) => set({ pace: on ? 'auto' : 'fixed' })}
    />
  );
}

/** `shared` says that several dates have the queue. `eventLimit` is the event's own limit per buyer, which is enough for a guarantee. */
export function AllowanceFields({ room, set, shared, eventLimit }: Props & { shared?: boolean; eventLimit?: number }) {
  return (
    <>
      <NumberField
        label={t('Tickets per buyer in this queue')} name="waiting_room.per_holder" min={1} required={room.guarantee && !eventLimit}
        hint={shared ? t('For all dates together. It cannot be changed later.') : t('It cannot be changed later.')}
        value={room.per_holder} onChange={(per_holder) => set({ per_holder })}
      />
      {!shared && (
        <CheckField
          label={t('A turn guarantees tickets')} hint={t('Buyers are admitted only while there are places for everybody inside. It needs a limit per buyer, and cannot be changed later.')}
          value={Boolean(room.guarantee)} onChange={(on) => set({ guarantee: on || undefined })}
        />
      )}
    </>
  );
}
