import { useEffect } from 'preact/hooks';
import type { Editor } from '../editor';
import { toolboxOf } from '../tools/toolbox';
import type { TracingTool } from './tool';

/** Traces a file that is dropped anywhere on the designer. The browser would otherwise leave the page to show it. */
export function useDroppedPlan(editor: Editor, designer: HTMLElement | undefined): void {
  useEffect(() => {
    function dragged(event: DragEvent) {
      if (!event.dataTransfer?.types.includes('Files') || (event.target as Element).closest('dialog')) return;
      event.preventDefault();
      const [file] = event.dataTransfer.files;
      if (event.type !== 'drop' || !file) return;
      toolboxOf(editor).choose('tracing');
      void (editor.tool.peek() as TracingTool).load(file);
    }
    const listening = new AbortController();
    for (const type of ['dragover', 'drop'] as const) designer?.addEventListener(type, dragged, { signal: listening.signal });
    return () => listening.abort();
  }, [editor, designer]);
}
