// How a file of vouchers is read, before it is imported.
import { useRef } from 'preact/hooks';
import { call, UsherError } from '../api/client';
import { useLoad } from '../api/load';
import type { Api, Result } from '../api/types';
import { CharsetField, fileHeaders, needsCharset } from '../orders/CharsetField';
import { ColumnMapping, pairsOf } from '../orders/ColumnMapping';
import { FormatFields, type Format } from '../orders/ImportFormat';
import { withLabels } from '../orders/importWords';
import { plural, t } from '../text/t';
import { Loading, Notice, Problem, SelectField } from '../ui';
import { shareText } from './fields';
import { Warnings } from './Warnings';

/** A file, with the user's choices of how to parse it. */
export interface Chosen extends Format {
  file: File;
  charset: string;
  column: Map<string, string>;
  sheet: string;
}

export const choose = (file: File): Chosen => ({ file, charset: '', column: new Map(), sheet: '', currency: '', decimal: '', dates: '' });

export async function requestOf<Q extends object>({ file, charset, column, ...said }: Chosen, query: Q) {
  return { query: { ...said, column: pairsOf(column), ...query }, body: new Uint8Array(await file.arrayBuffer()), headers: fileHeaders(charset) };
}

type Preview = Partial<Result<'POST', '/v1/events/{event_id}/vouchers'>> & Pick<Api['Problem'], 'questions' | 'sheets'>;

/** Reads a file without storing it. The last preview stays while the next one loads, so that the fields keep the focus. */
export function usePreview(event_id: string, chosen: Chosen | undefined) {
  const count = useRef({ chosen, n: 0 }).current; // JSON cannot tell files apart
  if (count.chosen !== chosen) Object.assign(count, { chosen, n: count.n + 1 });
  const load = useLoad(async (signal): Promise<Preview | undefined> => {
    try {
      return chosen && await call('POST', '/v1/events/{event_id}/vouchers', { path: { event_id }, signal, timeout: 120_000, ...await requestOf(chosen, { dry_run: true, unchecked: true }) });
    } catch (error) {
      if (error instanceof UsherError && error.questions) return error as Preview;
      throw error;
    }
  }, [count.n]);
  const last = useRef<Preview>(undefined);
  return { ...load, shown: (last.current = load.value ?? last.current), ready: Boolean(load.value && !load.value.questions) };
}

const fields = (): [string, string][] => [
  ['code', t('Code')], ['percent', t('Percent')], ['amount', t('Amount')], ['currency', t('Currency')], ['uses', t('Orders for each code')],
  ['tickets', t('Tickets in all')], ['tickets_per_use', t('Tickets in each order')], ['valid_until', t('Last day')], ['ignore', t('Ignore')],
];

export function VoucherFile({ load, value, onChange }: { load: ReturnType<typeof usePreview>; value: Chosen; onChange: (value: Chosen) => void }) {
  // Only a response with questions names the sheets.
  const sheets = useRef(new WeakMap<File, string[]>()).current;
  if (load.value?.sheets) sheets.set(value.file, load.value.sheets);
  if (load.error) return <Problem error={load.error} onRetry={load.reload} />;
  if (!load.shown) return <Loading />;
  const { columns = [], questions = [], warnings = [], preview = [], read = 0, guessed } = load.shown;
  const ofColumns = questions.filter(({ option, key }) => option === 'column' && key);
  const worded = (list: Api['Warning'][]) => list.map(({ where, problem }) => ({ where, problem: withLabels(`${where}: ${problem}`, fields()) }));
  const has = (name: string) => columns.some(({ field }) => field === name);
  const names = sheets.get(value.file) ?? [];
  const examples = preview.slice(0, 3).map((voucher) => (voucher.amount || voucher.percent ? `${voucher.code} (${shareText(voucher)})` : voucher.code)).join(', ');
  return (
    <>
      {needsCharset(value.charset, questions) && <CharsetField value={value.charset} onChange={(charset) => onChange({ ...choose(value.file), charset })} />}
      {columns.length > 0 && (
        <ColumnMapping
          columns={columns} fields={fields()} value={value.column} onChange={(column) => onChange({ ...value, column })}
          questions={new Map(ofColumns.map(({ key, problem }) => [key!, withLabels(problem, fields())]))}
        />
      )}
      <div class="fields">
        {names.length > 1 && <SelectField label={t('Sheet')} value={value.sheet} options={[['', t('Automatic')], ...names.map((name): [string, string] => [name, name])]} onChange={(sheet) => onChange({ ...choose(value.file), sheet })} />}
        <FormatFields only={(['currency', 'decimal', 'dates'] as const).filter((name) => has(name === 'dates' ? 'valid_until' : 'amount'))} guessed={guessed} value={value} onChange={(change) => onChange({ ...value, ...change })} />
      </div>
      <Warnings tone="bad" warnings={worded(questions.filter((question) => !ofColumns.includes(question)))} />
      <Warnings warnings={worded(warnings)} />
      {read > 0 && <Notice>{plural('{n} voucher: {examples}', '{n} vouchers, starting with {examples}', read, { examples })}</Notice>}
    </>
  );
}
