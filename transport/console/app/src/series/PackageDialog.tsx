import { Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { typeName } from '../counter/names';
import { currencyIn } from '../events/editable';
import { MoneyField, usualCurrency } from '../events/fields';
import { entry, isEmpty, withEntry } from '../events/patch';
import { useChart, type Chart } from '../map/seats';
import { amountText } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Confirm, Dialog, Form, InputError, Loaded, Table, TextField, toast } from '../ui';
import { idFromName } from '../venues/naming';
import { DateChecks } from './DateChecks';
import type { Night } from './nights';
import { packageName, type Package } from './season';

/** The server's limit. */
const MAX_NIGHTS = 60;

interface Props {
  event: Api['Event'];
  nights: Night[];
  all: Package[];
  /** Undefined for a new package. */
  old?: Package;
  onSaved: () => void;
  onClose: () => void;
}

export function PackageDialog({ event, nights, all, old, onSaved, onClose }: Props) {
  const offered = nights.filter((night) => !['cancelled', 'sale_over'].includes(night.status));
  const chart = useChart(event);
  const [others] = useState(all.filter((one) => one.name !== old?.name)); // a retry must get the same name
  const [name, setName] = useState(old ? packageName(old) : '');
  const [ids, setIds] = useState(old?.event_ids ?? offered.map((night) => night.event_id));
  // By ticket type, where '' is the regular ticket.
  const [table, setTable] = useState<Record<string, Api['Prices']>>({ ...old?.ticket_types, '': old?.prices ?? {} });
  const [removing, setRemoving] = useState(false);
  const currency = currencyIn([table, event.prices]) ?? usualCurrency();
  const path = { event_id: event.event_id, name: old?.name ?? idFromName(name, others.map((one) => one.name), 'package') };
  const over = ids.filter((id) => !offered.some((night) => night.event_id === id)).length;

  async function save() {
    if (others.some((one) => packageName(one) === name.trim())) throw new InputError('display_name', t('There is a package with this name.'));
    if (ids.length < 2 || ids.length > MAX_NIGHTS) throw new InputError('', t('Choose from 2 to {n} dates.', { n: MAX_NIGHTS }));
    if (isEmpty(table[''])) throw new InputError('', t('Enter a price for at least one category.'));
    const ticket_types = Object.fromEntries(Object.entries(table).filter(([type, prices]) => type && !isEmpty(prices)));
    await call('PUT', '/v1/events/{event_id}/packages/{name}', { path, body: { display_name: name.trim(), event_ids: ids, prices: table[''], ticket_types } }).finally(onSaved);
    toast(t('Saved.'));
    onClose();
  }
  function cell(type: string, category: Chart['categories'][number]) {
    const regular = entry(table[''], category.name);
    return (
      <MoneyField
        label={`${category.label || category.name}, ${typeName(event, type)}`} hideLabel name={`${type ? `ticket_types.${type}` : 'prices'}.${category.name}`} currency={currency}
        placeholder={regular ? amountText(regular.amount, currency) : t('Not sold')} value={entry(entry(table, type), category.name)}
        onChange={(price) => setTable(withEntry(table, type, withEntry(entry(table, type), category.name, price)))}
      />
    );
  }
  if (old && removing) {
    return (
      <Confirm title={packageName(old)} confirm={t('Remove package')} onClose={onClose} onConfirm={({ reason }) => call('DELETE', '/v1/events/{event_id}/packages/{name}', { path, reason }).then(onSaved)}>
        <p>{t('Nobody can buy it from now on. Those who have bought it keep their tickets.')}</p>
      </Confirm>
    );
  }
  const types = [...new Set(['', ...Object.keys({ ...event.ticket_types, ...table })])];
  return (
    <Dialog wide title={old ? packageName(old) : t('New package')} onClose={onClose}>
      <Form submit={t('Save package')} onSubmit={save} onCancel={onClose}>
        <TextField label={t('Name')} name="display_name" hint={t('As buyers see it.')} required format="filled" maxBytes={128} value={name} onChange={setName} />
        <DateChecks nights={offered} value={ids} onChange={setIds} />
        {over > 0 && <small class="muted">{plural('It also has {n} date that is over or cancelled.', 'It also has {n} dates that are over or cancelled.', over)}</small>}
        <Loaded load={chart}>
          {({ chart: { categories } }) => (
            <div class="events-matrix">
              <Table
                label={t('Prices of the package')} rows={categories} rowKey={(category) => category.name}
                columns={[
                  { title: t('Category'), cell: (category) => category.label || category.name },
                  ...types.map((type) => ({ title: typeName(event, type), cell: (category: Chart['categories'][number]) => cell(type, category) })),
                ]}
              />
            </div>
          )}
        </Loaded>
        <small class="muted">
          {plural('A price is for one place on {n} date.', 'A price is for one place on all {n} dates.', ids.length)}{' '}
          {t('Late buyers pay only for the dates that are left. Fees per ticket are added for each date, and fees per order once.')}
        </small>
        {old && <div><Button kind="quiet" icon={Trash2} onClick={() => setRemoving(true)}>{t('Remove package')}…</Button></div>}
      </Form>
    </Dialog>
  );
}
