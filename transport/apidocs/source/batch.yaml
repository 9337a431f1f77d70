tags:
- name: Batches
  description: |
    A batch sends many calls in one request, at a fraction of the cost of sending them individually. The
    [claims](/docs/api/reservations#high-claim-rates) in a batch are decided together, and so are its bookings and confirmations.
paths:
  /v1/batch:
    post:
      operationId: batch
      tags: [Batches]
      x-right: ask
      summary: Send a batch
      description: |
        - **Calls are independent.** One can fail while the others succeed, so the batch returns 200 regardless of the individual
          results. The whole batch is rejected only if it cannot be parsed or the node is overloaded, in which case no call is executed.
        - **Calls run concurrently**, in no particular order. Results are returned in the order of the calls. If a call depends on
          the result of another, send it in the next batch. To get several seats atomically, request them in one
          [reservation](/docs/api/reservations#hold-seats).
        - **Slow calls.** The response waits for the slowest call. With `Accept: application/x-ndjson`, a batch that takes more than
          25 ms responds in that format instead: one [result](#answer) per line, in any order, at most 25 ms after its call has ended. Give each call an `id`.
          A faster batch still responds with JSON, so check `Content-Type`.
        - **Retries.** If the response is lost, resend the batch with the same `idempotency_key` in each call. An idempotency key
          for the batch as a whole is rejected.
        - **Holder.** A `Usher-Holder` header on the batch applies to all its calls.
        - **Limits.** The request can be at most 8 MiB, and each body has the same limit as in a separate request. Calls that cannot
          start within 20 s, or after 64 MiB of results, return 503 `overloaded` and have no effect. So do calls whose results exceed the
          caller's [share of memory](/docs/reference/guarantees#shared-budgets).
        - **Some operations** cannot be batched. See [`http_only`](/docs/api/errors#http_only).
        - **Proxies.** A proxy that allows only some API paths cannot see inside a batch. In that case, disable batches with
          [`--no-calls`](/docs/reference/configuration#callers); this endpoint then returns 404.
      parameters:
      - {$ref: '#/components/parameters/Holder'}
      - {$ref: '#/components/parameters/CheckAnswer'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Batch'}
            example:
              calls:
              - {id: 1, call: POST /v1/reservations, idempotency_key: order-7, body: {event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-7-1], holder_id: ada}}
              - {id: 2, call: 'GET /v1/events/metalist:2030-05-02'}
      responses:
        '200':
          description: The result of each call.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchAnswer'}
              example:
                answers:
                - {id: 1, status: 201, headers: {Location: /v1/reservations/hold_7f3k, X-Request-Id: JX4QW7ZK2M5TRB3D.0}, body: {hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-7-1], holder_id: ada, status: held, fencing_token: 7, expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:00:00Z', version: 31}}
                - {id: 2, status: 404, headers: {X-Request-Id: JX4QW7ZK2M5TRB3D.1}, body: {type: 'about:blank', title: No such event, status: 404, detail: 'no such event: metalist:2030-05-02', code: unknown_event, retryable: false, help: /docs/api/errors#unknown_event}}
      x-errors: [not_found]
components:
  schemas:
    Batch:
      type: object
      additionalProperties: false
      required: [calls]
      properties:
        calls: {type: array, items: {$ref: '#/components/schemas/Call'}, maxItems: 1000}
    Call:
      type: object
      description: One API call, equivalent to an HTTP request.
      additionalProperties: false
      required: [call]
      properties:
        id: {type: integer, format: int64, minimum: 0, description: 'Echoed in the result.'}
        call: {type: string, description: 'Method, path and query: `GET /v1/events?limit=10`.'}
        body: {type: object, additionalProperties: true, description: The request body.}
        idempotency_key: {type: string, minLength: 1, maxLength: 128, description: 'Equivalent to the [`Idempotency-Key`](/docs/api/#idempotency) header. Keys are shared with plain HTTP requests.'}
        headers: {type: object, additionalProperties: {type: string}, description: 'Other headers, such as `{"Admission-Token":"…"}`.'}
    BatchAnswer:
      type: object
      required: [answers]
      properties:
        answers: {type: array, items: {$ref: '#/components/schemas/Answer'}, description: In the order of the calls.}
    Answer:
      type: object
      required: [status]
      properties:
        id: {type: integer, format: int64, description: The call's `id`. Absent if it had none.}
        status: {type: integer, format: int64, description: The HTTP status code.}
        headers: {type: object, additionalProperties: {type: string}, description: '`X-Request-Id`, and any `Location`, `Retry-After`, `ETag`, `Allow`, `Link` and `Usher-…` headers of the response.'}
        body: {type: object, additionalProperties: true, description: 'The response body, or a [problem](/docs/api/errors). Absent for 204 and 304.'}
