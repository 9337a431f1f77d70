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
      description: Returns the venues of the caller's key, sorted by id. A key for all venues gets those that have an event or a profile.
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
                items: [{venue_id: metalist, events: 2, name: Metalist Stadium}]
  /v1/venues/{venue_id}:
    get:
      operationId: venueProfile
      tags: [Venues]
      x-right: see
      summary: Read a venue's profile
      description: |
        Returns what buyers see of a venue on its page, on tickets and in mail. Without a profile, the response has only `venue_id`,
        whether or not the venue has events. Shared caches may keep it for a second.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {$ref: '#/components/parameters/Consistency'}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
          description: The profile
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueProfile'}
              example: {venue_id: metalist, name: Metalist Stadium, contact_email: tickets@metalist.example}
        '304':
          description: The profile has not changed
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
    put:
      operationId: setVenueProfile
      tags: [Venues]
      x-right: make
      summary: Set a venue's profile
      description: |
        Replaces the profile, except for its logo. Omitted and empty fields are removed. The profile is public at once, even if the
        venue has no published event. Up to 5,000 venues can have one.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/VenueProfileRequest'}
            example: {name: Metalist Stadium, contact_email: tickets@metalist.example}
      responses:
        '200':
          description: The profile
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueProfile'}
  /v1/venues/{venue_id}/logo:
    get:
      operationId: venueLogo
      tags: [Venues]
      x-right: see
      summary: Read a venue's logo
      description: Returns the file as it was uploaded. Pages of any origin can show it as an image.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {name: sha256, in: query, description: 'The profile''s `logo_sha256`. The response can then be cached forever. A replaced logo is not found.', schema: {type: string}}
      - {$ref: '#/components/parameters/IfNoneMatch'}
      responses:
        '200':
          description: The logo
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Cross-Origin-Resource-Policy: {description: 'Always `cross-origin`.', schema: {type: string}}
          content:
            image/png: {schema: {type: string, format: binary}}
            image/jpeg: {schema: {type: string, format: binary}}
        '304':
          description: The logo has not changed
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Cross-Origin-Resource-Policy: {description: 'Always `cross-origin`.', schema: {type: string}}
      x-errors: [not_found]
    put:
      operationId: setVenueLogo
      tags: [Venues]
      x-right: make
      summary: Set a venue's logo
      description: |
        The body is a PNG or JPEG file of at most 60 KiB, with no more pixels than 2048 × 2048. Its content determines the format,
        whatever the `Content-Type`. Other formats are rejected, because not all mail programs show them. Errors name the field `logo`.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          image/png: {schema: {type: string, format: binary}}
          image/jpeg: {schema: {type: string, format: binary}}
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        '200':
          description: The profile, with the new `logo_sha256`
          content:
            application/json:
              schema: {$ref: '#/components/schemas/VenueProfile'}
    delete:
      operationId: deleteVenueLogo
      tags: [Venues]
      x-right: make
      summary: Remove a venue's logo
      description: Succeeds for a venue without a logo too.
      parameters:
      - {name: venue_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: metalist}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The venue has no logo}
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
      - {$ref: '#/components/parameters/IdempotencyKey'}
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
              name: {type: string, description: From its profile.}
              events: {type: integer, format: int64, description: 'How many events it has, including ended and cancelled ones.'}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
    VenueProfile:
      type: object
      required: [venue_id]
      properties:
        venue_id: {type: string}
        name: {type: string}
        address: {type: string, description: 'The postal address, with `\n` between its lines.'}
        contact_email: {type: string, description: Where buyers' replies go.}
        terms_url: {type: string}
        privacy_url: {type: string}
        language: {type: string, description: 'Of mail to buyers whose language is unknown, as a BCP 47 tag.'}
        logo_sha256: {type: string, description: Absent if the venue has no logo.}
    VenueProfileRequest:
      type: object
      additionalProperties: false
      properties:
        name: {type: string, maxLength: 120}
        address: {type: string, maxLength: 500, description: 'The postal address, in up to 8 lines with any line ends.'}
        contact_email: {type: string, maxLength: 254, description: 'Where buyers'' replies go: one address, without a name.'}
        terms_url: {type: string, maxLength: 1000, description: 'The terms of sale, as an `https` or `http` URL.'}
        privacy_url: {type: string, maxLength: 1000, description: 'The privacy notice, likewise.'}
        language: {type: string, maxLength: 35, description: 'Of mail to buyers whose language is unknown, as a BCP 47 tag.'}
        venue_id: {type: string, description: Must be the one in the path.}
        logo_sha256: {type: string, description: 'Ignored, so that a profile can be sent back as it was read.'}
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
