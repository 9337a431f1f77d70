// Fields that take effect with every keystroke. While a text is invalid, and after Escape, everything is as it was before the typing.
import { Minus, Plus } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { t } from '../../text/t';
import { Field } from '../../ui/fields';
import { useEditor, type Change } from '../editor';
import type { Design } from '../model/design';
import { MAX_TEXT } from '../model/rules';
import type { Selection } from '../model/selection';
import { useLiveEdit } from './live';
import { numberText, parseNumber, rounded } from './values';
import './fields.css';

/** An edit with a field's value. It gets the design and the selection as they were before the first keystroke. */
export type EditWith<T> = (design: Design, selection: Selection, value: T) => ReturnType<Change>;

/** Give a field `edit` if it changes the design, and `onChange` for any other state. */
interface Live<T> {
  /** It also names the undo step. */
  label: string;
  hideLabel?: boolean;
  hint?: ComponentChildren;
  /** Undefined: the selected parts differ. */
  value: T | undefined;
  placeholder?: string;
  disabled?: boolean;
  edit?: EditWith<T>;
  onChange?: (value: T) => void;
}

type Reading<T> = { value: T; problem?: undefined } | { value?: undefined; problem: string };

/** Holds the text while it is typed, and applies each valid value. `first` is the value from before the typing. */
function useTyping<T>({ label, value, placeholder, disabled, edit, onChange }: Live<T>, shown: string, read: (text: string) => Reading<T>) {
  const editor = useEditor();
  const live = useLiveEdit();
  const [last, setTyping] = useState<{ text: string; first: T | undefined; problem?: string }>();
  const typing = live.interrupted ? undefined : last;
  const first = typing ? typing.first : value;

  function set(next: T | undefined) {
    const wanted = next ?? first;
    if (edit) live.apply(label, next === undefined ? undefined : (design, selection) => edit(design, selection, next));
    else if (wanted !== undefined) onChange?.(wanted);
  }
  function type(text: string) {
    const reading = read(text);
    set(reading.value);
    setTyping({ text, first, problem: reading.problem });
  }
  function end() {
    live.end();
    setTyping(undefined);
  }
  function leave({ target, currentTarget, relatedTarget }: FocusEvent) {
    // The typing goes on after a click on a stepper, and after a visit to another window.
    if ((currentTarget as Node).contains(relatedTarget as Node | null) || ((target as Node).getRootNode() as Document).activeElement === target) return;
    if (typing?.problem) editor.status.value = `${t('{field} is unchanged.', { field: label })} ${typing.problem}`;
    end();
  }
  function onKeyDown(event: KeyboardEvent) {
    if (event.isComposing || !typing) return;
    if (event.key === 'Enter' && !typing.problem) end();
    if (event.key !== 'Escape') return;
    event.stopPropagation();
    event.preventDefault();
    set(undefined);
    end();
  }
  // Show no error for an empty text or a lone minus sign, since both occur while a valid value is typed.
  const problem = typing && !/^\s*[-−]?$/.test(typing.text) ? typing.problem : undefined;
  const input = {
    value: typing?.text ?? shown,
    placeholder: value === undefined ? t('Mixed') : placeholder,
    disabled,
    autocomplete: 'off',
    'aria-invalid': problem ? true : undefined,
    onInput: (event: { currentTarget: HTMLInputElement }) => type(event.currentTarget.value),
    onKeyDown,
  };
  return { input, type, leave, problem: problem && <small class="designer-field-problem" role="alert">{problem}</small> };
}

interface TextProps extends Live<string> {
  required?: boolean;
  maxLength?: number;
  /** The id of a datalist. */
  list?: string;
  /** Returns what is wrong with a text that is not empty. */
  check?: (text: string) => string | undefined;
}

/** A field for one line. Its value is trimmed, and has no control characters. */
export function LiveText({ required, maxLength = MAX_TEXT, list, check, ...props }: TextProps) {
  const { input, leave, problem } = useTyping(props, props.value ?? '', (typed): Reading<string> => {
    const value = typed.replace(/\p{Cc}/gu, ' ').trim();
    const flaw = value ? check?.(value) : required ? t('It cannot be empty.') : undefined;
    return flaw ? { problem: flaw } : { value };
  });
  return (
    <Field label={props.label} hideLabel={props.hideLabel} hint={props.hint}>
      {(control) => (
        <span class="designer-field">
          <input {...control} {...input} {...{ maxLength, list }} type="text" onBlur={leave} />
          {problem}
        </span>
      )}
    </Field>
  );
}

interface NumberProps extends Live<number> {
  min: number;
  max: number;
  /** How many are shown. With 0, only whole numbers are valid. */
  decimals?: number;
  /** Of the buttons and the arrow keys. Shift makes it ten times as large. */
  step?: number;
  /** The field may be empty, which stands for 0. */
  optional?: boolean;
}

export function LiveNumber({ min, max, decimals = 0, step = 1, optional, ...props }: NumberProps) {
  const { label, value, disabled } = props;
  const shown = value === undefined || (optional && value === 0) ? '' : numberText(value, decimals);
  const { input, type, leave, problem } = useTyping(props, shown, (text): Reading<number> => {
    if (optional && text.trim() === '') return { value: 0 };
    const number = parseNumber(text);
    if (number !== undefined && number >= min && number <= max && (decimals > 0 || Number.isInteger(number))) return { value: number };
    return { problem: decimals > 0 ? t('Enter a number from {min} to {max}.', { min, max }) : t('Enter a whole number from {min} to {max}.', { min, max }) };
  });

  function stepBy(steps: number) {
    const from = parseNumber(input.value) ?? value; // one step must not make mixed values equal
    if (from !== undefined) type(numberText(Math.max(min, Math.min(max, from + steps * step)), decimals));
  }
  function onKeyDown(event: KeyboardEvent) {
    const sign = { ArrowUp: 1, ArrowDown: -1 }[event.key];
    if (!sign) return input.onKeyDown(event);
    event.preventDefault();
    return stepBy(event.shiftKey ? 10 * sign : sign);
  }
  const range = { 'aria-valuemin': min, 'aria-valuemax': max, 'aria-valuenow': value === undefined ? undefined : rounded(value, decimals) };
  const stepper = { type: 'button', tabIndex: -1, disabled: disabled || value === undefined } as const;
  return (
    <Field label={label} hideLabel={props.hideLabel} hint={props.hint}>
      {(control) => (
        <span class="designer-field designer-number" onFocusOut={leave}>
          {/* The decimal keypad of an iPhone has no minus. */}
          <input {...control} {...input} {...range} type="text" role="spinbutton" inputMode={min < 0 ? 'text' : decimals > 0 ? 'decimal' : 'numeric'} onKeyDown={onKeyDown} />
          <button {...stepper} aria-label={t('Decrease: {field}', { field: label })} onClick={() => stepBy(-1)}><Minus size={14} aria-hidden /></button>
          <button {...stepper} aria-label={t('Increase: {field}', { field: label })} onClick={() => stepBy(1)}><Plus size={14} aria-hidden /></button>
          {problem}
        </span>
      )}
    </Field>
  );
}
