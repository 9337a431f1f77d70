package letter

// languages are those of the buyers' page, and use its terms (transport/web/static/texts).
var languages = []*texts{&english, &german, &spanish, &french, &arabic}

// texts holds the words and sentences of all messages in one language. See english for what each says. "Takes" lists a format's
// arguments in order. No wording depends on a number, so there are no plural forms.
type texts struct {
	Tag         string
	Weekdays    string // from Sunday, separated by spaces
	Months      string // separated by spaces
	Date        string // takes the weekday, the day, the month and the year
	DateAndTime string // takes the date and the time of day
	Colon       string // between a label and its value, with its spaces

	Hello       string // takes the reader's name
	Terms       string
	Privacy     string
	KeepPrivate string
	NotAsked    string
	ValidFor    string // takes a number of minutes
	ValidUntil  string // takes the date and time

	// Titles and first paragraphs for an order.
	Tickets, TicketsIntro     string
	Changed, ChangedIntro     string
	LinkOnlyIntro             string // replaces ChangedIntro in a message without tickets
	Cancelled, CancelledIntro string
	Moved, MovedIntro         string // the intro takes the new date
	MovedOneOf                string // replaces MovedIntro if the message shows several events
	Zone, ZoneIntro           string
	CalledOff, CalledOffIntro string
	CalledOffOneOf            string // replaces CalledOffIntro if the order still has other tickets

	// For an order of which only the money has changed.
	NewReceipt, NewReceiptIntro string // for an order without a refund
	RefundNews, RefundNewsIntro string

	// An order's events and tickets.
	EventIsOff     string
	TicketsAreVoid string
	ForResale      string
	ForResaleNote  string // takes the number of tickets
	ShowTickets    string
	MoreTickets    string // takes the number shown and the total
	Nth            string // takes the ticket's number and the total
	QRCode         string

	Section, Row, Seat string
	Table, Booth, Box  string // replace Row for a row of that kind
	Standing           string

	// The receipt.
	Booking     string
	Paid        string
	Refund      string
	Owed        string
	ChargedBack string
	Kept        string
	ForTickets  string
	Fees        string
	Other       string // money for none of the order's tickets and fees
	Total       string
	Net         string
	TaxBase     string // follows a tax rate; takes the amount that is taxed
	NoInvoice   string

	// The states of a refund. Each takes the amount.
	RefundNote      string
	NightRefundNote string // takes the event's date first
	RequestedNote   string
	OnHoldNote      string
	RefusedNote     string
	ChargedBackNote string
	OwedNote        string

	// For money that has no refund after a cancellation.
	NotCharged    string
	RefundsFollow string
	AskForRefund  string

	// A waiting list's offer. A waiting room that holds tickets uses some of these too.
	Offer, OfferIntro string
	OfferEnds         string // takes the deadline
	OfferInShop       string // for a message without a link
	TypesDropped      string
	Quantity          string
	BookNow           string

	// An admission from a waiting room.
	Turn       string
	TurnHeld   string // the intro if tickets are held
	TurnChoose string // the intro if nothing is held
	TurnKept   string // replaces TurnChoose; takes the number of guaranteed tickets
	TurnEnds   string // takes the deadline
	TurnInShop string
	Choose     string

	// Why no tickets are held for a request.
	NoSeats, TooExpensive, OverLimit, NotOnSale string

	// Orders with several events.
	Pass        string
	PassIntro   string // replaces TicketsIntro if the order has season passes
	OnPass      string // for an event at which the pass has other seats
	NightsIntro string // replaces ChangedIntro if only some of the events are affected
	OthersStay  string
	Exchanged   string
	Resold      string

	// Renewals.
	Renew, RenewIntro string
	FirstDate         string // takes the date of the season's first event
	RenewEnds         string // takes the deadline
	RenewMissed       string
	RenewTypes        string
	RenewNow          string

	Links, LinksIntro string

	Code, CodeIntro string // the intro takes the event's name
	CodePrivate     string

	SignIn, SignInIntro string
	SignInButton        string
	SignInPrivate       string
}
