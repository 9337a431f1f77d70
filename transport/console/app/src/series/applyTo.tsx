// Lets a form about one event change other nights of its series too, with a preview that follows its fields.
import { signal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useRef } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { useLoad, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { plural, t } from '../text/t';
import { EditsContext, explain, InputError, Loading, Notice, Problem, SelectField } from '../ui';
import { DateChecks } from './DateChecks';
import { useNights } from './nights';
import { errorOf, Outcomes, reportRejections, type Outcome } from './Outcomes';

interface Choice {
  eventId?: string;
  to: 'this' | 'all' | 'some';
  ids: string[];
}

/** All forms of one event share the choice. */
const last = signal<Choice>({ to: 'this', ids: [] });

export const applyToAll = (eventId: string) => void (last.value = { eventId, to: 'all', ids: [] });

/** Spread it into the options of a call of `/v1/events/{event_id}/series`, or a route below that. */
export interface ForNights extends Partial<Attempt> {
  path: { event_id: string };
  query: { night?: string[]; dry_run?: true };
  signal?: AbortSignal;
  timeout: number;
}

/** So many ids fit into a URL. */
const PER_REQUEST = 100;

/**
 * `send` makes the form's call for several nights. `inputs` is what that depends on, or undefined while there is nothing to preview.
 * If `several` is false, the form makes its own call for the one event in place of `save`.
 */
export function useApplyTo(event: Api['Event'], inputs: unknown, send: (options: ForNights) => Promise<{ items: Outcome[] }>, more?: ComponentChildren) {
  const { event_id } = event;
  const list = useNights(event);
  const nights = list.value?.filter((night) => night.status !== 'cancelled') ?? [];
  const choice: Choice = event.series && last.value.eventId === event_id ? last.value : { to: 'this', ids: [event_id] };
  const choose = (change: Partial<Choice>) => (last.value = { ...choice, ...change, eventId: event_id });
  const several = choice.to !== 'this';
  const ids = nights.map((night) => night.event_id).filter((id) => choice.to === 'all' || choice.ids.includes(id));

  async function sendAll(options: Partial<ForNights>): Promise<Outcome[]> {
    const ask = async (night?: string[]) => (await send({ ...options, path: { event_id }, query: { ...options.query, night }, timeout: 120_000 })).items;
    if (choice.to === 'all') return ask();
    if (ids.length === 0) throw new InputError('', t('Choose at least one date.'));
    const items: Outcome[] = [];
    for (let from = 0; from < ids.length; from += PER_REQUEST) items.push(...await ask(ids.slice(from, from + PER_REQUEST)));
    return items;
  }
  async function save(attempt: Attempt): Promise<Outcome[]> {
    const items = await sendAll(attempt);
    const [applied, rejected] = ['applied', 'rejected'].map((status) => items.filter((item) => item.status === status));
    if (applied.length === 0) throw rejected.length > 0 ? errorOf(rejected[0]) : new Error(t('None of these dates can be changed.'));
    if (rejected.length > 0) reportRejections(items);
    return applied;
  }

  const box = useRef<HTMLDivElement>(null);
  const wanted = JSON.stringify([several && inputs, ids]);
  const settled = useSettled(wanted, 400);
  const preview = useLoad(async (abort) => {
    const complete = several && inputs !== undefined && !box.current?.closest('form')?.querySelector(':is(input, select):invalid:not([name=reason])');
    return complete ? sendAll({ query: { dry_run: true }, signal: abort }) : null;
  }, [settled]);
  const options: [Choice['to'], string][] = [['this', t('Only this date')], ['all', t('All coming dates')], ['some', t('Some dates')]];
  const fields = event.series && (
    <EditsContext.Provider value={null}>
      <div ref={box} class="series-apply">
        <SelectField label={t('Apply to')} value={choice.to} onChange={(to) => choose({ to })} options={options} />
        {Boolean(list.error) && <Problem error={list.error} onRetry={list.reload} />}
        {choice.to === 'some' && <DateChecks nights={nights} value={choice.ids} onChange={(some) => choose({ ids: some })} />}
        {several && more}
        {several && inputs !== undefined && (
          <div class="series-preview">
            {wanted !== settled || preview.loading ? <Loading />
              : preview.error ? <Notice tone="warn">{explain(preview.error)}</Notice>
                : preview.value ? <Outcomes event={event} items={preview.value} /> : <p class="muted">{t('The preview appears once the form is filled in.')}</p>}
          </div>
        )}
      </div>
    </EditsContext.Provider>
  );
  /** Makes the form's button say how far it reaches. */
  const label = (action: string) => (several && !list.value ? t('{action} for several dates', { action }) : several ? plural('{action} for {n} date', '{action} for {n} dates', ids.length, { action }) : action);
  return { several, fields, save, label };
}

export const savedText = (applied: Outcome[]) => plural('Saved for {n} date.', 'Saved for {n} dates.', applied.length);
