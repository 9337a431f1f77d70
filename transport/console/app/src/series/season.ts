// Packages: the same place on several nights of a series, for one price.
import { call } from '../api/client';
import { useLoad, type Load } from '../api/load';
import type { Api } from '../api/types';
import { HOUSE_CHANNEL } from '../counter/holding';
import { channelsOf } from '../events/channels';
import { mapValues } from '../events/patch';

export type Package = Api['Package'];

export const packageName = ({ display_name, name }: Package) => display_name || name;

export function usePackages(event: Api['Event'] | undefined): Load<Package[]> {
  return useLoad(async (signal) => {
    return event?.series ? (await call('GET', '/v1/events/{event_id}/packages', { path: { event_id: event.event_id }, signal })).items : [];
  }, [event?.event_id], { every: 30_000 });
}

/** Loads a package's next night, whose chart, types and questions apply to it, and the channels that may have its seats. */
export function useFirstNight({ nights: [{ event_id }] }: Package) {
  return useLoad(async (signal) => {
    const options = { path: { event_id }, signal };
    const [event, blocks] = await Promise.all([call('GET', '/v1/events/{event_id}', options), call('GET', '/v1/events/{event_id}/blocks', options)]);
    return { event, channels: channelsOf(event, blocks.items).filter((channel) => channel !== HOUSE_CHANNEL) };
  }, [event_id], { every: 30_000 });
}

/** What the counter sells: an event, or a package in the shape of one. */
export type Product = Api['Event'] & { package?: { name: string; channel?: string } };

/** Gives a package's next night the package's prices. Its fixed fees per ticket stand for those of all nights; the quote is exact. */
export function asProduct(first: Api['Event'], { name, offers, nights, onsale_at }: Package, channel?: string): Product {
  const pricesOf = (type: string) => Object.fromEntries(offers.filter(({ ticket_type = '' }) => ticket_type === type).map(({ category, price }) => [category, price]));
  const types = offers.flatMap((offer) => offer.ticket_type || []);
  const offSale = offers.flatMap(({ ticket_type, ticket_type_status: status }) => (ticket_type && status ? [[ticket_type, { status }] as const] : []));
  return {
    ...first, onsale_at, package: { name, channel }, seat_prices: {}, prices: pricesOf(''),
    ticket_types: Object.fromEntries(types.map((type) => [type, pricesOf(type)])),
    ticket_type_states: offSale.length > 0 ? { ...first.ticket_type_states, ...Object.fromEntries(offSale) } : first.ticket_type_states,
    fees: mapValues(first.fees, (fee) => (fee.per === 'ticket' && fee.amount ? { ...fee, amount: { ...fee.amount, amount: fee.amount.amount * nights.length } } : fee)),
  };
}
