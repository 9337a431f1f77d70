import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { send, state } from './feed';
import type { PanelState } from './state';

export interface Controls {
  /** The path of the control that is in flight, or ''. */
  pending: string;
  /** Why the last control was refused, or ''. */
  refusal: string;
  run: (path: string) => void;
}

/** Sends the controls of one step, one at a time. */
export function useControls(onDone: (next: PanelState) => void = (next) => (state.value = next)): Controls {
  const [{ pending, refusal }, set] = useState({ pending: '', refusal: '' });
  async function run(path: string) {
    set({ pending: path, refusal: '' });
    try {
      onDone(await send(path));
      set({ pending: '', refusal: '' });
    } catch (error) {
      set({ pending: '', refusal: (error as Error).message });
    }
  }
  return { pending, refusal, run };
}

interface Props {
  of: Controls;
  path: string;
  kind?: 'primary' | 'danger' | 'plain' | 'link';
  disabled?: boolean;
  /** For screen readers, if the text alone is ambiguous. */
  label?: string;
  children: ComponentChildren;
}

/** A button that sends a control. It is never `disabled` for the browser, which would take the focus from it. */
export function Control({ of, path, kind = 'plain', disabled, label, children }: Props) {
  const inert = Boolean(disabled || of.pending);
  return (
    <button type="button" class={`engine-button ${kind}`} aria-label={label} aria-disabled={inert} aria-busy={of.pending === path} onClick={() => inert || of.run(path)}>
      {children}
    </button>
  );
}
