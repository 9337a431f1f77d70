package charts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// openSheet finds a spreadsheet's header and the meanings of its columns. It tries the strict layout first, and looseLayout only if
// that finds no header, so that a cover sheet with the cell "Name" is not taken for a list of seats.
func openSheet(ctx context.Context, data []byte, o spreadsheet.Options) (*spreadsheet.Sheet, error) {
	l := layout
	t, err := spreadsheet.Open(ctx, data, l, o)
	if err == nil && t.Header.Number == 0 {
		l = looseLayout
		t, err = spreadsheet.Open(ctx, data, l, o)
	}
	if err != nil {
		return nil, err
	}
	if t.Header.Number == 0 {
		return withoutHeader(t, o.Columns), nil
	}

	// Guess the columns that the layout left unused, and open the sheet again with those guesses. The user's mapping overrides them.
	guessed := guessColumns(t)
	if len(guessed) == 0 {
		return t, nil
	}
	maps.Copy(guessed, o.Columns)
	o.Columns = guessed
	return spreadsheet.Open(ctx, data, l, o)
}

// withoutHeader names the columns of a sheet "column A" and so on, if it begins with a seat or the mapping has such names. The sheet
// has a header once a column is mapped. A single column of seats such as A12 needs no mapping.
func withoutHeader(t *spreadsheet.Sheet, mapping map[string]string) *spreadsheet.Sheet {
	first := t.Likely(nil).Header
	letters := make([]string, len(first.Cells))
	keyed := spreadsheet.Keyed(mapping)
	for i := range letters {
		letters[i] = "column " + spreadsheet.ColumnLetters(i)
	}

	// Use the letters as a header if a column is mapped by its letter, or if the first line already looks like a seat.
	mapped := slices.ContainsFunc(letters, func(name string) bool { return keyed[spreadsheet.Key(name)] != "" })
	if !mapped && len(letters) == 1 && namesRow(first.Cells[0]) {
		keyed[spreadsheet.Key(letters[0])] = columnNames[colNumber]
		mapped = true
	}
	if mapped || slices.ContainsFunc(first.Cells, func(cell string) bool { return isNumbers(cell) || namesRow(cell) }) {
		t.Prepend(letters)
	}
	if !mapped {
		return t
	}
	for _, name := range letters { // ignore unmapped columns: "column A" would match the Spanish header "columna"
		keyed[spreadsheet.Key(name)] = cmp.Or(keyed[spreadsheet.Key(name)], spreadsheet.Ignore)
	}
	return t.Likely(keyed)
}

// looseLayout accepts any line with a seat column as the header, and also knows database-style names such as seat_row_no.
var looseLayout = &spreadsheet.Layout{
	Fields:   looseFields(),
	IsHeader: func(has []bool, _ int) bool { return (has[colNumber] || has[colSeatID]) && has[colX] == has[colY] },
	Keys:     layout.Keys, Group: layout.Group, Risks: layout.Risks, FirstSheet: true,
}

// looseFields returns the usual fields, with the database-style headers for rows and seat numbers added as weak matches.
func looseFields() []spreadsheet.Field {
	all := fields()
	words := map[column][]string{}
	for word, c := range compounds {
		if _, known := layout.Meaning(word); !known && (c.field == colNumber || c.field == colRow) {
			words[c.field] = append(words[c.field], word)
		}
	}
	for field, list := range words {
		all[field].Weak += ", " + strings.Join(list, ", ")
	}
	return all
}
