// Made by `.ci/run generate`. Do not edit.

import type { Api, Operations } from "@usherhq/usher";

export { UsherError } from "@usherhq/usher";

/** The state that all calls share: the servers, the key, and the retry policy. */
declare class Connection {
    /** @param {BackendOptions} options */
    constructor({ base, key, attempts, timeout, fetch, combine, ...unknown }: BackendOptions);
    /**
     * Requests a response that is not JSON, or whose headers you need: `download('/v1/bookings', { event_id, format: 'csv' })`. The
     * timeout applies only until the response begins.
     *
     * @param {string} path
     * @param {CallOptions & Record<string, unknown>} [options]  including the query parameters
     * @returns {Promise<Response>} with a status of 2xx, or 304 after `If-None-Match`
     */
    download(path: string, options?: CallOptions & Record<string, unknown>): Promise<Response>;
}
export type BackendOptions = {
    /** the server's URL, such as `https://tickets.example.com`, or those of a cluster's nodes, in an array or separated by commas */
    base: string | readonly string[];
    /** an API key's `secret`; not needed for a server without keys */
    key?: string | undefined;
    /** the maximum number of attempts per call, including the first; default 5, and one more for each further server */
    attempts?: number | undefined;
    /** milliseconds per attempt, in addition to a call's `wait_seconds`; default 20,000 */
    timeout?: number | undefined;
    /** sends all requests, such as through a proxy. By default, only downloads use the global `fetch`, and other calls `node:http` */
    fetch?: typeof fetch | undefined;
    /** whether concurrent calls are sent in batches; default true, but false with `fetch`, which may add credentials to each call */
    combine?: boolean | undefined;
};
export type CallOptions = {
    /** aborts the call, which then rejects with the signal's reason. A write may have taken effect */
    signal?: AbortSignal | undefined;
    /** overrides the client's setting */
    attempts?: number | undefined;
    /** overrides the client's setting */
    timeout?: number | undefined;
    /** such as `Admission-Token`, `Usher-Holder` or `Usher-Reason` */
    headers?: Record<string, string> | undefined;
};
/** `idempotencyKey` makes a retry safe; by default, each call gets a new key */
export type WriteOptions = CallOptions & {
    idempotencyKey?: string;
};

/**
 * Signs a token that a buyer's browser uses to call Usher. It does not contact the server.
 *
 * @param {{key_id: string, signing_key?: string}} key  a key with the `shop` role
 * @param {Buyer} buyer
 * @returns {string}
 */
export function buyerToken({ key_id, signing_key }: {
    key_id: string;
    signing_key?: string;
}, { holder_id, events, venues, tier, channels, origin, audience, seconds, ...unknown }: Buyer): string;
export type Buyer = {
    /** your shop's id for the buyer */
    holder_id: string;
    /** the events that the token is valid for. This or `venues` is required; if both are set, both must match */
    events?: string[] | undefined;
    /** the venues that the token is valid for */
    venues?: string[] | undefined;
    /** the tier of the waiting room that the buyer may join */
    tier?: string | undefined;
    /** the channels whose seats the buyer may claim */
    channels?: string[] | undefined;
    /** the only web origin allowed to send the token, such as `https://shop.example` */
    origin?: string | undefined;
    /** the server's `--token-audience`, if it has one */
    audience?: string | undefined;
    /** the token's lifetime: 3,600 by default, 86,400 at most */
    seconds?: number | undefined;
};

/**
 * Verifies a webhook and returns its change, in the same format as the feed. Throws an `UsherError` with the code `bad_webhook` unless
 * Usher signed the message within 5 minutes of now. The same change can be delivered more than once, with the same `id`.
 *
 * @param {string} secret  `whsec_…`, as in the server's `--hook-secret-file`. If it has several lines, any of them may match
 * @param {Headers|Record<string, string|string[]|undefined>} headers  the request's headers
 * @param {string|Uint8Array|ArrayBuffer} body  the raw, unparsed body
 * @returns {import('@usherhq/usher').Api['FeedItem'|'NewsItem'|'OfferItem']}
 */
export function verifyWebhook(secret: string, headers: Headers | Record<string, string | string[] | undefined>, body: string | Uint8Array | ArrayBuffer): import("@usherhq/usher").Api["FeedItem" | "NewsItem" | "OfferItem"];

type Query<Call extends keyof Operations> = NonNullable<Operations[Call]["parameters"]["query"]>;

/**
 * The calls of the API. Each takes the ids of its path, its body, and `o`: the parameters of its query, and options.
 * A call that fails rejects with an `UsherError`. Before that it was tried again, if that could help and was safe.
 */
export class Backend extends Connection {
    /** List charts: `GET /v1/charts` */
    charts(o?: CallOptions & Query<"charts">): Promise<ChartPage>;
    /** Store a chart: `PUT /v1/charts/{chart_id}` */
    putChart(chart_id: string, body: Chart | Record<string, unknown> | Record<string, unknown> | string | Uint8Array, o?: WriteOptions & Query<"putChart">): Promise<ChartReport>;
    /** Read a chart: `GET /v1/charts/{chart_id}` */
    chart(chart_id: string, o?: CallOptions & Query<"chart">): Promise<Chart | CompactChart>;
    /** Delete a chart: `DELETE /v1/charts/{chart_id}` */
    deleteChart(chart_id: string, o?: WriteOptions & Query<"deleteChart">): Promise<void>;
    /** List a chart's versions: `GET /v1/charts/{chart_id}/versions` */
    chartVersions(chart_id: string, o?: CallOptions & Query<"chartVersions">): Promise<ChartVersionPage>;
    /** Move an event to another chart: `POST /v1/events/{event_id}/chart` */
    moveToChart(event_id: string, body: ChartMove, o?: WriteOptions): Promise<Event>;
    /** Save a draft: `PUT /v1/charts/{chart_id}/draft` */
    saveDraft(chart_id: string, body: DraftSave, o?: WriteOptions): Promise<Draft>;
    /** Read a draft: `GET /v1/charts/{chart_id}/draft` */
    draft(chart_id: string, o?: CallOptions): Promise<DraftWithDesign>;
    /** Delete a draft: `DELETE /v1/charts/{chart_id}/draft` */
    deleteDraft(chart_id: string, o?: WriteOptions & Query<"deleteDraft">): Promise<void>;
    /** List drafts: `GET /v1/drafts` */
    drafts(o?: CallOptions & Query<"drafts">): Promise<DraftPage>;
    /** Create an event: `POST /v1/events` */
    createEvent(body: EventSpec, o?: WriteOptions): Promise<Event>;
    /** List events: `GET /v1/events` */
    events(o?: CallOptions & Query<"events">): Promise<EventPage>;
    /** Read an event: `GET /v1/events/{event_id}` */
    event(event_id: string, o?: CallOptions & Query<"event">): Promise<Event>;
    /** Change an event: `PATCH /v1/events/{event_id}` */
    changeEvent(event_id: string, body: EventChange, o?: WriteOptions): Promise<Event>;
    /** Delete an event: `DELETE /v1/events/{event_id}` */
    deleteEvent(event_id: string, o?: WriteOptions): Promise<void>;
    /** Cancel an event: `POST /v1/events/{event_id}/cancel` */
    cancelEvent(event_id: string, body: { reason: string; refund?: boolean; dry_run?: boolean; }, o?: WriteOptions): Promise<Event>;
    /** Read the seats: `GET /v1/events/{event_id}/seats` */
    seatList(event_id: string, o?: CallOptions & Omit<Query<"seatList">, "format">): Promise<SeatList>;
    /** Block seats: `POST /v1/events/{event_id}/seats` */
    block(event_id: string, body: BlockRequest, o?: WriteOptions): Promise<BlockResult>;
    /** Look up a buyer's channel: `POST /v1/events/{event_id}/channel` */
    channelAccess(event_id: string, body: ChannelRequest, o?: CallOptions): Promise<ChannelAccess>;
    /** List blocked seats: `GET /v1/events/{event_id}/blocks` */
    blocks(event_id: string, o?: CallOptions): Promise<BlockList>;
    /** List the vouchers: `GET /v1/events/{event_id}/vouchers` */
    vouchers(event_id: string, o?: CallOptions & Omit<Query<"vouchers">, "format">): Promise<{ items: { code: string; amount?: Money; percent?: number; uses?: number; used: number; valid_until?: string; tickets?: number; tickets_per_use?: number; scope?: VoucherScope; tickets_used?: number; }[]; next?: string; }>;
    /** Add vouchers: `POST /v1/events/{event_id}/vouchers` */
    addVouchers(event_id: string, body: NewVouchers | string | Uint8Array, o?: WriteOptions & Query<"addVouchers">): Promise<{ added: number; changed: number; made: CodedVoucher[]; warnings: Warning[]; columns?: FileColumn[]; guessed?: Guessed; read?: number; without_discount?: number; preview?: CodedVoucher[]; }>;
    /** Withdraw a voucher: `DELETE /v1/events/{event_id}/vouchers/{code}` */
    withdrawVoucher(event_id: string, code: string, o?: WriteOptions): Promise<void>;
    /** Withdraw many vouchers: `POST /v1/events/{event_id}/vouchers/withdraw` */
    withdrawVouchers(event_id: string, body: { items: CodedVoucher[]; } | string | Uint8Array, o?: WriteOptions & Query<"withdrawVouchers">): Promise<{ withdrawn: number; unknown: number; warnings?: Warning[]; }>;
    /** Read the heat: `GET /v1/events/{event_id}/heat` */
    heat(event_id: string, o?: CallOptions & Query<"heat">): Promise<HeatReport>;
    /** Read the calendar: `GET /v1/events/{event_id}/series` */
    calendar(event_id: string, o?: CallOptions & Query<"calendar">): Promise<Calendar>;
    /** Change several nights: `PATCH /v1/events/{event_id}/series` */
    changeSeries(event_id: string, body: EventChange, o?: WriteOptions & Query<"changeSeries">): Promise<SeriesResult>;
    /** Read what is free throughout a span: `GET /v1/events/{event_id}/series/availability` */
    availability(event_id: string, o: CallOptions & Query<"availability">): Promise<Availability>;
    /** Assign rooms: `POST /v1/bookings/{booking_id}/assign` */
    assign(booking_id: string, body: AssignRequest, o?: WriteOptions & Query<"assign">): Promise<Booking>;
    /** List the rooms of a night: `GET /v1/events/{event_id}/units` */
    units(event_id: string, o?: CallOptions & Query<"units">): Promise<NightUnits>;
    /** Block seats on several nights: `POST /v1/events/{event_id}/series/seats` */
    blockInSeries(event_id: string, body: BlockRequest, o?: WriteOptions & Query<"blockInSeries">): Promise<SeriesResult>;
    /** Add vouchers to several nights: `POST /v1/events/{event_id}/series/vouchers` */
    addSeriesVouchers(event_id: string, body: NewVouchers | string | Uint8Array, o?: WriteOptions & Query<"addSeriesVouchers">): Promise<SeriesResult>;
    /** Withdraw vouchers from several nights: `POST /v1/events/{event_id}/series/vouchers/withdraw` */
    withdrawSeriesVouchers(event_id: string, body: { items: CodedVoucher[]; } | string | Uint8Array, o?: WriteOptions & Query<"withdrawSeriesVouchers">): Promise<SeriesResult>;
    /** Copy an event: `POST /v1/events/{event_id}/copy` */
    copyEvent(event_id: string, body: EventCopy, o?: WriteOptions): Promise<Event>;
    /** Adjust a stock: `POST /v1/stocks/{stock_id}/adjustments` */
    adjustStock(stock_id: string, body: Adjustment, o?: WriteOptions): Promise<StockLevels>;
    /** List adjustments: `GET /v1/stocks/{stock_id}/adjustments` */
    stockAdjustments(stock_id: string, o?: CallOptions & Query<"stockAdjustments">): Promise<AdjustmentPage>;
    /** Read the levels: `GET /v1/stocks/{stock_id}` */
    stock(stock_id: string, o?: CallOptions & Query<"stock">): Promise<StockLevels>;
    /** List stocks: `GET /v1/stocks` */
    stocks(o?: CallOptions & Query<"stocks">): Promise<EventPage>;
    /** Adjust an event's areas: `POST /v1/events/{event_id}/adjustments` */
    adjustEvent(event_id: string, body: Adjustment, o?: WriteOptions): Promise<StockLevels>;
    /** Hold seats: `POST /v1/reservations` */
    reserve(body: HoldRequest, o?: WriteOptions): Promise<Hold>;
    /** List a holder's holds: `GET /v1/reservations` */
    holds(o?: CallOptions & Query<"holds">): Promise<HoldPage>;
    /** Price a selection: `POST /v1/quotes` */
    quote(body: QuoteRequest, o?: CallOptions): Promise<Quote>;
    /** Read a hold: `GET /v1/reservations/{hold_id}` */
    reservation(hold_id: string, o?: CallOptions & Query<"reservation">): Promise<Hold>;
    /** Change a hold: `PATCH /v1/reservations/{hold_id}` */
    changeHold(hold_id: string, body: HoldChange, o?: WriteOptions): Promise<Hold>;
    /** Release a hold: `DELETE /v1/reservations/{hold_id}` */
    release(hold_id: string, o?: WriteOptions & Query<"release">): Promise<void>;
    /** Cancel a pending payment: `DELETE /v1/reservations/{hold_id}/payment` */
    cancelPayment(hold_id: string, o?: CallOptions): Promise<void>;
    /** Extend a hold: `POST /v1/reservations/{hold_id}/extend` */
    extend(hold_id: string, body: ExtendRequest, o?: WriteOptions): Promise<Hold>;
    /** Accept a hold: `POST /v1/reservations/{hold_id}/accept` */
    acceptHold(hold_id: string, body: AcceptRequest, o?: WriteOptions): Promise<Hold>;
    /** Check a fencing token: `GET /v1/reservations/{hold_id}/fence` */
    fence(hold_id: string, o: CallOptions & Query<"fence">): Promise<Fence>;
    /** Confirm a hold: `POST /v1/reservations/{hold_id}/confirm` */
    confirm(hold_id: string, body: ConfirmRequest, o?: CallOptions): Promise<Booking>;
    /** Pay for a hold: `POST /v1/bookings` */
    book(body: BookRequest, o?: WriteOptions): Promise<Booking | Hold>;
    /** List bookings: `GET /v1/bookings` */
    bookings(o?: CallOptions & Omit<Query<"bookings">, "format">): Promise<BookingPage>;
    /** Import bookings: `POST /v1/bookings/import` */
    importBookings(body: ImportRequest, o?: WriteOptions): Promise<Imported>;
    /** Import a file of bookings: `POST /v1/bookings/import-file` */
    importBookingFile(body: string | Uint8Array, o?: WriteOptions & Query<"importBookingFile">): Promise<ImportedFile>;
    /** Read a booking: `GET /v1/bookings/{booking_id}` */
    booking(booking_id: string, o?: CallOptions & Query<"booking">): Promise<Booking>;
    /** Update order details: `PATCH /v1/bookings/{booking_id}` */
    correctOrder(booking_id: string, body: OrderChange, o?: WriteOptions): Promise<Booking>;
    /** Cancel a booking: `DELETE /v1/bookings/{booking_id}` */
    cancelAll(booking_id: string, o?: WriteOptions & Query<"cancelAll">): Promise<Booking>;
    /** Read a booking's history: `GET /v1/bookings/{booking_id}/history` */
    bookingHistory(booking_id: string, o?: CallOptions & Query<"bookingHistory">): Promise<BookingHistory>;
    /** Reissue tickets: `POST /v1/bookings/{booking_id}/reissue` */
    reissueTickets(booking_id: string, body: ReissueRequest, o?: WriteOptions & Query<"reissueTickets">): Promise<Booking>;
    /** Cancel some seats: `POST /v1/bookings/{booking_id}/cancel` */
    cancel(booking_id: string, body: CancelRequest, o?: WriteOptions & Query<"cancel">): Promise<Booking>;
    /** Preview a cancellation: `POST /v1/bookings/{booking_id}/cancel/preview` */
    previewCancel(booking_id: string, body: CancelRequest, o?: CallOptions & Query<"previewCancel">): Promise<ChangePreview>;
    /** Record a payout: `POST /v1/bookings/{booking_id}/payout` */
    payOut(booking_id: string, body: PayoutRequest, o?: WriteOptions): Promise<Booking>;
    /** Refund kept money: `POST /v1/bookings/{booking_id}/refund` */
    refundKept(booking_id: string, body: KeptRefundRequest, o?: WriteOptions): Promise<Booking>;
    /** Correct cash to card: `POST /v1/bookings/{booking_id}/tender` */
    correctTender(booking_id: string, body: TenderRequest, o?: WriteOptions): Promise<Booking>;
    /** Record a chargeback: `POST /v1/bookings/{booking_id}/disputes` */
    recordDispute(booking_id: string, body: DisputeRequest, o?: WriteOptions): Promise<Booking>;
    /** List chargebacks: `GET /v1/disputes` */
    listDisputes(o?: CallOptions & Query<"listDisputes">): Promise<DisputePage>;
    /** Move a booking to other seats: `POST /v1/bookings/{booking_id}/move` */
    moveBooking(booking_id: string, body: MoveRequest, o?: WriteOptions & Query<"moveBooking">): Promise<Booking>;
    /** Preview a move: `POST /v1/bookings/{booking_id}/move/preview` */
    previewMove(booking_id: string, body: MoveRequest, o?: CallOptions & Query<"previewMove">): Promise<ChangePreview>;
    /** Create or replace a package: `PUT /v1/events/{event_id}/packages/{name}` */
    putPackage(event_id: string, name: string, body: PackageSpec, o?: WriteOptions): Promise<Package>;
    /** Delete a package: `DELETE /v1/events/{event_id}/packages/{name}` */
    deletePackage(event_id: string, name: string, o?: WriteOptions): Promise<void>;
    /** List packages: `GET /v1/events/{event_id}/packages` */
    packages(event_id: string, o?: CallOptions & Query<"packages">): Promise<PackageList>;
    /** Read a package's seats: `GET /v1/events/{event_id}/packages/{name}/seats` */
    packageSeatList(event_id: string, name: string, o?: CallOptions & Omit<Query<"packageSeatList">, "format">): Promise<SeatList>;
    /** Read a package's seats for a channel: `POST /v1/events/{event_id}/packages/{name}/seats` */
    packageChannelSeats(event_id: string, name: string, body: PackageChannelRequest, o?: CallOptions): Promise<PackageSeats>;
    /** Start renewals: `POST /v1/events/{event_id}/packages/{name}/renewals` */
    startRenewals(event_id: string, name: string, body: RenewalRequest, o?: WriteOptions): Promise<RenewalReport>;
    /** Read the renewal report: `GET /v1/events/{event_id}/packages/{name}/renewals` */
    renewals(event_id: string, name: string, o?: CallOptions & Omit<Query<"renewals">, "format">): Promise<RenewalReport>;
    /** Read the counter's payment methods: `GET /v1/counter` */
    counter(o?: CallOptions): Promise<Counter>;
    /** Hold seats at the counter: `POST /v1/counter/reservations` */
    reserveAtCounter(body: HoldRequest, o?: WriteOptions & Query<"reserveAtCounter">): Promise<Hold>;
    /** Change a hold at the counter: `PATCH /v1/counter/reservations/{hold_id}` */
    changeHoldAtCounter(hold_id: string, body: HoldChange, o?: WriteOptions & Query<"changeHoldAtCounter">): Promise<Hold>;
    /** Price a selection at the counter: `POST /v1/counter/quotes` */
    quoteAtCounter(body: QuoteRequest, o?: CallOptions & Query<"quoteAtCounter">): Promise<Quote>;
    /** Read a till's report: `GET /v1/till/report` */
    tillReport(o?: CallOptions & Omit<Query<"tillReport">, "format">): Promise<TillReport>;
    /** Close a till: `POST /v1/till/closings` */
    closeTill(body: TillClosingRequest, o?: WriteOptions): Promise<TillClosing>;
    /** List a till's closings: `GET /v1/till/closings` */
    tillClosings(o?: CallOptions & Omit<Query<"tillClosings">, "format">): Promise<TillClosingList>;
    /** Get the tickets of a booking: `GET /v1/bookings/{booking_id}/tickets` */
    tickets(booking_id: string, o?: CallOptions & Query<"tickets">): Promise<{ items: SignedTicket[]; passes?: Pass[]; }>;
    /** Get a ticket's QR code: `GET /v1/tickets/{ticket}/code` */
    ticketCode(ticket: string, o?: CallOptions & Query<"ticketCode">): Promise<Response>;
    /** Get the ticket signing keys: `GET /v1/events/{event_id}/ticket-keys` */
    ticketKeys(event_id: string, o?: CallOptions): Promise<{ keys: TicketKey[]; }>;
    /** List the tickets of an event: `GET /v1/events/{event_id}/tickets` */
    guests(event_id: string, o?: CallOptions & Omit<Query<"guests">, "format">): Promise<{ items: Guest[]; next?: string; }>;
    /** Keep a scanner's list current: `GET /v1/events/{event_id}/door-list` */
    doorList(event_id: string, o?: CallOptions & Query<"doorList">): Promise<DoorList>;
    /** Count check-ins: `GET /v1/events/{event_id}/checkins` */
    checkins(event_id: string, o?: CallOptions & Query<"checkins">): Promise<CheckinCounts>;
    /** Check a ticket in: `POST /v1/checkins` */
    checkIn(body: CheckinRequest, o?: WriteOptions): Promise<Checkin>;
    /** Read a check-in: `GET /v1/checkins/{checkin_id}` */
    checkin(checkin_id: string, o?: CallOptions & Query<"checkin">): Promise<Checkin>;
    /** Undo a check-in: `DELETE /v1/checkins/{checkin_id}` */
    undoCheckin(checkin_id: string, o?: CallOptions & Query<"undoCheckin">): Promise<Checkin>;
    /** Read an event's sales: `GET /v1/events/{event_id}/report` */
    eventReport(event_id: string, o?: CallOptions & Omit<Query<"eventReport">, "format">): Promise<Report>;
    /** Read a venue's sales: `GET /v1/venues/{venue_id}/report` */
    venueReport(venue_id: string, o?: CallOptions & Omit<Query<"venueReport">, "format">): Promise<Report>;
    /** Read an event's attendance: `GET /v1/events/{event_id}/attendance` */
    attendance(event_id: string, o?: CallOptions & Omit<Query<"attendance">, "format">): Promise<Attendance>;
    /** Join the waiting list: `POST /v1/events/{event_id}/waitlist` */
    joinWaitlist(event_id: string, body: WaitRequest, o?: WriteOptions): Promise<WaitlistEntry>;
    /** List waiting list entries: `GET /v1/events/{event_id}/waitlist` */
    waitlist(event_id: string, o?: CallOptions & Query<"waitlist">): Promise<WaitlistPage>;
    /** Find a holder's entry: `GET /v1/waitlist` */
    waitlistEntries(o: CallOptions & Query<"waitlistEntries">): Promise<WaitlistPage>;
    /** Read an entry: `GET /v1/waitlist/{entry_id}` */
    waitlistEntry(entry_id: string, o?: CallOptions & Query<"waitlistEntry">): Promise<WaitlistEntry>;
    /** Leave the waiting list: `DELETE /v1/waitlist/{entry_id}` */
    leaveWaitlist(entry_id: string, o?: WriteOptions & Query<"leaveWaitlist">): Promise<void>;
    /** Set ticket types and a voucher: `PUT /v1/waitlist/{entry_id}/tickets` */
    changeWaitlistEntry(entry_id: string, body: OfferTickets, o?: WriteOptions): Promise<WaitlistEntry>;
    /** Offer tickets for resale: `POST /v1/bookings/{booking_id}/resale` */
    giveBack(booking_id: string, body: CancelRequest, o?: WriteOptions & Query<"giveBack">): Promise<Resale>;
    /** Read the resale status: `GET /v1/bookings/{booking_id}/resale` */
    resale(booking_id: string, o?: CallOptions & Query<"resale">): Promise<Resale>;
    /** Withdraw tickets from resale: `DELETE /v1/bookings/{booking_id}/resale` */
    takeBack(booking_id: string, o?: WriteOptions & Query<"takeBack">): Promise<Resale>;
    /** Join the queue: `POST /v1/events/{event_id}/queue` */
    joinQueue(event_id: string, body: JoinRequest, o?: WriteOptions): Promise<Place>;
    /** Take over a guest's places: `POST /v1/events/{event_id}/queue/takeover` */
    takeOverPlaces(event_id: string, body: { refresh_token: string; holder_id?: string; }, o?: WriteOptions): Promise<{ items: Place[]; }>;
    /** Read a place: `GET /v1/queue/{ticket}` */
    queue(ticket: string, o?: CallOptions & Query<"queue">): Promise<Place>;
    /** Leave the queue: `DELETE /v1/queue/{ticket}` */
    leaveQueue(ticket: string, o?: WriteOptions): Promise<void>;
    /** Set a request: `PUT /v1/queue/{ticket}/request` */
    setRequest(ticket: string, body: QueueRequest, o?: WriteOptions): Promise<Place>;
    /** Withdraw a request: `DELETE /v1/queue/{ticket}/request` */
    withdrawRequest(ticket: string, o?: WriteOptions): Promise<Place>;
    /** Verify an admission: `POST /v1/admissions` */
    verifyAdmission(body: VerifyRequest, o?: WriteOptions): Promise<VerifiedAdmission>;
    /** Read the statistics: `GET /v1/events/{event_id}/room` */
    room(event_id: string, o?: CallOptions & Query<"room">): Promise<Room>;
    /** Change the settings: `PATCH /v1/events/{event_id}/room` */
    setRoom(event_id: string, body: RoomChange, o?: WriteOptions & Query<"setRoom">): Promise<Room>;
    /** Report the shop's health: `POST /v1/events/{event_id}/room/health` */
    reportHealth(event_id: string, body: HealthReport, o?: WriteOptions): Promise<void>;
    /** Read the requested tickets: `GET /v1/events/{event_id}/room/demand` */
    roomDemand(event_id: string, o?: CallOptions & Query<"roomDemand">): Promise<RoomDemand>;
    /** Read the live figures of a sale: `GET /v1/events/{event_id}/onsale` */
    onSale(event_id: string, o?: CallOptions & Query<"onSale">): Promise<OnSale>;
    /** Read the revenue, demand and history of a sale: `GET /v1/events/{event_id}/onsale/summary` */
    saleSummary(event_id: string, o?: CallOptions & Query<"saleSummary">): Promise<SaleSummary>;
    /** Add invitations: `POST /v1/events/{event_id}/room/invitations` */
    invite(event_id: string, body: NewInvitation[] | NewCodes | string | Uint8Array, o?: WriteOptions & Query<"invite">): Promise<Invited>;
    /** List the invitations: `GET /v1/events/{event_id}/room/invitations` */
    invitations(event_id: string, o?: CallOptions & Omit<Query<"invitations">, "format">): Promise<InvitationPage>;
    /** Withdraw an invitation: `DELETE /v1/events/{event_id}/room/invitations/{code}` */
    withdrawInvitation(event_id: string, code: string, o?: WriteOptions): Promise<void>;
    /** Read the progress of the line: `GET /v1/events/{event_id}/room/progress` */
    progress(event_id: string, o?: CallOptions & Query<"progress">): Promise<Progress>;
    /** Read the draw: `GET /v1/events/{event_id}/room/draw` */
    draw(event_id: string, o?: CallOptions & Query<"draw">): Promise<Draw>;
    /** Read a chunk of the draw: `GET /v1/events/{event_id}/room/draw/{draw_id}/{chunk}` */
    drawChunk(event_id: string, draw_id: string, chunk: string, o?: CallOptions): Promise<Response>;
    /** List the entrants of the draw: `GET /v1/events/{event_id}/room/entrants` */
    entrants(event_id: string, o?: CallOptions & Query<"entrants">): Promise<Response>;
    /** Follow the feed: `GET /v1/feed` */
    feed(o?: CallOptions & Query<"feed">): Promise<FeedPage>;
    /** Get a guest's token: `POST /v1/guests` */
    guestToken(body: GuestRequest, o?: CallOptions): Promise<GuestToken>;
    /** Send a confirmation code: `POST /v1/guests/codes` */
    sendGuestCode(body: GuestCodeRequest, o?: CallOptions): Promise<GuestChallenge>;
    /** Open a mailed link: `POST /v1/guests/links` */
    openLink(body: MailedLink, o?: CallOptions): Promise<LinkToken>;
    /** Rotate the guests' secret: `POST /v1/guests/secret/rotate` */
    rotateGuestSecret(body: GuestSecretRotation, o?: WriteOptions): Promise<GuestSecret>;
    /** Check that buyers can buy: `GET /v1/events/{event_id}/sale-check` */
    checkSale(event_id: string, o?: CallOptions & Query<"checkSale">): Promise<SaleCheck>;
    /** List the networks of guests: `GET /v1/events/{event_id}/networks` */
    listNetworks(event_id: string, o?: CallOptions): Promise<NetworkList>;
    /** Remove a network: `DELETE /v1/events/{event_id}/networks/{network_id}` */
    removeNetwork(event_id: string, network_id: string, o?: WriteOptions): Promise<RemovedNetwork>;
    /** Check whether mail is on: `GET /v1/mail` */
    mailStatus(o?: CallOptions): Promise<{ enabled: boolean; }>;
    /** List a booking's mail: `GET /v1/bookings/{booking_id}/mail` */
    bookingMail(booking_id: string, o?: CallOptions & Query<"bookingMail">): Promise<MailLog>;
    /** Send the tickets again: `POST /v1/bookings/{booking_id}/mail` */
    resendMail(booking_id: string, o?: WriteOptions): Promise<MailLog>;
    /** List undelivered mail: `GET /v1/mail/failed` */
    failedMail(o?: CallOptions & Query<"failedMail">): Promise<FailedMailPage>;
    /** Retry undelivered mail: `POST /v1/mail/retry` */
    retryMail(o?: CallOptions): Promise<{ messages: number; }>;
    /** Find my tickets: `POST /v1/venues/{venue_id}/order-links` */
    sendOrderLinks(venue_id: string, body: OrderLinksRequest, o?: CallOptions): Promise<Record<string, unknown>>;
    /** List the webhooks: `GET /v1/venues/{venue_id}/webhooks` */
    venueWebhooks(venue_id: string, o?: CallOptions & Query<"venueWebhooks">): Promise<{ items: VenueWebhook[]; }>;
    /** Create a webhook: `POST /v1/venues/{venue_id}/webhooks` */
    createVenueWebhook(venue_id: string, body: { url: string; news?: boolean; imported?: boolean; other_venues?: string[]; }, o?: WriteOptions): Promise<VenueWebhook>;
    /** Get a webhook: `GET /v1/venues/{venue_id}/webhooks/{webhook_id}` */
    venueWebhook(venue_id: string, webhook_id: string, o?: CallOptions & Query<"venueWebhook">): Promise<VenueWebhook>;
    /** Change a webhook: `PATCH /v1/venues/{venue_id}/webhooks/{webhook_id}` */
    changeVenueWebhook(venue_id: string, webhook_id: string, body: { url?: string; news?: boolean; imported?: boolean; other_venues?: string[]; }, o?: WriteOptions): Promise<VenueWebhook>;
    /** Delete a webhook: `DELETE /v1/venues/{venue_id}/webhooks/{webhook_id}` */
    deleteVenueWebhook(venue_id: string, webhook_id: string, o?: WriteOptions): Promise<void>;
    /** Rotate a webhook's secret: `POST /v1/venues/{venue_id}/webhooks/{webhook_id}/rotate-secret` */
    rotateVenueWebhookSecret(venue_id: string, webhook_id: string, body: { overlap_seconds?: number; }, o?: WriteOptions): Promise<VenueWebhook>;
    /** List a webhook's dead letters: `GET /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters` */
    deadLetters(venue_id: string, webhook_id: string, o?: CallOptions & Query<"deadLetters">): Promise<DeadLetterPage>;
    /** Retry dead letters: `POST /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/retry` */
    retryDeadLetters(venue_id: string, webhook_id: string, body: DeadLetterChoice, o?: WriteOptions): Promise<{ messages: number; }>;
    /** Drop dead letters: `POST /v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/drop` */
    dropDeadLetters(venue_id: string, webhook_id: string, body: DeadLetterChoice, o?: WriteOptions): Promise<{ messages: number; }>;
    /** List the allowed origins: `GET /v1/venues/{venue_id}/origins` */
    venueOrigins(venue_id: string, o?: CallOptions & Query<"venueOrigins">): Promise<VenueOrigins>;
    /** Set the allowed origins: `PUT /v1/venues/{venue_id}/origins` */
    setVenueOrigins(venue_id: string, body: { origins: string[]; }, o?: WriteOptions): Promise<VenueOrigins>;
    /** Send a batch: `POST /v1/batch` */
    batch(body: Batch, o?: CallOptions): Promise<BatchAnswer>;
    /** List the keys: `GET /v1/keys` */
    keys(o?: CallOptions): Promise<{ items: Key[]; }>;
    /** Create a key: `POST /v1/keys` */
    createKey(body: KeyRequest, o?: CallOptions): Promise<NewKey>;
    /** Revoke a key: `DELETE /v1/keys/{key_id}` */
    revokeKey(key_id: string, o?: CallOptions & Query<"revokeKey">): Promise<void>;
    /** Read the audit log: `GET /v1/audit` */
    audit(o?: CallOptions & Query<"audit">): Promise<AuditPage>;
    /** Identify the caller: `GET /v1/caller` */
    caller(o?: CallOptions): Promise<Caller>;
    /** List the ways to sign in: `GET /v1/sign-in` */
    signInOptions(o?: CallOptions): Promise<SignInOptions>;
    /** Sign in: `POST /v1/sign-in` */
    signIn(body: SignInRequest, o?: CallOptions): Promise<Session>;
    /** Sign out: `DELETE /v1/sign-in` */
    signOut(o?: CallOptions): Promise<void>;
    /** Ask for a link by mail: `POST /v1/sign-in/mail` */
    mailSignInLink(body: SignInMailRequest, o?: CallOptions): Promise<Record<string, unknown>>;
    /** Go to the identity provider: `POST /v1/sign-in/oidc` */
    beginSignIn(o?: CallOptions): Promise<{ url: string; }>;
    /** List the sessions: `GET /v1/sessions` */
    sessions(o?: CallOptions): Promise<{ items: Session[]; }>;
    /** Create a one-time link: `POST /v1/sessions` */
    createSignInLink(body: SignInLinkRequest, o?: CallOptions): Promise<SignInLink>;
    /** Revoke a session: `DELETE /v1/sessions/{session_id}` */
    revokeSession(session_id: string, o?: CallOptions & Query<"revokeSession">): Promise<void>;
    /** List the staff: `GET /v1/staff` */
    staff(o?: CallOptions): Promise<{ items: StaffMember[]; }>;
    /** Add a member of staff: `POST /v1/staff` */
    addStaff(body: StaffRequest, o?: WriteOptions): Promise<StaffMember>;
    /** Change a member of staff: `PATCH /v1/staff/{staff_id}` */
    changeStaff(staff_id: string, body: StaffChange, o?: WriteOptions & Query<"changeStaff">): Promise<StaffMember>;
    /** Remove a member of staff: `DELETE /v1/staff/{staff_id}` */
    removeStaff(staff_id: string, o?: WriteOptions & Query<"removeStaff">): Promise<void>;
    /** List venues: `GET /v1/venues` */
    venues(o?: CallOptions & Query<"venues">): Promise<VenuePage>;
    /** Read a venue's profile: `GET /v1/venues/{venue_id}` */
    venueProfile(venue_id: string, o?: CallOptions & Query<"venueProfile">): Promise<VenueProfile>;
    /** Set a venue's profile: `PUT /v1/venues/{venue_id}` */
    setVenueProfile(venue_id: string, body: VenueProfileRequest, o?: WriteOptions): Promise<VenueProfile>;
    /** Read a venue's logo: `GET /v1/venues/{venue_id}/logo` */
    venueLogo(venue_id: string, o?: CallOptions & Query<"venueLogo">): Promise<Response>;
    /** Set a venue's logo: `PUT /v1/venues/{venue_id}/logo` */
    setVenueLogo(venue_id: string, body: string | Uint8Array, o?: WriteOptions): Promise<VenueProfile>;
    /** Remove a venue's logo: `DELETE /v1/venues/{venue_id}/logo` */
    deleteVenueLogo(venue_id: string, o?: WriteOptions): Promise<void>;
    /** Read a venue's usage: `GET /v1/venues/{venue_id}/usage` */
    venueUsage(venue_id: string, o?: CallOptions & Query<"venueUsage">): Promise<VenueUsage>;
    /** Set a venue's quotas: `PATCH /v1/venues/{venue_id}/quota` */
    setVenueQuota(venue_id: string, body: QuotaChange, o?: WriteOptions): Promise<VenueUsage>;
    /** Erase personal data: `POST /v1/erasures` */
    erase(body: EraseRequest, o?: WriteOptions): Promise<Erasure>;
    /** Read an erasure: `GET /v1/erasures/{erasure_id}` */
    erasure(erasure_id: string, o?: CallOptions & Query<"erasure">): Promise<Erasure>;
    /** Run the go-live checks: `GET /v1/admin/doctor` */
    adminDoctor(o?: CallOptions): Promise<Checkup>;
    /** Read the cluster status: `GET /v1/admin/cluster` */
    adminCluster(o?: CallOptions): Promise<ClusterView>;
    /** Read the status of the continuous backup: `GET /v1/admin/backup/status` */
    adminBackupStatus(o?: CallOptions): Promise<BackupStatus>;
    /** Create a backup: `GET /v1/admin/backup` */
    adminBackup(o?: CallOptions): Promise<Response>;
    /** List open payments: `GET /v1/admin/payments/open` */
    adminOpenPayments(o?: CallOptions & Query<"adminOpenPayments">): Promise<OpenPaymentPage>;
    /** Resolve a payment manually: `POST /v1/admin/payments/end` */
    adminEndPayment(body: EndPaymentRequest, o?: CallOptions): Promise<Payment>;
    /** List dead-lettered messages: `GET /v1/admin/hooks/failed` */
    adminFailedMessages(o?: CallOptions & Query<"adminFailedMessages">): Promise<FailedMessagePage>;
    /** Resend dead-lettered messages: `POST /v1/admin/hooks/retry` */
    adminRetryMessages(body: FailedMessageChoice, o?: WriteOptions): Promise<MessageCount>;
    /** Drop dead-lettered messages: `POST /v1/admin/hooks/drop` */
    adminDropMessages(body: FailedMessageChoice, o?: WriteOptions): Promise<MessageCount>;
}

export type AcceptRequest = Api["AcceptRequest"];
export type Adjustment = Api["Adjustment"];
export type AdjustmentPage = Api["AdjustmentPage"];
export type AdjustmentRecord = Api["AdjustmentRecord"];
export type AdmissionItem = Api["AdmissionItem"];
export type Answer = Api["Answer"];
export type Area = Api["Area"];
export type AreaMove = Api["AreaMove"];
export type AreaRequest = Api["AreaRequest"];
export type AssignRequest = Api["AssignRequest"];
export type AssignedUnit = Api["AssignedUnit"];
export type Attendance = Api["Attendance"];
export type AttendanceItem = Api["AttendanceItem"];
export type AttendanceTotal = Api["AttendanceTotal"];
export type AuditPage = Api["AuditPage"];
export type Availability = Api["Availability"];
export type BackupGap = Api["BackupGap"];
export type BackupStatus = Api["BackupStatus"];
export type Batch = Api["Batch"];
export type BatchAnswer = Api["BatchAnswer"];
export type BestRequest = Api["BestRequest"];
export type BlockList = Api["BlockList"];
export type BlockRequest = Api["BlockRequest"];
export type BlockResult = Api["BlockResult"];
export type BookRequest = Api["BookRequest"];
export type Booking = Api["Booking"];
export type BookingHistory = Api["BookingHistory"];
export type BookingPage = Api["BookingPage"];
export type Calendar = Api["Calendar"];
export type CalendarEntry = Api["CalendarEntry"];
export type Call = Api["Call"];
export type Caller = Api["Caller"];
export type CancelRequest = Api["CancelRequest"];
export type CancellationPreview = Api["CancellationPreview"];
export type CancelledMoney = Api["CancelledMoney"];
export type CategoryCount = Api["CategoryCount"];
export type Certificate = Api["Certificate"];
export type ChangePreview = Api["ChangePreview"];
export type Channel = Api["Channel"];
export type ChannelAccess = Api["ChannelAccess"];
export type ChannelLine = Api["ChannelLine"];
export type ChannelPrices = Api["ChannelPrices"];
export type ChannelRequest = Api["ChannelRequest"];
export type Chart = Api["Chart"];
export type ChartArea = Api["ChartArea"];
export type ChartCategory = Api["ChartCategory"];
export type ChartContents = Api["ChartContents"];
export type ChartDrawing = Api["ChartDrawing"];
export type ChartMove = Api["ChartMove"];
export type ChartMovePreview = Api["ChartMovePreview"];
export type ChartPage = Api["ChartPage"];
export type ChartReadAs = Api["ChartReadAs"];
export type ChartReport = Api["ChartReport"];
export type ChartSeat = Api["ChartSeat"];
export type ChartSection = Api["ChartSection"];
export type ChartVersion = Api["ChartVersion"];
export type ChartVersionPage = Api["ChartVersionPage"];
export type Check = Api["Check"];
export type Checkin = Api["Checkin"];
export type CheckinCounts = Api["CheckinCounts"];
export type CheckinRequest = Api["CheckinRequest"];
export type CheckoutSettings = Api["CheckoutSettings"];
export type Checkup = Api["Checkup"];
export type ClusterView = Api["ClusterView"];
export type CodedVoucher = Api["CodedVoucher"];
export type CompactChart = Api["CompactChart"];
export type CompactRow = Api["CompactRow"];
export type ConfirmRequest = Api["ConfirmRequest"];
export type Counter = Api["Counter"];
export type Counts = Api["Counts"];
export type DeadLetter = Api["DeadLetter"];
export type DeadLetterChoice = Api["DeadLetterChoice"];
export type DeadLetterPage = Api["DeadLetterPage"];
export type DeletedEvent = Api["DeletedEvent"];
export type DeletionItem = Api["DeletionItem"];
export type Dependent = Api["Dependent"];
export type Difference = Api["Difference"];
export type Dispute = Api["Dispute"];
export type DisputePage = Api["DisputePage"];
export type DisputeRequest = Api["DisputeRequest"];
export type DoorBooking = Api["DoorBooking"];
export type DoorList = Api["DoorList"];
export type DoorPass = Api["DoorPass"];
export type DoorTicket = Api["DoorTicket"];
export type Draft = Api["Draft"];
export type DraftPage = Api["DraftPage"];
export type DraftSave = Api["DraftSave"];
export type DraftWithDesign = Api["DraftWithDesign"];
export type Draw = Api["Draw"];
export type EndPaymentRequest = Api["EndPaymentRequest"];
export type EraseRequest = Api["EraseRequest"];
export type ErasedCounts = Api["ErasedCounts"];
export type Erasure = Api["Erasure"];
export type Event = Api["Event"];
export type EventChange = Api["EventChange"];
export type EventCopy = Api["EventCopy"];
export type EventID = Api["EventID"];
export type EventMovePreview = Api["EventMovePreview"];
export type EventPage = Api["EventPage"];
export type EventSpec = Api["EventSpec"];
export type ExtendRequest = Api["ExtendRequest"];
export type FailedMail = Api["FailedMail"];
export type FailedMailPage = Api["FailedMailPage"];
export type FailedMessage = Api["FailedMessage"];
export type FailedMessageChoice = Api["FailedMessageChoice"];
export type FailedMessagePage = Api["FailedMessagePage"];
export type FailedRefund = Api["FailedRefund"];
export type Fee = Api["Fee"];
export type FeedItem = Api["FeedItem"];
export type FeedPage = Api["FeedPage"];
export type Fence = Api["Fence"];
export type FencingTokens = Api["FencingTokens"];
export type FileColumn = Api["FileColumn"];
export type Finding = Api["Finding"];
export type GroupPanic = Api["GroupPanic"];
export type GroupView = Api["GroupView"];
export type Guessed = Api["Guessed"];
export type Guest = Api["Guest"];
export type GuestChallenge = Api["GuestChallenge"];
export type GuestCodeRequest = Api["GuestCodeRequest"];
export type GuestRequest = Api["GuestRequest"];
export type GuestSecret = Api["GuestSecret"];
export type GuestSecretRotation = Api["GuestSecretRotation"];
export type GuestToken = Api["GuestToken"];
export type HealthReport = Api["HealthReport"];
export type HeatReport = Api["HeatReport"];
export type HistoryItem = Api["HistoryItem"];
export type HistoryPlace = Api["HistoryPlace"];
export type Hold = Api["Hold"];
export type HoldChange = Api["HoldChange"];
export type HoldItem = Api["HoldItem"];
export type HoldPage = Api["HoldPage"];
export type HoldPayment = Api["HoldPayment"];
export type HoldRequest = Api["HoldRequest"];
export type ImportItem = Api["ImportItem"];
export type ImportNight = Api["ImportNight"];
export type ImportRequest = Api["ImportRequest"];
export type ImportTicket = Api["ImportTicket"];
export type Imported = Api["Imported"];
export type ImportedFile = Api["ImportedFile"];
export type ImportedFileItem = Api["ImportedFileItem"];
export type ImportedItem = Api["ImportedItem"];
export type Invitation = Api["Invitation"];
export type InvitationPage = Api["InvitationPage"];
export type Invited = Api["Invited"];
export type ItemRequest = Api["ItemRequest"];
export type JoinRequest = Api["JoinRequest"];
export type KeptRefundRequest = Api["KeptRefundRequest"];
export type Key = Api["Key"];
export type KeyRequest = Api["KeyRequest"];
export type Ledger = Api["Ledger"];
export type LedgerBalance = Api["LedgerBalance"];
export type LedgerEntry = Api["LedgerEntry"];
export type LedgerRefunds = Api["LedgerRefunds"];
export type Level = Api["Level"];
export type Limits = Api["Limits"];
export type LinkToken = Api["LinkToken"];
export type ListedChart = Api["ListedChart"];
export type MailLog = Api["MailLog"];
export type MailLogEntry = Api["MailLogEntry"];
export type MailedLink = Api["MailedLink"];
export type MessageCount = Api["MessageCount"];
export type Metadata = Api["Metadata"];
export type MissedPlace = Api["MissedPlace"];
export type Money = Api["Money"];
export type MoveRequest = Api["MoveRequest"];
export type Network = Api["Network"];
export type NetworkList = Api["NetworkList"];
export type NewCodes = Api["NewCodes"];
export type NewInvitation = Api["NewInvitation"];
export type NewKey = Api["NewKey"];
export type NewVouchers = Api["NewVouchers"];
export type NewsItem = Api["NewsItem"];
export type NextStep = Api["NextStep"];
export type NightResult = Api["NightResult"];
export type NightUnits = Api["NightUnits"];
export type NodeView = Api["NodeView"];
export type OfferItem = Api["OfferItem"];
export type OfferTickets = Api["OfferTickets"];
export type OnSale = Api["OnSale"];
export type OnSaleCategory = Api["OnSaleCategory"];
export type OnSaleCheckouts = Api["OnSaleCheckouts"];
export type OnSalePlaces = Api["OnSalePlaces"];
export type OpenPayment = Api["OpenPayment"];
export type OpenPaymentPage = Api["OpenPaymentPage"];
export type OrderChange = Api["OrderChange"];
export type OrderLinksRequest = Api["OrderLinksRequest"];
export type Package = Api["Package"];
export type PackageArea = Api["PackageArea"];
export type PackageChannelRequest = Api["PackageChannelRequest"];
export type PackageList = Api["PackageList"];
export type PackageNight = Api["PackageNight"];
export type PackageOffer = Api["PackageOffer"];
export type PackageSeats = Api["PackageSeats"];
export type PackageSpec = Api["PackageSpec"];
export type Pass = Api["Pass"];
export type Payment = Api["Payment"];
export type PaymentRefund = Api["PaymentRefund"];
export type PaymentRequest = Api["PaymentRequest"];
export type PayoutRequest = Api["PayoutRequest"];
export type Place = Api["Place"];
export type Point = Api["Point"];
export type Presale = Api["Presale"];
export type Price = Api["Price"];
export type Prices = Api["Prices"];
export type Problem = Api["Problem"];
export type Progress = Api["Progress"];
export type ProgressCategory = Api["ProgressCategory"];
export type ProgressLane = Api["ProgressLane"];
export type ProgressNight = Api["ProgressNight"];
export type ProgressPace = Api["ProgressPace"];
export type ProgressStock = Api["ProgressStock"];
export type QueueAdmission = Api["QueueAdmission"];
export type QueueRequest = Api["QueueRequest"];
export type QuotaChange = Api["QuotaChange"];
export type QuotaUse = Api["QuotaUse"];
export type Quote = Api["Quote"];
export type QuoteRequest = Api["QuoteRequest"];
export type ReissueRequest = Api["ReissueRequest"];
export type RemovedNetwork = Api["RemovedNetwork"];
export type RenewalCounts = Api["RenewalCounts"];
export type RenewalItem = Api["RenewalItem"];
export type RenewalOffer = Api["RenewalOffer"];
export type RenewalReport = Api["RenewalReport"];
export type RenewalRequest = Api["RenewalRequest"];
export type RenewalStatus = Api["RenewalStatus"];
export type Report = Api["Report"];
export type ReportInCurrency = Api["ReportInCurrency"];
export type ReportItem = Api["ReportItem"];
export type ReportTotal = Api["ReportTotal"];
export type RequestCount = Api["RequestCount"];
export type Resale = Api["Resale"];
export type ResaleItem = Api["ResaleItem"];
export type ReservedType = Api["ReservedType"];
export type Room = Api["Room"];
export type RoomChange = Api["RoomChange"];
export type RoomDemand = Api["RoomDemand"];
export type Routing = Api["Routing"];
export type SaleCheck = Api["SaleCheck"];
export type SaleDemand = Api["SaleDemand"];
export type SalePoint = Api["SalePoint"];
export type SaleSummary = Api["SaleSummary"];
export type Seat = Api["Seat"];
export type SeatList = Api["SeatList"];
export type SeatNames = Api["SeatNames"];
export type SeatPrice = Api["SeatPrice"];
export type SeatRequest = Api["SeatRequest"];
export type SeatVersion = Api["SeatVersion"];
export type SeriesResult = Api["SeriesResult"];
export type Session = Api["Session"];
export type SignInLink = Api["SignInLink"];
export type SignInLinkRequest = Api["SignInLinkRequest"];
export type SignInMailRequest = Api["SignInMailRequest"];
export type SignInOptions = Api["SignInOptions"];
export type SignInRequest = Api["SignInRequest"];
export type SignedTicket = Api["SignedTicket"];
export type SpanOffer = Api["SpanOffer"];
export type StaffChange = Api["StaffChange"];
export type StaffMember = Api["StaffMember"];
export type StaffRequest = Api["StaffRequest"];
export type StayNight = Api["StayNight"];
export type StockID = Api["StockID"];
export type StockItem = Api["StockItem"];
export type StockLevels = Api["StockLevels"];
export type Substitution = Api["Substitution"];
export type TaxBreakdown = Api["TaxBreakdown"];
export type TaxItem = Api["TaxItem"];
export type TaxRate = Api["TaxRate"];
export type TenderRequest = Api["TenderRequest"];
export type Ticket = Api["Ticket"];
export type TicketCounts = Api["TicketCounts"];
export type TicketKey = Api["TicketKey"];
export type TicketRange = Api["TicketRange"];
export type TicketRule = Api["TicketRule"];
export type TicketTypeInfo = Api["TicketTypeInfo"];
export type TicketTypeState = Api["TicketTypeState"];
export type TillBalance = Api["TillBalance"];
export type TillClosing = Api["TillClosing"];
export type TillClosingList = Api["TillClosingList"];
export type TillClosingRequest = Api["TillClosingRequest"];
export type TillCount = Api["TillCount"];
export type TillEntry = Api["TillEntry"];
export type TillItem = Api["TillItem"];
export type TillReport = Api["TillReport"];
export type Unassigned = Api["Unassigned"];
export type Unit = Api["Unit"];
export type VenueOrigins = Api["VenueOrigins"];
export type VenuePage = Api["VenuePage"];
export type VenueProfile = Api["VenueProfile"];
export type VenueProfileRequest = Api["VenueProfileRequest"];
export type VenueUsage = Api["VenueUsage"];
export type VenueWebhook = Api["VenueWebhook"];
export type VerifiedAdmission = Api["VerifiedAdmission"];
export type VerifyRequest = Api["VerifyRequest"];
export type Voucher = Api["Voucher"];
export type VoucherScope = Api["VoucherScope"];
export type WaitRequest = Api["WaitRequest"];
export type WaitStatus = Api["WaitStatus"];
export type WaitingRoom = Api["WaitingRoom"];
export type WaitlistEntry = Api["WaitlistEntry"];
export type WaitlistPage = Api["WaitlistPage"];
export type Warning = Api["Warning"];

export {};
