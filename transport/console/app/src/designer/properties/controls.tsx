// The panel's controls besides the typed fields. Each edits the design, and shows a value of undefined as mixed.
import { Undo2 } from 'lucide-preact';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Field } from '../../ui/fields';
import { useEditor } from '../editor';
import { METRE } from '../tools/metres';
import { LiveNumber, LiveText, type EditWith } from './fields';
import { useLiveEdit } from './live';

interface Control<T> {
  label: string;
  value: T | undefined;
  edit: EditWith<T>;
}

export function Choice<T extends string>({ label, value, edit, options }: Control<T> & { options: [value: T, label: string][] }) {
  const editor = useEditor();
  function choose(index: number) {
    const [chosen] = options[index];
    editor.edit(label, (design, selection) => edit(design, selection, chosen));
  }
  return (
    <Field label={label}>
      {(control) => (
        <select {...control} value={options.findIndex(([option]) => option === value)} onChange={(event) => choose(Number(event.currentTarget.value))}>
          {value === undefined && <option value={-1} disabled>{t('Mixed')}</option>}
          {options.map(([option, text], i) => <option key={option} value={i}>{text}</option>)}
        </select>
      )}
    </Field>
  );
}

export function Check({ label, value, edit }: Control<boolean>) {
  const editor = useEditor();
  return (
    <label class="check">
      <input type="checkbox" checked={value ?? false} indeterminate={value === undefined} onChange={({ currentTarget: { checked } }) => editor.edit(label, (design, selection) => edit(design, selection, checked))} />
      {label}
    </label>
  );
}

/** It has no visible label, so it belongs beside a field for the same value. One drag is one undo step. */
export function Slider({ label, value = 0, edit, min, max, disabled }: Control<number> & { min: number; max: number; disabled?: boolean }) {
  const live = useLiveEdit();
  const end = () => live.end();
  return (
    <input
      type="range"
      class="designer-slider"
      aria-label={t('Slider: {field}', { field: label })}
      {...{ min, max, disabled }}
      value={Math.round(value)}
      onInput={({ currentTarget: { valueAsNumber } }) => live.apply(label, (design, selection) => edit(design, selection, valueAsNumber))}
      onPointerUp={end}
      onBlur={end}
    />
  );
}

/** The farthest from the origin, and the longest, that can be typed, metres. */
export const FARTHEST = 10_000;

interface LengthProps extends Control<number> {
  /** These three are in metres. */
  min: number;
  max: number;
  step: number;
  optional?: boolean;
  placeholder?: string;
  disabled?: boolean;
}

/** Shows a length of the design in metres. */
export function Length({ value, edit, ...field }: LengthProps) {
  return <LiveNumber {...field} decimals={2} value={value === undefined ? undefined : value / METRE} edit={(design, selection, metres) => edit(design, selection, metres * METRE)} />;
}

/** Returns #rrggbb for what may lack its # or be short. */
function longColour(text: string): string | undefined {
  const digits = /^#?([\da-f]{3}|[\da-f]{6})$/i.exec(text)?.[1].toLowerCase();
  return digits && `#${digits.length === 3 ? digits.replace(/./g, '$&$&') : digits}`;
}

/** With the value '', the map takes the colour from its theme. */
export function Colour({ label, value, edit, placeholder = t('The theme’s') }: Control<string> & { placeholder?: string }) {
  const editor = useEditor();
  const live = useLiveEdit();
  return (
    <div class="designer-colour">
      <LiveText
        {...{ label, value, placeholder }}
        check={(text) => (longColour(text) ? undefined : t('Enter a colour such as #0072b2.'))}
        edit={(design, selection, text) => edit(design, selection, longColour(text) ?? '')}
      />
      <input
        type="color"
        aria-label={t('Choose a colour: {field}', { field: label })}
        data-unset={!value}
        value={longColour(value ?? '') ?? '#888888'}
        onInput={({ currentTarget: { value: picked } }) => live.apply(label, (design, selection) => edit(design, selection, picked))}
        onBlur={() => live.end()}
      />
      <Button kind="quiet" icon={Undo2} aria-label={t('Reset: {field}', { field: label })} title={placeholder} busy={value === ''} onClick={() => editor.edit(label, (design, selection) => edit(design, selection, ''))} />
    </div>
  );
}
