package main

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var mit = altchaLicense

// gpl is the notice by which a work is put under the GPL.
const gpl = `This program is free software: you can redistribute it and/or modify it under the terms of the GNU General Public License
as published by the Free Software Foundation, either version 3 of the License, or (at your option) any later version.

This program is distributed in the hope that it will be useful, but WITHOUT ANY WARRANTY; without even the implied warranty of
MERCHANTABILITY or FITNESS FOR A PARTICULAR PURPOSE. See the GNU General Public License for more details.

You should have received a copy of the GNU General Public License along with this program. If not, see <https://www.gnu.org/licenses/>.`

// repository is a small Usher. It links the module library only on Windows, and requires but never links the module unused.
var repository = map[string]string{
	"go.mod": `module example.com/usher
go 1.26
require (
	example.com/library v1.2.3
	example.com/unused v1.0.0
)
replace example.com/library => ./library
replace example.com/unused => ./unused`,
	"cmd/usher/main.go":               "package main\nimport \"embed\"\n//go:embed static\nvar files embed.FS\nfunc main() {}",
	"cmd/usher/main_windows_arm64.go": "package main\nimport _ \"example.com/library/inner\"",
	"cmd/usher/static/site.css":       "",
	"library/go.mod":                  "module example.com/library",
	"library/LICENSE":                 mit,
	"library/NOTICE":                  "Made in Kharkiv.",
	"library/inner/license.go":        "package inner",
	"library/inner/COPYING":           metalistLicense,
	"library/unlinked/LICENSE":        gpl,
	"unused/go.mod":                   "module example.com/unused",
	consoleLicenses:                   "@scope/widgets 1.0.0 (MIT)\n\n" + mit,
	altchaDir + "/altcha.js":          "/*! ALTCHA 2.8.0 (altcha-lib) */",
	altchaDir + "/LICENSE.txt":        mit,
}

// removed is the text of a file that a test leaves out.
const removed = "removed"

// collect runs the command on the repository with these changes, and returns both outputs.
func collect(t *testing.T, changes map[string]string) (notices, sbom string, err error) {
	dir := t.TempDir()
	files := maps.Clone(repository)
	maps.Copy(files, changes)
	for name, text := range files {
		path := filepath.Join(dir, name)
		if text == removed {
			continue
		} else if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		} else if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	err = run(dir, filepath.Join(dir, "notices"), filepath.Join(dir, "sbom"))
	read := func(name string) string {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // there is none after an error
		return string(text)
	}
	return read("notices"), read("sbom"), err
}

func TestCollects(t *testing.T) {
	notices, sbom, err := collect(t, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"Go go1.", "The Go Authors", "example.com/library v1.2.3 (ISC AND MIT)", "--- inner/COPYING ---", "Made in Kharkiv.",
		"@scope/widgets 1.0.0 (MIT)", "altcha-lib 2.8.0 (MIT)", "metalist deb3af7 (ISC)",
	} {
		if !strings.Contains(notices, want) {
			t.Errorf("the notices lack %q", want)
		}
	}
	if strings.Contains(notices, "example.com/unused") {
		t.Error("the notices name a module that is not linked")
	}
	if !strings.Contains(sbom, `"pkg:npm/%40scope/widgets@1.0.0"`) {
		t.Errorf("the SBOM lacks the console's library: %s", sbom)
	}
}

func TestRefuses(t *testing.T) {
	for name, c := range map[string]struct{ file, text, want string }{
		"a module without licence":     {"library/LICENSE", removed, "example.com/library v1.2.3 has no licence"},
		"an unknown licence":           {"library/LICENSE", "All rights reserved.", "LICENSE is not a known licence"},
		"a licence with further terms": {"library/LICENSE", mit + strings.Repeat("It must not be used to sell tickets. ", 20), "LICENSE is not a known licence"},
		"copyleft in a linked package": {"library/inner/COPYING", gpl, "inner/COPYING has the licence GPL-3.0"},
		"an npm library without text":  {consoleLicenses, "widgets 1.0.0 (MIT)\n\n\n", "widgets 1.0.0 has no licence"},
		"an npm library under the GPL": {consoleLicenses, "widgets 1.0.0 (MIT)\n\n" + gpl, "has the licence GPL-3.0"},
		"an empty list of the console": {consoleLicenses, "", "names no library"},
		"ALTCHA without licence":       {altchaDir + "/LICENSE.txt", removed, "altcha-lib 2.8.0 has no licence"},
		"a font":                       {"cmd/usher/static/sans.woff2", "", "cmd/usher/static/sans.woff2 is embedded and has no licence"},
	} {
		t.Run(name, func(t *testing.T) {
			notices, _, err := collect(t, map[string]string{c.file: c.text})
			if err == nil || !strings.Contains(err.Error(), c.want) || notices != "" {
				t.Errorf("%v and %d bytes of notices, want %q and none", err, len(notices), c.want)
			}
		})
	}
}
