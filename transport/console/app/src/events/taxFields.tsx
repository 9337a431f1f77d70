// The fields for the taxes of an event, a fee or a ticket type.
import { Plus, X } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { t } from '../text/t';
import { parseRate, taxesText, type Taxes } from '../text/tax';
import { Button, InputError, SelectField, TextField } from '../ui';

/** The server's limit for one ticket or fee. */
const MAX_TAXES = 5;

/** A tax as it is typed. `kind` has no default, since the wrong one changes what buyers pay. */
interface Row {
  id: number;
  name: string;
  rate: string;
  kind: '' | 'included' | 'rounded' | 'added';
}

const blank = (id: number): Row => ({ id, name: '', rate: '', kind: '' });

function kindOf(rate: Taxes[string]): Row['kind'] {
  if (!rate.included) return 'added';
  return rate.round_tax ? 'rounded' : 'included';
}

function readRows(rows: Row[]): Taxes {
  const plain = (name: string) => name.toLowerCase().replace(/\s/g, '');
  return Object.fromEntries(rows.map(({ id, name, rate, kind }) => {
    const percent = parseRate(rate);
    if (percent === undefined) throw new InputError(`tax-rate-${id}`, t('Enter a rate from 0 to 100 with at most four decimals, such as 7 or 8.875.'));
    if (rows.some((other) => other.id < id && plain(other.name) === plain(name))) throw new InputError(`tax-name-${id}`, t('There is a tax with this name. For a second rate, give a fee or a ticket type its own tax.'));
    return [name.trim(), { percent, included: kind !== 'added', ...(kind === 'rounded' && { round_tax: true }) }];
  }));
}

/** Returns the fields for a list of taxes, and `read`, which throws an InputError if one is wrong. */
export function useTaxFields(initial: Taxes = {}, { startBlank = true } = {}) {
  const [rows, setRows] = useState(() => {
    const given = Object.entries(initial).map(([name, rate], id): Row => ({ id, name, rate: String(rate.percent), kind: kindOf(rate) }));
    return given.length === 0 && startBlank ? [blank(0)] : given;
  });
  const fields = (
    <>
      {rows.map((row, i) => {
        const set = (change: Partial<Row>) => setRows(rows.map((one) => (one === row ? { ...row, ...change } : one)));
        return (
          <div key={row.id} class="events-tax" role="group" aria-label={t('Tax {n}', { n: i + 1 })}>
            <TextField label={t('Tax name')} name={`tax-name-${row.id}`} required format="filled" maxBytes={64} value={row.name} onChange={(name) => set({ name })} />
            <TextField label={t('Rate in %')} name={`tax-rate-${row.id}`} required inputMode="decimal" value={row.rate} onChange={(rate) => set({ rate })} />
            <SelectField label={t('The tax is')} required value={row.kind} onChange={(kind) => set({ kind })} options={[['', t('Choose…')], ['included', t('Included')], ['rounded', t('Included, half a cent rounds up')], ['added', t('Added on top')]]} />
            <Button kind="quiet" icon={X} aria-label={t('Remove tax {n}', { n: i + 1 })} onClick={() => setRows(rows.filter((one) => one !== row))} />
          </div>
        );
      })}
      {rows.length < MAX_TAXES && <div><Button icon={Plus} onClick={() => setRows([...rows, blank((rows.at(-1)?.id ?? 0) + 1)])}>{rows.length > 0 ? t('Add another tax') : t('Add a tax')}</Button></div>}
    </>
  );
  return { fields, read: () => readRows(rows) };
}

/** Like `useTaxFields`, for a fee or a ticket type. Its taxes are undefined if it has the event's. */
export function useOwnTaxFields(own: Taxes | undefined, ofEvent: Taxes = {}) {
  const [source, setSource] = useState(!own ? 'event' : Object.keys(own).length > 0 ? 'own' : 'none');
  const list = useTaxFields(source === 'own' ? own : ofEvent);
  const fields = (
    <>
      <SelectField
        label={t('Tax')} value={source} onChange={setSource} hint={{ event: taxesText(ofEvent), own: t('In place of the event’s taxes.') }[source]}
        options={[['event', t('Same as the event')], ['none', t('No tax')], ['own', t('Its own tax')]]}
      />
      {source === 'own' && list.fields}
    </>
  );
  return { fields, read: () => (source === 'event' ? undefined : source === 'own' ? list.read() : {}) };
}
