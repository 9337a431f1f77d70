// The dialogs that take seats and places off general sale, and put them back.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import type { Api } from '../api/types';
import { useChannelFields } from '../events/channelFields';
import { channelsOf } from '../events/channels';
import { savedText, useApplyTo } from '../series/applyTo';
import { localTimeOf } from '../text/format';
import { plural, t } from '../text/t';
import { CheckField, Dialog, Form, Notice, NumberField, TextField, toast } from '../ui';
import { amountLabel, changeNights, changePlaces, changeSeats, countPlaces, type Places } from './change';
import type { Block, House, Kind } from './house';

interface Props {
  event: Api['Event'];
  house: House;
  seats: Iterable<number>;
  onClose(): void;
  /** Called when the change has been made. */
  onDone(): void;
}

const idsOf = (house: House, seats: Iterable<number>, kinds: Kind[]) => [...seats].filter((seat) => kinds.includes(house.kindOf(seat))).map((seat) => house.chart.ids[seat]);

/** Blocks seats and places, or with `allot` assigns them to a channel. */
export function BlockDialog({ event, house, seats, places, allot, onClose, onDone }: Props & { places: Places; allot: boolean }) {
  const [channels] = useState(() => channelsOf(event, house.blocks.value));
  const [counts] = useState(() => house.tally(seats));
  const choice = useChannelFields(channels);
  const [reason, setReason] = useState('');
  const [until, setUntil] = useState('');
  const [taken, kept] = [counts.held + counts.sold, counts.blocked + counts.channel];
  const amount = amountLabel(counts.free + kept, countPlaces(places));

  const read = () => ({ action: allot ? 'allot' as const : 'block' as const, reason: reason.trim(), until: until || undefined, ...(allot && choice.read()) });
  const [ids] = useState(() => idsOf(house, seats, ['free', 'blocked', 'channel'])); // a retry repeats them
  const [shift, setShift] = useState(true);
  const dates = useApplyTo(event, [until, shift, choice.inputs], (options) => changeNights(options, read(), ids, places, shift), (
    <>
      {until && <CheckField label={t('End equally long before each date')} value={shift} onChange={setShift} />}
      {taken > 0 && <small class="muted">{t('Seats that are held or sold on this date are left out on all dates.')}</small>}
    </>
  ));

  async function submit(attempt: Attempt) {
    if (dates.several) return dates.save(attempt).then((applied) => toast(savedText(applied))).then(onDone);
    const request = read();
    const changed = await changeSeats(event.event_id, request, idsOf(house, seats, ['free', 'blocked', 'channel']));
    const what = amountLabel(changed, await changePlaces(event.event_id, request, places, attempt));
    toast(request.channel ? t('Assigned {what} to {channel}.', { what, channel: request.channel }) : t('Blocked {what}.', { what }));
    onDone();
  }
  return (
    <Dialog title={allot ? t('Assign {what} to a channel', { what: amount }) : t('Block {what}', { what: amount })} onClose={onClose}>
      <Form submit={dates.label(allot ? t('Assign') : t('Block'))} onSubmit={submit} onCancel={onClose}>
        <p class="muted">{allot ? t('Only buyers who have the channel’s key can buy them.') : t('Nobody can buy them until they are released.')}</p>
        {taken + kept > 0 && (
          <Notice>
            {taken > 0 && <p>{plural('{n} seat is held or sold, and stays as it is.', '{n} seats are held or sold, and stay as they are.', taken)}</p>}
            {kept > 0 && <p>{plural('{n} seat leaves its present block or channel.', '{n} seats leave their present blocks or channels.', kept)}</p>}
          </Notice>
        )}
        {allot && choice.fields}
        <TextField label={t('Reason')} name="reason" hint={allot ? t('Optional. Only staff see it.') : t('Only staff see it.')} required={!allot} maxBytes={255} value={reason} onChange={setReason} />
        <TextField label={t('Ends')} name="until" type="datetime-local" min={localTimeOf(Date.now(), event.timezone)} value={until} onChange={setUntil}
          hint={t('Optional. What is left then goes on general sale. The time zone is {zone}.', { zone: event.timezone ?? 'UTC' })} />
        {dates.fields}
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
  const ofPlaces = { action: 'unblock' as const, channel: block?.channel, reason: block?.reason, until: block?.until };
  const [ids] = useState(() => idsOf(house, seats, ['blocked', 'channel']));
  const dates = useApplyTo(event, places, (options) => changeNights(options, countPlaces(places) > 0 ? ofPlaces : { action: 'unblock' }, ids, places));

  async function submit(attempt: Attempt) {
    if (dates.several) return dates.save(attempt).then((applied) => toast(savedText(applied))).then(onDone);
    const changed = await changeSeats(event.event_id, { action: 'unblock' }, idsOf(house, seats, ['blocked', 'channel']));
    const released = await changePlaces(event.event_id, ofPlaces, places, attempt);
    toast(t('Released {what}.', { what: amountLabel(changed, released) }));
    onDone();
  }
  return (
    <Dialog title={t('Release {what}', { what: amountLabel(kept, countPlaces(places)) })} onClose={onClose}>
      <Form submit={dates.label(t('Release'))} disabled={kept + countPlaces(places) === 0} onSubmit={submit} onCancel={onClose}>
        <p class="muted">{t('They go on general sale at once. Those on the waiting list are offered them first.')}</p>
        {areas.map(({ area_id, quantity, taken }) => (
          <NumberField key={area_id} label={t('Places in {area}', { area: house.chart.areas.find(({ id }) => id === area_id)?.label ?? area_id })} max={quantity - taken}
            value={places[area_id]} onChange={(n) => setPlaces({ ...places, [area_id]: n })} />
        ))}
        {dates.fields}
      </Form>
    </Dialog>
  );
}
