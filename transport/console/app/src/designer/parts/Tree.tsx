import { Armchair, ChevronRight, Crosshair, Ellipsis, Layers, LayoutGrid, Shapes, Users, type LucideIcon } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import { t } from '../../text/t';
import { useId } from '../../ui/id';
import { useVisibleRows } from '../../ui/virtual';
import type { Selection } from '../model/selection';
import type { Line } from './lines';
import type { PartNode } from './nodes';

const ICONS: Record<PartNode['kind'], LucideIcon> = { floor: Layers, section: LayoutGrid, row: Ellipsis, seat: Armchair, area: Users, drawings: Shapes, drawing: Shapes, focus: Crosshair };

/** `toggle` adds a line to the selection or takes it out. `range` selects all from the line that was chosen last. */
export type Choosing = 'only' | 'toggle' | 'range';

interface Props {
  lines: readonly Line[];
  /** The index of the line that has the keyboard's focus. */
  active: number;
  selection: Selection;
  onActivate: (index: number) => void;
  onToggle: (index: number) => void;
  onChoose: (index: number, how: Choosing) => void;
  onDelete: () => void;
}

function shareOf(node: PartNode, selection: Selection): 'all' | 'some' | 'none' {
  const keys = selection.size > 0 ? node.keys() : [];
  const isSelected = (key: string) => selection.has(key);
  return !keys.some(isSelected) ? 'none' : keys.every(isSelected) ? 'all' : 'some';
}

const choosing = ({ shiftKey, ctrlKey, metaKey }: MouseEvent | KeyboardEvent): Choosing => (shiftKey ? 'range' : ctrlKey || metaKey ? 'toggle' : 'only');

/** Only the lines in view and the active one are rendered. The focus stays on the tree itself, so scrolling cannot take it away. */
export function Tree({ lines, active, selection, onActivate, onToggle, onChoose, onDelete }: Props) {
  const id = useId();
  const scroller = useRef<HTMLDivElement>(null);
  const [height] = useState(() => (matchMedia('(pointer: coarse)').matches ? 44 : 30));
  const { first, end } = useVisibleRows(scroller, lines.length, height);
  const rendered = [...new Set([...Array.from({ length: end - first }, (_, i) => first + i), active])].filter((i) => i < lines.length).sort((a, b) => a - b);

  function scrollTo(index: number) {
    const element = scroller.current!;
    element.scrollTop = Math.min(index * height, Math.max(element.scrollTop, (index + 1) * height - element.clientHeight));
  }
  function goTo(wanted: number, event: KeyboardEvent) {
    const index = Math.max(0, Math.min(lines.length - 1, wanted));
    scrollTo(index);
    if (event.shiftKey) onChoose(index, 'range');
    else onActivate(index);
  }
  function onKeyDown(event: KeyboardEvent) {
    const { open, parent } = lines[active];
    const page = Math.max(1, Math.floor(scroller.current!.clientHeight / height) - 1);
    const [inwards, outwards] = getComputedStyle(scroller.current!).direction === 'rtl' ? ['ArrowLeft', 'ArrowRight'] : ['ArrowRight', 'ArrowLeft'];
    const actions: Record<string, () => unknown> = {
      ArrowDown: () => goTo(active + 1, event),
      ArrowUp: () => goTo(active - 1, event),
      PageDown: () => goTo(active + page, event),
      PageUp: () => goTo(active - page, event),
      Home: () => goTo(0, event),
      End: () => goTo(lines.length - 1, event),
      [inwards]: () => (open ? goTo(active + 1, event) : open === false && onToggle(active)),
      [outwards]: () => (open ? onToggle(active) : parent >= 0 && goTo(parent, event)),
      Delete: onDelete,
      Enter: () => onChoose(active, choosing(event)),
      ' ': () => onChoose(active, event.shiftKey ? 'range' : 'toggle'),
    };
    if (event.altKey || !Object.hasOwn(actions, event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    actions[event.key]();
  }
  function toggle(event: MouseEvent, index: number) {
    event.stopPropagation();
    onToggle(index);
  }

  return (
    <div
      ref={scroller}
      class="designer-tree"
      role="tree"
      tabIndex={0}
      aria-label={t('Parts of the chart')}
      aria-multiselectable
      aria-activedescendant={`${id}-${lines[active].node.id.replace(/\s/g, '_')}`}
      onKeyDown={onKeyDown}
      onFocus={({ currentTarget }) => currentTarget.matches(':focus-visible') && scrollTo(active)}
    >
      <div role="presentation" style={{ height: `${lines.length * height}px` }}>
        {rendered.map((i) => {
          const { node, level, position, siblings, open } = lines[i];
          const [Icon, share] = [ICONS[node.kind], shareOf(node, selection)];
          return (
            <div
              key={node.id}
              id={`${id}-${node.id.replace(/\s/g, '_')}`}
              role="treeitem"
              aria-level={level}
              aria-posinset={position}
              aria-setsize={siblings}
              aria-expanded={open}
              aria-selected={share === 'all'}
              data-share={share}
              data-active={i === active}
              style={{ top: `${i * height}px`, height: `${height}px`, paddingInlineStart: `${(level - 1) * 14}px` }}
              onClick={(event) => onChoose(i, choosing(event))}
              onDblClick={() => open !== undefined && onToggle(i)}
            >
              {open === undefined ? <span class="designer-twisty" /> : <span class="designer-twisty" onClick={(event) => toggle(event, i)} onDblClick={(event) => event.stopPropagation()}><ChevronRight size={16} aria-hidden /></span>}
              <Icon size={15} aria-hidden />
              <span class="designer-part">{node.label}</span>
              {node.detail && <small>{node.detail}</small>}
              {share === 'some' && <span class="visually-hidden">{t('partly selected')}</span>}
            </div>
          );
        })}
      </div>
    </div>
  );
}
