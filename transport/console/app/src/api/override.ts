// The server rejects some writes that staff may still mean, such as one that takes promised places. Staff may insist.
import { signal } from '@preact/signals';
import { UsherError, type Client } from './connect';

/** The code or subcode of a rejection, and the field of the request that overcomes it. */
const WAYS_OUT = { places_promised: 'override', drops_settings: 'override', releases_early: 'override', guessable: 'allow_guessable' } as const;

export type Objection = keyof typeof WAYS_OUT;
type WayOut = (typeof WAYS_OUT)[Objection];

export interface OverrideQuestion {
  objection: Objection;
  error: UsherError;
  answer: (override: boolean) => void;
}

/** The writes that wait for the person's decision, oldest first. */
export const overrideQuestions = signal<OverrideQuestion[]>([]);

/** The routes on which staff may insist, and where they take the field. A list of codes may be a file, so its fields are in the query. */
const OVERRIDABLE = new Map<string, 'body' | 'query'>([
  ['POST /v1/counter/reservations', 'body'],
  ['POST /v1/events', 'body'],
  ['PATCH /v1/events/{event_id}', 'body'],
  ['POST /v1/events/{event_id}/seats', 'body'],
  ['POST /v1/events/{event_id}/chart', 'body'],
  ['POST /v1/events/{event_id}/copy', 'body'],
  ['PATCH /v1/events/{event_id}/series', 'body'],
  ['POST /v1/events/{event_id}/series/seats', 'body'],
  ['POST /v1/stocks/{stock_id}/adjustments', 'body'],
  ['POST /v1/bookings/{booking_id}/move', 'body'],
  ['POST /v1/events/{event_id}/vouchers', 'query'],
  ['POST /v1/events/{event_id}/series/vouchers', 'query'],
  ['POST /v1/events/{event_id}/room/invitations', 'query'],
]);

interface Options {
  body?: { dry_run?: boolean };
  query?: { dry_run?: boolean };
  idempotencyKey?: string;
}

type Call = (method: string, pattern: string, options?: Options) => Promise<unknown>;

/** What the person has agreed to, by idempotency key. A retry must be the same request, or it could be applied a second time. */
const agreed = new Map<string, WayOut[]>();

const objectionIn = ({ code, subcode }: UsherError) => [code, subcode].find((name): name is Objection => Object.hasOwn(WAYS_OUT, name ?? ''));

function ask(objection: Objection, error: UsherError): Promise<boolean> {
  return new Promise((resolve) => {
    function answer(override: boolean) {
      overrideQuestions.value = overrideQuestions.value.filter((other) => other.answer !== answer);
      resolve(override);
    }
    overrideQuestions.value = [...overrideQuestions.value, { objection, error, answer }];
  });
}

function insisting(options: Options, part: 'body' | 'query', ways: WayOut[]): Options {
  if (ways.length === 0) return options;
  const fields = Object.fromEntries(ways.map((way) => [way, true]));
  const key = options.idempotencyKey;
  return { ...options, [part]: { ...options[part], ...fields }, idempotencyKey: key && [key, ...ways].join('-') };
}

/** Makes a client's calls ask the person whether to insist. If they decline, the call fails as before. */
export function askingToOverride(typed: Client['call']): Client['call'] {
  const call = typed as unknown as Call;
  const asking: Call = async (method, pattern, options = {}) => {
    const part = OVERRIDABLE.get(`${method} ${pattern}`);
    if (!part) return call(method, pattern, options);
    const key = options.idempotencyKey;
    const isDryRun = options.body?.dry_run || options.query?.dry_run;
    let ways = (key && agreed.get(key)) || [];
    for (;;) {
      try {
        return await call(method, pattern, insisting(options, part, ways));
      } catch (error) {
        if (!(error instanceof UsherError)) throw error;
        const objection = objectionIn(error);
        if (!objection || ways.includes(WAYS_OUT[objection])) throw error;
        if (!isDryRun && !await ask(objection, error)) throw error;
        ways = [...ways, WAYS_OUT[objection]];
      }
      if (key) agreed.set(key, ways);
    }
  };
  return asking as unknown as Client['call'];
}
