package letter

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/mail"
)

// content is what the templates lay out, in this order. Each text is one line.
type content struct {
	Language        string
	Dir             string
	Align, AlignEnd string // the sides at which a line begins and ends
	Subject         string

	Logo    *Image
	Sender  string // the venue's name, or the console's address in a message to staff
	Title   string
	Intro   []string
	Code    string
	Notices []string
	Button  *link
	Events  []eventCard
	Summary []summaryRow
	Notes   []string

	Address []string
	Contact *link
	Legal   []link
}

type link struct{ Label, URL string }

type fact struct{ Label, Value string }

type summaryRow struct {
	Label, Value string
	Breakdown    []fact // amounts that add up to Value
	BeginsList   bool
	IsSum        bool // the sum of the rows since BeginsList
}

type eventCard struct {
	Name, When, Where string
	Status            string   // why the reader no longer has tickets, or empty
	GivenBack         []string // what has become of each place that was listed for resale
	Note              string
	Link              *link
	Tickets           []ticketCard
	Held              []string // places without a QR code of their own
}

type writer struct {
	content
	locale
	msg  *mail.Message
	site Site
	now  time.Time

	isSpan      bool
	showsPrices bool

	ticketsLeft  int // how many more QR codes the message has room for
	ticketsShown int
	images       []*Image
}

func (w *writer) write() error {
	w.Language = w.texts.Tag
	w.Dir = "ltr"
	w.Align = "left"
	w.AlignEnd = "right"
	if w.rightToLeft() {
		w.Dir = "rtl"
		w.Align = "right"
		w.AlignEnd = "left"
	}
	w.venue()

	switch m := w.msg; {
	case m.Kind == mail.RefundChanged && hasOrders(m):
		w.refundChanged(&m.Orders[0])
	case m.LinkOnly && isAboutOrder(m):
		w.linkOnly(&m.Orders[0])
	case isAboutOrder(m):
		return w.order(&m.Orders[0])
	case m.Kind == mail.OrderLinks && hasOrders(m):
		w.orderLinks()
	case m.Kind == mail.WaitlistOffer && m.Event != nil:
		w.offer()
	case m.Kind == mail.QueueAdmitted && m.Event != nil:
		w.turn()
	case m.Kind == mail.RenewalOffer && m.Event != nil:
		w.renewal()
	case m.Kind == mail.GuestCode && m.Event != nil:
		w.code()
	case m.Kind == mail.StaffSignIn:
		w.signIn()
	default:
		return fmt.Errorf("the kind %q is unknown, or lacks its order or event", m.Kind)
	}
	return nil
}

func hasOrders(m *mail.Message) bool {
	return len(m.Orders) > 0 && !slices.ContainsFunc(m.Orders, func(o mail.Order) bool { return len(o.Events) == 0 })
}

func (w *writer) venue() {
	v := &w.msg.Venue
	w.Logo = w.logo()
	w.Sender = Line(v.Name)
	w.Address = lines(v.Address)
	if contact := Line(v.ContactEmail); contact != "" {
		w.Contact = &link{contact, "mailto:" + url.PathEscape(contact)}
	}
	for _, l := range []link{{w.texts.Terms, v.TermsURL}, {w.texts.Privacy, v.PrivacyURL}} {
		u, err := url.Parse(l.URL)
		if err != nil {
			continue
		}
		if u.Scheme == "https" || u.Scheme == "http" {
			w.Legal = append(w.Legal, link{l.Label, u.String()})
		}
	}
}

func (w *writer) begin(title, topic, intro string) {
	w.Title = title
	w.Subject = title
	if topic != "" {
		w.Subject += w.texts.Colon + topic
	}
	if name := Line(w.msg.Name); name != "" {
		w.Intro = append(w.Intro, w.fill(w.texts.Hello, name))
	}
	w.Intro = append(w.Intro, intro)
}

func (w *writer) offer() {
	w.begin(w.texts.Offer, eventName(w.msg.Event), w.texts.OfferIntro)
	w.held(w.texts.OfferEnds, w.texts.TypesDropped)
	w.leadBack(w.texts.BookNow, w.texts.OfferInShop)
}

func (w *writer) turn() {
	m := w.msg
	if m.Quantity > 0 {
		w.begin(w.texts.Turn, eventName(m.Event), w.texts.TurnHeld)
		w.held(w.texts.OfferEnds, w.texts.TypesDropped)
		w.leadBack(w.texts.BookNow, w.texts.TurnInShop)
		return
	}

	why := map[string]string{
		"no_seats":      w.texts.NoSeats,
		"too_expensive": w.texts.TooExpensive,
		"limit":         w.texts.OverLimit,
		"not_on_sale":   w.texts.NotOnSale,
	}
	choose := w.texts.TurnChoose
	if m.Guaranteed > 0 {
		choose = w.fill(w.texts.TurnKept, strconv.Itoa(m.Guaranteed))
	}
	w.begin(w.texts.Turn, eventName(m.Event), strings.TrimSpace(why[m.NoHoldReason]+" "+choose))
	w.Notices = []string{w.fill(w.texts.TurnEnds, w.deadline())}
	w.Events = []eventCard{w.event(m.Event)}
	w.leadBack(w.texts.Choose, w.texts.TurnInShop)
}

func (w *writer) renewal() {
	m := w.msg
	w.begin(w.texts.Renew, Line(m.Package.DisplayName), w.texts.RenewIntro)
	w.held(w.texts.RenewEnds, w.texts.RenewTypes)
	if m.Missed > 0 {
		w.Notices = append(w.Notices, w.texts.RenewMissed)
	}

	// Make the first event's card stand for the whole season.
	w.Events[0].Name = Line(m.Package.DisplayName)
	w.Events[0].When = w.fill(w.texts.FirstDate, w.when(m.Event))
	address := w.site.eventURL(m.Event.EventID, "", "") + "&package=" + url.QueryEscape(m.Package.Name) + "#offer=" + url.QueryEscape(m.Link)
	w.Button = &link{w.texts.RenewNow, address}
	w.Notes = []string{w.texts.KeepPrivate}
}

// held lists the held places plainly, so that nobody takes them for tickets.
func (w *writer) held(ends, typesDropped string) {
	card := w.event(w.msg.Event)
	m := w.msg
	w.Notices = []string{w.fill(ends, w.deadline())}
	if m.TypesDropped {
		w.Notices = append(w.Notices, typesDropped)
	}
	for _, t := range slices.Compact(slices.Clone(m.Event.Tickets)) { // the places of an area are alike
		card.Held = append(card.Held, strings.Join(nonEmpty(w.place(&t), w.facts(Line(t.Category))), " · "))
	}
	w.Events = []eventCard{card}
	w.Summary = []summaryRow{{Label: w.texts.Quantity, Value: strconv.Itoa(m.Quantity)}}
	if m.Amount != nil {
		w.Summary = append(w.Summary, summaryRow{Label: w.texts.Total, Value: w.money(m.Amount)})
	}
}

func (w *writer) leadBack(label, inShop string) {
	if w.msg.Link == "" { // only their shop can sign this buyer in
		w.Intro = append(w.Intro, inShop)
		return
	}
	w.Button = &link{label, w.site.eventURL(w.msg.Event.EventID, "offer", w.msg.Link)}
	w.Notes = []string{w.texts.KeepPrivate, w.texts.NotAsked}
}

func (w *writer) orderLinks() {
	w.begin(w.texts.Links, w.Sender, w.texts.LinksIntro)
	for i := range w.msg.Orders {
		o := &w.msg.Orders[i]
		card := eventCard{Name: topicOf(o), When: w.when(mainEvent(o)), Note: w.texts.Booking + " " + w.isolate(reference(o)), Link: w.orderLink(o)}
		if o.IsSpan {
			card.Name, card.When = w.stayTopic(o)
		}
		w.Events = append(w.Events, card)
	}
	w.Notes = []string{w.texts.KeepPrivate, w.texts.NotAsked}
}

func (w *writer) code() {
	w.Code = Line(w.msg.Code)
	w.begin(w.texts.Code, w.Code, w.fill(w.texts.CodeIntro, eventName(w.msg.Event)))
	w.Notes = []string{w.validity() + " " + w.texts.CodePrivate, w.texts.NotAsked}
}

func (w *writer) signIn() {
	_, w.Sender, _ = strings.Cut(w.site.Console, "://")
	w.begin(w.texts.SignIn, w.Sender, w.texts.SignInIntro)
	w.Button = &link{w.texts.SignInButton, w.site.Console + "/console/sign-in#" + url.QueryEscape(w.msg.Link)}
	w.Notes = []string{w.validity() + " " + w.texts.SignInPrivate, w.texts.NotAsked}
}

// validity gives a short time in minutes, because the reader's time zone is unknown.
func (w *writer) validity() string {
	if minutes := int(w.msg.ExpiresAt.Sub(w.now).Round(time.Minute).Minutes()); minutes >= 2 && minutes <= 120 {
		return w.fill(w.texts.ValidFor, strconv.Itoa(minutes))
	}
	return w.fill(w.texts.ValidUntil, w.deadline())
}

func (w *writer) deadline() string {
	at := w.msg.ExpiresAt.UTC()
	if w.msg.Event != nil {
		at = at.In(w.msg.Event.StartsAt.Location())
	}
	zone, _ := at.Zone()
	if zone == "" || zone[0] == '+' || zone[0] == '-' {
		zone = "UTC" + at.Format("-07:00")
	}
	return w.dateAndTime(at) + " (" + w.isolate(zone) + ")"
}

func (w *writer) event(ev *mail.Event) eventCard {
	return eventCard{Name: eventName(ev), When: w.when(ev), Where: where(ev)}
}

func (w *writer) when(ev *mail.Event) string {
	if ev.AllDay {
		return w.date(ev.StartsAt)
	}
	return w.dateAndTime(ev.StartsAt)
}

func eventName(ev *mail.Event) string {
	return Line(cmp.Or(ev.Name, ev.Venue.Name, ev.Venue.VenueID, ev.EventID))
}

func where(ev *mail.Event) string {
	return Line(strings.Join(lines(ev.Venue.Name+"\n"+ev.Venue.Address), ", "))
}
