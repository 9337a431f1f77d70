import { useRef, useState } from 'preact/hooks';
import { newKey } from '../../../../web/static/client/backoff.js';
import { UsherError } from './connect';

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
 * Reports whether an error proves that no earlier attempt with the same idempotency key was applied either. Errors such as 429 and
 * 503 do not, since the server returns them before it looks up the key.
 */
export const isFinal = (error: unknown): error is UsherError => error instanceof UsherError && error.outcome === 'not_applied' && !error.retryable && (isRemembered(error) || [402, 409, 410, 422].includes(error.status));

/** Reports whether the server will repeat this rejection for its idempotency key, so that another try needs a new key. */
export const isRemembered = (error: unknown): boolean => error instanceof UsherError && 'remembered' in error;

/**
 * The state of one button or form that writes. While the outcome of a write is unknown, the next attempt gets the same idempotency
 * key, so that a person who tries again after a timeout does not sell or refund twice.
 */
export function useAction(): Action {
  const [state, setState] = useState<{ busy: boolean; error?: unknown }>({ busy: false });
  const memory = useRef({ running: false, key: '', unsure: false }).current;

  async function run(write: (attempt: Attempt) => Promise<unknown>) {
    if (memory.running) return false;
    memory.running = true;
    if (!memory.unsure) memory.key = newKey();
    setState({ busy: true });
    try {
      await write({ idempotencyKey: memory.key });
      memory.unsure = false;
      setState({ busy: false });
      return true;
    } catch (error) {
      const isSuperseded = error instanceof UsherError && error.code === 'superseded';
      memory.unsure = memory.unsure ? !isFinal(error) && !isSuperseded : !(error instanceof UsherError && error.outcome === 'not_applied');
      setState({ busy: false, error });
      return false;
    } finally {
      memory.running = false;
    }
  }
  return { run, busy: state.busy, error: state.error };
}
