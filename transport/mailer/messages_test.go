package mailer

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	netmail "net/mail"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/boombuler/barcode/qr"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/engine/venue"
	"golang.org/x/net/html"
)

const orderURL = "https://tickets.example/base/?event=riverside:2030-05-01:19:30#order=book_9x2m.SECRET"

var kinds = []mail.Kind{
	mail.Tickets, mail.OrderChanged, mail.OrderCancelled, mail.EventPostponed, mail.EventCancelled, mail.RefundChanged,
	mail.WaitlistOffer, mail.OrderLinks, mail.GuestCode, mail.StaffSignIn, mail.QueueAdmitted, mail.RenewalOffer,
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func euros(cents int64) *payment.Money { return &payment.Money{Amount: cents, Currency: "EUR"} }

func tickets(n int) (all []mail.Ticket) {
	for i := range n {
		all = append(all, mail.Ticket{
			TicketID: fmt.Sprintf("tkt_9x2m_%03d", i), QRCode: fmt.Sprint(strings.Repeat("signed", 30), i), Section: "Stalls", Row: "C",
			Number: fmt.Sprint(11 + i), Category: "Front stalls", Type: "Student", Name: "Ada Lovelace", Price: euros(4400),
		})
	}
	return all
}

// sample returns a message with what the engine gives its kind.
func sample(kind mail.Kind) *mail.Message {
	m := &mail.Message{ID: "abc123", Kind: kind, To: "ada@buyer.example", Name: "Ada Lovelace", ExpiresAt: time.Now().Add(10 * time.Minute)}
	if kind == mail.StaffSignIn {
		m.Link = "TOKEN"
		return m
	}
	var logo bytes.Buffer
	_ = png.Encode(&logo, image.NewGray(image.Rect(0, 0, 400, 100)))
	m.Logo = venue.Logo{Type: "image/png", Data: logo.Bytes()}
	m.Venue = venue.Profile{
		VenueID: "riverside", Name: "Riverside Theatre", Address: "12 Mill Quay\nDublin 2", ContactEmail: "office@riverside.example",
		TermsURL: "https://riverside.example/terms", PrivacyURL: "https://riverside.example/privacy",
	}
	ev := mail.Event{EventID: "riverside:2030-05-01:19:30", Name: "The Cherry Orchard", Venue: m.Venue, StartsAt: time.Date(2030, 5, 1, 19, 30, 0, 0, time.FixedZone("IST", 3600))}
	switch kind {
	case mail.GuestCode:
		m.Event = &ev
		m.Code = "048213"
		m.Name = ""
		return m
	case mail.WaitlistOffer:
		m.Event = &ev
		m.Quantity = 2
		m.Link = "OFFER"
		return m
	case mail.RenewalOffer:
		m.Package = mail.Package{Name: "all", DisplayName: "Season 2030"}
		m.Missed = 1
		fallthrough
	case mail.QueueAdmitted:
		ev.Tickets = []mail.Ticket{{Section: "Stalls", Row: "F", Number: "117", Category: "Premium"}, {Section: "Stalls", Row: "F", Number: "118", Category: "Premium"}}
		m.Event = &ev
		m.Quantity = 2
		m.Link = "TURN"
		m.Name = ""
		m.Amount = &payment.Money{Amount: 246_00, Currency: "EUR"}
		return m
	case mail.EventCancelled:
		ev.Cancelled = true
		ev.Refunds = true
		ev.CancelReason = "The leading actor is ill."
	case mail.OrderCancelled:
	default:
		ev.Tickets = tickets(2)
	}
	m.Orders = []mail.Order{{BookingID: "book_9x2m", Code: "K7M-4QX", Link: "book_9x2m.SECRET", Events: []mail.Event{ev}, Amount: euros(8800)}}
	return m
}

func config(url string) Config {
	return Config{URL: url, From: "Tickets <tickets@shop.example>", PublicURL: "https://tickets.example/base/", ConsoleURL: "https://office.example"}
}

// parsed is a message as a mail program reads it.
type parsed struct {
	raw                           string
	header                        netmail.Header
	subject, text, html, calendar string
	images                        map[string][]byte // by Content-ID
}

func written(m *mail.Message) *parsed {
	return parse(must(must(New(config("file://unused"))).encode(m, m.To, time.Now())))
}

func parse(raw []byte) *parsed {
	m := must(netmail.ReadMessage(bytes.NewReader(raw)))
	p := &parsed{raw: string(raw), header: m.Header, subject: must(new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))), images: map[string][]byte{}}
	p.read(textproto.MIMEHeader(m.Header), m.Body)
	return p
}

func (p *parsed) read(h textproto.MIMEHeader, body io.Reader) {
	if h.Get("Content-Transfer-Encoding") == "base64" {
		body = base64.NewDecoder(base64.StdEncoding, body)
	}
	content := must(io.ReadAll(body))
	switch kind, params, _ := mime.ParseMediaType(h.Get("Content-Type")); kind {
	case "text/plain":
		p.text = string(content)
	case "text/html":
		p.html = string(content)
	case "text/calendar":
		p.calendar = string(content)
	case "image/png":
		p.images[h.Get("Content-ID")] = content
	default:
		parts := multipart.NewReader(bytes.NewReader(content), params["boundary"])
		for part, err := parts.NextPart(); err != io.EOF; part, err = parts.NextPart() {
			p.read(must(part, err).Header, part)
		}
	}
}

// shownImages returns the images that the HTML refers to, in its order.
func (p *parsed) shownImages() (all []image.Image) {
	for _, m := range regexp.MustCompile(`src="(?:cid:)?([^"]*)"`).FindAllStringSubmatch(p.html, -1) {
		all = append(all, must(png.Decode(bytes.NewReader(p.images["<"+m[1]+">"]))))
	}
	return all
}

func (p *parsed) calendarLines() []string {
	return strings.FieldsFunc(strings.ReplaceAll(p.calendar, "\r\n ", ""), func(r rune) bool { return r == '\r' || r == '\n' })
}

// structure returns the names of all headers, elements, attributes and calendar properties.
func (p *parsed) structure() []string {
	names := slices.Sorted(maps.Keys(p.header))
	for n := range must(html.Parse(strings.NewReader(p.html))).Descendants() {
		if n.Type == html.ElementNode && n.Data != "br" && n.Data != "span" { // an address has any number of lines
			names = append(names, n.Data)
			for _, a := range n.Attr {
				names = append(names, a.Key)
			}
		}
	}
	for _, line := range p.calendarLines() {
		name, _, _ := strings.Cut(line, ":")
		names = append(names, name)
	}
	return names
}

func wantAll(t *testing.T, text string, pieces ...string) {
	t.Helper()
	for _, piece := range pieces {
		if !strings.Contains(text, piece) {
			t.Errorf("%q is not in:\n%s", piece, text)
		}
	}
}

func TestEveryKindInEveryLanguage(t *testing.T) {
	withTickets := []string{orderURL, "tkt_9x2m_000", "tkt_9x2m_001", "K7M-4QX", "19:30", "12 Mill Quay", "https://riverside.example/terms", "https://riverside.example/privacy"}
	wanted := map[mail.Kind][]string{
		mail.Tickets: withTickets, mail.OrderChanged: withTickets, mail.EventPostponed: withTickets,
		mail.OrderCancelled: {"K7M-4QX"}, mail.EventCancelled: {"The leading actor is ill."}, mail.OrderLinks: {orderURL},
		mail.WaitlistOffer: {"https://tickets.example/base/?event=riverside:2030-05-01:19:30#offer=OFFER", "IST"},
		mail.QueueAdmitted: {"#offer=TURN", "IST", "117", "118", "246"},
		mail.GuestCode:     {"048213"}, mail.StaffSignIn: {"https://office.example/console/sign-in#TOKEN"},
	}
	subjects := map[string]bool{}
	for i, kind := range kinds {
		for language, dir := range map[string]string{"en": "ltr", "de": "ltr", "es": "ltr", "fr": "ltr", "ar": "rtl"} {
			m := sample(kind)
			m.Language = language
			p := written(m)
			wantAll(t, p.text, wanted[kind]...)
			wantAll(t, p.html, wanted[kind]...)
			wantAll(t, p.html, fmt.Sprintf(`<html lang=%q dir=%q>`, language, dir))
			wantAll(t, p.subject, m.Code)
			if subjects[p.subject] || strings.Contains(p.text, "%!") || strings.Contains(p.html, "ZgotmplZ") || !isASCII(p.raw) ||
				len(p.shownImages()) != len(p.images) || (p.calendar != "") != (i < 5) {
				t.Errorf("%s in %s:\n%s", kind, language, p.raw)
			}
			subjects[p.subject] = true
		}
	}
}

func TestHeaders(t *testing.T) {
	p := written(sample(mail.Tickets))
	for name, want := range map[string]string{
		"From": `"Riverside Theatre" <tickets@shop.example>`, "To": `"Ada Lovelace" <ada@buyer.example>`,
		"Reply-To": `"Riverside Theatre" <office@riverside.example>`, "Message-ID": "<abc123@shop.example>", "Auto-Submitted": "auto-generated",
	} {
		if got := p.header.Get(name); got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
	if h := written(sample(mail.StaffSignIn)).header; h.Get("From") != `"Tickets" <tickets@shop.example>` || h.Get("Reply-To") != "" {
		t.Errorf("without a venue: %v", h)
	}
}

func TestQRCodesAreOpaqueAndHaveAQuietZone(t *testing.T) {
	shown := written(sample(mail.Tickets)).shownImages()[1:] // after the logo
	for i, ticket := range tickets(2) {
		want := must(qr.Encode(ticket.QRCode, qr.M, qr.Unicode))
		side := want.Bounds().Dx() + 8
		scale := shown[i].Bounds().Dx() / side
		for n := range side * side {
			x := n % side
			y := n / side
			red := uint32(0xffff)
			if image.Pt(x-4, y-4).In(want.Bounds()) {
				red, _, _, _ = want.At(x-4, y-4).RGBA()
			}
			if r, _, _, a := shown[i].At(x*scale, y*scale).RGBA(); r != red || a != 0xffff {
				t.Fatalf("ticket %d differs at module %d, %d", i, x, y)
			}
		}
	}
}

func TestLargeMessagesAreNotClipped(t *testing.T) {
	many := sample(mail.Tickets)
	wordy := sample(mail.Tickets)
	links := sample(mail.OrderLinks)
	many.Orders[0].Events[0].Tickets = tickets(500)
	links.Orders = slices.Repeat(links.Orders, 50)
	long := tickets(500)
	for i := range long {
		long[i].Name, long[i].Section = strings.Repeat("劇", 300), strings.Repeat("場", 300)
	}
	wordy.Orders[0].Events[0].Tickets = long
	for m, images := range map[*mail.Message]int{many: 21, wordy: 11, links: 1} {
		m.Language = "ar"
		p := written(m)
		size := strings.Index(p.raw, "image/png") - strings.Index(p.raw, "text/html")
		if size > 100_000 || len(p.raw) > 250_000 || len(p.images) != images {
			t.Errorf("%d bytes of HTML, %d in all, %d images instead of %d", size, len(p.raw), len(p.images), images)
		}
		wantAll(t, p.html, orderURL)
	}
}

func TestCalendarFollowsTheOrder(t *testing.T) {
	moved, off := sample(mail.EventPostponed), sample(mail.EventCancelled)
	moved.Orders[0].Sequence = 1
	off.Orders[0].Sequence = 2
	ev := &moved.Orders[0].Events[0]
	ev.StartsAt = time.Date(2030, 6, 2, 0, 0, 0, 0, ev.StartsAt.Location())
	ev.AllDay = true // in UTC, the day before
	uids := regexp.MustCompile(`UID:\S+`)
	first := written(sample(mail.Tickets))
	uid := uids.FindString(first.calendar)
	wantAll(t, first.calendar, "DTSTART:20300501T183000Z\r\n", "SEQUENCE:0", "STATUS:CONFIRMED", `LOCATION:Riverside Theatre\, 12 Mill Quay\, Dublin 2`, "ORGANIZER:mailto:tickets@")
	wantAll(t, written(moved).calendar, uid, "DTSTART;VALUE=DATE:20300602\r\n", "SEQUENCE:1")
	wantAll(t, written(sample(mail.OrderCancelled)).calendar, uid, "STATUS:CANCELLED")
	if strings.Contains(strings.Join(first.calendarLines(), ""), "SECRET") {
		t.Error("the calendar has the order's link")
	}

	ev.EventID = "second-night"
	off.Orders[0].Events = append(off.Orders[0].Events, *ev)
	p := written(off)
	wantAll(t, p.calendar, "SEQUENCE:2", "STATUS:CANCELLED", "STATUS:CONFIRMED")
	wantAll(t, p.text, "tkt_9x2m_001", "?event=second-night#order=")
	if both := uids.FindAllString(p.calendar, -1); len(both) != 2 || both[0] != uid || both[1] == uid {
		t.Errorf("%q after %s", both, uid)
	}
}

// withText puts a text wherever buyers and organizers can.
func withText(kind mail.Kind, text string) *mail.Message {
	m := sample(kind)
	m.Name = text
	m.Venue.Name = text
	m.Venue.Address = text
	m.Venue.ContactEmail = text
	m.Venue.TermsURL = text
	m.Language = text
	ev := m.Event
	if m.Orders != nil {
		ev = &m.Orders[0].Events[0]
		m.Orders[0].Tax = &tax.Breakdown{Rates: []tax.Item{{Name: text}}}
	}
	if ev != nil {
		ev.EventID = text
		ev.Name = text
		ev.CancelReason = text
		ev.Venue = m.Venue
		for i := range ev.Tickets {
			ev.Tickets[i] = mail.Ticket{QRCode: "code", Section: text, Row: text, Number: text, Area: strings.Repeat(text, i), Category: text, Type: text, Name: text}
		}
	}
	return m
}

func TestTextStaysText(t *testing.T) {
	for _, kind := range kinds {
		want := written(withText(kind, "harmless")).structure()
		for _, text := range []string{
			"x\r\nBcc: eve@other.example\r\n\r\nbody", "x\rATTENDEE:eve\nEND:VEVENT\u2028\x00\xff\u202e", `x" <eve@other.example>, "y`, `é", eve@other.example (`, `é\`,
			`"><script>alert(1)</script></title><img src=x onerror=y>`, "javascript:alert(1)", "=?utf-8?q?x=0D=0ABcc:_eve?=", `=\?utf-8?q?x=0D=0A?=`, strings.Repeat("x", 2000),
		} {
			p := written(withText(kind, text))
			if got := p.structure(); !slices.Equal(got, want) {
				t.Errorf("%s with %q:\n%v\nwant %v", kind, text, got, want)
			}
			for name, address := range map[string]string{"To": "ada@buyer.example", "From": "tickets@shop.example"} {
				if list, err := p.header.AddressList(name); err != nil || len(list) != 1 || list[0].Address != address || strings.ContainsAny(list[0].Name, "\r\n") {
					t.Errorf("%s with %q: %s is %v, %v", kind, text, name, list, err)
				}
			}
			if strings.ContainsAny(p.subject, "\r\n\u202e") || slices.ContainsFunc(strings.Split(p.raw, "\r\n"), func(line string) bool { return len(line) > 998 }) {
				t.Errorf("%s with %q: a line is too long, or the subject is %q", kind, text, p.subject)
			}
		}
	}
}

func TestPreviewIncludesTheImages(t *testing.T) {
	_, page, err := Preview(sample(mail.Tickets), "https://tickets.example/base")
	if err != nil || strings.Count(page, `src="data:image/png;base64,`) != 3 || !strings.Contains(page, orderURL) {
		t.Errorf("%v: %s", err, page)
	}
}

func TestCorrectedTimeZoneIsNeitherANewDateNorASale(t *testing.T) {
	m := sample(mail.Tickets)
	m.ZoneCorrected = true
	if p := written(m); !strings.Contains(p.text, "time zone") || strings.Contains(p.text, "moved") || strings.Contains(p.text, "Thank you") {
		t.Errorf("%s:\n%s", p.subject, p.text)
	}
}

func TestMessagesAboutASeason(t *testing.T) {
	for kind, c := range map[mail.Kind]struct {
		night func(*mail.Event) // changes the one that the message is about
		codes int
		says  string
	}{
		mail.Tickets:        {nil, 2, "season pass"},
		mail.OrderChanged:   {func(ev *mail.Event) { ev.Tickets[0].Number = "99" }, 0, "Seat\u00a099"},
		mail.EventPostponed: {func(*mail.Event) {}, 0, "moved to Wednesday, 8 May"},
		mail.EventCancelled: {func(ev *mail.Event) {
			ev.Tickets = nil
			ev.Cancelled = true
		}, 0, "the others stay valid"},
	} {
		m := sample(mail.Tickets)
		o := &m.Orders[0]
		topic := "Season 2030"
		m.Kind = kind
		m.Logo = venue.Logo{}
		o.Package.DisplayName = topic
		o.Passes = tickets(2)
		o.Events = slices.Repeat(o.Events, 19)
		for i := range o.Events {
			ev := &o.Events[i]
			ev.StartsAt = ev.StartsAt.AddDate(0, 0, i)
			ev.Name = fmt.Sprint("Match ", i)
			ev.Tickets = tickets(2)
			ev.Unchanged = c.night != nil && i != 7
			ev.Tickets[0].OnPass = true
			ev.Tickets[1].OnPass = true
		}
		if c.night != nil {
			c.night(&o.Events[7])
			topic = "Match 7"
		}
		if p := written(m); len(p.images) != c.codes || !strings.HasSuffix(p.subject, topic) || !strings.Contains(p.text, c.says) || strings.Contains(p.text, "Match 8") != (c.night == nil) {
			t.Errorf("%s, with %d codes:\n%s", p.subject, len(p.images), p.text)
		}
	}
	if p := written(sample(mail.RenewalOffer)); !strings.Contains(p.text, "19:30&package=all#offer=TURN") {
		t.Error(p.text)
	}
}
