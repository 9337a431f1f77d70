package bookinglist

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

const (
	colOrder = iota
	colEvent
	colEventDate
	colEventTime
	colArrival
	colDeparture
	colThrough // the last night, as a date or an event's id
	colNights
	colExportedNights // in Usher's own export: how many nights the line's booking has, if that is a stay
	colFrom           // the stop at which a journey begins
	colTo
	colRoom  // a seat, or a unit of an area
	colRooms // how many
	colSeat
	colSection
	colRow
	colNumber
	colArea
	colQuantity
	colProduct
	colHolder
	colName
	colFirstName
	colLastName
	colEmail
	colBuyerName // only in Usher's own export; in other files, a buyer's name is read as a fallback for colName
	colBookedAt
	colBookedTime
	colZone
	colUnitPrice     // of each seat or place of the line
	colPrice         // of the line
	colLineTotal     // paid for the line, with its fees
	colTotal         // of the whole order, unless the file shows that it is the line's
	colFee           // added to the price
	colDiscount      // subtracted from the price
	colRefunded      // subtracted from the total or, without one, from the price
	colLineRefunded  // like colRefunded, but known to be the refund of this line
	colOrderRefunded // like colRefunded, but known to be the refund of the whole order
	colOrderFee      // Usher's booking fee: see readBookingFee
	colCurrency
	colPayment
	colStatus
	colVoid // yes means that the line is cancelled
	colJSON // metadata as a JSON object
	columns
)

var fields = [columns]spreadsheet.Field{
	colOrder: {Name: "order_reference", Twice: spreadsheet.Prefer, EvenEmpty: true, Words: "order, order id, order no, order number, order code, order ref, booking, booking id, booking no, " +
		"booking number, booking ref, booking reference, reference, reservation number, confirmation number, confirmation code, Bestellung, Bestellnummer, Bestell-Nr, Auftragsnummer, " +
		"Buchungsnummer, Bestellcode, commande, numéro de commande, n° de commande, réservation, pedido, número de pedido, n° de pedido, reserva, " +
		"order num, order nr, booking num, booking code, reservation id, reservation code, reservation no, confirmation no, book number, Reservierung, Reservierungsnummer, " +
		"Reservierungs-Nr, Buchungs-Nr, Buchung, Bestätigungscode, numéro de réservation, n° de réservation, code de confirmation, número de reserva, n° de reserva, código de confirmación, localizador"},
	colEvent: {Name: "event_id", Twice: spreadsheet.Join, Words: "event, event name, event title, event slug, show, show name, performance, performance id, performance name, Veranstaltung, " +
		"Veranstaltungstitel, Veranstaltungskürzel, Vorstellung, Termin, événement, spectacle, séance, evento, función"},
	colEventDate: {Name: "event_date", Twice: spreadsheet.Prefer, Words: "event start date, event start, date attending, performance date, show date, start date, Veranstaltungsdatum, " +
		"Vorstellungsdatum, Veranstaltungsbeginn, Beginn, Startdatum, date de l'événement, date du spectacle, fecha del evento, " +
		"travel date, date of travel, trip date, journey date, date of journey, Reisedatum, Reisetag, Fahrtdatum, date du voyage, date de voyage, fecha de viaje, fecha del viaje"},
	colEventTime: {Name: "event_time", Twice: spreadsheet.Prefer, Words: "event start time, show time, performance time, start time"},
	colArrival: {Name: "arrival", Twice: spreadsheet.Agree, Words: "arrival date, date of arrival, arrival day, arrive, arrives, arriving, first night, Anreise, Anreisedatum, Anreisetag, Ankunft, Ankunftsdatum, " +
		"erste Nacht, arrivée, date d'arrivée, jour d'arrivée, première nuit, llegada, fecha de llegada, día de llegada, fecha de entrada, primera noche",
		Weak: "check-in, check-in date, check-in day, entrada, date from, from date, date de début, fecha de inicio, fecha inicio"},
	colDeparture: {Name: "departure", Twice: spreadsheet.Agree, Words: "departure date, date of departure, departure day, departs, departing, check-out, check-out date, check-out day, Abreise, Abreisedatum, " +
		"Abreisetag, départ, date de départ, jour de départ, salida, fecha de salida, día de salida",
		Weak: "end date, end, until, date to, to date, Enddatum, Ende, date de fin, fin, fecha de fin, fecha fin, fecha de finalización"},
	colThrough: {Name: "through", Twice: spreadsheet.Agree, Words: "last night, letzte Nacht, dernière nuit, última noche"},
	colNights: {Name: "nights", Twice: spreadsheet.Agree, Words: "number of nights, no of nights, num nights, # of nights, total nights, night count, nights stayed, length of stay, LOS, nts, Nächte, Naechte, " +
		"Anzahl Nächte, Anzahl der Nächte, Übernachtungen, Anzahl Übernachtungen, nuits, nuitées, nombre de nuits, nb nuits, nb de nuits, noches, número de noches, n° de noches"},
	colExportedNights: {Name: "exported_nights", EvenEmpty: true},
	colFrom: {Name: "from_stop", Twice: spreadsheet.Agree, Weak: "origin, origine, origen", Words: "from, from station, origin stop, origin station, departure stop, departure station, boarding stop, boarding point, " +
		"von, ab, Einstieg, Abfahrtsort, Starthaltestelle, Startbahnhof, de, du, gare de départ, arrêt de départ, lieu de départ, desde, parada de origen, estación de origen"},
	colTo: {Name: "to_stop", Twice: spreadsheet.Agree, Words: "to, destination, to station, destination stop, destination station, arrival stop, arrival station, alighting stop, drop-off point, " +
		"nach, bis, Ziel, Ausstieg, Zielort, Ankunftsort, Zielhaltestelle, Zielbahnhof, à, au, vers, gare d'arrivée, arrêt d'arrivée, lieu d'arrivée, hasta, destino, parada de destino, estación de destino"},
	colRoom: {Name: "room", Twice: spreadsheet.Agree, Weak: "unit, room name", Words: "room no, room number, room numbers, room nr, Zimmer, Zimmernummer, Zimmer-Nr, chambre, numéro de chambre, n° de chambre, " +
		"habitación, número de habitación, n° de habitación"},
	colRooms: {Name: "rooms", Twice: spreadsheet.Agree, Words: "number of rooms, no of rooms, num rooms, # of rooms, room count, total rooms, rms, Zimmeranzahl, Anzahl Zimmer, Anzahl der Zimmer, " +
		"chambres, nombre de chambres, nb chambres, nb de chambres, habitaciones, número de habitaciones, n° de habitaciones"},
	colSeat: {Name: "seat_id", Twice: spreadsheet.Agree, EvenEmpty: true, Words: "seat_ids, seat guid, seats, seat code, seat key, Sitz-ID, Platz-ID, Sitzplatz-ID, Sitzplätze, Plätze, places, asientos"},
	colSection: {Name: "section", Twice: spreadsheet.Agree, Weak: "sector, seat sector, seat block, section label, section code, block name",
		Words: "section name, seat section, seat zone, seating location 1, block, Bereich, Sitzbereich, secteur, bloc, sección, bloque"},
	colRow: {Name: "row", Twice: spreadsheet.Agree, Words: "row name, row no, row number, seat row, seating location 2, Reihe, Sitzreihe, rang, rangée, fila",
		Weak: "row label, row letter, row num, row nr, row code, seat row name, seat row label, seat row no, seat row number, table, table no, table number, Tisch, mesa"},
	colNumber: {Name: "number", Twice: spreadsheet.Agree, EvenEmpty: true, Weak: "number, seat num, seat nr, seat col, seat column, seat name, seat label, reserved seat, reserved seating, Sitzbezeichnung",
		Words: "seat, seat no, seat number, seating location 3, Sitz, Platz, Platz-Nr, Sitzplatz, Platznummer, Sitznummer, Sitzplatznummer, siège, place, numéro de place, asiento, butaca"},
	colArea: {Name: "area_id", Twice: spreadsheet.Agree, EvenEmpty: true,
		Words: "area, standing area, Stehplatzbereich, zone, zona, room type, room category, unit type, Zimmertyp, Zimmerkategorie, Zimmerart, type de chambre, tipo de habitación"},
	colQuantity: {Name: "quantity", Twice: spreadsheet.Add, Words: "qty, ticket quantity, tickets, tickets purchased, number of tickets, no of tickets, places in area, Anzahl, Menge, quantité, cantidad"},
	colProduct: {Name: "ticket_type", Twice: spreadsheet.Prefer, Weak: "category, price category, Kategorie, Preiskategorie, catégorie, categoría",
		Words: "ticket class, ticket name, product, product name, item, item name, Produkt, Ticketart, Tickettyp, Kartenart, Artikel, type de billet, tarif, produit, tipo de entrada, producto"},
	colHolder: {Name: "holder_id", Twice: spreadsheet.Prefer, Words: "holder, customer id, customer no, customer number, Kundennummer, Kunden-Nr, numéro de client, número de cliente"},
	colName: {Name: "name", Twice: spreadsheet.Prefer, Fits: isName, Weak: "customer, customer name, buyer, buyer name, purchaser name, order name, Kunde, client, cliente",
		Words: "attendee name, ticket full name, Name Teilnehmer*in, Teilnehmername, names, full name, attendee, guest name, guest, ticket holder, Gast, Besucher, Teilnehmer, nom complet, participant, nombre completo, " +
			"Gastname, nom du client, huésped, nombre del huésped, passenger, passenger name, Fahrgast, passager, pasajero"},
	colFirstName: {Name: "first_name", Twice: spreadsheet.Prefer, Weak: "buyer first name, purchaser first name, customer first name",
		Words: "attendee first name, ticket first name, attendee name: given name, given name, forename, Vorname, prénom, nombre"},
	colLastName: {Name: "last_name", Twice: spreadsheet.Prefer, Weak: "buyer last name, buyer surname, purchaser last name, customer last name",
		Words: "attendee last name, attendee surname, ticket last name, attendee name: family name, family name, surname, Nachname, Familienname, nom, nom de famille, apellido, apellidos"},
	colEmail: {Name: "email", Twice: spreadsheet.Prefer, Words: "buyer email, order email, purchaser email, mail, email address, customer email, E-Mail-Adresse, courriel, adresse e-mail, correo, " +
		"correo electrónico, attendee email, ticket email, E-Mail Teilnehmer*in"},
	colBookedAt: {Name: "booked_at", Twice: spreadsheet.Prefer, Weak: "date, Datum, fecha",
		Words: "booked, booking date, order date, purchase date, order completed date, order created date, ticket created date, purchased, sold, created, created at, created date, date created, " +
			"Bestelldatum, Kaufdatum, Buchungsdatum, date de commande, date d'achat, fecha de compra, booked on, reservation date, gebucht am, date de réservation, fecha de reserva"},
	colBookedTime: {Name: "booked_time", Twice: spreadsheet.Prefer, Words: "order time, purchase time, Bestelluhrzeit, Bestellzeit"},
	colZone:       {Name: "timezone", Twice: spreadsheet.Agree, Words: "event timezone, Zeitzone"},
	colUnitPrice: {Name: "unit_price", Money: true, Twice: spreadsheet.Agree, Words: "price each, ticket price, price per ticket, Einzelpreis, prix unitaire, precio unitario, " +
		"price per night, price/night, rate per night, nightly rate, nightly price, daily rate, ADR, Preis pro Nacht, Preis/Nacht, prix par nuit, prix/nuit, precio por noche, precio/noche"},
	colPrice:     {Name: "price", Money: true, Twice: spreadsheet.Agree, Words: "amount, Preis, Betrag, prix, montant, precio, importe"},
	colLineTotal: {Name: "line_total", Money: true, Twice: spreadsheet.Agree},
	colTotal: {Name: "total", Money: true, Twice: spreadsheet.Agree, Fits: spreadsheet.IsAmount, Words: "order total, booking total, total amount, total price, total paid, amount paid, total gross, gross sales, paid, " +
		"Bestellsumme, Summe, Gesamtbetrag, Gesamtpreis, Gesamtsumme, montant total, importe total"},
	// A file does not say whether its prices include these, so they count only if they are mapped.
	colFee:           {Name: "add_to_price", Twice: spreadsheet.Join},
	colDiscount:      {Name: "subtract_from_price", Twice: spreadsheet.Join},
	colRefunded:      {Name: "paid_back", Twice: spreadsheet.Join},
	colLineRefunded:  {Name: "line_paid_back", Twice: spreadsheet.Join},
	colOrderRefunded: {Name: "order_paid_back", Twice: spreadsheet.Join},
	colBuyerName:     {Name: "exported_buyer_name"},
	colOrderFee:      {Name: "exported_booking_fee"},
	colCurrency:      {Name: "currency", Twice: spreadsheet.Agree, Weak: "currency code, currency iso", Words: "Währung, devise, moneda, divisa"},
	colPayment: {Name: "payment_id", Twice: spreadsheet.Prefer,
		Words: "payment, payment reference, payment ref, transaction, transaction id, Zahlungsreferenz, Transaktion, Transaktions-ID, paiement, pago"},
	colStatus: {Name: "status", Twice: spreadsheet.Join, Words: "order status, booking status, ticket status, attendee status, payment status, Bestellstatus, Ticketstatus, Zahlungsstatus, statut"},
	colVoid: {Name: "void", Twice: spreadsheet.Join, Words: "voided, void status, cancelled, canceled, cancelled at, canceled at, order cancelled, order canceled, is cancelled, refunded, is fully refunded, " +
		"deleted, blocked, storniert, Storno, erstattet, gesperrt, annulé, remboursé, cancelado, anulado"},
	colJSON: {Name: "metadata_json"},
}

// isName tells a name from a number, and from the answer to "Guest?".
func isName(cell string) bool {
	w := spreadsheet.Word(cell)
	isYesOrNo := spreadsheet.Yes[w] || spreadsheet.No[w]
	mayBeInitial := len(w) == 1
	if isYesOrNo && !mayBeInitial {
		return false
	}
	return strings.ContainsFunc(cell, unicode.IsLetter)
}

var layout = &spreadsheet.Layout{
	Fields:   fields[:],
	IsHeader: func(has []bool, n int) bool { return has[colOrder] && n >= 2 },
	Keys:     []int{colOrder, colSeat, colNumber},
	Metadata: true,
	Presets:  presets,
	Risks:    risks,
	Harmless: "attendee no, guest no, ticket no, participant no, Teilnehmer-Nr, seat type, seat category, tax rate, tax rule, tax value, Steuersatz, Steuerregel, Steuerbetrag, check-in status, " +
		"checked in status, delivery status, email status, marital status, tickets checked in, add-ons quantity, discount code, order discount code, tax id, event location, event end, event end date, " +
		"seat name, seat label, Sitzbezeichnung, price category, price tier, price level, Preiskategorie",
}

func header(words string) *regexp.Regexp { return regexp.MustCompile(words) }

// isValid matches the headers of columns in which a yes means that a ticket is valid.
var isValid = header(`\b(valid|active|paid|confirmed|approved|attending|gultig|bezahlt|aktiv|valide|paye|pagado)$`)

// hasCents matches an amount, which could otherwise pass for a date.
var hasCents = regexp.MustCompile(`^\D*\d+[.,]\d\d\D*$`)

const statusBytesLimit = 40

// risks describes unrecognized columns that could change the import, such as "Refund date". The import stops at such a column,
// and asks the user what it means.
var risks = []spreadsheet.Risk{
	{
		Header:  header(`status|statut|cancel|refund|void|revok|invalid|delet|expired|chargeback|disput|transferred|exchanged|returned|\btest\b|storn|erstatt|annul|anula|rembours|reembols`),
		Matters: spreadsheet.Filled, Could: "say whether a ticket is valid", Fields: "status, void, or paid_back for the amount of a partial refund",
	},
	{
		Header: isValid,
		Matters: func(cell, _ string) bool {
			saysNo := spreadsheet.No[spreadsheet.Word(cell)] && !spreadsheet.IsAmount(cell)
			return saysNo || cell == "0"
		},
		Could: "say whether a ticket is valid", Fields: "status",
	},
	{ // If valid lines are ticked, an empty cell means invalid. No field reads an empty cell that way.
		Header:  isValid,
		Matters: func(cell, _ string) bool { return slices.Contains([]string{"x", "X", "✓", "✔"}, cell) },
		Could:   "mean that lines without it are not valid",
	},
	{
		Matters: func(cell, _ string) bool { return len(cell) < statusBytesLimit && ended[spreadsheet.Word(cell)] },
		Could:   "say whether a ticket is valid", Fields: "status",
	},
	{
		Header:  header(``), // any but the harmless ones
		Matters: func(cell, _ string) bool { return len(cell) < statusBytesLimit && doubtful[spreadsheet.Word(cell)] },
		Could:   "say whether a ticket is valid", Fields: "status",
	},
	{ // A state may be part of an address, where OK is Oklahoma, so two-letter cells never count.

		Header: header(`\b(state|zustand|etat|estado)\b`),
		Matters: func(cell, first string) bool {
			isValidStatus := func(text string) bool { return len(text) > 2 && valid[spreadsheet.Word(text)] }
			return isValidStatus(cell) != isValidStatus(first)
		},
		Could: "say whether a ticket is valid", Fields: "status",
	},
	{
		Header:  header(`\b(seats?|seating|rows?|section|siege|asiento|butaca)\b|^sitz|^platz|reihe$`),
		Matters: spreadsheet.Filled, Could: "say which seat is meant", Fields: "seat_id, section, row or number",
	},
	{
		Header: header(spreadsheet.Quantities),
		Matters: func(cell, _ string) bool {
			return cell != "1" && spreadsheet.IsAmount(cell) && !spreadsheet.IsBlank(cell)
		},
		Unless: []int{colRoom, colRooms}, Could: "say how many tickets there are", Fields: "quantity",
	},
	{
		Header: header(`\b(rooms|rms|beds?|units|passengers|travell?ers|betten|fahrgaste|reisende|chambres|lits|passagers|voyageurs|habitaciones|camas|pasajeros|viajeros)\b|zimmer(an)?zahl`),
		Matters: func(cell, _ string) bool {
			return cell != "1" && spreadsheet.IsAmount(cell) && !spreadsheet.IsBlank(cell)
		},
		Unless: []int{colRooms}, Could: "say how many places there are", Fields: "rooms or quantity",
	},
	{
		Header: header(`\b(arriv\w*|arr|depart|departs|departure|dep|check ?out|until|till|leav\w+|stay|dates|period|periode|periodo|sejour|estancia|llegada|salida|hasta|bis|nights?|nuits?|noches?)\b|` +
			`anreise|abreise|ankunft|abfahrt|aufenthalt|zeitraum|^(start|debut|inicio|end|ende|fin)\b`),
		Matters: func(cell, _ string) bool {
			return likeDate.MatchString(cell) && !onlyClock.MatchString(cell) && !hasCents.MatchString(cell)
		},
		Could: "say when a stay or a journey begins or ends", Fields: "arrival, departure, through or event_date",
	},
	{
		Header: header(`\b(nights?|nts|days|weeks|duration|length|stay|tage|wochen|nuits?|nuitees|jours|semaines|duree|sejour|noches?|dias|semanas|duracion|estancia)\b|nacht|dauer`),
		Matters: func(cell, _ string) bool {
			return strings.ContainsFunc(cell, unicode.IsDigit) && !spreadsheet.IsBlank(cell)
		},
		Unless: endFields, Could: "say how long a stay is", Fields: "nights",
	},
	{
		Header:  header(`\b(stops?|stations?|boarding|alighting|pick ?up (point|location)|drop ?off|route|journey|legs?|strecke|gare|arret|trajet|parada|estacion|trayecto|ruta)\b|haltestelle|bahnhof`),
		Matters: spreadsheet.Varies, Could: "say which legs or which trip is meant", Fields: "from_stop, to_stop or event_id",
	},
	{ // These add to another quantity, so 1 matters too.
		Header:  header(spreadsheet.KindsOfAttendees),
		Matters: func(cell, _ string) bool { return spreadsheet.IsAmount(cell) && !spreadsheet.IsBlank(cell) },
		Unless:  []int{colRoom, colRooms}, Could: "say how many tickets there are", Fields: "quantity (several such columns are added up)",
	},
	{
		Header:  header(`^(date|datum|fecha|day|tag|time|uhrzeit|night)$|^(event|show|performance|session|occurrence|occasion|screening|concert|match|venue|valid|gultig)\b|^(veranstaltung|vorstellung|termin)|time ?slot`),
		Matters: spreadsheet.Varies, Could: "say which event is meant", Fields: "event_id, event_date or event_time",
	},
	{
		Header: header(`\b(price|amount|total|subtotal|paid|cost|rate|earnings|payout|revenue|tarifa|value|gross|net|fees?|charges?|surcharge|discount|tax|vat|` +
			`prix|montant|frais|remise|commissions?|supplement|taxes?|tva|precio|importe|descuento|comision(es)?|(re)?cargos?|gastos|suplemento|tasas?|impuestos?|iva|mw ?st|u ?st)\b|` +
			`preis|betrag|summe|gebuhr|rabatt|zuschlag|steuer\b`),
		Matters: func(cell, _ string) bool { return spreadsheet.IsAmount(cell) && !spreadsheet.IsBlank(cell) },
		Unless:  []int{colTotal, colLineTotal}, Could: "change what was paid", Fields: "line_total, total, unit_price, add_to_price or subtract_from_price",
	},
	{ // Even a total does not say that all of it was paid.
		Header:  header(`\b(balance|outstanding|due|deposit|solde|acompte|saldo)\b|anzahlung|restbetrag`),
		Matters: func(cell, _ string) bool { return spreadsheet.IsAmount(cell) && !spreadsheet.IsBlank(cell) },
		Could:   "mean that only a part was paid", Fields: "total, or paid_back to subtract it",
	},
}

// presets maps the columns of known systems whose headers would otherwise be misread.
var presets = []spreadsheet.Preset{
	{ // Usher. Its price is in minor units, and its ledger totals include the money of cancelled tickets.
		When: []string{"booking_id", "price_text"},
		Columns: map[string]string{
			"price_text": "line_total", "price": spreadsheet.Ignore, "booking_fee": "exported_booking_fee", "metadata": "metadata_json", "payment_status": spreadsheet.Metadata, "category": spreadsheet.Metadata,
			"paid": spreadsheet.Ignore, "refunded": spreadsheet.Ignore, "charged_back": spreadsheet.Ignore, "net": spreadsheet.Ignore, "owed": spreadsheet.Ignore, "kept": spreadsheet.Ignore, "for_resale": spreadsheet.Ignore,
			"booked_local": spreadsheet.Ignore, "cancelled_local": spreadsheet.Ignore, "checked_in_local": spreadsheet.Ignore,
			"transferred": spreadsheet.Ignore, "package": spreadsheet.Metadata, "through": spreadsheet.Ignore, "nights": "exported_nights",
			"price_tax": spreadsheet.Ignore, "price_without_tax": spreadsheet.Ignore, "price_tax_rates": spreadsheet.Ignore, "tax": spreadsheet.Ignore, "without_tax": spreadsheet.Ignore, "tax_rates": spreadsheet.Ignore,
			"buyer_name": "exported_buyer_name", "booking_code": spreadsheet.Metadata, "accepted_terms": spreadsheet.Metadata, "terms_accepted_at": spreadsheet.Metadata,
		},
	},
	{ // Eventbrite's attendee reports, whose amounts are those of one ticket.
		When:    []string{"Total Paid", "Eventbrite Fees"},
		Columns: map[string]string{"Total Paid": "line_total"},
	},
	{ // pretix's order positions. Date is the name of a date in a series.
		When:    []string{"Order code", "Position ID"},
		Columns: map[string]string{"Date": "event_id", "End date": spreadsheet.Metadata},
	},
	{ // pretix's check-in list
		When:    []string{"Order code", "Automatically checked in"},
		Columns: map[string]string{"Date": "event_id", "End date": spreadsheet.Metadata},
	},
	{ // Tito. Number counts its tickets.
		When:    []string{"Ticket Reference", "Void Status"},
		Columns: map[string]string{"Number": spreadsheet.Metadata, "Ticket": "ticket_type"},
	},
	{ // Hi.Events. Its list of attendees does not name their orders, so each becomes a booking.
		When:    []string{"Public ID", "Status", "Last Name"},
		Columns: map[string]string{"Public ID": "order_reference"},
	},
}
