// Keeps a `House`, the states of an event's seats, up to date with the server's seat changes and list of blocks.
import { useEffect, useLayoutEffect, useMemo, useRef } from 'preact/hooks';
import { feed } from '../../../../web/static/event/feed.js';
import { call } from '../api/client';
import { useLoad, type Load } from '../api/load';
import type { Api } from '../api/types';
import { usher } from '../api/usher';
import type { Product } from '../series/season';
import { House } from './house';
import { useChart } from './seats';

/** A change of a block's reason, end or channel changes no seat's state, so the list is also read this often, milliseconds. */
const BLOCKS_EVERY = 15_000;
/** The delay between a change that contradicts the list and reading it, milliseconds. Large changes arrive in parts. */
const BLOCKS_AFTER = 300;

/** A package's map has no feed of changes, so it is read this often, milliseconds. */
const PACKAGE_EVERY = 3000;

type FeedOptions = Parameters<typeof feed>[0];

/** Follows the seats as the buyers' page does, over the websocket or else by polling, until the signal ends it. */
function followSeats(house: House, event: Api['Event'], signal: AbortSignal, onEpoch: () => void) {
  const shared = usher.live();
  const untilAborted = (stop: () => void) => signal.addEventListener('abort', stop);
  // `feed` never unsubscribes, but the console's websocket outlives this map. This wrapper unsubscribes when `signal` aborts.
  const live = {
    get state() {
      return shared.state;
    },
    watchEvent(...watched: Parameters<typeof shared.watchEvent>) {
      const watch = shared.watchEvent(...watched);
      untilAborted(() => watch.close());
    },
    onState: (listener: Parameters<typeof shared.onState>[0]) => untilAborted(shared.onState(listener)),
  };
  feed({
    usher, signal, onEpoch,
    live: live as unknown as FeedOptions['live'],
    event: event as FeedOptions['event'],
    first: usher.seats(event.event_id, { attempts: 1, signal }).catch(() => null),
    onMap: (packed, version) => house.replaceSeats(packed, version),
    onDelta: (changes, version) => house.tell({ of: 'seats', seats: house.seats.apply(changes, version) }),
    onAreas: (left) => {
      house.seats.setFree(left);
      house.tell({ of: 'places' });
    },
    onState: (link) => (house.link.value = link),
    onDelayed: () => {},
    onError: () => {}, // the feed polls instead
  });
}

/** Polls the seats that are available on all nights of a package. */
function usePackageSeats(house: House | undefined, { event_id, package: offered }: Product) {
  const { value, error } = useLoad(async (signal) => {
    return offered && call('POST', '/v1/events/{event_id}/packages/{name}/seats', { path: { event_id, name: offered.name }, body: { channel: offered.channel }, signal });
  }, [event_id, offered], { every: offered && PACKAGE_EVERY });
  useEffect(() => {
    if (!house || !(value ?? error)) return;
    const current = value?.event_id === event_id; // once that night has begun, the map is of the next one's chart
    house.link.value = error || !current ? 'stale' : 'polling';
    if (!current) return;
    house.seats.setFree(house.chart.areas.map(({ id }) => value.areas?.find((area) => area.area_id === id)?.free));
    house.replaceSeats(Uint8Array.from(atob(value.packed), (byte) => byte.charCodeAt(0)), value.version);
    house.tell({ of: 'places' });
  }, [house, value, error, event_id]);
}

export interface LiveHouse extends Load<House> {
  blocks: Load<Api['BlockList']>;
}

/** Loads an event's chart, and follows its seats and blocks. `onEpoch` must read the event again: it may have another chart. */
export function useHouse(event: Product, onEpoch: () => void): LiveHouse {
  const { event_id, epoch } = event;
  const chart = useChart(event);
  const subject = useMemo(() => chart.value && { house: new House(chart.value.chart), event_id, epoch }, [chart.value, event_id, epoch]);
  const house = subject?.house;
  const latest = useRef({ event, onEpoch });
  latest.current = { event, onEpoch };

  useEffect(() => {
    const stop = new AbortController();
    if (house && !latest.current.event.package) followSeats(house, latest.current.event, stop.signal, () => latest.current.onEpoch());
    return () => stop.abort();
  }, [house]);
  usePackageSeats(house, event);
  useLayoutEffect(() => {
    if (house) house.cancelled.value = event.status === 'cancelled';
  }, [house, event.status]);

  // One night's blocks say nothing about a package.
  const blocks = useLoad(async (signal) => (event.package ? { event_id, version: 0, items: [] } : call('GET', '/v1/events/{event_id}/blocks', { path: { event_id }, signal })), [event_id, epoch], { every: BLOCKS_EVERY });
  const { value: list, reload } = blocks;
  useEffect(() => void (list && house?.replaceBlocks(list.items)), [house, list]);
  useEffect(() => {
    let timer: number | undefined;
    const stop = house?.listen((change) => {
      if (change.of !== 'seats' || timer || !change.seats?.some((seat) => house.contradictsBlocks(seat))) return;
      timer = setTimeout(() => {
        timer = undefined;
        reload();
      }, BLOCKS_AFTER);
    });
    return () => {
      stop?.();
      clearTimeout(timer);
    };
  }, [house, reload]);

  return { ...chart, value: house, set: () => {}, blocks };
}

/** Subscribes to the heat while it is shown. */
export function useHeat(house: House, eventId: string, on: boolean): void {
  useEffect(() => {
    const watch = on ? usher.live().watchEvent(eventId, { heat: true, onHeat: (news) => house.tell({ of: 'heat', seats: house.heat.update(news) }) }) : undefined;
    return () => watch?.close();
  }, [house, eventId, on]);
}
