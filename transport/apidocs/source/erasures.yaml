tags:
- name: Erasures
  description: |
    An erasure removes the personal data of a holder, of an e-mail address, or of everybody in an event. Seats, amounts and tickets
    stay valid. It cannot be undone. [A guide](/docs/guides/orders#9-erase-personal-data) shows the steps, and `usher erase` makes these calls.

    ## What is found

    | by | finds |
    |---|---|
    | `holder_id` | Everything of this holder. Letter case counts, unless the ID is an e-mail address |
    | `email` | Bookings, payments, waiting list entries and queue tickets with this `email`, whoever their holder is, and everything of a holder whose ID is the address, as after an import, or of a guest who has confirmed it. Also [imported attendees](#imported-attendees). Letter case does not count |
    | `event_id` | Everything of all holders in this event. A booking over several events is erased as a whole |

    An erasure by `email` does not find the same holder's other records. If you know both, erase by both. A key that is limited to
    some venues erases only in these.

    ## What is erased

    A pseudonym such as `erased-5d0c81f3a97e4b62c1d07a3e` replaces the `holder_id`. Within one erasure, each holder has one pseudonym.

    | record | removed | stays |
    |---|---|---|
    | Booking, with its tickets, moves, resale and check-ins | `holder_id`, `email`, `buyer_name`, `language`, `names`, `metadata`; an `order_reference` that is the erased ID or address | Seats, amounts, the ledger, payment IDs, the booking's `code`, ticket IDs and codes, the accepted terms, any other `order_reference` |
    | Chargeback | Its `reason` becomes `(erased)` if its booking is erased, or if it contains the address | Amount, status and IDs |
    | Hold | `holder_id` | An active hold keeps its seats until it expires. The buyer's token no longer reaches it |
    | Payment without a booking | Its order details. The provider's own fields go when the payment ends, at the latest after half the deadline | Amount, status and payment ID |
    | Waiting list entry | `holder_id`, `email`. A party that still waits leaves the list | An offer that was already made |
    | Invitation | `holder_id`. It is withdrawn if its code is the erased ID or address or, for `event_id`, any address | It remains used. With `event_id`, invitations to a series stay until the sales of its other events have ended |
    | Audit log entry | `holder_id`, the query and the `reason` of entries about the person, and of undone check-ins at their events whose tickets are no longer known; reasons and paths that contain the address | Time, key, address of the caller, action and status |
    | Feed, webhooks and dead letters | They store no personal data, and show the booking as it is now | |
    | [Mail](/docs/api/mail) | Queued and dead-lettered messages, and the booking's mail log. Links in earlier messages stop working | What the mail server already has |
    | Queue ticket, in any line | The `holder_id`, `email` and `language`, which it has only in a [ballot](/docs/guides/presale#addresses). With `event_id`, they stay if it also waits for another event that is still on sale | Its place, its request, and a keyed hash of the holder, which the proof of the draw needs. A hold that was not accepted has only that hash, and ends with the admission |
    | Idempotency record | It stores no personal data | Hashes of the request, for 24 hours, so that a late retry is not applied twice |

    Events that were [evicted from memory](/docs/operations/server#ended-events) are included. Each erased booking appears in the
    [feed](/docs/api/feed) as `booking.changed`, so that shops can erase their copies. Per-holder limits count the pseudonym, so an
    erased person starts again at 0.

    An erasure does not search other free text, such as the reasons of blocked seats, voucher codes, sellers' names or the metadata
    of another buyer's booking that was not imported. It does not reach your payment provider, exported lists or offline scanners.

    Data that is created after the response is never erased. The erasure itself is stored with a keyed hash of the person, and
    neither the log, the audit log nor the response names them. Do not put a name into `Usher-Reason`.

    ## Imported attendees

    An erasure by `email` also searches the metadata and the tickets' names of imported bookings, and of those that the console has
    made in an exchange. If the address is not the buyer's, the booking keeps its `holder_id`, `email` and `buyer_name`.

    | the address is in | removed |
    |---|---|
    | A field such as `imported attendee 1`, which [a file import](/docs/reference/files#columns-of-bookings) writes | The attendee's name on the tickets. All metadata, except the other attendees' fields and the buyer's, such as `Buyer phone` or `Billing city` |
    | A field about staff, such as `Sold by` | That field |
    | Any other field, or the attendee's name was changed since | The same metadata. All names on tickets except those of other listed attendees, since any of them may be the person's |

    In an order with more than 40 attendees, several share a field and are erased together. An erasure of the buyer removes all attendees.
    If the booking does not have an attendee's address, search for the name, and [remove it](/docs/api/bookings#update-order-details).

    ## The deadline

    | `status` | meaning |
    |---|---|
    | `erasing` | Responses may still have the data. The call waits up to 10 s for this to end, so you see it only with many events, or while a group is halted or has no leader. Nodes purge only afterwards |
    | `purging` | Responses no longer have the data. The data directories of `pending_nodes` may |
    | `done` | No node has the data in its log, its snapshots or its archive |

    The `deadline` is `--erase-within` after the request, 24 hours by default. After half that time, each node takes a snapshot of
    each group, begins a new log segment, and deletes older segments and snapshots. Sales continue meanwhile. One such purge serves
    all erasures up to then, and details that were [removed from a booking](/docs/api/bookings#order-details). It takes a second plus the
    time of the snapshots, so `--erase-within` must be more than twice that.

    A node that starts purges at once, and is not ready before that. While a node is down, it stays in `pending_nodes`. If that
    lasts beyond the deadline, the other nodes show a warning in `usher cluster status`. If you remove the node instead, wipe its disk.

    Usher deletes files, and cannot make the file system or the drive overwrite their blocks. Encrypt the disk if that matters.

    ## Backups

    Backups keep the data until you delete them, or until the retention of a continuous backup ends. A restore from a continuous
    backup applies all later erasures of its location again, to whichever moment it restores, also if the person had another e-mail
    address then. A backup file knows only the erasures before it, and a location none of the clusters that were restored from it.
    `usher restore --erasures-from URL` adds those of a continuous backup, which keeps them beyond its retention time. If you have
    none, repeat them from your own records.
paths:
  /v1/erasures:
    post:
      operationId: erase
      tags: [Erasures]
      x-right: make
      summary: Erase personal data
      description: |
        Give exactly one of `holder_id`, `email` and `event_id`. If nothing is found, the erasure succeeds with counts of 0. Data
        directories are purged even then, because their logs also have rejected claims.

        A retry with the same idempotency key returns the first erasure, and does not erase what the person has created since.
        Keys with different venues have separate idempotency keys.

        At most 1,000 erasures can be in progress before their purge, and organizers are served in rotation. A key that is limited
        to some venues can take half of the slots that the others leave free. The last 100 are only for organizers without an
        erasure in progress. Beyond that, a new erasure gets 503 `overloaded`.
      parameters:
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/EraseRequest'}
            example: {event_id: 'metalist:2030-05-01:19:30'}
      responses:
        '202':
          description: The erasure has begun. Unless its `status` is `erasing`, responses no longer have the data.
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Erasure'}
              example:
                erasure_id: erase_3k7f
                status: purging
                by: event_id
                event_id: 'metalist:2030-05-01:19:30'
                requested_at: '2030-05-02T09:00:00Z'
                deadline: '2030-05-03T09:00:00Z'
                erased: {bookings: 2, holds: 1, waitlist_entries: 0, invitations: 0, audit_entries: 0}
                pending_nodes: [n1, n2, n3]
      x-errors: [unknown_event]
  /v1/erasures/{erasure_id}:
    get:
      operationId: erasure
      tags: [Erasures]
      x-right: read
      summary: Read an erasure
      description: |
        Returns the progress of one of the newest 50,000 erasures. A key that is limited to some venues sees only the erasures that
        were limited to these too.
      parameters:
      - {name: erasure_id, in: path, required: true, schema: {type: string}, example: erase_3k7f}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The erasure
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Erasure'}
      x-errors: [unknown_erasure]
components:
  schemas:
    EraseRequest:
      type: object
      additionalProperties: false
      properties:
        holder_id: {type: string, description: Erase everything of this holder.}
        email: {type: string, description: 'Erase the bookings with this address, and everything of a holder whose ID it is.'}
        event_id: {$ref: '#/components/schemas/EventID', description: Erase everybody's data in this event.}
    Erasure:
      type: object
      required: [erasure_id, status, by, requested_at, deadline, erased]
      properties:
        erasure_id: {type: string}
        status: {type: string, enum: [erasing, purging, done], description: 'See [the deadline](/docs/api/erasures#the-deadline).'}
        by: {type: string, enum: [holder_id, email, event_id], description: The field that the request had.}
        event_id: {$ref: '#/components/schemas/EventID', description: Only if the request had it.}
        venues: {type: array, items: {type: string}, description: The only venues in which it erases. Absent for all venues.}
        requested_at: {type: string, format: date-time}
        deadline: {type: string, format: date-time, description: When the data must be gone from all data directories.}
        erased: {$ref: '#/components/schemas/ErasedCounts'}
        pending_nodes: {type: array, items: {type: string}, description: The nodes whose data directories may still have the data.}
    ErasedCounts:
      type: object
      description: The records from which data was removed. After a change of leader, the counts may be too low.
      required: [bookings, holds, waitlist_entries, invitations, audit_entries]
      properties:
        bookings: {type: integer}
        holds: {type: integer, description: 'Including holds that have ended or were booked, which are kept for a day.'}
        waitlist_entries: {type: integer, description: Including queue tickets that had an address.}
        invitations: {type: integer}
        audit_entries: {type: integer}
