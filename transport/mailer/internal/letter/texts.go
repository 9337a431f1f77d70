package letter

// This file lists everything that a translation of the e-mails must supply. Each language fills in one texts value, in a file of its
// own such as texts_en.go.

// languages lists the translations. They are the languages of the buyers' page, and use its terms (transport/web/static/texts).
var languages = []*texts{&english, &german, &spanish, &french, &arabic}

// texts holds the words and sentences of all messages in one language. Some fields are formats for fmt.Sprintf, and their comments
// list the arguments in order after "takes". No wording depends on a number, so there are no plural forms.
type texts struct {
	// These fields name the language, and say how it writes dates and punctuation.
	Tag         string // the language's code, such as "en"
	Weekdays    string // the seven names, from Sunday, separated by spaces
	Months      string // the twelve names, from January, separated by spaces
	Date        string // takes the weekday, the day, the month and the year
	DateAndTime string // takes the date and the time of day
	Colon       string // stands between a label and its value, and includes its spaces

	// Several kinds of message share these texts.
	Hello       string // the greeting; takes the reader's name
	Terms       string // labels the link to the venue's terms and conditions
	Privacy     string // labels the link to the venue's privacy notice
	KeepPrivate string // warns that anyone who has the e-mail can use the tickets
	NotAsked    string // says that an unexpected e-mail can be ignored
	ValidFor    string // how long a code or link is valid; takes a number of minutes
	ValidUntil  string // when a code or link expires; takes the date and time

	// A message about an order begins with a title and a first paragraph, its intro.
	Tickets, TicketsIntro     string // the order is booked
	Changed, ChangedIntro     string // the order has changed
	Cancelled, CancelledIntro string // the order is cancelled
	Moved, MovedIntro         string // the event is rescheduled; the intro takes the new date
	MovedOneOf                string // replaces MovedIntro if the message shows several events
	Zone, ZoneIntro           string // the event's time zone is corrected
	CalledOff, CalledOffIntro string // the event is cancelled
	CalledOffOneOf            string // replaces CalledOffIntro if the order still has other tickets

	// This title and first paragraph begin the message that only an order's money has changed.
	NewReceipt, NewReceiptIntro string // for an order without a refund
	RefundNews, RefundNewsIntro string

	// These texts describe the events and tickets of an order.
	EventIsOff     string // the status of a cancelled event
	TicketsAreVoid string // the status of an event whose tickets are cancelled
	ForResale      string // the status of tickets that the buyer has offered for resale
	ForResaleNote  string // explains that status; takes the number of tickets
	ShowTickets    string // labels the link to the order
	MoreTickets    string // says that not all tickets fit; takes the number shown and the total
	Nth            string // the heading of a ticket; takes its number and the total
	QRCode         string // labels the image of a ticket's QR code

	// These words say where a ticket's holder sits or stands.
	Section, Row, Seat string
	Table, Booth, Box  string // replace Row for a row of that kind
	Standing           string // precedes the name of a standing area

	// These texts make up the receipt.
	Booking     string // labels the order's reference
	Paid        string // labels the amount that was paid
	Refund      string // labels the amount that is refunded
	Owed        string // labels the amount that the buyer is still owed
	ChargedBack string // labels the amount that the buyer's bank has taken back
	Kept        string // labels the amount that the seller keeps for cancelled tickets
	ForTickets  string // labels the sum of the prices of the tickets
	Fees        string // labels the fees per booking
	Other       string // labels money that is for none of the order's tickets and fees
	Total       string // labels the total of an order, or of held tickets
	Net         string // labels an amount before tax
	TaxBase     string // follows a tax rate; takes the amount that is taxed
	NoInvoice   string // says that the e-mail is not an invoice

	// These notices say how far a refund has come. Each takes the amount.
	RefundNote      string // the refund was made
	NightRefundNote string // the refund for one of the order's events was made; takes that event's date first
	RequestedNote   string // the refund was requested, and is not made yet
	OnHoldNote      string // the refund waits for a dispute with the bank
	RefusedNote     string // the refund could not be made to the means of payment
	ChargedBackNote string // the bank has taken the money back
	OwedNote        string // the money is not refunded automatically

	// After a cancellation, one of these notices says what becomes of money that has no refund so far.
	NotCharged    string // the payment was never collected
	RefundsFollow string // online payments are refunded automatically
	AskForRefund  string // the buyer should ask the box office

	// These texts tell a buyer on a waiting list that tickets are held for them. A waiting room that holds tickets uses some too.
	Offer, OfferIntro string // the title and the first paragraph
	OfferEnds         string // takes the deadline for booking
	OfferInShop       string // sends the buyer back to the shop, if the message has no link
	TypesDropped      string // says that a chosen ticket type is not available, so the standard price applies
	Quantity          string // labels the number of held tickets
	BookNow           string // labels the button

	// These texts tell a buyer in a waiting room that their turn has come.
	Turn       string // the title
	TurnHeld   string // the first paragraph if tickets are held
	TurnChoose string // the first paragraph if nothing is held
	TurnKept   string // replaces TurnChoose if a number of tickets is guaranteed; takes that number
	TurnEnds   string // takes the deadline for starting to book
	TurnInShop string // sends the buyer back to the shop, if the message has no link
	Choose     string // labels the button if nothing is held

	// If the buyer asked for tickets while waiting and none are held, one of these sentences gives the reason.
	NoSeats, TooExpensive, OverLimit, NotOnSale string

	// These texts are for an order with several events. A season pass is one QR code for the same seat at all of them.
	Pass        string // the name of a season pass
	PassIntro   string // replaces TicketsIntro if the order has season passes
	OnPass      string // says that the pass also admits to an event at which the seats differ
	NightsIntro string // replaces ChangedIntro if only some of the events are affected
	OthersStay  string // says that the other events are not affected
	Exchanged   string // the status of an event that was exchanged for another date
	Resold      string // the status of tickets that somebody else has bought

	// These texts invite a subscriber to keep their seats for the next season.
	Renew, RenewIntro string // the title and the first paragraph
	FirstDate         string // takes the date of the season's first event
	RenewEnds         string // takes the deadline for renewing
	RenewMissed       string // says that not all of the seats could be held
	RenewTypes        string // says that an earlier ticket type is not available, so the standard price applies
	RenewNow          string // labels the button

	// This title and first paragraph begin the message that links to all of a buyer's orders.
	Links, LinksIntro string

	// These texts send a confirmation code to a buyer without an account.
	Code, CodeIntro string // the title and the first paragraph, which takes the event's name
	CodePrivate     string // warns against sharing the code

	// These texts send a member of staff a link that signs them in to the console.
	SignIn, SignInIntro string // the title and the first paragraph
	SignInButton        string // labels the button
	SignInPrivate       string // warns that anyone who has the link can sign in
}
