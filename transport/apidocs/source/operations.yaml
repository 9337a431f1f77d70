tags:
- name: Administration
  description: |
    Every node has a separate operations listener, [`--admin-listen`](/docs/operations/security#listeners). The commands
    `usher cluster`, `usher doctor`, `usher payments`, `usher hooks` and `usher backup` wrap these operations and are easier to use.
    The listener also manages [keys](/docs/api/keys) and [sessions](/docs/api/sessions), and serves the audit log.

    [Local clients](/docs/operations/security#local-callers) of the node's user or of root have full access. All others need
    [an admin key](/docs/api/keys), except for `/livez`, `/readyz` and `/metrics`.

    Requests that change state require the `Usher-Operator` header, with any value, to prevent cross-site requests from your
    browser. [The audit log](/docs/api/keys#read-the-audit-log) records these requests, as well as backups and reads of a
    waiting room's keys. Errors on this listener always give their cause in `detail`, including causes that are hidden from other
    callers. Go profiles are at `/debug/pprof/`. A back office finds some of these operations [in the API](/docs/api/admin) too.
paths:
  /livez:
    get:
      operationId: alive
      tags: [Administration]
      x-right: see
      summary: Check liveness
      description: For liveness probes, which restart a failed node. Also served on `--monitor-listen`.
      servers: &ops [{url: 'http://127.0.0.1:9090', description: 'the operations listener'}]
      responses:
        '200': {description: 'The node is running, although it may not be ready', content: {text/plain: {schema: {type: string}}}}
        '503': {description: The node has halted. The body says why, content: {text/plain: {schema: {type: string}}}}
      x-errors: none
  /readyz:
    get:
      operationId: ready
      tags: [Administration]
      x-right: see
      summary: Check readiness
      description: |
        A node is ready once it has applied everything committed before it started, has indexed the large charts of events that are
        on sale or about to be, and is a voter in all its assigned groups. It is then safe to restart the next node. A node stays
        ready regardless of what happens to other nodes. Also served on
        `--monitor-listen`, but without `verbose`, which is for operators only.
      servers: *ops
      parameters:
      - name: verbose
        in: query
        description: 'Adds `groups`, `nodes` and `warnings`. Any value works, including none: `/readyz?verbose`.'
        allowEmptyValue: true
        schema: {type: string}
      responses:
        '200':
          description: The node is ready
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Readiness'}
              example: {status: ready}
        '503':
          description: 'The node is not ready, or is shutting down. `status` says why'
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Readiness'}
      x-errors: none
  /metrics:
    get:
      operationId: metrics
      tags: [Administration]
      x-right: see
      summary: Read the metrics
      description: Returns Prometheus metrics, which are listed in [Monitoring](/docs/operations/monitoring#metrics). Also served on `--monitor-listen`.
      servers: *ops
      responses:
        '200': {description: All the node's metrics, content: {text/plain: {schema: {type: string}}}}
        '503': {description: Four scrapes are already in progress, content: {text/plain: {schema: {type: string}}}}
        '500': {description: The metrics could not be collected. The body says why, content: {text/plain: {schema: {type: string}}}}
      x-errors: none
  /doctor:
    get:
      operationId: doctor
      tags: [Administration]
      x-right: govern
      summary: Run the go-live checks
      description: |
        Returns the findings that [`usher doctor`](/docs/operations/server#check-the-configuration) prints. The checks of flags, the
        clock and key usage cover only the responding node, so query every node. Applications that embed Usher may not provide this
        operation.
      servers: *ops
      responses:
        '200':
          description: The findings
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Checkup'}
              example:
                fit: false
                findings:
                - {check: sandbox, state: open, required: true, text: 'No payment method is named, so buyers cannot pay online.', do: 'Start the node with --payments stripe, or --payments external, without sandbox.'}
                - {check: operations_listener, state: done, text: Only this machine reaches the operations listener.}
      x-errors: none
  /backup:
    get:
      operationId: backup
      tags: [Administration]
      x-right: govern
      summary: Create a backup
      description: |
        Streams the server's complete state, in the format that [`usher backup`](/docs/operations/backup#backup-files) writes. If the connection
        is aborted, the backup is incomplete and unusable. All errors have status 503, regardless of their `code`.
      servers: *ops
      responses:
        '200': {description: The backup, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      x-errors: [{internal: 503}, {damaged: 503}]
  /cluster:
    get:
      operationId: cluster
      tags: [Administration]
      x-right: govern
      summary: Read the cluster status
      description: 'Returns what `usher cluster status` shows: the nodes, each group''s leader and voters, and replication lag.'
      servers: *ops
      responses:
        '200':
          description: The cluster as this node sees it
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterView'}
              example:
                cluster: 5ec8f953102a9a69e6a7082aadc68b35
                version: 6
                voters_per_group: 3
                seen_by: n1
                nodes:
                - {node_id: n1, state: active, health: ready, raft_addr: '10.0.0.1:7000', api: 'http://10.0.0.1:8080', version: 6, leads: 9, votes: 9, since: '2026-12-24T09:00:00Z'}
                groups:
                - {group: 0, leader: n1, term: 2, voters: [n1], wanted: [n1, n2, n3], commit: 13, lag: {n1: 0}, selling: false, quorum: true}
      x-errors: [cluster_refused]
  /cluster/nodes/{node_id}/add:
    post:
      operationId: addNode
      tags: [Administration]
      x-right: govern
      summary: Promote a node
      description: Makes a newly joined or drained node a voter in its share of the groups. Nodes that join are promoted automatically.
      servers: *ops
      parameters: &change
      - {$ref: '#/components/parameters/Operator'}
      - {name: node_id, in: path, required: true, schema: {type: string}, example: n2}
      - {$ref: '#/components/parameters/DuringSales'}
      responses: &changed
        '200':
          description: The change is complete or in progress
          content:
            application/json:
              schema: {$ref: '#/components/schemas/NodeChanged'}
              example: {node_id: n2, status: ok}
      x-errors: &cluster [cluster_refused, unknown_node, node_removed]
  /cluster/nodes/{node_id}/drain:
    post:
      operationId: drainNode
      tags: [Administration]
      x-right: govern
      summary: Drain a node
      description: Transfers the node's leadership and votes to other nodes where possible. The node continues to serve requests.
      servers: *ops
      parameters: *change
      responses: *changed
      x-errors: *cluster
  /cluster/nodes/{node_id}/remove:
    post:
      operationId: removeNode
      tags: [Administration]
      x-right: govern
      summary: Remove a node
      description: Drains the node, waits up to 4 min until it is no longer a voter, and removes it permanently. Its id is never reused.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      - {name: node_id, in: path, required: true, schema: {type: string}, example: n2}
      - {$ref: '#/components/parameters/DuringSales'}
      - name: force
        in: query
        description: 'Removes a lost node, even if no other node can take over its votes.'
        schema: {type: boolean, default: false}
      responses: *changed
      x-errors: *cluster
  /cluster/transfer:
    post:
      operationId: transferLead
      tags: [Administration]
      x-right: govern
      summary: Transfer leadership
      description: Transfers leadership to another node. Specify `group` or `from`.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      - {name: group, in: query, description: The group whose leadership to transfer., schema: {type: integer, format: int64, minimum: 0}, example: 3}
      - {name: from, in: query, description: The node that should give up leadership of all its groups., schema: {type: string}}
      - {name: to, in: query, description: 'The new leader. Defaults to a voter that is up to date.', schema: {type: string}, example: n2}
      responses:
        '200':
          description: The groups whose leader changed
          content:
            application/json:
              schema:
                type: object
                required: [groups]
                properties: {groups: {type: array, items: {type: integer, format: int64}}}
              example: {groups: [3]}
      x-errors: *cluster
  /cluster/spread:
    post:
      operationId: spreadLeads
      tags: [Administration]
      x-right: govern
      summary: Rebalance leadership
      description: Distributes leadership evenly across the nodes, including for groups with an active sale.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      responses:
        '200':
          description: The leadership transfers
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LeadSpread'}
              example: {moved: [{group: 3, from: n1, to: n2}], not_moved: [], left_out: [], leads: {n1: 3, n2: 3, n3: 3}}
      x-errors: *cluster
  /cluster/skip:
    post:
      operationId: skipCommand
      tags: [Administration]
      x-right: govern
      summary: Skip a command that panics
      description: |
        Resumes a [group that has halted](/docs/operations/troubleshooting#resume-a-halted-group) because a command panicked. All replicas and all restores leave
        that command out. Every replica must have halted at it, and be sure that it has never applied it.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      - {name: group, in: query, required: true, description: The group that has halted., schema: {type: integer, format: int64, minimum: 1}, example: 2}
      - {name: entry, in: query, required: true, description: The index of the log entry., schema: {type: integer, format: int64, minimum: 1}, example: 17}
      - {name: command, in: query, required: true, description: 'The position of the command in the entry, from 1.', schema: {type: integer, format: int64, minimum: 1}, example: 1}
      responses:
        '200':
          description: The command was skipped
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SkippedCommand'}
              example: {group: 2, entry: 17, command: 1, type: boxoffice.CheckIn}
      x-errors: [skip_refused]
  /payments/open:
    get:
      operationId: openPayments
      tags: [Administration]
      x-right: govern
      summary: List open payments
      description: |
        Returns payments that are still waiting on their provider, longest-waiting first. Most complete within moments. For the
        rest, see [resolving a payment manually](/docs/operations/payments#resolve-a-payment-manually).
      servers: *ops
      parameters: &list
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: limit, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: One page of results
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OpenPaymentPage'}
              example: {items: [{checkout_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', hold_id: hold_7f3k, booking_id: book_9x2m, state: refunding, method: stripe, payment_id: pi_1, wants: refund, amount: {amount: 6500, currency: EUR}, to_return: {amount: 6500, currency: EUR}, since: '2026-12-24T10:00:00Z', on_its_way: true}]}
      x-errors: [cluster_refused]
  /payments/ended:
    get:
      operationId: endedPayments
      tags: [Administration]
      x-right: govern
      summary: List manually resolved payments
      description: Returns the oldest first. These records are kept indefinitely.
      servers: *ops
      parameters: *list
      responses:
        '200':
          description: One page of results
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EndedPaymentPage'}
              example: {items: [{checkout_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', hold_id: hold_7f3k, booking_id: book_9x2m, state: refunded, method: stripe, payment_id: pi_1, returned: {amount: 6500, currency: EUR}, by: ann (finance), reason: 'bank transfer no. 4711', ended_at: '2026-12-28T09:00:00Z'}]}
      x-errors: [cluster_refused]
  /payments/mismatches:
    get:
      operationId: paymentMismatches
      tags: [Administration]
      x-right: govern
      summary: Compare payments with the providers
      description: |
        Lists payments that have no booking, and refunds that their booking does not show. Use it
        [after a restore](/docs/operations/backup#compare-with-the-payment-provider). Each request compares one page of a provider's
        payments, so continue until `next` is absent, even after an empty page. A payment may appear on several pages.
      servers: *ops
      parameters:
      - {name: since, in: query, required: true, description: Compare the payments that were created or refunded at this time or later., schema: {type: string, format: date-time}, example: '2026-12-24T10:00:00Z'}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      responses:
        '200':
          description: One page of results
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PaymentMismatchPage'}
              example: {items: [{kind: no_booking, method: stripe, payment_id: pi_1, hold_id: hold_7f3k, status: captured, amount: {amount: 6500, currency: EUR}, difference: {amount: 6500, currency: EUR}, created_at: '2026-12-24T10:00:01Z'}], compared: 100, next: 'stripe:intents:pi_1'}
      x-errors: [cluster_refused]
  /payments/end:
    post:
      operationId: endPayment
      tags: [Administration]
      x-right: govern
      summary: Resolve a payment manually
      description: |
        Use this when a refund has failed, or the provider will never complete it, and you have refunded the buyer some other way. Usher stops calling
        the provider. No money or seats are affected, and the operation is idempotent.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EndPaymentRequest'}
            example: {checkout_id: hold_7f3k, by: ann (finance), reason: 'bank transfer no. 4711'}
      responses:
        '200':
          description: The current state of the payment
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Payment'}
              example: {checkout_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', hold_id: hold_7f3k, booking_id: book_9x2m, state: refunded, method: stripe, payment_id: pi_1}
      x-errors: [cluster_refused, unknown_hold, money_wanted]
  /hooks/failed:
    get:
      operationId: failedMessages
      tags: [Administration]
      x-right: govern
      summary: List dead-lettered messages
      description: |
        Returns dead-lettered [webhook messages](/docs/api/feed#receive-a-webhook), oldest first. See
        [what to do when a shop rejects messages](/docs/reference/feed#dead-lettered-messages).
      servers: *ops
      parameters: *list
      responses:
        '200':
          description: One page of results
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FailedMessagePage'}
              example: {items: [{hook: 0, host: shop.example, message_id: msg_1k8d, type: booking.captured, event_id: 'metalist:2030-05-01:19:30', booking_id: book_9x2m, status: 422, set_aside_at: '2026-12-24T10:10:00Z'}]}
      x-errors: [cluster_refused]
  /hooks/retry:
    post:
      operationId: retryMessages
      tags: [Administration]
      x-right: govern
      summary: Resend dead-lettered messages
      description: 'Each message is sent with its original id and the booking''s current state. A message that is rejected again is dead-lettered immediately.'
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      requestBody: &choice
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/FailedMessageChoice'}
            example: {all: true}
      responses:
        '200':
          description: The number of messages being resent
          content: &messages
            application/json:
              schema:
                type: object
                required: [messages]
                properties: {messages: {type: integer, format: int64}}
              example: {messages: 1}
      x-errors: [cluster_refused]
  /hooks/drop:
    post:
      operationId: dropMessages
      tags: [Administration]
      x-right: govern
      summary: Drop dead-lettered messages
      description: Discards the messages, so the shop is not notified of these changes.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      requestBody: *choice
      responses:
        '200':
          description: The number of messages dropped
          content: *messages
      x-errors: [cluster_refused]
  /rooms/{event_id}/keys:
    get:
      operationId: roomKeys
      tags: [Administration]
      x-right: govern
      summary: Read the keys of a waiting room
      description: |
        With these keys, a shop can [verify admissions](/docs/reference/waiting-room#verify-tokens-offline) without calling Usher.
        Anyone who has a key can also issue admissions, so keep them secret. This operation requires the `Usher-Operator` header
        even though it is read-only.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      - {$ref: '#/components/parameters/RoomEventID'}
      responses:
        '200':
          description: 'The currently valid signing keys, newest first'
          content:
            application/json:
              schema: {type: array, items: {$ref: '#/components/schemas/RoomKey'}}
              example: [{'no': 1, key: Dsyr+lG0xafHwLlN93/Glp6dxgieF9b072ifIrZfXg4=}]
      x-errors: [cluster_refused, unknown_event, no_waiting_room]
components:
  parameters:
    Operator:
      name: Usher-Operator
      in: header
      required: true
      description: Any value.
      schema: {type: string, minLength: 1}
      example: ann
    DuringSales:
      name: during_sales
      in: query
      description: 'Also move votes in groups with [an active sale](/docs/operations/cluster#commands).'
      schema: {type: boolean, default: false}
  schemas:
    Readiness:
      type: object
      required: [status]
      properties:
        status: {type: string, description: '`ready`, or the reason why the node is not ready.'}
        warnings: {type: array, items: {type: string}, description: 'Problems that need attention even though the node is working.'}
        groups: {type: array, items: {$ref: '#/components/schemas/GroupStatus'}, description: "The node's replicas."}
        nodes: {type: array, items: {$ref: '#/components/schemas/SeenNode'}, description: 'All nodes in the cluster, as seen by this node.'}
    Checkup:
      type: object
      required: [fit, findings]
      properties:
        fit: {type: boolean, description: '`false` while any finding is both `open` and `required`.'}
        findings: {type: array, items: {$ref: '#/components/schemas/Finding'}, description: 'Sorted by status (open and required, other open, unknown, done), then by importance.'}
    Finding:
      type: object
      description: The result of one check.
      required: [check, state, text]
      properties:
        check: {type: string, description: 'The name of the check, which is stable.'}
        state: {type: string, enum: [open, unknown, done], description: '`unknown` means that the node cannot determine the result.'}
        required: {type: boolean, description: 'Do not expose the node to the public while this finding is open.'}
        text: {type: string, description: 'A human-readable description of the finding.'}
        do: {type: string, description: 'The fix: a command, or a flag for `usher serve`.'}
    GroupStatus:
      type: object
      description: A node's replica of a group.
      required: [group, state, leader, term, commit, applied, last, ready, contact_ms, voters, fsm_applied, lag, settled, replica]
      properties:
        group: {type: integer, format: int64, description: Group 0 is the directory.}
        state: {type: string, enum: [Leader, Follower, Candidate, Shutdown], description: As reported by Raft.}
        leader: {type: string, description: Empty while there is no leader.}
        term: {type: integer, format: int64, description: As reported by Raft.}
        commit: {type: integer, format: int64, description: The last committed entry.}
        applied: {type: integer, format: int64, description: The last entry handed to the state machine.}
        last: {type: integer, format: int64, description: The last entry in the log.}
        ready: {type: boolean, description: 'The replica has caught up, and is a voter if it should be.'}
        problem: {type: string, description: Why the replica halted.}
        panic: {$ref: '#/components/schemas/GroupPanic'}
        contact_ms: {type: integer, format: int64, description: 'The time since the last contact with the leader. 0 if this replica is the leader, -1 if there has been no contact.'}
        voters: {type: array, items: {type: string}, description: The group's voters.}
        others: {type: array, items: {type: string}, description: The group's non-voting followers.}
        fsm_applied: {type: integer, format: int64, description: The last command applied to the state.}
        lag: {type: integer, format: int64, description: 'The number of committed entries not yet applied, sampled once a second.'}
        checksum:
          type: object
          description: 'From the latest comparison. All replicas must have the same `digest` at the same `index`.'
          required: [index, digest]
          properties:
            index: {type: integer, format: int64}
            digest: {type: string}
        settled: {type: boolean, description: 'Reported by the leader in a cluster: the actual voters match the intended ones.'}
        replica: {type: integer, format: int64, description: 'The replica''s number, if an application runs several in one process.'}
    SeenNode:
      type: object
      required: [node_id, answers, since]
      properties:
        node_id: {type: string}
        answers: {type: boolean}
        since: {type: string, format: date-time, description: 'When the node last became reachable or unreachable.'}
        problem: {type: string, description: Why the node is unreachable.}
        certificate: {$ref: '#/components/schemas/Certificate'}
    Certificate:
      type: object
      description: The certificate that the node presents to its peers.
      required: [not_after, ca_not_after, state]
      properties:
        not_after: {type: string, format: date-time, description: When it expires.}
        ca_not_after: {type: string, format: date-time, description: When the issuing CA expires.}
        state: {type: string, enum: [good, ends_soon, ends_now, expired], description: '`ends_soon` means that it expires within 14 days, and `ends_now` within 2 days.'}
    ClusterView:
      type: object
      required: [cluster, version, voters_per_group, seen_by, nodes, groups]
      properties:
        cluster: {type: string, description: 'The cluster id. All zeros for a standalone node.'}
        version: {type: integer, format: int64, description: 'The [cluster version](/docs/operations/upgrade#cluster-versions), which determines the available features.'}
        voters_per_group: {type: integer, format: int64}
        seen_by: {type: string, description: The node that served this response.}
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeView'}}
        groups: {type: array, items: {$ref: '#/components/schemas/GroupView'}}
        problem: {type: string, description: Why the response is incomplete.}
    NodeView:
      type: object
      required: [node_id, state, health, raft_addr, version, leads, votes, since]
      properties:
        node_id: {type: string}
        state: {type: string, enum: [active, draining, removed]}
        health: {type: string, description: '`ready`, `silent`, `gone` for a removed node, or a description of the problem.'}
        raft_addr: {type: string, description: The node's peer address.}
        api: {type: string, description: The node's API address.}
        zone: {type: string}
        read_replica: {type: boolean, description: The node never becomes a voter.}
        version: {type: integer, format: int64, description: The highest cluster version that the node's binary supports.}
        leads: {type: integer, format: int64, description: How many groups it leads.}
        votes: {type: integer, format: int64, description: How many groups it is a voter in.}
        since: {type: string, format: date-time, description: When it joined.}
        certificate: {$ref: '#/components/schemas/Certificate'}
        warnings: {type: array, items: {type: string}, description: 'Problems that need attention even though the node is working.'}
        gateways:
          type: array
          description: 'The [gateways](/docs/operations/gateways) that are connected to this node directly, at most 256.'
          items:
            type: object
            required: [address, since]
            properties:
              address: {type: string, description: Where the connection comes from.}
              key_name: {type: string, description: The name of the gateway's API key.}
              since: {type: string, format: date-time}
        disk:
          type: object
          description: The file system that holds its data directory.
          required: [folder, free_bytes, total_bytes, reserve_bytes]
          properties:
            folder: {type: string}
            free_bytes: {type: integer, format: int64}
            total_bytes: {type: integer, format: int64}
            reserve_bytes: {type: integer, format: int64, description: '[`--disk-reserve`](/docs/operations/server#low-disk-space).'}
            problem: {type: string, description: A description of the problem.}
    GroupView:
      type: object
      required: [group, leader, term, voters, commit, lag, selling, quorum]
      properties:
        group: {type: integer, format: int64, description: Group 0 is the directory.}
        leader: {type: string, description: Empty while there is no leader.}
        term: {type: integer, format: int64, description: As reported by Raft.}
        voters: {type: array, items: {type: string}}
        wanted: {type: array, items: {type: string}, description: 'The intended voters, if they differ from the actual ones. The first is the preferred leader.'}
        read_replicas: {type: array, items: {type: string}}
        commit: {type: integer, format: int64, description: The last committed entry.}
        lag: {type: object, additionalProperties: {type: integer, format: int64}, description: 'Replication lag in entries, keyed by node.'}
        selling: {type: boolean, description: One of the group's events is on sale.}
        quorum: {type: boolean, description: A majority of the voters are following the leader.}
        panics: {type: object, additionalProperties: {$ref: '#/components/schemas/GroupPanic'}, description: 'The replicas that a panic has halted, keyed by node.'}
    GroupPanic:
      type: object
      description: A panic that has halted a replica.
      required: [entry, command, commands, type, cause]
      properties:
        entry: {type: integer, format: int64, description: 'The index of the log entry, or 0 if the panic was not in one.'}
        command: {type: integer, format: int64, description: 'The position of the command in the entry, from 1, or 0 if the panic was not in a command.'}
        commands: {type: integer, format: int64, description: The number of commands in the entry.}
        type: &command_type {type: string, description: 'The type of the command, such as `boxoffice.CheckIn`.'}
        cause: {type: string, description: 'The kind of panic, with its function and line.'}
        objection: {type: string, description: Why this replica does not let the command be skipped.}
    SkippedCommand:
      type: object
      required: [group, entry, command, type]
      properties:
        group: {type: integer, format: int64}
        entry: {type: integer, format: int64}
        command: {type: integer, format: int64}
        type: *command_type
        next_panic: {$ref: '#/components/schemas/GroupPanic', description: 'Present if the group has halted again, at a later command.'}
    NodeChanged:
      type: object
      required: [node_id, status]
      properties:
        node_id: {type: string}
        status: {type: string, const: ok}
    LeadSpread:
      type: object
      required: [moved, not_moved, left_out, leads]
      properties:
        moved: {type: array, items: {$ref: '#/components/schemas/LeadMove'}}
        not_moved: {type: array, items: {$ref: '#/components/schemas/LeadMove'}}
        left_out:
          type: array
          description: Nodes that lead fewer groups than their share.
          items:
            type: object
            required: [node_id, why]
            properties: {node_id: {type: string}, why: {type: string}}
        leads: {type: object, additionalProperties: {type: integer, format: int64}, description: 'The number of groups that each node now leads.'}
    LeadMove:
      type: object
      required: [group, from, to]
      properties:
        group: {type: integer, format: int64}
        from: {type: string}
        to: {type: string}
        problem: {type: string, description: Why leadership was not transferred.}
    Payment:
      type: object
      required: &needed [checkout_id, event_id, hold_id, state, method]
      properties:
        checkout_id: &checkout_id {type: string, description: 'The hold id, with a suffix such as `.1` or `:5000` if the hold has more than one payment or refund.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        hold_id: {type: string}
        booking_id: {type: string}
        state: &state {type: string, enum: [paying, booked, captured, lapsed, unwinding, declined, failed, voided, refunding, refunded, uncollected], description: 'See [payment states](/docs/operations/payments#resolve-a-payment-manually).'}
        method: {type: string}
        payment_id: &payment_id {type: string, description: 'The provider''s payment id, once known.'}
    OpenPayment:
      type: object
      required: [checkout_id, event_id, hold_id, state, method, wants, since]
      properties:
        checkout_id: *checkout_id
        event_id: {$ref: '#/components/schemas/EventID'}
        hold_id: {type: string}
        booking_id: {type: string}
        state: *state
        method: {type: string}
        payment_id: *payment_id
        wants: {type: string, enum: [authorize, capture, void, refund], description: The next action required of the provider.}
        amount: {$ref: '#/components/schemas/Money'}
        to_return: {$ref: '#/components/schemas/Money', description: The amount currently due to be refunded.}
        since: {type: string, format: date-time}
        problem: {type: string, description: 'The latest [alarm](/docs/operations/payments#alarms). Only the leader of the event''s group reports it.'}
        on_its_way: {type: boolean, description: 'The refund was issued but has not arrived yet, which can take banks several days. Like `problem`, it is reported only by the leader.'}
    OpenPaymentPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/OpenPayment'}}
        next: &next {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
        failed_refunds: {type: array, items: {$ref: '#/components/schemas/FailedRefund'}, description: 'Refunds that failed after being issued, and are still owed. They are all on the first page.'}
        failed_refunds_problem: {type: string, description: Why `failed_refunds` may be incomplete.}
    FailedRefund:
      type: object
      description: 'A refund that the bank has returned. It is listed until you [pay it another way](/docs/operations/payments#refunds).'
      required: [checkout_id, event_id, hold_id, state, method, refund_id, amount, reason, failed_at]
      properties:
        checkout_id: *checkout_id
        event_id: {$ref: '#/components/schemas/EventID'}
        hold_id: {type: string}
        booking_id: {type: string}
        state: *state
        method: {type: string}
        payment_id: *payment_id
        refund_id: {type: string, description: The provider's refund id.}
        amount: {$ref: '#/components/schemas/Money', description: What is still owed.}
        reason: {type: string, description: 'The reason given by the provider.'}
        failed_at: {type: string, format: date-time}
    EndedPayment:
      type: object
      required: [checkout_id, event_id, hold_id, state, method, by, reason, ended_at]
      properties:
        checkout_id: *checkout_id
        event_id: {$ref: '#/components/schemas/EventID'}
        hold_id: {type: string}
        booking_id: {type: string}
        state: *state
        method: {type: string}
        payment_id: *payment_id
        returned: {$ref: '#/components/schemas/Money', description: The refund that the provider no longer needs to make.}
        by: {type: string}
        reason: {type: string}
        ended_at: {type: string, format: date-time}
    EndedPaymentPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/EndedPayment'}}
        next: *next
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
    PaymentMismatch:
      type: object
      required: [kind, method, payment_id, hold_id, status, amount, difference, created_at]
      properties:
        kind: {type: string, enum: [no_booking, unknown_refund]}
        method: {type: string}
        payment_id: {type: string, description: The provider's payment id.}
        hold_id: {type: string, description: 'As recorded at the provider. Usher may not know this hold.'}
        event_id: {$ref: '#/components/schemas/EventID', description: Absent if Usher does not know the hold.}
        booking_id: {type: string, description: The booking that lacks the refund.}
        status: {type: string, enum: [authorized, captured, refunded], description: The payment's state at the provider.}
        amount: {$ref: '#/components/schemas/Money'}
        difference: {$ref: '#/components/schemas/Money', description: 'For `no_booking`, the money that the provider still has. For `unknown_refund`, the refunds that the booking lacks.'}
        disputed: {type: boolean, description: The buyer's bank may have returned the money already.}
        created_at: {type: string, format: date-time}
    PaymentMismatchPage:
      type: object
      required: [items, compared]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/PaymentMismatch'}}
        compared: {type: integer, format: int64, description: How many payments were compared.}
        unsupported: {type: array, items: {type: string}, description: Payment methods that were skipped because they cannot list their payments.}
        next: *next
    EndPaymentRequest:
      type: object
      additionalProperties: false
      required: [checkout_id, by, reason]
      properties:
        checkout_id: {type: string, description: 'As shown in [the list](#list-open-payments).'}
        by: {type: string, minLength: 1, maxLength: 128, description: Who is resolving the payment.}
        reason: {type: string, minLength: 1, maxLength: 255, description: 'What happened to the money, for auditors.'}
    FailedMessage:
      type: object
      required: [hook, host, message_id, type, event_id, booking_id, set_aside_at]
      properties:
        hook: {type: integer, format: int64, description: 'The receiver''s zero-based position among the `--hook` flags.'}
        host: {type: string}
        message_id: {type: string}
        type: {type: string, description: 'As in the [feed](/docs/api/feed#feeditem).'}
        event_id: {$ref: '#/components/schemas/EventID'}
        booking_id: {type: string}
        status: {type: integer, format: int64, description: The shop's latest response. Absent if it did not respond.}
        set_aside_at: {type: string, format: date-time}
        retrying: {type: boolean, description: The message is being resent.}
    FailedMessagePage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/FailedMessage'}}
        next: *next
        incomplete: {type: boolean, description: 'Present if items may be missing because a [group has halted](/docs/operations/troubleshooting#resume-a-halted-group).'}
    FailedMessageChoice:
      type: object
      description: Specify either `message_ids` or `all`.
      additionalProperties: false
      properties:
        message_ids: {type: array, minItems: 1, maxItems: 1000, items: {type: string}}
        all: {type: boolean, default: false}
        hook: {type: integer, format: int64, minimum: 0, maximum: 1000, description: 'Only this receiver''s messages. Defaults to all receivers.'}
    RoomKey:
      type: object
      required: ['no', key]
      properties:
        'no': {type: integer, format: int64, description: 'The key number, which tokens refer to as `k`.'}
        key: {type: string, description: In base64.}
