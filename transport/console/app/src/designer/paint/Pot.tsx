// A pot is the button of a category or a mark. It paints the selection or, if nothing is selected, loads the brush.
import { batch } from '@preact/signals';
import { Paintbrush, SquareCheck, SquareMinus } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useId } from '../../ui/id';
import { useEditor, type Editor } from '../editor';
import { applyCoat, Brush } from './brush';
import type { Coat, Share } from './coat';

export const brushOf = ({ tool }: Editor): Brush | undefined => (tool.value instanceof Brush ? tool.value : undefined);

export const hasPaintable = ({ picked }: Editor): boolean => picked.value.seats.length + picked.value.areas.length > 0;

const potOf = (coat: Coat) => ('mark' in coat ? coat.mark : `category ${coat.category}`);

/** Handles a click on a pot. `coat` is its category or mark. Choosing the brush's current one again deactivates the brush. */
export function chooseCoat(editor: Editor, coat: Coat): void {
  const brush = brushOf(editor);
  batch(() => {
    if ('category' in coat) editor.category.value = coat.category;
    if (hasPaintable(editor)) applyCoat(editor, editor.selection.peek(), coat);
    else if (!brush) editor.tool.value = new Brush(editor, coat);
    else if (potOf(brush.coat.peek()) === potOf(coat)) editor.tool.value = undefined;
    else brush.coat.value = coat;
  });
}

interface Props {
  name: string;
  /** Whether the selection, or else the brush, has it. Undefined: the selection cannot. */
  state: Share | undefined;
  /** Shown after the name, and said in full by `description`. */
  note?: string;
  description?: string;
  onClick: () => void;
  /** Its swatch or icon. */
  children: ComponentChildren;
}

export function Pot({ name, state, note, description, onClick, children }: Props) {
  const id = useId();
  const Icon = !hasPaintable(useEditor()) ? Paintbrush : state === 'mixed' ? SquareMinus : SquareCheck;
  return (
    <span class="designer-pot" data-state={String(state)}>
      {children}
      <button type="button" aria-describedby={note && id} aria-pressed={state ?? false} disabled={state === undefined} onClick={onClick}>{name}</button>
      {state && <Icon size={15} aria-hidden />}
      {note && <small aria-hidden>{note}</small>}
      {note && <span id={id} hidden>{description ?? note}</span>}
    </span>
  );
}
