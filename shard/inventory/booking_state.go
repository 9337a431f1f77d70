package inventory

// BookingState is the state of a booking.
type BookingState uint8

// The states of a booking. The numbers are in snapshots and never change.
const (
	BookingBooked    BookingState = 1
	BookingCancelled BookingState = 2
)

// MoneyState is the state of a booking's money.
type MoneyState uint8

// The states of a booking's money. The numbers are in snapshots and never change.
const (
	MoneyTaken       MoneyState = 0 // captured, or booked before checkouts were in the log
	MoneyReserved    MoneyState = 1 // authorized, but not yet captured
	MoneyReturning   MoneyState = 2 // a refund of some or all of it is in progress
	MoneyReturned    MoneyState = 3 // refunded in full, or voided; after a void Refunded is 0
	MoneyUncollected MoneyState = 4 // the provider could not collect it
	MoneyElsewhere   MoneyState = 5 // another system has sold the booking, so Usher cannot refund it
	MoneySettled     MoneyState = 6 // the caller has taken Usher's price for it, and makes the refunds
)

// IsOutside reports whether no checkout ever has the money, so that a refund is only recorded.
func (m MoneyState) IsOutside() bool { return m == MoneyElsewhere || m == MoneySettled }

// FeedEntry is a position in the feed, of a booking or of a notification.
type FeedEntry struct {
	Seq     uint64 // counts the changes in the group's feed, from 1
	At      int64  // unix ms, log time
	Kind    ChangeKind
	Event   uint32
	Booking uint32 // the booking's number, or 0 for a notification
	About   uint32 // what a notification is about; 0 means the event itself
}

// ChangeKind says what a booking's last change was.
type ChangeKind uint8

// The kinds of changes. The numbers are in snapshots and never change.
const (
	ChangeBooked      ChangeKind = 1
	ChangeCaptured    ChangeKind = 2
	ChangeCancelled   ChangeKind = 3 // all seats were cancelled; a refund may be in progress
	ChangeTrimmed     ChangeKind = 4 // some seats were cancelled; a refund may be in progress
	ChangeRefunded    ChangeKind = 5
	ChangeUncollected ChangeKind = 6
	ChangeMoved       ChangeKind = 7 // it has other seats
	ChangeDetails     ChangeKind = 8 // the order's number, names, e-mail or metadata fields
	ChangeCheckedIn   ChangeKind = 9 // a ticket was checked in, or its check-in undone
	ChangeImported    ChangeKind = 10
	ChangeResale      ChangeKind = 11 // tickets were put up for resale, or withdrawn from it
	ChangeDisputed    ChangeKind = 15 // a dispute has opened, has closed, or has replaced a refund
	ChangeAssigned    ChangeKind = 16 // it has got units, such as rooms, or other ones, or none

	lastChange = ChangeAssigned
)

// The kinds of notifications, which are not about one booking. The numbers are in snapshots and never change.
const (
	NewsEventChanged   ChangeKind = 64
	NewsEventCancelled ChangeKind = 65
	NewsEventEnded     ChangeKind = 66
	NewsOffered        ChangeKind = 67 // to a party of the waiting list
	NewsEventDeleted   ChangeKind = 68
	NewsAdmitted       ChangeKind = 69 // a queue ticket with a contact
	NewsRenewal        ChangeKind = 70 // seats are held for a subscriber; only mail reads it
	NewsStockChanged   ChangeKind = 71 // areas were resized
)

// StockSubject is FeedEntry.About of NewsStockChanged, which must not supersede the news about the event itself.
const StockSubject = 1<<32 - 1

// IsNews reports whether the kind is that of a notification, and not of a booking's change.
func (k ChangeKind) IsNews() bool { return k >= NewsEventChanged }
