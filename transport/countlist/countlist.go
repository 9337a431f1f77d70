// Package countlist reads a spreadsheet of items and their counts, such as a delivery note or the result of a stocktake, for
// an engine.Adjustment. docs/reference/stock.md describes the columns.
package countlist

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Options says how to read a file. All fields may be empty.
type Options struct {
	Charset string            // of a text file without a byte order mark; empty means UTF-8
	Sheet   string            // the sheet of a workbook
	Columns map[string]string // by header: item, item_suffix, count, expected or ignore
	// Stocktake means that a count is all that there is of an item, so it cannot be negative, and an item has one line. Otherwise
	// counts are changes, and an item's lines add up.
	Stocktake bool
	// Items are the names that the stock has. A name in the file that differs from one only in letter case stands for it.
	Items []string
}

// List is a file that was read. It has at most chart.MaxAreas items, and so fits into one adjustment.
type List struct {
	Counts   map[string]int
	Expected map[string]int // what was on hand when the items were counted; nil unless a stocktake has such a column
	Warnings []chart.Problem
}

const (
	colItem = iota
	colSuffix
	colCount
	colExpected
)

var layout = &spreadsheet.Layout{
	Fields: []spreadsheet.Field{
		colItem: {Name: "item", Twice: spreadsheet.Agree, Weak: "product, name, id, code, barcode, EAN, area, room type, Produkt, produit, producto",
			Words: "SKU, variant SKU, item id, item code, item number, item no, product code, article, article number, Artikel, Artikelnummer, Art Nr, référence, artículo, referencia"},
		colSuffix: {Name: "item_suffix", Twice: spreadsheet.Join},
		colCount: {Name: "count", Twice: spreadsheet.Agree, Weak: "on hand, stock, in stock, amount, Bestand, existencias",
			Words: "counted, quantity, qty, units, received, delivered, delta, Anzahl, Menge, Stück, gezählt, Istbestand, quantité, compté, cantidad, unidades, contado"},
		colExpected: {Name: "expected", Twice: spreadsheet.Agree, Words: "if_on_hand, expected count, expected quantity, book stock, Soll, Sollbestand, attendu, stock théorique, esperado"},
	},
	IsHeader: func(has []bool, _ int) bool { return has[colItem] && has[colCount] },
	Keys:     []int{colItem},
	Risks: []spreadsheet.Risk{
		{
			Header:  regexp.MustCompile(`\b(size|variant|variante|option\d?|colou?r|farbe|taille|couleur|talla)\b|gro(ss|ß)e`),
			Matters: func(string, string) bool { return true }, Could: "be part of an item's name", Fields: "item_suffix",
		},
		{
			Header:  regexp.MustCompile(`\b(packs?|cases?|cartons?|box(es)?|unit|uom|einheit|vpe)\b`),
			Matters: mayBeAPack, Could: "say how many units one count stands for",
		},
		{
			Header:  regexp.MustCompile(`\b(warehouse|location|store|shop|date|night|lager|filiale|datum|entrepot|almacen)\b`),
			Matters: spreadsheet.Varies, Could: "say which stock or night a line is for",
		},
		{
			Header:  regexp.MustCompile(`\b(damaged|broken|defective|rejected|missing|short|back ?order(ed)?|defekt|bruch|beschadigt|fehlmenge|reliquat|manquants?|danados?)\b`), // wording:keep
			Matters: isNotZero, Could: "say that some units are not for sale",
		},
		{
			Header:  regexp.MustCompile(`\b(status|condition|zustand|statut|etat|estado)\b`),
			Matters: spreadsheet.Varies, Could: "say that some units are not for sale",
		},
	},
	Harmless: "unit price, unit cost, price per unit, cost per unit",
}

// singleUnit matches the names of one unit, as spreadsheet.Phrase returns them.
var singleUnit = regexp.MustCompile(`^(1|ea|each|pcs?|pce|pieces?|units?|pairs?|st|stk|stuck|paar|paires?|unites?|uds?|unidad(es)?|piezas?|par(es)?)?$`)

// mayBeAPack reports whether a cell leaves open how many units a count stands for. A pack of 12 does so even if all lines have it.
func mayBeAPack(cell, first string) bool {
	return spreadsheet.Varies(cell, first) || !singleUnit.MatchString(spreadsheet.Phrase(cell))
}

var zeroOrNo = regexp.MustCompile(`^([0 ]*|no|nein|non|false|none)$`)

func isNotZero(cell, _ string) bool { return !zeroOrNo.MatchString(spreadsheet.Phrase(cell)) }

// Read reads CSV, XLSX or ODS. If the file's content is the reason for an error, that is an *unclear.Error with all that is wrong.
func Read(ctx context.Context, file []byte, o Options) (*List, error) {
	sheet, err := open(ctx, file, o)
	if err != nil {
		return nil, err
	}
	r := reader{Sheet: sheet, stocktake: o.Stocktake, known: o.Items, spellings: map[string]string{}, list: List{Counts: map[string]int{}}}
	for _, item := range slices.Sorted(slices.Values(o.Items)) {
		r.spellings[strings.ToLower(item)] = item
	}
	if o.Stocktake && sheet.Has(colExpected) {
		r.list.Expected = map[string]int{}
	}

	isLine := map[int]bool{}
	for row := range sheet.Lines() {
		isLine[row.Number] = true
		if err := r.add(row); err != nil {
			sheet.Refuse(row.Number, err)
		}
		if len(r.list.Counts) > chart.MaxAreas {
			sheet.Refuse(row.Number, fmt.Errorf("a stock can have at most %d items: divide them among several stocks", chart.MaxAreas))
			break
		}
	}
	if sheet.Err() == nil {
		r.refuseSkippedItems(isLine)
	}
	if len(r.list.Counts) == 0 && sheet.Err() == nil {
		sheet.Refuse(sheet.Header.Number, errors.New("the list has no items"))
	}
	if err := cmp.Or(ctx.Err(), sheet.Err()); err != nil {
		return nil, err
	}
	sheet.Finish()
	r.list.Warnings = sheet.Warnings
	return &r.list, nil
}

func open(ctx context.Context, file []byte, o Options) (*spreadsheet.Sheet, error) {
	data, err := spreadsheet.Decode(file, o.Charset)
	if err != nil {
		return nil, err
	}
	sheet, err := spreadsheet.Open(ctx, data, layout, spreadsheet.Options{Sheet: o.Sheet, Columns: o.Columns})
	if err != nil {
		return nil, spreadsheet.Explain(err)
	}
	if !sheet.Has(colItem) || !sheet.Has(colCount) {
		sheet.Ask(max(1, sheet.Header.Number), "column", "", "a line must name the columns item and count. If they have other names, choose %s and %s for them",
			spreadsheet.Choice("item"), spreadsheet.Choice("count"))
		return nil, sheet.Err()
	}
	for _, other := range sheet.Others {
		sheet.AskWhichSheet(other)
	}
	return sheet, nil
}

type reader struct {
	*spreadsheet.Sheet
	stocktake bool
	known     []string          // Options.Items
	spellings map[string]string // the names of the stock and of the lines so far, by their lower case
	list      List
}

func (r *reader) add(row spreadsheet.Row) error {
	if row.Flaw != "" {
		return errors.New(row.Flaw)
	}
	item, err := r.itemOf(row)
	if err != nil {
		return err
	}
	count, err := r.number(row, colCount)
	if err != nil {
		return err
	}
	if _, twice := r.list.Counts[item]; twice && r.stocktake {
		return fmt.Errorf("%s was counted in an earlier line: give each item one line with its sum", spreadsheet.Quote(item))
	}
	r.list.Counts[item] += count
	if r.list.Expected != nil {
		r.list.Expected[item], err = r.number(row, colExpected)
	}
	return err
}

// refuseSkippedItems keeps an item with a name such as Total from being left out as the list's sum.
func (r *reader) refuseSkippedItems(isLine map[int]bool) {
	for row := range r.Below() {
		name := r.Text(row, colItem)
		isItem := func(item string) bool { return strings.EqualFold(item, name) }
		if !isLine[row.Number] && slices.ContainsFunc(r.known, isItem) {
			r.Refuse(row.Number, fmt.Errorf("%s is an item of the stock, but the line looks like a total: delete it, and adjust this item on its own", spreadsheet.Quote(name)))
		}
	}
}

func (r *reader) itemOf(row spreadsheet.Row) (string, error) {
	name := r.Text(row, colItem)
	switch {
	case name == "":
		return "", errors.New("the item is missing. If the line is a total, remove it")
	case spreadsheet.IsShortened(name):
		return "", fmt.Errorf("a spreadsheet has truncated the item to %s: format the column as text, and save it again", name)
	}
	for _, at := range r.All(colSuffix) {
		if suffix := row.Cell(at); suffix != "" {
			name += "." + suffix
		}
	}
	if !chart.IsID(name) {
		return "", fmt.Errorf("the item %s is not 1–%d of A-Z a-z 0-9 . _ -", spreadsheet.Quote(name), chart.MaxID)
	}

	lower := strings.ToLower(name)
	spelling, seen := r.spellings[lower]
	switch {
	case !seen:
		r.spellings[lower] = name
	case spelling != name && !slices.Contains(r.known, name): // an event's areas may have both spellings
		return spelling, nil
	}
	return name, nil
}

func (r *reader) number(row spreadsheet.Row, field int) (int, error) {
	n, err := row.Whole(r.At(field))
	if err == nil && n < 0 && r.stocktake {
		err = fmt.Errorf("%d is negative", n)
	}
	if err != nil {
		return 0, fmt.Errorf("column %s: %w", spreadsheet.Quote(r.Columns[r.At(field)].Header), err)
	}
	return n, nil
}
