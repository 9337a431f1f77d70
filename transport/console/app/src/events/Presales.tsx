import { Pencil, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { HOUSE_CHANNEL } from '../counter/holding';
import { publicAddress } from '../shell/PublicLink';
import type { EventTabProps } from '../shell/screens';
import { presalePricesText } from '../text/server';
import { t } from '../text/t';
import { Button, Card, Copyable, Loaded, Notice, SelectField, Table, TextField } from '../ui';
import { useChannelFields } from './channelFields';
import { channelsOf } from './channels';
import { currencyIn, editable, type Editable, type Presale } from './editable';
import { EntryDialog } from './EntryDialog';
import { entry, withEntry } from './patch';
import { periodText } from './typeStates';

const seatsText = (all?: boolean) => (all ? t('The channel’s, and those of the general sale') : t('Only the channel’s'));

export function Presales(tab: EventTabProps) {
  const { event } = tab;
  // The channel in the dialog: '' for a new presale, and undefined while the dialog is closed.
  const [edited, setEdited] = useState<string>();
  const blocks = useLoad(async (signal) => (edited === '' ? (await call('GET', '/v1/events/{event_id}/blocks', { path: { event_id: event.event_id }, signal })).items : []), [event.event_id, edited]);
  return (
    <Card title={t('Presales')} actions={<Button icon={Plus} onClick={() => setEdited('')}>{t('Add a presale')}</Button>}>
      <Table
        label={t('List of presales')} rows={Object.entries(editable(event).presales)} rowKey={([channel]) => channel}
        empty={<p class="muted">{t('A presale lets those with a presale code buy before everybody else.')}</p>}
        columns={[
          { title: t('Channel'), cell: ([channel]) => channel },
          { title: t('When'), cell: ([, presale]) => periodText(presale) },
          { title: t('Seats'), minor: true, cell: ([, presale]) => seatsText(presale.all_seats) },
          { title: t('Edit'), end: true, cell: ([name]) => <Button kind="quiet" icon={Pencil} aria-label={t('Edit {name}', { name })} onClick={() => setEdited(name)} /> },
        ]}
      />
      {edited !== undefined && <Loaded load={blocks}>{(items) => <PresaleDialog {...tab} name={edited} channels={channelsOf(event, items)} onClose={() => setEdited(undefined)} />}</Loaded>}
    </Card>
  );
}

/** `name` is that of the channel, or empty for a new presale. */
function PresaleDialog({ name, channels, ...dialog }: EventTabProps & { name: string; channels: string[]; onClose: () => void }) {
  const [{ presales, onsale_at = '', channel_prices, existing }] = useState(() => ({ ...editable(dialog.event), existing: channels }));
  const [presale, setPresale] = useState<Presale>(entry(presales, name) ?? { from: '' });
  const choice = useChannelFields(existing, name ? [name] : existing.filter((one) => one !== HOUSE_CHANNEL && !entry(presales, one)), t('Presale code'));
  const all_seats = choice.isNew || presale.all_seats;
  const hasOwnPrices = Boolean(currencyIn(entry(channel_prices, choice.channel)));
  const set = (more: Partial<Presale>) => setPresale({ ...presale, ...more });

  function changed(before: Editable): Editable {
    const { channel, channel_key: key } = choice.read();
    return { ...before, presales: withEntry(before.presales, channel, { ...presale, all_seats, key }) };
  }
  const removal = {
    label: t('Remove presale'), consequences: t('The channel keeps its key and its seats. Its buyers can buy once the general sale begins.'),
    changed: (before: Editable) => ({ ...before, presales: withEntry(before.presales, name, undefined) }),
  };
  const reminder = t('This is saved, but your other changes are not. Choose “Save settings” to keep them.');
  return (
    <EntryDialog {...dialog} title={name ? t('Presale for {name}', { name }) : t('New presale')} submit={t('Save presale')} {...{ changed, reminder }} removal={name ? removal : undefined}>
      {!name && choice.fields}
      <PresaleLink eventId={dialog.event.event_id} code={choice.isNew ? choice.key : undefined} />
      <div class="fields">
        <TextField label={t('Presale begins')} type="datetime-local" required value={presale.from} onChange={(from) => set({ from })} />
        <TextField label={t('Presale ends')} type="datetime-local" hint={t('Empty: when the general sale begins.')} min={presale.from} value={presale.until ?? ''} onChange={(until) => set({ until: until || undefined })} />
      </div>
      {presale.from >= onsale_at && <Notice tone="warn">{t('The general sale has begun by then. For a head start, save a later time under “Sale begins”.')}</Notice>}
      <SelectField
        label={t('Seats')} hint={t('The tab Map assigns seats to a channel.')} disabled={choice.isNew} options={[['own', seatsText(false)], ['all', seatsText(true)]]}
        value={all_seats ? 'all' : 'own'} onChange={(seats) => set({ all_seats: seats === 'all' || undefined })}
      />
      {all_seats && hasOwnPrices && <Notice tone="warn">{presalePricesText()}</Notice>}
    </EntryDialog>
  );
}

/** Only a new channel has a `code`, because the server stores only its hash. */
function PresaleLink({ eventId, code }: { eventId: string; code?: string }) {
  if (code === undefined) return <small class="muted">{t('Buyers enter the channel’s key as their presale code. A link to the buyers’ page enters it for them if it ends in #presale= and the code.')}</small>;
  return (
    <div class="field">
      <Copyable label={t('Link to send')} value={`${publicAddress({ event: eventId })}#presale=${encodeURIComponent(code)}`} />
      <small>{t('It enters the code for the buyer. Copy it now: it works once you have saved the presale.')}</small>
    </div>
  );
}
