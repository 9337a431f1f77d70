// The form that renames, recolours, reorders or deletes a category. The `heir` of a deleted category is the one that gets its
// seats.
import { batch } from '@preact/signals';
import { ArrowDown, ArrowUp, Trash2 } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { SelectField } from '../../ui/fields';
import { useId } from '../../ui/id';
import { useEditor } from '../editor';
import { LiveText } from '../properties/fields';
import { changeCategory, isFreeName, moveCategory, PALETTE, removeCategory, renameCategory } from './categories';

interface Props {
  /** The category is known by its place, because its name changes with every keystroke. */
  index: number;
  colour: string;
  /** Its seats and standing places. */
  places: number;
  onMoved: (index: number) => void;
  onClose: () => void;
}

export function CategoryEditor({ index, colour, places, onMoved, onClose }: Props) {
  const editor = useEditor();
  const { categories } = editor.design.value;
  const { name, display_name = '' } = categories[index];
  const [deleting, setDeleting] = useState(false);
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    box.current!.querySelector<HTMLElement>(deleting ? 'select' : 'input')!.focus();
    box.current!.scrollIntoView({ block: 'nearest' });
  }, [deleting]);

  function moveTo(to: number) {
    if (!(to in categories)) return;
    editor.edit(t('Reorder categories'), (design) => moveCategory(design, name, to));
    editor.status.value = t('{name} is number {place} of {n}.', { name, place: to + 1, n: categories.length });
    onMoved(to);
  }
  function remove(heir: string) {
    onClose();
    batch(() => {
      editor.edit(t('Delete a category'), (design) => removeCategory(design, name, heir));
      if (editor.category.peek() === name) editor.category.value = heir;
      editor.status.value = t('Deleted {what}.', { what: name });
    });
  }
  return (
    <div ref={box} class="designer-category designer-group" role="group" aria-label={t('Category {name}', { name })}>
      {deleting ? <Deletion name={name} places={places} onDelete={remove} onCancel={() => setDeleting(false)} /> : (
        <>
          <LiveText label={t('Category name')} required value={name} hint={t('Events set their prices by this name.')}
            check={(text) => (text === name || isFreeName(editor.design.peek(), text) ? undefined : t('Another category has this name.'))}
            edit={(design, _, text) => renameCategory(design, design.categories[index].name, text)} />
          <LiveText label={t('Name for buyers')} value={display_name} placeholder={name} edit={(design, _, text) => changeCategory(design, name, { display_name: text || undefined })} />
          <Colours value={colour} onChange={(color, series) => editor.edit(t('Colour'), (design) => changeCategory(design, name, { color }), series && `colour ${name}`)} />
          <div class="row">
            <Button icon={ArrowUp} aria-label={t('Move up')} title={t('Move up')} busy={index === 0} onClick={() => moveTo(index - 1)} />
            <Button icon={ArrowDown} aria-label={t('Move down')} title={t('Move down')} busy={index === categories.length - 1} onClick={() => moveTo(index + 1)} />
            <Button icon={Trash2} aria-label={t('Delete the category')} title={t('Delete the category')} onClick={() => (places > 0 ? setDeleting(true) : remove(''))} />
            <Button onClick={onClose}>{t('Done')}</Button>
          </div>
        </>
      )}
    </div>
  );
}

/** `series` is set while a colour is dragged through the browser's picker. */
function Colours({ value, onChange }: { value: string; onChange: (colour: string, series?: true) => void }) {
  const group = useId();
  const names = [t('Blue'), t('Green'), t('Pink'), t('Sky blue'), t('Vermilion'), t('Wine'), t('Dark green'), t('Purple'), t('Indigo'), t('Teal')];
  return (
    <fieldset class="designer-colours">
      <legend>{t('Colour')}</legend>
      <div>
        {PALETTE.map((colour, i) => <input key={colour} type="radio" name={group} aria-label={names[i]} title={names[i]} style={{ background: colour }} checked={colour === value} onChange={() => onChange(colour)} />)}
        <label>
          {t('Other')}
          <input type="color" value={value} onInput={(e) => onChange(e.currentTarget.value, true)} />
        </label>
      </div>
    </fieldset>
  );
}

function Deletion({ name, places, onDelete, onCancel }: { name: string; places: number; onDelete: (heir: string) => void; onCancel: () => void }) {
  const others = useEditor().design.value.categories.filter((category) => category.name !== name).map((category): [string, string] => [category.name, category.name]);
  const [wanted, setHeir] = useState(others[0]?.[0] ?? '');
  const heir = others.some(([other]) => other === wanted) ? wanted : '';
  return (
    <>
      <SelectField label={plural('Its {n} place gets', 'Its {n} places get', places)} value={heir} onChange={setHeir} options={[...others, ['', t('No category')]]}
        hint={heir ? undefined : t('The chart cannot be published until they have one.')} />
      <div class="row">
        <Button kind="danger" onClick={() => onDelete(heir)}>{t('Delete')}</Button>
        <Button onClick={onCancel}>{t('Cancel')}</Button>
      </div>
    </>
  );
}
