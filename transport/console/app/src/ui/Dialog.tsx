import { X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { t } from '../text/t';
import { Button } from './Button';
import { TextField } from './fields';
import { Form } from './Form';
import { useId } from './id';
import { EditsContext, mayDiscard } from './unsaved';
import './dialog.css';

interface Props {
  title: string;
  onClose: () => void;
  wide?: boolean;
  children?: ComponentChildren;
}

/** A modal dialog, which is open while it is rendered. The browser moves the focus into it, and back afterwards. */
export function Dialog({ title, onClose, wide, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const element = dialog.current!;
    element.showModal();
    return () => element.close();
  }, []);

  const close = () => mayDiscard(dialog.current) && onClose();
  function escaped(event: Event) {
    if (event.target !== dialog.current || !event.cancelable) return; // a file field has this event too
    event.preventDefault();
    close();
  }
  /** A page cannot stop a second Escape from closing the dialog, so it is reopened if the user wants to keep their input. */
  function closed(element: HTMLDialogElement) {
    if (!element.isConnected) return;
    if (mayDiscard(element)) onClose();
    else element.showModal();
  }
  return (
    <dialog ref={dialog} class={wide ? 'dialog wide' : 'dialog'} aria-labelledby={id} onCancel={escaped} onClose={(e) => closed(e.currentTarget)}>
      <h2 id={id}>{title}</h2>
      <EditsContext.Provider value={null}>{children}</EditsContext.Provider>
      <div class="dialog-close"><Button kind="quiet" icon={X} aria-label={t('Close')} onClick={close} /></div>
    </dialog>
  );
}

interface ConfirmProps extends Props {
  /** The label of the button, such as "Cancel event". */
  confirm: string;
  /** Makes the call; spread the argument into its options. The dialog closes when it succeeds. */
  onConfirm: (attempt: Attempt & { reason: string }) => Promise<unknown>;
  /** Set it until the consequences are loaded. */
  disabled?: boolean;
}

/** Asks before something that cannot be undone. The children state its consequences, and the person gives a reason for the audit log. */
export function Confirm({ confirm, onConfirm, disabled, children, ...dialog }: ConfirmProps) {
  const [reason, setReason] = useState('');
  return (
    <Dialog {...dialog}>
      <Form danger submit={confirm} disabled={disabled} onSubmit={(attempt) => onConfirm({ ...attempt, reason: reason.trim() }).then(dialog.onClose)}>
        {children}
        <TextField label={t('Reason')} name="reason" hint={t('It is recorded in the audit log.')} required format="filled" maxLength={200} maxBytes={500} value={reason} onChange={setReason} />
      </Form>
    </Dialog>
  );
}
