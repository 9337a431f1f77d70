// Sends the requests that block seats and standing places, release them, or assign them to a channel.
import type { Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import type { ForNights } from '../series/applyTo';
import { plural, t } from '../text/t';

/** Numbers of standing places, by area id. */
export type Places = Record<string, number | undefined>;

type Request = Omit<Api['BlockRequest'], 'seat_ids' | 'areas'>;

/** The most seats that the server takes in one request. Long ids reach its limit of 2 MiB only beyond that. */
const MAX_SEATS = 20_000;
/** How often seats are sent again without those that buyers have taken meanwhile. */
const MAX_ATTEMPTS = 8;

export const areasOf = (places: Places) => Object.entries(places).flatMap(([area_id, quantity]) => (quantity ? [{ area_id, quantity }] : []));
export const countPlaces = (places: Places) => areasOf(places).reduce((sum, { quantity }) => sum + quantity, 0);

/** Returns "3 seats", "20 standing places", or both. */
export function amountLabel(seats: number, places: number): string {
  const [ofSeats, ofPlaces] = [plural('{n} seat', '{n} seats', seats), plural('{n} standing place', '{n} standing places', places)];
  return places === 0 ? ofSeats : seats === 0 ? ofPlaces : t('{seats} and {places}', { seats: ofSeats, places: ofPlaces });
}

const post = (event_id: string, body: Api['BlockRequest'], attempt?: Attempt) => call('POST', '/v1/events/{event_id}/seats', { path: { event_id }, body, ...attempt });

/** Applies a request to seats, and returns to how many. One that a buyer takes meanwhile would fail the whole request, so it is left out. */
export async function changeSeats(eventId: string, request: Request, seatIds: string[]): Promise<number> {
  let done = 0;
  for (let from = 0; from < seatIds.length; from += MAX_SEATS) {
    let seat_ids = seatIds.slice(from, from + MAX_SEATS);
    for (let tries = 1; seat_ids.length > 0; tries++) {
      try {
        await post(eventId, { ...request, seat_ids });
        break;
      } catch (error) {
        if (!(error instanceof UsherError) || error.code !== 'seats_unavailable' || tries === MAX_ATTEMPTS) throw error;
        const taken = new Set(error.conflicts.map(({ seat_id }) => seat_id));
        seat_ids = seat_ids.filter((id) => !taken.has(id));
      }
    }
    done += seat_ids.length;
  }
  return done;
}

/**
 * Applies a request to standing places, and returns how many changed. Call it after `changeSeats`, which is safe to retry: a
 * repeated request for places would change that many more.
 */
export async function changePlaces(eventId: string, request: Request, places: Places, attempt: Attempt): Promise<number> {
  const areas = areasOf(places);
  return areas.length > 0 ? (await post(eventId, { ...request, areas }, attempt)).changed : 0;
}

/** Applies a request to several nights, each of which takes all of it or nothing. With `shift`, `until` moves with each night's start. */
export function changeNights(options: ForNights, request: Request, seatIds: string[], places: Places, shift = true) {
  const areas = areasOf(places);
  const body = { ...request, seat_ids: seatIds.length > 0 ? seatIds : undefined, areas: areas.length > 0 ? areas : undefined };
  return call('POST', '/v1/events/{event_id}/series/seats', { ...options, query: { ...options.query, shift_until: shift && request.until ? true : undefined }, body });
}
