package proptest

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mechanisms lists code that has one home, so that a new feature cannot bring a second way to do the same thing.
var mechanisms = []struct {
	in, pattern string   // a glob of source files, and what they must not contain
	except      []string // globs of the files that may, each with or without its folder
	instead     string
}{
	{
		"engine/*.go", `propose\.NewRequest\(`, []string{"hold.go", "hold_release.go"},
		"call commit, which owns version gates, idempotency keys and retries",
	},
	{
		"engine/*.go", `\.View(Office|Rooms)?\(func\(\w+ \*(shard|boxoffice)\.`, nil,
		"call read, or txn.Local for a later step",
	},
	{
		"engine/*.go", `time\.NewTicker\(`, nil,
		"start a job in startJobs, so that it follows the engine's clock and tests can drain it",
	},
	{"engine/boxoffice/*.go", `propose\.NewRequest\(|\.View(Office|Rooms)\(|time\.NewTicker\(`, nil, "call backstage.Read or backstage.Commit"},
	{"engine/*.go", bookingShape, nil, askRecords},
	{"engine/*/*.go", bookingShape, nil, askRecords},
	{"engine/internal/*/*/*.go", bookingShape, []string{"billing/load*.go", "records/*", "claims/*", "txn/*"}, askRecords},
	{"engine/internal/*/*/*.go", `time\.NewTicker\(`, nil, "start a job in startJobs"},
}

// bookingShape matches a question about how a hold or a booking is stored.
const bookingShape = `[bB]undle(\(\)|\.Number|\.Home)? [!=]= 0|len\(bundle\.Parts\) [!=>]=? 0|IsSplit\(\)|InOneGroup\(\)`

const askRecords = "call records.Parts or load the booking, which both treat a booking of one event like any other"

func TestOneMechanism(t *testing.T) {
	for _, m := range mechanisms {
		pattern := regexp.MustCompile(m.pattern)
		for file, src := range sourceFiles(t, m.in) {
			if found := pattern.FindString(src); found != "" && !matchesAny(m.except, file) {
				t.Errorf("%s has %q: %s", file, found, m.instead)
			}
		}
	}
}

// matchesAny reports whether one of the globs matches a file's name, alone or with its folder.
func matchesAny(globs []string, file string) bool {
	name := filepath.Base(file)
	folder := filepath.Base(filepath.Dir(file))
	return slices.ContainsFunc(globs, func(glob string) bool {
		alone, _ := path.Match(glob, name)
		inFolder, _ := path.Match(glob, folder+"/"+name)
		return alone || inFolder
	})
}

// sourceFiles returns the content of the files that match a glob from the module's root, without tests.
func sourceFiles(t *testing.T, glob string) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("..", glob))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s matches no file: %v", glob, err)
	}
	all := make(map[string]string)
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		src, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all[file] = string(src)
	}
	return all
}
