tags:
- name: Batches
  description: |
    A batch makes many calls in one request. That costs a fraction of what they cost one by one, and
    [claims](/docs/api/reservations#many-claims-a-second) in it are decided together.
paths:
  /v1/batch:
    post:
      operationId: batch
      tags: [Batches]
      x-right: ask
      summary: Make many calls
      description: |
        - **Each call stands for itself.** One may fail while the others succeed, so the batch is 200 whatever its answers say.
          It is refused as a whole only if it cannot be read; then no call was made.
        - **The calls run at the same time**, in no order. The answers stand in the order of the calls. So send a call that needs
          the answer of another in the next batch. To get several seats or none, ask for them in one
          [reservation](/docs/api/reservations#hold-seats).
        - **Repeat it** if its answer was lost, with the same `idempotency_key` in each call. A key for the whole batch is refused.
        - **A holder** whom the batch names in the header `Usher-Holder` is that of all its calls.
        - **Limits.** The request has at most 8 MiB, and each body the limit that it has alone. Calls that cannot begin within
          20 s, or after 64 MiB of answers, are 503 `overloaded` and had no effect.
        - **Some calls** cannot be in a batch: [`http_only`](/docs/api/errors#http_only) says which.
        - **Behind a proxy** that lets only some addresses of the API through, [`--no-calls`](/docs/operations/server#flags) turns batches
          off, because it cannot see what they ask for. They are 404 then.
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
          description: What each call was answered.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BatchAnswer'}
              example:
                answers:
                - {id: 1, status: 201, headers: {Location: /v1/reservations/hold_7f3k}, body: {hold_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', seat_ids: [west-1-7-1], holder_id: ada, status: held, fencing_token: 7, expires_at: '2026-12-24T10:08:00Z', server_time: '2026-12-24T10:00:00Z', version: 31}}
                - {id: 2, status: 404, body: {type: 'about:blank', title: No such event, status: 404, detail: 'no such event: metalist:2030-05-02', code: unknown_event, retryable: false, help: /docs/api/errors#unknown_event}}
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
      description: A call of this API, as it would be made over HTTP.
      additionalProperties: false
      required: [call]
      properties:
        id: {type: integer, format: int64, minimum: 0, description: 'Comes back in the answer.'}
        call: {type: string, description: 'Method, path and query: `GET /v1/events?limit=10`.'}
        body: {type: object, additionalProperties: true, description: What would be the body over HTTP.}
        idempotency_key: {type: string, minLength: 1, maxLength: 128, description: 'What would be the header [`Idempotency-Key`](/docs/api/#repeat-a-write). It is the same key over HTTP.'}
        headers: {type: object, additionalProperties: {type: string}, description: 'Others, such as `{"Admission-Token":"…"}`.'}
    BatchAnswer:
      type: object
      required: [answers]
      properties:
        answers: {type: array, items: {$ref: '#/components/schemas/Answer'}, description: In the order of the calls.}
    Answer:
      type: object
      required: [status]
      properties:
        id: {type: integer, format: int64, description: That of the call. Absent if it had none.}
        status: {type: integer, format: int64, description: As over HTTP.}
        headers: {type: object, additionalProperties: {type: string}, description: 'Those of `Location`, `Retry-After`, `ETag`, `Allow`, `Link` and `Usher-…` that the answer has.'}
        body: {type: object, additionalProperties: true, description: 'As over HTTP: that of the call, or a [problem](/docs/api/errors). 204 and 304 have none.'}
