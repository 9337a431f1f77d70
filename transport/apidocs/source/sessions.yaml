tags:
- name: Sessions
  description: |
    A session authenticates a person's browser, as in [the console](/docs/console/signing-in). It has a name, a role and venues like
    a [key](/docs/api/keys), and ends after 12 hours by default. Only nodes serve these operations, not gateways. Listing, revoking and
    creating links are also available on [the operations listener](/docs/api/operations), where the node's user and root need no key.

    ## Use a session

    [Signing in](#sign-in) sets an `HttpOnly`, `SameSite=Strict` cookie, which is `Secure` over HTTPS. The cookie counts only for a
    request that also names the session, and that comes from the origin that signed in:

    ```http
    GET /v1/caller
    Cookie: usher_ses_k5w2d7qj3xna=uss_k5w2d7qj3xna_…
    Usher-Session: ses_k5w2d7qj3xna
    ```

    A [websocket](/docs/api/live) offers `usher.session.ses_k5w2d7qj3xna` as a further subprotocol instead of the header. Once the
    session has ended, such requests get 401, and the websocket is closed with the code 4501. Pages of other origins can neither
    sign in nor use a session, even if they may call the API.
paths:
  /v1/sign-in:
    get:
      operationId: signInOptions
      tags: [Sessions]
      x-right: see
      summary: List the ways to sign in
      description: Returns what a sign-in screen needs. Like the other operations under `/v1/sign-in`, it works on a server that is closed until it has a key.
      responses:
        '200':
          description: How this server authenticates people
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SignInOptions'}
              example: {sessions: true, keyless: public, provider: login.example.com}
    post:
      operationId: signIn
      tags: [Sessions]
      x-right: see
      summary: Sign in
      description: |
        Starts a session with a link's token, with a key, or with the code from an identity provider, and sets its cookie. If the
        request names a session, that one ends. A link works only once, so do not retry it. The sign-in is recorded in the audit log.
      parameters:
      - {$ref: '#/components/parameters/Session'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SignInRequest'}
            example: {link: usl_k5w2d7qj3xna_4HT…}
      responses:
        '201':
          description: The session
          headers:
            Location: {$ref: '#/components/headers/Location'}
            Set-Cookie: {$ref: '#/components/headers/SessionCookie'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
              example: {session_id: ses_k5w2d7qj3xna, name: Ada, role: box-office, venues: [metalist], method: link, status: active, created_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T22:01:30Z'}
      x-errors: [unauthenticated, forbidden, origin_not_allowed, too_many_sessions, identity_provider_failed, not_found]
    delete:
      operationId: signOut
      tags: [Sessions]
      x-right: see
      summary: Sign out
      description: '[Revokes](#revoke-a-session) the session that the request names, and removes its cookie. It succeeds without a session too.'
      parameters:
      - {$ref: '#/components/parameters/Session'}
      responses:
        '204':
          description: The browser has no session
          headers:
            Set-Cookie: {$ref: '#/components/headers/SessionCookie'}
      x-errors: [origin_not_allowed, not_found]
  /v1/sign-in/mail:
    post:
      operationId: mailSignInLink
      tags: [Sessions]
      x-right: see
      summary: Ask for a link by mail
      description: |
        Sends a one-time link to an address on the [staff list](/docs/api/staff). The link is valid for 15 minutes. The address is
        looked up in the background, so the response does not tell whether it is on the list. Requests are
        [limited](/docs/operations/security#rate-limits) by recipient and by IP address, and count as
        [mail that visitors cause](/docs/api/mail#mail-that-visitors-cause).
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SignInMailRequest'}
            example: {email: ada@example.org}
      responses:
        '202':
          description: The request is accepted
          content:
            application/json:
              schema: {type: object, properties: {}}
              example: {}
      x-errors: [mail_off, origin_not_allowed, not_found]
  /v1/sign-in/oidc:
    post:
      operationId: beginSignIn
      tags: [Sessions]
      x-right: see
      summary: Go to the identity provider
      description: |
        Returns the provider's page, and sets a cookie that ties this attempt to the browser for 15 minutes. The provider sends the
        browser back to `/console/sign-in` with a `code` and a `state`, with which it [signs in](#sign-in) on any node.
      responses:
        '200':
          description: Where to send the browser
          headers:
            Set-Cookie: {$ref: '#/components/headers/SessionCookie'}
          content:
            application/json:
              schema:
                type: object
                required: [url]
                properties: {url: {type: string}}
              example: {url: 'https://login.example.com/authorize?client_id=usher&…'}
      x-errors: [origin_not_allowed, identity_provider_failed, not_found]
  /v1/sessions:
    get:
      operationId: sessions
      tags: [Sessions]
      x-right: govern
      summary: List the sessions
      description: Returns the sessions and unused links that have not ended, newest first.
      responses:
        '200':
          description: The sessions, without their secrets
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: '#/components/schemas/Session'}}}
              example: {items: [{session_id: ses_k5w2d7qj3xna, name: ada@example.com, role: box-office, venues: [metalist], method: oidc, subject: '248289761001', status: active, created_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T22:00:00Z'}]}
      x-errors: [not_found]
    post:
      operationId: createSignInLink
      tags: [Sessions]
      x-right: govern
      summary: Create a one-time link
      description: |
        Creates a session that starts when somebody opens its link. The link and the session end with the caller's key, or with the
        key or the [member of staff](/docs/api/staff) behind the caller's own session.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {$ref: '#/components/parameters/CreationKey'}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SignInLinkRequest'}
            example: {name: North gate, role: door, venues: [metalist]}
      responses:
        '201':
          description: The link, which cannot be retrieved again
          headers:
            Location: {$ref: '#/components/headers/Location'}
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SignInLink'}
              example: {session_id: ses_k5w2d7qj3xna, name: North gate, role: door, venues: [metalist], method: link, status: unused, created_at: '2026-12-24T10:00:00Z', expires_at: '2026-12-24T10:10:00Z', token: usl_k5w2d7qj3xna_4HT…, url: 'https://tickets.example.com/console/sign-in#usl_k5w2d7qj3xna_4HT…', qr_svg: '<svg …></svg>'}
      x-errors: [already_created, too_many_sessions, not_found]
  /v1/sessions/{session_id}:
    delete:
      operationId: revokeSession
      tags: [Sessions]
      x-right: govern
      summary: Revoke a session
      description: |
        Ends a session or an unused link. After the response, no call in the session changes anything, whichever node it reaches. The
        operation needs a quorum in every group. It is idempotent, so retry it until it succeeds.
      parameters:
      - {$ref: '#/components/parameters/OperatorThere'}
      - {name: session_id, in: path, required: true, schema: {type: string}, example: ses_k5w2d7qj3xna}
      - {$ref: '#/components/parameters/Dependents'}
      responses:
        '204': {description: The session has ended}
      x-errors: [has_dependents, unknown_session, not_found]
components:
  parameters:
    Session:
      name: Usher-Session
      in: header
      description: The id of the browser's session.
      schema: {type: string}
  headers:
    SessionCookie:
      description: Sets or removes a cookie that scripts cannot read.
      schema: {type: string}
  schemas:
    SignInOptions:
      type: object
      required: [sessions, keyless]
      properties:
        sessions: {type: boolean, description: 'False if an application that embeds Usher authenticates the callers itself.'}
        keyless: {type: string, enum: [everything, public, nothing], description: 'What this caller may do without a key or a session. `everything`: the caller is local and the server has no keys, or the server has `--trust-callers`. `nothing`: it is closed until it has a key.'}
        trusts_callers: {type: boolean, description: 'True if the server has `--trust-callers`, so that its first key locks nobody out. Otherwise absent.'}
        provider: {type: string, description: The identity provider's name. Absent if there is none.}
        mail: {type: boolean, description: 'True if staff can [ask for a link by mail](#ask-for-a-link-by-mail). Otherwise absent.'}
    SignInMailRequest:
      type: object
      additionalProperties: false
      required: [email]
      properties:
        email: {type: string, maxLength: 254, description: In any letter case.}
        language: {type: string, maxLength: 35, description: 'Of the message, as a BCP 47 tag. Defaults to English.'}
    SignInRequest:
      type: object
      additionalProperties: false
      description: 'Has `link`, or `key`, or `code` and `state`.'
      properties:
        link: {type: string, description: The token in the fragment of a one-time link.}
        key: {type: string, description: 'A key''s secret. The session gets the key''s name, role and venues.'}
        code: {type: string, description: From the identity provider.}
        state: {type: string, description: From the identity provider.}
    SignInLinkRequest:
      type: object
      additionalProperties: false
      required: [name, role]
      properties:
        name: {type: string, minLength: 1, maxLength: 64, description: 'The person or device, as the audit log will name it.'}
        role: {type: string, description: '`door`, `viewer`, `box-office`, `shop` or `admin`.'}
        venues: {type: array, items: {type: string}, maxItems: 100, description: 'The `venue_id`s that the session is scoped to. Defaults to all venues.'}
        valid_seconds: {type: integer, minimum: 1, maximum: 86400, default: 600, description: How long the link can be opened.}
        session_seconds: {type: integer, minimum: 1, maximum: 2592000, description: 'How long the session lasts from then on. Defaults to the server''s `--session-length`.'}
        origin: {type: string, description: 'What precedes `/console` in the link, such as `https://tickets.example.com` or `https://shop.example/tickets`. Defaults to the server''s `--console-url`, or else to the address of this request''s node, unless that has `--no-console`.'}
    Session:
      type: object
      required: [session_id, name, role, venues, method, status, created_at, expires_at]
      properties:
        session_id: {type: string}
        name: {type: string}
        role: {type: string, enum: [door, viewer, box-office, shop, admin]}
        venues: {type: array, items: {type: string}, description: Empty for all venues.}
        method: {type: string, enum: [link, key, oidc]}
        key_id: {type: string, description: The key from which the session was made. Revoking it ends the session.}
        subject: {type: string, description: 'The person''s id at the identity provider. For a link, the `staff_id` of the person who got or made it.'}
        status: {type: string, enum: [unused, active], description: '`unused` until the link is opened.'}
        created_at: {type: string, format: date-time}
        expires_at: {type: string, format: date-time, description: 'When the session ends, or the link while it is unused.'}
    SignInLink:
      x-extends: Session
      type: object
      required: [token, url, qr_svg]
      properties:
        token: {type: string, description: 'The `link` for [signing in](#sign-in).'}
        url: {type: string, description: Opens the console and signs in.}
        qr_svg: {type: string, description: 'The URL as a QR code, in SVG.'}
