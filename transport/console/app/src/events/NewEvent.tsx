import { LayoutGrid } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link, useLocation, useSearch } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { findChart } from '../charts/lists';
import { NewChartLinks } from '../charts/NewChartLinks';
import { useChart } from '../map/seats';
import { applyToAll } from '../series/applyTo';
import { caller, hasWholeVenues } from '../session/caller';
import { eventPath } from '../shell/paths';
import { eventName } from '../text/format';
import { plural, t } from '../text/t';
import { Card, Empty, Form, InputError, Loaded, Notice, Page, toast } from '../ui';
import { findOrCreateVenue } from '../venues/create';
import { listVenues } from '../venues/known';
import { meantBy, idFromName, type Named } from '../venues/naming';
import { SlotTable, useCreation } from './Creation';
import { MAX_SLOTS } from './dates';
import { DatesField, newDates, slotsOf } from './DatesField';
import { SpaceField, TimeZoneField } from './fields';
import { CheckoutCard, OnlineCard } from './OnlineFields';
import { copyOf, newPlan, specOf, type Plan } from './plan';
import { BasicFields, CopyFields, editingOf, PriceFields, RoomFields, SaleFields, SeriesField, TypeDateFields } from './PlanFields';
import { isStandalone } from './room';
import { useTaxFields } from './taxFields';
import { labelOf, VenueField, venueOfChart, zoneOfVenue } from './VenueField';
import { warningText } from './Warnings';

/** `?copy=` names an event to copy, and `?chart=` the chart to begin with. */
export function NewEvent() {
  const search = useSearch();
  const query = new URLSearchParams(search);
  const load = useLoad((signal) => startOf(query.get('copy'), query.get('chart'), signal), [search]);
  return (
    <Page title={query.has('copy') ? t('Copy an event') : t('New event')}>
      <Loaded load={load}>
        {(start) => start ? <PlanForm key={search} {...start} /> : (
          <Empty icon={LayoutGrid} title={t('An event needs a chart')}>
            <p>{t('A chart has the seats and standing areas of your venue. A draft counts once it is published.')}</p>
            <NewChartLinks />
          </Empty>
        )}
      </Loaded>
    </Page>
  );
}

interface Start {
  first: Plan;
  venues: Named[];
  /** The label of the venue that the copied event or the first chart belongs to. */
  firstVenue: string;
}

/** Returns what the form begins with, or null if there is no chart to choose. */
async function startOf(copy: string | null, chartId: string | null, signal: AbortSignal): Promise<Start | null> {
  const listed = hasWholeVenues() ? listVenues(signal) : (caller.value?.venues ?? []).map((venue_id) => ({ venue_id }));
  if (copy) {
    const [source, venues] = await Promise.all([call('GET', '/v1/events/{event_id}', { path: { event_id: copy }, signal }), listed]);
    if (isStandalone(source)) throw new Error(t('A waiting room without seats cannot be copied here.'));
    const first = copyOf(source, (await findChart(source.chart_id, signal)) ?? { chart_id: source.chart_id, sha256: source.chart_sha256 }); // the chart may be another venue's
    return { first, venues, firstVenue: labelOf(source.venue_id, venues) };
  }
  const [charts, venues] = await Promise.all([call('GET', '/v1/charts', { query: { limit: 1 }, signal }), listed]);
  if (charts.items.length === 0) return null;
  const chart = chartId ? await findChart(chartId, signal) : charts.next ? undefined : charts.items[0];
  return { first: newPlan(Intl.DateTimeFormat().resolvedOptions().timeZone, chart), venues, firstVenue: await venueOfChart(chart?.chart_id, venues, signal) };
}

function PlanForm({ first, venues, firstVenue }: Start) {
  const [edited, setEdited] = useState(first);
  const [chosenZone, setChosenZone] = useState<string>();
  const taxes = useTaxFields(first.settings.taxes, { startBlank: false });
  const [typedVenue, setTypedVenue] = useState<string>();
  const chartId = edited.chart?.chart_id;
  const keepsVenue = Boolean(first.source) || chartId === first.chart?.chart_id;
  const suggested = useLoad(async (signal) => (keepsVenue ? '' : venueOfChart(chartId, venues, signal)), [chartId]);
  const venue = typedVenue ?? (keepsVenue ? firstVenue : (suggested.value ?? ''));
  const meant = meantBy(venue, venues);
  const venueId = meant.length === 1 ? meant[0] : undefined;
  const usualZone = async (id?: string, signal?: AbortSignal) => (id && id !== first.source?.venue_id && await zoneOfVenue(id, signal)) || first.timezone;
  const venueZone = useLoad((signal) => usualZone(venueId, signal), [venueId]);
  const plan = { ...edited, timezone: chosenZone ?? venueZone.value ?? first.timezone };
  const [dates, setDates] = useState(newDates(first.source?.show_time));
  const [, navigate] = useLocation();
  const chart = useChart(plan.chart && { chart_id: plan.chart.chart_id, chart_sha256: plan.chart.sha256 });
  const { create, resultOf } = useCreation(venueId ?? venue);
  const change = (more: Partial<Plan>) => setEdited({ ...edited, ...more });
  const slots = slotsOf(dates);
  const left = slots.filter((slot) => !resultOf(slot)?.event).length;
  const many = dates.mode !== 'one';
  const joins = plan.series ?? (first.source?.series ? 'same' : many ? 'new' : 'none');
  const created = slots.map((slot) => resultOf(slot)?.event).find(Boolean);

  async function submit() {
    if (slots.length === 0) throw new InputError('', t('No date matches. Choose weekdays that lie between the first and the last day.'));
    if (slots.length > MAX_SLOTS) throw new InputError('', t('Create at most {n} events at once.', { n: MAX_SLOTS }));
    if (!chart.value) throw new InputError('chart_id', t('The chart is still loading.'));
    const categories = chart.value.chart.categories.map((category) => category.name);
    const settings = { ...plan.settings, taxes: taxes.read() };
    const id = venueId ?? await findOrCreateVenue(venue);
    const taxed = { ...plan, settings, timezone: chosenZone ?? await usualZone(id) }; // venueZone may still be loading
    // Not a random name, so that filling in the form again after an interruption continues the same series.
    const series = { same: first.source?.series, new: created?.series ?? `${idFromName(plan.settings.name ?? '', [], 'series')}-${slots[0].day}`, none: undefined }[joins];
    await create(plan, slots, (slot) => specOf(taxed, id, categories, slot, series));
    const event = resultOf(slots[0])?.event;
    if (many || !event) return;
    toast(t('The event is created.'));
    event.warnings?.forEach((warning) => toast(warningText(warning), 'warn'));
    navigate(eventPath(event.event_id));
  }
  return (
    <Form submit={many && left > 0 ? plural('Create {n} event', 'Create {n} events', left) : t('Create event')} disabled={slots.length > 0 && left === 0} onSubmit={submit}>
      {first.source && <Notice>{t('The copy gets the prices, ticket types, fees, taxes and settings of {name}. It gets no orders, presales or packages.', { name: eventName(first.source) })}</Notice>}
      <div class="columns">
        <div class="stack">
          <Card title={t('Event')}>
            <BasicFields {...{ plan, change }} />
            <VenueField venues={venues} value={venue} onChange={setTypedVenue} />
            <SpaceField {...editingOf({ plan, change })} />
            {first.source && <CopyFields {...{ plan, change }} source={first.source} />}
          </Card>
          <Card title={t('When')}>
            <DatesField value={dates} onChange={setDates} />
            <TimeZoneField value={plan.timezone} onChange={setChosenZone} />
            <SeriesField {...{ plan, change }} value={joins} />
          </Card>
        </div>
        <div class="stack">
          <Card title={t('Prices')}>
            {plan.chart ? <Loaded load={chart}>{(loaded) => <PriceFields {...{ plan, change }} chart={loaded.chart} />}</Loaded> : <p class="muted">{t('Choose a chart to see its categories.')}</p>}
            {taxes.fields}
            <TypeDateFields {...{ plan, change }} first={slots[0]} />
          </Card>
          <Card title={t('Sale')}>
            <SaleFields {...{ plan, change }} />
            <RoomFields {...{ plan, change }} />
          </Card>
        </div>
      </div>
      <div class="columns">
        <OnlineCard {...editingOf({ plan, change })} venueId={venueId} />
        <CheckoutCard {...editingOf({ plan, change })} />
      </div>
      {many && slots.length > 0 && (
        <Card title={slots.length > MAX_SLOTS ? t('More than {n} dates', { n: MAX_SLOTS }) : plural('{n} date', '{n} dates', slots.length)}>
          <SlotTable {...{ slots, resultOf }} />
          {left < slots.length && (
            <Notice tone={left === 0 ? 'good' : 'info'}>
              {t('{done} of {total} created.', { done: slots.length - left, total: slots.length })} <Link href="/events">{t('Show the events')}</Link>
              {created?.series && <> · <Link href={eventPath(created.event_id, 'prices')} onClick={() => applyToAll(created.event_id)}>{t('Set up prices for all dates')}</Link></>}
            </Notice>
          )}
        </Card>
      )}
    </Form>
  );
}
