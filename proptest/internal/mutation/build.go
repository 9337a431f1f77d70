package mutation

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
)

// BuildWith runs a go command, such as "build" or "test -c", with changed as an overlay of content by path. The overlay's files
// are written beside bin.
func BuildWith(root string, changed map[string][]byte, bin, pkg string, command ...string) error {
	replace := map[string]string{}
	for i, path := range slices.Sorted(maps.Keys(changed)) {
		replace[path] = fmt.Sprintf("%s.%d.go", bin, i)
		if err := os.WriteFile(replace[path], changed[path], 0o644); err != nil {
			return err
		}
	}
	data, err := json.Marshal(map[string]any{"Replace": replace})
	if err == nil {
		err = os.WriteFile(bin+".json", data, 0o644)
	}
	if err != nil {
		return err
	}
	cmd := exec.Command("go", append(command, "-overlay", bin+".json", "-o", bin, pkg)...)
	cmd.Dir = root
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("it does not build: %w\n%s", err, out)
	}
	return nil
}
