package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/licensecheck"
)

// allowed lists the licences under which Usher may bundle code. All ask only for their text to be included, except MPL-2.0, which
// also asks to say where the source is.
var allowed = []string{"Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "ISC", "MIT", "MPL-2.0", "Unlicense"}

// minCoverage is the share of a file, in percent of its words, that must be the text of known licences. The rest is for titles
// and copyright lines. pkg.go.dev has the same threshold.
const minCoverage = 75

// A component is a third-party work in the usher binary: a Go module, or an asset such as a JavaScript library.
type component struct {
	name, version string
	source        string
	purl          string // its package URL; for assets only
	licenses      []document
	notices       []document // NOTICE and PATENTS files, which are copied to the output but not checked
	ids           []string   // SPDX identifiers, set by identify
}

type document struct{ name, text string }

func (c *component) String() string { return strings.TrimSpace(c.name + " " + c.version) }

func (c *component) identify() error {
	if len(c.licenses) == 0 {
		return fmt.Errorf("%s has no licence", c)
	}
	for _, d := range c.licenses {
		found := licensecheck.Scan([]byte(d.text))
		mostlyUnknown := found.Percent < minCoverage && !wordyLicenses[c.String()]
		if len(found.Match) == 0 || mostlyUnknown {
			return fmt.Errorf("%s: %s is not a known licence: %.0f %% of it match one", c, d.name, found.Percent)
		}
		for _, m := range found.Match {
			if !slices.Contains(allowed, m.ID) {
				return fmt.Errorf("%s: %s has the licence %s, which is not allowed", c, d.name, m.ID)
			}
			c.ids = append(c.ids, m.ID)
		}
	}
	slices.Sort(c.ids)
	c.ids = slices.Compact(c.ids)
	return nil
}

// expression joins the licences with AND, because each covers a part of the component.
func (c *component) expression() string { return strings.Join(c.ids, " AND ") }
