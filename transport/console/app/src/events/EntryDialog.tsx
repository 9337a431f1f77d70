import { Trash2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { Button, Confirm, Dialog, Form, isPageUnsaved, toast } from '../ui';
import { saveChange } from './draft';
import { editable, type Editable } from './editable';

interface Props extends EventTabProps {
  title: string;
  submit: string;
  onClose: () => void;
  /** Returns the settings with the entry as the dialog has it. */
  changed: (before: Editable) => Editable;
  /** For an entry that exists. */
  removal?: { label: string; consequences: string; changed: (before: Editable) => Editable };
  /** Says that the form behind the dialog is unsaved, if that is not the one for prices. */
  reminder?: string;
  children: ComponentChildren;
}

/** A dialog that adds, changes or removes one entry of an event's settings, such as a fee. */
export function EntryDialog({ title, submit, onClose, changed, removal, reminder, children, ...tab }: Props) {
  const [before] = useState(() => editable(tab.event));
  const [removing, setRemoving] = useState(false);
  async function save(after: Editable, attempt: Attempt) {
    await saveChange(tab, before, after, attempt);
    if (isPageUnsaved()) toast(reminder ?? t('This is saved, but your changes to the prices are not. Choose “Save prices” to keep them.'), 'warn');
    else toast(t('Saved.'));
    onClose();
  }
  if (removal && removing) {
    return <Confirm title={title} confirm={removal.label} onClose={onClose} onConfirm={(attempt) => save(removal.changed(before), attempt)}><p>{removal.consequences}</p></Confirm>;
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <Form submit={submit} onSubmit={async (attempt) => save(changed(before), attempt)} onCancel={onClose}>
        {children}
        {removal && <div><Button kind="quiet" icon={Trash2} onClick={() => setRemoving(true)}>{removal.label}…</Button></div>}
      </Form>
    </Dialog>
  );
}
