// The Label panel, which names the selected rows and numbers their seats. The map shows a preview until the user applies it. A
// scheme is a rule for generating labels, and `KEEP` is the choice that changes nothing.
import { effect } from '@preact/signals';
import { Tags } from 'lucide-preact';
import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Empty, Notice } from '../../ui/display';
import { SelectField, TextField } from '../../ui/fields';
import { useEditor, useOverlay, type Editor } from '../editor';
import { seatsOf, type Design } from '../model/design';
import { rings } from '../paint/dots';
import { MAX_TEXT } from '../model/rules';
import { hasScheme, KEEP, outcomeOf, type Choice, type Outcome } from './choice';
import { contentsOf, suitable } from './contents';
import { stageOf } from './facing';
import { layOut, type Join, type Layout } from './layout';
import { RowFields } from './RowFields';
import { sampleOfNames, sampleOfNumbers } from './sample';
import { SeatFields } from './SeatFields';
import { printable, Sample } from './SequenceFields';
import './labels.css';

export function Labels() {
  const editor = useEditor();
  if (editor.picked.value.seats.length > 0) return <LabelForm />;
  const sections = editor.design.value.sections.filter(({ floor, rows }) => floor === editor.floor.value && rows.length > 0);
  return (
    <Empty icon={Tags} title={t('Select the seats to label')}>
      <p>{t('You can label one seat, a row, a block or the whole floor at once.')}</p>
      {sections.length > 0 && <Button onClick={() => editor.select(sections.flatMap(seatsOf).map(({ seat_id }) => seat_id))}>{t('Select all seats')}</Button>}
    </Empty>
  );
}

/** The schemes that each editor has applied last. */
const lastApplied = new WeakMap<Editor, Choice>();

function LabelForm() {
  const editor = useEditor();
  const [design, selection, picked] = [editor.design.value, editor.selection.value, editor.picked.value];
  const [chosen, setChosen] = useState({ selection, choice: KEEP });
  if (chosen.selection !== selection) setChosen({ selection, choice: KEEP });
  const choice = chosen.selection === selection ? chosen.choice : KEEP;
  const set = (fields: Partial<Choice>) => setChosen({ selection, choice: { ...choice, ...fields } });

  const [counts, { join }] = [hasScheme(choice), choice];
  const has = useMemo(() => contentsOf(design, selection, picked), [design, selection, picked]);
  const layout = useMemo(() => (counts ? layOut(design, selection, join) : undefined), [counts, design, selection, join]);
  const outcome = useMemo(() => (choice === KEEP ? undefined : outcomeOf(design, picked, layout, choice)), [design, picked, layout, choice]);
  const next = outcome && outcome.design !== design ? outcome.design : undefined;
  usePreview(design, next);

  function apply(event: Event) {
    event.preventDefault();
    if (!next) return;
    if (counts) lastApplied.set(editor, choice);
    setChosen({ selection, choice: KEEP });
    editor.edit(t('Label'), () => next);
    editor.status.value = plural('Labelled {n} seat.', 'Labelled {n} seats.', picked.seats.length);
  }
  const last = lastApplied.get(editor);
  const repeated = last && choice === KEEP ? suitable(last, has) : undefined;
  const shown = layout && outcome && !outcome.flaw ? { layout, ...outcome.labels } : undefined;
  const [{ row }] = picked.rows;
  return (
    <form class="designer-labels" onSubmit={apply}>
      <h2>{plural('Label {n} seat', 'Label {n} seats', picked.seats.length)}</h2>
      {has.oneRow && <TextField label={row.kind === 'box' ? t('Box name') : row.kind ? t('Table name') : t('Row name')} maxLength={MAX_TEXT} value={choice.name ?? row.name} onChange={(text) => set({ name: printable(text) })} />}
      {!has.oneRow && has.rows && <RowFields kind="rows" value={choice.rows} onChange={(rows) => set({ rows })} severalSections={has.rowsInSections} sample={shown && choice.rows && sampleOfNames(shown.layout.lines, shown.names)} />}
      {!has.oneRow && has.tables && <RowFields kind="tables" value={choice.tables} onChange={(tables) => set({ tables })} severalSections={has.tablesInSections} sample={shown && choice.tables && sampleOfNames(shown.layout.tables, shown.names)} />}
      {has.oneSeat
        ? <TextField label={t('Seat number')} maxLength={MAX_TEXT} value={choice.number ?? picked.seats[0].number} onChange={(text) => set({ number: printable(text) })} />
        : (
          <SeatFields value={choice.seats} onChange={(seats) => set({ seats })} seating={has.seating} severalSections={has.rowsInSections}>
            {shown && choice.seats && <SeatSamples {...shown} rows={choice.seats.nextRow === 'restart' ? 1 : 2} />}
          </SeatFields>
        )}
      {has.rows && picked.rows.length > 1 && (choice.rows || choice.seats) && <JoinField value={join} severalSections={has.rowsInSections} onChange={(value) => set({ join: value })} />}
      {has.seating !== 'tables' && !has.oneSeat && <Directions design={design} floor={picked.rows[0].section.floor} />}
      <div class="designer-apply">
        {outcome && <Warnings outcome={outcome} changes={Boolean(next)} />}
        <div class="row">
          <Button type="submit" kind="primary" busy={!next}>{t('Apply')}</Button>
          {choice !== KEEP && <Button onClick={() => setChosen({ selection, choice: KEEP })}>{t('Reset')}</Button>}
          {repeated && hasScheme(repeated) && <Button onClick={() => set(repeated)}>{t('Same as last time')}</Button>}
        </div>
      </div>
    </form>
  );
}

/** Shows `next` on the map whenever nothing else is previewed, such as a drag. */
function usePreview(design: Design, next: Design | undefined) {
  const editor = useEditor();
  useLayoutEffect(() => {
    if (!next) return undefined;
    const stop = effect(() => {
      if (!editor.preview.value && editor.design.value === design) editor.preview.value = next;
    });
    return () => {
      stop();
      if (editor.preview.peek() === next) editor.preview.value = undefined;
    };
  }, [editor, design, next]);
}

function SeatSamples({ layout: { lines, tables }, numbers, rows }: Outcome['labels'] & { layout: Layout; rows: number }) {
  const captions = [t('Front row, from left to right'), t('Next row')];
  if (lines.length > 0) return <>{lines.slice(0, rows).map(({ seats }, i) => <Sample key={i} caption={captions[i]} text={sampleOfNumbers(seats, numbers, true)} />)}</>;
  const [{ round, lines: within }] = tables;
  return <Sample caption={round ? t('First table, clockwise from the top') : t('First box, line by line')} text={within.map((seats) => sampleOfNumbers(seats, numbers, false)).filter(Boolean).join(' / ')} />;
}

function JoinField({ value, onChange, severalSections }: { value: Join; onChange: (join: Join) => void; severalSections: boolean }) {
  const options: [Join, string][] = [['section', severalSections ? t('Are one row, within a section') : t('Are one row')], ['none', t('Are separate rows')]];
  if (severalSections) options.splice(1, 0, ['all', t('Are one row, across sections')]);
  return <SelectField label={t('Rows side by side')} value={value} options={options} onChange={onChange} />;
}

function Directions({ design, floor }: { design: Design; floor: string }) {
  const known = useMemo(() => stageOf(design, floor) !== undefined, [design, floor]);
  return <small class="muted">{known ? t('Left and right are those of the audience, looking at the stage.') : t('There is no stage, so the audience looks towards the row that was drawn first. Left and right are theirs.')}</small>;
}

function Warnings({ outcome: { flaw, doubled }, changes }: { outcome: Outcome; changes: boolean }) {
  const floor = useEditor().floor.value;
  useOverlay(useMemo(() => (doubled.length > 0 ? rings(doubled.filter(({ section }) => section.floor === floor).flatMap(({ seats }) => seats), 'bad') : undefined), [doubled, floor]));
  if (flaw === 'start') return <Notice tone="bad">{t('The first label must be one of those that you count with.')}</Notice>;
  if (flaw === 'length') return <Notice tone="bad">{t('A label would have more than {n} characters.', { n: MAX_TEXT })}</Notice>;
  if (!changes) return <small class="muted" role="status">{t('They have these labels already.')}</small>;
  if (doubled.length === 0) return <small class="muted" role="status">{t('The map shows a preview.')}</small>;
  const [{ section, row, number }] = doubled;
  const example = t('{section}, row {row}, seat {number}', { section: section.name, row, number });
  return <Notice tone="warn">{plural('{n} label would be doubled: {example}.', '{n} labels would be doubled, such as {example}.', doubled.length, { example })}</Notice>;
}
