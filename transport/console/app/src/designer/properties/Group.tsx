import type { ComponentChildren } from 'preact';
import { useId } from '../../ui/id';

/** A titled part of the panel. */
export function Group({ title, children }: { title: string; children: ComponentChildren }) {
  const id = useId();
  return (
    <div class="designer-group" role="group" aria-labelledby={id}>
      <h2 id={id}>{title}</h2>
      {children}
    </div>
  );
}
