package peertls

import (
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

// Security does TLS on the connections between nodes. During handshakes it reloads the node's files if they have changed. It is
// safe for concurrent use, and needs no Close.
type Security struct {
	files Files
	log   *slog.Logger
	every time.Duration
	inUse atomic.Pointer[material]

	mu      sync.Mutex
	checked time.Time
	seen    fileStats // from when inUse was read
	refused string
	node    string // the node that the certificate has to name; "" if not known yet
}

const checkInterval = time.Second

// Load reads and checks the files. An error names the faulty file and, where possible, wraps one of this
// package's errors. With a nil log nothing is logged.
func Load(f Files, log *slog.Logger) (*Security, error) {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	if f.Cert == "" || f.Key == "" || f.CA == "" {
		return nil, fmt.Errorf("peer security: certificate %q, key %q and CA %q: all three are needed", f.Cert, f.Key, f.CA)
	}
	now := time.Now()
	s := &Security{files: f, log: log, every: checkInterval, checked: now, seen: f.stat(now)}
	c, err := f.read()
	if err != nil {
		return nil, fmt.Errorf("peer security: %w", err)
	}
	m, err := newMaterial(f, c, now)
	if err != nil {
		return nil, fmt.Errorf("peer security: %w", err)
	}
	s.inUse.Store(m)
	return s, nil
}

// BindTo requires this node's certificate to name it, now and after each reload: peers would not talk to it
// under any other id. The error is an ErrPeerName.
func (s *Security) BindTo(nodeID string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := checkNodeName(s.inUse.Load().leaf, nodeID); err != nil {
		return fmt.Errorf("%s: %w", s.files.Cert, err)
	}
	s.node = nodeID
	return nil
}

// NotAfter returns when the certificate in use expires, or the CA's if that comes first.
func (s *Security) NotAfter() time.Time { return s.current().notAfter }

func (s *Security) current() *material {
	if s.mu.TryLock() {
		defer s.mu.Unlock()
		if now := time.Now(); now.Sub(s.checked) >= s.every {
			s.checked = now
			s.reload(now)
		}
	}
	return s.inUse.Load()
}

// reload adopts new files. It leaves invalid ones for the next check: they may be half replaced, or a certificate may become
// valid later. The caller holds mu.
func (s *Security) reload(now time.Time) {
	stats := s.files.stat(now)
	if s.seen.sameAs(stats) {
		return
	}
	raw, err := s.files.read()
	if err != nil {
		s.refuse(err.Error(), err)
		return
	}
	old := s.inUse.Load()
	if !raw.equal(old.raw) {
		fresh, err := newMaterial(s.files, raw, now)
		if err == nil && s.node != "" {
			err = inFile(s.files.Cert, checkNodeName(fresh.leaf, s.node))
		}
		if err != nil {
			s.refuse(raw.digest(), err)
			return
		}
		s.inUse.Store(fresh)
		s.log.Info("peer certificates: reloaded", "cert", s.files.Cert, "not_after", fresh.notAfter)
	}
	s.seen = stats
	s.refused = ""
}

// refuse logs why the new files are not used, once for each value of what.
func (s *Security) refuse(what string, err error) {
	if s.refused == what {
		return
	}
	s.refused = what
	s.log.Warn("peer certificates: the new ones are invalid, so the old ones stay in use",
		"error", err, "not_after", s.inUse.Load().notAfter)
}

func inFile(path string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", path, err)
}

// Life holds two expiry times. The node's certificate is valid until the earlier one.
type Life struct {
	NotAfter   time.Time
	CANotAfter time.Time // of the CA's certificate, or of an intermediate one that expires earlier
}

// Life returns when the certificates in use expire. It checks the files first, if a check is due.
func (s *Security) Life() Life {
	m := s.current()
	return Life{NotAfter: m.leaf.NotAfter, CANotAfter: m.caEnd}
}
