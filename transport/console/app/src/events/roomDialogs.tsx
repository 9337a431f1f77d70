// Adds a waiting room to an event, and changes those of its settings that belong to the event.
import { Users } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { may } from '../session/caller';
import type { EventTabProps } from '../shell/screens';
import { warningText } from '../text/server';
import { t } from '../text/t';
import { Button, CheckField, Dialog, Form, Notice, NumberField, TextField, toast } from '../ui';
import { RUSH_ROOM, type RoomSettings } from './room';
import { AllowanceFields, AutoPaceField, RoomLimitFields } from './roomFields';

type DialogProps = EventTabProps & { onClose: () => void };

async function saveRoom({ event, onChange, onClose }: DialogProps, waiting_room: RoomSettings, attempt: Attempt, done: string) {
  const changed = await call('PATCH', '/v1/events/{event_id}', { ...attempt, path: { event_id: event.event_id }, body: { waiting_room } });
  const warnings = changed.warnings?.filter(({ where }) => where.startsWith('waiting_room')) ?? [];
  onClose();
  onChange(changed);
  toast([done, ...warnings.map(warningText)].join(' '));
}

export function AddRoomButton(tab: EventTabProps) {
  const [open, setOpen] = useState(false);
  if (tab.event.waiting_room || tab.event.status !== 'open' || !may('make')) return null;
  return (
    <div>
      <Button icon={Users} onClick={() => setOpen(true)}>{t('Add a waiting room')}</Button>
      {open && <AddRoomDialog {...tab} onClose={() => setOpen(false)} />}
    </div>
  );
}

function AddRoomDialog(props: DialogProps) {
  const { event, onClose } = props;
  const [room, setRoom] = useState<RoomSettings>({ ...RUSH_ROOM, scope: event.series ? 'series' : 'event' });
  const set = (change: RoomSettings) => setRoom({ ...room, ...change });
  const shared = room.scope === 'series';
  return (
    <Dialog title={t('Add a waiting room')} onClose={onClose}>
      <Form submit={t('Add now')} onSubmit={(attempt) => saveRoom(props, room, attempt, t('The waiting room is added.'))} onCancel={onClose}>
        <p>{t('New buyers queue from now on. Those who already hold seats can still pay. A waiting room cannot be removed, but nobody waits while it is below its limits.')}</p>
        {!event.guest_checkout && <Notice>{t('If your own shop reserves the seats, it must be able to send its buyers through the queue.')}</Notice>}
        {event.series && <CheckField label={t('One queue for all dates of the series')} value={shared} onChange={(on) => set({ scope: on ? 'series' : 'event', guarantee: undefined })} />}
        <RoomLimitFields {...{ room, set }} />
        <AutoPaceField {...{ room, set }} />
        <AllowanceFields {...{ room, set, shared }} eventLimit={event.limits?.per_holder} />
      </Form>
    </Dialog>
  );
}

export function ChangeRoomDialog(props: DialogProps) {
  const { event, onClose } = props;
  // It has only what was edited, so as not to undo what a colleague has changed meanwhile.
  const [edited, setEdited] = useState<RoomSettings>({});
  const set = (change: RoomSettings) => setEdited({ ...edited, ...change });
  const room = { ...event.waiting_room, ...edited };
  const minutes = room.session_seconds && Math.round(room.session_seconds / 0.6) / 100;
  async function submit(attempt: Attempt) {
    const return_urls = edited.return_urls?.map((line) => line.trim()).filter(Boolean);
    await saveRoom(props, { ...edited, return_urls }, attempt, t('Saved.'));
  }
  return (
    <Dialog title={t('Change the waiting room')} onClose={onClose}>
      <Form submit={t('Save')} onSubmit={submit} onCancel={onClose}>
        {room.scope === 'series' && <Notice>{t('This applies to all dates that share the queue.')}</Notice>}
        <AutoPaceField {...{ room, set }} />
        <NumberField
          label={t('Minutes inside')} name="waiting_room.session_seconds" hint={t('How long a visit may last. Those who have begun keep their time.')} required min={0.01} max={1440} step="any"
          value={minutes} onChange={(n) => set({ session_seconds: n && Math.round(n * 60) })}
        />
        <TextField
          label={t('Return addresses')} name="waiting_room.return_urls" rows={3} hint={t('The pages of your own shop to which people may be sent at their turn, one on each line.')}
          value={room.return_urls?.join('\n') ?? ''} onChange={(text) => set({ return_urls: text.split('\n') })}
        />
      </Form>
    </Dialog>
  );
}
