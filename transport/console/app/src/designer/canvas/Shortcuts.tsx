import { t } from '../../text/t';
import { Dialog } from '../../ui/Dialog';
import { toolShortcuts } from '../tools/shortcuts';

type Group = [title: string, entries: [keys: string, label: string][]];

function groups(): Group[] {
  const apple = /Mac|iPhone|iPad/.test(navigator.userAgent);
  const [mod, alt, shift] = apple ? ['⌘', '⌥', '⇧'] : [t('Ctrl'), t('Alt'), t('Shift')];
  const [arrows, drag, click, enter, space] = [t('Arrows'), t('Drag'), t('Click'), t('Enter'), t('Space')];
  return [
    [t('Select'), [
      [click, t('A section; again for a row, then a seat')],
      [`${shift} + ${click}`, t('Add or remove')],
      [`${shift} + ${drag}`, t('Add or remove all in a rectangle')],
      [`${alt} + ${arrows}`, t('Go to the neighbour; with Shift, add it')],
      [t('Page Down'), t('Go to the next part')],
      [t('Page Up'), t('Go to the previous part')],
      [enter, t('Go down to a row, a seat or the next handle')],
      [`${shift} + ${enter}`, t('Widen to the row or the section')],
      [`${mod} + A`, t('Select all')],
      [t('Esc'), t('Cancel, leave the tool, or select nothing')],
    ]],
    [t('Change'), [
      [arrows, t('Move a little; with Shift, by one seat')],
      [`${shift} + ${drag}`, t('Move along one axis, or rotate in steps')],
      [`${alt} + ${drag}`, t('Move a copy')],
      [`${mod} + ${drag}`, t('Move without snapping')],
      ['.', t('Rotate clockwise')],
      [',', t('Rotate anticlockwise')],
      [`${mod} + D`, t('Duplicate, or add a point')],
      [`${mod} + C`, t('Copy')],
      [`${mod} + V`, t('Paste')],
      [t('Delete'), t('Delete the selection or the point')],
      [`${alt} + ${click}`, t('Delete a point of a shape')],
      [`${mod} + Z`, t('Undo')],
      [`${mod} + ${shift} + Z`, t('Redo')],
    ]],
    [t('Draw by keyboard'), [
      [arrows, t('Move the cursor; with Shift, far')],
      [`${mod} + ${arrows}`, t('Move the cursor a little')],
      [enter, t('Click')],
      [`${space} + ${arrows}`, t('Drag')],
    ]],
    [t('View'), [
      [`${space} + ${drag}`, t('Move the map, as do the middle button and two fingers')],
      [arrows, t('Move the map, while nothing is selected')],
      ['+', t('Zoom in')],
      ['-', t('Zoom out')],
      ['0', t('Show all')],
      ['?', t('Show this list')],
    ]],
    [t('Tools'), toolShortcuts()],
  ];
}

export function Shortcuts({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title={t('Shortcuts')} wide onClose={onClose}>
      <div class="designer-shortcuts" tabIndex={0} role="group" aria-label={t('All shortcuts')}>
        {groups().map(([title, entries]) => (
          <div key={title}>
            <h3>{title}</h3>
            <dl>{entries.map(([keys, label]) => <div key={label}><dt>{label}</dt><dd><kbd>{keys}</kbd></dd></div>)}</dl>
          </div>
        ))}
      </div>
    </Dialog>
  );
}
