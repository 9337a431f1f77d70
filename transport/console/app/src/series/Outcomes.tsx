// What a change does, or would do, to each night of a series.
import { signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { UsherError } from '../api/client';
import type { Api, Result } from '../api/types';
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

/** The most dates, changes or seats that one line names. */
const NAMED = 4;

const shortList = (texts: string[]) => [...texts.slice(0, NAMED), ...(texts.length > NAMED ? [t('{n} more', { n: texts.length - NAMED })] : [])].join('; ');

function valueText(value: unknown, timeZone: string): string {
  if (isMoney(value)) return formatMoney(value);
  if (typeof value === 'boolean') return value ? t('yes') : t('no');
  if (typeof value === 'string' && /^\d{4}-.+Z$/.test(value) && Date.parse(value)) return formatDateTime(value, timeZone);
  return typeof value === 'object' && !Array.isArray(value) ? t('added') : String(value);
}

function changeText({ path, from, to }: NonNullable<Outcome['changes']>[number], timeZone: string): string {
  const name = (path.length > 1 ? path.slice(1) : path).filter(Boolean).map((part) => (/^[a-z_]+$/.test(part) ? fieldName(part) : part)).join(', ');
  if (to === undefined) return `${name}: ${t('removed')}`;
  return `${name}: ${from === undefined ? '' : `${valueText(from, timeZone)} → `}${valueText(to, timeZone)}`;
}

/** Nights with the same result share a line. Every night that rejects the change is named. */
export function Outcomes({ event, items }: { event: Api['Event']; items: Outcome[] }) {
  const chart = useChart(event).value;
  const [applied, changing, unchanged, rejected] = ['applied', 'would_change', 'unchanged', 'rejected'].map((status) => items.filter((item) => item.status === status));
  const effect = ({ changes = [], warnings = [] }: Outcome) => [shortList(changes.map((change) => changeText(change, event.timezone))), ...warnings.map(warningText)].filter(Boolean).join('. ');
  function obstacle(item: Outcome) {
    const error = errorOf(item);
    return chart && error.conflicts?.length ? t('Held or sold: {seats}.', { seats: shortList(error.conflicts.map(({ seat_id }) => chart.label(seat_id))) }) : explain(error);
  }
  const effects = grouped(changing, effect);
  return (
    <>
      <Notice>
        <strong>{applied.length > 0 ? plural('Saved for {n} date.', 'Saved for {n} dates.', applied.length) : plural('Changes {n} date.', 'Changes {n} dates.', changing.length)}</strong>
        {unchanged.length > 0 && ` ${plural('{n} date already has this.', '{n} dates already have this.', unchanged.length)}`}
        <ul class="series-lines">
          {effects.filter(([first]) => effect(first)).map((same) => (
            <li key={same[0].event_id}>{effect(same[0])} {effects.length > 1 && `(${same.length > 2 ? plural('{n} date', '{n} dates', same.length) : same.map(nightStart).join('; ')})`}</li>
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
