package backend

import (
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/history"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/engine/preview"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/venue"
)

//go:generate go run generate.go

// Optional holds the methods of [engine.Engine] that routes call and that [Engine] lacks. A field is nil if the application's engine
// has no such method, and its routes are then not served.
//
// To add a method, add a field with the same name and signature, and run go generate.
type Optional struct {
	// Charts
	Charts        func(context.Context, engine.ChartFilter) (engine.ChartPage, error)
	ChartVersions func(context.Context, engine.ChartVersionFilter) (engine.ChartVersionPage, error)
	DeleteChart   func(context.Context, engine.ChartDeletion) error
	PreviewUpload func(ctx context.Context, chartID string, c *chart.Chart, eventIDs []string) ([]preview.Move, error)
	Drafts        func() *draft.Service

	// Profiles of venues
	VenueProfile    func(ctx context.Context, venueID string) (venue.Profile, error)
	SetVenueProfile func(context.Context, venue.Profile) (venue.Profile, error)
	VenueLogo       func(ctx context.Context, venueID string) (venue.Logo, error)
	SetVenueLogo    func(ctx context.Context, venueID string, file []byte) (venue.Profile, error)
	DeleteVenueLogo func(ctx context.Context, venueID string) error

	// Events
	Venues              func(context.Context, engine.VenueFilter) (engine.VenuePage, error)
	ChangeEvent         func(context.Context, engine.EventChange) (engine.Event, error)
	DeleteEvent         func(context.Context, engine.EventDeletion) error
	CopyEvent           func(context.Context, engine.EventCopy) (engine.Event, error)
	ChangeSeries        func(context.Context, engine.SeriesChange) (engine.SeriesResult, error)
	Calendar            func(context.Context, engine.CalendarQuery) (engine.Calendar, error)
	ChangeChart         func(context.Context, engine.ChartChange) (engine.Event, error)
	PreviewChartChange  func(context.Context, engine.ChartChange) (preview.ChartChange, error)
	CancelEvent         func(context.Context, engine.EventCancellation) (engine.Event, error)
	PreviewCancellation func(ctx context.Context, eventID string) (preview.Cancellation, error)
	EventRevision       func(ctx context.Context, eventID string) (engine.EventRevision, error)
	LimitedTypes        func(ctx context.Context, eventID string) (map[string]engine.TicketTypeStatus, error)
	Published           func(ctx context.Context, eventID string) (bool, error)
	ChannelAccess       func(context.Context, engine.ChannelRequest) (engine.ChannelAccess, error)

	// Packages
	Packages      func(ctx context.Context, eventID string) (engine.PackageList, error)
	PutPackage    func(context.Context, engine.PackageChange) (engine.Package, error)
	DeletePackage func(context.Context, engine.PackageID) error
	PackageSeats  func(context.Context, engine.PackageSeatsQuery) (*engine.SeatMap, error)
	StartRenewals func(context.Context, renewal.Request) (renewal.Report, error)
	Renewals      func(context.Context, renewal.Query) (renewal.Report, error)

	// Spans
	Spans func() *engine.Spans

	// Mail
	SendsMail      func() bool
	MailLog        func(ctx context.Context, bookingID string) (mail.Log, error)
	ResendMail     func(context.Context, mail.Resend) (mail.Log, error)
	FailedMail     func(context.Context, mail.FailedQuery) (mail.FailedPage, error)
	RetryMail      func(context.Context) (int, error)
	SendOrderLinks func(context.Context, mail.OrderSearch) error

	// Guests
	GuestToken        func(context.Context, guest.Request) (guest.Token, error)
	SendGuestCode     func(context.Context, guest.CodeRequest) (guest.Challenge, error)
	OpenLink          func(ctx context.Context, link string) (guest.LinkToken, error)
	RotateGuestSecret func(context.Context, guest.Rotation) (guest.Secret, error)
	CheckSale         func(context.Context, guest.SaleQuery) (guest.SaleCheck, error)
	Networks          func() *engine.Networks

	// Holds
	Holds         func(context.Context, engine.HoldQuery) (engine.HoldPage, error)
	Quote         func(context.Context, engine.QuoteRequest) (engine.Quote, error)
	ChangeHold    func(context.Context, engine.HoldChange) (engine.Hold, error)
	CancelPayment func(ctx context.Context, holdID string) error
	AcceptHold    func(context.Context, engine.AcceptRequest) (engine.Hold, error)
	BookingOfHold func(ctx context.Context, holdID string) (engine.Booking, error)
	WatchHolders  func(eventID string) *engine.HolderWatcher

	// Waiting rooms
	Pacing             func() *engine.Pacing
	Progress           func(ctx context.Context, eventID string) (*progress.Document, error)
	DrawChunk          func(ctx context.Context, eventID, drawID string, chunk int) ([]byte, error)
	SetRequest         func(context.Context, engine.RequestChange) (engine.Place, error)
	RoomDemand         func(ctx context.Context, eventID string) (onsale.Requests, error)
	OnSale             func(ctx context.Context, eventID string) (engine.OnSale, error)
	SaleSummary        func(context.Context, onsale.SummaryQuery) (onsale.Summary, error)
	Invite             func(context.Context, engine.InviteRequest) (engine.Invited, error)
	Invitations        func(context.Context, engine.InvitationQuery) (engine.InvitationPage, error)
	WithdrawInvitation func(ctx context.Context, eventID, code string) error

	// Bookings
	ChangeBooking  func(context.Context, engine.BookingChange) (engine.Booking, error)
	MoveBooking    func(context.Context, engine.MoveRequest) (engine.Booking, error)
	PreviewMove    func(context.Context, engine.MoveRequest) (ledger.Preview, error)
	PreviewCancel  func(context.Context, engine.CancelRequest) (ledger.Preview, error)
	ReissueTickets func(context.Context, engine.ReissueRequest) (engine.Booking, error)
	BookingHistory func(ctx context.Context, bookingID string) (history.History, error)
	ImportBookings func(context.Context, engine.ImportRequest) ([]engine.ImportResult, error)
	Erase          func(context.Context, engine.EraseRequest) (engine.Erasure, error)
	Erasure        func(ctx context.Context, erasureID string) (engine.Erasure, error)

	// Payments
	TrustsCaller      func(method string) bool
	PayOut            func(context.Context, engine.PayoutRequest) (engine.Booking, error)
	CorrectTender     func(context.Context, ledger.TenderCorrection) (engine.Booking, error)
	RefundKept        func(context.Context, ledger.KeptRefund) (engine.Booking, error)
	RecordDispute     func(context.Context, ledger.DisputeRequest) (engine.Booking, error)
	Disputes          func(context.Context, ledger.DisputeQuery) (ledger.DisputePage, error)
	PaymentMismatches func(context.Context, ledger.MismatchQuery) (ledger.MismatchPage, error)
	Reports           func() *report.Service

	// Vouchers
	PreviewVouchers  func(context.Context, engine.VoucherAddition) ([]chart.Problem, error)
	AddVouchers      func(context.Context, engine.VoucherAddition) (engine.AddedVouchers, error)
	ListVouchers     func(context.Context, engine.VoucherQuery) (engine.VoucherPage, error)
	WithdrawVouchers func(context.Context, engine.VoucherWithdrawal) (int, error)

	// Waiting lists and resale
	JoinWaitlist        func(context.Context, engine.WaitRequest) (engine.WaitlistEntry, error)
	Waitlist            func(context.Context, engine.WaitlistQuery) (engine.WaitlistPage, error)
	WaitlistEntry       func(ctx context.Context, entryID string) (engine.WaitlistEntry, error)
	WaitlistEntries     func(context.Context, engine.EntryQuery) ([]engine.WaitlistEntry, error)
	ChangeWaitlistEntry func(context.Context, engine.EntryChange) (engine.WaitlistEntry, error)
	LeaveWaitlist       func(ctx context.Context, entryID string) error
	GiveBack            func(context.Context, engine.ResaleRequest) (engine.Resale, error)
	TakeBack            func(context.Context, engine.ResaleRequest) (engine.Resale, error)
	Resale              func(ctx context.Context, bookingID string) (engine.Resale, error)

	// The door
	SignedTickets func(ctx context.Context, bookingID string) ([]engine.SignedTicket, error)
	TicketByText  func(ctx context.Context, text string) (engine.SignedTicket, error)
	Passes        func(ctx context.Context, bookingID string) ([]engine.Pass, error)
	PassByText    func(ctx context.Context, text string) (engine.Pass, error)
	TicketKeys    func(ctx context.Context, eventID string) ([]engine.TicketKey, error)
	Guests        func(context.Context, engine.GuestQuery) (engine.GuestPage, error)
	DoorList      func(context.Context, engine.DoorListQuery) (engine.DoorList, error)
	CheckIn       func(context.Context, engine.CheckinRequest) (engine.Checkin, error)
	Checkins      func(ctx context.Context, eventID string) (engine.CheckinCounts, error)
	CheckinByID   func(ctx context.Context, checkinID string) (engine.Checkin, error)
	UndoCheckin   func(ctx context.Context, checkinID string) (engine.Checkin, error)

	// Administration
	Access         func() *access.Access
	Quotas         func() *quota.Quotas
	FailedMessages func(context.Context, engine.FailedMessageQuery) (engine.FailedMessagePage, error)
	RetryMessages  func(context.Context, engine.FailedMessageChoice) (int, error)
	DropMessages   func(context.Context, engine.FailedMessageChoice) (int, error)
	BackupStatus   func() engine.BackupStatus
	SpreadLeads    func(ctx context.Context) (*engine.LeadSpread, error)
	SkipCommand    func(context.Context, engine.SkipRequest) (*engine.SkippedCommand, error)
	Warnings       func() []string
	Seen           func() []engine.SeenNode
}
