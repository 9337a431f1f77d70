import { entry } from '../../../../web/static/event/prices.js';
import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { t } from '../text/t';

export const typeName = (event: Api['Event'], type = '') => (type ? entry(event.ticket_type_info, type)?.display_name || type : t('Standard'));

export const placeName = (chart: NamedChart, place: { seat_id?: string; area_id?: string }) => (place.seat_id ? chart.label(place.seat_id) : chart.areaLabel(place.area_id ?? ''));
