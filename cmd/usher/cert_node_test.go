package main

import (
	"bytes"
	"io"
	"path/filepath"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/raftfsm/peertls"
)

// TestKeptCertificatesAreRenewed: the script that makes a deployment's certificates runs again at every
// start. A certificate that it keeps must not expire before the script is likely to run again.
func TestKeptCertificatesAreRenewed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ca, pair, err := peertls.NewCA("test", 3650*day)
	if err == nil {
		err = pair.Write(filepath.Join(dir, "ca.pem"), filepath.Join(dir, "ca-key.pem"), false)
	}
	if err != nil {
		t.Fatal(err)
	}
	for id, c := range map[string]struct {
		left time.Duration
		kept bool
	}{"expired": {time.Nanosecond, false}, "ends": {20 * day, false}, "lasts": {40 * day, true}} {
		old, err := ca.Issue(peertls.Request{NodeID: id, Life: c.left})
		if err != nil {
			t.Fatal(err)
		}
		if err := old.Write(filepath.Join(dir, id+".pem"), filepath.Join(dir, id+"-key.pem"), false); err != nil {
			t.Fatal(err)
		}
		cmd := certNodeCmd{NodeID: []string{id}, Days: 365, Dir: dir, Keep: true, JSON: true}
		var out bytes.Buffer
		if err := cmd.Run(t.Context(), cli.NewTerm(nil, &out, io.Discard)); err != nil {
			t.Errorf("%s: %v", id, err)
			continue
		}
		now, err := peertls.Load(peertls.Files{Cert: filepath.Join(dir, id+".pem"), Key: filepath.Join(dir, id+"-key.pem"), CA: filepath.Join(dir, "ca.pem")}, nil)
		if err != nil {
			t.Errorf("%s: %v", id, err)
			continue
		}
		if kept := now.NotAfter().Equal(old.NotAfter); kept != c.kept || !c.kept && time.Until(now.NotAfter()) < 300*day {
			t.Errorf("%s: kept %v, until %v: %s", id, kept, now.NotAfter(), &out)
		}
		if said := bytes.Contains(out.Bytes(), []byte(`"kept":true`)); said != c.kept {
			t.Errorf("%s: %s", id, &out)
		}
	}
}
