// A waiting room with a guarantee rejects writes that take places which it has promised. Staff may insist.
import { signal } from '@preact/signals';
import { UsherError, type Client } from './connect';

export interface OverrideQuestion {
  /** How many places are not promised. */
  available: number;
  answer: (override: boolean) => void;
}

/** The writes that wait for the person's decision, oldest first. */
export const overrideQuestions = signal<OverrideQuestion[]>([]);

/** The routes that take `override` in their body. */
const OVERRIDABLE = new Set([
  'POST /v1/counter/reservations',
  'POST /v1/events/{event_id}/seats',
  'POST /v1/events/{event_id}/chart',
  'POST /v1/stocks/{stock_id}/adjustments',
  'PATCH /v1/events/{event_id}',
  'POST /v1/bookings/{booking_id}/move',
]);

interface Options {
  body?: { dry_run?: boolean };
  idempotencyKey?: string;
}

type Call = (method: string, pattern: string, options?: Options) => Promise<unknown>;

/** The idempotency keys of overridden writes. A retry must be the same request, or it could be applied a second time. */
const overridden = new Set<string>();

function ask(available: number): Promise<boolean> {
  return new Promise((resolve) => {
    function answer(override: boolean) {
      overrideQuestions.value = overrideQuestions.value.filter((other) => other.answer !== answer);
      resolve(override);
    }
    overrideQuestions.value = [...overrideQuestions.value, { available, answer }];
  });
}

/** Makes a client's calls ask the person whether to take promised places. If they decline, the call fails as before. */
export function askingToOverride(typed: Client['call']): Client['call'] {
  const call = typed as unknown as Call;
  const asking: Call = async (method, pattern, options = {}) => {
    if (!OVERRIDABLE.has(`${method} ${pattern}`)) return call(method, pattern, options);
    const key = options.idempotencyKey;
    const insisting = { ...options, body: { ...options.body, override: true }, idempotencyKey: key && `${key}-override` };
    if (key && overridden.has(key)) return call(method, pattern, insisting);
    try {
      return await call(method, pattern, options);
    } catch (error) {
      if (!(error instanceof UsherError) || error.code !== 'places_promised') throw error;
      const agreed = options.body?.dry_run || await ask('available' in error ? Number(error.available) : 0);
      if (!agreed) throw error;
    }
    if (key) overridden.add(key);
    return call(method, pattern, insisting);
  };
  return asking as unknown as Client['call'];
}
