package bookinglist

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A column is the meaning of one of the file's columns.
type column int

const (
	colOrder column = iota
	colEvent
	colSeat
	colSection
	colRow
	colNumber
	colArea
	colQuantity
	colHolder
	colName
	colFirstName
	colLastName
	colEmail
	colBookedAt
	colUnitPrice // of each seat or place of the line
	colPrice     // of the line
	colTotal     // of the whole order, on each of its lines
	colCurrency
	colPayment
	colStatus
	columns // the number of columns above
)

// names lists Usher's column names and the synonyms that other systems use. Case, accents, spaces and punctuation are
// ignored. If a file has two columns with the same meaning, the one listed first here wins.
var names = [columns][]string{
	colOrder: {
		"order_reference", "order", "order id", "order no", "order number", "order code", "order ref", "booking", "booking id", "booking no", "booking number", "booking ref",
		"booking reference", "reference", "reservation number", "Bestellung", "Bestellnummer", "Bestell-Nr", "Auftragsnummer", "Buchungsnummer", "Bestellcode", "commande", "numéro de commande",
		"n° de commande", "réservation", "pedido", "número de pedido", "n° de pedido", "reserva",
	},
	colEvent:    {"event_id", "event", "show", "performance", "Veranstaltung", "Termin", "événement", "spectacle", "evento", "función"},
	colSeat:     {"seat_id", "seat_ids", "seats", "seat code", "seat key", "Sitz-ID", "Platz-ID", "Sitzplätze", "Plätze", "places", "asientos"},
	colSection:  {"section", "block", "Block", "Bereich", "secteur", "bloc", "sección", "bloque"},
	colRow:      {"row", "row name", "Reihe", "rang", "rangée", "fila"},
	colNumber:   {"number", "seat", "seat no", "seat number", "Sitz", "Platz", "Sitzplatz", "Platznummer", "Sitznummer", "siège", "place", "numéro de place", "asiento", "butaca"},
	colArea:     {"area_id", "area", "standing area", "Stehplatzbereich", "zone", "zona"},
	colQuantity: {"quantity", "qty", "tickets", "places in area", "Anzahl", "Menge", "quantité", "cantidad"},
	colHolder:   {"holder_id", "holder", "customer id", "customer no", "customer number", "Kundennummer", "Kunden-Nr", "numéro de client", "número de cliente"},
	colName: {
		"name", "names", "full name", "attendee", "attendee name", "guest", "guest name", "ticket holder", "customer", "customer name", "buyer", "Kunde", "Gast", "Besucher", "Teilnehmer",
		"nom complet", "participant", "nombre completo", "cliente",
	},
	colFirstName: {"first name", "given name", "forename", "Vorname", "prénom", "nombre"},
	colLastName:  {"last name", "family name", "surname", "Nachname", "Familienname", "nom", "nom de famille", "apellido", "apellidos"},
	colEmail:     {"email", "mail", "email address", "customer email", "E-Mail-Adresse", "courriel", "adresse e-mail", "correo", "correo electrónico"},
	colBookedAt: {
		"booked_at", "booked", "booking date", "order date", "purchase date", "purchased", "sold", "created", "created at", "Bestelldatum", "Kaufdatum", "Buchungsdatum",
		"date de commande", "date d'achat", "fecha de compra", "date", "Datum", "fecha",
	},
	colUnitPrice: {"unit price", "price each", "ticket price", "price per ticket", "Einzelpreis", "prix unitaire", "precio unitario"},
	// Usher's own export has price in minor units, and price_text beside it.
	colPrice:    {"price_text", "price", "amount", "Preis", "Betrag", "prix", "montant", "precio", "importe"},
	colTotal:    {"total", "order total", "total amount", "total price", "total paid", "paid", "Summe", "Gesamtbetrag", "Gesamtpreis", "Gesamtsumme", "montant total", "importe total"},
	colCurrency: {"currency", "Währung", "devise", "moneda", "divisa"},
	colPayment:  {"payment_id", "payment", "payment reference", "payment ref", "transaction", "transaction id", "Zahlungsreferenz", "Transaktion", "Transaktions-ID", "paiement", "pago"},
	colStatus:   {"status", "order status", "booking status", "ticket status", "state", "Bestellstatus", "statut", "état", "estado"},
}

// A meaning is the interpretation of a heading. A lower rank is more certain.
type meaning struct {
	column column
	rank   int
}

var meanings = func() map[string]meaning {
	all := make(map[string]meaning)
	for c, list := range names {
		for rank, name := range slices.Backward(list) {
			all[folded(name)] = meaning{column(c), rank}
		}
	}
	return all
}()

// inBrackets matches the unit of a heading: Price (EUR).
var inBrackets = regexp.MustCompile(` ?[(\[](.*)[)\]]$`)

// meaningOf returns a heading's meaning, and its unit.
func meaningOf(heading string) (m meaning, unit string, known bool) {
	if found := inBrackets.FindStringSubmatch(heading); found != nil {
		heading, unit = strings.TrimSuffix(heading, found[0]), found[1]
	}
	m, known = meanings[folded(heading)]
	return m, unit, known
}

// notSold has the statuses of lines whose seats were cancelled or never paid, as folded returns them.
var notSold = []string{
	"cancelled", "canceled", "refunded", "expired", "void", "voided", "deleted", "failed", "returned", "storniert", "storno", "erstattet", "abgelaufen",
	"annule", "annulee", "rembourse", "remboursee", "cancelado", "cancelada", "anulado", "anulada", "reembolsado", "reembolsada",
}

// folded returns the letters and digits of a heading, in lower case and without accents.
func folded(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFKD.String(strings.ReplaceAll(s, "ß", "ss")))
}

// countNamed returns how many columns a row names. A row without an order number column is not a header.
func countNamed(cells []string) int {
	var named [columns]bool
	n := 0
	for _, cell := range cells {
		if m, _, ok := meaningOf(cell); ok && !named[m.column] {
			named[m.column] = true
			n++
		}
	}
	if !named[colOrder] || n < 2 {
		return 0
	}
	return n
}
