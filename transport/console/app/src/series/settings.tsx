// Applies a change of an event's settings to several nights.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { eventPatch, type Editable } from '../events/editable';
import { diff, isEmpty, merged, patchAt, type Patch } from '../events/patch';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { CheckField, InputError } from '../ui';
import { savedText, useApplyTo } from './applyTo';

function patchOf(before: Editable, after: Editable, copied: string[][]): Patch {
  const patch = [...copied.map((path) => patchAt(after, path)), diff(before, after)].reduce(merged);
  if (typeof patch.offsale_before_seconds === 'number') delete patch.offsale_at; // the server replaces each night's own end
  const own = ['event_date', 'show_time', 'offsale_at'].find((name) => name in patch);
  if (own) throw new InputError(own, t('The date, the time and the end of the sale can be changed for only one date at a time.'));
  // A price creates its type on a night that lacks it. Without its restrictions, everybody could buy a complimentary ticket there.
  const restrictions = Object.keys(patch.ticket_types ?? {}).flatMap((type) => (['reserved_types', 'ticket_rules'] as const).filter((map) => Object.hasOwn(after[map], type)).map((map) => patchAt(after, [map, type])));
  return eventPatch([...restrictions, patch].reduce(merged));
}

/**
 * Other nights get only the difference between `before` and `after()`, so a matinee keeps its own prices. `shown` has the paths of
 * the settings in the form, which the person can copy as a whole. `after` may throw while the form is incomplete.
 */
export function useSettingsApplyTo({ event, onChange }: EventTabProps, before: Editable, after: () => Editable, shown: string[][] = []) {
  const [whole, setWhole] = useState(false);
  const patch = () => patchOf(before, after(), whole ? shown : []);
  function inputs() {
    try {
      return isEmpty(patch()) ? undefined : patch();
    } catch (error) {
      return String(error); // the preview shows it
    }
  }
  const more = shown.length > 0 && <CheckField label={t('Also copy what you have not changed')} value={whole} onChange={setWhole} />;
  const dates = useApplyTo(event, event.series && inputs(), (options) => call('PATCH', '/v1/events/{event_id}/series', { ...options, body: patch() }), more);
  async function save(attempt: Attempt) {
    if (isEmpty(patch())) throw new InputError('', t('You have not changed anything.'));
    const applied = await dates.save(attempt);
    setWhole(false);
    onChange(await call('GET', '/v1/events/{event_id}', { path: { event_id: event.event_id }, query: { consistency: 'leader' } }));
    return { text: savedText(applied), warnings: applied[0].warnings ?? [] };
  }
  return { ...dates, save };
}
