package charts

import (
	"strings"
	"testing"
)

var withDuplicates = Options{AllowDuplicateSeats: true}

func TestSeatMarkedAsNotForSaleStopsTheImport(t *testing.T) {
	for _, c := range []struct{ header, sold, unsold string }{
		{"Blocked", "no", "yes"}, {"Gesperrt", "", "x"}, {"House seat", "0", "1"}, {"Reservado", "", "sí"}, {"For sale", "yes", "no"},
		{"Status", "open", "not for sale"}, {"Seat status", "", "On hold"}, {"Remark", "aisle", "Do not sell"}, {"Seat type", "standard", "blocked"},
		{"Disabled", "false", "true"}, {"is_disabled", "0", "1"}, {"Seat disabled", "", "x"}, {"Deaktiviert", "nein", "ja"}, {"Désactivé", "", "oui"},
		{"Out of service", "", "x"}, {"Remark", "aisle", "disabled"}, {"Seat type", "reserved", "Disabled"}, {"Type", "standard", "house"},
	} {
		t.Run(c.header, func(t *testing.T) {
			onSale := "Section,Row,Seat,Category," + c.header + "\nS,A,1,x," + c.sold + "\n"
			if _, err := Read([]byte(onSale), "", ""); err != nil {
				t.Errorf("without a marked seat: %v", err)
			}
			marked := onSale + "S,A,2,x," + c.unsold + "\n"
			checkRefused(t, marked, "csv", "line 3: must not be sold")
			read, err := ReadWith(t.Context(), []byte(marked), Options{Columns: map[string]string{c.header: "ignore"}})
			if err != nil || read.Chart.Seats() != 2 {
				t.Errorf("with the column ignored: %v, %v", read, err)
			}
		})
	}
}

func TestDisabledMeansWheelchairOnlyIfTheUserSaysSo(t *testing.T) {
	for field, cell := range map[string]string{"accessible": "true", "seat_type": "disabled"} {
		file := "Section,Row,Seat,Category,Disabled\nS,A,1,x,\nS,A,2,x," + cell + "\n"
		read, err := ReadWith(t.Context(), []byte(file), Options{Columns: map[string]string{"Disabled": field}})
		if err != nil || read.Chart.Contents().Accessible != 1 {
			t.Errorf("as %s: %v, %v", field, read, err)
		}
	}
}

func TestDisabledSeatOfSeatsioStopsTheImport(t *testing.T) {
	for _, flag := range []string{"disabled", "disabledBySocialDistancingRules"} {
		plan := `{` + sioCategories + `,"subChart":{"rows":[{"label":"A","seats":[{"label":"1","categoryKey":1,"` + flag + `":true}]}]}}`
		checkRefused(t, plan, "seatsio", "subChart.rows[0].seats[0]."+flag+": set "+flag+" to false")
		checkShown(t, strings.Replace(plan, flag+`":true`, flag+`":false`, 1), []string{"A-1|Main|A|1"})
	}
}

func TestSeatTwiceStopsTheImport(t *testing.T) {
	for name, second := range map[string]string{
		"exactly": "Left,A,12a", "another number's case": "Left,A,12A", "a dot": "Left,A,12a.", "the row's case": "Left,a,12a", "the section's case": "LEFT,A,12a",
	} {
		t.Run(name, func(t *testing.T) {
			list := csvHead + "one,Left,A,12a,c\ntwo," + second + ",c\nthree,Left,B,12a,c\n"
			checkRefused(t, list, "csv", "line 3: names the same seat as line 2")
			read, err := ReadWith(t.Context(), []byte(list), withDuplicates)
			if err != nil || read.Chart.Seats() != 3 {
				t.Fatalf("allowed: %v, %v", read, err)
			}
			if _, err := Import(read.Chart.Encode(), "usher", ""); err == nil || !strings.Contains(err.Error(), "allow_duplicate_seats") {
				t.Errorf("as JSON: %v", err)
			}
		})
	}
	checkRefused(t, `{`+sioCategories+`,"subChart":{"rows":[{"label":"A","seats":[{"label":"1","categoryKey":1},{"label":"2","displayLabel":"1","categoryKey":1}]}]}}`,
		"seatsio", "subChart.rows[0].seats[1].label: names the same seat")
}
