// Creates an event for each of several slots (a date and a time), and shows the result for each.
import { useRef, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { newKey } from '../../../../web/static/client/backoff.js';
import { isRemembered } from '../api/action';
import { UsherError } from '../api/client';
import type { Api } from '../api/types';
import { eventPath } from '../shell/paths';
import { formatDay } from '../text/format';
import { t } from '../text/t';
import { Badge, explain, Table } from '../ui';
import { slotKey, type Slot } from './dates';
import type { Plan } from './plan';
import { createInSlot } from './slots';
import { warningText } from './Warnings';

export interface Result {
  event?: Api['Event'];
  error?: unknown;
}

/** Errors that are about one date. Any other would repeat for all of them. */
function concernsDate(error: unknown): boolean {
  return error instanceof UsherError && (['event_exists', 'idempotency_mismatch'].includes(error.code) || /^(event_date|show_time|offsale_at|offsale_before_seconds|ticket_type_info\..+\.(from|until))$/.test(error.field ?? ''));
}

/**
 * Each date keeps its idempotency key while the form is open, until it is rejected. A second attempt therefore skips what was
 * created, and finds the events whose responses were lost.
 */
export function useCreation(venue: string) {
  const { keys, results } = useRef({ keys: new Map<string, string>(), results: new Map<string, Result>() }).current;
  const [, setRound] = useState(0);
  const idOf = (slot: Slot) => `${venue}:${slotKey(slot)}`;
  const resultOf = (slot: Slot) => results.get(idOf(slot));

  async function create(plan: Plan, slots: Slot[], specOf: (slot: Slot) => Api['EventSpec']) {
    for (const slot of slots.filter((one) => !resultOf(one)?.event)) {
      const spec = specOf(slot);
      const id = `${spec.venue_id}:${slotKey(slot)}`;
      const key = keys.get(id) ?? newKey();
      keys.set(id, key);
      const result: Result = await createInSlot(plan, spec, key, slots.length > 1).then((event) => ({ event }), (error: unknown) => ({ error }));
      if (isRemembered(result.error)) keys.delete(id);
      results.set(idOf(slot), result);
      setRound((n) => n + 1);
      if (result.error && (slots.length === 1 || !concernsDate(result.error))) throw result.error;
    }
  }
  return { create, resultOf };
}

export function SlotTable({ slots, resultOf }: { slots: Slot[]; resultOf: (slot: Slot) => Result | undefined }) {
  const day = (slot: Slot, event?: Api['Event']) => (event ? <Link href={eventPath(event.event_id)}>{formatDay(slot.day)}</Link> : formatDay(slot.day));
  return (
    <Table
      label={t('Dates')}
      rows={slots}
      rowKey={slotKey}
      columns={[
        { title: t('Date'), cell: (slot) => day(slot, resultOf(slot)?.event) },
        { title: t('Time'), cell: (slot) => slot.time || t('All day') },
        { title: t('Result'), cell: (slot) => <Outcome {...resultOf(slot)} /> },
      ]}
    />
  );
}

function Outcome({ event, error }: Result) {
  if (event) return <><Badge tone="good">{t('Created')}</Badge> <small>{event.warnings?.map(warningText).join('. ')}</small></>;
  if (error instanceof UsherError && error.code === 'event_exists') return <><Badge tone="warn">{t('Skipped')}</Badge> <small>{t('The venue has an event at this time.')}</small></>;
  if (error instanceof UsherError && error.outcome === 'unknown') return <Badge tone="warn">{t('Not confirmed')}</Badge>;
  if (error) return <><Badge tone="bad">{t('Failed')}</Badge> <small>{explain(error)}</small></>;
  return <span class="muted">{t('Not created yet')}</span>;
}
