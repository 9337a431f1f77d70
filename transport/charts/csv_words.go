package charts

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// A column is the meaning of a spreadsheet column.
type column int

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
)

var columnNames = [columns]string{"seat_id", "section", "row", "number", "category", "x", "y", "last seat", "number of seats", "accessible", "companion", "restricted_view", "seat type", "whole"}

// columnWords has the words that name a column in a header, in English, German, French and Spanish. Letter case,
// accents, punctuation, spaces and text in brackets do not matter. docs/reference/chart-files.md lists these words.
var columnWords = [columns]string{
	colSeatID: "seat_id, id, guid, seat_guid, uuid, seat code, seat key, Sitz-ID, Platz-ID, Sitzplatz-ID, identifiant, ID siège, ID place, identificador, ID asiento",
	colSection: "section, section name, block, stand, sector, area, level, floor, Sektion, Sektor, Bereich, Tribüne, Abschnitt, Etage, Ebene, " +
		"secteur, bloc, tribune, étage, sección, bloque, tribuna, grada, nivel, planta",
	colRow: "row, row no, row number, row name, row label, table, Reihe, Reihennummer, Reihe Nr, Sitzreihe, Tisch, rang, rangée, fila, número de fila, mesa",
	colNumber: "number, seat, seat no, no, nr, num, seat nr, seat num, seat number, seat numbers, seat nos, first seat, from seat, from seat no, seat from, low seat, seat name, seat label, chair, Nummer, Sitz, Sitz Nr, Sitznummer, Platz, Platz Nr, Platznummer, Sitzplatz, Sitzplatz Nr, Sitzplatznummer, Stuhl, erster Platz, Platz von, von Platz, ab Platz, Sitz von, " +
		"place, numéro, n°, numéro de place, n° de place, siège, numéro de siège, n° de siège, fauteuil, première place, número, núm, asiento, número de asiento, n° de asiento, butaca, primer asiento",
	colCategory: "category, seat category, price category, price level, price band, price class, price group, price zone, price code, price type, price tier, pricing tier, pricing level, ticket type, ticket category, Kategorie, Platzkategorie, Preiskategorie, Preisgruppe, Preisklasse, " +
		"Preisstufe, PK, catégorie, catégorie de prix, catégorie tarifaire, niveau de prix, tarif, categoría, categoría de precio, nivel de precio, tarifa",
	colX:     "x, pos x, x pos, x position, position x, x coordinate, coordinate x, x coord, coord x, x-Koordinate, coordonnée x, coordenada x",
	colY:     "y, pos y, y pos, y position, position y, y coordinate, coordinate y, y coord, coord y, y-Koordinate, coordonnée y, coordenada y",
	colLast:  "last seat, to seat, seat to, high seat, to seat no, letzter Platz, Platz bis, bis Platz, Sitz bis, dernière place, último asiento",
	colCount: "number of seats, no of seats, num seats, seat count, seats per row, capacity, quantity, qty, Anzahl, Anzahl Plätze, Anzahl Sitze, Plätze pro Reihe, Sitze pro Reihe, nombre de places, places par rang, places par rangée, número de asientos, asientos por fila",
	colAccessible: "accessible, accessibility, wheelchair, wheelchair seat, wheelchair space, wheelchair accessible, disabled, ADA, Rollstuhl, Rollstuhlplatz, rollstuhlgerecht, barrierefrei, PMR, fauteuil roulant, accessible PMR, " +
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

type meaning struct {
	column column
	weak   bool
}

var meanings = func() map[string]meaning {
	all := map[string]meaning{}
	for c := range columns {
		for _, w := range strings.Split(weakWords[c], ", ") {
			all[word(w)] = meaning{column: c, weak: true}
		}
		for _, w := range strings.Split(columnWords[c], ", ") {
			all[word(w)] = meaning{column: c}
		}
	}
	delete(all, "")
	return all
}()

// meaningOf returns the meaning of a column's name, which may be in several languages: Row / Reihe / Rang.
func meaningOf(name string) (m meaning, known bool) {
	if m, known = meanings[word(name)]; known || !strings.Contains(name, "/") {
		return m, known
	}
	for _, part := range strings.Split(name, "/") {
		if m, known = meanings[word(part)]; known {
			break
		}
	}
	return m, known
}

// isOneOf reports whether a column's name, which may be in several languages, is one of these words.
func isOneOf(words map[string]bool, name string) bool {
	return slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return words[word(part)] })
}

// word returns the form in which words are compared: letters and digits only, without accents, in lower case. Text in
// brackets, such as a unit, is left out.
func word(s string) string {
	var b strings.Builder
	brackets := 0
	for _, r := range norm.NFKD.String(strings.ReplaceAll(s, "ß", "ss")) {
		switch {
		case strings.ContainsRune("([{", r):
			brackets++
		case strings.ContainsRune(")]}", r):
			brackets--
		case brackets > 0 || !unicode.IsLetter(r) && !unicode.IsDigit(r):
		default:
			b.WriteRune(unicode.ToLower(r))
		}
	}
	return b.String()
}

// namedColumns returns how many columns a row names, as a header would. It returns 0 unless there are at least two, one
// of which is the section, row or category. So a text with "no" and "x" is not a header.
func namedColumns(cells []string) int {
	var named [columns]bool
	n := 0
	for _, cell := range cells {
		if len(cell) > 100 {
			continue
		}
		if m, known := meaningOf(cell); known && !named[m.column] {
			named[m.column] = true
			n++
		}
	}
	if n < 2 || !named[colSection] && !named[colRow] && !named[colCategory] {
		return 0
	}
	return n
}
