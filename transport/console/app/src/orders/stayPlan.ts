// Turns what a clerk chooses in "Change dates" into the nights of a move. A "place" is a seat or one place in an area, such as a room.
import type { Api } from '../api/types';
import type { Night } from '../series/nights';
import { claimOf } from './exchange';
import type { Order } from './order';
import { validEventIds } from './words';

export interface StayPlace {
  /** The same on every night on which the order has this place, and different for two places in one area. */
  key: string;
  seat_id?: string;
  area_id?: string;
  type: string;
}

/** A night that the stay is to have. */
export interface PlannedNight {
  night: Night;
  isNew: boolean;
  /** Its own places, or those that a new night takes over from its neighbour. */
  places: StayPlace[];
}

export interface Dates {
  first: string;
  last: string;
  /** The gaps that are to be filled. */
  restored: string[];
}

function placesOn({ tickets }: Order, eventId: string): StayPlace[] {
  const here = tickets.filter((ticket) => ticket.event_id === eventId);
  return here.map(({ seat_id, area_id, ticket_type = '' }, i) => {
    const nth = here.slice(0, i).filter((other) => other.seat_id === seat_id && other.area_id === area_id).length;
    return { key: `${seat_id ?? area_id} ${nth}`, seat_id, area_id, type: ticket_type };
  });
}

/**
 * Sorts the nights between the chosen ends. `gaps` lie between two that the stay keeps, and stay out unless they are restored.
 * `cancelled` events cannot be added.
 */
export function planDates(order: Order, series: Night[], { first, last, restored }: Dates) {
  const ownIds = validEventIds(order.booking);
  const isOwn = (night: Night) => ownIds.includes(night.event_id);
  const indexOf = (id: string) => series.findIndex((night) => night.event_id === id);
  const range = series.slice(indexOf(first), indexOf(last) + 1);
  const cancelled = range.filter((night) => night.status === 'cancelled' && !isOwn(night));
  const gaps = range.slice(range.findIndex(isOwn) + 1, Math.max(0, range.findLastIndex(isOwn))).filter((night) => !isOwn(night) && !cancelled.includes(night));
  const wanted = range.filter((night) => !cancelled.includes(night) && (!gaps.includes(night) || restored.includes(night.event_id)));

  // A new night takes after the nearest earlier one, or else the first. Nights that are dropped count only if none is kept.
  const hasTickets = (night: Night) => order.tickets.some((ticket) => ticket.event_id === night.event_id);
  const models = (range.some(hasTickets) ? range : series).filter(hasTickets);
  const modelFor = (night: Night) => models.findLast((model) => series.indexOf(model) < series.indexOf(night)) ?? models[0];
  const nights = wanted.map((night): PlannedNight => ({ night, isNew: !isOwn(night), places: placesOn(order, (isOwn(night) ? night : modelFor(night)).event_id) }));
  return { nights, gaps, cancelled, differs: nights.some(({ isNew }) => isNew) || nights.length < ownIds.length };
}

/** What is on sale on one night. */
export interface Offer {
  event: Api['Event'];
  /** How many are available, by the id of each seat and area. */
  free: Map<string, number>;
}

/** By event id. It lacks the nights that cannot change any more. */
export type Offers = Record<string, Offer | undefined>;

/** Where another place replaces the order's own: on the new nights, on those of them on which the own is taken, or on all. */
export type Scope = 'new' | 'taken' | 'all';

export interface Choices {
  /** By the key of the place that it replaces. */
  places: Record<string, Pick<StayPlace, 'seat_id' | 'area_id'> | undefined>;
  types: Record<string, string | undefined>;
  scope: Scope;
}

export const idOf = (place: Pick<StayPlace, 'seat_id' | 'area_id'>) => place.seat_id ?? place.area_id ?? '';

/** Reports whether a new night lacks a place. An area's available places go to the order's first ones. */
function isTaken({ night, isNew, places }: PlannedNight, place: StayPlace, offers: Offers): boolean {
  const rank = places.filter((other) => idOf(other) === idOf(place)).findIndex(({ key }) => key === place.key);
  return isNew && rank >= (offers[night.event_id]?.free.get(idOf(place)) ?? 0);
}

/** Returns the nights on which a place would be replaced. */
export function nightsInScope(nights: PlannedNight[], place: StayPlace, scope: Scope, offers: Offers): PlannedNight[] {
  const open = nights.filter(({ night, places }) => offers[night.event_id] && places.some(({ key }) => key === place.key));
  return open.filter((night) => (scope === 'taken' ? isTaken(night, place, offers) : scope === 'all' || night.isNew));
}

export const offersType = ({ event }: Offer, type: string) => type === '' || Object.hasOwn(event.ticket_types ?? {}, type);

/** Returns the `nights` of the move. A night that the choices leave alone names no places, so the server follows a renamed room. */
export function nightsOfMove(nights: PlannedNight[], { places, types, scope }: Choices, offers: Offers): Api['StayNight'][] {
  // A journey has one fare, so a type that all nights offer replaces the old one throughout.
  const isThroughout = (type: string) => nights.every(({ night }) => !offers[night.event_id] || offersType(offers[night.event_id]!, type));
  function chosenOn(night: PlannedNight, place: StayPlace) {
    const other = nightsInScope([night], place, scope, offers).length > 0 && places[place.key];
    const type = types[place.key];
    const changesType = type !== undefined && (night.isNew || (offers[night.night.event_id] && isThroughout(type)));
    const { seat_id, area_id } = other || place;
    return { seat_id, area_id, type: changesType ? type : place.type };
  }
  return nights.map((night) => {
    const { event_id } = night.night;
    const chosen = night.places.map((place) => chosenOn(night, place));
    const isSame = chosen.every((one, i) => idOf(one) === idOf(night.places[i]) && one.type === night.places[i].type);
    return isSame ? { event_id } : claimOf(event_id, chosen);
  });
}
