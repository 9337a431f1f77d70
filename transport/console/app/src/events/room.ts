import type { Api } from '../api/types';

export type RoomSettings = Partial<Api['WaitingRoom']>;

/** A starting point that suits a hall. The on-sale room changes both while the sale runs. */
export const FIRST_ROOM = { max_active: 200, new_per_minute: 100 };

/** For a rush that has begun. The limits are generous, since the automatic pace stays below them if anything is slow. */
export const RUSH_ROOM: RoomSettings = { max_active: 500, new_per_minute: 600, pace: 'auto' };

/** Reports whether an event is only a waiting room before another site, and has no chart or seats. */
export const isStandalone = (event?: Api['Event']) => Boolean(event?.waiting_room?.standalone);
