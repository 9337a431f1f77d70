import { batch, signal } from '@preact/signals';
import { useMemo, useRef } from 'preact/hooks';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { SearchField } from '../../ui/fields';
import { useEditor, type Editor } from '../editor';
import { removeSelected } from '../properties/commands';
import { summaryOf } from '../properties/summary';
import { keysBetween, linesOf } from './lines';
import { treeOf } from './nodes';
import { MOST_FOUND, search } from './search';
import { Tree, type Choosing } from './Tree';
import './parts.css';

/** `active` and `anchor` are the ids of the focused line, and of the one that a range begins at. */
const newTreeState = () => ({ query: signal(''), toggled: signal<ReadonlySet<string>>(new Set()), active: signal(''), anchor: signal('') });

/** The search, expanded nodes and focus of each editor's tree. They are kept while another panel is shown. */
const treeStates = new WeakMap<Editor, ReturnType<typeof newTreeState>>();

/** Lists all that is in the chart, so that anything can be selected without the map. */
export function Parts() {
  const editor = useEditor();
  const place = treeStates.get(editor) ?? treeStates.set(editor, newTreeState()).get(editor)!;
  const element = useRef<HTMLDivElement>(null);
  const [design, selection, query, toggled] = [editor.design.value, editor.selection.value, place.query.value.trim(), place.toggled.value];
  const tree = useMemo(() => treeOf(design), [design]);
  const roots = useMemo(() => (query ? search(tree, query) : tree), [tree, query]);
  const lines = useMemo(() => linesOf(roots, toggled), [roots, toggled]);
  const indexOf = (id: string) => lines.findIndex(({ node }) => node.id === id);
  const active = Math.max(0, indexOf(place.active.value));
  const summary = summaryOf(editor.picked.value);

  function activate(index: number) {
    place.active.value = place.anchor.value = lines[index].node.id;
  }
  function toggle(index: number) {
    const next = new Set(toggled);
    if (!next.delete(lines[index].node.id)) next.add(lines[index].node.id);
    place.toggled.value = next;
    activate(index);
  }
  function choose(index: number, how: Choosing) {
    const { node } = lines[index];
    const [keys, anchor] = [node.keys(), indexOf(place.anchor.peek())];
    batch(() => {
      if (how === 'range') {
        editor.reveal(keysBetween(lines, anchor < 0 ? active : anchor, index));
        if (anchor < 0) activate(active);
        place.active.value = node.id;
      } else {
        const own = new Set(keys);
        if (how === 'only') editor.reveal(keys);
        else if (keys.every((key) => selection.has(key))) editor.select([...selection].filter((key) => !own.has(key)));
        else editor.reveal([...selection, ...keys]);
        activate(index);
      }
      if (node.floor !== undefined && how === 'only') editor.floor.value = node.floor;
    });
  }
  function onSearchKey(event: KeyboardEvent) {
    if (!['ArrowDown', 'Enter'].includes(event.key) || event.isComposing || lines.length === 0) return;
    event.preventDefault();
    if (event.key === 'Enter') choose(0, 'only');
    else activate(0);
    element.current!.querySelector<HTMLElement>('[role=tree]')?.focus();
  }
  function edit() {
    element.current!.closest<HTMLElement>('[role=tabpanel]')?.focus();
    batch(() => {
      editor.tool.value = undefined;
      editor.panel.value = 'edit';
    });
  }
  function result() {
    if (!query) return tree.length === 0 ? t('The chart is empty.') : '';
    return roots.length === MOST_FOUND ? t('Showing the first {n} matches.', { n: MOST_FOUND }) : plural('{n} match', '{n} matches', roots.length);
  }

  return (
    <div class="designer-parts" ref={element}>
      <SearchField label={t('Search the parts')} placeholder={t('Section, row, seat or ID')} value={place.query.value} onChange={(text) => (place.query.value = text)} onKeyDown={onSearchKey} />
      <small class="muted" role="status">{result()}</small>
      {lines.length > 0 && <Tree key={query} {...{ lines, active, selection }} onActivate={activate} onToggle={toggle} onChoose={choose} onDelete={() => removeSelected(editor)} />}
      <div class="designer-parts-end">
        <small class="muted">{summary || t('Enter selects, Space adds, Shift extends.')}</small>
        <Button disabled={!summary} onClick={edit}>{t('Edit the selection')}</Button>
      </div>
    </div>
  );
}
