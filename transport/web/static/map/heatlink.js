import { HeatSwitch } from './heatswitch.js';

/**
 * Connects the switch of the heat map, which shows how contested seats are, with the map and the server. The heat is subscribed to
 * only while the switch is on. The seats that the buyer views (`focus`) are reported only while the page offers the switch.
 *
 * @param {HTMLElement} host  gets the switch
 * @param {object} o
 * @param {import('../elements/visit.js').Visit} o.visit
 * @param {import('./map.js').SeatMap} o.map
 * @param {import('./focus.js').Focus} o.focus
 * @param {AbortSignal} o.signal
 * @param {() => boolean} o.offered
 * @param {(look: {viewers: number, chance: number}|null) => void} o.onLook  news about what the buyer looks at
 * @returns {() => void} to be called when the result of `offered` has changed
 */
export function connectHeat(host, { visit, map, focus, signal, offered, onLook }) {
  const { live, words, store } = visit;
  let watch = null;
  const onHeat = (news) => {
    map.showHeatOf(map.heat.update(news));
    toggle.show(news.viewers);
    focus.told(news.focus);
    onLook(news.focus);
  };
  const follow = () => {
    host.hidden = !offered() || live.state === 'idle'; // the crowd in a waiting room has no connection to get the heat from
    focus.away(!offered() || document.visibilityState === 'hidden'); // a buyer who has turned to another tab does not count as a viewer
    const on = toggle.on && !host.hidden;
    if (on === Boolean(watch)) return;
    map.showHeat(on);
    watch?.close();
    watch = on ? live.watchEvent(visit.event.event_id, { heat: true, onHeat }) : null;
    if (!on) focus.told(null);
  };
  const toggle = new HeatSwitch(host, { words, store, onSwitch: follow });
  toggle.restore();
  const stop = live.onState(follow);
  document.addEventListener('visibilitychange', follow, { signal });
  signal.addEventListener('abort', () => {
    stop();
    watch?.close();
    focus.away(true);
  });
  return follow;
}
