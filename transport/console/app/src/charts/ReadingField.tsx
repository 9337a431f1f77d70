import { useEffect, useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { ColumnMapping } from '../orders/ColumnMapping';
import { t } from '../text/t';
import { SelectField } from '../ui';

/** The user's overrides of how a spreadsheet is parsed. The server detects whatever is empty or missing. */
export interface Reading {
  /** Empty for UTF-8. */
  charset: string;
  sheet: string;
  columns: Map<string, string>;
  /** By query parameter. */
  choices: Record<string, boolean>;
}

export const NO_READING: Reading = { charset: '', sheet: '', columns: new Map(), choices: {} };

const fields = (): [string, string][] => [
  ['section', t('Section')], ['row', t('Row')], ['number', t('Seat number')], ['category', t('Category')],
  ['last_seat', t('Last seat of a range')], ['number_of_seats', t('Number of seats or places')], ['seat_id', t('Seat id')], ['x', t('Position x')], ['y', t('Position y')],
  ['accessible', t('Wheelchair place')], ['companion', t('Companion seat')], ['restricted_view', t('Restricted view')], ['seat_type', t('Seat type')],
  ['whole', t('Table sold whole')], ['floor', t('Floor')], ['view', t('Picture of the view')],
  ['section_display_name', t('Section name for buyers')], ['category_display_name', t('Category name for buyers')], ['ignore', t('Leave it out')],
];

const meanings = (): Record<string, [string, string][]> => ({
  ranges: [['true', t('Several seats')], ['false', t('The name of one seat')]],
  split: [['true', t('A row and a seat')], ['false', t('A seat without a row')]],
  headings: [['true', t('The name of a section')], ['false', t('A remark')]],
});

interface Props {
  /** Undefined while the file is tried, and for a file that is not a spreadsheet. */
  readAs?: Api['ChartReadAs'];
  rejected: boolean;
  value: Reading;
  onChange: (value: Reading) => void;
}

/** Shows how the server has read a spreadsheet, and lets the person change it. The columns open by themselves if they need a look. */
export function ReadingField({ readAs, rejected, value, onChange }: Props) {
  const [open, setOpen] = useState(false);
  const [last, setLast] = useState(readAs); // keeps the controls, and the focus, during the next trial
  useEffect(() => readAs && setLast(readAs), [readAs]);
  const { sheet = '', sheets = [], columns = [], choices = [] } = readAs ?? last ?? {};
  const unclear = rejected || columns.some(({ field, samples }) => field === 'ignore' && samples);
  useEffect(() => void (unclear && setOpen(true)), [unclear]);
  const names = new Map(fields());
  return (
    <>
      {(sheets.length > 1 || choices.length > 0) && (
        <div class="fields">
          {sheets.length > 1 && <SelectField label={t('Sheet')} value={value.sheet || sheet} options={sheets.map((name) => [name, name])} onChange={(name) => onChange({ ...NO_READING, sheet: name })} />}
          {choices.map(({ option, example, value: detected }) => option in meanings() && (
            <SelectField
              key={option} label={t('Read cells like “{example}” as', { example })} value={String(value.choices[option] ?? detected)} options={meanings()[option]}
              onChange={(chosen) => onChange({ ...value, choices: { ...value.choices, [option]: chosen === 'true' } })}
            />
          ))}
        </div>
      )}
      {columns.length > 0 && (
        <details class="chart-columns" open={open} onToggle={(e) => setOpen(e.currentTarget.open)}>
          <summary>
            {t('What the columns mean')}
            {!open && <small>{columns.map(({ header, field }) => `${header}: ${names.get(field) ?? field}`).join(' · ')}</small>}
          </summary>
          <ColumnMapping columns={columns} fields={fields()} value={value.columns} onChange={(mapping) => onChange({ ...value, columns: mapping })} />
        </details>
      )}
    </>
  );
}
