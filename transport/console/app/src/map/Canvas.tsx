import { Maximize, Minus, Plus } from 'lucide-preact';
import type { ComponentChildren, RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Target } from '../../../../web/static/map/steering.js';
import { t } from '../text/t';
import { Button, SelectField, useId } from '../ui';
import { isDark } from '../ui/theme';
import type { House } from './house';
import { Legend } from './Legend';
import { Renderer } from './renderer';
import { Tip } from './Tip';
import './map.css';

const ZOOM_STEP = 1.7;
const NOTHING: ReadonlySet<number> = new Set();

interface Props {
  house: House;
  /** The event's time zone. Without it the map shows a chart, which has no states. */
  timeZone?: string;
  selected?: ReadonlySet<number>;
  heat?: boolean;
  height?: string;
  /** Whether the wheel zooms without Ctrl, and one finger pans. Otherwise they scroll the page. */
  greedy?: boolean;
  onSeat?(seat: number): void;
  onArea?(area: number): void;
  /** Called for a click while seats are too small to hit, with the nearest seat. Unless it returns true, the map zooms in. */
  onAfar?(seat: number): boolean;
  rendererRef?: RefObject<Renderer | undefined>;
  /** Laid over the map. */
  children?: ComponentChildren;
}

/** The seat map, with its buttons, tooltip and legend. `house` has the chart and the seats' states. Seats and areas are indexes. */
export function Canvas(props: Props) {
  const { house, timeZone, selected = NOTHING, heat = false, height, greedy, rendererRef, children } = props;
  const { chart } = house;
  const host = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [map, setMap] = useState<Renderer>();
  const [floor, setFloor] = useState(0);
  const [target, setTarget] = useState<Target | null>(null);
  const help = useId();

  useLayoutEffect(() => {
    const stop = new AbortController();
    const element = host.current!.appendChild(document.createElement('div')); // the renderer's listeners end with it
    Object.assign(element, { className: 'map-canvas', tabIndex: 0, dir: 'ltr', role: 'application', ariaLabel: t('Seat map') });
    element.setAttribute('aria-describedby', help);
    const renderer = new Renderer(element, house, {
      onSeat: (seat) => latest.current.onSeat?.(seat),
      onArea: (area) => latest.current.onArea?.(area),
      onAfar: (seat) => latest.current.onAfar?.(seat) ?? false,
      onHover: setTarget,
      onFloor: setFloor,
      greedy: () => Boolean(latest.current.greedy),
    }, stop.signal);
    Object.assign(element, { seatMap: renderer }); // for tests and measurements
    if (rendererRef) rendererRef.current = renderer;
    setMap(renderer);
    setFloor(0);
    setTarget(null);
    return () => {
      stop.abort();
      element.parentElement!.replaceChildren();
    };
  }, [house, help, rendererRef]);

  const dark = isDark.value;
  useLayoutEffect(() => map?.readColours(), [map, dark]);
  useEffect(() => map?.showHeat(heat), [map, heat]);
  useLayoutEffect(() => map?.select(selected), [map, selected]);

  return (
    <section class="map" style={{ '--map-height': height }}>
      <div class="map-stage" data-greedy={greedy}>
        <div ref={host} />
        <p id={help} class="visually-hidden">{t('Arrow keys move the map, plus and minus zoom, and 0 shows all of it.')}</p>
        {children}
        {target && <Tip house={house} target={target} timeZone={timeZone} />}
        <div class="map-buttons">
          {chart.floors.length > 1 && <SelectField label={t('Floor')} hideLabel value={String(floor)} options={chart.floors.map(({ name }, k) => [String(k), name || t('Main floor')])} onChange={(k) => map?.showFloor(Number(k))} />}
          <Button icon={Plus} aria-label={t('Zoom in')} onClick={() => map?.zoom(ZOOM_STEP)} />
          <Button icon={Minus} aria-label={t('Zoom out')} onClick={() => map?.zoom(1 / ZOOM_STEP)} />
          <Button icon={Maximize} aria-label={t('Show all')} onClick={() => map?.showAll()} />
        </div>
      </div>
      <Legend house={house} live={timeZone !== undefined} heat={heat} />
    </section>
  );
}
