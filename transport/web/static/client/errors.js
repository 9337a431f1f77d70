/**
 * @typedef {import('../../types/api').components['schemas']['Problem']} Problem  the answer of a call that failed
 *
 * @typedef {'applied'|'not_applied'|'unknown'} Outcome
 *
 * @typedef {Partial<Omit<Problem, 'outcome'>> & {
 *   code: string,
 *   outcome?: Outcome|null,
 *   retryAfter?: number,
 *   idempotencyKey?: string,
 *   cause?: unknown,
 * }} ErrorFields  what an UsherError is made of
 */

/** An Error with the fields that only some answers have. @type {new (message?: string, options?: ErrorOptions) => Error & Partial<Omit<Problem, 'outcome'>>} */
const ApiError = /** @type {any} */ (Error);

/**
 * Why a call failed. It has all fields of the API's answer (RFC 9457), and some of its own. `message` is text for developers.
 *
 *     try {
 *       await usher.reserve(wish);
 *     } catch (error) {
 *       if (!(error instanceof UsherError)) throw error; // a mistake in the program
 *       if (error.code === 'seats_unavailable') offer(error.alternatives);
 *       else console.error(error.message, error.help);
 *     }
 *
 * After a failed write, read `outcome` before you tell a person anything.
 */
export class UsherError extends ApiError {
  /** @param {ErrorFields} p */
  constructor(p) {
    const message = p.detail || p.title || p.code;
    super(message, { cause: p.cause });
    Object.assign(this, p, /** @type {any} */ (p).extra, { message }); // extra: an older way to give further fields of the answer
    this.name = 'UsherError';
    /**
     * What went wrong, for programs: a code of the API such as `seats_unavailable`, or one of the client's own: `network`, `timeout`,
     * `bad_answer`, and `http_502` or the like when something else than Usher answered.
     */
    this.code = p.code;
    /** The HTTP status; 0 when no answer arrived. */
    this.status = p.status ?? 0;
    /** Whether the same call may succeed in a moment. The client has tried several times already. */
    this.retryable = p.retryable ?? false;
    /**
     * What became of a write; null for reads.
     *
     *   - `not_applied`: it had no effect. Another try is a new write;
     *   - `applied`: it took effect, in spite of the error;
     *   - `unknown`: not known yet. Repeat the call with the option `idempotencyKey: error.idempotencyKey`: it takes effect at most once, and
     *     you get its answer.
     *
     * @type {Outcome|null}
     */
    this.outcome = p.outcome ?? null;
    /** The same sentence for each `code`. */
    this.title = p.title ?? '';
    /** What happened in this case, for people. */
    this.detail = p.detail ?? '';
    /** The absolute address of the page that explains this `code`, with its cause and the way out; '' if the server named none. */
    this.help = p.help ?? '';
    /** The seats in the way, and their states. */
    this.conflicts = p.conflicts ?? [];
    /** Groups of free seats that could be had instead, the nearest first. */
    this.alternatives = p.alternatives ?? [];
    /** Free seats that could replace those that are gone, one by one. */
    this.suggested = p.suggested ?? [];
    /** The standing areas that have too few places or have changed. */
    this.areas = p.areas ?? [];
    /** What is wrong in a chart, and where. */
    this.problems = p.problems ?? [];
    /** For how many milliseconds the server asks to wait before the next try. */
    this.retryAfter = p.retryAfter ?? 0;
    /** The key of the failed write, to repeat that write with; '' for reads. */
    this.idempotencyKey = p.idempotencyKey ?? '';
  }
}

// The bundler shortens the class's name, and Node prints it with each error.
Object.defineProperty(UsherError, 'name', { value: 'UsherError' });

/**
 * Makes an error of a response. A proxy may have answered with HTML or without a body, so every field of the body is
 * optional. Missing fields are derived from the status, cautiously: a write's 5xx is `unknown`.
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
    if (parsed && typeof parsed === 'object') body = parsed;
  } catch {
    // Not JSON: the status alone must do.
  }
  const { status } = response;
  const busy = status === 429 || status === 502 || status === 503 || status === 504;
  // Without `outcome` in the body: a status below 500 is a refusal. A 5xx may come from a proxy after the write was executed.
  const guess = status < 500 ? 'not_applied' : 'unknown';
  return new UsherError({
    ...body,
    code: typeof body.code === 'string' ? body.code : `http_${status}`,
    status,
    retryable: typeof body.retryable === 'boolean' ? body.retryable : busy,
    outcome: isWrite ? body.outcome ?? guess : null,
    title: body.title || response.statusText,
    help: body.help && absolute(base + body.help),
    retryAfter: retryAfter(response.headers.get('Retry-After')),
    idempotencyKey,
  });
}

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
