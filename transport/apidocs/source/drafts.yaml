tags:
- name: Drafts
  description: |
    A draft is unfinished work on a [chart](/docs/api/charts), which the chart designer saves automatically. A chart id has at most
    one, whether or not a chart is stored under it. No event uses a draft, and buyers never see it.

    A draft belongs to [the venue that owns its chart id](/docs/operations/organizers#charts), and counts against the venue's
    [quotas](/docs/operations/organizers#quotas) `charts` and `chart_bytes`. Reads always return the latest save, on any node.
paths:
  /v1/charts/{chart_id}/draft:
    put:
      operationId: saveDraft
      tags: [Drafts]
      x-right: make
      summary: Save a draft
      description: |
        Creates or replaces the draft of a chart id. If the draft is not at `if_revision`, nothing changes and the response is 409
        [`draft_changed`](/docs/api/errors#draft_changed), so two editors cannot overwrite each other.

        A retry succeeds as long as its save is the latest one. With an `Idempotency-Key`, a retry of the first save does not
        bring back a draft that was deleted in the last 24 hours. Only a draft's first save is recorded in the audit log.
      parameters:
      - {name: chart_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: studio}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/DraftSave'}
            example: {name: Studio, seats: 0, edited: true, design: {sections: []}}
      responses:
        '200':
          description: The saved draft, with its new revision.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Draft'}
              example: {chart_id: studio, revision: 5d0c1e7a9b3f4c62, name: Studio, seats: 0, edited: true, saved_at: '2026-12-24T09:21:29.004Z'}
      x-errors: [draft_changed, quota_exceeded]
    get:
      operationId: draft
      tags: [Drafts]
      x-right: make
      summary: Read a draft
      description: Returns the draft with its design and its pictures.
      parameters:
      - {name: chart_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: studio}
      responses:
        '200':
          description: The draft.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DraftWithDesign'}
              example:
                chart_id: studio
                revision: 5d0c1e7a9b3f4c62
                name: Studio
                seats: 0
                edited: true
                saved_at: '2026-12-24T09:21:29.004Z'
                design: {sections: []}
                pictures: {}
      x-errors: [unknown_draft]
    delete:
      operationId: deleteDraft
      tags: [Drafts]
      x-right: make
      summary: Delete a draft
      description: Deletes the draft and its pictures. The stored versions of the chart stay.
      parameters:
      - {name: chart_id, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9._-]{1,64}$'}, example: studio}
      - {name: if_revision, in: query, description: 'Deletes only this revision. With it, a draft that is already gone is no error.', schema: {type: string}}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      responses:
        '204': {description: The draft is deleted}
      x-errors: [unknown_draft, draft_changed]
  /v1/drafts:
    get:
      operationId: drafts
      tags: [Drafts]
      x-right: make
      summary: List drafts
      description: Returns the drafts of the caller's venues, sorted by chart id, without their designs.
      parameters:
      - {name: q, in: query, description: 'A case-insensitive substring of the name or chart id. Accents in the name do not matter.', schema: {type: string}}
      - {name: limit, in: query, description: The page size., schema: {type: integer, format: int64, minimum: 1, maximum: 1000, default: 100}}
      - {name: after, in: query, description: 'The `next` cursor from the previous page.', schema: {type: string}}
      responses:
        '200':
          description: A page of drafts.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DraftPage'}
              example:
                items: []
components:
  schemas:
    DraftSave:
      type: object
      additionalProperties: false
      required: [name, seats, edited, design]
      properties:
        if_revision: {type: string, description: 'The `revision` that this save replaces. Without it, there must be no draft.'}
        base_sha256: {type: string, pattern: '^[0-9a-f]{64}$', description: 'The version of the chart that the design began from. Absent for a new chart.'}
        name: {type: string, description: 'What lists show. At most 1,000 bytes, and can be empty.'}
        seats: {type: integer, format: int64, minimum: 0, maximum: 10000000, description: 'What lists show.'}
        edited: {type: boolean, description: 'False while the design equals the version `base_sha256`.'}
        design: {type: object, additionalProperties: true, description: 'The editor''s own data, at most 16 MiB. Usher does not interpret it.'}
        pictures:
          type: object
          description: 'Pictures to trace, by names of 1 to 128 bytes. Each is a base64 `data:` URL of a PNG, JPEG or WebP file of up to 32 million pixels. At most 100, with 12 MiB and 256 million pixels in all. They replace all earlier pictures. Without this field, those stay.'
          additionalProperties: {type: string}
    Draft:
      type: object
      required: [chart_id, revision, name, seats, edited, saved_at]
      properties:
        chart_id: {type: string}
        revision: {type: string, description: 'Identifies this save. It is opaque, and never used again.'}
        base_sha256: {type: string, description: 'This field and the next three are as they were saved.'}
        name: {type: string}
        seats: {type: integer, format: int64}
        edited: {type: boolean}
        saved_at: {type: string, format: date-time}
        saved_by: {type: string, description: 'The name of the key or the person that saved it. Absent for a caller without a key.'}
    DraftWithDesign:
      x-extends: Draft
      type: object
      required: [design, pictures]
      properties:
        design: {type: object, additionalProperties: true}
        pictures: {type: object, additionalProperties: {type: string}, description: '`data:` URLs by name.'}
    DraftPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Draft'}}
        next: {type: string, description: 'Pass this as `after` to get the next page. Absent on the last page.'}
