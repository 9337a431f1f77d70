//go:build linux

package load

import (
	"context"
	"errors"
	"os/exec"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
)

func newLab(t *testing.T) *process.Lab {
	lab, remove, err := process.NewLab("/var/tmp") // other users may not enter t.TempDir, and it may be in memory
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = remove() })
	return lab
}

// TestSystems runs each other system for a moment. That of Usher is tested by the whole command.
func TestSystems(t *testing.T) {
	lab := newLab(t)
	for _, l := range []*Load{
		RedisLease{Callers: 64, Pipeline: 16, Seats: ManySeats, TTL: time.Minute}.Load("Redis"),
		RedisLease{Callers: 4, Pipeline: 1, Seats: 5, TTL: time.Millisecond}.Load("Redis, hot"),
		PostgresClaims("PostgreSQL", 4),
		Real{Seats: 600, Connections: 4, Batch: 16}.Redis("Redis, real"),
		Real{Seats: 600, Connections: 4, Batch: 16, Best: true}.Redis("Redis, best"),
		Real{Seats: 600, Connections: 4, Batch: 16}.Postgres("PostgreSQL, real"),
		Real{Seats: 600, Connections: 4, Batch: 1, Best: true}.Postgres("PostgreSQL, best"),
		RoundTrips{Seats: 600, Servers: 1, Clients: 4}.Redis("Redis, round trips", "redis-server"),
		RoundTrips{Seats: 600, Servers: 3, Clients: 4, Rate: 500}.Redis("Valkey, replicated, at a fixed rate", "valkey-server"),
		Backend{Seats: 600, Callers: 4, Batch: 1}.Valkey("Valkey, claims of a backend", false),
		Backend{Seats: 600, Callers: 4, Batch: 16, Book: true}.Valkey("Valkey, sales in batches", false),
		Backend{Seats: 600, Callers: 16, Batch: 1, Book: true}.Valkey("Valkey, combined sales", true),
		Stays{Rooms: 10, Nights: 30, Connections: 4, Batch: 2 * rivalEvery}.Postgres("PostgreSQL, stays", noStandbys),
		Stays{Rooms: 10, Nights: 30, Connections: 4, Batch: rivalEvery, Length: 14}.Postgres("PostgreSQL with standbys, stays", 2),
		Stays{Rooms: 10, Nights: 30, Connections: 4, Batch: 1, Search: true}.Postgres("PostgreSQL, stays in any room", noStandbys),
		Drop{Buyers: 600, Callers: 16, Batch: 1}.Postgres("PostgreSQL, a drop"),
		Drop{Buyers: 600, Callers: 2, Batch: 16}.Valkey("Valkey, a drop"),
		EtcdClaims("etcd", 1, 4),
		EtcdClaims("three of etcd", 3, 20),
		NginxFile("nginx", 90_000, false),
		NginxFile("nginx, tuned", 10_000, true),
	} {
		t.Run(l.Name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			f, err := l.Measure(ctx, lab, 200*time.Millisecond)
			if errors.Is(err, exec.ErrNotFound) {
				t.Skip(err)
			}
			if err != nil {
				t.Fatal(err)
			}
			if f.PerSecond <= 0 || f.P50 <= 0 || f.P99 < f.P50 {
				t.Errorf("got %+v", f)
			}
			t.Logf("%+v", f)
		})
	}
}
