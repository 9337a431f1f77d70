// The On-sale tab's controls of the waiting room: change its admission rate, pause it, and send a message to those who wait.
import { Gauge, Megaphone, Pause, Play } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { may } from '../session/caller';
import { plural, t } from '../text/t';
import { ActionButton, Button, Dialog, Form, InputError, Notice, NumberField, TextField, toast } from '../ui';
import { isOver, type Stage } from './stage';

interface Props {
  eventId: string;
  room: Api['Room'];
  onChange: (room: Api['Room']) => void;
}

type Change = Partial<Api['RoomChange']>;

/** The limits of the API. Those of texts are in bytes. */
const MAX = { people: 10_000_000, reason: 200, message: 500 };

const MESSAGE_BUTTON = 'onsale-message';

async function changeRoom({ eventId, room, onChange }: Props, change: Change, attempt: Attempt, done: string) {
  onChange(await call('PATCH', '/v1/events/{event_id}/room', { path: { event_id: eventId }, query: { line: room.line_id }, body: change as Api['RoomChange'], ...attempt }));
  toast(done);
}

/** Returns a text as one line, which is all that buyers can be sent. */
const oneLine = (text: string) => text.replace(/\s+/g, ' ').trim();

export function Controls({ stage, ...props }: Props & { stage: Stage }) {
  const [Open, setOpen] = useState<typeof PaceDialog>();
  if (!may('run')) return null;
  const { room } = props;
  const admits = !isOver(stage) || room.events.length > 1;
  const open = room.state === 'open';
  const resume = (attempt: Attempt) => changeRoom(props, { state: 'open' }, attempt, t('The waiting room is open again.'));
  return (
    <div class="row">
      {admits && <Button icon={Gauge} onClick={() => setOpen(() => PaceDialog)}>{t('Change pace')}</Button>}
      {admits && ( // one button in all states, so that it keeps the focus
        <ActionButton kind={open ? 'plain' : 'primary'} icon={open ? Pause : Play} action={open ? async () => setOpen(() => PauseDialog) : resume}>
          {open ? t('Pause') : room.state === 'paused' ? t('Resume') : t('Reopen')}
        </ActionButton>
      )}
      <Button id={MESSAGE_BUTTON} icon={Megaphone} onClick={() => setOpen(() => MessageDialog)}>{room.message ? t('Change message') : t('Send a message')}</Button>
      {Open && <Open {...props} onClose={() => setOpen(undefined)} />}
    </div>
  );
}

/** The message that those who wait are being shown. */
export function Message(props: Props) {
  if (!props.room.message) return null;
  async function withdraw(attempt: Attempt) {
    await changeRoom(props, { message: '' }, attempt, t('The message is withdrawn.'));
    document.getElementById(MESSAGE_BUTTON)?.focus(); // the button that had the focus is gone
  }
  return (
    <Notice action={may('run') && <ActionButton kind="quiet" action={withdraw}>{t('Withdraw message')}</ActionButton>}>
      <strong>{t('Everybody who waits sees:')}</strong> <bdi>{props.room.message}</bdi>
    </Notice>
  );
}

type DialogProps = Props & { onClose: () => void };

function Shared({ room }: { room: Api['Room'] }) {
  const dates = room.events.length > 1 && t('This applies to all {n} dates that share the queue.', { n: room.events.length });
  const lines = room.channel ? t('This changes only the line of {name}.', { name: room.channel }) : room.lines && t('This also changes the lines of presales and channels.');
  return dates || lines ? <Notice>{lines} {dates}</Notice> : null;
}

function PaceDialog(props: DialogProps) {
  const { room, onClose } = props;
  const [before] = useState(room);
  const [perMinute, setPerMinute] = useState<number | undefined>(room.new_per_minute);
  const [inside, setInside] = useState<number | undefined>(room.max_active);
  async function submit(attempt: Attempt) {
    // Only what was edited, so as not to undo what a colleague has changed meanwhile.
    const change = { new_per_minute: perMinute === before.new_per_minute ? undefined : perMinute, max_active: inside === before.max_active ? undefined : inside };
    if (change.new_per_minute || change.max_active) await changeRoom(props, change, attempt, t('The pace is changed.'));
    onClose();
  }
  const limits = { required: true, min: 1, max: MAX.people };
  const auto = room.pace_mode === 'auto' && t('The waiting room admits fewer by itself while this server, payments or your shop are slow.');
  const lasts = Boolean(perMinute) && room.waiting > 0 && t('The present line would take at least {n} min.', { n: Math.ceil(room.waiting / perMinute!) });
  return (
    <Dialog title={t('Change pace')} onClose={onClose}>
      <Form submit={t('Apply')} onSubmit={submit} onCancel={onClose}>
        <Shared room={room} />
        <NumberField label={t('Admissions per minute')} name="new_per_minute" hint={[lasts, auto].filter(Boolean).join(' ')} value={perMinute} onChange={setPerMinute} {...limits} />
        <NumberField label={t('Most people inside')} name="max_active" hint={t('Nobody who is inside already has to leave.')} value={inside} onChange={setInside} {...limits} />
      </Form>
    </Dialog>
  );
}

function PauseDialog(props: DialogProps) {
  const { room, onClose } = props;
  const [reason, setReason] = useState('');
  const submit = async (attempt: Attempt) => changeRoom(props, { state: 'paused', reason: oneLine(reason) }, attempt, t('Admissions are paused.')).then(onClose);
  return (
    <Dialog title={t('Pause admissions')} onClose={onClose}>
      <Form submit={t('Pause admissions')} onSubmit={submit} onCancel={onClose}>
        <Shared room={room} />
        <p>{t('Nobody new is let in until you resume. Those who wait keep their places, and those inside can finish buying.')}</p>
        <TextField label={t('What people in line are told')} name="reason" hint={t('Optional. It disappears when you resume.')} maxBytes={MAX.reason} value={reason} onChange={setReason} />
      </Form>
    </Dialog>
  );
}

function MessageDialog(props: DialogProps) {
  const { room, onClose } = props;
  const [message, setMessage] = useState(room.message ?? '');
  async function submit(attempt: Attempt) {
    const line = oneLine(message);
    if (!line) throw new InputError('message', t('Enter a message.'));
    await changeRoom(props, { message: line }, attempt, t('The message is sent.'));
    onClose();
  }
  const hint = plural('{n} person is waiting. Those who join later see it too, until you withdraw it.', '{n} people are waiting. Those who join later see it too, until you withdraw it.', room.in_lobby + room.waiting);
  return (
    <Dialog title={t('Message to everybody who waits')} onClose={onClose}>
      <Form submit={t('Send message')} onSubmit={submit} onCancel={onClose}>
        <Shared room={room} />
        <TextField label={t('Message')} name="message" rows={3} hint={hint} required maxBytes={MAX.message} value={message} onChange={setMessage} />
      </Form>
    </Dialog>
  );
}
