// The Edit panel's fields for the sections of the selection. Only the name can be changed unless they are fully selected.
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { useId } from '../../ui/id';
import { useEditor, type Change } from '../editor';
import { drawOutlines, removeOutlines } from '../edits/outlines';
import { assignSection, setSectionFields } from '../edits/sections';
import { hasSeats, type Key, type Section } from '../model/design';
import { keysOfSection, type Picked } from '../model/selection';
import { Check } from './controls';
import { LiveText } from './fields';
import { FloorField } from './FloorField';
import { Group } from './Group';
import { withOwners } from './subject';
import { common } from './values';

/** The most names that the field suggests. */
const MOST_SUGGESTED = 200;

export function SectionFields({ picked }: { picked: Picked }) {
  const editor = useEditor();
  const design = editor.design.value;
  const suggestions = useId();
  const touched = [...new Set([...picked.sections, ...picked.rows.map(({ section }) => section)])];
  const complete = touched.length === picked.sections.length;
  const floor = common(touched, (section) => section.floor);
  const others = design.sections.filter((section) => section.floor === floor && !touched.includes(section));

  function checkName(name: string) {
    const known = design.sections.find((section) => section.name === name);
    return known && known.floor !== floor ? t('The floor {floor} has a section of this name.', { floor: known.floor }) : undefined;
  }
  function hint() {
    if (floor === undefined) return t('These sections are on different floors.');
    if (!complete) return t('Another name moves the selected seats to that section.');
    return touched.length > 1 ? t('A name joins these sections into one.') : undefined;
  }
  return (
    <Group title={touched.length > 1 ? t('Sections') : t('Section')}>
      <LiveText
        label={t('Section name')}
        hint={hint()}
        required
        disabled={floor === undefined}
        list={suggestions}
        value={common(touched, ({ name }) => name)}
        check={checkName}
        edit={(before, selection, name) => assignSection(before, withOwners(before, selection), name)}
      />
      <datalist id={suggestions}>{others.slice(0, MOST_SUGGESTED).map(({ key, name }) => <option key={key} value={name} />)}</datalist>
      {complete ? <WholeSectionFields sections={touched} /> : (
        <div class="row">
          <Button onClick={() => editor.select(touched.flatMap((section) => keysOfSection(design, section)))}>{touched.length > 1 ? t('Select the whole sections') : t('Select the whole section')}</Button>
        </div>
      )}
    </Group>
  );
}

function WholeSectionFields({ sections }: { sections: Section[] }) {
  const editor = useEditor();
  const owners = new Set<Key | undefined>(sections.map(({ key }) => key));
  const outlines = editor.design.value.drawings.filter(({ owner }) => owners.has(owner)).map(({ key }) => key);
  const seated = sections.some(hasSeats);
  const unnamed = common(sections, (section) => section.unnamed ?? false);

  /** The old outlines go, so the seats are selected in their place. */
  function change(label: string, done: string, edit: typeof drawOutlines) {
    const changed: Change = (design, selection) => {
      const keys = withOwners(design, selection);
      const next = edit(design, keys);
      const gone = new Set(outlines.filter((key) => !next.drawings.some((drawing) => drawing.key === key)));
      return { design: next, selection: new Set([...keys].filter((key) => !gone.has(key))) };
    };
    editor.edit(label, changed);
    editor.status.value = done;
  }
  return (
    <>
      <LiveText
        label={t('Name for buyers')}
        placeholder={unnamed ? t('None') : common(sections, ({ name }) => name)}
        value={common(sections, (section) => section.display_name ?? '')}
        edit={(design, selection, name) => setSectionFields(design, withOwners(design, selection), { display_name: name || undefined })}
      />
      <Check label={t('Show buyers no name')} value={unnamed} edit={(design, selection, hidden) => setSectionFields(design, withOwners(design, selection), { unnamed: hidden || undefined })} />
      <FloorField parts={sections} />
      <div class="designer-buttons">
        {seated && <Button onClick={() => change(t('Draw outline'), t('Drew the outline.'), drawOutlines)}>{t('Draw outline around the seats')}</Button>}
        {seated && outlines.length > 0 && !outlines.some((key) => editor.selection.value.has(key)) && <Button onClick={() => editor.select(outlines)}>{t('Edit outline')}</Button>}
        {seated && outlines.length > 0 && <Button onClick={() => change(t('Remove outline'), t('Removed the outline.'), removeOutlines)}>{t('Remove outline')}</Button>}
      </div>
    </>
  );
}
