import type { RefObject } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import type { OpenChart } from './open';

/** Tells an open chart what happens to the page: drags in the designer's element, and a person who leaves or comes back. */
export function usePage(chart: OpenChart, root: RefObject<HTMLElement | null>): void {
  useLayoutEffect(() => {
    const { saver } = chart;
    const stop = new AbortController();
    const on = <E extends Event>(target: EventTarget, types: string[], listener: (event: E) => unknown, capture = false) => {
      for (const type of types) target.addEventListener(type, listener as EventListener, { signal: stop.signal, capture });
    };
    // A drag is detected by pointermove, not pointerdown, because a press that opens a menu has no pointerup.
    on<PointerEvent>(root.current!, ['pointermove'], (event) => (saver.dragging = event.buttons !== 0), true);
    on(window, ['pointerup', 'pointercancel'], () => (saver.dragging = false), true);
    on(window, ['blur'], () => (saver.dragging = false));
    on(window, ['focus'], () => chart.check());
    on(window, ['online', 'pagehide'], () => saver.flush());
    on(document, ['visibilitychange'], () => (document.hidden ? saver.flush() : chart.check()));
    on(window, ['beforeunload'], (event) => {
      if (!saver.unsaved) return;
      void saver.flush();
      event.preventDefault();
      event.returnValue = true; // for browsers before 2024
    });
    return () => {
      stop.abort();
      void saver.close();
    };
  }, [chart, root]);
}
