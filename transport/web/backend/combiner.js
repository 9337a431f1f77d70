import { Buffer } from 'node:buffer';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { BAD_ANSWER, CLUSTER_HEADER, isSuccess, parse, refusal, resultOf } from './results.js';

/**
 * @typedef {import('./attempt.js').Attempt} Attempt
 * @typedef {import('./call.js').Call} Call
 */

/** The requests that may be in flight before calls queue. */
const SLOTS = 2;

/** A request gives up its slot after this many milliseconds, so that a slow one holds no calls back. */
const SLOT_TIME = 20;

// A full batch leaves without a slot.
const MAX_CALLS = 1000;
const MAX_BYTES = 256 << 10;

/** A call with more bytes gains nothing from a batch. */
const MAX_CALL_BYTES = 16 << 10;

/** These mean the same in a batch as in a request. Any other header, such as a credential, may be meant for the server's front or a proxy. */
const CARRIED_HEADERS = new Set(['idempotency-key', 'admission-token', 'usher-holder', 'usher-reason', 'x-request-id', 'traceparent', 'tracestate']);

// How long calls go alone, in milliseconds.
const AFTER_REFUSAL = 60_000; // the server or a proxy takes no batches, or not this operation
const AFTER_TROUBLE = 1000; // a batch has failed

/** Stands for all operations. */
const BATCH = 'batch';

/** With this type, the server sends the answers of a slow batch one a line, as the calls end. */
const STREAM = 'application/x-ndjson';

/**
 * Combines the concurrent calls to one server. A call that finds a free slot leaves at once as a plain request. The others queue, and
 * leave as one batch when a slot becomes free, so no call waits for company.
 */
export class Combiner {
  #server;
  /** The queue is empty whenever a slot is free. */
  #freeSlots = SLOTS;
  /** @type {Attempt[]} */
  #queue = [];
  #queuedBytes = 0;
  /** Until when an operation goes alone, by `performance.now`. @type {Map<string|undefined, number>} */
  #aloneUntil = new Map();

  /** @param {import('./server.js').Server} server */
  constructor(server) {
    this.#server = server;
  }

  /** Sends or queues an attempt, unless it must go alone. @param {Attempt} attempt @returns {boolean} whether it took the attempt */
  take(attempt) {
    const { call } = attempt;
    if (!call.combined || this.#goesAlone(BATCH) || this.#goesAlone(call.combined)) return false;
    const bytes = bytesInBatch(call);
    if (bytes > MAX_CALL_BYTES) return false;
    this.#queue.push(attempt);
    this.#queuedBytes += bytes;
    if (this.#freeSlots > 0) this.#sendInSlot();
    else if (this.#queue.length >= MAX_CALLS || this.#queuedBytes >= MAX_BYTES) this.#send(this.#dequeue());
    return true;
  }

  /** Ends the queued attempts, which have had no effect. */
  abandon() {
    for (const attempt of this.#dequeue()) attempt.giveUp();
  }

  /** Empties the queue, and returns the attempts that have not ended in it. */
  #dequeue() {
    const attempts = this.#queue.filter((attempt) => !attempt.ended);
    this.#queue = [];
    this.#queuedBytes = 0;
    return attempts;
  }

  #sendInSlot() {
    const attempts = this.#dequeue();
    if (attempts.length === 0) return;
    this.#freeSlots--;
    let held = true;
    const release = () => {
      if (!held) return;
      held = false;
      clearTimeout(timer);
      this.#freeSlots++;
      this.#sendInSlot();
    };
    const timer = setTimeout(release, SLOT_TIME);
    this.#send(attempts).then(release);
  }

  /** It never rejects. @param {Attempt[]} attempts */
  async #send(attempts) {
    if (attempts.length <= 1 || this.#goesAlone(BATCH)) {
      await Promise.all(attempts.map((attempt) => this.#server.sendAlone(attempt)));
      return;
    }
    const headers = { 'content-type': 'application/json', accept: `${STREAM}, application/json` };
    const body = `{"calls":[${attempts.map(({ call }, id) => encode(call, id)).join()}]}`;
    const request = { method: 'POST', target: '/v1/batch', headers, body };
    const allAnswered = await this.#server.fly(attempts, request, (reply) => this.#receive(attempts, reply));
    if (!allAnswered) this.#sendAloneFor(BATCH, AFTER_TROUBLE);
    await nextTurn(); // the callers that were just answered make their next calls, which then share a batch
  }

  /** @param {Attempt[]} attempts @param {import('./http.js').Reply} reply */
  async #receive(attempts, reply) {
    const cluster = reply.header(CLUSTER_HEADER);
    if (reply.status === 200 && reply.header('content-type').startsWith(STREAM)) {
      await readLines(reply, (line) => this.#answer(attempts, parse(line), cluster));
      return;
    }
    const { value, failure } = await resultOf(reply, 'POST');
    const answers = value?.answers;
    if (Array.isArray(answers) && answers.length === attempts.length) for (const answer of answers) this.#answer(attempts, answer, cluster);
    else this.#refused(attempts, failure?.status ? failure : { ...BAD_ANSWER, retryable: true });
  }

  /**
   * Gives an attempt its answer. A malformed answer is ignored, so its attempt fails when the response ends.
   *
   * @param {Attempt[]} attempts @param {any} answer @param {string} cluster
   */
  #answer(attempts, answer, cluster) {
    const attempt = Number.isInteger(answer?.id) ? attempts[answer.id] : undefined;
    if (!attempt || !Number.isInteger(answer.status)) return;
    const { status, headers, body } = answer;
    if (isSuccess(status)) {
      attempt.end({ cluster, value: body });
    } else if (body?.code === 'http_only') {
      this.#sendAloneFor(attempt.call.combined, AFTER_REFUSAL);
      this.#server.sendAlone(attempt);
    } else {
      attempt.end({ failure: refusal(status, body, headers?.['Retry-After'], headers?.['X-Request-Id']) });
    }
  }

  /**
   * Handles the failure of a whole batch. If the batch itself may be the reason, the same attempts go alone.
   *
   * @param {Attempt[]} attempts @param {import('./results.js').Failure} failure
   */
  #refused(attempts, failure) {
    const { status = 0, code, outcome } = failure;
    const unsupported = (status >= 300 && status < 500 && status !== 429) || status === 501;
    if (status !== 429) this.#sendAloneFor(BATCH, unsupported || code === 'bad_answer' ? AFTER_REFUSAL : AFTER_TROUBLE);
    for (const attempt of attempts) {
      attempt.call.inDoubt ||= outcome !== 'not_applied';
      if (unsupported || (code === 'overloaded' && outcome === 'not_applied')) this.#server.sendAlone(attempt);
      else attempt.end({ failure });
    }
  }

  /** @param {string|undefined} operation @param {number} ms */
  #sendAloneFor(operation, ms) {
    this.#aloneUntil.set(operation, Math.max(performance.now() + ms, this.#aloneUntil.get(operation) ?? 0));
  }

  /** @param {string} operation */
  #goesAlone(operation) {
    const until = this.#aloneUntil.get(operation);
    return until !== undefined && performance.now() < until;
  }
}

/** Returns roughly how many bytes a call adds to a batch, or Infinity if it would mean something else there. @param {Call} call */
function bytesInBatch({ target, headers, body = '{}' }) {
  if (typeof body !== 'string' || !body.startsWith('{')) return Infinity;
  let bytes = target.length + Buffer.byteLength(body);
  for (const name in headers) {
    if (!CARRIED_HEADERS.has(name) || !/^[ -~]+$/.test(headers[name])) return Infinity;
    bytes += name.length + headers[name].length;
  }
  return bytes;
}

/** Writes a call of a batch. Its body is JSON already. @param {Call} call @param {number} id */
function encode({ method, target, headers, body }, id) {
  let text = `{"id":${id},"call":${JSON.stringify(`${method} ${target}`)}`;
  let others = '';
  for (const name in headers) {
    const value = JSON.stringify(headers[name]);
    if (name === 'idempotency-key') text += `,"idempotency_key":${value}`;
    else others += `,"${name}":${value}`;
  }
  if (others) text += `,"headers":{${others.slice(1)}}`;
  return body === undefined ? `${text}}` : `${text},"body":${body}}`;
}

/** @param {import('./http.js').Reply} reply @param {(line: string) => void} take */
async function readLines(reply, take) {
  let rest = '';
  await reply.read((text) => {
    const lines = text.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? '';
    for (const line of lines) take(line);
  });
  take(rest);
}
