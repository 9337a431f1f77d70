import { entry } from '../../../../web/static/event/prices.js';
import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { t } from '../text/t';

/** Returns the name of a ticket type; '' for the base type, unless the event has named it. */
export const ownTypeName = (event: Pick<Api['Event'], 'ticket_type_info'>, type = '') => entry(event.ticket_type_info, type)?.display_name || type;

export const typeName = (event: Pick<Api['Event'], 'ticket_type_info'>, type = '') => ownTypeName(event, type) || t('Standard');

export const feeName = (event: Pick<Api['Event'], 'fees'>, fee: string) => entry(event.fees, fee)?.display_name || fee;

/** The counter sells blocked seats through a channel of its own. */
export const channelName = (channel: string) => (channel === 'counter.house-seats' ? t('House seats') : channel);

export const placeName = (chart: NamedChart, place: { seat_id?: string; area_id?: string }) => (place.seat_id ? chart.label(place.seat_id) : chart.areaLabel(place.area_id ?? ''));
