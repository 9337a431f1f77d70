import { t } from '../../text/t';
import { useEditor } from '../editor';
import { setRowFields } from '../edits/fields';
import { measureTables, reshapeTables } from '../edits/tables';
import type { TablePlan } from '../geometry/table';
import type { Design } from '../model/design';
import { keysOfRow, pick, type Picked, type Selection } from '../model/selection';
import { MOST } from '../tools/settings';
import { Check, Choice } from './controls';
import { LiveNumber } from './fields';
import { Group } from './Group';
import { withOwners } from './subject';
import { common } from './values';

const reshaped = (design: Design, selection: Selection, change: Partial<TablePlan>) => reshapeTables(design, withOwners(design, selection), change);

function setWhole(design: Design, selection: Selection, whole: boolean): Design {
  const chairs = pick(design, withOwners(design, selection)).rows.flatMap(({ row }) => (row.kind === 'table' ? keysOfRow(row) : []));
  return setRowFields(design, new Set(chairs), { whole: whole || undefined });
}

export function TableFields({ picked, selection }: { picked: Picked; selection: Selection }) {
  const plans = measureTables(useEditor().design.value, selection);
  const shape = common(plans, (plan) => plan.shape);
  const tables = picked.rows.filter(({ row }) => row.kind === 'table');
  return (
    <Group title={plans.length > 1 ? t('Tables') : t('Table')}>
      <div class="designer-pairs">
        <Choice label={t('Shape')} value={shape} options={[['round', t('Round')], ['rectangular', t('Rectangular')]]} edit={(design, keys, chosen) => reshaped(design, keys, { shape: chosen })} />
        <LiveNumber label={t('Chairs')} min={1} max={MOST.chairs} value={common(plans, (plan) => plan.chairs)} edit={(design, keys, chairs) => reshaped(design, keys, { chairs })} />
      </div>
      {shape === 'rectangular' && plans.every(({ chairs }) => chairs >= 4) && (
        <Check label={t('A chair at each end')} value={common(plans, (plan) => plan.ends)} edit={(design, keys, ends) => reshaped(design, keys, { ends })} />
      )}
      <Check label={t('Sold whole')} value={common(tables, ({ row }) => row.whole ?? false)} edit={setWhole} />
    </Group>
  );
}
