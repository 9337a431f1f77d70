import { Attempt } from './attempt.js';
import { Identity } from './identity.js';
import { isFromProxy, refusesClientsKey } from './results.js';
import { Server } from './server.js';
import { pause } from './signals.js';

/** With these codes, a server is at fault whatever the call. */
const FAULTS = new Set(['network', 'timeout', 'http_502', 'http_503', 'http_504', 'no_quorum', 'starting', 'closing', 'halted']);

// For how many milliseconds a server that has failed is used only if all others have failed too. A silent one is avoided for longer, so
// that the 503s of an election do not send calls back to the leader that has died.
const AVOID_AFTER_ERROR = 2000;
const AVOID_AFTER_SILENCE = 10_000;

// The times of a check, in milliseconds.
const CHECK_IN_USE = 5000; // between checks of a server that responds. A node that is cut off still answers reads, with old data
const CHECK_IF_SLOW = 900; // the least time between checks that slow requests cause, of which each asks once a second
const OWN_PROBE = 500; // until the other servers are probed too
const GRACE = 1000; // for the server to recover after another one is healthy, as all do at the end of an election
const LONGEST_CHECK = 10_000;

/**
 * Chooses the server for each attempt. The client stays with a server until that fails, so that reads see the caller's writes. It then
 * moves to the server that it avoids for the shortest time.
 */
export class Cluster {
  #servers;
  /** By `performance.now`, for each server that has failed. @type {Map<Server, number>} */
  #avoidUntil = new Map();
  /** When each server's last check began, by `performance.now`; Infinity during a check. @type {Map<Server, number>} */
  #lastCheck = new Map();

  /** @param {string[]} bases @param {import('./server.js').Settings} settings */
  constructor(bases, settings) {
    this.identity = new Identity(bases.length);
    this.#servers = bases.map((base) => new Server(base, settings, this.identity, (server) => this.#checkIfDue(server, CHECK_IF_SLOW)));
    for (const server of this.#servers) this.#lastCheck.set(server, performance.now());
    this.size = bases.length;
    this.current = this.#servers[0];
  }

  /** @param {Server} server @param {import('./call.js').Call} call */
  attempt(server, call) {
    const attempt = new Attempt(call);
    server.send(attempt);
    this.#checkIfDue(server, CHECK_IN_USE);
    return attempt.result;
  }

  /**
   * Leaves a server if it is at fault.
   *
   * @param {Server} server
   * @param {import('./call.js').Call} call
   * @param {import('./results.js').Failure} failure
   * @returns {Server|undefined} another server for the call's next attempt, if one may do better
   */
  afterFailure(server, call, failure) {
    if (this.size === 1) return undefined;
    if (failure.code === 'wrong_cluster') this.identity.noteRefusal(server);
    const isStranger = failure.code === 'wrong_cluster' || refusesClientsKey(call, failure);
    if (isStranger || FAULTS.has(failure.code)) {
      const silent = !failure.status || isFromProxy(failure);
      this.#leave(server, silent || isStranger ? AVOID_AFTER_SILENCE : AVOID_AFTER_ERROR);
      return this.current === server ? undefined : this.current;
    }
    return failure.status === 503 ? this.#others(server).find((other) => this.#avoidedUntil(other) < performance.now()) : undefined;
  }

  /**
   * A late failure of a server that the client has already left does not move it again.
   *
   * @param {Server} server
   * @param {number} avoid  milliseconds
   * @param {Server} [successor]  by default the least avoided server, which can be the same one
   */
  #leave(server, avoid, successor) {
    this.#avoidUntil.set(server, performance.now() + avoid);
    if (this.current !== server) return;
    this.current = successor ?? this.#servers.reduce((best, other) => (this.#avoidedUntil(other) < this.#avoidedUntil(best) ? other : best));
  }

  /** @param {Server} server */
  #avoidedUntil(server) {
    return this.#avoidUntil.get(server) ?? -Infinity;
  }

  /** Returns the other servers, beginning with the one that follows in the list. @param {Server} server */
  #others(server) {
    const at = this.#servers.indexOf(server);
    return [...this.#servers.slice(at + 1), ...this.#servers.slice(0, at)];
  }

  /** @param {Server} server @param {number} interval  milliseconds */
  #checkIfDue(server, interval) {
    if (this.size > 1 && performance.now() - (this.#lastCheck.get(server) ?? 0) >= interval) this.#check(server);
  }

  /**
   * Leaves a server that is paused or cut off, long before its requests time out. A slow request alone proves nothing: it may wait
   * for a payment provider, or for an election that all nodes wait for.
   *
   * @param {Server} server
   */
  async #check(server) {
    const began = performance.now();
    this.#lastCheck.set(server, Infinity);
    const stop = new AbortController();
    const timer = setTimeout(() => stop.abort(), LONGEST_CHECK);
    const other = await this.#betterThan(server, stop.signal);
    clearTimeout(timer);
    stop.abort();
    this.#lastCheck.set(server, began);
    if (!other) return;
    this.#leave(server, AVOID_AFTER_SILENCE, other);
    server.abandon();
  }

  /**
   * @param {Server} server @param {AbortSignal} signal  ends the check
   * @returns {Promise<Server|undefined>} a server that is healthy while this one is not
   */
  async #betterThan(server, signal) {
    const healthy = server.becomesHealthy(signal);
    const healthyWithin = (/** @type {number} */ ms) => Promise.race([healthy, pause(ms, signal)]);
    if (await healthyWithin(OWN_PROBE)) return undefined;
    const others = this.#others(server).map(async (other) => ((await other.becomesHealthy(signal)) ? other : undefined));
    const other = await Promise.race([healthy.then(() => undefined), ...others]);
    if (!other || (await healthyWithin(GRACE))) return undefined;
    return signal.aborted ? undefined : other;
  }
}
