import { createContext, type ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useAction, type Attempt } from '../api/action';
import { UsherError } from '../api/connect';
import { t } from '../text/t';
import { Button } from './Button';
import { InputError, Problem } from './Problem';
import { EditsContext, mayDiscard, useEdits } from './unsaved';

/** The name of the field that the form's error is about. */
export const FaultyField = createContext('');

interface Props {
  /** Makes the call. What it throws is shown, and the field that the error names is marked. */
  onSubmit: (attempt: Attempt) => Promise<unknown>;
  /** The label of the submit button: a verb, such as "Create event". */
  submit: string;
  danger?: boolean;
  disabled?: boolean;
  /** Whether there are changes to save, for a form that knows more than its fields and says so itself. */
  unsaved?: boolean;
  onCancel?: () => void;
  children?: ComponentChildren;
}

/** A form that writes. The browser checks its fields first. Leaving it with unsaved fields needs a confirmation. */
export function Form({ onSubmit, submit, danger, disabled, unsaved, onCancel, children }: Props) {
  const { run, busy, error } = useAction();
  const form = useRef<HTMLFormElement>(null);
  const edits = useEdits(unsaved, form);
  const field = (error instanceof UsherError || error instanceof InputError ? error.field : '') ?? '';
  const [label, setLabel] = useState<string>();
  useEffect(() => {
    const faulty = form.current?.querySelector<HTMLInputElement>('[aria-invalid=true]');
    faulty?.focus();
    setLabel(faulty?.labels?.[0]?.textContent ?? undefined);
  }, [error]);

  function submitted(event: Event) {
    event.preventDefault();
    event.stopPropagation(); // a dialog's form can be inside another
    void run((attempt) => edits.save(() => onSubmit(attempt)));
  }
  return (
    <form ref={form} class="form" onSubmit={submitted}>
      <FaultyField.Provider value={field}><EditsContext.Provider value={edits}>{children}</EditsContext.Provider></FaultyField.Provider>
      {Boolean(error) && <Problem error={error} fieldLabel={label} />}
      <div class="row form-actions">
        <Button type="submit" kind={danger ? 'danger' : 'primary'} busy={busy} disabled={disabled}>{submit}</Button>
        {onCancel && <Button onClick={() => mayDiscard(form.current) && onCancel()}>{t('Cancel')}</Button>}
        {unsaved === undefined && <small class="form-unsaved">{t('Not saved yet')}</small>}
      </div>
    </form>
  );
}
