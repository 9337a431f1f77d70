import { Plus } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { t } from '../text/t';
import { Button, SelectField, TextField } from '../ui';

/** What the person says about a spreadsheet. An empty field leaves a column to the server. */
export interface Reading {
  sheet: string;
  columns: [header: string, field: string][];
}

export const NO_READING: Reading = { sheet: '', columns: [] };

const fields = (): [string, string][] => [
  ['', t('Automatic')], ['section', t('Section')], ['row', t('Row')], ['number', t('Seat number')], ['category', t('Category')],
  ['last_seat', t('Last seat of a range')], ['number_of_seats', t('Number of seats or places')], ['seat_id', t('Seat id')], ['x', t('Position x')], ['y', t('Position y')],
  ['accessible', t('Wheelchair place')], ['companion', t('Companion seat')], ['restricted_view', t('Restricted view')], ['seat_type', t('Seat type')],
  ['whole', t('Table sold whole')], ['floor', t('Floor')], ['view', t('Picture of the view')], ['ignore', t('Leave it out')],
];

interface Props {
  file: File;
  value: Reading;
  onChange: (value: Reading) => void;
  /** The problems or warnings of the last trial. */
  complaints?: Api['Warning'][];
}

/** Lets the person say what the columns of a spreadsheet mean. It opens by itself if the server complains about them. */
export function ColumnsField({ file, value, onChange, complaints = [] }: Props) {
  const [open, setOpen] = useState(false);
  const [headers, setHeaders] = useState<string[]>([]);
  const unclear = complaints.some(({ problem }) => /\b(columns?|header|sheet)\b/.test(problem));
  useEffect(() => void (unclear && setOpen(true)), [unclear]);
  useEffect(() => void firstLine(file).then(setHeaders, () => {}), [file]); // the trial reports a file that cannot be read
  const columns = value.columns.length > 0 ? value.columns : (headers.length > 0 ? headers : ['']).map((header): [string, string] => [header, '']);
  const set = (i: number, column: [string, string]) => onChange({ ...value, columns: columns.with(i, column) });
  return (
    <details open={open} onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{t('What the columns mean')}</summary>
      <div class="stack">
        {/\.(xlsx|ods)$/i.test(file.name) && <TextField label={t('Sheet')} hint={t('Empty: the one that lists seats.')} value={value.sheet} onChange={(sheet) => onChange({ ...value, sheet })} />}
        <div class="fields">
          {columns.map(([header, field], i) => i < headers.length ? <SelectField key={i} label={header} value={field} onChange={(next) => set(i, [header, next])} options={fields()} /> : (
            <div key={i} class="stack">
              <TextField label={t('Header {n}', { n: i + 1 })} value={header} onChange={(next) => set(i, [next, field])} />
              <SelectField label={t('Meaning of header {n}', { n: i + 1 })} hideLabel value={field} onChange={(next) => set(i, [header, next])} options={fields()} />
            </div>
          ))}
        </div>
        <div><Button icon={Plus} onClick={() => onChange({ ...value, columns: [...columns, ['', '']] })}>{t('Name another column')}</Button></div>
      </div>
    </details>
  );
}

/** Suggests the headers of a text file, to save typing. Only the server decides how the file is read. */
async function firstLine(file: File): Promise<string[]> {
  if (/\.(xlsx|ods)$/i.test(file.name)) return [];
  const line = (await file.slice(0, 4096).text()).split(/[\r\n]+/).find((text) => /[,;\t]/.test(text)) ?? '';
  const [cells] = [',', ';', '\t'].map((separator) => line.split(separator)).sort((a, b) => b.length - a.length);
  return [...new Set(cells.map((cell) => cell.trim().replace(/^"|"$/g, '')))].filter((cell) => cell && !cell.includes('\uFFFD')).slice(0, 30);
}
