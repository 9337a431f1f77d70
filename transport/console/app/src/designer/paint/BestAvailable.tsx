// The part of the Paint panel that shows the order in which "best available" sells seats, and moves the focal point that decides
// it.
import { batch } from '@preact/signals';
import { ArrowDown, ArrowLeft, ArrowRight, ArrowUp, Crosshair } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { css } from '../../../../../web/static/map/colour.js';
import { formatNumber } from '../../text/format';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { SelectField } from '../../ui/fields';
import { useEditor, useOverlay } from '../editor';
import { move } from '../edits/move';
import { shift } from '../geometry/plane';
import { focalKey } from '../model/design';
import { focusOf, saleOrder } from './best';
import { RAMP, rampOverlay } from './ramp';

export function BestAvailable() {
  const { categories } = useEditor().design.value;
  const [shown, setShown] = useState(false);
  const [wanted, setWanted] = useState('');
  const category = categories.find(({ name }) => name === wanted)?.name;
  return (
    <section class="designer-group">
      <h2>{t('Best available')}</h2>
      <label class="check">
        <input type="checkbox" role="switch" checked={shown} onChange={(e) => setShown(e.currentTarget.checked)} />
        {t('Show the order of sale')}
      </label>
      {shown && categories.length > 1 && <SelectField label={t('Buyers ask for')} value={category ?? ''} onChange={setWanted} options={[['', t('Any category')], ...categories.map(({ name }): [string, string] => [name, name])]} />}
      {shown && <Order category={category} />}
      <FocalPoint />
      {shown && <small class="muted">{t('This is the order for buyers who each ask for one seat, if the event allows single seats to be left over. The seat nearest to the focal point goes first, on any floor, also if its view is restricted. A party gets the adjacent seats whose middle is nearest.')}</small>}
    </section>
  );
}

function Order({ category }: { category: string | undefined }) {
  const editor = useEditor();
  const [design, floor, dragged] = [editor.shown.value, editor.floor.value, editor.draggedFocus.value];
  const order = useMemo(() => saleOrder(dragged ? { ...design, focalPoints: design.focalPoints.with(0, dragged) } : design, category), [design, dragged, category]);
  useOverlay(useMemo(() => rampOverlay(order, floor), [order, floor]));
  const first = order.seats[order.ranks.indexOf(1)];
  if (!first) return <p role="status">{t('No seat would be sold.')}</p>;
  return (
    <div class="designer-ramp">
      <div aria-hidden>{RAMP.map((colour) => <span key={colour} style={{ background: css(colour) }} />)}</div>
      <small><span>{t('Sold first')}</span><span>{t('Sold last, of {n}', { n: formatNumber(order.count) })}</span></small>
      <p role="status">{t('The best seat is {section}, row {row}, seat {number}.', { section: first.section.name, row: first.row, number: first.seat.number })}</p>
      {order.count < order.seats.length && (
        <small class="designer-unsold">
          {category === undefined ? t('Not sold this way: wheelchair and companion seats, and whole tables.') : t('Not sold this way: other categories, wheelchair and companion seats, and whole tables.')}
        </small>
      )}
    </div>
  );
}

const FOCUS = new Set([focalKey(0)]);

function FocalPoint() {
  const editor = useEditor();
  const { length } = editor.design.value.focalPoints;
  const steps = [
    { key: 'ArrowLeft', icon: ArrowLeft, label: t('Move the focal point left'), dx: -1, dy: 0 },
    { key: 'ArrowUp', icon: ArrowUp, label: t('Move the focal point up'), dx: 0, dy: -1 },
    { key: 'ArrowDown', icon: ArrowDown, label: t('Move the focal point down'), dx: 0, dy: 1 },
    { key: 'ArrowRight', icon: ArrowRight, label: t('Move the focal point right'), dx: 1, dy: 0 },
  ];

  function select() {
    batch(() => {
      editor.tool.value = undefined;
      if (length === 0) editor.edit(t('Set the focal point'), (design) => ({ ...design, focalPoints: [focusOf(design)] }));
      editor.reveal(FOCUS);
      editor.status.value = t('The focal point is selected. Drag it, or move it with the arrow keys.');
    });
  }
  function nudge({ dx, dy }: (typeof steps)[number], far: boolean) {
    const by = far ? 5 * SEAT_PITCH : SEAT_PITCH / 2;
    editor.edit(t('Move the focal point'), (design) => move(design, FOCUS, shift(dx * by, dy * by)), 'focal-point');
  }
  function onKeyDown(event: KeyboardEvent) {
    const step = steps.find(({ key }) => key === event.key);
    if (!step || length === 0) return;
    event.preventDefault();
    event.stopPropagation();
    nudge(step, event.shiftKey);
  }
  return (
    <>
      <div class="designer-focal" onKeyDown={onKeyDown}>
        <Button icon={Crosshair} onClick={select}>{length > 0 ? t('Select the focal point') : t('Set a focal point')}</Button>
        {editor.selection.value.has(focalKey(0)) && steps.map((step) => <Button key={step.key} icon={step.icon} aria-label={step.label} onClick={(event) => nudge(step, event.shiftKey)} />)}
      </div>
      {length === 0 && <small class="muted">{t('Without one, the best seats are those in the middle of the chart.')}</small>}
      {length > 1 && <small class="muted">{t('The chart has {n} focal points. Only the first counts.', { n: length })}</small>}
    </>
  );
}
