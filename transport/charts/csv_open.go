package charts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// openSheet finds a spreadsheet's header and columns. It tries looseLayout only if the strict layout finds no header, so that a
// cover sheet with the cell "Name" is not taken for a list of seats.
func openSheet(ctx context.Context, data []byte, options spreadsheet.Options) (*spreadsheet.Sheet, error) {
	usedLayout := layout
	sheet, err := spreadsheet.Open(ctx, data, usedLayout, options)
	if err == nil && sheet.Header.Number == 0 {
		usedLayout = looseLayout
		sheet, err = spreadsheet.Open(ctx, data, usedLayout, options)
	}
	if err != nil {
		return nil, err
	}
	if sheet.Header.Number == 0 {
		return withoutHeader(sheet, options.Columns), nil
	}

	guessed := guessColumns(sheet)
	if len(guessed) == 0 {
		return sheet, nil
	}
	maps.Copy(guessed, options.Columns)
	options.Columns = guessed
	return spreadsheet.Open(ctx, data, usedLayout, options)
}

// withoutHeader names the columns "column A", "column B" and so on. These names become the header once a column is mapped. A
// single column of seats such as A12 is mapped automatically.
func withoutHeader(sheet *spreadsheet.Sheet, mapping map[string]string) *spreadsheet.Sheet {
	first := sheet.Likely(nil).Header
	letters := make([]string, len(first.Cells))
	keyed := spreadsheet.Keyed(mapping)
	for i := range letters {
		letters[i] = "column " + spreadsheet.ColumnLetters(i)
	}

	mapped := slices.ContainsFunc(letters, func(name string) bool { return keyed[spreadsheet.Key(name)] != "" })
	if !mapped && len(letters) == 1 && namesRow(first.Cells[0]) {
		keyed[spreadsheet.Key(letters[0])] = columnNames[colNumber]
		mapped = true
	}
	if mapped || slices.ContainsFunc(first.Cells, func(cell string) bool { return isNumbers(cell) || namesRow(cell) }) {
		sheet.Prepend(letters)
	}
	if !mapped {
		return sheet
	}
	for _, name := range letters { // ignore unmapped columns: "column A" would match the Spanish header "columna"
		keyed[spreadsheet.Key(name)] = cmp.Or(keyed[spreadsheet.Key(name)], spreadsheet.Ignore)
	}
	return sheet.Likely(keyed)
}

// looseLayout accepts any line with a seat column as the header, and also knows database-style names such as seat_row_no.
var looseLayout = &spreadsheet.Layout{
	Fields: looseFields(),
	IsHeader: func(has []bool, _ int) bool {
		hasSeat := has[colNumber] || has[colSeatID]
		hasArea := has[colSection] && has[colCount]
		return (hasSeat || hasArea) && has[colX] == has[colY] // an x without a y is probably a mark in a line of data
	},
	Keys: layout.Keys, Group: layout.Group, Risks: layout.Risks, FirstSheet: true,
}

func looseFields() []spreadsheet.Field {
	all := fields()
	words := map[column][]string{}
	for word, c := range compounds {
		isRowOrSeat := c.field == colNumber || c.field == colRow
		if _, known := layout.Meaning(word); isRowOrSeat && !known {
			words[c.field] = append(words[c.field], word)
		}
	}
	for field, list := range words {
		all[field].Weak += ", " + strings.Join(list, ", ")
	}
	return all
}
