import { later } from '../elements/dom.js';

/** @typedef {"live"|"connecting"|"reconnecting"|"polling"|"stale"|"closed"} Link  how the seats are kept current */

/** The polling interval for the map while there is no websocket, in milliseconds. The requests are conditional and cacheable. */
const POLL_EVERY = 2500;
/** How long to wait for a new live connection before the map is fetched, milliseconds. */
const PATIENCE = 1500;

/**
 * Keeps the event's map current: over the live connection or, without one, by polling. So if a proxy breaks websockets, the map is a
 * few seconds old, but the page works.
 *
 * @param {object} o
 * @param {import('../usher.js').Usher} o.usher
 * @param {import('../client/live.js').Live} o.live
 * @param {import('../usher.js').EventInfo} o.event
 * @param {AbortSignal} o.signal  ends the polling
 * @param {Promise<import('../usher.js').PackedSeats|null>} o.first  the seats over HTTP, which are here before a live connection can be
 * @param {(packed: Uint8Array, version: number) => void} o.onMap
 * @param {() => void} o.onEpoch  the event has another epoch than `o.event`, and perhaps another chart: nothing more is reported
 * @param {(changes: [number, number][], version: number) => void} o.onDelta
 * @param {(left: number[]) => void} o.onAreas  places left in each standing area
 * @param {(delayed: boolean) => void} o.onDelayed  whether the server has no contact with the cluster's leader
 * @param {(state: Link) => void} o.onState
 * @param {(error: {code: string, message?: string}) => void} o.onError
 */
export function feed(o) {
  let current = false;
  let timer = null;
  let etag = '';
  let known = false;
  let over = false;

  const live = () => {
    current = true;
    clearTimeout(timer);
    timer = null;
    o.onState('live');
  };
  const notLive = (state) => {
    current = false;
    o.onState(state);
    timer ??= later(poll, PATIENCE, o.signal);
  };
  const poll = async () => {
    try {
      const seats = await o.usher.seats(o.event.event_id, { etag, attempts: 1 });
      if (current) return;
      if (seats) {
        ({ etag } = seats);
        show(seats);
        o.onDelayed(seats.stale > 0);
        if (o.event.areas?.length) o.onAreas((await o.usher.event(o.event.event_id, { attempts: 1 })).areas.map((a) => a.free));
      }
      o.onState('polling');
    } catch {
      if (!current) o.onState('stale');
    }
    if (!current) timer = later(poll, POLL_EVERY, o.signal);
  };

  const show = ({ packed, version, epoch }) => {
    if (over) return;
    if (epoch && epoch !== o.event.epoch) {
      over = true;
      o.onEpoch();
      return;
    }
    known = true;
    o.onMap(packed, version);
  };

  if (o.event.areas?.length) o.onAreas(o.event.areas.map((a) => a.free));
  notLive('connecting');
  o.first.then((seats) => seats && !known && show(seats));
  o.live.watchEvent(o.event.event_id, {
    onSnapshot: (s) => show({ packed: s.map.bytes, version: s.version, epoch: s.epoch }),
    onDelta: (d) => over || o.onDelta(d.seats, d.to),
    onAreas: (a) => over || o.onAreas(a.areas),
    onDelayed: (d) => o.onDelayed(d.delayed),
    onLive: live,
    onStale: (why) => notLive(why.final ? 'closed' : 'reconnecting'),
    onError: o.onError,
  });
}
