// The Paint panel, which gives seats a category or a mark, such as "wheelchair". A coat is the category or mark that is applied.
import { Accessibility, EyeOff, HeartHandshake, UsersRound } from 'lucide-preact';
import { useLayoutEffect, useMemo } from 'preact/hooks';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { CheckField } from '../../ui/fields';
import { useEditor } from '../editor';
import { summaryOf } from '../properties/summary';
import { BestAvailable } from './BestAvailable';
import { BRUSH_SIZES, type Brush } from './brush';
import { CategoryList } from './CategoryList';
import { canBeWhole, shareOfMark, type Mark } from './coat';
import { brushOf, chooseCoat, hasPaintable, Pot } from './Pot';
import { markNames } from './words';
import './paint.css';

export function Paint() {
  const editor = useEditor();
  const [brush, selected] = [brushOf(editor), hasPaintable(editor)];
  // The brush lasts while the panel is open and nothing is selected.
  useLayoutEffect(() => () => void (brushOf(editor) && (editor.tool.value = undefined)), [editor, selected]);
  return (
    <>
      <div class="designer-paint-target">
        {brush ? <BrushOptions brush={brush} /> : selected
          ? <><p>{t('Choose a category or a mark for {what}.', { what: summaryOf({ ...editor.picked.value, drawings: [], focalPoints: [] }) })}</p><Button onClick={() => editor.select([])}>{t('Deselect')}</Button></>
          : <p class="muted">{t('Choose a category or a mark and drag over seats, or select seats first.')}</p>}
      </div>
      <CategoryList />
      <Marks />
      <BestAvailable />
    </>
  );
}

function BrushOptions({ brush }: { brush: Brush }) {
  const coat = brush.coat.value;
  return (
    <>
      <label>
        {t('Brush size')}
        <input type="range" {...BRUSH_SIZES} value={brush.size.value} onInput={(e) => (brush.size.value = e.currentTarget.valueAsNumber)} />
      </label>
      {'mark' in coat && <CheckField label={t('Erase')} value={!coat.on} onChange={(erase) => (brush.coat.value = { ...coat, on: !erase })} />}
    </>
  );
}

const ICONS = { accessible: Accessibility, companion: HeartHandshake, restricted_view: EyeOff, whole: UsersRound };

function Marks() {
  const editor = useEditor();
  const [{ sections }, picked, names] = [editor.design.value, editor.picked.value, markNames()];
  const hasTables = useMemo(() => sections.some(({ rows }) => rows.some(canBeWhole)), [sections]);
  const coat = brushOf(editor)?.coat.value;
  return (
    <section class="designer-group">
      <h2>{t('Marks')}</h2>
      <ul class="designer-pots">
        {(Object.keys(ICONS) as Mark[]).filter((mark) => mark !== 'whole' || hasTables).map((mark) => {
          const [Icon, selected] = [ICONS[mark], hasPaintable(editor)];
          const state = selected ? shareOfMark(picked, mark) : coat !== undefined && 'mark' in coat && coat.mark === mark;
          return (
            <li key={mark}>
              <Pot name={names[mark]} state={state} note={mark === 'whole' ? t('Tables and boxes') : undefined} onClick={() => chooseCoat(editor, { mark, on: state !== true })}><Icon size={16} aria-hidden /></Pot>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
