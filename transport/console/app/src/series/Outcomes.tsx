// What a change does, or would do, to each night of a series.
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { UsherError } from '../api/client';
import type { Api, Result } from '../api/types';
import type { TypeInfo } from '../events/editable';
import { isMoney } from '../events/patch';
import { useChart } from '../map/seats';
import { grouped } from '../orders/order';
import { formatDateTime, formatMoney } from '../text/format';
import { fieldName, warningText } from '../text/server';
import { plural, t } from '../text/t';
import { Button, Dialog, explain, Notice } from '../ui';
import { nightStart } from './nights';

export type Outcome = Result<'PATCH', '/v1/events/{event_id}/series'>['items'][number];

export const errorOf = ({ error }: Outcome) => new UsherError({ ...error!, outcome: 'not_applied' });

type Change = NonNullable<Outcome['changes']>[number];

/** The most changes or seats that one line names, and the most dates. */
const NAMED = 4;
const NAMED_DATES = 8;

const shortList = (texts: string[], most = NAMED) => [...texts.slice(0, most), ...(texts.length > most ? [t('{n} more', { n: texts.length - most })] : [])].join('; ');

function valueText(value: unknown, timeZone: string): string {
  if (isMoney(value)) return formatMoney(value);
  if (typeof value === 'boolean') return value ? t('yes') : t('no');
  if (typeof value === 'string' && /^\d{4}-.+Z$/.test(value) && Date.parse(value)) return formatDateTime(value, timeZone);
  if (typeof value === 'string' && /^[a-z_]+$/.test(value)) return value.replaceAll('_', ' ');
  return typeof value === 'object' && !Array.isArray(value) ? t('added') : String(value);
}

function changeText({ path, from, to }: Change, timeZone: string): string {
  const name = (path.length > 1 ? path.slice(1) : path).filter(Boolean).map((part) => (/^[a-z_]+$/.test(part) ? fieldName(part) : part)).join(', ');
  if (to === undefined) return `${name}: ${t('removed')}`;
  return `${name}: ${from === undefined ? '' : `${valueText(from, timeZone)} → `}${valueText(to, timeZone)}`;
}

/** Says what the cap of a new ticket type means in a series. */
function capText({ path: [setting, name], from, to }: Change): string[] {
  const cap = setting === 'ticket_type_info' && from === undefined && (to as TypeInfo | undefined)?.tickets;
  return cap ? [plural('{name}: {n} ticket for each date', '{name}: {n} tickets for each date', cap, { name })] : [];
}

/** A ticket type is an entry in several settings, and is named once. */
const changesText = (changes: Change[], timeZone: string) => shortList([...new Set(changes.flatMap((change) => [changeText(change, timeZone), ...capText(change)]))]);

/** Nights with the same result share a line. Every night that rejects the change is named. */
export function Outcomes({ event, items }: { event: Api['Event']; items: Outcome[] }) {
  const chart = useChart(event).value;
  const [applied, changing, unchanged, rejected] = ['applied', 'would_change', 'unchanged', 'rejected'].map((status) => items.filter((item) => item.status === status));
  const effect = ({ changes = [], warnings = [] }: Outcome) => [changesText(changes, event.timezone), ...warnings.map(warningText)].filter(Boolean).join('. ');
  function obstacle(item: Outcome) {
    const error = errorOf(item);
    return chart && error.conflicts?.length ? t('Held or sold: {seats}.', { seats: shortList(error.conflicts.map(({ seat_id }) => chart.label(seat_id))) }) : explain(error);
  }
  return (
    <>
      <Notice>
        <strong>{applied.length > 0 ? plural('Saved for {n} date.', 'Saved for {n} dates.', applied.length) : plural('Changes {n} date.', 'Changes {n} dates.', changing.length)}</strong>
        {unchanged.length > 0 && ` ${plural('{n} date already has this.', '{n} dates already have this.', unchanged.length)}`}
        <ul class="series-lines">
          {grouped(changing, effect).map((same) => (
            <li key={same[0].event_id}>{effect(same[0])}<small>{shortList(same.map(nightStart), NAMED_DATES)}</small></li>
          ))}
        </ul>
      </Notice>
      {rejected.length > 0 && (
        <Notice tone="warn">
          <strong>{plural('{n} date cannot take this, and stays as it is:', '{n} dates cannot take this, and stay as they are:', rejected.length)}</strong>
          <ul class="series-lines">{grouped(rejected, obstacle).map((same) => <li key={same[0].event_id}>{same.map(nightStart).join('; ')} – {obstacle(same[0])}</li>)}</ul>
        </Notice>
      )}
    </>
  );
}

const partial = signal<Outcome[] | undefined>(undefined);

/** Shows the result of a change that some nights have rejected. Its form may have closed, and a toast would be gone too soon. */
export const reportRejections = (items?: Outcome[]) => void (partial.value = items);

export function Rejections({ event }: { event: Api['Event'] }) {
  const close = () => reportRejections(undefined);
  useEffect(() => reportRejections, []);
  return partial.value ? (
    <Dialog title={t('Not all dates were changed')} onClose={close}>
      <Outcomes event={event} items={partial.value} />
      <div><Button kind="primary" autoFocus onClick={close}>{t('Done')}</Button></div>
    </Dialog>
  ) : null;
}
