import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { useLocation, useSearch } from 'wouter-preact';
import type { Attempt } from '../api/action';
import { call, saveAs, UsherError } from '../api/client';
import { useLoad, useSettled } from '../api/load';
import type { Api, Query } from '../api/types';
import { Warnings } from '../events/Warnings';
import { CharsetField, fileHeaders, needsCharset } from '../orders/CharsetField';
import { pairsOf } from '../orders/ColumnMapping';
import { chartPath, designPath } from '../shell/paths';
import { plural, t } from '../text/t';
import { Button, Card, CheckField, FileField, Form, Loaded, Notice, Page, toast } from '../ui';
import { ChartContents } from './ChartContents';
import { findEntry } from './lists';
import { inWords } from './places';
import { NO_READING, ReadingField, type Reading } from './ReadingField';
import { idFor, isChartId, ShortNameField } from './ShortName';

const EXAMPLE = 'Section,Row,Seat,Category,Capacity\r\nStalls,A,1-14,Front,\r\nStalls,B,1-16,Front,\r\nStalls,C,1-18,Rear,\r\nBalcony,A,1-12,Rear,\r\nPit,,,Standing,50\r\n';

async function put(chartId: string, file: File, { charset, sheet, columns, choices }: Reading, query: Query<'PUT', '/v1/charts/{chart_id}'>, options: Partial<Attempt> & { signal?: AbortSignal }) {
  const body = new Uint8Array(await file.arrayBuffer());
  return call('PUT', '/v1/charts/{chart_id}', { ...options, path: { chart_id: chartId }, query: { ...query, ...choices, sheet, column: pairsOf(columns) }, body, headers: fileHeaders(charset), timeout: 120_000 });
}

type Trial = { report?: Api['ChartReport'] } & Pick<Api['Problem'], 'problems' | 'questions' | 'read_as'>;

const formats = (): Record<Api['ChartReport']['format'], string> => ({
  csv: t('Read as a spreadsheet in CSV.'), tsv: t('Read as a spreadsheet in CSV.'), xlsx: t('Read as an Excel workbook.'), ods: t('Read as an OpenDocument workbook.'),
  pretix: t('Read as a seating plan from pretix.'), seatsio: t('Read as a chart from seats.io.'), usher: t('Read as a chart from Usher.'),
});

/** A file is tried first, and stored only once the person has seen what Usher makes of it. `?chart=` names a chart to replace. */
export function ChartUpload() {
  const [, navigate] = useLocation();
  const [chosen, setChosen] = useState<{ file?: File; round: number }>({ round: 0 });
  const [typedId, setTypedId] = useState(new URLSearchParams(useSearch()).get('chart') ?? undefined);
  const [reading, setReading] = useState(NO_READING);
  const [designing, setDesigning] = useState(false);
  const { file, round } = chosen;
  const chartId = typedId ?? (file ? idFor(file.name.replace(/\.\w+$/, '')) : '');
  const settledId = useSettled(chartId);
  const existing = useLoad(async (signal) => (isChartId(settledId) ? findEntry(settledId, signal) : null), [settledId]);
  const trial = useLoad(async (signal): Promise<Trial> => {
    if (!file) return {};
    return put('trial', file, reading, { dry_run: true, with_chart: true }, { signal }).then((report) => ({ report }), (error: unknown) => {
      if (error instanceof UsherError && error.code === 'bad_chart') return error as Trial;
      throw error;
    });
  }, [round, reading.charset, reading.sheet, [...reading.columns], reading.choices]);
  const { report, problems, questions } = trial.value ?? {};
  const { chart: replaced, draft } = existing.value ?? {};
  const allowsDuplicates = reading.choices.allow_duplicate_seats ?? false;
  const hasDuplicates = allowsDuplicates || problems?.some(({ problem }) => problem.includes('allow_duplicate_seats'));
  const checked = report && settledId === chartId && !existing.loading;

  function choose(next: File | undefined) {
    setChosen({ file: next, round: round + 1 });
    setReading(NO_READING);
  }
  async function store(attempt: Attempt) {
    await put(chartId, file!, reading, {}, attempt);
    toast(t('The chart is stored.'));
    navigate(designing ? designPath(chartId) : chartPath(chartId));
  }
  return (
    <Page title={t('Upload a chart')}>
      <Form submit={replaced ? t('Replace chart') : t('Store chart')} disabled={!checked} onSubmit={store}>
        <Card title={t('Your file')} actions={<Button kind="quiet" icon={Download} onClick={() => saveAs(new Response(EXAMPLE), 'example-chart.csv')}>{t('Download an example')}</Button>}>
          <div class="fields">
            <FileField label={t('File')} hint={report ? formats()[report.format] : t('A spreadsheet with a line for each row or seat, or a plan from seats.io, pretix or Usher.')} accept=".csv,.tsv,.txt,.xlsx,.ods,.json" onChange={choose} />
            <ShortNameField value={chartId} onChange={setTypedId} />
            {needsCharset(reading.charset, questions) && <CharsetField value={reading.charset} onChange={(charset) => setReading({ ...NO_READING, charset })} />}
          </div>
          {replaced && (
            <Notice tone="warn">
              {t('This replaces the chart of that name.')} {replaced.events > 0 && plural('{n} event keeps its version until you move it in its settings.', '{n} events keep their versions until you move them in their settings.', replaced.events)}
            </Notice>
          )}
          {draft?.edited && <Notice tone="warn">{t('That name has unpublished changes in the designer. They stay in its draft.')}</Notice>}
          {file && <ReadingField key={`${round} ${reading.charset}`} readAs={(report ?? trial.value)?.read_as} rejected={Boolean(problems)} value={reading} onChange={setReading} />}
          {hasDuplicates && (
            <CheckField
              label={t('Allow duplicate seats')} hint={t('Seats with the same section, row and number are each sold.')} value={allowsDuplicates}
              onChange={(allow_duplicate_seats) => setReading({ ...reading, choices: { ...reading.choices, allow_duplicate_seats } })}
            />
          )}
        </Card>
        {file && (
          <Loaded load={trial}>
            {() => report ? <ChartContents report={report} /> : problems && (
              <Card title={t('This file cannot be used yet')}><Warnings warnings={problems.map(inWords)} places tone="bad" /></Card>
            )}
          </Loaded>
        )}
        {report && <CheckField label={t('Then open it in the designer')} hint={t('There you can bend rows, move sections and add a stage.')} value={designing} onChange={setDesigning} />}
      </Form>
    </Page>
  );
}
