// The options of the tool "Trace a plan": choose a picture of the venue to draw over, then scale, move and rotate it.
import { ImageUp, Move, Ruler, Trash2 } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { formatPercent } from '../../text/format';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Notice } from '../../ui/display';
import { CheckField, Field, NumberField, SelectField } from '../../ui/fields';
import type { Tracing } from '../model/design';
import { LiveNumber } from '../properties/fields';
import { useLiveEdit } from '../properties/live';
import { METRE } from '../tools/metres';
import { backgroundOn, changeTracing, removeTracing, tracingOn } from './edits';
import { lengthOf, type Unit } from './placement';
import type { TracingTool } from './tool';
import './tracing.css';

interface Props {
  tool: TracingTool;
}

export function TracingOptions({ tool }: Props) {
  const tracing = tool.tracing.value;
  const input = useRef<HTMLInputElement>(null);
  function chosen() {
    const [file] = input.current!.files!;
    input.current!.value = ''; // so that the same file can be chosen again
    if (file) void tool.load(file);
  }
  function remove(event: Event) {
    ((event.currentTarget as HTMLElement).previousElementSibling as HTMLElement).focus();
    tool.editor.edit(t('Remove the plan'), (design) => removeTracing(design, tracing!.floor));
    tool.editor.status.value = t('Removed the plan.');
  }
  return (
    <>
      {tool.problem.value && <Notice tone="bad">{tool.problem.value}</Notice>}
      {tracing && <Placing tool={tool} tracing={tracing} />}
      <div class={tracing ? 'row' : 'designer-dropzone'}>
        {/* Every file can be chosen, so that a PDF gets its explanation instead of being greyed out. */}
        <input ref={input} type="file" hidden aria-label={t('Picture of the plan')} onChange={chosen} />
        <Button icon={ImageUp} busy={tool.busy.value} onClick={() => tool.busy.value || input.current!.click()}>{tracing ? t('Replace…') : t('Choose a picture…')}</Button>
        {tracing
          ? <Button icon={Trash2} onClick={remove}>{t('Remove')}</Button>
          : <small>{tool.busy.value ? t('Reading the picture…') : t('PNG, JPEG, WebP, GIF or SVG. Buyers see it only if you choose so.')}</small>}
      </div>
    </>
  );
}

function Placing({ tool, tracing: { floor, width, rotation, opacity } }: Props & { tracing: Tracing }) {
  const live = useLiveEdit();
  const modes = useRef<HTMLDivElement>(null);
  const mode = tool.mode.value;
  void tool.busy.value; // the checkbox must spring back when its work fails
  return (
    <>
      <div class="designer-pairs" ref={modes}>
        <Button icon={Ruler} aria-pressed={mode === 'scale'} onClick={() => tool.setMode('scale')}>{t('Scale')}</Button>
        <Button icon={Move} aria-pressed={mode === 'move'} onClick={() => tool.setMode('move')}>{t('Move')}</Button>
      </div>
      {tool.points.value && <Distance tool={tool} onApplied={() => modes.current!.querySelector('button')!.focus()} />}
      <div class="designer-pairs">
        <LiveNumber label={t('Width (m)')} min={0.1} max={100_000} decimals={1} value={width / METRE} edit={(design, _, metres) => {
          const before = tracingOn(design, floor)!;
          return changeTracing(design, floor, { width: metres * METRE, height: (metres * METRE * before.height) / before.width });
        }} />
        <LiveNumber label={t('Rotation (°)')} min={-360} max={360} decimals={1} value={rotation} edit={(design, _, turn) => changeTracing(design, floor, { rotation: turn })} />
      </div>
      <Field label={t('Opacity')}>
        {(control) => (
          <input
            {...control} type="range" class="designer-opacity" min={0.05} max={1} step={0.05} value={opacity} aria-valuetext={formatPercent(opacity)} onBlur={() => live.end()}
            onInput={({ currentTarget: { valueAsNumber } }) => live.apply(t('Opacity'), (design) => changeTracing(design, floor, { opacity: valueAsNumber }))}
          />
        )}
      </Field>
      <CheckField
        label={t('Show it to buyers')} hint={t('It becomes the background of the seat map, which then takes longer to load.')}
        value={backgroundOn(tool.editor.design.value, floor) !== undefined} onChange={(shown) => void tool.showToBuyers(shown)}
      />
    </>
  );
}

/** Asks how far apart the two points are. It takes the focus, so the number can be typed at once. */
function Distance({ tool, onApplied }: Props & { onApplied: () => void }) {
  const [unit, setUnit] = useState<Unit>('seats');
  const [amount, setAmount] = useState<number>();
  const [level, setLevel] = useState(false);
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current!.focus(), []);

  function submitted(event: Event) {
    event.preventDefault();
    onApplied();
    tool.scale(lengthOf(amount!, unit), level);
  }
  const range = unit === 'seats' ? { min: 2, max: 2000, step: 1 } : { min: 0.1, max: 2000, step: 'any' };
  return (
    <form class="designer-group designer-distance" aria-label={t('Scale')} onSubmit={submitted}>
      <div class="designer-pairs">
        <NumberField label={t('Distance')} required {...range} inputRef={input} value={amount} onChange={setAmount} />
        <SelectField label={t('Measured in')} options={[['seats', t('Seats')], ['metres', t('Metres')]]} value={unit} onChange={setUnit} />
      </div>
      <small class="muted">{unit === 'seats' ? t('For the first and the last of 20 seats, enter 20.') : t('Seats are drawn 0.5 m apart.')}</small>
      <CheckField label={t('Make this line horizontal')} value={level} onChange={setLevel} />
      <Button type="submit">{t('Apply scale')}</Button>
    </form>
  );
}
