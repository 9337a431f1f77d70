import { Trash2 } from 'lucide-preact';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { useEditor } from '../editor';
import { pick } from '../model/selection';
import { AreaFields } from './AreaFields';
import { Arrange } from './Arrange';
import { ChartFields } from './ChartFields';
import { duplicateSelected, mirrorCopySelected, removeSelected } from './commands';
import { DrawingFields } from './DrawingFields';
import { Floors } from './Floors';
import { RowFields } from './RowFields';
import { SeatFields } from './SeatFields';
import { SectionFields } from './SectionFields';
import { withOwners } from './subject';
import { summaryOf } from './summary';
import { TableFields } from './TableFields';
import { ViewFields } from './ViewFields';
import './properties.css';

/** The fields of what is selected, or else those of the chart. */
export function Properties() {
  const editor = useEditor();
  const [design, selection, picked] = [editor.design.value, editor.selection.value, editor.picked.value];
  const summary = summaryOf(picked);
  if (!summary) return <div class="designer-properties"><ChartFields /><Floors /></div>;

  const widened = withOwners(design, selection);
  const owned = widened === selection ? picked : pick(design, widened);
  const onlySeat = picked.seats.length === 1 ? picked.rows[0] : undefined;
  const inRows = picked.rows.some(({ row }) => row.kind !== 'table') && (!onlySeat || onlySeat.complete);
  const drawings = [...picked.drawings, ...picked.followers.filter(({ role }) => role === 'area')];
  return (
    <div class="designer-properties">
      <div class="designer-group">
        <div class="designer-selected">
          <h2>{summary}</h2>
          <Button kind="quiet" icon={Trash2} onClick={() => removeSelected(editor)}>{t('Delete')}</Button>
        </div>
        <div class="designer-buttons">
          <Button onClick={() => duplicateSelected(editor)}>{t('Duplicate')}</Button>
          <Button title={t('Copy to the other side of the chart')} onClick={() => mirrorCopySelected(editor)}>{t('Mirrored copy')}</Button>
        </div>
      </div>
      {onlySeat && <SeatFields picked={onlySeat} />}
      {inRows && <RowFields picked={picked} />}
      {owned.rows.some(({ row }) => row.kind === 'table') && <TableFields picked={owned} selection={widened} />}
      {owned.rows.length + owned.sections.length > 0 && <SectionFields picked={owned} />}
      {owned.areas.length > 0 && <AreaFields areas={owned.areas} />}
      {drawings.length > 0 && <DrawingFields drawings={drawings} />}
      <Arrange picked={picked} />
      {picked.seats.length > 0 && <ViewFields picked={picked} />}
    </div>
  );
}
