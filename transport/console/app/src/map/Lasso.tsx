import type { RefObject } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Point, Renderer } from './renderer';

/** A pointer that moves less than this has clicked, CSS pixels. It is also the least distance between an outline's points. */
const STEP = 5;

interface Props {
  rendererRef: RefObject<Renderer | undefined>;
  /** Whether every drag draws an outline. Otherwise only one with Shift or Alt does. */
  always: boolean;
  /** Gets the seats inside the outline. With Alt they are to be removed. */
  onOutline(seats: number[], add: boolean): void;
  onSeat(seat: number): void;
}

/** Lets the person draw around seats. It is laid over a Canvas, and takes the pointer before the map does. */
export function Lasso(props: Props) {
  const svg = useRef<SVGSVGElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [outline, setOutline] = useState<Point[]>([]);

  useEffect(() => {
    const stage = svg.current!.parentElement!;
    const stop = new AbortController();
    let points: Point[] = [];
    const pointOf = ({ clientX, clientY }: PointerEvent): Point => [clientX - stage.getBoundingClientRect().left, clientY - stage.getBoundingClientRect().top];
    const on = (type: 'pointerdown' | 'pointermove' | 'pointerup' | 'pointercancel', listener: (event: PointerEvent) => void) =>
      stage.addEventListener(type, (event) => event.isPrimary && listener(event), { capture: true, signal: stop.signal });

    on('pointerdown', (event) => {
      const wanted = latest.current.always || event.shiftKey || event.altKey;
      if (!wanted || event.button !== 0 || !(event.target as Element).closest('.map-canvas')) return;
      event.stopPropagation();
      stage.setPointerCapture(event.pointerId);
      points = [pointOf(event)];
    });
    on('pointermove', (event) => {
      const last = points.at(-1);
      const point = last && pointOf(event);
      if (point && Math.hypot(point[0] - last[0], point[1] - last[1]) >= STEP) setOutline((points = [...points, point]));
    });
    on('pointerup', (event) => {
      const { rendererRef: { current: map }, onOutline, onSeat } = latest.current;
      if (points.length > 2) onOutline(map!.seatsWithin(points), !event.altKey);
      if (points.length === 1 && map!.seatAt(points[0]) >= 0) onSeat(map!.seatAt(points[0]));
      setOutline((points = []));
    });
    on('pointercancel', () => setOutline((points = [])));
    return () => stop.abort();
  }, []);

  return <svg ref={svg} class="map-lasso" data-always={props.always} aria-hidden><polygon points={outline.join(' ')} /></svg>;
}
