//go:build slow

package proptest

import (
	"os/exec"
	"regexp"
	"testing"
)

// TestOnlyTheMailerLinksMailLibraries keeps applications with their own mail small, and the mailer quick to build.
func TestOnlyTheMailerLinksMailLibraries(t *testing.T) {
	dependencies := func(packages ...string) []byte {
		out, err := exec.Command("go", append([]string{"list", "-deps"}, packages...)...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return out
	}
	mailLibrary := regexp.MustCompile(`.*(go-mail|golang-ical|smtp).*`)
	if found := mailLibrary.FindAll(dependencies("../engine", "../transport"), -1); found != nil {
		t.Errorf("engine or transport links %q", found)
	}
	mailer := dependencies("../transport/mailer")
	if !mailLibrary.Match(mailer) {
		t.Error("the mailer links none of the known libraries, so this test checked nothing")
	}
	if found := regexp.MustCompile(`(?m)usher/(engine|transport)$`).Find(mailer); found != nil {
		t.Errorf("the mailer links %s", found)
	}
}
