// The keys of the canvas, and the few that act anywhere in the designer. Shortcuts.tsx lists them.
import { effect } from '@preact/signals';
import type { Design, Point } from '../model/design';
import { rotateSelected } from '../properties/commands';
import { latinKey } from '../tools/shortcuts';
import { ZOOM_STEP, type Board } from './board';
import { Commands } from './commands';
import { Cursor } from './cursor';
import { TURN_STEP } from './drags';

const ARROWS: Record<string, Point | undefined> = { ArrowLeft: { x: -1, y: 0 }, ArrowRight: { x: 1, y: 0 }, ArrowUp: { x: 0, y: -1 }, ArrowDown: { x: 0, y: 1 } };

const TEXT_FIELD = 'textarea, input:not([type=checkbox], [type=radio], [type=range], [type=color], [type=file])';

/** Names a key: `Delete`, or `Mod+d` with Ctrl or ⌘. */
function nameOf({ key, code, ctrlKey, metaKey, altKey }: KeyboardEvent): string {
  if (!(ctrlKey || metaKey) || altKey) return key; // AltGr reports Ctrl and Alt
  return `Mod+${latinKey({ key, code }).toLowerCase()}`;
}

function run(event: KeyboardEvent, action: (() => void) | undefined): void {
  if (!action) return;
  event.preventDefault();
  action();
}

export function listenToKeys(board: Board, showHelp: () => void, stop: AbortSignal): void {
  const { host, editor, pointing } = board;
  const [commands, cursor] = [new Commands(board), new Cursor(board)];

  function escape() {
    if (pointing.cancel()) return;
    if (editor.tool.peek()) editor.tool.value = undefined;
    else if (board.handle.peek() !== undefined) board.handle.value = undefined;
    else editor.select([]);
  }

  function actionOf(event: KeyboardEvent): (() => void) | undefined {
    const [tool, direction, { shiftKey }] = [editor.tool.peek(), ARROWS[event.key], event];
    if (direction) return () => (tool ? cursor.move(direction, event) : event.altKey ? commands.walk(direction, shiftKey) : commands.nudge(direction, shiftKey));
    const actions: Record<string, () => void> = {
      ' ': () => (host.dataset.space = ''),
      Escape: escape,
      Enter: () => (tool ? cursor.click(event) : shiftKey ? commands.widen() : commands.narrow()),
      PageDown: () => commands.step(1, shiftKey),
      PageUp: () => commands.step(-1, shiftKey),
      '+': () => board.zoom(ZOOM_STEP),
      '=': () => board.zoom(ZOOM_STEP),
      '-': () => board.zoom(1 / ZOOM_STEP),
      0: () => board.showAll(),
    };
    return actions[nameOf(event)];
  }

  host.addEventListener('keydown', (event) => {
    if (['Shift', 'Alt', 'Control', 'Meta'].includes(event.key)) return;
    if (pointing.key(event)) return event.preventDefault();
    const action = actionOf(event);
    if (action) editor.status.value = '';
    run(event, action);
  });
  function releaseSpace(event?: KeyboardEvent) {
    delete host.dataset.space;
    cursor.release(event);
  }
  host.addEventListener('keyup', (event) => (event.key === ' ' ? releaseSpace(event) : cursor.show(event)));
  host.addEventListener('blur', () => releaseSpace());

  const designer = host.closest<HTMLElement>('.designer')!;
  const hasOwnUndo = watchTyping(designer, () => editor.design.peek(), stop);
  designer.addEventListener('keydown', (event) => {
    const target = event.target as HTMLElement;
    if (event.defaultPrevented || target.closest('dialog')) return;
    const history: Record<string, () => void> = { 'Mod+z': () => (event.shiftKey ? editor.redo() : editor.undo()), 'Mod+y': () => editor.redo() };
    if (!hasOwnUndo(target)) run(event, history[nameOf(event)]);
    if (target.matches(`${TEXT_FIELD}, select`)) return;
    const anywhere: Record<string, () => void> = { '?': showHelp, 'Mod+d': () => commands.duplicate() };
    // A tool decides what these keys mean, and it gets only those of the canvas.
    const remove = editor.tool.peek() && target !== host ? undefined : () => commands.remove();
    // Elsewhere these keys belong to a list, or copy text.
    const onMap: Record<string, (() => void) | undefined> = {
      Delete: remove,
      Backspace: remove,
      'Mod+a': () => commands.selectAll(),
      'Mod+c': () => commands.copy(),
      'Mod+v': () => commands.paste(),
      '.': () => rotateSelected(editor, TURN_STEP),
      ',': () => rotateSelected(editor, -TURN_STEP),
    };
    if (editor.tool.peek() && target.closest('.designer-sidebar, .designer-map')) anywhere.Escape = escape;
    run(event, anywhere[nameOf(event)] ?? (target.closest('.designer-sidebar') ? undefined : onMap[nameOf(event)]));
  }, { signal: stop });
  keepFocus(board, designer, stop);
}

/** Returns a test of whether a field has text that is not in the design. Only the browser can undo that. */
function watchTyping(designer: HTMLElement, design: () => Design, signal: AbortSignal): (field: EventTarget) => boolean {
  let [before, pending] = [design(), null as EventTarget | null];
  designer.addEventListener('input', () => (before = design()), { capture: true, signal });
  designer.addEventListener('input', ({ target }) => (pending = design() === before && (target as Element).matches(TEXT_FIELD) ? target : null), { signal });
  designer.addEventListener('focusout', () => (pending = null), { signal });
  return (field) => field === pending && design() === before;
}

/** Gives the canvas the focus when an edit removes the control that has it, such as a Delete button. No key would reach the designer otherwise. */
function keepFocus({ host, editor }: Board, designer: HTMLElement, signal: AbortSignal): void {
  let focused: Element | undefined;
  designer.addEventListener('focusin', ({ target }) => (focused = target as Element), { signal });
  signal.addEventListener('abort', effect(() => {
    void [editor.design.value, editor.selection.value, editor.tool.value];
    requestAnimationFrame(() => focused?.isConnected === false && document.activeElement === document.body && host.focus({ preventScroll: true }));
  }));
}
