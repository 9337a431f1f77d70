// The types of calls, derived from the API's description. A screen that names a route or a field that does not exist fails tsc.
import type { components, paths } from '../../generated/api';

/** The API's objects, such as `Api['Booking']`. */
export type Api = components['schemas'];

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

/** The patterns of the routes with a method. */
export type Pattern<M extends Method> = { [P in keyof paths]: [NonNullable<paths[P][Lowercase<M>]>] extends [never] ? never : P }[keyof paths];

type Operation<M extends Method, P extends keyof paths> = NonNullable<paths[P][Lowercase<M>]>;
type Parameters<O> = O extends { parameters: infer P } ? P : never;
type Json<T> = T extends { content: { 'application/json': infer Body } } ? Body : null;
type Responses<O> = O extends { responses: infer R } ? R : never;

export type Query<M extends Method, P extends keyof paths> = Parameters<Operation<M, P>> extends { query?: infer Q } ? NonNullable<Q> : never;

export type Body<M extends Method, P extends keyof paths> = Operation<M, P> extends { requestBody?: infer B } ? NonNullable<Json<NonNullable<B>>> : never;

/** The body of a successful response; null if it has none. */
export type Result<M extends Method, P extends keyof paths> = Json<Responses<Operation<M, P>>[keyof Responses<Operation<M, P>> & (200 | 201 | 202 | 204)]>;

export type Options<M extends Method, P extends keyof paths> = {
  query?: Query<M, P>;
  /** Sent as JSON, unless it is the bytes of a file. */
  body?: Body<M, P> | Uint8Array;
  headers?: Record<string, string>;
  /** Why the person does this, for the audit log. */
  reason?: string;
  idempotencyKey?: string;
  signal?: AbortSignal;
  /** The maximum number of attempts, including the first. */
  attempts?: number;
  /** Milliseconds for one attempt. */
  timeout?: number;
} & (Parameters<Operation<M, P>> extends { path: infer Path } ? { path: Path } : { path?: never });
