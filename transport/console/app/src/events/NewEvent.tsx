import { LayoutGrid } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link, useLocation, useSearch } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { findChart } from '../charts/lists';
import { NewChartLinks } from '../charts/NewChartLinks';
import { useChart } from '../map/seats';
import { caller } from '../session/caller';
import { eventPath } from '../shell/paths';
import { eventName } from '../text/format';
import { plural, t } from '../text/t';
import { Card, Empty, Form, InputError, Loaded, Notice, Page, toast } from '../ui';
import { SlotTable, useCreation } from './Creation';
import { MAX_SLOTS } from './dates';
import { DatesField, newDates, slotsOf } from './DatesField';
import { TimeZoneField } from './fields';
import { copyOf, newPlan, specOf, type Plan } from './plan';
import { BasicFields, PriceFields, RoomFields, SaleFields } from './PlanFields';
import { warningText } from './Warnings';

/** `?copy=` names an event to copy, and `?chart=` the chart to begin with. */
export function NewEvent() {
  const search = useSearch();
  const query = new URLSearchParams(search);
  const load = useLoad((signal) => firstPlan(query.get('copy'), query.get('chart'), signal), [search]);
  return (
    <Page title={query.has('copy') ? t('Copy an event') : t('New event')}>
      <Loaded load={load}>
        {(plan) => plan ? <PlanForm key={search} first={plan} /> : (
          <Empty icon={LayoutGrid} title={t('An event needs a chart')}>
            <p>{t('A chart has the seats and standing areas of your venue. A draft counts once it is published.')}</p>
            <NewChartLinks />
          </Empty>
        )}
      </Loaded>
    </Page>
  );
}

/** Returns what the form begins with, or null if there is no chart to choose. */
async function firstPlan(copy: string | null, chartId: string | null, signal: AbortSignal): Promise<Plan | null> {
  if (copy) {
    const source = await call('GET', '/v1/events/{event_id}', { path: { event_id: copy }, signal });
    return copyOf(source, (await findChart(source.chart_id, signal)) ?? { chart_id: source.chart_id, sha256: source.chart_sha256 }); // the chart may be another venue's
  }
  const [charts, venues] = await Promise.all([call('GET', '/v1/charts', { query: { limit: 1 }, signal }), call('GET', '/v1/venues', { query: { limit: 1 }, signal })]);
  if (charts.items.length === 0) return null;
  const chart = chartId ? await findChart(chartId, signal) : charts.next ? undefined : charts.items[0];
  const onlyVenue = venues.next ? undefined : venues.items[0]?.venue_id;
  const guess = caller.value?.venues?.length ? '' : (chart?.chart_id.split('.')[0] ?? '');
  return newPlan(onlyVenue ?? guess, Intl.DateTimeFormat().resolvedOptions().timeZone, chart);
}

function PlanForm({ first }: { first: Plan }) {
  const [plan, setPlan] = useState(first);
  const [dates, setDates] = useState(newDates(first.source?.show_time));
  const [, navigate] = useLocation();
  const chart = useChart(plan.chart && { chart_id: plan.chart.chart_id, chart_sha256: plan.chart.sha256 });
  const { create, resultOf } = useCreation(plan.venue);
  const change = (more: Partial<Plan>) => setPlan({ ...plan, ...more });
  const slots = slotsOf(dates);
  const left = slots.filter((slot) => !resultOf(slot)?.event).length;
  const many = dates.mode !== 'one';

  async function submit() {
    if (slots.length === 0) throw new InputError('', t('No date matches. Choose weekdays that lie between the first and the last day.'));
    if (slots.length > MAX_SLOTS) throw new InputError('', t('Create at most {n} events at once.', { n: MAX_SLOTS }));
    if (!chart.value) throw new InputError('chart_id', t('The chart is still loading.'));
    const categories = chart.value.chart.categories.map((category) => category.name);
    await create(slots, (slot) => specOf(plan, categories, slot));
    const event = resultOf(slots[0])?.event;
    if (many || !event) return;
    toast(t('The event is created.'));
    event.warnings?.forEach((warning) => toast(warningText(warning), 'warn'));
    navigate(eventPath(event.event_id));
  }
  return (
    <Form submit={many && left > 0 ? plural('Create {n} event', 'Create {n} events', left) : t('Create event')} disabled={slots.length > 0 && left === 0} onSubmit={submit}>
      {first.source && <Notice>{t('The copy gets the prices, ticket types, fees and settings of {name}. It gets no orders, vouchers, blocks or channel seats.', { name: eventName(first.source) })}</Notice>}
      <div class="columns">
        <div class="stack">
          <Card title={t('Event')}><BasicFields {...{ plan, change }} /></Card>
          <Card title={t('When')}>
            <DatesField value={dates} onChange={setDates} />
            <TimeZoneField value={plan.timezone} onChange={(timezone) => change({ timezone })} />
          </Card>
        </div>
        <div class="stack">
          <Card title={t('Prices')}>
            {plan.chart ? <Loaded load={chart}>{(loaded) => <PriceFields {...{ plan, change }} chart={loaded.chart} />}</Loaded> : <p class="muted">{t('Choose a chart to see its categories.')}</p>}
          </Card>
          <Card title={t('Sale')}>
            <SaleFields {...{ plan, change }} />
            <RoomFields {...{ plan, change }} />
          </Card>
        </div>
      </div>
      {many && slots.length > 0 && (
        <Card title={slots.length > MAX_SLOTS ? t('More than {n} dates', { n: MAX_SLOTS }) : plural('{n} date', '{n} dates', slots.length)}>
          <SlotTable {...{ slots, resultOf }} />
          {left < slots.length && (
            <Notice tone={left === 0 ? 'good' : 'info'}>
              {t('{done} of {total} created.', { done: slots.length - left, total: slots.length })} <Link href="/events">{t('Show the events')}</Link>
            </Notice>
          )}
        </Card>
      )}
    </Form>
  );
}
