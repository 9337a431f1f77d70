package codelist

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// TestListsAsPeopleSaveThem reads one list in all the forms in which it may come.
func TestListsAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	want := []engine.Invitation{{Code: "AB-12 cd", Seats: 2}, {Code: "season/7"}}
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("code\tseats\r\nAB-12 cd\t2\r\nseason/7\t\r\n")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"plain":         "code,seats\nAB-12 cd,2\nseason/7,\n",
		"BOM, CR LF":    "\ufeffcode,seats\r\nAB-12 cd,2\r\nseason/7,\r\n",
		"semicolons":    "Code;Seats\nAB-12 cd;2\nseason/7;\n",
		"capitals":      " CODE , SEATS \n AB-12 cd , 2 \n\n season/7 ,\n",
		"quotes":        "\"code\",\"seats\"\n\"AB-12 cd\",\"2\"\n\"season/7\",\"\"",
		"columns round": "seats,code\n2,AB-12 cd\n,season/7",
		"old Mac":       "code,seats\rAB-12 cd,2\rseason/7,\r",
		"UTF-16":        utf16,
		"Usher's own":   "code,seats,holder_id,holder_seats\nAB-12 cd,2,'=ada,1\nseason/7,,,\n",
		"JSON":          `[{"code":"AB-12 cd","seats":2},{"code":"season/7"}]`,
		"JSON, BOM":     "\ufeff\n" + `[{"seats":2,"code":"AB-12 cd"}, {"code":"season/7"}]`,
	} {
		if got, err := Invitations.Read(t.Context(), []byte(text), "", spreadsheet.Options{}); err != nil || !slices.Equal(got.Items, want) {
			t.Errorf("%s: %+v, %v", name, got.Items, err)
		}
	}
	if got, err := Invitations.Read(t.Context(), []byte("code\nabcd\nefgh\n"), "", spreadsheet.Options{}); err != nil || len(got.Items) != 2 {
		t.Errorf("one column: %+v, %v", got.Items, err)
	}
	if got, err := Invitations.Read(t.Context(), []byte(`{"count":3,"seats":4}`), "", spreadsheet.Options{}); err != nil || !slices.Equal(got.Items, []engine.Invitation{{Seats: 4}, {Seats: 4}, {Seats: 4}}) {
		t.Errorf("a count: %+v, %v", got.Items, err)
	}
}

func TestListsThatCannotBe(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                                "file: is empty",
		"\ufeff\r\n":                      "file: is empty",
		"code,seats\nabcd,1.000":          "without separators",
		"abcd\nefgh\n":                    `has no column "code"`,
		"code,seats\n":                    "has no codes",
		"code,limit\nabcd,2":              `line 2: column "limit" has "2"`,
		"code,Personen\nabcd,2":           `line 2: column "Personen" has "2"`,
		"code,Party size\nabcd,1":         `line 2: column "Party size" has "1"`,
		"code,seats,Child\nabcd,2,1":      `line 2: column "Child" has "1"`,
		"code,seats,code\nabcd,2,efgh":    `line 1: column "code" appears twice`,
		"code,seats\nabcd,2\n,2":          "line 3: the code is missing",
		"code,seats\nabcd,two":            `line 2: seats is "two"`,
		"code,seats\nabcd,0":              `line 2: seats is "0"`,
		"code,seats\nabcd,1001":           `line 2: seats is "1001"`,
		"code,seats\n\"abcd,2":            "line 2: character",
		`[{"code":"abcd","seat":2}]`:      "invitations[0].seat",
		`[{"code":"abcd"},{"seats":"2"}]`: "invitations[1].seats",
		`{"count":0}`:                     "count",
		`{"count":500001}`:                "count",
		`{"count":1,"codes":["a"]}`:       "codes",
		`[{"code":"abcd"}`:                "body",
	} {
		if _, err := Invitations.Read(t.Context(), []byte(text), "", spreadsheet.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
	list, err := Invitations.Read(t.Context(), []byte("code\nabcd\n\nefgh"), "", spreadsheet.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := list.Explain(&engine.InvalidError{Field: "invitations[1].code", Problem: "is bad"}); !strings.Contains(err.Error(), "line 4: code: is bad") {
		t.Error(err)
	}
}

func TestListsAreWrittenForSpreadsheets(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	w, err := NewInvitationWriter(&b)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Write([]engine.Invitation{{Code: "abcd", Seats: 2, HolderID: "=1+1", HolderSeats: 1}, {Code: "efgh"}}); err != nil {
		t.Fatal(err)
	}
	if want := "code,seats,holder_id,holder_seats\nabcd,2,'=1+1,1\nefgh,,,\n"; b.String() != want {
		t.Errorf("%q", b.String())
	}
}
