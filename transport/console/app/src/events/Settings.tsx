import { useState } from 'preact/hooks';
import { ChartName } from '../shell/names';
import type { EventTabProps } from '../shell/screens';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Button, Card, CheckField, Facts, Notice, NumberField, SelectField, TextField } from '../ui';
import { placesOf } from './counts';
import { SettingsForm } from './draft';
import type { Editing } from './editable';
import { DateFields, LimitFields, ResaleField, SaleBeginsField, SaleEndFields, SaleEndsField, SpaceField } from './fields';
import { MoveDialog } from './MoveDialog';
import { CheckoutCard, OnlineCard } from './OnlineFields';
import { Presales } from './Presales';
import { isStandalone } from './room';
import { RoomCard } from './RoomCard';
import './events.css';

/** All of the form but the name and the times. */
const SHARED = [
  ...['hold_seconds', 'orphans', 'cancel_on_dispute', 'resale', 'pair_companions', 'keep_after_decline', 'guest_checkout', 'confirm_email', 'mail_to'].map((name) => [name]),
  ...['email', 'name', 'ticket_names', 'terms_url'].map((name) => ['checkout', name]),
  ...['per_holder', 'max_per_claim', 'min_per_claim', 'network_percent'].map((name) => ['limits', name]),
];

export function Settings(tab: EventTabProps) {
  const { event } = tab;
  if (event.status === 'cancelled') return <Notice>{t('A cancelled event cannot be changed.')}</Notice>;
  if (isStandalone(event)) return <StandaloneSettings {...tab} />;
  return (
    <div class="stack">
      <SettingsForm {...tab} submit={t('Save settings')} shared={SHARED}>
        {(editing) => (
          <div class="columns">
            <div class="stack">
              <Card title={t('Event')}>
                <NameField {...editing} />
                <DateFields {...editing} />
                <small class="muted">{t('All times are those of {zone}. Tickets stay valid if the date changes.', { zone: event.timezone.replaceAll('_', ' ') })}</small>
                <SpaceField {...editing} />
              </Card>
              <OnlineCard {...editing} venueId={event.venue_id} hasOrders={placesOf(event).sold > 0} />
            </div>
            <div class="stack">
              <Sale {...editing} />
              <CheckoutCard {...editing} />
            </div>
          </div>
        )}
      </SettingsForm>
      <Presales {...tab} />
      <div class="columns">
        <ChartCard {...tab} />
        <RoomCard {...tab} />
      </div>
    </div>
  );
}

function Sale({ value, set }: Editing) {
  const minutes = value.hold_seconds === undefined ? undefined : Math.round(value.hold_seconds / 0.6) / 100;
  return (
    <Card title={t('Sale')}>
      <div class="fields">
        <SaleBeginsField {...{ value, set }} />
        <SaleEndFields {...{ value, set }} />
      </div>
      <LimitFields {...{ value, set }} />
      <ResaleField {...{ value, set }} />
      <NumberField
        label={t('Minutes to pay')} name="hold_seconds" hint={t('How long tickets stay in a basket.')} required min={0.01} max={60} step="any"
        value={minutes} onChange={(n) => set({ hold_seconds: n === undefined ? undefined : Math.round(n * 60) })}
      />
      <SelectField
        label={t('Single empty seats')} name="orphans" value={value.orphans ?? 'allow'} onChange={(orphans) => set({ orphans })}
        options={[['allow', t('Buyers may leave them')], ['avoid', t('Only if there is no other choice')], ['forbid', t('Buyers may not leave them')]]}
      />
      <SelectField<'' | 'open' | 'lost'>
        label={t('After a chargeback')} name="cancel_on_dispute" value={value.cancel_on_dispute ?? ''} onChange={(when) => set({ cancel_on_dispute: when || undefined })}
        options={[['', t('Tickets stay valid')], ['open', t('Cancel the order at once')], ['lost', t('Cancel it if the dispute is lost')]]}
      />
      <CheckField label={t('Sell companion seats only with a wheelchair place')} hint={t('Staff can make exceptions at the counter.')} value={Boolean(value.pair_companions)} onChange={(on) => set({ pair_companions: on || undefined })} />
      <CheckField label={t('Keep the basket after a declined card')} value={Boolean(value.keep_after_decline)} onChange={(on) => set({ keep_after_decline: on || undefined })} />
    </Card>
  );
}

/** An event without seats has only a name, opening hours and its waiting room. */
function StandaloneSettings(tab: EventTabProps) {
  return (
    <div class="columns">
      <SettingsForm {...tab} submit={t('Save settings')}>
        {(editing) => (
          <Card title={t('Event')}>
            <NameField {...editing} />
            <div class="fields">
              <SaleBeginsField {...editing} />
              <SaleEndsField {...editing} hint={t('Empty: never.')} />
            </div>
          </Card>
        )}
      </SettingsForm>
      <RoomCard {...tab} />
    </div>
  );
}

function NameField({ value, set }: Editing) {
  return <TextField label={t('Name')} name="name" maxBytes={200} value={value.name ?? ''} onChange={(name) => set({ name: name || undefined })} />;
}

function ChartCard(tab: EventTabProps) {
  const { event } = tab;
  const [moving, setMoving] = useState(false);
  const standing = placesOf(event).total - event.seats.total;
  return (
    <Card title={t('Chart')}>
      <Facts items={[[t('Chart'), <ChartName key="chart" id={event.chart_id} />], [t('Seats'), formatNumber(event.seats.total)], [t('Standing places'), standing > 0 && formatNumber(standing)]]} />
      <div><Button onClick={() => setMoving(true)}>{t('Move to another chart…')}</Button></div>
      {moving && <MoveDialog {...tab} onClose={() => setMoving(false)} />}
    </Card>
  );
}
