import { Trash2 } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { useSettingsApplyTo } from '../series/settings';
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
  /** The paths of an entry that exists, so that it can be copied to other dates of the series. */
  shared?: string[][];
  children: ComponentChildren;
}

/** A dialog that adds, changes or removes one entry of an event's settings, such as a fee. */
export function EntryDialog({ title, submit, onClose, changed, removal, reminder, shared, children, ...tab }: Props) {
  const [before] = useState(() => editable(tab.event));
  const [removing, setRemoving] = useState(false);
  const after = () => (removal && removing ? removal.changed : changed)(before);
  const dates = useSettingsApplyTo(tab, before, after, removing ? [] : shared);
  async function save(attempt: Attempt) {
    const text = dates.several ? (await dates.save(attempt)).text : await saveChange(tab, before, after(), attempt).then(() => t('Saved.'));
    if (isPageUnsaved()) toast(reminder ?? t('This is saved, but your changes to the prices are not. Choose “Save prices” to keep them.'), 'warn');
    else toast(text);
    onClose();
  }
  if (removal && removing) {
    return <Confirm title={title} confirm={dates.label(removal.label)} onClose={onClose} onConfirm={save}><p>{removal.consequences}</p>{dates.fields}</Confirm>;
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <Form submit={dates.label(submit)} onSubmit={save} onCancel={onClose}>
        {children}
        {removal && <div><Button kind="quiet" icon={Trash2} onClick={() => setRemoving(true)}>{removal.label}…</Button></div>}
        {dates.fields}
      </Form>
    </Dialog>
  );
}
