// The part of the Edit panel that adds, renames, reorders and deletes floors.
import { batch } from '@preact/signals';
import { ArrowDown, ArrowUp, Eye, Plus, Trash2 } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { useEditor } from '../editor';
import { addFloor, moveFloor, removeFloor, renameFloor } from '../edits/floors';
import { countSeats } from '../model/design';
import { Names } from '../model/names';
import { showFloor } from './commands';
import { LiveText } from './fields';
import { Group } from './Group';

export function Floors() {
  const editor = useEditor();
  const { floors } = editor.design.value;
  const list = useRef<HTMLOListElement>(null);
  // List items are keyed by index, because a name changes while it is typed. So when a floor is moved or added, the focus must be
  // moved to its item after the next render.
  const focusNext = useRef<{ index: number; control: string }>(undefined);
  useLayoutEffect(() => {
    const wanted = focusNext.current;
    const control = wanted && list.current?.children[wanted.index]?.querySelector<HTMLElement>(wanted.control);
    focusNext.current = undefined;
    control?.focus();
    if (control instanceof HTMLInputElement) control.select();
  });

  function add() {
    const names = new Names(floors);
    const first = floors[0] || names.take(t('Floor {n}', { n: 1 }));
    const name = names.take(t('Floor {n}', { n: floors.length + 1 }));
    focusNext.current = { index: floors.length, control: 'input' };
    batch(() => {
      editor.edit(t('Add a floor'), (design) => addFloor(design, name, first));
      showFloor(editor, name);
    });
  }
  function move(index: number, step: -1 | 1) {
    if (floors[index + step] === undefined) return;
    focusNext.current = { index: index + step, control: `[data-step='${step}']` };
    editor.edit(t('Reorder floors'), (design) => moveFloor(design, index, step));
  }
  function remove(index: number) {
    const before = countSeats(editor.design.peek());
    batch(() => {
      editor.edit(t('Delete a floor'), (design) => removeFloor(design, index));
      editor.status.value = plural('Deleted the floor {floor} with {n} seat.', 'Deleted the floor {floor} with {n} seats.', before - countSeats(editor.design.peek()), { floor: floors[index] });
    });
  }

  return (
    <Group title={t('Floors')}>
      {floors.length > 1 && (
        <ol class="designer-floor-list" ref={list}>
          {floors.map((floor, i) => {
            const named = (label: string) => ({ 'aria-label': label, title: label, kind: 'quiet' as const });
            return (
              <li key={i}>
                <Button {...named(t('Show {floor}', { floor }))} icon={Eye} aria-pressed={floor === editor.floor.value} onClick={() => showFloor(editor, floor)} />
                <LiveText
                  label={t('Name of floor {n}', { n: i + 1 })}
                  hideLabel
                  required
                  value={floor}
                  check={(name) => (name !== floor && floors.includes(name) ? t('Another floor has this name.') : undefined)}
                  edit={(design, _, name) => renameFloor(design, i, name)}
                />
                <Button {...named(t('Move {floor} up', { floor }))} icon={ArrowUp} data-step={-1} busy={i === 0} onClick={() => move(i, -1)} />
                <Button {...named(t('Move {floor} down', { floor }))} icon={ArrowDown} data-step={1} busy={i === floors.length - 1} onClick={() => move(i, 1)} />
                <Button {...named(t('Delete {floor} and all that is on it', { floor }))} icon={Trash2} onClick={() => remove(i)} />
              </li>
            );
          })}
        </ol>
      )}
      <p class="muted">{floors.length > 1 ? t('Buyers see one floor at a time, in this order.') : t('Add a floor for seats that lie above others, such as a balcony.')}</p>
      <div class="row"><Button icon={Plus} onClick={add}>{t('Add a floor')}</Button></div>
    </Group>
  );
}
