import { Plus } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { ColumnMapping, type MappedColumn } from '../orders/ColumnMapping';
import { t } from '../text/t';
import { Button, TextField } from '../ui';

/** What the person says about a spreadsheet. An empty field leaves a column to the server. */
export interface Reading {
  sheet: string;
  columns: Map<string, string>;
}

export const NO_READING: Reading = { sheet: '', columns: new Map() };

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
  const [columns, setColumns] = useState<MappedColumn[]>([]);
  const [header, setHeader] = useState('');
  const unclear = complaints.some(({ problem }) => /\b(columns?|header|sheet)\b/.test(problem));
  useEffect(() => void (unclear && setOpen(true)), [unclear]);
  useEffect(() => void firstLines(file).then(setColumns, () => {}), [file]); // the trial reports a file that cannot be read

  function add() {
    const name = header.trim();
    if (name && !columns.some((column) => column.header === name)) setColumns([...columns, { header: name, field: '', samples: [] }]);
    setHeader('');
  }
  function pressed(e: KeyboardEvent) {
    if (e.key !== 'Enter') return;
    e.preventDefault(); // it would store the chart
    add();
  }
  return (
    <details open={open} onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{t('What the columns mean')}</summary>
      <div class="stack">
        {columns.length > 0 && <ColumnMapping columns={columns} fields={fields()} value={value.columns} onChange={(mapping) => onChange({ ...value, columns: mapping })} />}
        <div class="toolbar">
          {isWorkbook(file) && <TextField label={t('Sheet')} placeholder={t('Automatic')} value={value.sheet} onChange={(sheet) => onChange({ ...value, sheet })} />}
          <TextField label={t('Header of another column')} value={header} onChange={setHeader} onKeyDown={pressed} />
          <Button icon={Plus} onClick={add}>{t('Add column')}</Button>
        </div>
      </div>
    </details>
  );
}

const isWorkbook = (file: File) => /\.(xlsx|ods)$/i.test(file.name);

/** Suggests the columns of a text file, to save typing. Only the server decides how the file is read. */
async function firstLines(file: File): Promise<MappedColumn[]> {
  const text = isWorkbook(file) ? '' : await file.slice(0, 4096).text();
  const lines = text.split(/[\r\n]+/).filter((line) => /[,;\t]/.test(line)).slice(0, 4);
  if (lines.length === 0) return [];
  const [separator] = [',', ';', '\t'].sort((a, b) => lines[0].split(b).length - lines[0].split(a).length);
  const [headers, ...rows] = lines.map((line) => line.split(separator).map((cell) => cell.trim().replace(/^"|"$/g, '')));
  const columns = headers.map((header, i) => ({ header, field: '', samples: rows.map((row) => row[i]).filter(Boolean) }));
  return columns.filter(({ header }) => header && !header.includes('\uFFFD')).slice(0, 30);
}
