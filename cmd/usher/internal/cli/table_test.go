package cli

import (
	"strings"
	"testing"
)

func TestTableAlignsWideAndUntrustedText(t *testing.T) {
	var out strings.Builder
	table := Table{Indent: " ", Header: "name\tSEATS\tNOTE"}
	table.Add("二楼", 7, "")
	table.Add("a\x1b[m\n\tb", 1200, "last")
	table.Print(NewTerm(nil, &out, nil))
	const want = " name     SEATS  NOTE\n" +
		" 二楼     7      -\n" +
		" a\ufffd[m\ufffd\ufffdb  1200   last\n"
	if out.String() != want {
		t.Errorf("got\n%s", out.String())
	}
}
