//go:build slow && !race

package released

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	family = regexp.MustCompile(`^# TYPE (usher_\S+) (\S+)$`)
	sample = regexp.MustCompile(`^(usher_[a-z0-9_]+)\{(.*)\} `)
	label  = regexp.MustCompile(`([a-z_]+)="`)
)

// metrics compares the names, types and labels of all metrics after the calls.
func (p *pair) metrics() error {
	before, err := p.old.metrics()
	if err != nil {
		return err
	}
	after, err := p.now.metrics()
	if err != nil {
		return err
	}
	for m := range before {
		if !after[m] {
			p.missing("the metric %s", m)
		}
	}
	if len(before) < 40 {
		return fmt.Errorf("the released binary has only %d metrics and labels: they cannot be read", len(before))
	}
	return nil
}

// metrics returns "name type" for each metric, and "name{label}" for each label.
func (s *server) metrics() (map[string]bool, error) {
	a, err := s.send(&call{method: "GET", path: "/metrics", operators: true})
	all := map[string]bool{}
	for line := range strings.Lines(a.Body) {
		line = strings.TrimSpace(line)
		if m := family.FindStringSubmatch(line); m != nil {
			all[m[1]+" "+m[2]] = true
		}
		if m := sample.FindStringSubmatch(line); m != nil {
			for _, l := range label.FindAllStringSubmatch(m[2], -1) {
				all[m[1]+"{"+l[1]+"}"] = true
			}
		}
	}
	return all, err
}
