import { Pencil, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { taxesText } from '../text/tax';
import { Button, Card, CheckField, InputError, SelectField, Table, TextField } from '../ui';
import type { Editable } from './editable';
import { EntryDialog } from './EntryDialog';
import { shareBody, ShareFields, shareText, type Share } from './fields';
import { entry, withEntry } from './patch';
import { useOwnTaxFields } from './taxFields';

type Props = EventTabProps & { currency: string };

export function Fees(props: Props) {
  // The key of the fee in the dialog: '' for a new fee, and undefined while the dialog is closed.
  const [edited, setEdited] = useState<string>();
  return (
    <Card title={t('Fees')} actions={<Button icon={Plus} onClick={() => setEdited('')}>{t('Add a fee')}</Button>}>
      <Table
        label={t('List of fees')}
        rows={Object.entries(props.event.fees ?? {})}
        rowKey={([key]) => key}
        empty={<p class="muted">{t('Buyers pay nothing on top of the prices.')}</p>}
        columns={[
          { title: t('Fee'), cell: ([key, fee]) => fee.display_name || key },
          { title: t('Charge'), cell: ([, fee]) => <Charge fee={fee} /> },
          { title: t('Edit'), end: true, cell: ([key, fee]) => <Button kind="quiet" icon={Pencil} aria-label={t('Edit {name}', { name: fee.display_name || key })} onClick={() => setEdited(key)} /> },
        ]}
      />
      {edited !== undefined && <FeeDialog {...props} feeKey={edited} onClose={() => setEdited(undefined)} />}
    </Card>
  );
}

function Charge({ fee }: { fee: Editable['fees'][string] }) {
  const charge = shareText(fee);
  const details = [fee.only && { online: t('Online only'), counter: t('At the counter only') }[fee.only], fee.skip_free && t('Not on free tickets'), fee.taxes && taxesText(fee.taxes)];
  return <>{fee.per === 'ticket' ? t('{charge} per ticket', { charge }) : t('{charge} per order', { charge })}<small class="events-detail">{details.filter(Boolean).join(' · ')}</small></>;
}

/** `feeKey` is empty for a new fee. */
function FeeDialog({ feeKey, currency, ...dialog }: Props & { feeKey: string; onClose: () => void }) {
  const [fee] = useState(entry(dialog.event.fees, feeKey));
  const [name, setName] = useState(fee?.display_name || feeKey);
  const [per, setPer] = useState(fee?.per ?? 'ticket');
  const [share, setShare] = useState<Share>({ kind: fee?.percent ? 'percent' : 'amount', percent: fee?.percent, amount: fee?.amount });
  const [only, setOnly] = useState<'' | 'online' | 'counter'>(fee?.only ?? '');
  const [skipFree, setSkipFree] = useState(!fee || Boolean(fee.skip_free));
  const taxes = useOwnTaxFields(fee?.taxes, dialog.event.taxes);

  function changed(before: Editable): Editable {
    const label = name.trim();
    if (!fee && entry(before.fees, label)) throw new InputError('fee', t('There is a fee with this name.'));
    const key = feeKey || label;
    const scope = { only: only || undefined, skip_free: skipFree || undefined };
    return { ...before, fees: withEntry(before.fees, key, { ...fee, per, ...shareBody(share), ...scope, taxes: taxes.read(), display_name: label === key ? undefined : label }) };
  }
  const removal = { label: t('Remove fee'), consequences: t('New orders do not pay it. Earlier ones keep it.'), changed: (before: Editable) => ({ ...before, fees: withEntry(before.fees, feeKey, undefined) }) };
  const shared = ['per', 'percent', 'amount', 'only', 'skip_free', 'taxes', 'display_name'].map((part) => ['fees', feeKey, part]);
  return (
    <EntryDialog {...dialog} title={fee ? fee.display_name || feeKey : t('New fee')} submit={t('Save fee')} changed={changed} removal={fee && removal} shared={fee && shared}>
      <TextField label={t('Name')} name="fee" hint={t('As buyers see it.')} required format="filled" maxBytes={fee ? 128 : 64} value={name} onChange={setName} />
      <ShareFields label={t('Charge')} currency={currency} value={share} onChange={setShare} />
      <div class="fields">
        <SelectField label={t('Charged')} value={per} onChange={setPer} options={[['ticket', t('For each ticket')], ['booking', t('Once for each order')]]} />
        <SelectField label={t('Applies')} value={only} onChange={setOnly} options={[['', t('Online and at the counter')], ['online', t('Online only')], ['counter', t('At the counter only')]]} />
      </div>
      <CheckField label={t('Leave out free tickets')} hint={per === 'ticket' ? t('Also those that a voucher makes free.') : t('An order pays no fee if all its tickets are free.')} value={skipFree} onChange={setSkipFree} />
      {taxes.fields}
    </EntryDialog>
  );
}
