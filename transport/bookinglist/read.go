package bookinglist

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// The reader scans the lines to learn about the file as a whole (survey), and again to add each line to a draft of its booking. A
// question (r.Ask) stops the whole import until the user answers it, a problem (r.reject) leaves out one booking, and a warning
// only informs.

// Read reads a file. Lines with the same order and event are one booking, and so are those of a stay. An error means that nothing may be imported.
//
// If the file's content is the reason, the error is an *UnclearError. If the file could at least be opened as a table, Read also
// returns a List that describes its sheets and columns, without bookings. If no header was recognized, the columns are taken from the
// row that looks most like a header.
func Read(data []byte, o Options) (*List, error) { return ReadContext(context.Background(), data, o) }

// maxProblems is how many lines may be unreadable. A file with more is not a list of bookings.
const maxProblems = 100_000

// ReadContext is like Read, but stops when ctx ends, and returns its error.
func ReadContext(ctx context.Context, data []byte, o Options) (*List, error) {
	data, err := spreadsheet.Decode(data, o.Charset)
	if err != nil {
		return nil, err
	}
	var r *reader
	s, err := spreadsheet.Open(ctx, data, layout, spreadsheet.Options{Sheet: o.Sheet, Columns: o.Columns, Review: func(s *spreadsheet.Sheet) error {
		r = newReader(s, &o)
		return r.reviewColumns()
	}})
	if err != nil {
		return nil, spreadsheet.Explain(err)
	}
	if isReadableExport(s) {
		return describe(s), errReadableExport(s)
	}
	if s.Header.Number == 0 {
		s.Ask(1, "column", "", "no header was found: a line must name the columns, such as order_reference, seat_id, name, email, booked_at, price. If the order has another name, choose %s for its column",
			spreadsheet.Choice("order_reference"))
		return describe(s.Likely(o.Columns)), s.Err()
	}

	if err := cmp.Or(r.read(), ctx.Err()); err != nil {
		return nil, err
	}
	list := describe(s)
	list.Guessed = spreadsheet.Guesses(&r.amounts, r.dates)
	if err := s.Err(); err != nil {
		return list, err
	}
	list.Bookings = r.result()
	list.Problems, list.Grouped = r.listProblems()
	list.Warnings = s.Warnings
	return list, nil
}

func newReader(s *spreadsheet.Sheet, o *Options) *reader {
	return &reader{
		Sheet:        s,
		o:            o,
		dates:        s.Dates(o.Dates),
		statuses:     spreadsheet.Keyed(o.Statuses),
		products:     spreadsheet.Keyed(o.Products),
		eventIDs:     spreadsheet.Keyed(o.Performances),
		verdicts:     map[cellKey]verdict{},
		performances: map[string]*performance{},
		events:       map[string]*event{},
		charts:       map[string]*placeIndex{},
		series:       map[string]*series{},
		listed:       map[string]*engine.Event{},
		planned:      map[int]*plannedLine{},
		zones:        map[string]*time.Location{},
		seated:       map[string]bool{},
		areas:        map[areaKey]string{},
		currencies:   map[int]string{},
		byReference:  map[string]*order{},
		seats:        map[[2]string]int{},
		conflicts:    newConflicts(s),
		amounts:      spreadsheet.Amounts{Decimal: o.Decimal},
	}
}

// describe returns a list that only says how a sheet is read.
func describe(s *spreadsheet.Sheet) *List {
	list := &List{Sheet: s.Sheet, Sheets: s.Sheets, Columns: make([]Column, len(s.Columns)), Samples: make([][]string, len(s.Columns))}
	for at, c := range s.Readings() {
		list.Columns[at] = Column{c.Header, c.Field, c.Example}
		list.Samples[at] = c.Samples
	}
	return list
}

type reader struct {
	*spreadsheet.Sheet
	o                            *Options
	statuses, products, eventIDs map[string]string // the mappings of o, with keys as spreadsheet.Key returns them

	// From the header:
	kept        []keptColumn
	currencies  map[int]string // the sign or code in the header of each column with amounts
	currency    string         // the user's choice, or else the first one in a header
	totalHeader string
	datesInUTC  bool
	nights      layoutOfNights

	// From survey, the first scan of the lines:
	lines        int
	dates        *spreadsheet.Dates
	amounts      spreadsheet.Amounts
	performances map[string]*performance
	seated       map[string]bool // products that have a seat in some line
	conflicts    conflicts
	planned      map[int]*plannedLine // by line

	// Caches:
	verdicts map[cellKey]verdict
	events   map[string]*event
	charts   map[string]*placeIndex // by their SHA-256
	series   map[string]*series
	listed   map[string]*engine.Event
	zones    map[string]*time.Location
	areas    map[areaKey]string

	// From the scan that builds the bookings:
	orders      []*order
	byReference map[string]*order
	drafts      []*draft
	last        *draft
	seats       map[[2]string]int // the line of each seat, by event and seat
	tickets     int
	problems    []lineProblem

	// Warnings that may apply to many lines, and are reported once at the end:
	ended       spreadsheet.Repeated
	skipped     spreadsheet.Repeated
	extras      spreadsheet.Repeated
	cut         spreadsheet.Repeated
	reduced     spreadsheet.Repeated
	free        spreadsheet.Repeated
	foreign     spreadsheet.Repeated
	unmailable  spreadsheet.Repeated
	differ      []string // metadata keys whose values differ within an order
	firstDiffer int
}

type order struct {
	bookings []*draft // one for each event or stay
	charges  []charge
	flawed   bool // a line of it could not be split into cells
}

// A draft is a booking whose lines are being read.
type draft struct {
	Booking
	row       int
	rejected  bool
	hasJSON   bool
	extra     string // its first product that was taken for an Extra by its name alone
	attendees []attendee
	varying   []string // the metadata keys of the columns in which its lines have different e-mail addresses
	// Some files repeat the whole booking's quantity on each seat's line. A quantity that differs from its line's seats is noted
	// here, and the booking must end up with exactly that many tickets.
	quantity, quantityRow int
	quantityEvent         *event

	root           *plannedLine // nil if the booking can have only one event
	nights         []*event
	pieced         bool // its lines have different nights
	exportedNights int  // 0 unless Usher has exported it as a stay
}

type lineProblem struct {
	row int
	err error
}

// read leaves the bookings, the problems and the questions in r. It asks as many questions at once as it can.
func (r *reader) read() error {
	if !r.checkHeader() {
		return nil
	}
	if err := r.survey(); err != nil {
		return err
	}
	if err := r.planLines(); err != nil {
		return err
	}
	r.learnAmounts()

	for row := range r.Lines() {
		r.line(row)
		if r.o.MaxTickets > 0 && r.tickets > r.o.MaxTickets {
			return r.tooLong()
		}
		if len(r.problems) > maxProblems {
			r.Ask(r.problems[0].row, "", "", "more than %d lines cannot be read, starting with this one: %s", maxProblems, r.problems[0].err)
			return nil
		}
	}

	if r.lines == 0 {
		r.Ask(r.Header.Number, "", "", "there are no bookings below the header")
	}
	for _, b := range r.drafts {
		if len(b.Tickets) == 0 && b.extra != "" && !b.rejected {
			r.Ask(b.row, "product", b.extra, "order %s would get no ticket for %s. Choose %s if it is standing room, or %s if it is not a ticket",
				spreadsheet.Quote(b.OrderReference), spreadsheet.Quote(b.extra), spreadsheet.AnyArea, spreadsheet.Choice(Extra))
		}
	}
	r.settle()
	return nil
}

func (r *reader) tooLong() error {
	return fmt.Errorf("%w: at most %d are allowed", ErrTooLong, r.o.MaxTickets)
}

var placeFields = []int{colSeat, colNumber, colArea, colProduct, colQuantity, colRoom, colRooms}

// checkHeader reports whether the lines can be read, and sets the fields that come from the header.
func (r *reader) checkHeader() bool {
	line := r.Header.Number
	for _, status := range slices.Sorted(maps.Keys(r.o.Statuses)) {
		if mapped := r.o.Statuses[status]; mapped != Import && mapped != Skip {
			r.Ask(line, "status", status, "the status %s can be %s or %s, not %s", spreadsheet.Quote(status), spreadsheet.Choice(Import), spreadsheet.Choice(Skip), spreadsheet.Quote(mapped))
		}
	}
	for _, other := range r.Others {
		if other.Has(placeFields...) {
			r.AskWhichSheet(other)
		}
	}
	r.findKept()
	r.findCurrencies()
	r.checkPaid()
	r.datesInUTC = r.Has(colBookedAt) && slices.Contains([]string{"UTC", "GMT"}, strings.ToUpper(r.Columns[r.At(colBookedAt)].Unit()))
	switch {
	case !r.Has(placeFields...) && r.o.AreaID == "":
		r.Ask(line, "column", "", "no seat column was found: use seat_id, or row and seat; for standing areas, use area_id and quantity. "+
			"If the file lists orders, export their tickets or positions instead. If a column has another name, choose %s for it", spreadsheet.Choice("seat_id"))
	case !r.Has(colEvent, colEventDate) && r.o.EventID == "":
		r.Ask(line, "event", "", "there is no event column, and no event was chosen")
	default:
		return true
	}
	return false
}

// survey determines what no single line reveals: formats, events, which products have seats, and which lines may cancel others.
func (r *reader) survey() error {
	var names []string
	for row := range r.Lines() {
		r.lines++
		if r.o.MaxTickets > 0 && r.lines > r.o.MaxTickets {
			return r.tooLong()
		}
		if row.Flaw != "" || isHeading(row) {
			continue
		}
		for _, field := range []int{colArrival, colDeparture, colThrough, colBookedAt, colEventDate} {
			r.dates.Learn(r.Text(row, field))
		}
		if product := r.Text(row, colProduct); product != "" && !r.seated[product] && r.namesSeat(row) {
			r.seated[strings.Clone(product)] = true
		}

		name, p := r.performanceOf(row)
		invalidatedBy := r.invalidatedBy(row)
		r.noteStatus(row, name, invalidatedBy)
		r.checkTicketNumber(row, name)
		if r.performances[name] == nil && invalidatedBy < 0 {
			if len(names) == maxPerformances {
				r.Ask(row.Number, "", "", "the file names more than %d events", maxPerformances)
				break
			}
			names = append(names, name)
			r.performances[name] = &p
		}
	}
	return r.matchEvents(names)
}

func (r *reader) namesSeat(row spreadsheet.Row) bool {
	return r.Text(row, colSeat) != "" || r.Text(row, colNumber) != "" || r.Text(row, colRoom) != ""
}

func isHeading(row spreadsheet.Row) bool { return strings.Contains(spreadsheet.Only(row), " ") }

func (r *reader) line(row spreadsheet.Row) {
	reference := r.Text(row, colOrder)
	switch {
	case row.Flaw != "":
		r.rejectUnknown(row, reference, row.Flaw)
	case isHeading(row):
		r.Refuse(row.Number, fmt.Errorf("%s is not a ticket. If it says something about the lines below, such as their event, put that into a column. Then delete the line", spreadsheet.Quote(spreadsheet.Only(row))))
	case spreadsheet.TotalOf(reference) != "" && !r.namesSeat(row):
		r.Refuse(row.Number, fmt.Errorf("%s may be a total. Delete the line if it is, or else give the order another number", spreadsheet.Quote(reference)))
	case reference == "" && r.invalidatedBy(row) < 0:
		r.rejectUnknown(row, "", "it has no order number")
	case spreadsheet.IsShortened(reference):
		r.reject(nil, row.Number, fmt.Errorf("a spreadsheet has truncated the order number to %s: format the column as text, and save it again", reference))
	default:
		o := r.order(reference)
		c := charge{row: row.Number, count: 1, price: none, total: none}
		err := r.addLine(row, o, &c)
		if chargeErr := r.readCharge(row, &c); err == nil {
			err = chargeErr
		}
		if err != nil && c.booking != nil && !errors.Is(err, errAsked) {
			r.reject(c.booking, row.Number, err)
		}
		o.charges = append(o.charges, c)
		r.last = c.booking
	}
}

// addLine adds all of a line but its money to its booking. It sets lineCharge.booking, unless the line is left out.
func (r *reader) addLine(row spreadsheet.Row, o *order, lineCharge *charge) error {
	// Leave the line out if it is cancelled, or if its event or its product is not wanted.
	if at := r.invalidatedBy(row); at >= 0 {
		r.ended.Add(row.Number, "")
		if n, _ := r.quantity(row); n > 0 {
			lineCharge.count = n
		}
		return nil
	}
	name, _ := r.performanceOf(row)
	p := r.performances[name]
	if p == nil || p.event == nil {
		r.skipped.Add(row.Number, spreadsheet.Quote(name)+" was left out")
		return nil
	}
	line := cmp.Or(r.planned[row.Number], &plannedLine{nights: []*event{p.event}})
	if line.err != nil {
		lineCharge.booking = r.draft(o, row, p.event)
		return line.err
	}
	sold, err := r.goodsOf(row, line.nights[0].places)
	if sold.area == Skip {
		r.skipped.Add(row.Number, spreadsheet.Quote(cmp.Or(r.Text(row, colProduct), r.Text(row, colArea), r.Text(row, colSection)))+" was left out")
		return nil
	}

	// The booking is set before an error about the goods is returned, so that the caller can reject it.
	r.checkStillValid(row, name)
	b := r.draft(o, row, p.event)
	lineCharge.booking = b
	if err != nil {
		return err
	}

	// Add the tickets, and note in the charge which of them belong to this line.
	lineCharge.first = len(b.Tickets)
	lineCharge.count = sold.count
	if product := r.Text(row, colProduct); product+sold.area != "" && r.nights == oneEvent {
		lineCharge.what = product + "\n" + sold.area
	}
	if sold.area == Extra {
		if product := r.Text(row, colProduct); b.extra == "" && r.products[spreadsheet.Key(product)] == "" && extras.MatchString(spreadsheet.Phrase(product)) {
			b.extra = strings.Clone(product)
		}
		r.extras.Add(row.Number, spreadsheet.Quote(r.Text(row, colProduct))+" is not a ticket; its price counts towards its order's amount")
	} else {
		err = r.addTickets(row, b, line.nights, sold)
		lineCharge.count = cmp.Or(len(sold.seats), sold.count)
		if r.nights == byDates && (r.Has(colArrival) || p.event.isNight()) { // a room has a price for each night, and a passenger one fare
			lineCharge.count *= len(line.nights)
		}
	}
	lineCharge.tickets = len(b.Tickets) - lineCharge.first
	r.tickets += lineCharge.tickets

	err = cmp.Or(err, r.addBuyer(row, b), r.addDate(row, b, p.event), r.addKept(row, b))
	if lineCharge.tickets > 0 {
		r.noteAttendee(row, b)
	}
	return err
}

// addTickets adds a line's tickets for all its nights. sold is what it sells on the first.
func (r *reader) addTickets(row spreadsheet.Row, b *draft, nights []*event, sold goods) (err error) {
	b.addNights(nights)
	for i, e := range nights {
		if i > 0 && e.places != nights[i-1].places {
			sold, err = r.goodsOf(row, e.places)
		}
		if err == nil && (sold.area == Extra || sold.area == Skip) {
			err = fmt.Errorf("the chart of %s lacks its area", e.id)
		}
		if err == nil {
			err = r.addGoods(row, b, e, sold)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) order(reference string) *order {
	o := r.byReference[reference]
	if o == nil {
		o = new(order)
		r.orders = append(r.orders, o)
		r.byReference[strings.Clone(reference)] = o
	}
	return o
}

// reject notes a line's problem, and omits the whole order of b, which may be nil. Importing half a booking would block importing
// the rest later.
func (r *reader) reject(b *draft, row int, err error) {
	if b != nil {
		b.rejected = true
	}
	r.problems = append(r.problems, lineProblem{row, err})
}

// rejectUnknown omits every booking that a line may belong to. A line without an order number may continue the order above, as
// merged cells do.
func (r *reader) rejectUnknown(row spreadsheet.Row, reference, text string) {
	if reference != "" {
		o := r.order(reference)
		o.flawed = true
		for _, b := range o.bookings {
			b.rejected = true
		}
	} else if r.last != nil && !r.last.rejected && r.maySell(row) {
		r.last.rejected = true
		text += fmt.Sprintf("; it may belong to order %s above, which is left out too", r.last.OrderReference)
	}
	r.reject(nil, row.Number, errors.New(text))
}

func (r *reader) maySell(row spreadsheet.Row) bool {
	return row.Flaw != "" || r.Text(row, colSeat)+r.Text(row, colNumber)+r.Text(row, colRoom)+r.Text(row, colArrival)+r.Text(row, colArea)+r.Text(row, colProduct) != ""
}
