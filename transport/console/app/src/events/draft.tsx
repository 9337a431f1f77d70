// Editing an event that colleagues may be editing too.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { useSettingsApplyTo } from '../series/settings';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { Button, Form, Notice, toast } from '../ui';
import { editable, eventPatch, type Editable, type Editing } from './editable';
import { apply, clash, diff, isEmpty } from './patch';
import { Warnings } from './Warnings';

const clashText = () => t('A colleague has just changed the same setting. Nothing of yours was saved.');

/**
 * Saves the difference between `before` and `after`, unless somebody else has changed one of the same settings since `before`.
 * It uses `if_version`, because the ETag that If-Match compares also changes with every sale.
 */
export async function saveChange({ event, onChange }: EventTabProps, before: Editable, after: Editable, attempt: Attempt & { reason?: string }): Promise<Api['Warning'][]> {
  const path = { event_id: event.event_id };
  const mine = diff(before, after);
  const fresh = await call('GET', '/v1/events/{event_id}', { path, query: { consistency: 'leader' } });
  const now = editable(fresh);
  onChange(fresh);
  if (clash(mine, diff(before, now))) throw new Error(clashText());
  const missing = diff(now, apply(now, mine));
  if (isEmpty(missing)) return []; // an earlier attempt has succeeded
  const if_version = fresh.settings_version;
  const changed = await call('PATCH', '/v1/events/{event_id}', { ...attempt, idempotencyKey: `${attempt.idempotencyKey}-${if_version}`, path, body: { ...eventPatch(missing), if_version } });
  onChange(changed);
  return changed.warnings ?? [];
}

interface Props extends EventTabProps {
  submit: string;
  /** For a form in a dialog, which needs no reminder to save. */
  onSaved?: (warnings: Api['Warning'][]) => void;
  /** The paths of the settings that other dates of the series can share. Without it, the form changes only this event. */
  shared?: string[][];
  children: (editing: Editing) => ComponentChildren;
}

/** A form for some settings. Those that the person has not touched follow the event. */
export function SettingsForm({ submit, onSaved, shared, children, ...tab }: Props) {
  const [edit, setEdit] = useState<{ before: Editable; after: Editable }>();
  const [warnings, setWarnings] = useState<Api['Warning'][]>([]);
  const [round, setRound] = useState(0);
  const now = editable(tab.event);
  const { before, after } = edit ?? { before: now, after: now };
  const mine = diff(before, after);
  const value = apply(now, mine);
  const unsaved = !isEmpty(diff(now, value));
  const clashes = clash(mine, diff(before, now));
  const dates = useSettingsApplyTo(shared ? tab : { ...tab, event: { ...tab.event, series: undefined } }, before, () => after, shared);

  function set(change: Partial<Editable>) {
    const next = { ...value, ...change };
    setEdit(clashes ? { before, after: apply(after, diff(value, next)) } : { before: now, after: next });
  }
  function discard() {
    setEdit(undefined);
    setRound(round + 1); // a new form has no error
  }
  async function save(attempt: Attempt) {
    if (dates.several && clashes) throw new Error(clashText());
    const { text, warnings: found } = dates.several ? await dates.save(attempt) : { text: t('Saved.'), warnings: await saveChange(tab, before, after, attempt) };
    setEdit((latest) => (latest === edit ? undefined : latest)); // the person may have typed on
    setWarnings(found.filter(({ where }) => where !== 'guest_checkout')); // that warning is beside its field
    toast(text);
    onSaved?.(found);
  }
  return (
    <Form key={round} submit={dates.label(submit)} unsaved={unsaved} onSubmit={save}>
      {children({ value, set })}
      {dates.fields}
      <Warnings warnings={warnings} />
      {(onSaved ? clashes : unsaved) && (
        <Notice tone={clashes ? 'warn' : 'neutral'} action={<Button onClick={discard}>{t('Discard my changes')}</Button>}>
          {clashes ? t('Discard your changes to see your colleague’s.') : t('Your changes are not saved yet.')}
        </Notice>
      )}
    </Form>
  );
}
