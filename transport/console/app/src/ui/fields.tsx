// Form fields. `name` is the field's path in the API's request, so that the form can mark the one that an error is about.
import type { ComponentChildren, InputHTMLAttributes, RefObject } from 'preact';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { amountText, parseAmount } from '../text/format';
import { t } from '../text/t';
import { FaultyField } from './Form';
import { brokenRule, unfitText, type Format } from './formats';
import { useId } from './id';
import { useEdited } from './unsaved';
import './fields.css';

interface Labelled {
  label: string;
  /** Shows the label to screen readers only, as in a table's cell. */
  hideLabel?: boolean;
  name?: string;
  hint?: ComponentChildren;
}

interface Controlled<T> extends Labelled {
  value: T;
  onChange: (value: T) => void;
}

type InputProps = Pick<InputHTMLAttributes<HTMLInputElement>, 'required' | 'disabled' | 'readOnly' | 'placeholder' | 'autoFocus' | 'autocomplete' | 'maxLength' | 'min' | 'max' | 'step' | 'inputMode' | 'onKeyDown'> & {
  inputRef?: RefObject<HTMLInputElement | null>;
};

interface ControlProps {
  id: string;
  name?: string;
  'aria-invalid'?: true;
  'aria-describedby'?: string;
}

/** A label and a hint around any control. */
export function Field({ label, hideLabel, name, hint, unsaved, children }: Labelled & { unsaved?: boolean; children: (props: ControlProps) => ComponentChildren }) {
  const id = useId();
  const faulty = useContext(FaultyField);
  const invalid = name && (faulty === name || faulty.startsWith(`${name}.`) || faulty.startsWith(`${name}[`));
  return (
    <div class="field" data-unsaved={unsaved || undefined}>
      <label for={id} class={hideLabel ? 'visually-hidden' : undefined}>{label}</label>
      {children({ id, name, 'aria-invalid': invalid ? true : undefined, 'aria-describedby': hint ? `${id}-hint` : undefined })}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

type TextType = 'text' | 'email' | 'url' | 'password' | 'search' | 'date' | 'time' | 'datetime-local';

interface TextProps extends Controlled<string>, InputProps {
  type?: TextType;
  /** The id of a `<datalist>` with suggestions. */
  list?: string;
  /** Makes it a text area. */
  rows?: number;
  format?: Format;
  /** The server's limit, if it counts bytes. One in characters is `maxLength`. */
  maxBytes?: number;
}

/** A text that does not have its `format`, or is too long, keeps the form from being sent. */
export function TextField({ label, hideLabel, name, hint, value, onChange, type = 'text', list, rows, format, maxBytes, inputRef, ...input }: TextProps) {
  const { required, disabled, readOnly, placeholder, maxLength, autoFocus } = input;
  const [unsaved, change] = useEdited(value, onChange, type !== 'search' && type !== 'password');
  const ownRef = useRef<HTMLInputElement>(null);
  const ref = inputRef ?? ownRef;
  const area = useRef<HTMLTextAreaElement>(null);
  const unfit = (maxBytes ?? maxLength) && type !== 'search' ? unfitText(value, maxBytes) : '';
  const problem = brokenRule(value, format) || unfit;
  useLayoutEffect(() => (area.current ?? ref.current)?.setCustomValidity(problem), [ref, problem]);
  return (
    <Field {...{ label, hideLabel, name, unsaved }} hint={unfit ? <span class="field-problem" role="alert">{unfit}</span> : hint}>
      {(control) => rows
        ? <textarea ref={area} {...control} {...{ rows, value, required, disabled, readOnly, placeholder, maxLength, autoFocus }} onInput={(e) => change(e.currentTarget.value)} />
        : <input autocomplete="off" {...control} {...input} ref={ref} type={type as 'text'} list={list} value={value} onInput={(e) => change(e.currentTarget.value)} />}
    </Field>
  );
}

/** The server searches names for at most 200 bytes, which any text of so many characters fits. */
export const MAX_NAME_SEARCH = 66;

export function SearchField(props: Controlled<string> & InputProps) {
  return <TextField type="search" hideLabel placeholder={props.label} {...props} />;
}

/** A field for a number. Its value is undefined while it is empty. */
export function NumberField({ label, hideLabel, name, hint, value, onChange, inputRef, ...input }: Controlled<number | undefined> & InputProps) {
  const [typed, setTyped] = useState('');
  const [unsaved, change] = useEdited(value, onChange);
  const read = (text: string) => (text === '' ? undefined : Number(text));
  function edited(text: string) {
    setTyped(text);
    change(read(text));
  }
  return (
    <Field {...{ label, hideLabel, name, hint, unsaved }}>
      {(control) => <input min={0} {...control} {...input} ref={inputRef} type="number" value={read(typed) === value ? typed : (value ?? '')} onInput={(e) => edited(e.currentTarget.value)} />}
    </Field>
  );
}

/** The server's limit, in minor units. */
const MAX_AMOUNT = 10 ** 12;

/** A field for money, in minor units. Its value is undefined while it is empty. A text that is no amount keeps the form from being sent. */
export function AmountField({ label, hideLabel, name, hint, value, onChange, currency, inputRef, ...input }: Controlled<number | undefined> & InputProps & { currency: string }) {
  const [typed, setTyped] = useState({ text: '', currency });
  // An unreadable text stays after a change of currency. If it vanished, the amount would be missing without a sign.
  const shown = parseAmount(typed.text, value === undefined ? typed.currency : currency) === value ? typed.text : value === undefined ? '' : amountText(value, currency);
  const unreadable = value === undefined && shown.trim() !== '' ? t('Enter an amount such as {example}.', { example: amountText(1250, currency) }) : '';
  const problem = (value ?? 0) > MAX_AMOUNT ? t('This amount is too large.') : unreadable;
  const [unsaved, change] = useEdited(value ?? shown.trim(), onChange);
  const box = useRef<HTMLSpanElement>(null);
  useLayoutEffect(() => box.current?.querySelector('input')?.setCustomValidity(problem), [problem]); // the value can also change from outside
  function edited(field: HTMLInputElement) {
    setTyped({ text: field.value, currency });
    change(parseAmount(field.value, currency));
  }
  return (
    <Field {...{ label, hideLabel, name, hint, unsaved }}>
      {(control) => (
        <span class="with-unit" ref={box}>
          <input autocomplete="off" inputMode="decimal" {...control} {...input} ref={inputRef} value={shown} onInput={(e) => edited(e.currentTarget)} />
          <span>{currency}</span>
        </span>
      )}
    </Field>
  );
}

export function SelectField<T extends string>({ label, hideLabel, name, hint, value, onChange, options, ...rest }: Controlled<T> & { options: [value: T, label: string][]; required?: boolean; disabled?: boolean }) {
  const [unsaved, change] = useEdited(value, onChange);
  return (
    <Field {...{ label, hideLabel, name, hint, unsaved }}>
      {(control) => (
        <select {...control} {...rest} value={value} onChange={(e) => change(e.currentTarget.value as T)}>
          {options.map(([option, text]) => <option key={option} value={option}>{text}</option>)}
        </select>
      )}
    </Field>
  );
}

export function CheckField({ label, name, hint, value, onChange, disabled }: Controlled<boolean> & { disabled?: boolean }) {
  const [unsaved, change] = useEdited(value, onChange);
  const id = useId();
  return (
    <div class="field" data-unsaved={unsaved || undefined}>
      <label class="check">
        <input type="checkbox" name={name} checked={value} disabled={disabled} aria-describedby={hint ? id : undefined} onChange={(e) => change(e.currentTarget.checked)} />
        {label}
      </label>
      {hint && <small id={id}>{hint}</small>}
    </div>
  );
}

export function FileField({ accept, required, onChange, ...labelled }: Labelled & { accept?: string; required?: boolean; onChange: (file: File | undefined) => void }) {
  const [file, setFile] = useState<File>();
  const [unsaved, change] = useEdited(file, (chosen: File | undefined) => {
    setFile(chosen);
    onChange(chosen);
  });
  return <Field {...labelled} unsaved={unsaved}>{(control) => <input {...control} type="file" accept={accept} required={required} onChange={(e) => change(e.currentTarget.files?.[0])} />}</Field>;
}
