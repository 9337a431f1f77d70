// The parts of the form for new events.
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { ChartPicker } from '../charts/ChartPicker';
import { DRAW_PATH } from '../charts/lists';
import { HOUSE_CHANNEL } from '../counter/holding';
import { typeName } from '../counter/names';
import type { Chart } from '../map/seats';
import { formatDay, formatDuration, localTimeOf } from '../text/format';
import { t } from '../text/t';
import { Badge, CheckField, Facts, NumberField, SelectField, TextField } from '../ui';
import { channelsOf } from './channels';
import type { Slot } from './dates';
import { currencyIn, inCurrency, type Editing } from './editable';
import { CurrencyField, LimitFields, MoneyField, ResaleField, SaleBeginsField, usualCurrency } from './fields';
import { entry, withEntry } from './patch';
import { typeInfoOf, type Plan } from './plan';
import { FIRST_ROOM } from './room';
import { AllowanceFields, AutoPaceField, RoomLimitFields } from './roomFields';
import { periodText } from './typeStates';

interface Props {
  plan: Plan;
  change: (more: Partial<Plan>) => void;
}

export const editingOf = ({ plan, change }: Props): Editing => ({ value: plan.settings, set: (more) => change({ settings: { ...plan.settings, ...more } }) });

export function BasicFields({ plan, change }: Props) {
  const { value, set } = editingOf({ plan, change });
  return (
    <>
      <TextField label={t('Name')} name="name" required maxBytes={200} value={value.name ?? ''} onChange={(name) => set({ name })} />
      <ChartPicker label={t('Chart')} name="chart_id" hint={<Link href={DRAW_PATH}>{t('Draw a new chart')}</Link>} required value={plan.chart} onChange={(chart) => change({ chart })} />
    </>
  );
}

export function CopyFields({ plan, change, source }: Props & { source: Api['Event'] }) {
  const { event_id, has_vouchers } = source;
  const blocks = useLoad((signal) => call('GET', '/v1/events/{event_id}/blocks', { path: { event_id }, signal }), [event_id]).value?.items ?? [];
  const channels = channelsOf(source, blocks).filter((channel) => channel !== HOUSE_CHANNEL);
  return (
    <>
      {has_vouchers && <CheckField label={t('Copy its vouchers')} value={!plan.withoutVouchers} onChange={(on) => change({ withoutVouchers: !on })} />}
      {blocks.length > 0 && <CheckField label={t('Copy its blocks and its channels’ seats')} value={!plan.withoutBlocks} onChange={(on) => change({ withoutBlocks: !on })} />}
      {channels.map((name) => (
        <TextField
          key={name} label={t('Key of the channel {name}', { name })} name={`channels.${name}`} hint={t('Keys cannot be copied. Enter the same or a new one, of at least 8 characters, unless only the counter uses the channel.')} format="channelKey" maxLength={128}
          value={entry(plan.keys, name) ?? ''} onChange={(key) => change({ keys: withEntry(plan.keys, name, key || undefined) })}
        />
      ))}
    </>
  );
}

export function SeriesField({ plan: { source }, change, value }: Props & { value: NonNullable<Plan['series']> }) {
  const options: [typeof value, string][] = [['new', t('A new series')], ['none', t('None')]];
  if (source?.series) options.unshift(['same', t('That of the copied event')]);
  const hint = [t('Dates of one series are edited together, and share exchanges and season tickets. An event cannot join one later.'), source && value === 'new' && t('The copied event stays outside.')];
  return <SelectField label={t('Series')} name="series" hint={hint.filter(Boolean).join(' ')} {...{ value, options }} onChange={(series) => change({ series })} />;
}

export function PriceFields({ chart, ...props }: Props & { chart: Chart }) {
  const { value, set } = editingOf(props);
  const [chosen, setChosen] = useState(() => currencyIn(value) ?? usualCurrency());
  const currency = currencyIn(value) ?? chosen;
  function changeCurrency(next: string) {
    setChosen(next);
    set(inCurrency(value, next));
  }
  return (
    <>
      <div class="fields">
        <CurrencyField value={currency} onChange={changeCurrency} />
        {chart.categories.map(({ name, label }) => (
          <MoneyField key={name} label={label || name} name={`prices.${name}`} required currency={currency} value={entry(value.prices, name)} onChange={(price) => set({ prices: withEntry(value.prices, name, price) })} />
        ))}
      </div>
      <small class="muted">{t('Enter 0 for free tickets. Ticket types, fees and vouchers follow in the event’s tab Prices.')}</small>
    </>
  );
}

/** Asks what a copy does with the dates of ticket types, and shows the result for the first date. */
export function TypeDateFields({ plan, change, first }: Props & { first?: Slot }) {
  const dated = Object.entries(plan.settings.ticket_type_info).filter(([, info]) => info.from ?? info.until).map(([type]) => type);
  if (dated.length === 0) return null;
  const moved = first && /^2\d{3}-/.test(first.day) && typeInfoOf(plan, first); // not while the year is being typed
  const now = localTimeOf(Date.now(), plan.timezone);
  return (
    <>
      <SelectField
        label={t('Dates of ticket types')} hint={moved && t('For the event on {day}:', { day: formatDay(first.day) })} value={plan.fixedTypeDates ? 'fixed' : 'moved'} onChange={(how) => change({ fixedTypeDates: how === 'fixed' })}
        options={[['moved', t('Move with each event’s date')], ['fixed', t('Stay the same for all events')]]}
      />
      {moved && <Facts items={dated.map((type) => [typeName(plan.settings, type), <>{periodText(moved[type])} {(moved[type].until ?? now) < now && <Badge tone="warn">{t('Ended')}</Badge>}</>])} />}
    </>
  );
}

export function SaleFields({ plan, change }: Props) {
  const { value, set } = editingOf({ plan, change });
  return (
    <>
      <div class="fields">
        <SaleBeginsField {...{ value, set }} />
        <SelectField
          label={t('Sale ends')} value={plan.saleEnd} onChange={(saleEnd) => change({ saleEnd })}
          options={[['day', t('At the end of the day')], ['before', t('Before the event')], ['after', t('After the start')], ['fixed', t('At a fixed time')]]}
        />
        {plan.saleEnd === 'before' && <NumberField label={t('Minutes before')} name="offsale_before_seconds" required max={525_600} step="any" value={plan.minutes} onChange={(minutes) => change({ minutes })} />}
        {plan.saleEnd === 'after' && (
          <NumberField
            label={t('Minutes after')} name="offsale_before_seconds" hint={t('Without a time, the event starts at midnight: 1680 is 04:00 the next morning.')} required max={10_080} step="any"
            value={plan.minutes} onChange={(minutes) => change({ minutes })}
          />
        )}
        {plan.saleEnd === 'fixed' && <TextField label={t('End of the sale')} name="offsale_at" type="datetime-local" required value={value.offsale_at ?? ''} onChange={(offsale_at) => set({ offsale_at })} />}
      </div>
      <LimitFields {...{ value, set }} />
      <ResaleField {...{ value, set }} />
      <CheckField label={t('Keep unpublished for now')} hint={t('Only staff see it, so you can block seats before anybody buys.')} value={Boolean(value.unpublished)} onChange={(on) => set({ unpublished: on || undefined })} />
    </>
  );
}

/** In seconds: the server's default, and the choices up to its limit. */
const FIRST_USE = 120;
const FIRST_USES = [60, FIRST_USE, 300, 900, ...[1, 6, 12, 24, 48, 72, 168].map((hours) => 3600 * hours)];

export function RoomFields({ plan: { room, source, settings }, change }: Props) {
  const set = (more: Partial<Api['WaitingRoom']>) => change({ room: { ...room, ...more } });
  const firstUses = [...new Set([...FIRST_USES, source?.waiting_room?.first_use_seconds ?? FIRST_USE])].sort((a, b) => a - b);
  return (
    <>
      <CheckField label={t('Use a waiting room')} hint={t('It lets buyers in a few at a time.')} value={Boolean(room)} onChange={(on) => change({ room: on ? (source?.waiting_room ?? FIRST_ROOM) : undefined })} />
      {room && (
        <>
          <RoomLimitFields {...{ room, set }} />
          <AutoPaceField {...{ room, set }} />
          <SelectField
            label={t('Turn is kept for')} name="waiting_room.first_use_seconds" hint={t('How soon an admitted buyer must begin. Above 5 minutes, buyers can be told by mail, as in a ballot.')}
            options={firstUses.map((seconds) => [String(seconds), formatDuration(seconds)])} value={String(room.first_use_seconds ?? FIRST_USE)} onChange={(seconds) => set({ first_use_seconds: Number(seconds) })}
          />
          <CheckField label={t('Draw lots among those who arrive before the sale begins')} value={room.lobby !== false} onChange={(lobby) => set({ lobby })} />
          <AllowanceFields {...{ room, set }} eventLimit={settings.limits.per_holder} />
        </>
      )}
    </>
  );
}
