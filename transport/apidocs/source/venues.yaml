tags:
- name: Venues
  description: |
    A venue is the unit of ownership: keys are scoped to venues, and events and charts belong to one. A venue needs no creation.
    [Several organizers](/docs/operations/organizers) explains how they share a server.
paths:
  /v1/venues:
    get:
      operationId: venues
      tags: [Venues]
      x-right: read
      summary: List venues
      description: Returns the venues of the caller's key, sorted by id. A key for all venues gets those that have an event.
      parameters:
      - {name: limit, in: query, description: The page size., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: A page of venues.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenuePage'}
              example:
                items: [{venue_id: metalist, events: 2}]
  /v1/venues/{venue_id}/usage:
    get:
      operationId: venueUsage
      tags: [Venues]
      x-right: read
      summary: Read a venue's usage
      description: |
        Returns what the venue uses of each of its [quotas](/docs/operations/organizers#quotas). A scoped key can read its own venues.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {$ref: '#/components/parameters/Consistency'}
      responses:
        '200':
          description: The venue's usage
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueUsage'}
              example:
                venue_id: metalist
                quotas:
                  events: {used: 2, counted: 2, limit: 5000, default: true}
                  seats: {used: 80000, counted: 80000, limit: 10000000, default: true}
                  settings_bytes: {used: 702, counted: 702, limit: 33554432, default: true}
                  charts: {used: 1, counted: 1, limit: 2000, default: true}
                  chart_bytes: {used: 2924439, counted: 2924439, limit: 134217728, default: true}
                  deletions: {used: 0, counted: 0, limit: 10000, default: true}
  /v1/venues/{venue_id}/quota:
    patch:
      operationId: setVenueQuota
      tags: [Venues]
      x-right: govern
      summary: Set a venue's quotas
      description: |
        Sets limits of the venue. Omitted limits are unchanged, and `null` restores the default. A limit that is set applies to every
        caller, including admins. What the venue already has is kept, even above the new limit.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/QuotaChange'}
            example: {seats: 25000000}
      responses:
        '200':
          description: The venue's usage, with the new limits
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueUsage'}
components:
  schemas:
    VenuePage:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [venue_id, events]
            properties:
              venue_id: {type: string}
              events: {type: integer, format: int64, description: 'How many events it has, including ended and cancelled ones.'}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
    QuotaChange:
      type: object
      additionalProperties: false
      properties:
        events: {oneOf: [{type: integer, format: int64, minimum: 0}, {type: 'null'}], description: Events that are not archived.}
        seats: {oneOf: [{type: integer, format: int64, minimum: 0}, {type: 'null'}], description: Seats of these events.}
        settings_bytes: {oneOf: [{type: integer, format: int64, minimum: 0}, {type: 'null'}], description: Bytes of these events' settings.}
        charts: {oneOf: [{type: integer, format: int64, minimum: 0}, {type: 'null'}], description: Versions of charts.}
        chart_bytes: {oneOf: [{type: integer, format: int64, minimum: 0}, {type: 'null'}], description: Bytes of these versions as JSON.}
        deletions: {oneOf: [{type: integer, format: int64, minimum: 0}, {type: 'null'}], description: Deletions of events and charts in 24 hours.}
    VenueUsage:
      type: object
      required: [venue_id, quotas]
      properties:
        venue_id: {type: string}
        quotas: {type: object, additionalProperties: {$ref: '#/components/schemas/QuotaUse'}, description: 'By the [names of the quotas](/docs/operations/organizers#quotas).'}
    QuotaUse:
      type: object
      required: [used, counted, limit, default]
      properties:
        used: {type: integer, format: int64, description: What the venue uses.}
        counted: {type: integer, format: int64, description: 'What counts against `limit` for the caller. The venues of a key share a default, so this includes what its other venues use of it.'}
        limit: {type: integer, format: int64}
        default: {type: boolean, description: No limit is set for the venue. A default applies only to keys that are scoped to venues.}
