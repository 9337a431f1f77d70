package inspect

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/outcome"
)

func TestQuarantinedFolderIsRefused(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := CheckQuarantine(dir); err != nil {
		t.Fatalf("a folder without the mark: %v", err)
	}
	q := Quarantine{NodeID: "n1", Group: 3, Index: 42, Digest: 0xa, Majority: 0xb, Time: time.Unix(1e9, 0).UTC()}
	if err := q.Write(dir); err != nil {
		t.Fatal(err)
	}
	err := CheckQuarantine(dir)
	if !errors.Is(err, outcome.ErrDiverged) {
		t.Fatalf("%v", err)
	}
	for _, piece := range []string{dir, "entry 42 of group 3", `node "n1"`, "000000000000000a", "000000000000000b", "remove the node", "new id"} {
		if !strings.Contains(err.Error(), piece) {
			t.Errorf("%q is not in %q", piece, err)
		}
	}
	for _, torn := range []string{"", "{", `{"digest":"x"}`} { // the file counts whatever its content is
		if err := os.WriteFile(filepath.Join(dir, QuarantineFile), []byte(torn), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := CheckQuarantine(dir); !errors.Is(err, outcome.ErrDiverged) {
			t.Errorf("%q: %v", torn, err)
		}
	}
}
