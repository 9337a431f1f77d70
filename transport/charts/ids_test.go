package charts

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/usherhq/usher/engine/chart"
)

// sectionsOfTheWorld has section names and how they are written in ids. These must never change, because sold tickets
// contain the ids.
var sectionsOfTheWorld = [][2]string{
	{"Großer Saal", "Grosser_Saal"}, {"Ränge", "Range"}, {"Парте́р", "Parter"}, {"Большой зал", "Bolshoi_zal"}, {"Πλατεία", "Plateia"}, {"Première Œuvre", "Premiere_OEuvre"},
	{"Ærøskøbing", "AEroskobing"}, {"Łódź", "Lodz"}, {"İkinci ığş", "Ikinci_igs"}, {"二楼", "Er_Lou"}, {"ひらがな", "hiragana"}, {"발코니", "balkoni"}, {"יציע", "yTSy"},
	{"المدرج", "lmdrj"}, {"ระเบียง", "raebiiyng"}, {"बालकनी", "baalknii"}, {"Điện", "Dien"}, {"Loge (links)", "Loge_links_"}, {"Rang №5", "Rang_No.5"}, {"★", "_"}, {"Ｂ１", "B1"},
}

func TestSectionsOfTheWorld(t *testing.T) {
	for _, s := range sectionsOfTheWorld {
		name := s[0]
		id := s[1] + "-1-2"
		for format, data := range map[string]string{
			"seatsio": fmt.Sprintf(`{%s,"subChart":{"sections":[{"label":%q,"subChart":{"rows":[{"label":"1","seats":[{"label":"2","categoryKey":1,"x":1,"y":1}]}]}}]}}`, sioCategories, name),
			"pretix": fmt.Sprintf(`{"categories":[{"name":%[1]q}],"zones":[{"name":%[1]q,"rows":[{"row_number":"1","seats":[
				{"seat_guid":%[2]q,"seat_number":"2","category":%[1]q}]}]}]}`, name, seatID(name, "1", "2")),
			"csv":      fmt.Sprintf("seat_id,section,row,number,category\n%s,%s,1,2,%[2]s\n", seatID(name, "1", "2"), name),
			"csv made": fmt.Sprintf("section;row;number;category\n%s;1;2;%[1]s\n", name),
		} {
			r, err := Read([]byte(data), "", "")
			if err != nil {
				t.Errorf("%s from %s: %v", name, format, err)
				continue
			}
			section := r.Chart.Sections[0]
			if got := section.Rows[0].Seats[0].SeatID; section.Name != name || got != id {
				t.Errorf("%s: section %q, id %q; want %q, %q", format, section.Name, got, name, id)
			}
			if told := len(r.Warnings) > 0; told != (format == "pretix" || format == "csv") {
				t.Errorf("%s: ids that the file brings are changed with a warning, those made here without: %v", format, r.Warnings)
			}
		}
	}
}

// The ids of a chart must stay as they are, because its seats may have been sold already.
func TestSampleKeepsItsIDs(t *testing.T) {
	c, err := Import(file(t, "seatsio-sampleChart.json"), "", "")
	if err != nil {
		t.Fatal(err)
	}
	var got, want []string
	eachID(c, func(_ chart.Place, id *string) { got = append(got, *id) })
	for _, row := range "ABCD" {
		for seat := range 8 {
			want = append(want, fmt.Sprintf("%c-%d", row, seat+1))
		}
	}
	want = append(want, "GA1", "GA2")
	if !slices.Equal(got, want) {
		t.Errorf("ids %v", got)
	}
}

func TestChangedIDsAreTold(t *testing.T) {
	r, err := Read([]byte(csvHead+"A 1,S,1,1,c\nA_2,S,1,2,c\nA 2,S,1,3,c\n"), "csv", "")
	if err != nil {
		t.Fatal(err)
	}
	want := chart.Problem{Where: "line 2", Problem: `"A 1" is not a valid id and was changed to "A_1": ids are 1–64 characters of A-Z a-z 0-9 . _ - (2 ids were changed)`}
	if !slices.Equal(r.Warnings, []chart.Problem{want}) {
		t.Errorf("warnings %v", r.Warnings)
	}
	seats := r.Chart.Sections[0].Rows[0].Seats
	if seats[0].SeatID != "A_1" || seats[1].SeatID != "A_2" || !strings.HasPrefix(seats[2].SeatID, "A_2-") {
		t.Errorf("seats %v", seats)
	}
	checkRefused(t, `{"categories":[{"name":"c"}],"areas":[{"area_id":"Ä","name":"a","capacity":1,"category":"c"}]}`, "usher", `areas[0].area_id: "Ä" is not a valid id`)
}

func TestSameSeatInTwoUnicodeForms(t *testing.T) {
	checkRefused(t, csvHead+norm.NFC.String("Ä1,Ä,1,1,c\n")+norm.NFD.String("Ä1,Z,1,1,c\n"), "csv", `line 3: "A1" is already the id at line 2`)
}

// idsOf returns the ids that texts get in one chart.
func idsOf(texts []string) map[string]string {
	row := chart.Row{}
	for _, text := range texts {
		row.Seats = append(row.Seats, chart.Seat{SeatID: text})
	}
	d := &draft{chart: &chart.Chart{Sections: []chart.Section{{Rows: []chart.Row{row}}}}, ids: idsMade}
	d.safeIDs()
	ids := map[string]string{}
	for i, text := range texts {
		ids[text] = d.chart.Sections[0].Rows[0].Seats[i].SeatID
	}
	return ids
}

// Every id is valid, no two texts share one, and the order of the texts does not matter. A text that is already a valid
// id stays as it is.
func TestIDsKeepTheirPromises(t *testing.T) {
	label := rapid.OneOf(
		rapid.StringOfN(rapid.SampledFrom([]rune("aAäÄ1-_ .*Яя'樓\u0301\u00a0")), 1, 4, -1),
		rapid.StringN(1, 80, -1),
	)
	rapid.Check(t, func(t *rapid.T) {
		labels := rapid.SliceOfN(rapid.SliceOfN(label, 1, 3), 1, 30).Draw(t, "labels")
		var texts []string
		for _, l := range labels {
			if text := norm.NFC.String(seatID(l...)); text != "" && !slices.Contains(texts, text) {
				texts = append(texts, text)
			}
		}
		ids := idsOf(texts)
		owner := map[string]string{}
		for text, id := range ids {
			if !chart.IsID(id) || chart.IsID(text) && id != text {
				t.Fatalf("%q became %q", text, id)
			}
			if other, taken := owner[id]; taken {
				t.Fatalf("%q and %q are both %q", text, other, id)
			}
			owner[id] = text
		}
		again := rapid.Permutation(texts).Draw(t, "another order")
		for i := range again {
			again[i] = norm.NFD.String(again[i])
		}
		for text, id := range idsOf(again) {
			if want := ids[norm.NFC.String(text)]; id != want {
				t.Fatalf("%q is %q, and in another order and Unicode form %q", text, want, id)
			}
		}
	})
}

// Even a shortened id shows the section and the seat.
func TestLongIDs(t *testing.T) {
	section := "Haupttribüne Nordseite oberer Rang, Block der Heimmannschaft und Gäste"
	ids := idsOf([]string{seatID(section, "Reihe 12", "7"), seatID(section, "Reihe 12", "8")})
	for text, id := range ids {
		if len(id) != chart.MaxID || !strings.HasPrefix(id, "Haupttribune_Nordseite_") || !strings.HasSuffix(id, "-Reihe_12-"+text[len(text)-1:]) {
			t.Errorf("%q became %q", text, id)
		}
	}
}
