/** Moves the focus to the canvas of the designer that an element is in. */
export function focusCanvas(within: Element): void {
  within.closest('.designer')?.querySelector<HTMLElement>('.designer-canvas')?.focus({ preventScroll: true });
}
