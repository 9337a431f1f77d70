// The state of one open designer. Panels and tools read its signals, and change the design only through `edit`.
import { batch, computed, signal, type ReadonlySignal } from '@preact/signals';
import { createContext } from 'preact';
import { useContext, useLayoutEffect } from 'preact/hooks';
import { t } from '../text/t';
import type { Tool } from './canvas/tool';
import type { Edited } from './edits/edit';
import type { Box } from './geometry/plane';
import { History, type State } from './history';
import type { Design, Key, Point } from './model/design';
import { floorOf, NOTHING, pick, type Selection } from './model/selection';

/** The part of the design that the canvas shows. Screen positions are CSS pixels. */
export interface View {
  /** CSS pixels in one unit of the design. */
  scale: number;
  /** The radius of a seat, CSS pixels. */
  seatRadius: number;
  toScreen(point: Point): Point;
  visible(): Box;
  /** Returns the colour of a variable of ui/theme.css, such as `bad`. */
  colour(name: string): string;
}

/** Paints over the map, in CSS pixels. It runs in every frame in which the map moves. */
export type Overlay = (g: CanvasRenderingContext2D, view: View) => void;

export type Panel = 'edit' | 'label' | 'paint' | 'parts' | 'problems';

export type Change = (design: Design, selection: Selection) => Design | Edited;

export class Editor {
  readonly #design;
  readonly #history = new History();

  readonly design: ReadonlySignal<Design>;
  /** Shown in place of the design, until it is applied or dropped. */
  readonly preview = signal<Design | undefined>(undefined);
  readonly shown = computed(() => this.preview.value ?? this.design.value);
  readonly selection = signal<Selection>(NOTHING);
  readonly picked = computed(() => pick(this.design.value, this.selection.value));
  /** The floor on the canvas. */
  readonly floor;
  /** Without one, the pointer selects and moves. */
  readonly tool = signal<Tool | undefined>(undefined);
  readonly panel = signal<Panel>('edit');
  /** The category that new seats get, as last chosen. */
  readonly category = signal('');
  /** The pictures of the tracings as data: URLs, by name. None is removed, because an undo may need it again. */
  readonly pictures = signal<Readonly<Record<string, string>>>({});
  /** What the next undo and redo would change, if anything. */
  readonly undoLabel = this.#history.undoLabel;
  readonly redoLabel = this.#history.redoLabel;
  /** What has just happened, for the status line and screen readers. */
  readonly status = signal('');
  /** Asks the canvas to bring the selection into view, whenever it rises. */
  readonly reveals = signal(0);
  /** Asks the canvas to bring a box into view, such as that of seats which have been removed. */
  readonly revealedBox = signal<Box | undefined>(undefined);
  /** Where the first focal point is while it is dragged. A preview would paint the whole map again in every frame. */
  readonly draggedFocus = signal<Point | undefined>(undefined);
  readonly overlays = signal<readonly Overlay[]>([]);

  constructor(design: Design) {
    this.design = this.#design = signal(design);
    this.floor = signal(design.floors[0]);
  }

  /**
   * Makes a change that can be undone.
   *
   * @param label  what it does, translated: "Move"
   * @param series  edits in a row with the same one, and the same selection, are undone together, such as those of one field while a person types
   */
  edit(label: string, change: Change, series?: string): void {
    const before = this.#state();
    const result = change(before.design, before.selection);
    const after = { ...before, ...('selection' in result ? result : { design: result }) };
    batch(() => {
      this.#enter(after);
      if (after.design !== before.design) this.#history.record(label, before, this.#state(), series);
    });
  }

  undo(): void {
    batch(() => {
      const step = this.#history.undo();
      if (step) this.#enter(step.before);
      this.status.value = step ? t('Undone: {what}', { what: step.label }) : t('There is nothing to undo.');
    });
  }

  redo(): void {
    batch(() => {
      const step = this.#history.redo();
      if (step) this.#enter(step.after);
      this.status.value = step ? t('Redone: {what}', { what: step.label }) : t('There is nothing to redo.');
    });
  }

  select(keys: Iterable<Key>): void {
    this.selection.value = new Set(keys);
  }

  /** Selects parts, and shows them on their floor. */
  reveal(keys: Iterable<Key>): void {
    batch(() => {
      this.select(keys);
      this.floor.value = floorOf(this.picked.peek()) ?? this.floor.peek();
      this.reveals.value++;
    });
  }

  /** A tool ends with its panel, since nothing else shows what a drag would add. */
  showPanel(panel: Panel): void {
    if (panel === this.panel.peek()) return;
    batch(() => {
      this.tool.value = undefined;
      this.panel.value = panel;
    });
  }

  #state(): State {
    return { design: this.#design.peek(), selection: this.selection.peek(), floor: this.floor.peek() };
  }

  #enter({ design, selection, floor }: State): void {
    const place = this.#design.peek().floors.indexOf(floor); // a floor that is renamed keeps its place
    this.#design.value = design;
    this.preview.value = undefined;
    this.selection.value = selection;
    this.floor.value = design.floors.includes(floor) ? floor : (design.floors[place] ?? design.floors[0]);
  }
}

export const EditorContext = createContext<Editor | undefined>(undefined);

export const useEditor = (): Editor => useContext(EditorContext)!;

/** Paints over the map while the component is shown. Give it a new function when there is something else to paint. */
export function useOverlay(overlay: Overlay | undefined): void {
  const { overlays } = useEditor();
  useLayoutEffect(() => {
    if (!overlay) return undefined;
    overlays.value = [...overlays.peek(), overlay];
    return () => void (overlays.value = overlays.peek().filter((other) => other !== overlay));
  }, [overlays, overlay]);
}
