package bookinglist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// goods is what a line sells: seats, places in an area, or an extra, such as a programme, which admits nobody.
type goods struct {
	seats []string
	area  string // an area's id, or Extra or Skip
	count int    // from the quantity column; without one, the number of seats, or 1
}

// errAsked means that a question was recorded, which stops the import.
var errAsked = errors.New("asked")

func (r *reader) goodsOf(row spreadsheet.Row, places *placeIndex) (g goods, err error) {
	if r.products[spreadsheet.Key(r.Text(row, colProduct))] == Skip {
		return goods{area: Skip}, nil
	}
	if r.Text(row, colRoom) != "" {
		g, err = r.roomsOf(row, places)
	} else {
		g.seats, err = r.seatsOf(row, places)
	}
	if err == nil && g.seats == nil && g.area == "" {
		g.area, err = r.areaOf(row, places)
	}
	g.count = max(1, len(g.seats), g.count)
	if err != nil {
		return g, err
	}
	n, err := r.quantity(row)
	g.count = cmp.Or(n, g.count)
	return g, err
}

func (r *reader) roomsOf(row spreadsheet.Row, places *placeIndex) (g goods, _ error) {
	for name := range strings.FieldsFuncSeq(r.Text(row, colRoom), separatesSeats) {
		name = strings.TrimSpace(name)
		seat, area, err := places.room(name)
		switch {
		case err == errNoRoom:
			header := r.Columns[r.At(colRoom)].Header
			return g, spreadsheet.NeedsMapping(header, "the chart has no room %s. If column %s has room types, choose %s; if it counts rooms, choose %s",
				spreadsheet.Quote(name), spreadsheet.Quote(header), spreadsheet.Choice("area_id"), spreadsheet.Choice("rooms"))
		case err != nil:
			return g, err
		case g.count > 0 && area != g.area:
			return g, errors.New("its rooms are of different types: give each a line")
		case g.count == engine.MaxSeatsPerHold:
			return g, fmt.Errorf("it has more than %d rooms", engine.MaxSeatsPerHold)
		case seat != "":
			g.seats = append(g.seats, seat)
		}
		g.area = area
		g.count++
	}
	return g, nil
}

// quantity returns 0 if a line does not say.
func (r *reader) quantity(row spreadsheet.Row) (int, error) {
	places, placesErr := r.countIn(row, colQuantity)
	rooms, roomsErr := r.countIn(row, colRooms)
	if places != 0 && rooms != 0 && places != rooms {
		header := r.Columns[r.At(colQuantity)].Header
		return 0, spreadsheet.NeedsMapping(header, "it has %d rooms, but column %s has %d. To go by the rooms, choose %s", rooms, spreadsheet.Quote(header), places, spreadsheet.Choice(spreadsheet.Metadata))
	}
	return max(places, rooms), cmp.Or(placesErr, roomsErr)
}

func (r *reader) countIn(row spreadsheet.Row, field int) (sum int, _ error) {
	text := r.Text(row, field)
	for _, at := range r.All(field) {
		if cell := spreadsheet.UnescapeFormula(row.Cell(at)); !spreadsheet.IsBlank(cell) {
			n, ok := spreadsheet.Count(cell, engine.MaxSeatsPerHold)
			sum += n
			if !ok {
				text = cell
				sum = 0
				break
			}
		}
	}
	switch {
	case sum == 0 && text != "":
		return 0, fmt.Errorf("%s is not a number of places from 1 to %d", spreadsheet.Quote(text), engine.MaxSeatsPerHold)
	case sum > engine.MaxSeatsPerHold:
		return 0, fmt.Errorf("it has more than %d places", engine.MaxSeatsPerHold)
	}
	return sum, nil
}

// seatsOf returns the ids of a line's seats. An id that is not in the chart is taken for the other system's internal id, and row
// and number count instead.
func (r *reader) seatsOf(row spreadsheet.Row, places *placeIndex) (ids []string, _ error) {
	for id := range strings.FieldsFuncSeq(r.Text(row, colSeat), separatesSeats) {
		ids = append(ids, strings.Clone(strings.TrimSpace(id)))
		if len(ids) > engine.MaxSeatsPerHold {
			return nil, fmt.Errorf("it has more than %d seats", engine.MaxSeatsPerHold)
		}
	}

	number := r.Text(row, colNumber)
	if number == "" && ids == nil && r.Text(row, colRow) != "" {
		return nil, errors.New("it has a row, but no seat")
	}
	if number == "" {
		return ids, nil
	}

	// Row and number can be compared only with a single id, and only if the event's seats are known.
	if len(ids) > 1 {
		return ids, nil
	}
	if len(ids) == 1 && len(places.ids) == 0 {
		return ids, nil
	}

	id, err := places.find(cmp.Or(r.Text(row, colSection), r.Text(row, colArea)), r.Text(row, colRow), number)
	switch {
	case ids == nil || !places.ids[ids[0]]:
		return []string{id}, err
	case err == nil && id != ids[0]:
		header := r.Columns[r.At(colSeat)].Header
		r.Ask(row.Number, "column", header, "column %s names seat %s, but row and number name %s. To go by row and number, choose %s",
			spreadsheet.Quote(header), ids[0], id, spreadsheet.Choice(spreadsheet.Metadata))
		return nil, errAsked
	}
	return ids, nil
}

func separatesSeats(c rune) bool { return c == ',' || c == ';' }

const extraWords = `programmes?|programs?|programmheft|booklet|parking( pass| ticket| space)?|parkplatz|parkticket|donation|spende|donacion|merchandise|merch|t shirt|shirt|` +
	`hoodie|poster|drinks?( voucher| token)?|getrank|cloakroom|garderobe|shipping|postage|versand|versandkosten|insurance|gift (card|voucher)|gutschein`

var (
	extras = regexp.MustCompile(`^(` + extraWords + `|don|((booking|service|handling|processing|payment|transaction|delivery|shipping) )?fee|` +
		`(buchungs|service|bearbeitungs|vorverkaufs|system|zahlungs|versand)?gebuhr)$`)
	// mayBeExtra matches names that may or may not include admission, such as "Ticket + Drink".
	mayBeExtra = regexp.MustCompile(`\b(` + extraWords + `|fee|\w*gebuhr)\b`)
	standing   = regexp.MustCompile(`^(general admission|ga|standing( room| area| ticket| only)?|stehplatz|stehplatze|debout|de pie)$`)
)

// areaOf returns the area of a line without a seat, or Extra or Skip. If it finds none, it asks the user, unless the line has
// more likely lost its seat, which is an error.
func (r *reader) areaOf(row spreadsheet.Row, places *placeIndex) (string, error) {
	product, section := r.Text(row, colProduct), r.Text(row, colSection)
	name := cmp.Or(r.Text(row, colArea), section, product)
	area := r.Text(row, colArea)

	if id := r.areas[areaKey{places, [3]string{area, section, product}}]; id != "" {
		return id, nil
	}
	id := r.findArea(places, area, section, product)
	nothingToChoose := name == "" && len(places.areas) == 0
	switch {
	case id != "":
		r.areas[areaKey{places, [3]string{strings.Clone(area), strings.Clone(section), strings.Clone(product)}}] = id
		return id, nil
	case r.seated[product] || nothingToChoose:
		return "", errors.New("it has no seat")
	case name == "":
		r.Ask(row.Number, "area", "", "it has no seat. If such lines are standing room, choose their area: %s", places.areaList())
	default:
		r.Ask(row.Number, "product", name, "%s has no seat, and is not one of the standing areas (%s). Choose %s if it is standing room, %s if it is not a ticket, or %s to leave it out",
			spreadsheet.Quote(name), places.areaList(), spreadsheet.AnyArea, spreadsheet.Choice(Extra), spreadsheet.Choice(Skip))
	}
	return "", errAsked
}

type areaKey struct {
	chart *placeIndex
	cells [3]string
}

// findArea returns the id of an area, Extra or Skip, or "" if the names leave a doubt.
func (r *reader) findArea(places *placeIndex, area, section, product string) string {
	for _, name := range []string{product, area, section} {
		if mapped := r.products[spreadsheet.Key(name)]; mapped == Extra || mapped == Skip {
			return mapped
		} else if mapped != "" {
			return cmp.Or(places.area(mapped), mapped)
		}
	}

	location := cmp.Or(area, section)
	if id := places.area(cmp.Or(location, product)); id != "" {
		return id
	}

	// A product can be an extra only if the line names no location, and no line gives that product a seat.
	onlyUnseatedProduct := location == "" && !r.seated[product]
	switch {
	case area != "" && !places.known: // without a chart, the name is taken for an id
		return strings.Clone(area)
	case onlyUnseatedProduct && extras.MatchString(spreadsheet.Phrase(product)):
		return Extra
	case onlyUnseatedProduct && mayBeExtra.MatchString(spreadsheet.Phrase(product)):
		return ""
	case r.o.AreaID != "" && area == "":
		return cmp.Or(places.area(r.o.AreaID), r.o.AreaID)
	case len(places.areas) == 1 && places.meansStanding(cmp.Or(location, product)):
		return places.areas[0].AreaID
	}
	return ""
}

func (x *placeIndex) meansStanding(name string) bool {
	if name == "" {
		return len(x.ids) == 0
	}
	return standing.MatchString(spreadsheet.Phrase(name))
}

func (x *placeIndex) areaList() string {
	var ids []string
	for _, a := range x.areas[:min(len(x.areas), 10)] {
		ids = append(ids, a.AreaID)
	}
	return cmp.Or(strings.Join(ids, ", "), "none are known")
}

func (r *reader) addGoods(row spreadsheet.Row, b *draft, e *event, sold goods) error {
	ticket := engine.ImportTicket{EventID: e.id, TicketType: r.ticketType(row), Name: r.name(row)}
	if sold.area != "" {
		ticket.AreaID = sold.area
		return r.addPlaces(row, b, ticket, sold.count)
	}
	if sold.count != len(sold.seats) {
		b.quantity = sold.count
		b.quantityRow = row.Number
		b.quantityEvent = e
	}
	for _, id := range sold.seats {
		key := [2]string{e.id, id}
		if other := r.seats[key]; other != 0 && r.nights != oneEvent {
			return fmt.Errorf("%s is also in %s, for %s", id, r.Location(other), e.id)
		} else if other != 0 {
			return fmt.Errorf("seat %s is also in %s", id, r.Location(other))
		}
		r.seats[key] = row.Number
		ticket.SeatID = id
		b.Tickets = append(b.Tickets, ticket)
	}
	return nil
}

func (r *reader) addPlaces(row spreadsheet.Row, b *draft, ticket engine.ImportTicket, n int) error {
	if len(b.Tickets)+n > engine.MaxSeatsPerHold {
		return fmt.Errorf("order %s has more than %d places", b.OrderReference, engine.MaxSeatsPerHold)
	}
	b.Tickets = append(b.Tickets, slices.Repeat([]engine.ImportTicket{ticket}, n)...)
	if _, has := b.Metadata["name"]; !has {
		r.addMetadata(b, "name", ticket.Name) // for callers that know only the names of seats
	}
	if _, has := b.Metadata["room"]; !has {
		r.addMetadata(b, "room", r.Text(row, colRoom)) // a unit is assigned only at arrival
	}
	return nil
}

// ticketType returns the line's product. It ignores a weak header such as "Category", which names a price zone.
func (r *reader) ticketType(row spreadsheet.Row) string {
	if at := r.At(colProduct); at < 0 || r.Columns[at].Weak {
		return ""
	}
	return spreadsheet.Clip(r.Text(row, colProduct), maxType)
}
