tags:
- name: Administration
  description: |
    Every node answers its operators on a listener of its own, [`--admin-listen`](/docs/operations/monitoring#listeners). The commands `usher
    cluster`, `usher payments`, `usher hooks`, `usher backup`, `usher key` and `usher audit` make these calls, and are easier to
    use.

    Programs on the same machine may do everything here. Callers on other machines need [an admin's key](/docs/api/keys) once
    there are keys, except for `/livez`, `/readyz` and `/metrics`. Until then, whoever reaches the listener can read all bookings.

    Calls that change something need the header `Usher-Operator`, with any value, so that no page in your browser can make
    them. [The audit](/docs/api/keys#read-what-operators-did) keeps them, and who made a backup or read a waiting room's keys. A
    refused call says in `detail` what is wrong, also for errors that other callers must not see. Profiles of Go are at
    `/debug/pprof/`.
paths:
  /livez:
    get:
      operationId: alive
      tags: [Administration]
      x-right: see
      summary: Ask whether a node lives
      description: For the probe that restarts a node. Also on `--monitor-listen`.
      servers: &ops [{url: 'http://127.0.0.1:9090', description: "the operators' listener"}]
      responses:
        '200': {description: 'It runs, also while it is not ready', content: {text/plain: {schema: {type: string}}}}
        '503': {description: It had to stop. The text says why, content: {text/plain: {schema: {type: string}}}}
      x-errors: none
  /readyz:
    get:
      operationId: ready
      tags: [Administration]
      x-right: see
      summary: Ask whether a node is ready
      description: |
        A node is ready when it has applied everything that was committed before its start, and votes where it should. Then
        the next node may be restarted. It stays ready whatever happens to other nodes. Also on `--monitor-listen`, without
        `verbose`, which only operators get.
      servers: *ops
      parameters:
      - name: verbose
        in: query
        description: 'Adds `groups`, `nodes` and `warnings`. With any value, or none: `/readyz?verbose`.'
        allowEmptyValue: true
        schema: {type: string}
      responses:
        '200':
          description: It is ready
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Readiness'}
              example: {status: ready}
        '503':
          description: 'It is not, or it is stopping. `status` says why'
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
      description: For Prometheus. [Monitoring](/docs/operations/monitoring#metrics) lists them. Also on `--monitor-listen`.
      servers: *ops
      responses:
        '200': {description: All metrics of the node, content: {text/plain: {schema: {type: string}}}}
        '503': {description: Four others are reading them, content: {text/plain: {schema: {type: string}}}}
        '500': {description: They cannot be read. The text says why, content: {text/plain: {schema: {type: string}}}}
      x-errors: none
  /doctor:
    get:
      operationId: doctor
      tags: [Administration]
      x-right: govern
      summary: Ask what is still open before the public comes
      description: |
        What [`usher doctor`](/docs/operations/server#check-the-configuration) prints. Flags, clock and the use of keys are those of the node
        that answers, so ask each one. Programs that embed Usher may not have this.
      servers: *ops
      responses:
        '200':
          description: What was found
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Checkup'}
              example:
                fit: false
                findings:
                - {check: sandbox, state: open, required: true, text: 'The payment method sandbox is on: buyers who name it get seats for nothing.', do: 'Start the node with --payments stripe, or --payments external, without sandbox.'}
                - {check: operations_listener, state: done, text: Only this machine reaches the operations listener.}
      x-errors: none
  /backup:
    get:
      operationId: backup
      tags: [Administration]
      x-right: govern
      summary: Make a backup
      description: |
        Everything that the server has, as [`usher backup`](/docs/operations/backup) writes it to a file. A
        connection that breaks off was no backup. Any error is 503, whatever its `code`.
      servers: *ops
      responses:
        '200': {description: The backup, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      x-errors: [{internal: 503}, {damaged: 503}]
  /cluster:
    get:
      operationId: cluster
      tags: [Administration]
      x-right: govern
      summary: Read the state of the cluster
      description: 'What `usher cluster status` shows: which nodes there are, who leads and votes where, and who is behind.'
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
      summary: Let a node vote
      description: Gives a node that has joined, or was drained, its share of the votes. Nodes that join get this by themselves.
      servers: *ops
      parameters: &change
      - {$ref: '#/components/parameters/Operator'}
      - {name: node_id, in: path, required: true, schema: {type: string}, example: n2}
      - {$ref: '#/components/parameters/DuringSales'}
      responses: &changed
        '200':
          description: It is done, or under way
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
      description: Gives its leads and votes to others, as far as there are any. It goes on answering.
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
      description: Drains the node, waits for at most 4 min until it votes nowhere, and takes it out for good. Its id is never used again.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      - {name: node_id, in: path, required: true, schema: {type: string}, example: n2}
      - {$ref: '#/components/parameters/DuringSales'}
      - name: force
        in: query
        description: 'Removes a node that is lost, also if no other can take its votes.'
        schema: {type: boolean, default: false}
      responses: *changed
      x-errors: *cluster
  /cluster/transfer:
    post:
      operationId: transferLead
      tags: [Administration]
      x-right: govern
      summary: Move the lead
      description: Has another node lead. Give `group` or `from`.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      - {name: group, in: query, description: The group that is to have another leader., schema: {type: integer, format: int64, minimum: 0}, example: 3}
      - {name: from, in: query, description: The node that is to lead nothing any more., schema: {type: string}}
      - {name: to, in: query, description: 'The new leader. Default: the node that is furthest.', schema: {type: string}, example: n2}
      responses:
        '200':
          description: Which groups have another leader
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
      summary: Spread the leads
      description: Has all nodes lead as many groups, also those that are selling.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      responses:
        '200':
          description: What was moved
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LeadSpread'}
              example: {moved: [{group: 3, from: n1, to: n2}], not_moved: [], left_out: [], leads: {n1: 3, n2: 3, n3: 3}}
      x-errors: *cluster
  /payments/open:
    get:
      operationId: openPayments
      tags: [Administration]
      x-right: govern
      summary: List open payments
      description: |
        Payments that still need something of their provider, those that wait longest first. Most are gone a moment later.
        [End a payment by hand](/docs/operations/payments#end-a-payment-manually) says what to do about the others.
      servers: *ops
      parameters: &list
      - {name: after, in: query, description: '`next` of the page before.', schema: {type: string}}
      - {name: limit, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: A page of the list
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
      summary: List payments that were ended by hand
      description: The oldest first. They are kept for ever.
      servers: *ops
      parameters: *list
      responses:
        '200':
          description: A page of the list
          content:
            application/json:
              schema: {$ref: '#/components/schemas/EndedPaymentPage'}
              example: {items: [{checkout_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', hold_id: hold_7f3k, booking_id: book_9x2m, state: refunded, method: stripe, payment_id: pi_1, returned: {amount: 6500, currency: EUR}, by: ann (finance), reason: 'bank transfer no. 4711', ended_at: '2026-12-28T09:00:00Z'}]}
      x-errors: [cluster_refused]
  /payments/end:
    post:
      operationId: endPayment
      tags: [Administration]
      x-right: govern
      summary: End a payment by hand
      description: |
        For a refund that the provider will never make, once the money has gone back in another way. The provider is not
        asked any more. No money and no seat moves, and a repetition changes nothing.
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
          description: The payment as it stands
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
      summary: List messages that shops refused
      description: |
        [Messages](/docs/api/feed#take-a-message) that are set aside, the oldest first. [When a shop refuses
        messages](/docs/reference/feed#dead-lettered-messages) says what to do.
      servers: *ops
      parameters: *list
      responses:
        '200':
          description: A page of the list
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
      summary: Send refused messages again
      description: 'Each is sent under its old id, with the booking as it stands. One that is refused once more is back in the list at once.'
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
          description: How many are being sent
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
      summary: Drop refused messages
      description: The shop is not told of these changes any more.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      requestBody: *choice
      responses:
        '200':
          description: How many were dropped
          content: *messages
      x-errors: [cluster_refused]
  /rooms/{event_id}/keys:
    get:
      operationId: roomKeys
      tags: [Administration]
      x-right: govern
      summary: Read the keys of a waiting room
      description: |
        With them a shop can [verify admissions](/docs/reference/waiting-room#verify-tokens-offline) without a call. Whoever has a
        key can also let people in, so keep them secret. The call needs the header `Usher-Operator`, though it changes nothing.
      servers: *ops
      parameters:
      - {$ref: '#/components/parameters/Operator'}
      - {$ref: '#/components/parameters/RoomEventID'}
      responses:
        '200':
          description: 'The keys that tokens may be signed with now, the newest first'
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
      description: Anything.
      schema: {type: string, minLength: 1}
      example: ann
    DuringSales:
      name: during_sales
      in: query
      description: 'Moves votes also in groups that [are selling](/docs/operations/cluster#commands).'
      schema: {type: boolean, default: false}
  schemas:
    Readiness:
      type: object
      required: [status]
      properties:
        status: {type: string, description: '`ready`, or why it is not.'}
        warnings: {type: array, items: {type: string}, description: 'What people should see to, although the node works.'}
        groups: {type: array, items: {$ref: '#/components/schemas/GroupStatus'}, description: "The node's replicas."}
        nodes: {type: array, items: {$ref: '#/components/schemas/SeenNode'}, description: 'All nodes of a cluster, as this one sees them.'}
    Checkup:
      type: object
      required: [fit, findings]
      properties:
        fit: {type: boolean, description: '`false` while a finding is `open` and `required`.'}
        findings: {type: array, items: {$ref: '#/components/schemas/Finding'}, description: 'First what is open and required, then what else is open, what is unknown, and what is done; each in order of importance.'}
    Finding:
      type: object
      description: What a check has found.
      required: [check, state, text]
      properties:
        check: {type: string, description: The check. Its name stays the same.}
        state: {type: string, enum: [open, unknown, done], description: '`unknown`: the node cannot know it.'}
        required: {type: boolean, description: 'While it is open, the public should not reach the node.'}
        text: {type: string, description: 'What was found, for people.'}
        do: {type: string, description: 'What to do: a command, or a flag of `usher serve`.'}
    GroupStatus:
      type: object
      description: A node's replica of a group.
      required: [group, state, leader, term, commit, applied, last, ready, contact_ms, voters, fsm_applied, lag, settled, replica]
      properties:
        group: {type: integer, format: int64, description: 0 is the directory.}
        state: {type: string, enum: [Leader, Follower, Candidate, Shutdown], description: Of Raft.}
        leader: {type: string, description: Empty while there is none.}
        term: {type: integer, format: int64, description: Of Raft.}
        commit: {type: integer, format: int64, description: The last entry that is committed.}
        applied: {type: integer, format: int64, description: The last entry handed to the state machine.}
        last: {type: integer, format: int64, description: The last entry of the log.}
        ready: {type: boolean, description: 'It has caught up, and votes where it should.'}
        problem: {type: string, description: Why it has stopped.}
        contact_ms: {type: integer, format: int64, description: 'How long ago the leader was heard. 0: this replica leads; -1: never.'}
        voters: {type: array, items: {type: string}, description: The nodes that vote in the group.}
        others: {type: array, items: {type: string}, description: The nodes that only follow it.}
        fsm_applied: {type: integer, format: int64, description: The last command that is in the state.}
        lag: {type: integer, format: int64, description: 'Entries that are committed and not in the state, measured once a second.'}
        checksum:
          type: object
          description: 'Of the last comparison: the same `index` has the same `digest` on every replica.'
          required: [index, digest]
          properties:
            index: {type: integer, format: int64}
            digest: {type: string}
        settled: {type: boolean, description: 'Of the leader in a cluster: the voters are those that should vote.'}
        replica: {type: integer, format: int64, description: 'The number of the replica, if a program has several in one process.'}
    SeenNode:
      type: object
      required: [node_id, answers, since]
      properties:
        node_id: {type: string}
        answers: {type: boolean}
        since: {type: string, format: date-time, description: 'Since when it answers, or does not.'}
        problem: {type: string, description: Why it does not answer.}
        certificate: {$ref: '#/components/schemas/Certificate'}
    Certificate:
      type: object
      description: What the node shows to other nodes.
      required: [not_after, ca_not_after, state]
      properties:
        not_after: {type: string, format: date-time, description: When it expires.}
        ca_not_after: {type: string, format: date-time, description: When the CA expires that signed it.}
        state: {type: string, enum: [good, ends_soon, ends_now, expired], description: '`ends_soon`: in 14 days or less. `ends_now`: in 2 days or less.'}
    ClusterView:
      type: object
      required: [cluster, version, voters_per_group, seen_by, nodes, groups]
      properties:
        cluster: {type: string, description: 'The id of the cluster. Zeros for a node that runs alone.'}
        version: {type: integer, format: int64, description: 'What the cluster [can do](/docs/operations/upgrade#cluster-versions).'}
        voters_per_group: {type: integer, format: int64}
        seen_by: {type: string, description: The node that answers.}
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeView'}}
        groups: {type: array, items: {$ref: '#/components/schemas/GroupView'}}
        problem: {type: string, description: Why the answer is not complete.}
    NodeView:
      type: object
      required: [node_id, state, health, raft_addr, version, leads, votes, since]
      properties:
        node_id: {type: string}
        state: {type: string, enum: [active, draining, removed]}
        health: {type: string, description: '`ready`, `silent`, `gone` for one that was removed, or what is wrong with it.'}
        raft_addr: {type: string, description: Where other nodes reach it.}
        api: {type: string, description: Where callers reach it.}
        zone: {type: string}
        read_replica: {type: boolean, description: It never votes.}
        version: {type: integer, format: int64, description: The highest version that its program can.}
        leads: {type: integer, format: int64, description: How many groups it leads.}
        votes: {type: integer, format: int64, description: In how many groups it votes.}
        since: {type: string, format: date-time, description: When it joined.}
        certificate: {$ref: '#/components/schemas/Certificate'}
        warnings: {type: array, items: {type: string}, description: 'What people should see to, although the node works.'}
        disk:
          type: object
          description: The file system of its data folder.
          required: [folder, free_bytes, total_bytes, reserve_bytes]
          properties:
            folder: {type: string}
            free_bytes: {type: integer, format: int64}
            total_bytes: {type: integer, format: int64}
            reserve_bytes: {type: integer, format: int64, description: '[`--disk-reserve`](/docs/operations/server#low-disk-space).'}
            problem: {type: string, description: What is wrong with it.}
    GroupView:
      type: object
      required: [group, leader, term, voters, commit, lag, selling, quorum]
      properties:
        group: {type: integer, format: int64, description: 0 is the directory.}
        leader: {type: string, description: Empty while there is none.}
        term: {type: integer, format: int64, description: Of Raft.}
        voters: {type: array, items: {type: string}}
        wanted: {type: array, items: {type: string}, description: 'The nodes that should vote, if they are others. The first should lead.'}
        read_replicas: {type: array, items: {type: string}}
        commit: {type: integer, format: int64, description: The last entry that is committed.}
        lag: {type: object, additionalProperties: {type: integer, format: int64}, description: 'By node: how many entries it is behind.'}
        selling: {type: boolean, description: One of its events is on sale.}
        quorum: {type: boolean, description: A majority of the voters follows the leader.}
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
          description: Nodes that lead less than their share.
          items:
            type: object
            required: [node_id, why]
            properties: {node_id: {type: string}, why: {type: string}}
        leads: {type: object, additionalProperties: {type: integer, format: int64}, description: 'By node: how many groups it leads now.'}
    LeadMove:
      type: object
      required: [group, from, to]
      properties:
        group: {type: integer, format: int64}
        from: {type: string}
        to: {type: string}
        problem: {type: string, description: Why the lead was not moved.}
    Payment:
      type: object
      required: &needed [checkout_id, event_id, hold_id, state, method]
      properties:
        checkout_id: &checkout_id {type: string, description: 'The id of the hold, with an end such as `.1` or `:5000` if there is more than one payment or refund.'}
        event_id: {$ref: '#/components/schemas/EventID'}
        hold_id: {type: string}
        booking_id: {type: string}
        state: &state {type: string, enum: [paying, booked, captured, lapsed, unwinding, declined, failed, voided, refunding, refunded, uncollected], description: '[What it means](/docs/operations/payments#end-a-payment-manually).'}
        method: {type: string}
        payment_id: &payment_id {type: string, description: "The provider's id, once it is known."}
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
        wants: {type: string, enum: [authorize, capture, void, refund], description: What the provider is to do next.}
        amount: {$ref: '#/components/schemas/Money'}
        to_return: {$ref: '#/components/schemas/Money', description: What is to go back now.}
        since: {type: string, format: date-time}
        problem: {type: string, description: "The last [alarm](/docs/operations/payments#alarms). Only the node that leads the event's group knows it."}
        on_its_way: {type: boolean, description: 'The refund was made and has not arrived, which takes banks some days. Known as `problem` is.'}
    OpenPaymentPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/OpenPayment'}}
        next: &next {type: string, description: 'Send it as `after` to get the next page. Absent on the last one.'}
        failed_refunds: {type: array, items: {$ref: '#/components/schemas/FailedRefund'}, description: 'Refunds that failed after they were made. All are on the first page.'}
        failed_refunds_problem: {type: string, description: Why `failed_refunds` may lack some.}
    FailedRefund:
      type: object
      description: Money that a bank has sent back. Somebody must give it to the buyer in another way.
      required: [checkout_id, event_id, hold_id, state, method, refund_id, amount, reason, failed_at]
      properties:
        checkout_id: *checkout_id
        event_id: {$ref: '#/components/schemas/EventID'}
        hold_id: {type: string}
        booking_id: {type: string}
        state: *state
        method: {type: string}
        payment_id: *payment_id
        refund_id: {type: string, description: The provider's id of the refund.}
        amount: {$ref: '#/components/schemas/Money'}
        reason: {type: string, description: 'What the provider says.'}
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
        returned: {$ref: '#/components/schemas/Money', description: The refund that the provider no longer has to make.}
        by: {type: string}
        reason: {type: string}
        ended_at: {type: string, format: date-time}
    EndedPaymentPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/EndedPayment'}}
        next: *next
    EndPaymentRequest:
      type: object
      additionalProperties: false
      required: [checkout_id, by, reason]
      properties:
        checkout_id: {type: string, description: 'As [the list](#list-open-payments) has it.'}
        by: {type: string, minLength: 1, maxLength: 128, description: Who ends it.}
        reason: {type: string, minLength: 1, maxLength: 255, description: 'What became of the money, for those who check the books.'}
    FailedMessage:
      type: object
      required: [hook, host, message_id, type, event_id, booking_id, set_aside_at]
      properties:
        hook: {type: integer, format: int64, description: 'Which receiver, in the order of the flags `--hook`, from 0.'}
        host: {type: string}
        message_id: {type: string}
        type: {type: string, description: 'As in the [feed](/docs/api/feed#feeditem).'}
        event_id: {$ref: '#/components/schemas/EventID'}
        booking_id: {type: string}
        status: {type: integer, format: int64, description: What the shop answered last. Absent if it did not.}
        set_aside_at: {type: string, format: date-time}
        retrying: {type: boolean, description: It is being sent again.}
    FailedMessagePage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/FailedMessage'}}
        next: *next
    FailedMessageChoice:
      type: object
      description: Give either `message_ids` or `all`.
      additionalProperties: false
      properties:
        message_ids: {type: array, minItems: 1, maxItems: 1000, items: {type: string}}
        all: {type: boolean, default: false}
        hook: {type: integer, format: int64, minimum: 0, maximum: 1000, description: 'Only those of this receiver. Default: of all.'}
    RoomKey:
      type: object
      required: ['no', key]
      properties:
        'no': {type: integer, format: int64, description: 'Its number, which tokens name as `k`.'}
        key: {type: string, description: In base64.}
