import { elementScroll, observeElementOffset, observeElementRect, Virtualizer } from '@tanstack/virtual-core';
import type { RefObject } from 'preact';
import { useLayoutEffect, useReducer, useState } from 'preact/hooks';

/** Up to this many rows are all rendered, so that the browser's search and printing find them. */
const SHORT = 60;

/** Pixels, until a row has been measured. */
const ROW_HEIGHT = 42;

/** Returns which rows of a scrolling table to render, and the pixels that those above and below them take. */
export function useVisibleRows(scroller: RefObject<HTMLElement | null>, count: number, rowHeight = ROW_HEIGHT) {
  const [, rerender] = useReducer<number, void>((n) => n + 1, 0);
  const options = {
    count,
    enabled: count > SHORT,
    overscan: 12,
    initialRect: { width: innerWidth, height: innerHeight },
    getScrollElement: () => scroller.current,
    estimateSize: () => rowHeight,
    onChange: () => rerender(),
    observeElementRect,
    observeElementOffset,
    scrollToFn: elementScroll,
  };
  const [virtualizer] = useState(() => new Virtualizer<HTMLElement, HTMLElement>(options));
  virtualizer.setOptions(options);
  useLayoutEffect(() => virtualizer._didMount(), [virtualizer]);
  useLayoutEffect(() => virtualizer._willUpdate());

  if (!options.enabled) return { first: 0, end: count, above: 0, below: 0, measure: undefined };
  const rows = virtualizer.getVirtualItems();
  const [top, bottom] = [rows[0], rows.at(-1)];
  return { first: top?.index ?? 0, end: (bottom?.index ?? -1) + 1, above: top?.start ?? 0, below: virtualizer.getTotalSize() - (bottom?.end ?? 0), measure: virtualizer.measureElement };
}
