// The dialogs that take seats and places off general sale, and put them back.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import type { Api } from '../api/types';
import { channelName } from '../counter/names';
import { localTimeOf } from '../text/format';
import { plural, t } from '../text/t';
import { Dialog, Form, InputError, Notice, NumberField, SelectField, TextField, toast } from '../ui';
import { amountLabel, changePlaces, changeSeats, countPlaces, type Places } from './change';
import type { Block, House, Kind } from './house';

interface Props {
  event: Api['Event'];
  house: House;
  seats: Iterable<number>;
  onClose(): void;
  /** Called when the change has been made. */
  onDone(): void;
}

/** The value of the choice "New channel". A channel's name has no space. */
const NEW = ' ';

const idsOf = (house: House, seats: Iterable<number>, kinds: Kind[]) => [...seats].filter((seat) => kinds.includes(house.kindOf(seat))).map((seat) => house.chart.ids[seat]);

/** Returns a key of 60 random bits, without letters that look alike. */
function newChannelKey(): string {
  const letters = [...crypto.getRandomValues(new Uint8Array(12))].map((byte) => 'ABCDEFGHJKLMNPQRSTUVWXYZ23456789'[byte % 32]);
  return letters.join('').replace(/(.{4})(?=.)/g, '$1-');
}

/** Blocks seats and places, or with `allot` assigns them to a channel. */
export function BlockDialog({ event, house, seats, places, allot, onClose, onDone }: Props & { places: Places; allot: boolean }) {
  const [channels] = useState(() => [...new Set(house.blocks.value?.flatMap((block) => block.channel ?? []))].sort());
  const [counts] = useState(() => house.tally(seats));
  const [chosen, setChosen] = useState(channels[0] ?? NEW);
  const [name, setName] = useState('');
  const [key, setKey] = useState(newChannelKey);
  const [reason, setReason] = useState('');
  const [until, setUntil] = useState('');
  const [taken, kept] = [counts.held + counts.sold, counts.blocked + counts.channel];
  const amount = amountLabel(counts.free + kept, countPlaces(places));

  async function submit(attempt: Attempt) {
    if (allot && chosen === NEW && channels.includes(name)) throw new InputError('channel', t('This channel exists. Choose it from the list.'));
    const channel = chosen === NEW ? { channel: name, channel_key: key } : { channel: chosen };
    const request = { action: allot ? 'allot' as const : 'block' as const, reason: reason.trim(), until: until || undefined, ...(allot && channel) };
    const changed = await changeSeats(event.event_id, request, idsOf(house, seats, ['free', 'blocked', 'channel']));
    const what = amountLabel(changed, await changePlaces(event.event_id, request, places, attempt));
    toast(allot ? t('Assigned {what} to {channel}.', { what, channel: channel.channel }) : t('Blocked {what}.', { what }));
    onDone();
  }
  return (
    <Dialog title={allot ? t('Assign {what} to a channel', { what: amount }) : t('Block {what}', { what: amount })} onClose={onClose}>
      <Form submit={allot ? t('Assign') : t('Block')} onSubmit={submit} onCancel={onClose}>
        <p class="muted">{allot ? t('Only buyers who have the channel’s key can buy them.') : t('Nobody can buy them until they are released.')}</p>
        {taken + kept > 0 && (
          <Notice>
            {taken > 0 && <p>{plural('{n} seat is held or sold, and stays as it is.', '{n} seats are held or sold, and stay as they are.', taken)}</p>}
            {kept > 0 && <p>{plural('{n} seat leaves its present block or channel.', '{n} seats leave their present blocks or channels.', kept)}</p>}
          </Notice>
        )}
        {allot && channels.length > 0 && <SelectField label={t('Channel')} value={chosen} onChange={setChosen} options={[...channels.map((one): [string, string] => [one, channelName(one)]), [NEW, t('New channel')]]} />}
        {allot && chosen === NEW && (
          <div class="fields">
            <TextField label={t('Channel name')} name="channel" hint={t('Letters, digits, dots and dashes, such as fan-club.')} required pattern="[A-Za-z0-9._\-]+" maxLength={64} value={name} onChange={setName} />
            <TextField label={t('Key')} name="channel_key" hint={t('Note it down: it cannot be shown again.')} required pattern="[ -~]{8,}" maxLength={128} value={key} onChange={setKey} />
          </div>
        )}
        <TextField label={t('Reason')} name="reason" hint={allot ? t('Optional. Only staff see it.') : t('Only staff see it.')} required={!allot} maxLength={200} value={reason} onChange={setReason} />
        <TextField label={t('Ends')} name="until" type="datetime-local" min={localTimeOf(Date.now(), event.timezone)} value={until} onChange={setUntil}
          hint={t('Optional. What is left then goes on general sale. The time zone is {zone}.', { zone: event.timezone ?? 'UTC' })} />
      </Form>
    </Dialog>
  );
}

/** Puts seats on general sale, and the standing places of a block, if one is given. */
export function ReleaseDialog({ event, house, seats, block, onClose, onDone }: Props & { block?: Block }) {
  const [counts] = useState(() => house.tally(seats));
  const areas = block?.areas?.filter(({ quantity, taken }) => quantity > taken) ?? [];
  const [places, setPlaces] = useState<Places>(() => Object.fromEntries(areas.map(({ area_id, quantity, taken }) => [area_id, quantity - taken])));
  const kept = counts.blocked + counts.channel;

  async function submit(attempt: Attempt) {
    const changed = await changeSeats(event.event_id, { action: 'unblock' }, idsOf(house, seats, ['blocked', 'channel']));
    const released = await changePlaces(event.event_id, { action: 'unblock', channel: block?.channel, reason: block?.reason, until: block?.until }, places, attempt);
    toast(t('Released {what}.', { what: amountLabel(changed, released) }));
    onDone();
  }
  return (
    <Dialog title={t('Release {what}', { what: amountLabel(kept, countPlaces(places)) })} onClose={onClose}>
      <Form submit={t('Release')} disabled={kept + countPlaces(places) === 0} onSubmit={submit} onCancel={onClose}>
        <p class="muted">{t('They go on general sale at once. Those on the waiting list are offered them first.')}</p>
        {areas.map(({ area_id, quantity, taken }) => (
          <NumberField key={area_id} label={t('Places in {area}', { area: house.chart.areas.find(({ id }) => id === area_id)?.label ?? area_id })} max={quantity - taken}
            value={places[area_id]} onChange={(n) => setPlaces({ ...places, [area_id]: n })} />
        ))}
      </Form>
    </Dialog>
  );
}
