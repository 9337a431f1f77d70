package letter

// languages are those of the buyers' page, and use its terms (transport/web/static/texts).
var languages = []*texts{&english, &german, &spanish, &french, &arabic}

// texts holds the words and sentences of all messages in one language. texts_en.go shows what each field says. None depends on a
// number, so there are no plural forms.
type texts struct {
	Tag                string
	Weekdays, Months   string // separated by spaces, from Sunday and January
	Date               string // weekday, day, month, year
	DateAndTime, Colon string

	Hello, Terms, Privacy, KeepPrivate, NotAsked, ValidFor, ValidUntil string

	// The title and the first paragraph of each message about an order. …OneOf is for an order with several events.
	Tickets, TicketsIntro                     string
	Changed, ChangedIntro                     string
	Cancelled, CancelledIntro                 string
	Moved, MovedIntro, MovedOneOf             string
	Zone, ZoneIntro                           string
	CalledOff, CalledOffIntro, CalledOffOneOf string

	EventIsOff, TicketsAreVoid, ShowTickets, MoreTickets, Nth, Section, Row, Seat, Standing, QRCode string
	Booking, Paid, Refund, Owed, RefundNote, OwedNote, RefundsFollow, AskForRefund                  string
	Table, Booth, Box, ForResale, ForResaleNote                                                     string
	NightRefundNote, RequestedNote, OnHoldNote, RefusedNote, ChargedBack, ChargedBackNote, Kept     string
	Net, TaxBase, NoInvoice                                                                         string

	Offer, OfferIntro, OfferEnds, OfferInShop, TypesDropped, Quantity, BookNow string
	Turn, TurnHeld, TurnChoose, TurnKept, TurnEnds, TurnInShop, Choose, Total  string
	NoSeats, TooExpensive, OverLimit, NotOnSale                                string
	Pass, PassIntro, OnPass, NightsIntro, OthersStay, Exchanged, Resold        string
	FirstDate, Renew, RenewIntro, RenewEnds, RenewMissed, RenewTypes, RenewNow string
	Links, LinksIntro                                                          string
	Code, CodeIntro, CodePrivate                                               string
	SignIn, SignInIntro, SignInButton, SignInPrivate                           string
}
