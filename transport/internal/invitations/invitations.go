// Package invitations reads and writes lists of invitations to a waiting room, as operators keep them: in spreadsheets and
// in JSON.
package invitations

import (
	"fmt"
	"io"
	"regexp"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/codelist"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/sheet"
	"github.com/usherhq/usher/transport/internal/table"
)

var errTooMany = fmt.Errorf("%w: a list may have at most %d", engine.ErrTooManyInvitations, engine.MaxInvitations)

// Kind is how lists of invitations are read.
var Kind = codelist.Kind[engine.Invitation]{Layout: layout, Max: engine.MaxInvitations, TooMany: errTooMany, JSON: readJSON, Lines: lines}

// readJSON reads [{"code":"…","seats":2}, …], or {"count":100,"seats":2} for codes that Usher makes.
func readJSON(text []byte) ([]engine.Invitation, error) {
	if text[0] == '{' {
		body := request.ReadObject(text)
		list := make([]engine.Invitation, body.Integer("count", 1, engine.MaxInvitations))
		seats := int(body.OptionalInteger("seats", 1, engine.MaxInvitationSeats))
		for i := range list {
			list[i].Seats = seats
		}
		return list, body.Done()
	}
	// As an object with one field, the list gets messages that name the wrong element.
	body := request.ReadObject(`{"invitations":` + string(text) + "}")
	if body.Len("invitations") > engine.MaxInvitations {
		return nil, errTooMany
	}
	list := request.Objects(body, "invitations", func(one *request.Fields) engine.Invitation {
		return engine.Invitation{Code: one.OptionalText("code"), Seats: int(one.OptionalInteger("seats", 1, engine.MaxInvitationSeats))}
	})
	return list, body.Done()
}

const colSeats = 1

// header is that of the lists that Usher writes.
var header = []string{"code", "seats", "holder_id", "holder_seats"}

var layout = &sheet.Layout{
	Fields: []sheet.Field{
		codelist.Code: {Name: "code", EvenEmpty: true, Words: "invitation, invitation code, invite code, access code, presale code, Einladungscode, Zugangscode, code d'invitation, code d'accès, código, código de acceso"},
		colSeats: {Name: "seats", Weak: "seat count, seat limit, num seats, ticket count, ticket limit, num tickets",
			Words: "places, tickets, quantity, qty, max seats, max tickets, number of seats, number of tickets, Plätze, Anzahl, Karten, quantité, asientos, entradas, cantidad"},
	},
	IsHeader: codelist.HasCode,
	Keys:     []int{codelist.Code},
	Presets:  []sheet.Preset{{When: header, Columns: map[string]string{"holder_id": sheet.Ignore, "holder_seats": sheet.Ignore}}},
	Harmless: "holder_seats",
	Risks: append([]sheet.Risk{{
		Header:  regexp.MustCompile(`\b(seats?|tickets?|max\w*|limit|allowance|allocation|quota|uses|guests|persons|count|number of)\b|anzahl|platz|kontingent`),
		Matters: sheet.Filled, Could: "limit the seats of an invitation", Fields: "seats",
	}, {
		Header:  regexp.MustCompile(sheet.Quantities + "|" + sheet.KindsOfGuests),
		Matters: func(cell, _ string) bool { return sheet.IsAmount(cell) && !sheet.IsBlank(cell) },
		Could:   "limit the seats of an invitation", Fields: "seats",
	}}, codelist.Risks...),
	Ragged: true,
}

func lines(s *sheet.Sheet) (codelist.Line[engine.Invitation], func() sheet.Guessed) {
	return func(code string, row table.Row) (engine.Invitation, error) {
		seats, err := codelist.Count("seats", s.Text(row, colSeats), engine.MaxInvitationSeats)
		return engine.Invitation{Code: code, Seats: seats}, err
	}, nil
}

// NewWriter returns a writer of CSV that has written the header.
func NewWriter(w io.Writer) (codelist.Writer[engine.Invitation], error) {
	return codelist.NewWriter(w, header, func(v *engine.Invitation) []string {
		taken := ""
		if v.HolderID != "" {
			taken = strconv.Itoa(v.HolderSeats)
		}
		return []string{v.Code, codelist.Limit(v.Seats), v.HolderID, taken}
	})
}
