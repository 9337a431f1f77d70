// The part of the Edit panel that positions, rotates, mirrors, aligns and distributes the selection.
import {
  AlignCenterHorizontal, AlignCenterVertical, AlignEndHorizontal, AlignEndVertical, AlignHorizontalDistributeCenter, AlignStartHorizontal, AlignStartVertical,
  AlignVerticalDistributeCenter, FlipHorizontal2, FlipVertical2, RotateCcw, RotateCw, type LucideIcon,
} from 'lucide-preact';
import { useState } from 'preact/hooks';
import { middleOf } from '../../../../../web/static/event/box.js';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { useEditor } from '../editor';
import { move } from '../edits/move';
import { boxOfPicked } from '../geometry/bounds';
import { shift } from '../geometry/plane';
import type { Design } from '../model/design';
import { pick, type Picked, type Selection } from '../model/selection';
import { alignSelected, distributeSelected, mirrorSelected, rotateSelected } from './commands';
import { FARTHEST, Length } from './controls';
import { LiveNumber } from './fields';
import { Group } from './Group';

function moveTo(design: Design, selection: Selection, axis: 'x' | 'y', to: number): Design {
  const by = to - middleOf(boxOfPicked(design, pick(design, selection))!)[axis];
  return Math.abs(by) < 1e-9 ? design : move(design, selection, axis === 'x' ? shift(by, 0) : shift(0, by));
}

export function Arrange({ picked }: { picked: Picked }) {
  const editor = useEditor();
  const [angle, setAngle] = useState(15);
  const middle = middleOf(boxOfPicked(editor.design.value, picked)!);
  const parts = picked.seats.length + picked.areas.length + picked.drawings.length + picked.focalPoints.length;
  const position = (axis: 'x' | 'y') => ({ min: -FARTHEST, max: FARTHEST, step: 0.25, value: middle[axis], edit: (design: Design, selection: Selection, to: number) => moveTo(design, selection, axis, to) });
  const button = (icon: LucideIcon, label: string, act: () => void, possible = true) => <Button kind="quiet" icon={icon} aria-label={label} title={label} disabled={!possible} onClick={act} />;
  return (
    <Group title={t('Arrange')}>
      <div class="designer-pairs">
        <Length label={t('X (m)')} {...position('x')} />
        <Length label={t('Y (m)')} {...position('y')} />
        <LiveNumber label={t('Rotate by (°)')} min={-360} max={360} decimals={1} step={5} value={angle} onChange={setAngle} />
        <div class="designer-icons">
          {button(RotateCcw, t('Rotate anticlockwise'), () => rotateSelected(editor, -angle))}
          {button(RotateCw, t('Rotate clockwise'), () => rotateSelected(editor, angle))}
          {button(FlipVertical2, t('Mirror left and right'), () => mirrorSelected(editor, 'left-right'))}
          {button(FlipHorizontal2, t('Mirror top and bottom'), () => mirrorSelected(editor, 'top-bottom'))}
        </div>
      </div>
      <div class="designer-icons">
        {button(AlignStartVertical, t('Align left'), () => alignSelected(editor, 'left'), parts > 1)}
        {button(AlignCenterVertical, t('Align centres'), () => alignSelected(editor, 'centre'), parts > 1)}
        {button(AlignEndVertical, t('Align right'), () => alignSelected(editor, 'right'), parts > 1)}
        {button(AlignStartHorizontal, t('Align top'), () => alignSelected(editor, 'top'), parts > 1)}
        {button(AlignCenterHorizontal, t('Align middles'), () => alignSelected(editor, 'middle'), parts > 1)}
        {button(AlignEndHorizontal, t('Align bottom'), () => alignSelected(editor, 'bottom'), parts > 1)}
        {button(AlignHorizontalDistributeCenter, t('Distribute horizontally'), () => distributeSelected(editor, 'x'), parts > 2)}
        {button(AlignVerticalDistributeCenter, t('Distribute vertically'), () => distributeSelected(editor, 'y'), parts > 2)}
      </div>
    </Group>
  );
}
