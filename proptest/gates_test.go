package proptest

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	"github.com/usherhq/usher/shard/opcode"
)

var (
	versionConstant = regexp.MustCompile(`(?m)^(?:const |\t)(\w+) += (\d+)\b`)
	// gate matches the code that asks whether all nodes support a version.
	gate        = regexp.MustCompile(`(?s)\.(?:Supports|AwaitVersion)\(.*?\)|\) MinVersion\(\) [^\n]*\{(?:[^\n]*\}|\n.*?\n\})`)
	versionName = regexp.MustCompile(`\b(?:\w+Version|Since)\b`)
)

// TestNoGateBelowTheBarrier: every node supports opcode.Oldest, so a gate for that version or an earlier one guards a dead branch.
func TestNoGateBelowTheBarrier(t *testing.T) {
	versions := map[string]int{} // by the name of a constant
	gates := map[string][]string{}
	for _, p := range listPackages(t) {
		for _, name := range p.GoFiles {
			file := filepath.Join(p.Dir, name)
			src, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range versionConstant.FindAllStringSubmatch(string(src), -1) {
				versions[m[1]], _ = strconv.Atoi(m[2])
			}
			gates[file] = gate.FindAllString(string(src), -1)
		}
	}

	for file, all := range gates {
		for _, code := range all {
			for _, name := range versionName.FindAllString(code, -1) {
				if version, ok := versions[name]; ok && version <= int(opcode.Oldest) {
					t.Errorf("%s asks for %s, which is %d: delete the gate, with its branch for old nodes", file, name, version)
				}
			}
		}
	}
}
