/**
 * @typedef {import('../../types/api').components['schemas']['Problem']} Problem  the body of an error response
 *
 * @typedef {'applied'|'not_applied'|'unknown'} Outcome
 *
 * @typedef {Partial<Omit<Problem, 'outcome'>> & {
 *   code: string,
 *   outcome?: Outcome|null,
 *   retryAfter?: number,
 *   idempotencyKey?: string,
 *   requestId?: string,
 *   cause?: unknown,
 * }} ErrorFields  what an UsherError is made of
 */

/** An Error with the fields that only some responses have. @type {new (message?: string, options?: {cause?: unknown}) => Error & Partial<Omit<Problem, 'outcome'>>} */
const ApiError = /** @type {any} */ (Error);

/**
 * The error for a failed call. It has all the fields of the API's error response (RFC 9457), and some of its own. `message` is meant
 * for developers.
 *
 *     try {
 *       await usher.reserve(wish);
 *     } catch (error) {
 *       if (!(error instanceof UsherError)) throw error; // a bug in the caller
 *       if (error.code === 'seats_unavailable') offer(error.alternatives);
 *       else console.error(error.message, error.help);
 *     }
 *
 * After a failed write, check `outcome` before you tell the user anything.
 */
export class UsherError extends ApiError {
  /** @param {ErrorFields} p */
  constructor(p) {
    const message = p.detail || p.title || p.code;
    super(message, { cause: p.cause });
    Object.assign(this, p, { message });
    this.name = 'UsherError';
    /**
     * A machine-readable code: either an API code such as `seats_unavailable`, or one of the client's own: `network`, `timeout`,
     * `bad_answer`, or a code like `http_502` if the response did not come from Usher.
     */
    this.code = p.code;
    /** The HTTP status; 0 if there was no response. */
    this.status = p.status ?? 0;
    /** Whether the same call may succeed shortly. The client has already retried it several times. */
    this.retryable = p.retryable ?? false;
    /**
     * Whether a write took effect; null for reads.
     *
     *   - `not_applied`: it had no effect. Sending it again is a new write;
     *   - `applied`: it took effect despite the error;
     *   - `unknown`: not known yet. Retry the call with the option `idempotencyKey: error.idempotencyKey`. It takes effect at most
     *     once, and you get its result.
     *
     * @type {Outcome|null}
     */
    this.outcome = p.outcome ?? null;
    /** A short summary, fixed for each `code`. */
    this.title = p.title ?? '';
    /** A human-readable explanation of this occurrence. */
    this.detail = p.detail ?? '';
    /** The absolute URL of the documentation for this `code`, with its cause and what to do; '' if the server sent none. */
    this.help = p.help ?? '';
    /** The conflicting seats, with their states. */
    this.conflicts = p.conflicts ?? [];
    /** Alternative groups of free seats, nearest first. */
    this.alternatives = p.alternatives ?? [];
    /** A free substitute for each unavailable seat. */
    this.suggested = p.suggested ?? [];
    /** The standing areas that have too few places or have changed. */
    this.areas = p.areas ?? [];
    /** The errors in a chart, with their locations. */
    this.problems = p.problems ?? [];
    /** How long the server asks the client to wait before retrying, in milliseconds. */
    this.retryAfter = p.retryAfter ?? 0;
    /** The idempotency key of the failed write, for retrying it; '' for reads. */
    this.idempotencyKey = p.idempotencyKey ?? '';
    /** Finds the last attempt in the server's log and traces; '' if there was no response. */
    this.requestId = p.requestId ?? '';
  }
}

// The bundler shortens the class's name, and Node prints it with each error.
Object.defineProperty(UsherError, 'name', { value: 'UsherError' });

/** Reports whether Usher does not know what a call names. A proxy responds with 404 too, while it has no route. @param {UsherError} error */
export const isUnknown = (error) => error.status === 404 && error.code.startsWith('unknown_');

/**
 * Builds an error from a response. A proxy's may have any body, but only Usher's says what has become of a write. Whatever its status, the
 * proxy may have passed the request on before.
 *
 * @param {Response} response
 * @param {boolean} isWrite
 * @param {string} idempotencyKey
 * @param {string} [base]  of the server, for `help`
 * @returns {Promise<UsherError>}
 */
export async function errorFrom(response, isWrite, idempotencyKey, base = '') {
  /** @type {Partial<Problem>} */
  let body = {};
  try {
    const parsed = await response.json();
    if (typeof parsed?.code === 'string') body = parsed;
  } catch {
    // Not JSON, so only the status is used.
  }
  const { status } = response;
  const busy = status === 429 || status === 502 || status === 503 || status === 504;
  return new UsherError({
    ...body,
    code: body.code ?? `http_${status}`,
    status,
    retryable: typeof body.retryable === 'boolean' ? body.retryable : busy,
    outcome: isWrite ? body.outcome ?? 'unknown' : null,
    title: body.title || response.statusText,
    help: body.help && absolute(helpAt(base, body.help)),
    retryAfter: retryAfter(response.headers.get('Retry-After')),
    requestId: response.headers.get('X-Request-Id') ?? '',
    idempotencyKey,
  });
}

/**
 * Returns the URL of an error's documentation. It strips any mount path from `help`, because `base` has the right one.
 *
 * @param {string} base
 * @param {string} help
 */
const helpAt = (base, help) => base + String(help).replace(/^.*(?=\/docs\/)/, '');

/** @param {string} url relative to the page, if there is one */
function absolute(url) {
  try {
    return new URL(url, globalThis.location?.href).href;
  } catch {
    return url;
  }
}

/** Parses a Retry-After header: seconds or an HTTP date. @param {string|null} value @returns {number} milliseconds, 0 if absent or invalid */
export function retryAfter(value, now = Date.now()) {
  if (!value) return 0;
  if (/^\d+$/.test(value.trim())) return Number(value) * 1000;
  const at = Date.parse(value);
  return Number.isFinite(at) ? Math.max(0, at - now) : 0;
}
