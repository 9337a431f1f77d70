import { useState } from 'preact/hooks';

let last = 0;

/**
 * Returns an id for an element. Preact's own hook counts from 0 again below a component that has rendered the same children twice,
 * and a label then names another field.
 */
export const useId = () => useState(() => `id-${++last}`)[0];
