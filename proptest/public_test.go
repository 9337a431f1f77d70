package proptest

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// unlistedPackages are public although the manual's table leaves them out.
var unlistedPackages = map[string]string{
	"engine/invalid":          "callers read its errors",
	"transport/unclear":       "callers read its errors",
	"transport/apidocs":       "the manual links to its files",
	"transport/charts/sample": "the manual links to its files",
}

// TestPublicPackagesAreForApplications checks that applications can import only what the manual offers them. Its rows for
// engine/payment and engine/objectstore cover the packages below these.
func TestPublicPackagesAreForApplications(t *testing.T) {
	manual, err := os.ReadFile("../docs/reference/go-library.md")
	if err != nil {
		t.Fatal(err)
	}
	firstCells := strings.Join(regexp.MustCompile("(?m)^\\| `[^|]*").FindAllString(string(manual), -1), "")
	public := 0
	for _, p := range listPackages(t) {
		pkg := strings.TrimPrefix(p.ImportPath, module+"/")
		if !isBelow(pkg, "engine", "transport") || p.Name == "main" || slices.Contains(strings.Split(pkg, "/"), "internal") {
			continue
		}
		public++
		listed := strings.Contains(firstCells, "`"+pkg+"`") || isBelow(pkg, "engine/payment", "engine/objectstore")
		if !listed && unlistedPackages[pkg] == "" {
			t.Errorf("%s is public: list it in docs/reference/go-library.md, or move it to an internal folder", pkg)
		}
	}
	if public < 30 {
		t.Errorf("this test found only %d public packages", public)
	}
}

// backDoors maps each package that leads to an engine's state to the folders that may import it. "engine" is that package alone.
var backDoors = map[string][]string{
	"engine/internal/backstage": {"engine/boxoffice"},
	"engine/internal/testhook":  {"engine/enginetest"},
	"internal/serving":          {"engine/internal/core", "transport", "cmd", "proptest"},
}

// TestBackDoorsStayNarrow checks that everything else reaches an engine through its public API.
func TestBackDoorsStayNarrow(t *testing.T) {
	used := map[string]bool{}
	for _, p := range listPackages(t) {
		pkg := strings.TrimPrefix(p.ImportPath, module+"/")
		for door, users := range backDoors {
			if !slices.Contains(p.Imports, module+"/"+door) {
				continue
			}
			used[door] = true
			if pkg != "engine" && !isBelow(pkg, users...) {
				t.Errorf("%s imports %s, which is only for %v", pkg, door, users)
			}
		}
	}
	if len(used) != len(backDoors) {
		t.Errorf("of the packages in backDoors, only %v are imported", used)
	}
}
