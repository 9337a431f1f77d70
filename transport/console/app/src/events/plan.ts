// What the form for new events holds, and the request that it makes for each date.
import type { Api } from '../api/types';
import { addDays, moveWith, type Slot } from './dates';
import { editable, mapTypeDates, onlyCategories, type Editable } from './editable';
import { diff, isEmpty, mapValues, merged } from './patch';

export type ChosenChart = Pick<Api['ListedChart'], 'chart_id' | 'sha256' | 'name'>;

export interface Plan {
  timezone: string;
  chart?: ChosenChart;
  settings: Editable;
  /** When each sale ends: with its day, `minutes` before or after its start, or at `settings.offsale_at`. */
  saleEnd: 'day' | 'before' | 'after' | 'fixed';
  minutes?: number;
  room?: Partial<Api['WaitingRoom']>;
  /** The event that is copied. */
  source?: Api['Event'];
  /** Which series the events join, if the person has chosen: that of `source`, a new one, or none. */
  series?: 'same' | 'new' | 'none';
  withoutBlocks?: boolean;
  withoutVouchers?: boolean;
  /** The keys of a copy's channels. */
  keys?: Record<string, string>;
  /** The dates of ticket types stay those of `source`, and do not move with each copy. */
  fixedTypeDates?: boolean;
}

export function newPlan(timezone: string, chart?: ChosenChart): Plan {
  return { timezone, chart, settings: editable({ checkout: { email: 'optional', name: 'optional' } }), saleEnd: 'day', minutes: 0 };
}

/** Copies an event's settings, except for its dates. A sale that ends on the event's day ends as long before each copy. */
export function copyOf(source: Api['Event'], chart?: ChosenChart): Plan {
  const settings = editable(source);
  const seconds = source.offsale_before_seconds;
  const minutes = Math.round((Date.parse(source.starts_at!) - Date.parse(source.offsale_at ?? '')) / 60_000);
  const relative = minutes >= 0 && minutes <= 24 * 60 && settings.offsale_at !== `${addDays(source.event_date, 1)}T00:00`;
  return {
    ...newPlan(source.timezone, chart),
    ...(relative && { saleEnd: 'before', minutes }),
    ...(seconds !== undefined && { saleEnd: seconds < 0 ? 'after' : 'before', minutes: Math.abs(seconds) / 60 }),
    settings: { ...settings, onsale_at: undefined, offsale_at: undefined, offsale_before_seconds: undefined, presales: {} },
    room: source.waiting_room,
    source,
  };
}

/** Returns the ticket types' settings for the event in a slot. */
export function typeInfoOf({ settings: { ticket_type_info }, source, fixedTypeDates }: Plan, slot: Slot): Editable['ticket_type_info'] {
  return !source || fixedTypeDates ? ticket_type_info : mapTypeDates(ticket_type_info, (time) => moveWith(time, { day: source.event_date, time: source.show_time ?? '' }, slot));
}

export function specOf(plan: Plan, venue: string, categories: string[], slot: Slot, series?: string): Api['EventSpec'] {
  const { timezone, chart, settings, saleEnd, minutes = 0, room, source } = plan;
  const known = { ...onlyCategories(settings, categories), ticket_type_info: typeInfoOf(plan, slot) };
  if (chart?.chart_id !== source?.chart_id) known.seat_prices = {};
  const given = Object.entries(diff({}, known)).filter(([, value]) => typeof value !== 'object' || !isEmpty(value ?? undefined)); // the API rejects empty limits
  // A copy stays in its series' room, unless the person has edited the room, or has set a start of sale, which needs a lobby of its own.
  const staysInRoom = room === source?.waiting_room && series === source?.series && !settings.onsale_at;
  return {
    ...Object.fromEntries(given),
    venue_id: venue,
    chart_id: chart?.chart_id ?? '',
    timezone,
    event_date: slot.day,
    show_time: slot.time || undefined,
    offsale_at: saleEnd === 'fixed' ? settings.offsale_at : undefined,
    offsale_before_seconds: { day: undefined, before: Math.round(minutes * 60), after: -Math.round(minutes * 60), fixed: undefined }[saleEnd],
    series,
    strategy: source?.strategy === 'queue' && !room ? undefined : source?.strategy,
    waiting_room: room && ({ ...room, scope: staysInRoom ? room.scope : 'event' } as Api['WaitingRoom']),
  } as Api['EventSpec'];
}

/** Turns the spec of a copy into a patch on its source, which also removes what the person has cleared. */
export function copyBody({ source, keys, withoutBlocks, withoutVouchers }: Plan, spec: Api['EventSpec']) {
  const { series, strategy, waiting_room } = source!;
  const was = { ...editable(source!), presales: undefined, series, strategy, waiting_room };
  const channels = merged(mapValues(source!.presales, () => ({ presale: null })), mapValues(keys, (key) => ({ key })));
  return { ...merged(spec, diff(was, spec)), channels, event_date: spec.event_date!, copy_blocks: !withoutBlocks, copy_vouchers: !withoutVouchers };
}
