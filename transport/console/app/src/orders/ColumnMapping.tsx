import type { ComponentChildren } from 'preact';
import { t } from '../text/t';
import { SelectField, Table } from '../ui';
import './orders.css';

export interface MappedColumn {
  header: string;
  /** What the server has taken it for. */
  field: string;
  samples?: string[];
}

interface Props {
  columns: MappedColumn[];
  /** What a column can be. */
  fields: [value: string, label: string][];
  /** The field that the user has chosen for each column, by header. */
  value: Map<string, string>;
  onChange: (value: Map<string, string>) => void;
  /** What the server asks about columns, by header. */
  questions?: Map<string, ComponentChildren>;
}

/** Returns a mapping as the values of a query parameter such as `column`. */
export const pairsOf = (mapping: Map<string, string>) => [...mapping].map(([key, value]) => `${key}=${value}`);

/** The columns of a spreadsheet with some of their values, and for each the field that it is read as. */
export function ColumnMapping({ columns, fields, value, onChange, questions }: Props) {
  function choice({ header, field }: MappedColumn) {
    const question = questions?.get(header);
    // A column in question starts empty, so that the server's own guess can be confirmed too.
    const shown = value.get(header) ?? (question ? '' : field);
    const options = fields.some(([known]) => known === shown) ? fields : [[shown, shown || t('Choose…')] as [string, string], ...fields];
    return (
      <SelectField
        label={t('Read {header} as', { header })} hideLabel value={shown} options={options} hint={question && <span class="orders-problem">{question}</span>}
        onChange={(chosen) => onChange(new Map(value).set(header, chosen))}
      />
    );
  }
  return (
    <div class="orders-mapping">
      <Table
        label={t('Columns of the file')} rows={columns} rowKey={(_, i) => i}
        columns={[
          { title: t('Column'), cell: ({ header, samples }) => <span class="orders-text"><strong>{header}</strong><small class="orders-line">{samples?.join(' · ') ?? t('Empty')}</small></span> },
          { title: t('Read as'), cell: choice },
        ]}
      />
    </div>
  );
}
