package server

import (
	"context"
	"crypto/x509"
	"errors"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport"
)

// Doctor collects the facts about a running node for the checks of usher doctor.
type Doctor struct {
	DoctorSettings
	Engine      *engine.Engine
	Metrics     prometheus.Gatherer
	Started     time.Time
	Mail        *Mail                    // nil if the node sends no mail
	Certificate func() *x509.Certificate // nil for plain HTTP; returns nil while there is no certificate yet
}

func (n *Doctor) Examine(ctx context.Context) transport.Checkup { return examine(n.look(ctx)) }

// look collects the facts. It stores errors in Unknown and carries on.
func (n *Doctor) look(ctx context.Context) *nodeFacts {
	f := &nodeFacts{DoctorSettings: n.DoctorSettings, Now: time.Now(), Started: n.Started, Warnings: n.Engine.Admin().Warnings(), Unknown: map[string]error{}}
	note := func(what string, err error) {
		if err != nil {
			f.Unknown[what] = err
		}
	}
	var err error
	f.Keys, err = n.Engine.Access().Keys(ctx)
	note("keys", err)
	f.Sales, err = n.saleWarnings(ctx, f.Now)
	note("online_sales", err)
	f.Capacity, err = n.Engine.Capacity(ctx)
	note("capacity", err)
	f.Memory = readMemory()

	f.Backup = n.Engine.BackupStatus()
	if !f.Backup.Enabled {
		f.LastBackup, err = lastBackup(ctx, n.Engine.Access())
		note("backup", err)
	}
	if n.BackupDir != "" {
		f.BackupOnDataDisk, err = system.SameFileSystem(n.BackupDir, n.DataDir)
		note("backup_location", err)
	}
	f.Cluster, err = n.Engine.Admin().ClusterStatus(ctx)
	note("cluster", err)
	if n.Certificate != nil {
		f.Certificate = n.Certificate()
	}

	f.NoRoots, err = noRoots()
	note("root_certificates", err)
	f.Clock, err = system.ReadClock()
	note("clock", err)
	f.Keyless = n.metric("usher_keyless_calls_total")
	f.UnlistedProxy = n.metric("usher_unlisted_proxy") > 0
	if limit, err := system.FileLimit(); err == nil {
		f.Files = limit
	}
	f.Isolated = n.Engine.Admin().Isolated()
	if n.Mail != nil && !f.Isolated {
		f.Mail = n.Mail.facts(ctx)
	}
	return f
}

func noRoots() (bool, error) {
	if !system.ListsRoots {
		return false, errors.ErrUnsupported
	}
	pool, err := x509.SystemCertPool()
	return err != nil || pool.Equal(x509.NewCertPool()), nil
}

// lastBackup returns the time of the last successful download of a backup in the audit log, or zero.
func lastBackup(ctx context.Context, a *access.Access) (time.Time, error) {
	const made = "GET /backup"
	q := access.AuditQuery{About: made}
	for {
		page, err := a.Audit(ctx, q)
		if err != nil {
			return time.Time{}, err
		}
		for _, entry := range page.Items {
			if strings.HasPrefix(entry.Action, made) && entry.Status == 200 {
				return entry.At, nil
			}
		}
		q.After = page.Next
		if q.After == "" {
			return time.Time{}, nil
		}
	}
}

func (n *Doctor) metric(name string) (sum int) {
	families, _ := n.Metrics.Gather() // a partial result is good enough
	for _, f := range families {
		if f.GetName() == name {
			for _, m := range f.GetMetric() {
				sum += int(m.GetCounter().GetValue() + m.GetGauge().GetValue())
			}
		}
	}
	return sum
}
