package exports

import (
	"bytes"
	"encoding/csv"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/response"
)

// sales are two orders with a fee of 2.50 each. The second was cancelled, and 5.00 of it kept.
func sales() []engine.Booking {
	at := time.Date(2030, 4, 30, 16, 30, 0, 0, time.UTC)
	entry := func(kind ledger.Type, state ledger.State, amount int64, method string) ledger.Entry {
		return ledger.Entry{Type: kind, State: state, Amount: amount, EventID: "e", Method: method, At: at}
	}
	price := &engine.Money{Amount: 2000, Currency: "EUR"}
	withFee := ledger.New("EUR", []ledger.Entry{entry(ledger.Payment, ledger.Succeeded, 4250, "stripe")})
	withFee.Terms = []ledger.Terms{{EventID: "e", BookingFees: 250}}
	return []engine.Booking{{
		BookingID: "1", EventID: "e", Status: engine.BookingBooked, BookedAt: at, OrderReference: "007",
		Tickets: []engine.Ticket{{EventID: "e", Price: price, Name: "Zoë <Müller>"}, {EventID: "e", Price: price, Name: "=1+1"}},
		Ledger:  withFee,
	}, {
		BookingID: "2", EventID: "e", Status: engine.BookingCancelled,
		Ledger: ledger.New("EUR", []ledger.Entry{
			entry(ledger.Payment, ledger.Succeeded, 10250, "cash"), entry(ledger.Kept, ledger.Succeeded, 500, "cash"), entry(ledger.Refund, ledger.Owed, 9750, "cash"),
			{Type: ledger.Payment, State: ledger.Succeeded, Amount: 1, EventID: "another night"},
		}),
	}}
}

type beginning func(Format, io.Writer, Selection) (Writer[engine.Booking], error)

func export(t *testing.T, begin beginning, f Format) []byte {
	t.Helper()
	var file bytes.Buffer
	inTokyo := func(string) (e engine.Event, _ error) {
		e.Timezone = "Asia/Tokyo"
		return e, nil
	}
	open := func(w io.Writer) (Writer[engine.Booking], error) { return begin(f, w, Selection{"e", inTokyo}) }
	if err := Pages(&file, open, func(string) ([]engine.Booking, string, error) { return sales(), "", nil }); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

func TestColumnsAddUp(t *testing.T) {
	for name, begin := range map[string]beginning{"tickets": Bookings, "entries": Ledgers} {
		lines, err := csv.NewReader(bytes.NewReader(export(t, begin, Format{Media: response.TypeCSV}))).ReadAll()
		if err != nil || lines[0][0] != "booking_id" {
			t.Fatal(lines, err)
		}
		want := map[string]int{"paid": 14500, "refunded": 9750, "net": 4750, "owed": 9750, "kept": 500}
		if name == "tickets" {
			want["price"] = 4000
			want["booking_fee"] = 250
		}
		for column, sum := range want {
			for _, line := range lines[1:] {
				amount, _ := strconv.Atoi(line[slices.Index(lines[0], column)])
				sum -= amount
			}
			if sum != 0 {
				t.Errorf("%s: %s lacks %d", name, column, sum)
			}
		}
	}
}

// TestTimesAreAlsoLocal: a sale after midnight belongs to the venue's next day.
func TestTimesAreAlsoLocal(t *testing.T) {
	for column, begin := range map[string]beginning{"booked_local": Bookings, "at_local": Ledgers} {
		lines, err := csv.NewReader(bytes.NewReader(export(t, begin, Format{Media: response.TypeCSV}))).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		if local := lines[1][slices.Index(lines[0], column):]; local[0] != "2030-05-01 01:30 JST" || local[1] != "" || !slices.Contains(lines[1], "2030-04-30T16:30:00Z") {
			t.Errorf("%s: the first row is %q", column, lines[1])
		}
	}
}

func TestByteOrderMarkIsOptional(t *testing.T) {
	plain, marked := export(t, Bookings, Format{Media: response.TypeCSV}), export(t, Bookings, Format{Media: response.TypeCSV, BOM: true})
	if string(marked) != "\ufeff"+string(plain) {
		t.Errorf("the file begins with %q", marked[:20])
	}
}

func TestWorkbookHasTypedCells(t *testing.T) {
	files, err := spreadsheet.Unzip(export(t, Bookings, Format{Media: response.TypeXLSX}))
	if err != nil {
		t.Fatal(err)
	}
	file, err := files.Open("xl/worksheets/sheet1.xml")
	if err != nil {
		t.Fatal(err)
	}
	sheet, _ := io.ReadAll(file)
	const text = `t="inlineStr"><is><t xml:space="preserve">`
	for _, cell := range []string{`"U2" ` + text + `Zoë &lt;Müller&gt;<`, `"V2" ` + text + `007<`, `"U3" ` + text + `=1+1<`, `"AB2" s="1"><v>42.50<`} {
		if !strings.Contains(string(sheet), cell) {
			t.Errorf("%s is not in %s", cell, sheet)
		}
	}
}

// TestWorkbookKeepsTextThatLooksEscaped: Excel would show _x0020_ as a space.
func TestWorkbookKeepsTextThatLooksEscaped(t *testing.T) {
	got := string(appendCellText(nil, "Order_x0020_x0049_D, book_x1"))
	if want := "Order_x005F_x0020_x005F_x0049_D, book_x1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// FuzzText compares both formats' shortcuts with the standard library, and checks that no text becomes a formula.
func FuzzText(f *testing.F) {
	for _, text := range []string{
		"", "plain", "=1+1", "  @x", "＝1", "a;-b", "a\t=b", "a\r@b", "a,b", `say "x"`, " lead", "\u00a0lead", `\.`, "a\r\n+b", "\t", "<&'>", "\x00\x7f\xff", "Zoë",
		"_x0041_", strings.Repeat("é", maxCell+1), strings.Repeat("é", maxCell-1),
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got, want bytes.Buffer
		if err := Rows(Format{Media: response.TypeCSV}, &got, []string{"a"}, [][]any{{nil, text, ledger.Type(text), nil}}); err != nil {
			t.Fatal(err)
		}
		safe := spreadsheet.EscapeFormula(text)
		if err := csv.NewWriter(&want).WriteAll([][]string{{"a"}, {"", safe, safe, ""}}); err != nil || got.String() != want.String() {
			t.Errorf("the CSV is %q, want %q (%v)", &got, &want, err)
		}

		want.Reset()
		_ = xml.EscapeText(&want, looksEscaped.ReplaceAll(fmt.Appendf(nil, "%.*s", maxCell, text), []byte("_x005F$0")))
		if got := appendCellText(nil, text); string(got) != want.String() {
			t.Errorf("the XML is %q, want %q", got, &want)
		}
	})
}

func TestCellsAreNotAllocated(t *testing.T) {
	for _, media := range []string{response.TypeCSV, response.TypeXLSX} {
		s, err := newSheet(Format{Media: media}, io.Discard, []string{"a"})
		if err != nil {
			t.Fatal(err)
		}
		b := sales()[0]
		if n := testing.AllocsPerRun(50, func() { _ = s.row(b.OrderReference, b.Status, nil, count(len(b.Tickets)), b.EventID) }); n > 0 {
			t.Errorf("%s: a row takes %v allocations", media, n)
		}
	}
}

func TestReadableCells(t *testing.T) {
	at := time.Date(2030, 5, 1, 18, 0, 0, 0, time.FixedZone("", 9*3600))
	row := []any{engine.Money{Amount: 20833, Currency: "EUR"}, engine.Money{Amount: 20833, Currency: "JPY"}, engine.Money{Amount: -50, Currency: "KWD"}, at, "-1"}
	write := func(media string) []byte {
		var file bytes.Buffer
		if err := Rows(Format{Media: media, Readable: true}, &file, []string{"A"}, [][]any{row}); err != nil {
			t.Fatal(err)
		}
		return file.Bytes()
	}
	if got := string(write(response.TypeCSV)); got != "\ufeffA\n208.33,20833,-0.050,2030-05-01 18:00,'-1\n" {
		t.Errorf("the CSV is %q", got)
	}
	files, err := spreadsheet.Unzip(write(response.TypeXLSX))
	if err != nil {
		t.Fatal(err)
	}
	file, err := files.Open("xl/worksheets/sheet1.xml")
	if err != nil {
		t.Fatal(err)
	}
	sheet, _ := io.ReadAll(file)
	for _, cell := range []string{`"A2" s="1"><v>208.33<`, `"B2"><v>20833<`, `"C2" s="2"><v>-0.050<`, `"D2" s="3"><v>47604.750`, `"E2" t="inlineStr"`} {
		if !strings.Contains(string(sheet), cell) {
			t.Errorf("%s is not in %s", cell, sheet)
		}
	}
}
