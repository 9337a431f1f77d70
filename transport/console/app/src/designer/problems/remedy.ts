// Where each problem is fixed.
import { batch } from '@preact/signals';
import type { Editor, Panel } from '../editor';
import type { DesignProblem } from './finding';

type Fixing = Exclude<Panel, 'problems'>;

const LABELS: DesignProblem['kind'][] = ['doubled-label', 'stored-double', 'bad-label', 'no-number', 'no-row-name', 'similar-rows', 'similar-numbers'];

export function panelFor({ kind, part, keys }: DesignProblem): Fixing {
  if (part === 'category' || ['no-category', 'lone-companion', 'no-focal-point'].includes(kind)) return 'paint';
  if (part === 'floor' || (part === 'section' && keys.length === 0)) return 'parts';
  return LABELS.includes(kind) ? 'label' : 'edit';
}

/** Selects what has a problem, and brings it into view. */
export function showProblem(editor: Editor, { keys, floor }: DesignProblem): void {
  batch(() => {
    editor.tool.value = undefined;
    if (floor !== undefined && editor.design.peek().floors.includes(floor)) editor.floor.value = floor;
    if (keys.length > 0) editor.reveal(keys);
    else editor.select([]);
  });
}
