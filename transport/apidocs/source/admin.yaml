tags:
- name: Administration for back offices
  description: |
    These operations of [the operations listener](/docs/api/operations) are also part of the API, for admins. [The
    console](/docs/console/signing-in#operations) uses them. Nodes and leaders can be changed only on the operations listener.
paths:
  /v1/admin/doctor:
    get:
      operationId: adminDoctor
      tags: [Administration for back offices]
      x-right: govern
      summary: Run the go-live checks
      description: 'Like [`GET /doctor`](/docs/api/operations#run-the-go-live-checks). Applications that embed Usher may have no checks.'
      responses:
        '200':
          description: The findings of the responding node
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Checkup'}
              example: {fit: true, findings: [{check: operations_listener, state: done, text: Only this machine reaches the operations listener.}]}
      x-errors: [not_found]
  /v1/admin/cluster:
    get:
      operationId: adminCluster
      tags: [Administration for back offices]
      x-right: govern
      summary: Read the cluster status
      description: 'Returns all nodes with their gateways, and all groups, like [`GET /cluster`](/docs/api/operations#read-the-cluster-status).'
      responses:
        '200':
          description: The cluster as the responding node sees it
          content:
            application/json:
              schema: {$ref: '#/components/schemas/ClusterView'}
              example:
                cluster: 5ec8f953102a9a69e6a7082aadc68b35
                version: 18
                voters_per_group: 1
                seen_by: n1
                nodes:
                - {node_id: n1, state: active, health: ready, raft_addr: '10.0.0.1:7000', version: 18, leads: 9, votes: 9, since: '2026-12-24T09:00:00Z', gateways: [{address: '10.0.1.5:41234', key_name: edge, since: '2026-12-24T09:05:00Z'}]}
                groups:
                - {group: 0, leader: n1, term: 2, voters: [n1], commit: 13, lag: {n1: 0}, selling: false, quorum: true}
      x-errors: []
  /v1/admin/backup/status:
    get:
      operationId: adminBackupStatus
      tags: [Administration for back offices]
      x-right: govern
      summary: Read the status of the continuous backup
      description: Any node can report the status of the [continuous backup](/docs/operations/backup#continuous-backup).
      responses:
        '200':
          description: The status
          content:
            application/json:
              schema: {$ref: '#/components/schemas/BackupStatus'}
              example: {enabled: true, shipper: n1, restorable: true, oldest: '2026-12-17T10:00:00Z', newest: '2026-12-24T10:00:00Z', last_snapshot: '2026-12-24T04:00:00Z', conflict: false, lag_seconds: 0.4}
      x-errors: []
  /v1/admin/backup:
    get:
      operationId: adminBackup
      tags: [Administration for back offices]
      x-right: govern
      summary: Create a backup
      description: |
        Like [`GET /backup`](/docs/api/operations#create-a-backup), and recorded in the audit log too. A backup includes signing keys,
        so the request needs an admin's key or session. A server with `--trust-callers` responds with 403, since anybody can
        create such a key there.
      responses:
        '200': {description: The backup, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      x-errors: [{internal: 503}, {damaged: 503}]
  /v1/admin/payments/open:
    get:
      operationId: adminOpenPayments
      tags: [Administration for back offices]
      x-right: govern
      summary: List open payments
      description: 'Like [`GET /payments/open`](/docs/api/operations#list-open-payments).'
      parameters: &list
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {name: limit, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      responses:
        '200':
          description: One page of results
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OpenPaymentPage'}
              example: {items: []}
      x-errors: []
  /v1/admin/payments/end:
    post:
      operationId: adminEndPayment
      tags: [Administration for back offices]
      x-right: govern
      summary: Resolve a payment manually
      description: 'Like [`POST /payments/end`](/docs/api/operations#resolve-a-payment-manually).'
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
              example: {checkout_id: hold_7f3k, event_id: 'metalist:2030-05-01:19:30', hold_id: hold_7f3k, state: refunded, method: stripe}
      x-errors: [unknown_hold, money_wanted]
  /v1/admin/hooks/failed:
    get:
      operationId: adminFailedMessages
      tags: [Administration for back offices]
      x-right: govern
      summary: List dead-lettered messages
      description: |
        Like [`GET /hooks/failed`](/docs/api/operations#list-dead-lettered-messages), for the receivers of `--hook`. A venue's webhooks
        have [their own dead letters](/docs/api/integrations#list-a-webhooks-dead-letters).
      parameters: *list
      responses:
        '200':
          description: One page of results
          content:
            application/json:
              schema: {$ref: '#/components/schemas/FailedMessagePage'}
              example: {items: []}
      x-errors: []
  /v1/admin/hooks/retry:
    post:
      operationId: adminRetryMessages
      tags: [Administration for back offices]
      x-right: govern
      summary: Resend dead-lettered messages
      description: 'Like [`POST /hooks/retry`](/docs/api/operations#resend-dead-lettered-messages).'
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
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
              schema: {$ref: '#/components/schemas/MessageCount'}
              example: {messages: 0}
      x-errors: []
  /v1/admin/hooks/drop:
    post:
      operationId: adminDropMessages
      tags: [Administration for back offices]
      x-right: govern
      summary: Drop dead-lettered messages
      description: 'Like [`POST /hooks/drop`](/docs/api/operations#drop-dead-lettered-messages).'
      parameters: [{$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody: *choice
      responses:
        '200':
          description: The number of messages dropped
          content: *messages
      x-errors: []
components:
  schemas:
    MessageCount:
      type: object
      required: [messages]
      properties: {messages: {type: integer, format: int64}}
    BackupStatus:
      type: object
      required: [enabled, restorable, conflict, lag_seconds]
      properties:
        enabled: {type: boolean, description: 'The responding node has `--backup-to`.'}
        shipper: {type: string, description: 'The node that writes to the store. Absent while there is none.'}
        restorable: {type: boolean, description: 'The store is known to have a complete backup, and no gap is open.'}
        oldest: {type: string, format: date-time, description: The first moment that can be restored.}
        newest: {type: string, format: date-time, description: The last moment that can be restored.}
        last_snapshot: {type: string, format: date-time}
        lag_seconds: {type: number, description: 'The age of the oldest change that a restore would lack, or 0.'}
        conflict: {type: boolean, description: The store belongs to another cluster.}
        error: {type: string, description: What is failing now.}
        gaps:
          type: array
          description: 'The known [gaps](/docs/operations/backup#gaps) of the retention time, oldest first.'
          items: {$ref: '#/components/schemas/BackupGap'}
    BackupGap:
      type: object
      required: [from]
      properties:
        from: {type: string, format: date-time, description: 'No moment from here to `to` can be restored.'}
        to: {type: string, format: date-time, description: Absent until new snapshots are uploaded.}
