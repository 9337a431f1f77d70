package countlist

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/unclear"
)

func TestFilesAsPeopleBringThem(t *testing.T) {
	want := map[string]int{"air.42": 1200, "socks": -2}
	for name, c := range map[string]struct {
		file    string
		columns map[string]string
	}{
		"clean":          {file: "item,count\nair.42,1200\nsocks,-2\n"},
		"title and sum":  {file: "\ufeffLieferschein 17;\r\n\r\nARTIKELNUMMER;MENGE\r\nair.42;1.200\r\n;\r\nsocks;−2,00\r\nSumme;1.198\r\n"},
		"more columns":   {file: "Name\tSKU\tUnit price\tQty\nAir Max\tair.42\t99.00\t1 200\nSocks\tsocks\t5.00\t-2\n"},
		"single units":   {file: "item,count,unit,pack\nair.42,1200,Stk.,1\nsocks,-2,Stk.,1\n"},
		"a copy":         {file: "item,count,received\nair.42,1200,1200\nsocks,-2,-2\n"},
		"none broken":    {file: "item,count,broken,status\nair.42,1200,0,ok\nsocks,-2,,ok\n"},
		"letter case":    {file: "item,count\nair.42,+1000\nAIR.42,200\nSocks,-2\n"},
		"size in a cell": {"product,size,qty\nair,42,\"1,200\"\nsocks,,-2\n", map[string]string{"size": "item_suffix"}},
		"own headers":    {"what,how many\nair.42,1200\nsocks,-2\n", map[string]string{"what": "item", "how many": "count"}},
	} {
		list, err := Read(t.Context(), []byte(c.file), Options{Columns: c.columns, Items: []string{"socks"}})
		if err != nil || !maps.Equal(list.Counts, want) || list.Expected != nil {
			t.Errorf("%s: %+v, %v", name, list, err)
		}
	}
}

func TestStocktake(t *testing.T) {
	list, err := Read(t.Context(), []byte("item,expected,counted\na,5,0\nA,0,3\n"), Options{Stocktake: true, Items: []string{"a", "A"}})
	if err != nil || !maps.Equal(list.Counts, map[string]int{"a": 0, "A": 3}) || !maps.Equal(list.Expected, map[string]int{"a": 5, "A": 0}) {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestRefusalsNameTheirCause(t *testing.T) {
	const head = "item,count\n"
	var tooMany strings.Builder
	for i := range chart.MaxAreas + 1 {
		fmt.Fprintf(&tooMany, "item%d,1\n", i)
	}
	for file, want := range map[string]string{
		"socks,5\ncaps,2\n":                                  "line 1: a line must name the columns",
		head:                                                 "line 1: the list has no items",
		head + "socks,5\ncaps,\n":                            `line 3: column "count": "" is not a whole number`,
		head + "socks,2.5\n":                                 `line 2: column "count": "2.5" is not a whole number`,
		head + "socks,12.000\n":                              `line 2: column "count": "12.000" may be 12 or 12000`,
		head + "socks,99999999999\n":                         `line 2: column "count": "99999999999" is not a whole number of at most`,
		head + "socks,-1\n":                                  `line 2: column "count": -1 is negative`,
		head + "socks,1\nSocks,2\n":                          `line 3: "socks" was counted in an earlier line`,
		head + "blue socks,1\n":                              `line 2: the item "blue socks" is not`,
		head + "4.00638E+12,1\n":                             "line 2: a spreadsheet has truncated",
		head + "socks,1\n,1\n":                               "line 3: the item is missing",
		head + "socks,1,200\n":                               "line 2: has 3 fields",
		head + tooMany.String():                              "line 2050: a stock can have at most 2048 items",
		"item,size,count\nair,42,1\n":                        "part of an item's name",
		"item,store,count\na,north,1\nb,south,2\n":           "which stock or night",
		"item,count,pack\na,5,12\nb,2,12\n":                  "how many units",
		"item,count,unit\na,5,carton\n":                      "how many units",
		"item,count,counted\na,10,8\n":                       "both give the count",
		"item,SKU,count\nsocks,s-17,8\n":                     "both give the item",
		"item,count,broken\na,10,0\nb,5,2\n":                 "not for sale",
		"item,count,status\na,1,received\nb,5,backordered\n": "not for sale",
		head + "socks,1\nTotal,4\ncaps,2\n":                  `line 3: "Total" is an item of the stock`,
		filteredSheet(t):                                     "hidden rows",
		"item,expected,count\na,1,1\nb,,2\n":                 `line 3: column "expected"`,
	} {
		_, err := Read(t.Context(), []byte(file), Options{Stocktake: true, Items: []string{"total"}})
		e, ok := errors.AsType[*unclear.Error](err)
		if !ok || !strings.Contains(e.Questions[0].Where+": "+e.Questions[0].Problem, want) {
			t.Errorf("%.50q: %v, want %s", file, err, want)
		}
	}
}

// filteredSheet returns an .ods file whose last row is hidden by a filter.
func filteredSheet(t *testing.T) string {
	row := func(attributes, item, count string) string {
		const cell = `<table:table-cell office:value-type="string"><text:p>%s</text:p></table:table-cell>`
		return fmt.Sprintf(`<table:table-row %s>`+cell+cell+`</table:table-row>`, attributes, item, count)
	}
	const namespace = "urn:oasis:names:tc:opendocument:xmlns:"
	content := `<office:document-content xmlns:office="` + namespace + `office:1.0" xmlns:table="` + namespace + `table:1.0" xmlns:text="` + namespace + `text:1.0">` +
		`<office:body><office:spreadsheet><table:table table:name="Goods">` +
		row("", "item", "count") + row("", "socks", "5") + row(`table:visibility="filter"`, "caps", "9") +
		`</table:table></office:spreadsheet></office:body></office:document-content>`

	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for _, entry := range [][2]string{{"mimetype", "application/vnd.oasis.opendocument.spreadsheet"}, {"content.xml", content}} {
		w, err := archive.Create(entry[0])
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, entry[1])
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}
