import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useLoad, useSettled } from '../api/load';
import { t } from '../text/t';
import { explain, Field, MAX_NAME_SEARCH, useEdited, useId } from '../ui';
import './picker.css';

export interface PickerProps<T> {
  label: string;
  hideLabel?: boolean;
  name?: string;
  hint?: ComponentChildren;
  placeholder?: string;
  required?: boolean;
  value: T | undefined;
  /** It gets undefined when the person empties the field, unless that is required. */
  onChange: (value: T | undefined) => void;
}

interface Source<T> {
  search: (text: string, signal: AbortSignal) => Promise<T[]>;
  /** What `search` depends on. */
  inputs?: unknown[];
  /** What the field shows of the chosen item. */
  text: (item: T) => string;
  /** The two lines of an option. */
  option: (item: T) => [title: string, detail: string];
}

/** A combobox whose options the server searches while the person types. */
export function Picker<T>({ label, hideLabel, name, hint, placeholder, required, value, onChange, search, inputs, text, option }: PickerProps<T> & Source<T>) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [open, setOpen] = useState(false);
  const [typed, setTyped] = useState<string>();
  const [active, setActive] = useState(0);
  const [unsaved, change] = useEdited(value && text(value), onChange);
  const wanted = (typed ?? '').trim();
  const query = useSettled(wanted);
  const found = useLoad(async (signal) => (open ? search(query, signal) : []), [open, query, inputs]);
  const items = open && query === wanted ? (found.value ?? []) : []; // Enter must not choose a result of an earlier text
  useEffect(() => input.current?.setCustomValidity(required && !value ? t('Choose one from the list.') : ''), [required, value]);
  useEffect(() => document.getElementById(`${id}-${active}`)?.scrollIntoView({ block: 'nearest' }), [id, active]);

  function close() {
    setOpen(false);
    setTyped(undefined);
    setActive(0);
  }
  function choose(item: T) {
    change(item);
    close();
  }
  function edited(now: string) {
    setTyped(now);
    setOpen(true);
    setActive(0);
    if (now === '' && !required) change(undefined);
  }
  function pressed(e: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    if (step && !open) setOpen(true);
    else if (step) setActive(items.length > 0 ? (active + step + items.length) % items.length : 0);
    else if (open && e.key === 'Escape') close();
    else if (!open || e.key !== 'Enter') return;
    else if (items[active]) choose(items[active]);
    e.preventDefault();
  }
  const status = found.error ? explain(found.error) : found.value && query === wanted ? t('Nothing found.') : t('Searching…');
  return (
    <Field {...{ label, hideLabel, name, hint, unsaved }}>
      {(control) => (
        <div class="picker">
          <input
            {...control} ref={input} type="text" role="combobox" autocomplete="off" maxLength={MAX_NAME_SEARCH} placeholder={placeholder ?? t('Type to search')} aria-required={required}
            aria-autocomplete="list" aria-expanded={items.length > 0} aria-controls={id} aria-activedescendant={items[active] && `${id}-${active}`}
            value={typed ?? (value ? text(value) : '')} onInput={(e) => edited(e.currentTarget.value)}
            onFocus={(e) => e.currentTarget.select()} onClick={() => setOpen(true)} onBlur={close} onKeyDown={pressed}
          />
          {/* The field keeps the focus while the list is clicked. */}
          <ul id={id} class="picker-list" role="listbox" aria-label={t('Matches')} hidden={items.length === 0} onMouseDown={(e) => e.preventDefault()}>
            {items.map(option).map(([title, detail], i) => (
              <li key={i} id={`${id}-${i}`} role="option" aria-selected={i === active} onClick={() => choose(items[i])}>
                <span>{title}</span> <small>{detail}</small>
              </li>
            ))}
          </ul>
          <p class="picker-list picker-status" role="status" hidden={!open || items.length > 0}>{status}</p>
        </div>
      )}
    </Field>
  );
}
