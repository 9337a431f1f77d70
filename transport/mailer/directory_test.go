package mailer

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/usherhq/usher/engine/mail"
)

func TestDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"new/mail", filepath.Join(t.TempDir(), "100% mail")} {
		m := open(t, config("file://"+dir))
		msg := sample(mail.GuestCode)
		ids := []string{"z", "a", "m", "b"}
		for _, msg.ID = range ids {
			if err := m.Send(t.Context(), msg); err != nil {
				t.Fatal(err)
			}
		}
		if err := m.Send(t.Context(), &mail.Message{Kind: mail.Tickets, To: msg.To}); rejectionCode(err) != 554 {
			t.Errorf("without an order: %v", err)
		}
		err := m.Check(t.Context())
		files := must(os.ReadDir(dir))
		if err != nil || len(files) != len(ids) {
			t.Fatal(files, err)
		}
		for i, f := range files {
			id := parse(must(os.ReadFile(filepath.Join(dir, f.Name())))).header.Get("Message-ID")
			mode := must(f.Info()).Mode()
			// Windows has no such modes, and a coarse clock.
			if filepath.Ext(f.Name()) != ".eml" || runtime.GOOS != "windows" && (mode != 0o600 || id != "<"+ids[i]+"@shop.example>") {
				t.Errorf("%s has %s and mode %v", f.Name(), id, mode)
			}
		}
		if err := send(t, open(t, config("file://"+filepath.Join(dir, files[0].Name())))); !isDown(err) {
			t.Errorf("into a file: %v", err)
		}
	}
}

func TestWindowsPaths(t *testing.T) {
	for rest, want := range map[string]string{"/D:/my%20mail": "D:/my mail", `D:\mail`: `D:\mail`, `\\host\share`: `\\host\share`, "mail": "mail"} {
		if got := pathOf(rest, "windows"); got != want {
			t.Errorf("%s: %s", rest, got)
		}
	}
}
