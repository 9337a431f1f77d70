import { useState } from 'preact/hooks';
import { channelName } from '../counter/names';
import { t } from '../text/t';
import { InputError, SelectField, TextField } from '../ui';

/** The value of the choice "New channel". A channel's name has no space. */
const NEW = ' ';

/** Returns a key of 60 random bits, without letters that look alike. */
function newChannelKey(): string {
  const letters = [...crypto.getRandomValues(new Uint8Array(12))].map((byte) => 'ABCDEFGHJKLMNPQRSTUVWXYZ23456789'[byte % 32]);
  return letters.join('').replace(/(.{4})(?=.)/g, '$1-');
}

/** The fields that choose one of the `offered` channels, or make one that is not among the `existing`. `keyLabel` is what the form calls its key. */
export function useChannelFields(existing: string[], offered = existing, keyLabel = t('Key')) {
  const [chosen, setChosen] = useState(offered[0] ?? NEW);
  const [name, setName] = useState('');
  const [key, setKey] = useState(newChannelKey);
  const isNew = chosen === NEW;
  function read(): { channel: string; channel_key?: string } {
    if (!isNew) return { channel: chosen };
    if (existing.includes(name)) throw new InputError('channel', t('This channel exists. Choose it from the list.'));
    return { channel: name, channel_key: key };
  }
  const fields = (
    <>
      {offered.length > 0 && <SelectField label={t('Channel')} value={chosen} onChange={setChosen} options={[...offered.map((one): [string, string] => [one, channelName(one)]), [NEW, t('New channel')]]} />}
      {isNew && (
        <div class="fields">
          <TextField label={t('Channel name')} name="channel" hint={t('Who it is for, such as fan-club. Letters, digits, dots and dashes.')} required format="id" maxLength={64} value={name} onChange={setName} />
          <TextField label={keyLabel} name="channel_key" hint={t('At least 8 characters, and capitals matter. Note it down: it cannot be shown again.')} required format="channelKey" maxLength={128} value={key} onChange={setKey} />
        </div>
      )}
    </>
  );
  return { fields, isNew, channel: isNew ? name : chosen, key, read, inputs: [chosen, name, key] };
}

/** Chooses the channel that keeps seats for a package. */
export function ChannelField({ channels, ...field }: { channels: string[]; value: string; onChange: (channel: string) => void }) {
  return <SelectField label={t('Take places from')} name="channel" {...field} options={[['', t('General sale')], ...channels.map((name): [string, string] => [name, t('Channel: {name}', { name })])]} />;
}
