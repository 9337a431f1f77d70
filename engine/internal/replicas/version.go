package replicas

import (
	"context"
	"fmt"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// KnowFormerKeys reports whether all nodes support commands with a former idempotency key. It waits for no update of the
// cluster: without callers' keys, which need the same version, no request was made under a former one.
func (s *Set) KnowFormerKeys(ctx context.Context) (bool, error) {
	version, err := s.Version(ctx, raftfsm.KeysVersion)
	return err == nil && version >= raftfsm.KeysVersion, err
}

// AwaitVersion waits up to ElectionWait until all nodes of the cluster support the version want. A
// cluster that was just bootstrapped, or is being upgraded, needs a moment. If the wait fails, the error
// is an ErrStarting that names the feature what.
func (s *Set) AwaitVersion(ctx context.Context, want uint32, what string) error {
	for end := time.Now().Add(ElectionWait); ; {
		version, err := s.Version(ctx, want)
		if err != nil || version >= want {
			return err
		}
		if time.Now().After(end) || !s.backOff(ctx) {
			return &versionError{what, want, version}
		}
	}
}

// versionError is an ErrStarting, so that callers retry. It does not have that error's text, because no node need be starting.
type versionError struct {
	what       string
	want, have uint32
}

func (e *versionError) Error() string {
	return fmt.Sprintf("usher: %s need cluster version %d, and the cluster has %d: some nodes are not upgraded, or have not reported their version yet", e.what, e.want, e.have)
}

func (*versionError) Unwrap() error { return outcome.ErrStarting }

// Version returns a version that all nodes support, which is the newest one if it is below want. A replica that is
// behind may have an old value, so Version then catches up with the directory's leader. If all replicas are in this
// process, it returns want.
func (s *Set) Version(ctx context.Context, want uint32) (version uint32, err error) {
	if s.alone {
		return want, nil
	}
	if version = s.version.Load(); version >= want {
		return version, nil
	}
	read := func(d *directory.Directory) { version = d.ClusterVersion() }
	err = s.Reader(0).ViewDirectory(read)
	if err == nil && version < want {
		if err = s.CatchUp(ctx, 0, Leader); err == nil {
			err = s.Reader(0).ViewDirectory(read)
		}
	}
	if err != nil {
		return 0, err
	}
	s.version.Store(version)
	return version, nil
}
