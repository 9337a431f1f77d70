package spreadsheet

import (
	"errors"
	"testing"
	"time"
)

func readAlone(text string, zone *time.Location) (time.Time, error) {
	var d Dates
	d.Learn(text)
	return d.Read(text, zone)
}

func TestDateWithoutAMidnight(t *testing.T) {
	santiago, err := time.LoadLocation("America/Santiago")
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{"2030-09-08", "8 Sep 2030 00:00", "47734"} {
		if got, err := readAlone(text, santiago); err != nil || got.Format(time.RFC3339) != "2030-09-08T01:00:00-03:00" {
			t.Errorf("%q is %v: %v", text, got, err)
		}
	}
}

func TestDates(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"2029-11-30 18:05": "2029-11-30T18:05:00+01:00", "30.11.29": "2029-11-30T00:00:00+01:00", "47452.75": "2029-11-30T18:00:00+01:00",
		"30 Nov 2029": "2029-11-30T00:00:00+01:00", "30/11/2029, 18:05:09": "2029-11-30T18:05:09+01:00", "2029-11-30T18:05:00Z": "2029-11-30T18:05:00Z",
		"Friday, Nov 30, 2029 at 6:05 PM": "2029-11-30T18:05:00+01:00", "2029/11/30": "2029-11-30T00:00:00+01:00", "November 30, 2029 6:05 pm": "2029-11-30T18:05:00+01:00", "30-Nov-29": "2029-11-30T00:00:00+01:00",
		"2029-11-30 18:05:00 CET": "2029-11-30T18:05:00+01:00", "2029-11-30 18:05:00.123+02": "2029-11-30T18:05:00+02:00", "2029-11-30 18:05 UTC": "2029-11-30T18:05:00Z",
	} {
		if got, err := readAlone(text, berlin); err != nil || got.Format(time.RFC3339) != want {
			t.Errorf("%q is %v, want %s: %v", text, got, want, err)
		}
	}
	if _, err := readAlone("03/04/2029", berlin); !errors.Is(err, ErrAmbiguous) {
		t.Errorf("a date that can be two: %v", err)
	}
	if got, err := readAlone("2029-11-30 18:05:00 PST", berlin); !errors.Is(err, ErrOtherZone) {
		t.Errorf("a time in an unknown zone is %v: %v", got, err)
	}
	if got, _ := (&Dates{order: monthFirst}).Read("03/04/2029", berlin); got.Month() != time.March {
		t.Error(got)
	}
}

func TestAmounts(t *testing.T) {
	for text, want := range map[string]int64{
		"42": 4200, "42.5": 4250, "42,50 €": 4250, "€1,234.50": 123450, "1.234,50 EUR": 123450, "1 234,50 €": 123450, "1'234.50": 123450, "42EUR": 4200, "1.2345E+03": 123450, "eur42": 4200, "１２．５": 1250, "1,23,456.00": 12345600,
		"5 Euro": 500, "1.234.567,89": 123456789, "42,-": 4200,
	} {
		if m, err := ParseAmount(text, Currencies{Chosen: "EUR"}); err != nil || m.Amount != want || m.Currency != "EUR" {
			t.Errorf("%q is %+v, want %d: %v", text, m, want, err)
		}
	}
	if m, err := ParseAmount("¥1,234", Currencies{}); err != nil || m.Amount != 1234 || m.Currency != "JPY" {
		t.Errorf("%+v, %v", m, err)
	}
	for _, text := range []string{"five", "-5", "5 EUROPE", "0.125", "0.12345", "1e99", "NaN", "5-", "0x10", "$5", "£5", "1,234", "33.333", "1.2.3", "4 2"} {
		if m, err := ParseAmount(text, Currencies{Chosen: "EUR"}); err == nil {
			t.Errorf("%q is %+v", text, m)
		}
	}
}
