// Edits that follow a control while a person types or drags.
import { useState } from 'preact/hooks';
import { useEditor, type Change, type Editor } from '../editor';
import type { Edited } from '../edits/edit';
import { newKey } from '../model/ids';

/**
 * A series of edits that is one undo step. Each is applied to the design as it was before the first, so intermediate values leave
 * no trace: typing a seat count of "24" does not lose seats at "2". A change must therefore read only the design that it is given.
 */
export class LiveEdit {
  readonly #editor: Editor;
  #series: { name: string; before: Edited; after: Edited } | undefined;

  constructor(editor: Editor) {
    this.#editor = editor;
  }

  /** Something else has changed the design or the selection since the last call. The next call begins a new series. */
  get interrupted(): boolean {
    const after = this.#series?.after;
    return after !== undefined && (after.design !== this.#editor.design.value || after.selection !== this.#editor.selection.value);
  }

  /** Replaces the series' change. Without one, the design is again as it was before the series. */
  apply(label: string, change: Change = (design) => design): void {
    const { name, before } = this.#series && !this.interrupted ? this.#series : { name: newKey(), before: this.#now() };
    const result = change(before.design, before.selection);
    const after = 'selection' in result ? result : { design: result, selection: before.selection };
    this.#series = { name, before, after };
    this.#editor.edit(label, () => after, name);
    this.#series.after = this.#now();
  }

  end(): void {
    this.#series = undefined;
  }

  #now(): Edited {
    return { design: this.#editor.design.peek(), selection: this.#editor.selection.peek() };
  }
}

export function useLiveEdit(): LiveEdit {
  const editor = useEditor();
  return useState(() => new LiveEdit(editor))[0];
}
