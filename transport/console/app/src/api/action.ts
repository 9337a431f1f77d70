import { useRef, useState } from 'preact/hooks';
import { newKey } from '../../../../web/static/client/backoff.js';
import { UsherError } from './client';

/** Spread it into the options of the write. */
export interface Attempt {
  idempotencyKey: string;
}

export interface Action {
  /** Runs a write, unless one is running. It resolves to whether the write succeeded, and never rejects. */
  run(write: (attempt: Attempt) => Promise<unknown>): Promise<boolean>;
  busy: boolean;
  error: unknown;
}

/**
 * The state of one button or form that writes. While the outcome of a write is unknown, the next attempt gets the same idempotency
 * key, so that a person who tries again after a timeout does not sell or refund twice.
 */
export function useAction(): Action {
  const [state, setState] = useState<{ busy: boolean; error?: unknown }>({ busy: false });
  const memory = useRef({ running: false, key: '' }).current;

  async function run(write: (attempt: Attempt) => Promise<unknown>) {
    if (memory.running) return false;
    memory.running = true;
    memory.key ||= newKey();
    setState({ busy: true });
    try {
      await write({ idempotencyKey: memory.key });
      memory.key = '';
      setState({ busy: false });
      return true;
    } catch (error) {
      if (error instanceof UsherError && error.outcome !== 'unknown') memory.key = '';
      setState({ busy: false, error });
      return false;
    } finally {
      memory.running = false;
    }
  }
  return { run, busy: state.busy, error: state.error };
}
