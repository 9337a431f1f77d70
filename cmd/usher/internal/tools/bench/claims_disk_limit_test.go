//go:build slow

package bench

import (
	"os"
	"testing"
)

func TestDiskLimit(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		dir := t.TempDir()
		l, err := newDiskLimit(dir, nodes)
		if err != nil {
			t.Fatal(err)
		}
		if err := l.measure(); err != nil || l.latency.TotalCount() != limitSamples || l.spent == 0 {
			t.Errorf("%d nodes: %d measurements in %v, %v", nodes, l.latency.TotalCount(), l.spent, err)
		}
		if err := l.close(); err != nil {
			t.Error(err)
		}
		if files, err := os.ReadDir(dir); len(files) != 0 || err != nil {
			t.Errorf("it left %v, %v", files, err)
		}
	}
}
