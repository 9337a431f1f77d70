// The Edit panel's fields for the selected rows. A plan has the measured counts, spacing, curve and aisles of one block of rows.
import { Plus } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { SelectField } from '../../ui/fields';
import { useEditor } from '../editor';
import { addRow, measureBlocks } from '../edits/blocks';
import { setRowFields } from '../edits/fields';
import { canReshape } from '../edits/flat';
import { measureRows, setAisles, setCurve, setRowCount, setRowSpacing, setSeatCount, setSpacing, type End } from '../edits/rows';
import { AISLE_FROM } from '../geometry/block';
import { countSeats, type Design } from '../model/design';
import { keysOfRow, pick, type Picked, type Selection } from '../model/selection';
import { METRE } from '../tools/metres';
import { Check, Choice, Length, Slider } from './controls';
import { LiveNumber, LiveText } from './fields';
import { Group } from './Group';
import { common, commonNumber, parseList, rounded } from './values';

/** The rows of more sections are not measured, which would slow down every edit of a whole stadium. */
const MAX_SECTIONS = 20;
/** The most that can be typed: rows in a block, seats in a row, and seats in all selected blocks. */
const MAX_COUNTS = { rows: 200, seats: 500, all: 50_000 };
/** Degrees. The slider covers the usual curves, and the field a horseshoe too. */
const CURVE = { slider: 180, field: 340 };

/** Returns the selected seats that are not at tables. */
const inRows = (design: Design, selection: Selection): Selection => new Set(pick(design, selection).rows.flatMap(({ row }) => (row.kind === 'table' ? [] : keysOfRow(row))));

export function RowFields({ picked }: { picked: Picked }) {
  const rows = picked.rows.filter(({ row }) => row.kind !== 'table');
  const sections = new Set(rows.map(({ section }) => section)).size;
  return (
    <Group title={t('Rows')}>
      {sections > MAX_SECTIONS ? <p class="muted">{t('To reshape rows, select those of at most {n} sections.', { n: MAX_SECTIONS })}</p> : <Shape picked={picked} />}
      <div class="designer-pairs">
        <Choice
          label={t('Kind')}
          value={common(rows, ({ row }) => row.kind ?? 'row')}
          options={[['row', t('Row')], ['box', t('Box')], ['booth', t('Booth')]]}
          edit={(design, selection, kind) => setRowFields(design, inRows(design, selection), { kind: kind === 'row' ? undefined : kind })}
        />
        <Check label={t('Sold whole')} value={common(rows, ({ row }) => row.whole ?? false)} edit={(design, selection, whole) => setRowFields(design, inRows(design, selection), { whole: whole || undefined })} />
      </div>
    </Group>
  );
}

function Shape({ picked }: { picked: Picked }) {
  const editor = useEditor();
  const design = editor.design.value;
  const [end, setEnd] = useState<End>('right');
  const plans = useMemo(() => measureBlocks(design, picked.rows), [design, picked]);
  if (!picked.rows.some(({ row }) => canReshape(design, row))) return <p class="muted">{t('These chairs belong to a shape. To change their number, draw the box again, or duplicate or delete chairs.')}</p>;
  if (plans.length === 0) return <p class="muted">{t('These seats lie along no line or curve, so they can only be moved.')}</p>;
  const limit = (most: number, each: number) => Math.max(1, Math.min(most, Math.floor(MAX_COUNTS.all / each)));
  const seats = common(plans, (plan) => plan.seats);
  const longest = plans.reduce((most, plan) => Math.max(most, plan.seats), 1);
  const aisles = common(plans, (plan) => plan.aisles.join(', '));
  const curve = { label: t('Curve (°)'), value: commonNumber(plans, (plan) => plan.curve, 0.5), edit: setCurve, disabled: longest < 3 };
  // A narrower gap would not count as an aisle, for the server or for this panel.
  const narrowest = rounded(((AISLE_FROM - 1) * plans.reduce((most, { spacing }) => Math.max(most, spacing), 0)) / METRE + 0.015, 2);

  function checkAisles(text: string) {
    return parseList(text)?.every((after) => after > 0 && after < longest) ? undefined : t('Enter numbers from 1 to {max}, with commas between them.', { max: longest - 1 });
  }
  function append() {
    editor.edit(t('Add a row'), addRow);
    const added = countSeats(editor.design.peek()) - countSeats(design);
    editor.status.value = added > 0 ? plural('Added {n} seat.', 'Added {n} seats.', added) : t('The curve leaves no room for another row.');
  }
  return (
    <>
      <div class="designer-pairs">
        <LiveNumber label={t('Number of rows')} min={1} max={limit(MAX_COUNTS.rows, plans.reduce((sum, plan) => sum + plan.seats, 0))} value={common(plans, (plan) => plan.rows)} edit={setRowCount} />
        <Button icon={Plus} onClick={append}>{t('Add a row')}</Button>
        <LiveNumber label={t('Seats in a row')} min={1} max={limit(MAX_COUNTS.seats, picked.rows.length)} value={seats} edit={(before, selection, count) => setSeatCount(before, selection, count, end)} />
        <SelectField label={t('Add or remove at')} value={end} onChange={setEnd} options={[['right', t('Right end')], ['left', t('Left end')], ['both', t('Both ends')]]} />
        <Length label={t('Seat spacing (m)')} min={0.25} max={10} step={0.05} disabled={longest < 2} value={commonNumber(plans, (plan) => plan.spacing)} edit={setSpacing} />
        <Length label={t('Row spacing (m)')} min={0.3} max={10} step={0.05} disabled={plans.every((plan) => plan.rows < 2)} value={commonNumber(plans, (plan) => plan.rowSpacing)} edit={setRowSpacing} />
        <LiveNumber {...curve} min={-CURVE.field} max={CURVE.field} step={5} />
        <Slider {...curve} min={-CURVE.slider} max={CURVE.slider} />
        <LiveText
          label={t('Aisles after seats')}
          placeholder={t('None')}
          disabled={longest < 2}
          value={aisles}
          check={checkAisles}
          edit={(before, selection, text) => setAisles(before, selection, parseList(text)!, measureRows(before, selection)!.aisleWidth)}
        />
        <Length
          label={t('Aisle width (m)')}
          min={narrowest}
          max={20}
          step={0.05}
          disabled={!aisles}
          value={commonNumber(plans, (plan) => plan.aisleWidth)}
          edit={(before, selection, width) => setAisles(before, selection, measureRows(before, selection)!.aisles, width)}
        />
      </div>
      <small class="muted">{t('Seats and aisles are counted in the front row, from the left as the audience sees it.')}</small>
    </>
  );
}
