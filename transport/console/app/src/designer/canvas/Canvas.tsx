import { Keyboard, Magnet, Maximize, Minus, Plus } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { SelectField } from '../../ui/fields';
import { useId } from '../../ui/id';
import { useEditor } from '../editor';
import { showFloor } from '../properties/commands';
import { tracingOn } from '../tracing/edits';
import { Board, ZOOM_STEP } from './board';
import { describe } from './describe';
import { Gestures } from './gestures';
import { listenToKeys } from './keys';
import { Shortcuts } from './Shortcuts';
import { ROW, SEAT, SECTION, type Level } from './units';
import { isEmptyFloor, Welcome } from './Welcome';
import '../../map/map.css';
import './canvas.css';

/** The map on which a chart is drawn, with its buttons and the status line. */
export function Canvas() {
  const editor = useEditor();
  const holder = useRef<HTMLDivElement>(null);
  const [board, setBoard] = useState<Board>();
  const [help, setHelp] = useState(false);
  const id = useId();

  useLayoutEffect(() => {
    const stop = new AbortController();
    const host = holder.current!.appendChild(document.createElement('div')); // its listeners end with it
    Object.assign(host, { className: 'map-canvas designer-canvas', tabIndex: 0, dir: 'ltr', role: 'application', ariaLabel: t('Canvas') });
    host.setAttribute('aria-describedby', id);
    const made = new Board(host, editor, stop.signal);
    new Gestures(made, stop.signal);
    listenToKeys(made, () => setHelp(true), stop.signal);
    Object.assign(host, { designer: made }); // for tests and measurements
    setBoard(made);
    return () => {
      stop.abort();
      host.remove();
    };
  }, [editor, id]);

  return (
    <section class="designer-map">
      <div class="designer-stage" data-tool={editor.tool.value?.name}>
        <div ref={holder} />
        <p id={id} class="visually-hidden">{t('Enter selects, Alt and the arrow keys go to a neighbour, and the arrow keys move. A question mark lists all keys.')}</p>
        <Welcome />
        {board && <Controls board={board} onHelp={() => setHelp(true)} />}
      </div>
      <p class="designer-status" role="status">{board && <Status board={board} />}</p>
      {help && <Shortcuts onClose={() => setHelp(false)} />}
    </section>
  );
}

function Controls({ board, onHelp }: { board: Board; onHelp: () => void }) {
  const { editor, level } = board;
  const { floors } = editor.design.value;
  const levels: [Level, string][] = [[SECTION, t('Sections')], [ROW, t('Rows')], [SEAT, t('Seats')]];
  return (
    <>
      <div class="designer-above">
        {floors.length > 1 && <SelectField label={t('Floor shown')} hideLabel value={editor.floor.value} options={floors.map((name) => [name, name])} onChange={(floor) => showFloor(editor, floor)} />}
        {!editor.tool.value && !isEmptyFloor(editor.design.value, editor.floor.value) && (
          <div class="designer-cluster" role="group" aria-label={t('What a click selects')}>
            <span aria-hidden>{t('Select')}</span>
            {levels.map(([value, label]) => <Button key={value} kind="quiet" aria-label={t('Select {what}', { what: label })} aria-pressed={level.value === value} onClick={() => (level.value = value)}>{label}</Button>)}
          </div>
        )}
      </div>
      <div class="designer-cluster designer-below">
        <Snap board={board} />
        <Button kind="quiet" icon={Plus} aria-label={t('Zoom in')} title={t('Zoom in')} onClick={() => board.zoom(ZOOM_STEP)} />
        <Button kind="quiet" icon={Minus} aria-label={t('Zoom out')} title={t('Zoom out')} onClick={() => board.zoom(1 / ZOOM_STEP)} />
        <Button kind="quiet" icon={Maximize} aria-label={t('Show all')} title={t('Show all')} onClick={() => board.showAll()} />
        <Button kind="quiet" icon={Keyboard} aria-label={t('Shortcuts')} title={t('Shortcuts')} onClick={onHelp} />
      </div>
    </>
  );
}

/** While a tool does not snap, the button is off and cannot be pressed. The person's choice returns with the next tool. */
function Snap({ board: { editor, snapping } }: { board: Board }) {
  const barred = editor.tool.value?.unsnapped ?? false;
  const reason = tracingOn(editor.design.value, editor.floor.value) ? t('Tools do not snap over a plan') : t('This tool does not snap');
  return (
    <Button
      kind="quiet" icon={Magnet} aria-label={t('Snap')} title={barred ? reason : t('Snap to the grid and to other parts')}
      aria-pressed={snapping.value && !barred} disabled={barred} onClick={() => (snapping.value = !snapping.value)}
    />
  );
}

function Status({ board: { editor, pointing } }: { board: Board }) {
  void pointing.calls.value;
  const what = editor.tool.value ? '' : describe(editor.design.value, editor.picked.value);
  const idle = () => (matchMedia('(pointer: coarse)').matches ? t('Tap to select. Two fingers move the map.') : t('Click to select, or drag a rectangle. Hold Space to move the map.'));
  const state = editor.tool.value?.hint() ?? (what ? t('Selected: {what}', { what }) : idle());
  return <><span>{state}</span> <strong>{editor.status.value}</strong></>;
}
