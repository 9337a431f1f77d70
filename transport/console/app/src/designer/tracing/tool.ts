// The tool that brings in a picture of the plan, moves it, and takes the two points that scale it.
import { batch, computed, effect, signal } from '@preact/signals';
import { t } from '../../text/t';
import type { Pointer, Tool } from '../canvas/tool';
import type { Editor, Overlay } from '../editor';
import { boxAround, distance, type Box } from '../geometry/plane';
import type { Design, Point } from '../model/design';
import { newId } from '../model/ids';
import { Gesture } from '../tools/gesture';
import { paintCaption, paintCorners } from '../tools/ghost';
import { lengthText, METRE, sizeText } from '../tools/metres';
import { backgroundOn, changeTracing, removeBackground, roomForBackground, setBackground, setTracing, tracingOn } from './edits';
import { readPicture, shrunk } from './picture';
import { cornersOf, fitted, fromPicture, scaledBy, toPicture } from './placement';

const OPACITY = 0.5;
/** Every buyer downloads the background before the first seat appears, so it takes at most half of what a chart may have. */
const BACKGROUND_BYTES = 1 << 19;

export type Mode = 'move' | 'scale';

export class TracingTool implements Tool {
  readonly name = 'tracing';
  readonly unsnapped = true;
  readonly tracing = computed(() => tracingOn(this.editor.design.value, this.editor.floor.value));
  readonly mode = signal<Mode>('move');
  readonly busy = signal(false);
  readonly problem = signal('');
  /** The two points of the scale, in the design. They stick to the picture when it is moved or turned. */
  readonly points = computed(() => {
    const [tracing, marked] = [this.tracing.value, this.#marked.value];
    return tracing && marked?.picture === tracing.picture ? marked.points.map((point) => fromPicture(tracing, point)) : undefined;
  });

  readonly #marked = signal<{ picture: string; points: Point[] } | undefined>(undefined);
  readonly #gesture = new Gesture('span', 'angle');
  #visible: Box = { left: 0, top: 0, right: 40 * METRE, bottom: 30 * METRE };
  #stopWatching: (() => void) | undefined;

  constructor(readonly editor: Editor) {}

  hint(): string {
    const begun = this.#gesture.fixed.length > 0;
    if (!this.tracing.value) return t('Choose a picture of the plan, or drop it here.');
    if (this.mode.value === 'move') return begun ? t('Click where that point should go.') : t('Drag the picture, or click a point on it and then its new place.');
    if (begun) return t('Click the second point.');
    return this.points.value ? t('Say how far apart the two points are.') : t('Click two points whose distance you know, such as the first and the last seat of a long row.');
  }

  setMode(mode: Mode): void {
    this.cancel();
    this.#marked.value = undefined;
    this.mode.value = mode;
  }

  down(at: Pointer): void {
    if (this.tracing.value) this.#gesture.down(at);
  }

  move(at: Pointer, pressed: boolean): void {
    this.#gesture.move(at, pressed);
    const { points } = this.#gesture;
    if (this.mode.value === 'move') this.#preview(points.length > 1 ? this.#moved(points) : undefined);
  }

  up(at: Pointer, dragged: boolean): void {
    const [points, tracing] = [this.#gesture.up(at, dragged), this.tracing.value];
    if (!points || !tracing) return;
    if (this.mode.value === 'scale') this.#marked.value = { picture: tracing.picture, points: points.map((point) => toPicture(tracing, point)) };
    else this.#edit(t('Move the plan'), () => this.#moved(points), t('Moved the plan.'));
  }

  cancel(): boolean {
    const marked = this.points.value !== undefined;
    this.#preview(undefined);
    if (this.#gesture.cancel()) return true;
    this.#marked.value = undefined;
    return marked;
  }

  /** Delete and Backspace drop a point. They seem to mean the picture, so they must not reach the selection. */
  key({ key }: KeyboardEvent): boolean {
    if (key !== 'Backspace' && key !== 'Delete') return false;
    this.#gesture.back();
    this.#preview(undefined);
    return true;
  }

  readonly paint: Overlay = (g, view) => {
    const tracing = tracingOn(this.editor.shown.value, this.editor.floor.value);
    const { fixed, points, pointer } = this.#gesture;
    this.#visible = view.visible();
    if (!tracing) return;
    const corners = cornersOf(tracing);
    paintCorners(g, view, [], [...corners, corners[0]]);
    if (this.mode.value === 'move') return;
    const line = points.length > 1 || fixed.length > 0 ? points : (this.points.value ?? []);
    paintCorners(g, view, line, line);
    if (pointer && points.length > 1) paintCaption(g, view, pointer, [t('Now {length}', { length: lengthText(distance(points[0], points[1])) })]);
  };

  /** Scales the picture so that the two points are so far apart, in the map's units. */
  scale(length: number, level: boolean): void {
    const [tracing, [a, b]] = [this.tracing.value!, this.points.value!];
    const placement = scaledBy(tracing, a, b, length, level);
    this.#edit(t('Scale the plan'), (design) => changeTracing(design, tracing.floor, placement), t('The plan is now {size}. Choose a tool, and draw over it.', { size: sizeText(placement.width, placement.height) }));
    this.setMode('move');
    this.editor.revealedBox.value = boxAround(cornersOf(placement));
  }

  /** Adds a picture to the floor. One that replaces another keeps its place and width. */
  load(file: File): Promise<void> {
    const { editor } = this;
    return this.#work(async (floor) => {
      const { url, ...size } = await readPicture(file);
      const background = backgroundOn(editor.design.peek(), floor) && (await this.#forBuyers(url, floor));
      const [picture, old] = [newId(), tracingOn(editor.design.peek(), floor)];
      const tracing = old ? { ...old, picture, height: (old.width * size.height) / size.width } : { ...fitted(size, this.#visible), picture, floor, opacity: OPACITY };
      const change = (design: Design) => {
        const traced = setTracing(removeBackground(design, floor), tracing);
        return background ? setBackground(traced, floor, background) : traced;
      };
      if (!editor.design.peek().floors.includes(floor)) throw new Error(t('The floor has changed while the picture was read. Choose the picture again.'));
      batch(() => {
        editor.pictures.value = { ...editor.pictures.peek(), [picture]: url };
        if (old) this.#edit(t('Replace the plan'), change, t('Replaced the plan.'));
        else this.#edit(t('Add a plan'), change, t('Added the plan. Scale it by two points before you draw.'));
        this.setMode(old ? 'move' : 'scale');
      });
    });
  }

  showToBuyers(shown: boolean): Promise<void> {
    const { picture } = this.tracing.value!;
    return this.#work(async (floor) => {
      if (!shown) return this.#edit(t('Hide the plan from buyers'), (design) => removeBackground(design, floor), t('Buyers will not see the plan.'));
      const url = await this.#forBuyers(this.editor.pictures.peek()[picture], floor);
      return this.#edit(t('Show the plan to buyers'), (design) => setBackground(design, floor, url), t('Buyers will see the plan under the seats.'));
    });
  }

  async #forBuyers(url: string | undefined, floor: string): Promise<string> {
    if (!url) throw new Error(t('The picture is missing from this draft. Choose it again.'));
    const room = Math.min(BACKGROUND_BYTES, roomForBackground(this.editor.design.peek(), floor));
    const small = room > 0 && (await shrunk(url, room));
    if (!small) throw new Error(t('There is no room for this picture: a chart may have 32 images, with 1 MiB together. Delete another image first.'));
    return small;
  }

  async #work(work: (floor: string) => Promise<void>): Promise<void> {
    if (this.busy.peek()) return;
    [this.busy.value, this.problem.value] = [true, ''];
    await work(this.editor.floor.peek()).catch((error: Error) => (this.problem.value = error.message));
    this.busy.value = false;
  }

  #edit(label: string, change: (design: Design) => Design, status: string): void {
    this.editor.edit(label, change);
    this.editor.status.value = status;
  }

  #moved([from, to]: readonly Point[]): Design {
    const [design, tracing] = [this.editor.design.peek(), this.tracing.peek()];
    return tracing ? changeTracing(design, tracing.floor, { x: tracing.x + to.x - from.x, y: tracing.y + to.y - from.y }) : design;
  }

  /** A preview ends when another tool is chosen in the middle of a move. */
  #preview(design: Design | undefined): void {
    if (!design && !this.#stopWatching) return;
    this.#stopWatching?.();
    this.editor.preview.value = design;
    this.#stopWatching = design && effect(() => void (this.editor.tool.value === this || this.#preview(undefined)));
  }
}
