// The fields that give a stay other places or ticket types, if its own are not to be had on the new dates.
import { call } from '../api/client';
import { useLoad, type Load } from '../api/load';
import { placeName, typeName } from '../counter/names';
import { useChart, type NamedChart } from '../map/seats';
import { t } from '../text/t';
import { SelectField } from '../ui';
import type { Order } from './order';
import { idOf, nightsInScope, offersType, type Choices, type Offer, type Offers, type PlannedNight, type Scope, type StayPlace } from './stayPlan';

/** A list offers at most so many seats. */
const MOST_SEATS = 300;

async function readOffer(event_id: string, signal: AbortSignal): Promise<[string, Offer]> {
  const options = { path: { event_id }, signal };
  const [event, { seats }] = await Promise.all([call('GET', '/v1/events/{event_id}', options), call('GET', '/v1/events/{event_id}/seats', options)]);
  const free = new Map(seats.filter(({ status }) => status === 'available').map(({ seat_id }) => [seat_id, 1]));
  for (const area of event.areas ?? []) free.set(area.area_id, area.free);
  return [event_id, { event, free }];
}

/** Reads the nights one by one, since a span cannot be read if it has a gap, or a night that only an override can add. */
export function useOffers(nights: PlannedNight[]): Load<Offers> {
  const open = nights.filter(({ night, isNew }) => isNew || !['sale_over', 'cancelled'].includes(night.status)).map(({ night }) => night.event_id);
  return useLoad(async (signal) => Object.fromEntries(await Promise.all(open.map((id) => readOffer(id, signal)))), [open]);
}

interface Props {
  order: Order;
  nights: PlannedNight[];
  offers: Offers;
  value: Choices;
  onChange: (choices: Choices) => void;
}

export function StayPlaces(props: Props) {
  const { nights, offers, value, onChange } = props;
  const added = nights.filter(({ isNew }) => isNew);
  const chart = useChart(offers[added[0].night.event_id]!.event).value;
  const places = [...new Map(added.flatMap((night) => night.places).map((place) => [place.key, place])).values()];
  const scopes: [Scope, string][] = [['new', t('On the new dates')]];
  if (added.length > 1 || value.scope === 'taken') scopes.push(['taken', t('Only where the order’s own is taken')]);
  if (added.length < nights.length || value.scope === 'all') scopes.push(['all', t('On the dates that stay, too')]);
  if (!chart) return null;
  return (
    <>
      {places.map((place) => <PlaceFields key={place.key} {...props} chart={chart} place={place} />)}
      {scopes.length > 1 && <SelectField label={t('Use another place')} value={value.scope} onChange={(scope) => onChange({ ...value, scope })} options={scopes} />}
    </>
  );
}

/** Lists what is available on all of some nights, those of the place's own category first. */
function alternatives({ chart, label }: NamedChart, place: StayPlace, offers: Offer[]) {
  const isFree = (id: string) => id !== idOf(place) && offers.length > 0 && offers.every(({ free }) => free.get(id));
  const categoryOf = (seatId = '') => chart.categories[chart.category[chart.indexOf(seatId)]]?.label;
  const isAlike = (seatId: string) => Number(categoryOf(seatId) === categoryOf(place.seat_id));
  const seatIds = chart.ids.filter(isFree).sort((a, b) => isAlike(b) - isAlike(a)).slice(0, MOST_SEATS);
  const seats = seatIds.map((seat_id) => ({ seat_id, label: [label(seat_id), categoryOf(seat_id)].filter(Boolean).join(' · ') }));
  const areas = chart.areas.filter(({ id }) => isFree(id)).map(({ id, label }) => ({ area_id: id, label }));
  return place.seat_id ? [...seats, ...areas] : [...areas, ...seats];
}

function PlaceFields({ order, nights, offers, value, onChange, chart, place }: Props & { chart: NamedChart; place: StayPlace }) {
  const offersIn = (scope: Scope) => nightsInScope(nights, place, scope, offers).map(({ night }) => offers[night.event_id]!);
  const name = placeName(order.chart, place);
  const taken = offersIn('taken').length > 0;

  // A seat is for one guest, so those that the order keeps, or has chosen for another guest, are not offered.
  const others = nights.flatMap((night) => night.places).filter(({ key }) => key !== place.key);
  const used = new Set(others.map((other) => (value.places[other.key] ?? other).seat_id).filter(Boolean));
  const free = alternatives(chart, place, offersIn(value.scope)).filter((one) => !used.has(idOf(one)));
  const chosen = value.places[place.key];
  const listed = chosen && !free.some((one) => idOf(one) === idOf(chosen)) ? [{ ...chosen, label: t('{place} (not available)', { place: placeName(chart, chosen) }) }, ...free] : free;
  const own = taken ? t('{place} (not available)', { place: name }) : t('Keep {place}', { place: name });

  const onNewNights = offersIn('new');
  const { event } = onNewNights[0];
  const types = ['', ...Object.keys(event.ticket_types ?? {})].filter((type) => onNewNights.every((offer) => offersType(offer, type)));
  const typeLabel = (type: string) => (types.includes(type) ? typeName(event, type) : t('{type} (not offered)', { type: typeName(order.event, type) }));
  const typeOptions = [...new Set([place.type, value.types[place.key] ?? place.type, ...types])].map((type): [string, string] => [type, typeLabel(type)]);
  return (
    <div class="fields">
      <SelectField
        label={t('Instead of {place}', { place: name })} hint={taken && free.length === 0 && t('No other place is available on all these dates.')}
        value={chosen ? idOf(chosen) : ''} options={[['', own], ...listed.map((one): [string, string] => [idOf(one), one.label])]}
        onChange={(id) => onChange({ ...value, places: { ...value.places, [place.key]: listed.find((one) => idOf(one) === id) } })}
      />
      {typeOptions.length > 1 && (
        <SelectField
          label={t('Type for {seat}', { seat: name })} value={value.types[place.key] ?? place.type} options={typeOptions}
          onChange={(type) => onChange({ ...value, types: { ...value.types, [place.key]: type === place.type ? undefined : type } })}
        />
      )}
    </div>
  );
}
