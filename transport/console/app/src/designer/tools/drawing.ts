// The generic drawing tool. It collects the points of a gesture, previews the result, and makes the edit. Its `Recipe` says what
// the points become, such as rows, a table or a polygon.
import { batch, computed, type Signal } from '@preact/signals';
import { t } from '../../text/t';
import type { Pointer, Tool } from '../canvas/tool';
import type { Editor, Overlay } from '../editor';
import { distance } from '../geometry/plane';
import type { Design, Point } from '../model/design';
import { Gesture } from './gesture';
import { paintCaption, paintCorners, paintProposal } from './ghost';
import { categoryFor } from './home';
import { isOverPlan, type Proposal, type Recipe, type Situation } from './recipe';
import type { Settings } from './settings';
import { toolLabels, type ToolName } from './shortcuts';

/** The second click of a double click is nearer to the first than this, CSS pixels. */
const DOUBLE_CLICK = 5;

export class DrawingTool implements Tool {
  /** Computed separately, so that a change of settings restarts the gesture only if it changes the gesture's kind. */
  readonly #kind = computed(() => this.recipe.gesture(this.settings.value)[0]);
  readonly #gesture = computed(() => new Gesture(this.#kind.value, this.recipe.gesture(this.settings.peek())[1]));
  #last: { design: Design; at: Point } | undefined;

  /** What a click or a release would add now. */
  readonly proposal = computed(() => this.#propose(this.gesture.points));

  constructor(readonly name: ToolName, readonly recipe: Recipe, readonly editor: Editor, readonly settings: Signal<Settings>) {}

  get gesture(): Gesture {
    return this.#gesture.value;
  }

  /** Snapping is off over a traced picture of the venue, since the grid would pull seats away from their places in it. */
  get unsnapped(): boolean {
    return isOverPlan(this.#situation);
  }

  get #situation(): Situation {
    const { design, floor, category } = this.editor;
    return { design: design.value, floor: floor.value, category: categoryFor(design.value, category.value), settings: this.settings.value };
  }

  hint(): string {
    const { kind, fixed, canFinish } = this.gesture;
    if (fixed.length === 0) return this.recipe.hint(this.settings.value, this.#situation);
    if (kind === 'span' || (kind === 'arc' && !canFinish)) return t('Click the other end. Escape begins again.');
    if (kind === 'arc') return t('Click a point that the row passes through, near its middle.');
    if (!canFinish) return t('Click the next point. Backspace drops the last one.');
    return kind === 'line'
      ? t('Click the next point. To finish, click the last one again, or press C.')
      : t('Click the next point. To close the shape, click the first or the last one again, or press C.');
  }

  down(at: Pointer): void {
    this.gesture.down(at);
  }

  move(at: Pointer, pressed: boolean): void {
    this.gesture.move(this.#end(at, pressed), pressed);
  }

  up(at: Pointer, dragged: boolean): void {
    // A double click adds one table, and not two in the same place.
    const isRepeat = !dragged && this.#last?.design === this.editor.design.peek() && distance(this.#last.at, at.unsnapped) * at.view.scale < DOUBLE_CLICK;
    if (isRepeat && this.gesture.fixed.length === 0) return void this.gesture.cancel();
    const points = this.gesture.up(this.#end(at, dragged), dragged);
    if (!points) return;
    this.#add(points);
    this.#last = { design: this.editor.design.peek(), at: at.unsnapped };
  }

  /** Ends a line or a polygon, and reports whether it had enough points. */
  finish(): boolean {
    if (!this.gesture.canFinish) return false;
    this.#add(this.gesture.finish());
    return true;
  }

  cancel(): boolean {
    return this.gesture.cancel();
  }

  key(event: KeyboardEvent): boolean {
    if (event.ctrlKey || event.metaKey || event.altKey) return false;
    if (event.key.toUpperCase() === 'C') return this.finish();
    if (event.key !== 'Backspace' && event.key !== 'Delete') return false;
    // One Backspace too many must not delete what is selected.
    return this.gesture.back() || !this.recipe.stays;
  }

  readonly paint: Overlay = (g, view) => {
    const { kind, fixed, points, pointer } = this.gesture;
    const proposal = this.proposal.value;
    if (proposal) paintProposal(g, view, proposal);
    paintCorners(g, view, fixed, kind === 'polygon' || !proposal ? points : []);
    if (proposal && pointer) paintCaption(g, view, pointer, [proposal.caption, proposal.detail ?? ''].filter(Boolean), points.length === 1);
  };

  #end(at: Pointer, dragging: boolean): Pointer {
    return dragging && this.recipe.counts ? { ...at, ...at.unsnapped } : at;
  }

  #propose(points: readonly Point[]): Proposal | undefined {
    return points.length === 0 ? undefined : this.recipe.propose(points, this.#situation);
  }

  #add(points: readonly Point[]): void {
    const { editor } = this;
    const added = this.#propose(points)?.add();
    batch(() => {
      editor.status.value = added?.status ?? t('Nothing was added, because the shape has no area. Draw it both wide and high.');
      if (!added) return;
      editor.edit(t('Add: {what}', { what: toolLabels()[this.name] }), () => ({ design: added.design, selection: added.selection }));
      if (!this.recipe.stays) editor.tool.value = undefined;
    });
  }
}
