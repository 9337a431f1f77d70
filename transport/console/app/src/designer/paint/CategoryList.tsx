// The categories in the Paint panel. Each has a button (`Pot`) that paints the selection, or sets what the brush paints (its coat).
import { batch } from '@preact/signals';
import { Pencil, Plus } from 'lucide-preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { formatNumber } from '../../text/format';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { TextField } from '../../ui/fields';
import { useEditor } from '../editor';
import { printable } from '../labels/SequenceFields';
import { namesOf } from '../model/names';
import { MAX_TEXT } from '../model/rules';
import { addCategory, coloursOf, countPlaces, isFreeName, MAX_CATEGORIES } from './categories';
import { CategoryEditor } from './CategoryEditor';
import { categoriesOf, paint } from './coat';
import { brushOf, chooseCoat, hasPaintable, Pot } from './Pot';

export function CategoryList() {
  const editor = useEditor();
  const [design, picked] = [editor.design.value, editor.picked.value];
  const { categories } = design;
  const colours = useMemo(() => coloursOf(categories), [categories]);
  const counts = useMemo(() => countPlaces(design), [design]);
  const selected = useMemo(() => categoriesOf(picked), [picked]);
  // `visit` is the key of the category's form, so that the form stays mounted when a move changes `index`.
  const [opened, setOpened] = useState<{ index: number; visit: number }>();
  const edited = opened && opened.index in categories ? opened : undefined;
  const section = useRef<HTMLElement>(null);
  useFollowedName();

  function close() {
    const pencils = section.current!.querySelectorAll<HTMLElement>('[aria-expanded]');
    (pencils[edited!.index] ?? section.current!.querySelector('form input'))?.focus();
    setOpened(undefined);
  }
  const coat = brushOf(editor)?.coat.value;
  const stateOf = (name: string) => (selected.size > 0 ? selected.has(name) && (selected.size === 1 || 'mixed') : coat !== undefined && 'category' in coat && coat.category === name);
  const missing = counts.get('') ?? 0;
  return (
    <section class="designer-group" ref={section}>
      <h2>{t('Categories')}</h2>
      {categories.length > 0 && (
        <ul class="designer-pots">
          {categories.map(({ name }, i) => (
            <li key={i}>
              <Pot name={name} state={stateOf(name)} note={formatNumber(counts.get(name) ?? 0)} description={plural('{n} place', '{n} places', counts.get(name) ?? 0)} onClick={() => chooseCoat(editor, { category: name })}>
                <span class="designer-swatch" style={{ background: colours[i] }} />
              </Pot>
              <Button kind="quiet" icon={Pencil} aria-label={t('Edit {name}', { name })} aria-expanded={edited?.index === i} onClick={() => setOpened(edited?.index === i ? undefined : { index: i, visit: (opened?.visit ?? 0) + 1 })} />
            </li>
          ))}
        </ul>
      )}
      {missing > 0 && <small class="muted">{plural('{n} place has no category.', '{n} places have no category.', missing)}</small>}
      {edited && <CategoryEditor key={edited.visit} index={edited.index} colour={colours[edited.index]} places={counts.get(categories[edited.index].name) ?? 0} onMoved={(index) => setOpened({ ...edited, index })} onClose={close} />}
      <NewCategory />
    </section>
  );
}

/** Updates the chosen category and the brush when their category is renamed, even by an undo. A deletion deactivates the brush. */
function useFollowedName() {
  const editor = useEditor();
  const { categories } = editor.design.value;
  const previous = useRef(categories);
  useLayoutEffect(() => {
    const before = previous.current;
    previous.current = categories;
    const now = (name: string) => (categories.some((category) => category.name === name) ? name : before.length === categories.length ? categories[before.findIndex((category) => category.name === name)]?.name : undefined);
    editor.category.value = now(editor.category.peek()) ?? '';
    const brush = brushOf(editor);
    const coat = brush?.coat.peek();
    if (!brush || !coat || !('category' in coat)) return;
    const category = now(coat.category);
    if (category === undefined) editor.tool.value = undefined;
    else if (category !== coat.category) brush.coat.value = { category };
  }, [editor, categories]);
}

/** A new category is used at once: the selection gets it, or else the brush. */
function NewCategory() {
  const editor = useEditor();
  const [text, setText] = useState('');
  const design = editor.design.value;
  if (design.categories.length >= MAX_CATEGORIES) return <small class="muted">{t('The seat map can show at most {n} categories.', { n: MAX_CATEGORIES })}</small>;
  const name = text.trim() || namesOf(design.categories).take(t('Category {n}', { n: design.categories.length + 1 }));
  const taken = !isFreeName(design, name);

  function add(event: Event) {
    event.preventDefault();
    if (taken) return;
    setText('');
    batch(() => {
      editor.edit(t('Add a category'), (before, selection) => paint(addCategory(before, name), selection, { category: name }));
      editor.category.value = name;
      if (!hasPaintable(editor)) chooseCoat(editor, { category: name });
      editor.status.value = t('Added the category {name}.', { name });
    });
  }
  return (
    <form class="designer-new-category" onSubmit={add}>
      <TextField label={t('New category')} hideLabel placeholder={t('New category')} maxLength={MAX_TEXT} hint={taken ? t('Another category has this name.') : undefined} value={text} onChange={(typed) => setText(printable(typed))} />
      <Button type="submit" icon={Plus} busy={taken}>{t('Add')}</Button>
    </form>
  );
}
