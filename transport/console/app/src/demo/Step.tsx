import type { ComponentChildren } from 'preact';
import type { Controls } from './controls';

interface Props {
  number: number;
  title: string;
  controls: Controls;
  /** The buttons beside the title. */
  actions: ComponentChildren;
  children: ComponentChildren;
}

/** One of the panel's three numbered steps. */
export function Step({ number, title, controls, actions, children }: Props) {
  return (
    <section class="engine-step" aria-label={title}>
      <div class="engine-head">
        <h3><span class="engine-number">{number}</span> {title}</h3>
        {actions}
      </div>
      {controls.refusal && <p class="engine-notice warn" role="alert">{controls.refusal}</p>}
      {children}
    </section>
  );
}
