import { pollDelay } from '../client/backoff.js';
import { BOOKED, HELD, PackedMap } from '../client/packed.js';
import { later } from '../elements/dom.js';

/** The polling interval for a buyer who can choose seats, and for any other, in milliseconds. */
const [CHOOSING_MS, WATCHING_MS] = [2500, 45_000];

/**
 * Keeps a package's map current, in place of event/feed.js. It polls, because the stream lacks the seats of a buyer's channels.
 *
 * @param {import('../elements/visit.js').Visit} visit @param {Parameters<typeof import('../event/feed.js').feed>[0]} o
 */
export function packageFeed(visit, o) {
  const { usher, event, signal, checkout, channel, guest, season } = visit;
  const chooses = () => checkout.isOpen() && !season.closed && checkout.phase !== 'booked' && document.visibilityState === 'visible';
  let [timer, polls, shown, situation] = [undefined, 0, '', ''];
  const poll = async () => {
    const number = ++polls;
    let failure;
    clearTimeout(timer);
    try {
      const seats = season.offered
        ? await usher.packageSeats(event.event_id, season.claim.package, { attempts: 1, signal, channel: channel?.access || guest?.hasChannel ? { ...channel?.claim } : undefined })
        : { packed: new Uint8Array(visit.chart.n).fill(0xff), version: 0, etag: 'blocked', stale: 0, areas: visit.chart.areas.map(() => 0) };
      if (number !== polls) return;
      const { seats: held } = checkout.held;
      const key = `${seats.etag} ${held}`;
      if (!seats.etag || key !== shown) {
        o.onMap(withHeld(seats.packed, held), seats.version);
        o.onAreas(seats.areas);
      }
      shown = key;
      o.onDelayed(seats.stale > 0);
    } catch (error) {
      if (number !== polls || signal.aborted) return;
      failure = error;
      if (!error.retryable) season.ask(); // the package may be gone
    }
    o.onState(failure ? 'stale' : 'polling');
    timer = later(poll, pollDelay(chooses() || !visit.seats.known ? CHOOSING_MS : WATCHING_MS, failure), signal);
  };
  // A buyer must not begin their turn with an old map, or see the seats that they have released as taken.
  const follow = () => {
    const before = situation;
    situation = [chooses(), checkout.held.hold?.hold_id].join();
    if (situation !== before) poll();
  };
  document.addEventListener('visibilitychange', follow, { signal });
  return { rest: follow };
}

/** Returns a package's map with the buyer's own seats as held. The server has every seat that is taken as booked. @param {Uint8Array} packed @param {number[]} held */
function withHeld(packed, held) {
  const map = new PackedMap(packed.length * 4, packed.slice());
  for (const i of held) if (map.get(i) === BOOKED) map.set(i, HELD);
  return map.bytes;
}
