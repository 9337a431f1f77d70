import { Pencil, Plus } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { formatRate } from '../text/tax';
import { Button, Card, Table } from '../ui';
import { EntryDialog } from './EntryDialog';
import { useTaxFields } from './taxFields';

export function Taxes(tab: EventTabProps) {
  const [editing, setEditing] = useState(false);
  const taxes = Object.entries(tab.event.taxes ?? {});
  return (
    <Card title={t('Taxes')} actions={<Button icon={taxes.length > 0 ? Pencil : Plus} onClick={() => setEditing(true)}>{taxes.length > 0 ? t('Edit taxes') : t('Add a tax')}</Button>}>
      <Table
        label={t('List of taxes')}
        rows={taxes}
        rowKey={([name]) => name}
        empty={<p class="muted">{t('No tax applies, unless a fee or a ticket type has its own.')}</p>}
        columns={[
          { title: t('Tax'), cell: ([name]) => name },
          { title: t('Rate'), cell: ([, { percent }]) => formatRate(percent) },
          { title: t('Charged'), cell: ([, { included }]) => (included ? t('Included in prices and fees') : t('Added to prices and fees')) },
        ]}
      />
      <small class="muted">{t('Usher calculates and reports tax. It issues no invoices, and is not a certified till.')}</small>
      {editing && <TaxDialog {...tab} onClose={() => setEditing(false)} />}
    </Card>
  );
}

function TaxDialog(dialog: EventTabProps & { onClose: () => void }) {
  const taxes = useTaxFields(dialog.event.taxes);
  return (
    <EntryDialog {...dialog} title={t('Taxes')} submit={t('Save taxes')} shared={dialog.event.taxes && [['taxes']]} changed={(before) => ({ ...before, taxes: taxes.read() })}>
      <p class="muted">{t('All of these apply to every ticket and fee that has no tax of its own. Buyers see the name, such as VAT. Tickets that are sold or in baskets keep their tax.')}</p>
      {taxes.fields}
    </EntryDialog>
  );
}
