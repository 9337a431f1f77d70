package content

import "testing"

const (
	typeJSON  = "application/json"
	otherType = "application/vnd.usher.seats"
)

func TestNegotiation(t *testing.T) {
	cases := []struct{ accept, want string }{
		{"", typeJSON},
		{"*/*", typeJSON},
		{"application/*", typeJSON},
		{"text/html, application/xhtml+xml, */*;q=0.8", typeJSON},
		{otherType, otherType},
		{"APPLICATION/vnd.Usher.Seats ; q=1", otherType},
		{otherType + ", */*", otherType},
		{"*/*, " + otherType + ";q=0.5", typeJSON},
		{otherType + ", application/json;q=0.9", otherType},
		{"application/json;q=0.2, " + otherType + ";q=0.3", otherType},
		{otherType + ", application/json", otherType},
		{"application/json, " + otherType, typeJSON},
		{otherType + ";q=0, */*;q=0.1", typeJSON},
		{"application/json;q=0, */*", otherType},
		{"image/png", ""},
		{otherType + ";q=0", ""},
		{"application/json;q=nonsense, " + otherType, otherType},
		{"application/json;q=NaN, " + otherType + ";q=0.1", otherType},
		{",;, ;q=1", typeJSON},
	}
	for _, c := range cases {
		got, ok := AcceptedType([]string{c.accept}, typeJSON, otherType)
		if got != c.want || ok != (c.want != "") {
			t.Errorf("%q: got %q, want %q", c.accept, got, c.want)
		}
	}
	for header, want := range map[string]bool{"": false, "gzip": true, "br, GZIP": true, "gzip;q=0": false, "*": true, "*, gzip;q=0": false, "identity": false, "gzip;q=0.001": true} {
		if got := acceptsGzip([]string{header}); got != want {
			t.Errorf("Accept-Encoding %q: %v", header, got)
		}
	}
}

func FuzzAccept(f *testing.F) {
	for _, s := range []string{"", "*/*;q=0.1,a/b", otherType + ";q=0.5;x=y, application/json", ";;;,,,q=", "a;q=1e-400"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, header string) {
		got, ok := AcceptedType([]string{header}, typeJSON, otherType)
		if ok != (got == typeJSON || got == otherType) {
			t.Fatalf("%q, %v", got, ok)
		}
		// If the client refuses all offers by name, none is chosen, whatever else the header has.
		if got, ok := AcceptedType([]string{typeJSON + ";q=0," + otherType + ";q=0", header}, typeJSON, otherType); ok {
			t.Fatalf("%q although both are refused", got)
		}
		acceptsGzip([]string{header})
	})
}
