package server

import (
	"errors"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/bootstrap"
)

// FlagOf maps the fields of engine.Config, engine.Cluster and engine.RestoreOptions to the flags that set them.
var FlagOf = map[string]string{
	"Dir": "--data", "Groups": "--groups", "LogStore": "--log-store", "DiskReserve": "--disk-reserve", "ArchiveAfter": "--archive-after", "NodeID": "--node-id",
	"EraseWithin": "--erase-within", "Payments": "--payments", "PaymentGrace": "--payment-grace", "Hooks": "--hook", "Mail": "--mail",
	"WebhookNetworks": "--webhook-network", "PauseVenueWebhooks": "--pause-venue-webhooks", "TokenAudience": "--token-audience",
	"MailLimits": "--mail-per-recipient, --mail-per-network",

	"Replace": "--replace", "Live": "--live", "Isolated": "--isolated", "ErasuresFrom": "--erasures-from",

	"Backup": "--backup-to", "Backup.Encrypt": "--backup-public-key", "Backup.Plaintext": "--backup-plaintext",
	"Backup.Retention": "--backup-retention", "Backup.SnapshotEvery": "--backup-snapshot-interval",

	"Cluster":        "--raft-listen",
	"Cluster.NodeID": "--node-id", "Cluster.Listen": "--raft-listen", "Cluster.Advertise": "--raft-advertise",
	"Cluster.Join": "--join", "Cluster.BootstrapExpect": "--bootstrap-expect", "Cluster.Zone": "--zone",
	"Cluster.ReadReplica": "--read-replica", "Cluster.Voters": "--voters", "Cluster.ReplaceAfter": "--replace-after",
	"Cluster.ReplaceLost": "--replace-lost",
	"Cluster.TLS":         "--peer-cert, --peer-key, --peer-ca", "Cluster.Insecure": "--insecure-peers",
}

// serverFields replaces the fields of transport.Config by their flags. Those errors have no type, so their text is matched.
var serverFields = strings.NewReplacer(
	"transport: Config.AllowedOrigins", "--allowed-origin", "transport: Config.ReadURL", "--read-url",
	"transport: Config.SignIn.URL", "--console-url", "transport: Config.People.Verifier.URL", "--check-url",
)

// InFlags replaces the Go field in a configuration error by the flag that sets the field.
func InFlags(err error) error {
	if err == nil {
		return nil
	}

	if text := serverFields.Replace(err.Error()); text != err.Error() {
		return &flagError{text, err}
	}

	// --replace-lost does not help while the old node is still running.
	if errors.Is(err, engine.ErrNodeWiped) && !strings.Contains(err.Error(), bootstrap.StillAnswers) {
		return &flagError{err.Error() + "; if that directory is permanently lost, use --replace-lost", err}
	}

	var invalid *engine.InvalidError
	if !errors.As(err, &invalid) || FlagOf[invalid.Field] == "" {
		return err
	}
	withFlag := FlagOf[invalid.Field] + ": " + invalid.Problem
	return &flagError{strings.Replace(err.Error(), invalid.Error(), withFlag, 1), err}
}

type flagError struct {
	text string
	err  error
}

func (e *flagError) Error() string { return e.text }
func (e *flagError) Unwrap() error { return e.err }
