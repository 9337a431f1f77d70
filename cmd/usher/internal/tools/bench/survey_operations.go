package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/ledger"
	live "github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/till"
)

type operation struct {
	name string
	traits
	prepare func(*shop) call // runs outside the measured time
}

type traits uint8

const (
	growing traits = 1 << iota // the result, or what is stored, grows with the shop
	alone                      // a round has one call, because a second would find it cached, or conflict with it
	file                       // the route can take or return a file, which a websocket cannot carry
	notInGo                    // the library has no such call
	gzipped
	refused // the expected outcome is that the seats are unavailable

	export = growing | file | notInGo
)

func (t traits) is(trait traits) bool { return t&trait != 0 }

func (t traits) isOffered(way string) bool {
	return !(way == "websocket" && t.is(file) || way == "go" && t.is(notInGo))
}

// operations has the reads first, since writes leave cancelled bookings behind, which make the small shop larger. A new route of the
// API needs a row here, or an excuse in survey_test.go.
var operations = slices.Concat(eventReads, bookingReads, queueReads, changedReads, stockCalls, holdWrites, bookingWrites, eventWrites)

var eventReads = []operation{
	{"who am I", notInGo, func(*shop) call { return newCall(nil, "GET /v1/caller") }},
	{"read event", 0, func(s *shop) call { return newCall(with(s.Event, s.sold), "GET /v1/events/%s", s.sold) }},
	{"list 100 events", 0, func(s *shop) call {
		return newCall(with(s.Events, engine.EventFilter{VenueID: "club", Limit: 100}), "GET /v1/events?venue_id=club&limit=100")
	}},
	{"search events", 0, func(s *shop) call {
		return newCall(with(s.Events, engine.EventFilter{Query: "nothing"}), "GET /v1/events?q=nothing")
	}},
	{"list venues", 0, func(s *shop) call { return newCall(with(s.office.Venues, boxoffice.VenueFilter{}), "GET /v1/venues") }},
	{"venue usage", notInGo, func(*shop) call { return newCall(nil, "GET /v1/venues/club/usage") }},
	{"list charts", 0, func(s *shop) call { return newCall(with(s.Charts, engine.ChartFilter{}), "GET /v1/charts") }},
	{"list chart versions", 0, func(s *shop) call {
		return newCall(with(s.ChartVersions, engine.ChartVersionFilter{ChartID: "club"}), "GET /v1/charts/club/versions")
	}},
	{"read chart", growing, func(s *shop) call {
		return newCall(func(ctx context.Context) error {
			_, _, err := s.Chart(ctx, "hall", "")
			return err
		}, "GET /v1/charts/hall")
	}},
	{"map", growing, func(s *shop) call { return s.seatMap(s.sold, "") }},
	{"list blocks", 0, func(s *shop) call { return newCall(with(s.Blocks, s.sold), "GET /v1/events/%s/blocks", s.sold) }},
	{"heat", 0, func(s *shop) call {
		return newCall(func(ctx context.Context) error { return errOf(s.Heat(ctx, s.sold, 10)) }, "GET /v1/events/%s/heat?seats=10", s.sold)
	}},
	{"sale check", 0, func(s *shop) call {
		return newCall(with(s.office.CheckSale, guest.SaleQuery{EventID: s.sold}), "GET /v1/events/%s/sale-check", s.sold)
	}},
	{"list 100 vouchers", 0, func(s *shop) call {
		return newCall(with(s.ListVouchers, engine.VoucherQuery{EventID: s.queue, Limit: 100}), "GET /v1/events/%s/vouchers?limit=100", s.queue)
	}},
	{"quote named", 0, func(s *shop) call { return s.quote("", engine.QuoteRequest{SeatIDs: s.pairs.next()}) }},
	{"quote best", 0, func(s *shop) call { return s.quote("", engine.QuoteRequest{Best: &engine.BestRequest{Quantity: 2}}) }},
	{"quote at the counter", 0, func(s *shop) call {
		return s.quote("/counter", engine.QuoteRequest{SeatIDs: s.pairs.next(), AtCounter: true})
	}},
	{"calendar, 30 nights", 0, func(s *shop) call {
		return newCall(with(s.office.Calendar, boxoffice.CalendarQuery{EventID: s.inn[0], Limit: 30}), "GET /v1/events/%s/series?limit=30", s.inn[0])
	}},
	{"availability of a stay", 0, func(s *shop) call {
		gap := s.gaps.next()
		return newCall(with(s.Spans().Availability, engine.SpanQuery{EventID: gap.first, Through: gap.last}), "GET /v1/events/%s/series/availability?through=%s", gap.first, gap.last)
	}},
	{"rooms of a night", growing, func(s *shop) call { return newCall(with(s.Spans().Units, s.lodge), "GET /v1/events/%s/units", s.lodge) }},
	{"list packages", 0, func(s *shop) call { return newCall(with(s.Packages, s.inn[0]), "GET /v1/events/%s/packages", s.inn[0]) }},
	{"map of a package", growing, func(s *shop) call {
		return newCall(with(s.PackageSeats, engine.PackageSeatsQuery{EventID: s.inn[0], Name: "weekend"}), "GET /v1/events/%s/packages/weekend/seats", s.inn[0])
	}},
}

var bookingReads = []operation{
	{"holds of a holder", 0, func(s *shop) call {
		return newCall(with(s.Holds, engine.HoldQuery{HolderID: "nobody"}), "GET /v1/reservations?holder_id=nobody")
	}},
	{"read booking", 0, func(s *shop) call { return ofBooking(s, s.BookingByID, "") }},
	{"history of a booking", 0, func(s *shop) call { return ofBooking(s, s.office.BookingHistory, "/history") }},
	{"tickets of a booking", 0, func(s *shop) call { return ofBooking(s, s.SignedTickets, "/tickets") }},
	{"resale of a booking", 0, func(s *shop) call { return ofBooking(s, s.Resale, "/resale") }},
	{"list 100 bookings", 0, func(s *shop) call { return s.findBookings(engine.BookingQuery{EventID: s.sold}, "event_id", s.sold) }},
	{"list 100 newest bookings", 0, func(s *shop) call { return s.findBookings(engine.BookingQuery{Newest: true}, "sort", "newest") }},
	{"bookings of a holder", 0, func(s *shop) call {
		holder := s.bookings.next().HolderID
		return s.findBookings(engine.BookingQuery{HolderID: holder}, "holder_id", holder)
	}},
	{"bookings by e-mail", 0, func(s *shop) call {
		email := s.bookings.next().Email
		return s.findBookings(engine.BookingQuery{Email: email}, "email", email)
	}},
	{"search bookings", 0, func(s *shop) call {
		name := s.surname()
		return s.findBookings(engine.BookingQuery{Search: name}, "q", name)
	}},
	{"export CSV", export, func(s *shop) call { return newCall(nil, "GET /v1/bookings?event_id=%s&format=csv", s.sold) }},
	{"export XLSX", export, func(s *shop) call { return newCall(nil, "GET /v1/bookings?event_id=%s&format=xlsx", s.sold) }},
	{"export NDJSON", export, func(s *shop) call { return newCall(nil, "GET /v1/bookings?event_id=%s&format=ndjson", s.sold) }},
	{"preview a cancellation", 0, func(s *shop) call {
		id := s.bookings.next().BookingID
		return newCall(with(s.PreviewCancel, engine.CancelRequest{BookingID: id}), "POST /v1/bookings/%s/cancel/preview {}", id)
	}},
	{"preview a move", 0, func(s *shop) call { return move(s, s.PreviewMove, s.bookings.next(), "/preview") }},
	{"list disputes", 0, func(s *shop) call { return newCall(with(s.office.Disputes, ledger.DisputeQuery{}), "GET /v1/disputes") }},
	{"till report", 0, func(s *shop) call {
		return newCall(with(till.New(s.office.Reports(), s.Access()).Report, till.Span{Seller: "ann"}), "GET /v1/till/report?seller=ann")
	}},
	{"feed, 100 changes", 0, func(s *shop) call {
		return newCall(with(s.Feed, engine.FeedQuery{Limit: 100}), "GET /v1/feed?limit=100")
	}},
	{"audit log, 1 entry", 0, func(s *shop) call {
		return newCall(with(s.Access().Audit, access.AuditQuery{Limit: 1}), "GET /v1/audit?limit=1")
	}},
	{"QR code", file | notInGo, func(s *shop) call { return newCall(nil, "GET /v1/tickets/%s/code", s.ticketOf(s.bookings.next())) }},
	{"ticket keys", 0, func(s *shop) call {
		return newCall(with(s.TicketKeys, s.sold), "GET /v1/events/%s/ticket-keys", s.sold)
	}},
	{"list 100 attendees", file, func(s *shop) call {
		return newCall(with(s.office.Guests, boxoffice.GuestQuery{EventID: s.sold, Limit: 100}), "GET /v1/events/%s/tickets?limit=100", s.sold)
	}},
	{"door list, 1,000", 0, func(s *shop) call {
		return newCall(with(s.office.DoorList, boxoffice.DoorListQuery{EventID: s.sold, Limit: 1000}), "GET /v1/events/%s/door-list?limit=1000", s.sold)
	}},
	{"door list by name", 0, func(s *shop) call {
		name := s.surname()
		return newCall(with(s.office.DoorList, boxoffice.DoorListQuery{EventID: s.sold, Name: name}), "GET /v1/events/%s/door-list?name=%s", s.sold, name)
	}},
	{"count check-ins", 0, func(s *shop) call { return newCall(with(s.Checkins, s.sold), "GET /v1/events/%s/checkins", s.sold) }},
}

var queueReads = []operation{
	{"queue position", 0, func(s *shop) call {
		ticket := s.tickets.next()
		return newCall(with(s.QueuePlace, ticket), "GET /v1/queue/%s", ticket)
	}},
	{"read room", 0, func(s *shop) call { return newCall(with(s.Rooms().Room, s.queue), "GET /v1/events/%s/room", s.queue) }},
	{"room progress", 0, func(s *shop) call {
		return newCall(with(s.Rooms().Progress, s.queue), "GET /v1/events/%s/room/progress", s.queue)
	}},
	{"room demand", 0, func(s *shop) call {
		return newCall(with(s.Rooms().RoomDemand, s.queue), "GET /v1/events/%s/room/demand", s.queue)
	}},
	{"list 100 invitations", file, func(s *shop) call {
		return newCall(with(s.Rooms().Invitations, engine.InvitationQuery{EventID: s.invited, Limit: 100}), "GET /v1/events/%s/room/invitations?limit=100", s.invited)
	}},
	{"list networks", 0, func(s *shop) call {
		return newCall(with(s.Admin().Networks, s.queue), "GET /v1/events/%s/networks", s.queue)
	}},
}

// changedReads are the reads that have a cache, each just after a sale.
var changedReads = []operation{
	{"read event, changed", alone, func(s *shop) call { return newCall(with(s.Event, s.changed()), "GET /v1/events/%s", s.sold) }},
	{"map, changed", alone | growing, func(s *shop) call { return s.seatMap(s.changed(), "") }},
	{"map, changed, gzip", alone | export | gzipped, func(s *shop) call { return s.seatMap(s.changed(), "") }},
	{"map, changed, packed", alone | export, func(s *shop) call { return s.seatMap(s.changed(), "?format=packed") }},
	{"map of a section, changed", alone | notInGo, func(s *shop) call { return s.seatMap(s.changed(), "?section=s0") }},
	{"map of a stay, changed", alone | growing, func(s *shop) call {
		gap := s.gaps.next()
		do(s, s.Hold, gap.claim(s.visitor()))
		return newCall(with(s.Spans().Seats, engine.SpanSeatsQuery{EventID: gap.first, Through: gap.last}), "GET /v1/events/%s/seats?through=%s", gap.first, gap.last)
	}},
	{"on-sale view, changed", alone, func(s *shop) call {
		return newCall(with(s.office.OnSale, s.changed()), "GET /v1/events/%s/onsale", s.sold)
	}},
	{"sale summary, changed", alone, func(s *shop) call {
		return newCall(with(s.office.SaleSummary, live.SummaryQuery{EventID: s.changed()}), "GET /v1/events/%s/onsale/summary", s.sold)
	}},
	{"event report, changed", alone, func(s *shop) call {
		return newCall(with(s.office.Reports().Event, report.EventQuery{EventID: s.changed(), By: report.ByCategory}), "GET /v1/events/%s/report?by=category", s.sold)
	}},
	{"attendance, changed", alone, func(s *shop) call {
		return newCall(with(s.office.Reports().Attendance, report.EventQuery{EventID: s.changed()}), "GET /v1/events/%s/attendance", s.sold)
	}},
	{"venue report, changed", alone, func(s *shop) call {
		s.changed()
		return newCall(with(s.office.Reports().Venue, report.VenueQuery{VenueID: "hall"}), "GET /v1/venues/hall/report")
	}},
}

var stockCalls = []operation{
	{"list stocks", growing, func(s *shop) call { return newCall(with(s.Events, engine.EventFilter{Stocks: true}), "GET /v1/stocks") }},
	{"list 100 adjustments", 0, func(s *shop) call {
		return newCall(with(s.Stock(stockID).Adjustments, engine.AdjustmentQuery{Limit: 100}), "GET /v1/stocks/%s/adjustments?limit=100", stockID)
	}},
	{"stock levels", growing, func(s *shop) call {
		return newCall(func(ctx context.Context) error { return errOf(s.Stock(stockID).Levels(ctx)) }, "GET /v1/stocks/%s", stockID)
	}},
	{"adjust a stock", 0, func(s *shop) call { return s.adjust("stocks") }},
	{"adjust an area", 0, func(s *shop) call { return s.adjust("events") }},
	{"claim counts", 0, func(s *shop) call {
		r := engine.HoldRequest{EventID: stockID, Counts: engine.Counts{"item-0": 1, "item-1": 2}, HolderID: s.visitor()}
		return newCall(with(s.Hold, r), `POST /v1/reservations {"stock_id":%q,"holder_id":%q,"counts":%s}`, stockID, r.HolderID, asJSON(r.Counts))
	}},
}

var holdWrites = []operation{
	{"claim named", 0, func(s *shop) call { return s.claim("", engine.HoldRequest{EventID: s.work, SeatIDs: s.pairs.next()}) }},
	{"claim best", 0, func(s *shop) call {
		return s.claim("", engine.HoldRequest{EventID: s.work, Best: &engine.BestRequest{Quantity: 2}})
	}},
	{"claim taken seats", refused, func(s *shop) call {
		return s.claim("", engine.HoldRequest{EventID: s.sold, SeatIDs: s.bookings.next().SeatIDs})
	}},
	{"claim at the counter", 0, func(s *shop) call {
		return s.claim("/counter", engine.HoldRequest{EventID: s.work, SeatIDs: s.pairs.next(), AtCounter: true})
	}},
	{"claim a stay, named", 0, func(s *shop) call { return s.claim("", s.gaps.next().claim("")) }},
	{"claim a stay, best", alone, func(s *shop) call {
		gap := s.gaps.next()
		return s.claim("", engine.HoldRequest{EventID: gap.first, Through: gap.last, Best: &engine.BestRequest{Quantity: 1}})
	}},
	{"read hold", 0, func(s *shop) call {
		id := s.held(s.work).HoldID
		return newCall(with(s.HoldByID, id), "GET /v1/reservations/%s", id)
	}},
	{"check a fencing token", 0, func(s *shop) call {
		h := s.held(s.work)
		return newCall(func(ctx context.Context) error { return errOf(s.Fence(ctx, h.HoldID, h.FencingToken)) }, "GET /v1/reservations/%s/fence?token=%d", h.HoldID, h.FencingToken)
	}},
	{"change a hold", 0, func(s *shop) call { return s.changeHold("") }},
	{"change a hold at the counter", 0, func(s *shop) call { return s.changeHold("/counter") }},
	{"extend", 0, func(s *shop) call {
		h := s.held(s.work)
		r := engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: 900 * time.Second}
		return newCall(with(s.Extend, r), `POST /v1/reservations/%s/extend {"ttl_seconds":900,"fencing_token":%d}`, h.HoldID, h.FencingToken)
	}},
	{"release", 0, func(s *shop) call {
		id := s.held(s.work).HoldID
		return newCall(withOnly(s.Release, engine.ReleaseRequest{HoldID: id}), "DELETE /v1/reservations/%s", id)
	}},
	{"join the queue", 0, func(s *shop) call {
		r := engine.JoinRequest{EventID: s.queue, HolderID: s.unique("fan")}
		return newCall(with(s.Join, r), `POST /v1/events/%s/queue {"holder_id":%q}`, s.queue, r.HolderID)
	}},
	{"leave the queue", 0, func(s *shop) call {
		ticket := s.join()
		return newCall(withOnly(s.LeaveQueue, ticket), "DELETE /v1/queue/%s", ticket)
	}},
}

var bookingWrites = []operation{
	{"book", 0, func(s *shop) call { return s.book(s.held(s.work)) }},
	{"confirm", 0, func(s *shop) call {
		r := engine.ConfirmRequest{HoldID: s.held(s.work).HoldID, Reference: "order-1"}
		return newCall(with(s.Confirm, r), `POST /v1/reservations/%s/confirm {"reference":%q}`, r.HoldID, r.Reference)
	}},
	{"book a stay", 0, func(s *shop) call { return s.book(do(s, s.Hold, s.gaps.next().claim(s.visitor()))) }},
	{"cancel", 0, func(s *shop) call {
		id := s.bought(s.work).BookingID
		return newCall(with(s.CancelBooking, engine.CancelRequest{BookingID: id}), "DELETE /v1/bookings/%s", id)
	}},
	{"cancel one seat", 0, func(s *shop) call {
		b := s.bought(s.work)
		r := engine.CancelRequest{BookingID: b.BookingID, SeatIDs: b.SeatIDs[:len(b.SeatIDs)/2]}
		return newCall(with(s.CancelBooking, r), `POST /v1/bookings/%s/cancel {"seat_ids":%s}`, b.BookingID, asJSON(r.SeatIDs))
	}},
	{"move to other seats", 0, func(s *shop) call { return move(s, s.MoveBooking, s.bought(s.work), "") }},
	{"correct an order", 0, func(s *shop) call {
		id := s.bought(s.work).BookingID
		return newCall(with(s.ChangeBooking, engine.BookingChange{BookingID: id, BuyerName: new("Ada")}), `PATCH /v1/bookings/%s {"buyer_name":"Ada"}`, id)
	}},
	{"reissue tickets", 0, func(s *shop) call {
		id := s.bought(s.work).BookingID
		return newCall(with(s.office.ReissueTickets, boxoffice.ReissueRequest{BookingID: id}), "POST /v1/bookings/%s/reissue {}", id)
	}},
	{"assign any room", growing, func(s *shop) call {
		id := s.lodgers.next()
		do(s, s.Assign, engine.AssignRequest{BookingID: id, Unassign: true})
		return newCall(with(s.Assign, engine.AssignRequest{BookingID: id}), "POST /v1/bookings/%s/assign {}", id)
	}},
	{"pay out a refund", 0, func(s *shop) call {
		id := do(s, s.CancelBooking, engine.CancelRequest{BookingID: s.bought(s.work).BookingID}).BookingID
		return newCall(with(s.office.PayOut, boxoffice.PayoutRequest{BookingID: id, By: "ann"}), `POST /v1/bookings/%s/payout {"by":"ann"}`, id)
	}},
	{"check in", 0, func(s *shop) call {
		r := engine.CheckinRequest{Ticket: s.ticketOf(s.bought(s.work)), EventID: s.work, Door: "north"}
		return newCall(with(s.CheckIn, r), `POST /v1/checkins {"ticket":%q,"event_id":%q,"door":"north"}`, r.Ticket, s.work)
	}},
	{"read check-in", 0, func(s *shop) call {
		id := s.checkedIn().CheckinID
		return newCall(with(s.CheckinByID, id), "GET /v1/checkins/%s", id)
	}},
	{"undo a check-in", 0, func(s *shop) call {
		id := s.checkedIn().CheckinID
		return newCall(with(s.UndoCheckin, id), "DELETE /v1/checkins/%s", id)
	}},
}

var eventWrites = []operation{
	{"block 2 seats", 0, func(s *shop) call {
		r := engine.BlockRequest{EventID: s.work, SeatIDs: s.pairs.next()}
		s.later(with(s.Block, engine.BlockRequest{EventID: s.work, SeatIDs: r.SeatIDs, Unblock: true}))
		return newCall(with(s.Block, r), `POST /v1/events/%s/seats {"action":"block","seat_ids":%s}`, s.work, asJSON(r.SeatIDs))
	}},
	{"change a price", alone, func(s *shop) call {
		prices := map[string]engine.Money{"seat": inEuros(5001 + s.serial.Add(1))}
		change := func(spec *engine.EventSpec) error {
			spec.Prices = prices
			return nil
		}
		return newCall(with(s.ChangeEvent, engine.EventChange{EventID: s.work, Change: change}), `PATCH /v1/events/%s {"prices":%s}`, s.work, asJSON(prices))
	}},
	{"change a room", alone, func(s *shop) call {
		change := engine.RoomChange{Message: new(s.unique("message"))}
		return newCall(func(ctx context.Context) error { return errOf(s.Rooms().SetRoom(ctx, s.queue, change)) }, `PATCH /v1/events/%s/room {"message":%q}`, s.queue, *change.Message)
	}},
	{"add a voucher", alone | file, func(s *shop) call {
		r := s.newVouchers(s.queue, 1)
		return newCall(with(s.AddVouchers, r), `POST /v1/events/%s/vouchers {"items":%s}`, s.queue, asJSON(r.List))
	}},
	{"withdraw a voucher", alone, func(s *shop) call {
		r := s.newVouchers(s.queue, 1)
		do(s, s.AddVouchers, r)
		code := r.List[0].Code
		return newCall(with(s.WithdrawVouchers, engine.VoucherWithdrawal{EventID: s.queue, Codes: []string{code}}), "DELETE /v1/events/%s/vouchers/%s", s.queue, code)
	}},
	{"invite", alone | file, func(s *shop) call {
		r := engine.InviteRequest{EventID: s.invited, List: make([]engine.Invitation, 1)}
		return newCall(with(s.Rooms().Invite, r), `POST /v1/events/%s/room/invitations {"count":1}`, s.invited)
	}},
	{"put a package", alone, func(s *shop) call {
		r := s.innPackage(s.unique("offer"))
		s.later(withOnly(s.DeletePackage, engine.PackageID{EventID: r.EventID, Name: r.Name}))
		return newCall(with(s.PutPackage, r), "PUT /v1/events/%s/packages/%s %s", r.EventID, r.Name, asJSON(r.PackageSpec))
	}},
	{"delete a package", alone, func(s *shop) call {
		r := s.innPackage(s.unique("offer"))
		do(s, s.PutPackage, r)
		return newCall(withOnly(s.DeletePackage, engine.PackageID{EventID: r.EventID, Name: r.Name}), "DELETE /v1/events/%s/packages/%s", r.EventID, r.Name)
	}},
	{"create event", alone | growing, func(s *shop) call {
		spec := eventSpec("hall", s.passingDate())
		return newCall(with(s.CreateEvent, spec), "POST /v1/events %s", asJSON(spec))
	}},
	{"copy event", alone | growing, func(s *shop) call {
		date := s.passingDate()
		r := engine.EventCopy{EventChange: engine.EventChange{EventID: s.sold, Change: func(spec *engine.EventSpec) error {
			spec.EventDate = date
			return nil
		}}}
		return newCall(with(s.CopyEvent, r), `POST /v1/events/%s/copy {"event_date":%q}`, s.sold, date)
	}},
	{"delete event", alone, func(s *shop) call {
		id := do(s, s.CreateEvent, eventSpec("hall", s.newDate())).EventID
		return newCall(withOnly(s.DeleteEvent, engine.EventDeletion{EventID: id}), "DELETE /v1/events/%s", id)
	}},
	{"import chart", alone | growing | file, func(s *shop) call {
		id, c := s.newChart()
		s.later(withOnly(s.DeleteChart, engine.ChartDeletion{ChartID: id}))
		return newCall(s.putChart(id, c), "PUT /v1/charts/%s %s", id, c.Encode())
	}},
	{"delete chart", alone, func(s *shop) call {
		id := s.unique("chart")
		s.note(s.putChart(id, plainChart(10))(s.ctx))
		return newCall(withOnly(s.DeleteChart, engine.ChartDeletion{ChartID: id}), "DELETE /v1/charts/%s", id)
	}},
}

func (s *shop) seatMap(event, query string) call {
	return newCall(func(ctx context.Context) error { return errOf(s.SeatMap(ctx, event, 0)) }, "GET /v1/events/%s/seats%s", event, query)
}

// claim completes a request. desk is "/counter" for a sale at the counter, and otherwise "".
func (s *shop) claim(desk string, r engine.HoldRequest) call {
	r.HolderID = s.visitor()
	fields := wantedSeats(r.SeatIDs, r.Best)
	if r.Through != "" {
		fields += fmt.Sprintf(`,"through":%q`, r.Through)
	}
	return newCall(with(s.Hold, r), `POST /v1%s/reservations {"event_id":%q,"holder_id":%q,%s}`, desk, r.EventID, r.HolderID, fields)
}

func (s *shop) adjust(collection string) call {
	r := engine.Adjustment{IdempotencyKey: s.unique("delivery"), Counts: engine.Counts{"item-0": 1}}
	c := newCall(with(s.Stock(stockID).Apply, r), `POST /v1/%s/%s/adjustments {"counts":%s}`, collection, stockID, asJSON(r.Counts))
	c.key = r.IdempotencyKey
	return c
}

func (s *shop) quote(desk string, r engine.QuoteRequest) call {
	r.EventID = s.work
	return newCall(with(s.Quote, r), `POST /v1%s/quotes {"event_id":%q,%s}`, desk, r.EventID, wantedSeats(r.SeatIDs, r.Best))
}

func (s *shop) changeHold(desk string) call {
	h := do(s, s.Hold, engine.HoldRequest{EventID: s.work, SeatIDs: s.pairs.next(), HolderID: s.visitor(), AtCounter: desk != ""})
	r := engine.HoldChange{HoldID: h.HoldID, SeatIDs: new(s.pairs.next()), AtCounter: desk != ""}
	return newCall(with(s.ChangeHold, r), `PATCH /v1%s/reservations/%s {"seat_ids":%s}`, desk, h.HoldID, asJSON(r.SeatIDs))
}

func wantedSeats(seats []string, best *engine.BestRequest) string {
	if best != nil {
		return fmt.Sprintf(`"best":{"quantity":%d}`, best.Quantity)
	}
	return `"seat_ids":` + asJSON(seats)
}

func (s *shop) book(h engine.Hold) call {
	r := s.order(h)
	return newCall(with(s.Book, r), `POST /v1/bookings {"hold_id":%q,"payment":{"method":"external","reference":%q},"order_reference":%q,"email":%q,"buyer_name":%q}`,
		r.HoldID, r.Receipt.Reference, r.OrderReference, r.Email, r.BuyerName)
}

func move[Result any](s *shop, method func(context.Context, engine.MoveRequest) (Result, error), b engine.Booking, suffix string) call {
	r := engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{}}
	to := s.pairs.next()
	for i, from := range b.SeatIDs {
		r.Seats[from] = to[i]
	}
	return newCall(with(method, r), `POST /v1/bookings/%s/move%s {"seats":%s}`, b.BookingID, suffix, asJSON(r.Seats))
}

func ofBooking[Result any](s *shop, method func(context.Context, string) (Result, error), suffix string) call {
	id := s.bookings.next().BookingID
	return newCall(with(method, id), "GET /v1/bookings/%s%s", id, suffix)
}

func (s *shop) findBookings(q engine.BookingQuery, parameter, value string) call {
	return newCall(with(s.Bookings, q), "GET /v1/bookings?%s=%s", parameter, value)
}

func (s *shop) surname() string {
	_, name, _ := strings.Cut(s.bookings.next().BuyerName, " ")
	return name
}

func asJSON(v any) string {
	text, _ := json.Marshal(v) // requests have only strings and numbers
	return string(text)
}
