tags:
- name: Staff
  description: |
    People on the staff list [ask for their own sign-in links](/docs/api/sessions#ask-for-a-link-by-mail), which needs
    [mail](/docs/api/mail). Their sessions depend on no key. Only nodes serve these operations, not gateways. They are also
    available on [the operations listener](/docs/api/operations).
paths:
  /v1/staff:
    get:
      operationId: staff
      tags: [Staff]
      x-right: govern
      summary: List the staff
      description: Returns everybody on the list, in the order in which they were added.
      responses:
        '200':
          description: The staff list
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/StaffMember'}}}
              example: {items: [{staff_id: stf_5d1c07a9e3b2f8406c7a91de, email: ada@example.org, name: Ada, role: box-office, venues: [metalist], created_at: '2026-12-24T10:00:00Z'}]}
      x-errors: [not_found]
    post:
      operationId: addStaff
      tags: [Staff]
      x-right: govern
      summary: Add a member of staff
      description: |
        If the server sends mail, the person gets a first link, which is valid for 24 hours. A retry with the same `Idempotency-Key`
        sends no second link, and returns the person as they are now. If they were removed, it gets `unknown_staff`.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/StaffRequest'}
            example: {email: ada@example.org, name: Ada, role: box-office, venues: [metalist]}
      responses:
        '201':
          headers:
            Location: {$ref: '#/components/headers/Location'}
          description: The person
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StaffMember'}
              example: {staff_id: stf_5d1c07a9e3b2f8406c7a91de, email: ada@example.org, name: Ada, role: box-office, venues: [metalist], created_at: '2026-12-24T10:00:00Z'}
      x-errors: [staff_exists, too_many_staff, idempotency_mismatch, unknown_staff, not_found]
  /v1/staff/{staff_id}:
    patch:
      operationId: changeStaff
      tags: [Staff]
      x-right: govern
      summary: Change a member of staff
      description: |
        Omitted fields are unchanged. A new address, role or list of venues ends the person's sessions and links, as
        [removing them](#remove-a-member-of-staff) does. A new name applies from their next link. No mail is sent. The operation is
        idempotent, so retry it until it succeeds.

        A change that takes a permission or a venue away, or replaces the address, is a demotion. Only a demotion needs `dependents`.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {name: staff_id, in: path, required: true, schema: {type: string}, example: stf_5d1c07a9e3b2f8406c7a91de}
      - {$ref: '#/components/parameters/Dependents'}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/StaffChange'}
            example: {role: shop}
      responses:
        '200':
          description: The person
          content:
            application/json:
              schema: {$ref: '#/components/schemas/StaffMember'}
      x-errors: [has_dependents, unknown_staff, staff_exists, not_found]
    delete:
      operationId: removeStaff
      tags: [Staff]
      x-right: govern
      summary: Remove a member of staff
      description: |
        Also [revokes](/docs/api/sessions#revoke-a-session) the person's sessions and unused links, and those that they have created
        as an admin. The operation needs a quorum in every group. Retry it until it succeeds or returns `unknown_staff`, which means
        that nothing is left to end.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {name: staff_id, in: path, required: true, schema: {type: string}, example: stf_5d1c07a9e3b2f8406c7a91de}
      - {$ref: '#/components/parameters/IdempotencyKey'}
      - {$ref: '#/components/parameters/Dependents'}
      responses:
        '204': {description: The person is removed and signed out}
      x-errors: [has_dependents, unknown_staff, not_found]
components:
  schemas:
    StaffMember:
      type: object
      required: [staff_id, email, name, role, venues, created_at]
      properties:
        staff_id: {type: string, description: The `subject` of their sessions.}
        email: {type: string, description: In lower case.}
        name: {type: string}
        role: {type: string, enum: [door, viewer, box-office, shop, admin]}
        venues: {type: array, items: {type: string}, description: Sorted. Empty for all venues.}
        created_at: {type: string, format: date-time}
    StaffRequest:
      type: object
      additionalProperties: false
      required: [email, name, role]
      properties:
        email: {type: string, maxLength: 254, description: 'One address, without a name.'}
        name: {type: string, minLength: 1, maxLength: 64, description: 'The person, as the audit log and the till will name them.'}
        role: {type: string, description: '`door`, `viewer`, `box-office`, `shop` or `admin`.'}
        venues: {type: array, items: {type: string}, maxItems: 100, description: 'The `venue_id`s that their sessions are scoped to. Empty for all venues, as an admin must have.'}
    StaffChange:
      type: object
      additionalProperties: false
      properties:
        email: {type: string, maxLength: 254, description: 'One address, without a name.'}
        name: {type: string, minLength: 1, maxLength: 64, description: 'The person, as the audit log and the till will name them.'}
        role: {type: string, description: '`door`, `viewer`, `box-office`, `shop` or `admin`.'}
        venues: {type: array, items: {type: string}, maxItems: 100, description: 'The `venue_id`s that their sessions are scoped to. Empty for all venues, as an admin must have.'}
