import { useRef, useState } from 'preact/hooks';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { EventPicker } from '../events/EventPicker';
import { eventPath } from '../shell/paths';
import { formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, Confirm, FileField, LinkButton, Loading, Notice, Problem, useEdits } from '../ui';
import { CharsetField, needsCharset } from './CharsetField';
import { ColumnMapping } from './ColumnMapping';
import { MAX_FILE, noAnswers, previewFile, queryOf, sendFile, totalOf, type Answers, type Preview } from './importing';
import { ImportOptions, Questions } from './ImportOptions';
import { ImportResult } from './ImportResult';
import { bookingFields, withLabels } from './importWords';

/** Imports a file of another system's orders, into one event or into those that the file names. */
export function Import({ event }: { event?: Api['Event'] }) {
  const [picked, setPicked] = useState<Api['Event']>();
  const [chosen, setChosen] = useState<{ file?: File; count: number }>({ count: 0 });
  return (
    <div class="stack">
      <Card title={t('File')}>
        <div class="fields">
          {/* Emptied first, so that the same file can be chosen again after it was corrected. */}
          <div onClickCapture={(e) => e.target instanceof HTMLInputElement && (e.target.value = '')}>
            <FileField
              label={t('File of orders')} accept=".csv,.tsv,.txt,.xlsx,.ods" onChange={(file) => file && setChosen({ file, count: chosen.count + 1 })}
              hint={t('CSV, XLSX or ODS with a line for each ticket, such as an export of Eventbrite or pretix. Nothing is stored until you confirm.')}
            />
          </div>
          {!event && <EventPicker label={t('Event')} hint={t('Leave it empty if the file names its events.')} value={picked} onChange={setPicked} />}
        </div>
      </Card>
      {chosen.file && (chosen.file.size > MAX_FILE ? <Notice tone="bad">{t('The file is larger than 32 MB. Split it, and import each part.')}</Notice> : <FileImport key={chosen.count} file={chosen.file} event={event ?? picked} />)}
    </div>
  );
}

function FileImport({ file, event }: { file: File; event: Api['Event'] | undefined }) {
  const [answers, setAnswers] = useState(noAnswers);
  const [charset, setCharset] = useState('');
  const [confirming, setConfirming] = useState(false);
  const [result, setResult] = useState<Api['ImportedFile']>();
  useEdits(!result);
  // Read once, so that what is imported is what was previewed.
  const [bytes] = useState(() => file.arrayBuffer().then((buffer) => new Uint8Array(buffer)));
  const query = queryOf(answers, event);
  const load = useLoad(async (signal) => previewFile(await bytes, charset, query, signal), [charset, query]);
  // The last preview stays while the next one loads, so that the fields keep the focus.
  const last = useRef<Preview>(undefined);
  const preview = (last.current = load.value ?? last.current);
  const failure = Boolean(load.error) && !load.loading && <Problem error={load.error} onRetry={load.reload} />;
  if (!preview) return failure || <Loading />;

  if (result) {
    const { orders } = totalOf(result, 'imported');
    return (
      <Card title={t('Result')} actions={<LinkButton kind="primary" href={event ? eventPath(event.event_id, 'orders') : '/orders'}>{t('Show orders')}</LinkButton>}>
        <Notice tone="good">{plural('{n} order is imported.', '{n} orders are imported.', orders)} {t('The file can be corrected and imported again: orders that are here already stay as they are.')}</Notice>
        <ImportResult file={result} status="imported" />
      </Card>
    );
  }
  const answer = (change: Partial<Answers>) => setAnswers({ ...answers, ...change });
  function chooseCharset(chosen: string) {
    setCharset(chosen);
    setAnswers(noAnswers()); // they quote headers and cells as the previous charset has read them
  }
  const aboutColumn = (key = '') => preview.columns.some(({ header }) => header === key);
  const ofColumns = preview.questions.filter(({ option, key }) => option === 'column' && aboutColumn(key));
  const { orders, tickets, amounts } = totalOf(preview, 'valid');
  return (
    <div class="orders-import">
      {needsCharset(charset, preview.questions) && <div class="fields orders-charset"><CharsetField value={charset} onChange={chooseCharset} /></div>}
      {preview.columns.length > 0 && (
        <Card title={t('Columns')}>
          <ColumnMapping
            columns={preview.columns} fields={bookingFields()} value={answers.column} onChange={(column) => answer({ column })}
            questions={new Map(ofColumns.map(({ key, problem }) => [key!, withLabels(problem)]))}
          />
          <ImportOptions preview={preview} event={event} answers={answers} onChange={answer} />
        </Card>
      )}
      <Card title={t('Preview')} actions={<Button kind="primary" disabled={!load.value || orders === 0} onClick={() => setConfirming(true)}>{orders > 0 ? plural('Import {n} order', 'Import {n} orders', orders) : t('Import')}</Button>}>
        {failure}
        <div class="stack" aria-busy={load.loading}>
          {ofColumns.length > 0 && <Notice tone="warn">{plural('Say how to read this column: {headers}.', 'Say how to read these columns: {headers}.', ofColumns.length, { headers: ofColumns.map(({ key }) => key).join(', ') })}</Notice>}
          <Questions preview={preview} questions={preview.questions.filter((question) => !ofColumns.includes(question))} event={event} answers={answers} onChange={answer} />
          {preview.questions.length === 0 && <ImportResult file={preview} status="valid" />}
        </div>
      </Card>
      {confirming && (
        <Confirm title={t('Import orders')} confirm={t('Import')} onClose={() => setConfirming(false)} onConfirm={async ({ reason }) => setResult(await sendFile(await bytes, charset, query, { reason }))}>
          <Notice>
            <p><strong>{plural('Imports {n} ticket', 'Imports {n} tickets', tickets)} {plural('in {n} order.', 'in {n} orders.', orders)}</strong> {amounts.length > 0 && t('They were sold for {amount}.', { amount: amounts.map(formatMoney).join(' + ') })}</p>
            <p>{t('Nobody is charged. The other system’s barcodes do not admit, so the buyers need new tickets.')}</p>
          </Notice>
        </Confirm>
      )}
    </div>
  );
}
