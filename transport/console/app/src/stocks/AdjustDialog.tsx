import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { t } from '../text/t';
import { Dialog, Form, NumberField, SelectField, TextField, toast } from '../ui';

export type Levels = Record<string, Required<Api['Level']>>;

type Kind = 'delivery' | 'write-off' | 'stocktake';

/** The most units that an item can have on hand. */
const MAX_UNITS = 1_000_000;

interface Props {
  stock_id: string;
  /** As they were when the dialog was opened. */
  levels: Levels;
  /** The names in `levels`, in the order in which to offer them. */
  items: string[];
  onAdjusted: () => void;
  onClose: () => void;
}

/** Changes the count of one item. */
export function AdjustDialog({ stock_id, levels, items, onAdjusted, onClose }: Props) {
  const [item, setItem] = useState(items[0]);
  const [kind, setKind] = useState<Kind>('delivery');
  const [units, setUnits] = useState<number>();
  const [reason, setReason] = useState('');
  const { on_hand } = levels[item];
  const isStocktake = kind === 'stocktake';

  async function submit(attempt: Attempt) {
    const n = units ?? 0;
    const change = isStocktake ? { set: { [item]: n }, if_on_hand: { [item]: on_hand } } : { counts: { [item]: kind === 'delivery' ? n : -n } };
    await call('POST', '/v1/stocks/{stock_id}/adjustments', { ...attempt, path: { stock_id }, body: { ...change, reason: reason.trim() } }).finally(onAdjusted);
    toast(t('The stock is adjusted.'));
    onClose();
  }
  return (
    <Dialog title={t('Adjust the stock')} onClose={onClose}>
      <Form submit={t('Adjust')} onSubmit={submit}>
        <SelectField label={t('Item')} value={item} onChange={setItem} options={items.map((name) => [name, name])} />
        <SelectField<Kind> label={t('What happened')} value={kind} onChange={setKind} options={[['delivery', t('Units arrived')], ['write-off', t('Units were lost or broken')], ['stocktake', t('I counted the units')]]} />
        <NumberField
          label={t('Units')} required min={isStocktake ? 0 : 1} max={MAX_UNITS} value={units} onChange={setUnits}
          hint={isStocktake ? t('{n} should be on hand. Leave out units that are sold but not yet shipped.', { n: on_hand }) : undefined}
        />
        <TextField label={t('Reason')} name="reason" required format="filled" maxBytes={255} value={reason} onChange={setReason} />
      </Form>
    </Dialog>
  );
}
