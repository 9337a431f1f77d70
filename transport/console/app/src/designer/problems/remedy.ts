// Where each problem is fixed.
import { batch } from '@preact/signals';
import type { Editor, Panel } from '../editor';
import { tidy } from '../edits/edit';
import { hasSeats, mapSections, type Design } from '../model/design';
import type { DesignProblem } from './finding';

type Fixing = Extract<Panel, 'edit' | 'label' | 'paint'>;

const LABELS: DesignProblem['kind'][] = ['doubled-label', 'stored-double', 'bad-label', 'no-number', 'no-row-name', 'similar-rows', 'similar-labels'];

export function panelFor({ kind, part }: DesignProblem): Fixing {
  if (part === 'category' || ['no-category', 'lone-companion', 'no-focal-point', 'categories-beyond-map'].includes(kind)) return 'paint';
  return LABELS.includes(kind) ? 'label' : 'edit';
}

/** A section without seats and outlines cannot be selected, so nothing else can delete it. */
export function removeEmptySection(design: Design, name: string): Design {
  return tidy(design, mapSections(design, (section) => (section.name === name && !hasSeats(section) ? undefined : section)));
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
