package commands

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/boxoffice"
)

func TestOfflineScanOfAPass(t *testing.T) {
	folder := t.TempDir()
	pass := "pass_" + strings.Repeat("0", 36)
	for name, text := range map[string]string{
		keysFile: `{"keys":[{"x":"` + strings.Repeat("A", 43) + `"}]}`,
		listFile: fmt.Sprintf(`{"ticket_id":"tkt_1","pass_hash":%q}`+"\n"+`{"ticket_id":"tkt_2"}`, boxoffice.PassHash(pass)),
	} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for i, text := range []string{pass, pass, "tkt_1", strings.Replace(pass, "0", "1", 1)} { // only the first admits
		s, err := openScanner(folder)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := s.CheckIn(text, "north", false); (err == nil) != (i == 0) {
			t.Errorf("scan %d: %v", i, err)
		}
		s.Close()
	}
	if scans, err := readScans(folder); len(scans) != 1 || scans[0].Ticket != "tkt_1" {
		t.Errorf("to upload: %+v, %v", scans, err)
	}
}
