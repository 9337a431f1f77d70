package codelist

import (
	"fmt"
	"io"
	"regexp"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/request"
)

var errTooManyInvitations = fmt.Errorf("%w: a list may have at most %d", engine.ErrTooManyInvitations, engine.MaxInvitations)

var Invitations = Kind[engine.Invitation]{Layout: invitationLayout, Max: engine.MaxInvitations, TooMany: errTooManyInvitations, JSON: readInvitationJSON, Lines: invitationLines}

// readInvitationJSON reads [{"code":"…","seats":2}, …], or {"count":100,"seats":2} for codes that Usher makes.
func readInvitationJSON(text []byte) ([]engine.Invitation, error) {
	if text[0] == '{' {
		body := request.ReadObject(text)
		list := make([]engine.Invitation, body.Integer("count", 1, engine.MaxInvitations))
		seats := int(body.OptionalInteger("seats", 1, engine.MaxInvitationSeats))
		for i := range list {
			list[i].Seats = seats
		}
		return list, body.Done()
	}
	// Wrap the array in an object, so that error messages can name the invalid element.
	body := request.ReadObject(`{"invitations":` + string(text) + "}")
	if body.Len("invitations") > engine.MaxInvitations {
		return nil, errTooManyInvitations
	}
	list := request.Objects(body, "invitations", func(one *request.Fields) engine.Invitation {
		return engine.Invitation{Code: one.OptionalText("code"), Seats: int(one.OptionalInteger("seats", 1, engine.MaxInvitationSeats))}
	})
	return list, body.Done()
}

const colSeats = 1

var invitationHeader = []string{"code", "seats", "holder_id", "holder_seats"}

var invitationLayout = &spreadsheet.Layout{
	Fields: []spreadsheet.Field{
		colCode: {Name: "code", EvenEmpty: true, Words: "invitation, invitation code, invite code, access code, presale code, Einladungscode, Zugangscode, code d'invitation, code d'accès, código, código de acceso"},
		colSeats: {Name: "seats", Weak: "seat count, seat limit, num seats, ticket count, ticket limit, num tickets",
			Words: "places, tickets, quantity, qty, max seats, max tickets, number of seats, number of tickets, Plätze, Anzahl, Karten, quantité, asientos, entradas, cantidad"},
	},
	IsHeader: hasCode,
	Keys:     []int{colCode},
	// Usher's own export has two more columns.
	Presets:  []spreadsheet.Preset{{When: invitationHeader, Columns: map[string]string{"holder_id": spreadsheet.Ignore, "holder_seats": spreadsheet.Ignore}}},
	Harmless: "holder_seats",
	Risks: append([]spreadsheet.Risk{{
		Header:  regexp.MustCompile(`\b(seats?|tickets?|max\w*|limit|allowance|allocation|quota|uses|guests|persons|count|number of)\b|anzahl|platz|kontingent`),
		Matters: spreadsheet.Filled, Could: "limit the seats of an invitation", Fields: "seats",
	}, {
		Header:  regexp.MustCompile(spreadsheet.Quantities + "|" + spreadsheet.KindsOfAttendees),
		Matters: func(cell, _ string) bool { return spreadsheet.IsAmount(cell) && !spreadsheet.IsBlank(cell) },
		Could:   "limit the seats of an invitation", Fields: "seats",
	}}, commonRisks...),
	Ragged: true,
}

func invitationLines(s *spreadsheet.Sheet) (Line[engine.Invitation], func() spreadsheet.Guessed) {
	return func(code string, row spreadsheet.Row) (engine.Invitation, error) {
		seats, err := parseCount("seats", s.Text(row, colSeats), engine.MaxInvitationSeats)
		return engine.Invitation{Code: code, Seats: seats}, err
	}, nil
}

func NewInvitationWriter(w io.Writer) (Writer[engine.Invitation], error) {
	return newWriter(w, invitationHeader, func(v *engine.Invitation) []string {
		taken := ""
		if v.HolderID != "" {
			taken = strconv.Itoa(v.HolderSeats)
		}
		return []string{v.Code, limitCell(v.Seats), v.HolderID, taken}
	})
}
