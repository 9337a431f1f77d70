package charts

import (
	"regexp"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// A column is the meaning of a spreadsheet column.
type column = int

const (
	colSeatID column = iota
	colSection
	colRow
	colNumber
	colCategory
	colX
	colY
	colLast  // the last seat of a range; number has the first
	colCount // how many seats a line of the table stands for
	colAccessible
	colCompanion
	colRestricted
	colKind  // says which of the three above a seat is, if any
	colWhole // the seats of the row are sold together
	columns  // the number of columns above

	colView = columns
	// A floor's text becomes part of the section's name, so that the seats' ids are the same whether the column is read as a
	// floor or as a section.
	colFloor         = columns + 1
	colSectionShown  = columns + 2
	colCategoryShown = columns + 3
)

var columnNames = [columns]string{"seat_id", "section", "row", "number", "category", "x", "y", "last seat", "number of seats", "accessible", "companion", "restricted_view", "seat type", "whole"}

// columnWords lists each column's headers in English, German, French and Spanish. The manual links here. Letter case,
// accents, punctuation, spaces and text in brackets do not matter.
var columnWords = [columns]string{
	colSeatID: "seat_id, id, guid, seat_guid, uuid, seat code, seat key, Sitz-ID, Platz-ID, Sitzplatz-ID, identifiant, ID siège, ID place, identificador, ID asiento",
	colSection: "section, section name, block, stand, sector, area, Sektion, Sektor, Bereich, Tribüne, Abschnitt, " +
		"secteur, bloc, tribune, sección, bloque, tribuna, grada",
	colRow: "row, row no, row number, row name, row label, table, Reihe, Reihennummer, Reihe Nr, Sitzreihe, Tisch, rang, rangée, fila, número de fila, mesa",
	colNumber: "number, seat, seat no, no, nr, num, seat nr, seat num, seat number, seat numbers, seat nos, first seat, from seat, from seat no, seat from, low seat, seat name, seat label, chair, Nummer, Sitz, Sitz Nr, Sitznummer, Platz, Platz Nr, Platznummer, Sitzplatz, Sitzplatz Nr, Sitzplatznummer, Stuhl, erster Platz, Platz von, von Platz, ab Platz, Sitz von, " +
		"place, numéro, n°, numéro de place, n° de place, siège, numéro de siège, n° de siège, fauteuil, première place, número, núm, asiento, número de asiento, n° de asiento, butaca, primer asiento",
	colCategory: "category, seat category, price category, price level, price band, price class, price group, price zone, price code, price type, price tier, pricing tier, pricing level, ticket type, ticket category, Kategorie, Platzkategorie, Preiskategorie, Preisgruppe, Preisklasse, " +
		"Preisstufe, PK, catégorie, catégorie de prix, catégorie tarifaire, niveau de prix, tarif, categoría, categoría de precio, nivel de precio, tarifa",
	colX:     "x, pos x, x pos, x position, position x, x coordinate, coordinate x, x coord, coord x, x-Koordinate, coordonnée x, coordenada x",
	colY:     "y, pos y, y pos, y position, position y, y coordinate, coordinate y, y coord, coord y, y-Koordinate, coordonnée y, coordenada y",
	colLast:  "last seat, to seat, seat to, high seat, to seat no, letzter Platz, Platz bis, bis Platz, Sitz bis, dernière place, último asiento",
	colCount: "number of seats, no of seats, num seats, seat count, seats per row, capacity, quantity, qty, Anzahl, Anzahl Plätze, Anzahl Sitze, Plätze pro Reihe, Sitze pro Reihe, nombre de places, places par rang, places par rangée, número de asientos, asientos por fila",
	colAccessible: "accessible, accessibility, wheelchair, wheelchair seat, wheelchair space, wheelchair accessible, ADA, Rollstuhl, Rollstuhlplatz, rollstuhlgerecht, barrierefrei, PMR, fauteuil roulant, accessible PMR, " +
		"handicapé, accesible, silla de ruedas, movilidad reducida",
	colCompanion: "companion, companion seat, carer, carer seat, Begleitperson, Begleitplatz, Begleiter, Begleitung, accompagnateur, accompagnant, acompañante",
	colRestricted: "restricted_view, restricted, obstructed view, obstructed, limited view, partial view, sichtbehindert, Sichtbehinderung, Sichteinschränkung, eingeschränkte Sicht, visibilité réduite, vue réduite, vue partielle, " +
		"visibilidad reducida, visión reducida, vista reducida, vista parcial",
	colKind:  "seat type, type, Platzart, Sitzart, type de place, tipo de asiento",
	colWhole: "whole, sold whole, sold only whole, whole table, book as a whole, nur ganz, nur ganzer Tisch, ganzer Tisch, table entière, vendu entier, mesa completa, mesa entera",
}

// weakWords name a column only if no other word does, because their meaning depends on the rest of the table.
var weakWords = [columns]string{
	colSection:  "zone, Zona, tier, part, hall, Saal, salle, sala",
	colNumber:   "label, name, seats, Sitze, Plätze, places, sièges, asientos, butacas, localidad, from, von, column, column no, column number, col, col no, col number, Spalte, colonne, columna",
	colLast:     "to, bis",
	colCategory: "price, class, tier name, Preis, Klasse, prix, classe, precio, clase",
}

// layout treats a line with a category as data, except that one without a seat number may be a total.
var layout = &spreadsheet.Layout{
	Fields: fields(),
	// A header needs two fields, because "no" and "x" also occur as data.
	IsHeader: func(has []bool, n int) bool {
		if has[colView] {
			n--
		}
		hasMainField := has[colSection] || has[colRow] || has[colCategory]
		return hasMainField && n >= 2
	},
	Keys:  []int{colCategory},
	Group: func(s *spreadsheet.Sheet, row spreadsheet.Row) bool { return s.Text(row, colNumber) == "" },
	Risks: []spreadsheet.Risk{
		unsold(`\b(removed|deleted|killed|kill|not for sale|unsellable|entfernt|geloscht|unverkauflich|supprime|eliminado)\b`, spreadsheet.Filled),
		unsold(`\b(deactivated|excluded|out of (service|order|use)|deaktiviert|desactivee?|deshabilitad[oa]|desactivad[oa])\b`, spreadsheet.Filled),
		{Header: regexp.MustCompile(`disabled`), Matters: spreadsheet.Filled, Could: marksUnsoldOrAccessible, Fields: columnNames[colAccessible]},
		unsold(`\b(blocked|locked|held|hold|reserved|sold|broken|off sale|house seats?|not available|unavailable|inactive|`+
			`gesperrt|sperre|sperrung|reserviert|verkauft|bloquee?|reservee?|indisponible|bloquead[oa]|reservad[oa])\b`, spreadsheet.Filled),
		unsold(`\b(for sale|on sale|sellable|saleable|bookable|available|active|enabled|verkauflich|buchbar|verfugbar|aktiv|disponible)\b`,
			func(cell, _ string) bool { return spreadsheet.No[spreadsheet.Word(cell)] }),
		unsold(`status|\b(state|availability|statut|etat|estado|zustand)\b`, func(cell, _ string) bool { return notForSale[spreadsheet.Word(cell)] }),
		{Matters: func(cell, _ string) bool { return neverSold[spreadsheet.Word(cell)] }, Could: marksUnsold},
		{Matters: func(cell, _ string) bool { return spreadsheet.Word(cell) == disabled }, Could: marksUnsoldOrAccessible, Fields: columnNames[colAccessible]},
	},
	FirstSheet: true,
}

// neverSoldWords take a seat off sale in any column. unsoldTypeWords do so as a seat type too. The further words of notForSale
// do so only as a status, since "reserved" is also a kind of seating.
const (
	neverSoldWords = "removed, deleted, killed, kill, blocked, locked, broken, unavailable, not available, not for sale, do not sell, off sale, " +
		"deactivated, out of service, out of order, entfernt, gelöscht, gesperrt, unverkäuflich, defekt, deaktiviert, " +
		"supprimé, bloqué, indisponible, désactivé, eliminado, bloqueado, deshabilitado, desactivado"
	unsoldTypeWords = neverSoldWords + ", held, hold, on hold, house, house seat, sold, closed, inactive, verkauft, vendu, vendido"
)

var (
	neverSold  = spreadsheet.WordSet(neverSoldWords)
	unsoldType = spreadsheet.WordSet(unsoldTypeWords)
	notForSale = spreadsheet.WordSet(unsoldTypeWords + ", reserved, disabled, reserviert, réservé, reservado")
)

// disabled means both "switched off" and "for people with a disability", so only the user can say what its seats are.
const disabled = "disabled"

const (
	marksUnsold             = "mark seats that must not be sold"
	marksUnsoldOrAccessible = marksUnsold + ", whose lines you must delete, or wheelchair places"
)

func unsold(header string, matters func(cell, first string) bool) spreadsheet.Risk {
	return spreadsheet.Risk{Header: regexp.MustCompile(header), Matters: matters, Could: marksUnsold}
}

func fields() []spreadsheet.Field {
	all := make([]spreadsheet.Field, colCategoryShown+1)
	for c := range columns {
		all[c] = spreadsheet.Field{Name: columnNames[c], Words: columnWords[c], Weak: weakWords[c]}
		if c == colSection || c >= colAccessible {
			all[c].Twice = spreadsheet.Join
		}
		all[c].EvenEmpty = c == colRow || c == colNumber || c == colX || c == colY // a list of standing room may leave them empty
	}
	all[colView] = spreadsheet.Field{Name: "view", Twice: spreadsheet.Join, Words: "seat view, view from seat, view from the seat, view URL, picture, photo, image, Sicht, Ansicht, Blick, Bild, Foto, vue, vista, imagen"}
	all[colFloor] = spreadsheet.Field{Name: "floor", Twice: spreadsheet.Join, Words: "level, Etage, Ebene, étage, nivel, planta"}
	all[colSectionShown] = spreadsheet.Field{Name: "section_display_name", Words: "displayed section, Anzeigename Block, Anzeigename Bereich"}
	all[colCategoryShown] = spreadsheet.Field{Name: "category_display_name", Words: "displayed category, Anzeigename Kategorie"}
	return all
}
