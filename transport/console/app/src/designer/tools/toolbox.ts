// The tools of one editor.
import { batch, signal } from '@preact/signals';
import type { Editor } from '../editor';
import { TracingTool } from '../tracing/tool';
import { DrawingTool } from './drawing';
import type { Recipe } from './recipe';
import * as seating from './seating';
import { DEFAULTS, type Settings } from './settings';
import * as shapes from './shapes';
import type { ToolName } from './shortcuts';

export const RECIPES: Record<Exclude<ToolName, 'select' | 'tracing'>, Recipe> = { ...seating, ...shapes };

export class Toolbox {
  readonly settings = signal(DEFAULTS);

  constructor(readonly editor: Editor) {}

  set(fields: Partial<Settings>): void {
    this.settings.value = { ...this.settings.peek(), ...fields };
  }

  /** Takes up a tool, and shows its options. Names are dropped, since they were meant for what was drawn before. */
  choose(name: ToolName): void {
    const { editor } = this;
    batch(() => {
      if (name !== 'select') editor.panel.value = 'edit';
      if (editor.tool.peek()?.name === name) return;
      this.set({ section: '', areaName: '', text: '', whole: false });
      editor.tool.value = name === 'select' ? undefined : name === 'tracing' ? new TracingTool(editor) : new DrawingTool(name, RECIPES[name], editor, this.settings);
    });
  }
}

const toolboxes = new WeakMap<Editor, Toolbox>();

export function toolboxOf(editor: Editor): Toolbox {
  if (!toolboxes.has(editor)) toolboxes.set(editor, new Toolbox(editor));
  return toolboxes.get(editor)!;
}
