// The options of an order import other than its columns, and the fields that answer the server's questions about the file.
import { useRef, useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { EventPicker } from '../events/EventPicker';
import { useChart } from '../map/seats';
import { t } from '../text/t';
import { CheckField, Notice, SelectField, TextField } from '../ui';
import { FormatFields } from './ImportFormat';
import { noAnswers, type Answers, type Preview, type Question } from './importing';
import { answerNames, withLabels } from './importWords';

interface Props {
  preview: Preview;
  event: Api['Event'] | undefined;
  answers: Answers;
  onChange: (change: Partial<Answers>) => void;
}

type Options = [string, string][];

const useAreas = (event: Api['Event'] | undefined): Options => useChart(event).value?.chart.areas.map(({ id, label }) => [id, label]) ?? [];

const named = (names: string[]): Options => names.map((name) => [name, name]);

export function ImportOptions({ preview: { sheet = '', sheets = [], guessed }, event, answers, onChange }: Props) {
  const areas = useAreas(event);
  const field = (name: 'timezone' | 'area') => ({ value: answers[name], onChange: (value: string) => onChange({ [name]: value }) });
  const usual = t('Automatic');
  return (
    <div class="fields">
      {sheets.length > 1 && <SelectField label={t('Sheet')} value={answers.sheet} options={[['', answers.sheet ? usual : t('Automatic ({sheet})', { sheet })], ...named(sheets)]} onChange={(chosen) => onChange({ ...noAnswers(), sheet: chosen })} />}
      <FormatFields guessed={guessed} value={answers} onChange={onChange} />
      <SelectField label={t('Time zone')} {...field('timezone')} options={[['', usual], ...named([...new Set(['UTC', ...Intl.supportedValuesOf('timeZone')])])]} />
      {areas.length > 0 && <SelectField label={t('Default area')} {...field('area')} options={[['', t('None')], ...areas]} />}
    </div>
  );
}

type Mapped = 'status' | 'product' | 'performance';
const isMapped = (question: Question): question is Question & { option: Mapped; key: string } => Boolean(question.key) && ['status', 'product', 'performance'].includes(question.option ?? '');

/** What stops the import, each with a field for its answer if it has one. Answered questions stay, so that the answer can be changed. */
export function Questions({ preview, questions, event, answers, onChange }: Props & { questions: Question[] }) {
  const areas = useAreas(event);
  const asked = useRef(new Map<string, Question & { option: Mapped; key: string }>()).current;
  for (const question of questions.filter(isMapped)) asked.set(`${question.option} ${question.key}`, question);
  const shown = [...asked].filter(([, question]) => questions.includes(question) || answers[question.option].has(question.key));
  const names = answerNames();

  function control({ option, key, ...question }: Question & { option: Mapped; key: string }) {
    const value = answers[option].get(key) ?? '';
    const set = (answer: string) => onChange({ [option]: new Map([...new Map(answers[option]).set(key, answer)].filter(([, said]) => said)) });
    const hint = !value && <span class="orders-problem">{withLabels(`${question.where}: ${question.problem}`)}</span>;
    const label = t('Lines with “{value}”', { value: key });
    if (option === 'performance') return <Performance {...{ label, hint, value }} onChange={set} />;
    if (option === 'product' && !event) return <Product {...{ label, hint, value }} onChange={set} />;
    const options: Options = option === 'status' ? [['import', names.import]] : [...areas, ['extra', names.extra]];
    return <SelectField {...{ label, hint, value }} onChange={set} options={[['', t('Choose…')], ...options, ['skip', names.skip]]} />;
  }
  return (
    <>
      {questions.filter((question) => !isMapped(question)).map((question, i) => <Notice key={i} tone="warn">{wordsFor(question, preview)}</Notice>)}
      {shown.map(([id, question]) => <div key={id}>{control(question)}</div>)}
    </>
  );
}

function wordsFor({ where, problem, option, key }: Question, { columns, sheet }: Preview): string {
  if (option === 'event') return t('The file does not say which event it is for. Choose the event above.');
  if (option === 'sheet' && key !== sheet) return t('The sheet “{sheet}” has orders too. Choose one under “Sheet”, and import them one by one.', { sheet: key ?? '' });
  if (option !== 'column' || key) return withLabels(`${where}: ${problem}`);
  if (columns.length < 2) return t('This is not a table of orders. It needs a line that names its columns, and then a line for each ticket.');
  return t('Say which column has the order number, and which have the seat: its id, or its row and number. For standing room, choose the area and the quantity.');
}

interface AnswerProps {
  label: string;
  hint: Parameters<typeof TextField>[0]['hint'];
  value: string;
  onChange: (value: string) => void;
}

function Performance({ label, hint, value, onChange }: AnswerProps) {
  const [event, setEvent] = useState<Api['Event']>();
  function choose(chosen: Api['Event'] | undefined, answer = chosen?.event_id ?? '') {
    setEvent(chosen);
    onChange(answer);
  }
  return (
    <fieldset>
      <EventPicker label={label} hint={hint} value={event} onChange={choose} />
      <CheckField label={answerNames().skip} value={value === 'skip'} onChange={(skip) => choose(undefined, skip ? 'skip' : '')} />
    </fieldset>
  );
}

/** Without one event there is no list of areas, so the area is typed. */
function Product({ label, hint, value, onChange }: AnswerProps) {
  const names = answerNames();
  const [area, setArea] = useState('');
  const fixed = value === 'extra' || value === 'skip' ? value : '';
  return (
    <div class="fields" onChange={(e) => e.target instanceof HTMLInputElement && onChange(area.trim())}>
      <SelectField {...{ label, hint }} value={fixed} onChange={(chosen) => onChange(chosen || area.trim())} options={[['', t('Standing room')], ['extra', names.extra], ['skip', names.skip]]} />
      {!fixed && <TextField label={t('Name of the area')} value={area} onChange={setArea} />}
    </div>
  );
}
