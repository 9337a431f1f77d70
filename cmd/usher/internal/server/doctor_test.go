package server

import (
	"context"
	"crypto/x509"
	"errors"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport"
)

var now = time.Date(2030, 5, 1, 12, 0, 0, 0, time.UTC)

const day = 24 * time.Hour

func key(name string, role access.Role, ends time.Time) access.Key {
	return access.Key{KeyID: "key_" + name, Name: name, Role: role, Status: access.Active, CreatedAt: now.Add(-30 * day), ExpiresAt: ends, LastUsedAt: now}
}

func voter(id, zone string) engine.ClusterNode {
	return engine.ClusterNode{NodeID: id, State: "active", Health: "ready", Zone: zone, Disk: &engine.DiskSpace{Free: 8 << 30}}
}

// valid returns a certificate of whose life so much is left.
func valid(life, left time.Duration) *x509.Certificate {
	return &x509.Certificate{NotBefore: now.Add(left - life), NotAfter: now.Add(left)}
}

// fit returns the facts of a shop that has done everything.
func fit() *nodeFacts {
	return &nodeFacts{
		DoctorSettings: DoctorSettings{Public: true, HTTPS: true, Payments: []string{"stripe"}, PeopleChecked: true},
		Now:            now, Started: now.Add(-10 * day), Certificate: valid(90*day, 60*day), LastBackup: now.Add(-time.Hour),
		Keys: []access.Key{key("web", access.Shop, now.Add(90*day)), key("ops", access.Admin, now.Add(90*day))},
		Cluster: &engine.ClusterView{
			Cluster: engine.ClusterID{1}, Voters: 3, Nodes: []engine.ClusterNode{voter("a", "x"), voter("b", "y"), voter("c", "z")},
			Groups: []engine.ClusterGroup{{Voters: []string{"a", "b", "c"}}},
		},
		Mail:   &mailFacts{PublicURL: "https://tickets.example"},
		Memory: memoryFacts{Live: 5 << 30, Total: 16 << 30}, Capacity: engine.Capacity{GroupEvents: []int{800_000, 7}},
		Files: 1 << 20, Clock: system.Clock{Kept: true}, Unknown: map[string]error{},
	}
}

func backupJSON(status string) func(*nodeFacts) {
	return shipping(func(f *nodeFacts) { _ = f.Backup.UnmarshalJSON([]byte(status)) }) // an error leaves the backup healthy
}

// shipping replaces the backup files by a healthy continuous backup, and then changes something.
func shipping(change func(*nodeFacts)) func(*nodeFacts) {
	return func(f *nodeFacts) {
		f.LastBackup = time.Time{}
		f.BackupEncrypted = true
		f.Backup = engine.BackupStatus{Enabled: true, Restorable: true, Lag: 400 * time.Millisecond, Oldest: now.Add(-day)}
		change(f)
	}
}

func TestAShopThatIsFit(t *testing.T) {
	c := examine(fit())
	for _, f := range c.Findings {
		if f.State != transport.FindingDone {
			t.Errorf("%+v", f)
		}
	}
	if !c.Fit || len(c.Findings) < 15 {
		t.Errorf("fit: %v, with %d findings", c.Fit, len(c.Findings))
	}
}

// An ACME client renews a certificate when a third of its life is left.
func TestShortLivedCertificateIsFit(t *testing.T) {
	f := fit()
	f.Certificate = valid(6*day, 2*day)
	if found := checkCertificate(f); found.State != transport.FindingDone {
		t.Errorf("%+v", found)
	}
}

// Each case changes one thing of a shop that is fit, and only the check of that thing finds it.
func TestWhatIsOpen(t *testing.T) {
	const mustNot, open, unknown = "must not", "open", "unknown"
	broken := errors.New("broken")
	for name, c := range map[string]struct {
		change           func(*nodeFacts)
		check, is, words string
	}{
		"closed without keys": {func(f *nodeFacts) { f.Keys = nil }, "keys", mustNot, "only health checks"},
		"open without keys": {func(f *nodeFacts) {
			f.Keys = nil
			f.Public = false
		}, "keys", mustNot, "on this machine may do everything"},
		"all keys ended": {func(f *nodeFacts) { f.Keys[0].Status, f.Keys[1].Status = access.Expired, access.Revoked }, "keys", mustNot, "expired or revoked"},
		"keys cannot be read": {func(f *nodeFacts) {
			f.Keys = nil
			f.Unknown["keys"] = broken
		}, "keys", unknown, "broken"},
		"much live data":         {func(f *nodeFacts) { f.Memory.Live = 6 << 30 }, "memory", open, "6.0 of 16.0 GiB"},
		"an event never ends":    {func(f *nodeFacts) { f.Capacity.NeverEnding = []string{"a:2020-01-01"} }, "past_events", open, "change a:2020-01-01 --offsale-at"},
		"a group is nearly full": {func(f *nodeFacts) { f.Capacity.GroupEvents[1] = 900_000 }, "full_groups", open, "Group 2 has had 900000"},
		"no admin":               {func(f *nodeFacts) { f.Keys = f.Keys[:1] }, "admin_key", open, "--role admin"},
		"calls without a key": {func(f *nodeFacts) {
			f.TrustCallers = true
			f.Keyless = 17
		}, "trust_callers", mustNot, "17 calls without a key came"},
		"no more without a key":  {func(f *nodeFacts) { f.TrustCallers = true }, "trust_callers", mustNot, "None came to this node since 2030-04-21 12:00 UTC"},
		"a key ends":             {func(f *nodeFacts) { f.Keys[0].ExpiresAt = now.Add(13 * day) }, "ending_keys", open, "web (shop)"},
		"a key never ends":       {func(f *nodeFacts) { f.Keys[0].ExpiresAt = time.Time{} }, "endless_keys", open, "web (shop)"},
		"a key is not used":      {func(f *nodeFacts) { f.Keys[0].LastUsedAt = time.Time{} }, "unused_keys", unknown, "may have been on others"},
		"a node that just began": {func(f *nodeFacts) { f.Started = now.Add(-time.Hour) }, "unused_keys", unknown, "has run for a week"},
		"the sandbox":            {func(f *nodeFacts) { f.Payments = []string{"stripe", "sandbox"} }, "sandbox", mustNot, "for free"},
		"the default payments":   {func(f *nodeFacts) { f.Payments = []string{"card", "cash", "sandbox"} }, "sandbox", mustNot, "stripe,cash,card"},
		"a local sandbox": {func(f *nodeFacts) {
			f.Payments = []string{"sandbox"}
			f.LocalSandbox = true
		}, "sandbox", mustNot, "cannot pay"},
		"the mail server is down": {func(f *nodeFacts) { f.Mail.Err = broken }, "mail", mustNot, "broken"},
		"mail goes into files":    {func(f *nodeFacts) { f.Mail.Dir = "outgoing" }, "mail", mustNot, "outgoing"},
		"links to loopback":       {func(f *nodeFacts) { f.Mail.PublicURL = "https://[::1]:8443" }, "mail_links", mustNot, "--public-url"},
		"links to a wildcard":     {func(f *nodeFacts) { f.Mail.PublicURL = "https://0.0.0.0" }, "mail_links", mustNot, "--public-url"},
		"links without HTTPS":     {func(f *nodeFacts) { f.Mail.PublicURL = "http://tickets.example" }, "mail_links", open, "https://"},
		"local sign-in links":     {func(f *nodeFacts) { f.Mail.ConsoleURL = "http://Localhost:8080" }, "mail_links", open, "--console-url"},
		"a test key":              {func(f *nodeFacts) { f.StripeTestKey = true }, "stripe_key", mustNot, "test key"},
		"no secret for notices":   {func(f *nodeFacts) { f.Unsigned = []string{"stripe"} }, "notices", open, "--stripe-webhook-secret-file"},
		"HTTP in public":          {func(f *nodeFacts) { f.HTTPS = false }, "https", mustNot, "--acme-domain"},
		"HTTP on this machine": {func(f *nodeFacts) {
			f.HTTPS = false
			f.Public = false
		}, "https", unknown, "does not know whether a proxy"},
		"no certificate":          {func(f *nodeFacts) { f.Certificate = nil }, "certificate", mustNot, "no HTTPS certificate yet"},
		"a certificate ended":     {func(f *nodeFacts) { f.Certificate = valid(90*day, 0) }, "certificate", mustNot, "expired on 2030-05-01"},
		"a certificate ends":      {func(f *nodeFacts) { f.Certificate = valid(90*day, 2*day) }, "certificate", mustNot, "expires on"},
		"a certificate ends soon": {func(f *nodeFacts) { f.Certificate = valid(90*day, 14*day) }, "certificate", open, "expires on"},
		"a short one ends soon":   {func(f *nodeFacts) { f.Certificate = valid(6*day, day) }, "certificate", open, "expires on"},
		"no roots for Stripe": {func(f *nodeFacts) {
			f.NoRoots = true
			f.CallsOut = []string{"Stripe"}
		}, "root_certificates", mustNot, "cannot reach Stripe"},
		"no roots":           {func(f *nodeFacts) { f.NoRoots = true }, "root_certificates", open, "ca-certificates"},
		"tokens of any site": {func(f *nodeFacts) { f.AnyHostname = true }, "people", open, "--check-hostname"},
		"a proxy is not listed": {func(f *nodeFacts) {
			f.TrustedProxies = 1
			f.UnlistedProxy = true
		}, "trusted_proxy", open, "--trusted-proxy"},
		"a proxy is not trusted": {func(f *nodeFacts) {
			f.HTTPS = false
			f.HTTPSByProxy = true
		}, "trusted_proxy", open, "--trusted-proxy"},
		"a limit is off":     {func(f *nodeFacts) { f.LimitsOff = []string{"holder-calls"} }, "limits", open, "--limit holder-calls=off"},
		"nobody is checked":  {func(f *nodeFacts) { f.PeopleChecked = false }, "people", open, "--check-people join"},
		"open operations":    {func(f *nodeFacts) { f.OpenOperations = true }, "operations_listener", open, "over HTTP"},
		"no backup":          {func(f *nodeFacts) { f.LastBackup = time.Time{} }, "backup", open, "usher backup"},
		"an old backup":      {func(f *nodeFacts) { f.LastBackup = now.Add(-25 * time.Hour) }, "backup", open, "2030-04-30 11:00"},
		"backup is unknown":  {func(f *nodeFacts) { f.Unknown["backup"] = broken }, "backup", unknown, "broken"},
		"a backup is behind": {shipping(func(f *nodeFacts) { f.Backup.Lag = 90 * time.Second }), "backup", open, "90.0 s behind"},
		"a backup fails":     {shipping(func(f *nodeFacts) { f.Backup.Error = "refused" }), "backup", open, "refused"},
		"a gap":              {backupJSON(`{"gaps":[{"from":"2030-05-01T10:00:00.5Z","to":"2030-05-01T10:00:20.5Z"}]}`), "backup", open, "10:00:00Z to 2030-05-01T10:00:21Z"},
		"an open gap":        {backupJSON(`{"restorable":false,"gaps":[{"from":"2030-05-01T10:00:00.5Z"}]}`), "backup", mustNot, "10:00:00Z to now"},
		"a backup begins":    {shipping(func(f *nodeFacts) { f.Backup.Restorable = false }), "backup", open, "not complete yet"},
		"a backup never worked": {shipping(func(f *nodeFacts) {
			f.Backup.Restorable = false
			f.Backup.Error = "no bucket"
		}), "backup", mustNot, "no bucket"},
		"a foreign backup":  {shipping(func(f *nodeFacts) { f.Backup.Conflict = true }), "backup", mustNot, "another cluster"},
		"a readable backup": {shipping(func(f *nodeFacts) { f.BackupEncrypted = false }), "backup_encryption", open, "--backup-public-key"},
		"a backup beside the data": {shipping(func(f *nodeFacts) {
			f.BackupDir = "/b"
			f.BackupOnDataDisk = true
		}), "backup_location", open, "same file system"},
		"an unknown file system": {shipping(func(f *nodeFacts) {
			f.BackupDir = "/b"
			f.Unknown["backup_location"] = broken
		}), "backup_location", unknown, "broken"},
		"a directory in a cluster": {shipping(func(f *nodeFacts) { f.BackupDir = "/b" }), "backup_location", unknown, "shared"},
		"a node is silent":         {func(f *nodeFacts) { f.Cluster.Nodes[1].Health = "silent" }, "cluster", open, "Node b is not ready: silent"},
		"one voter a group":        {func(f *nodeFacts) { f.Cluster.Voters = 1 }, "cluster", open, "If one node fails"},
		"no zones":                 {func(f *nodeFacts) { f.Cluster.Nodes[2].Zone = "" }, "zones", unknown, "--zone"},
		"two in a zone":            {func(f *nodeFacts) { f.Cluster.Nodes[2].Zone = "x" }, "zones", open, "zone x"},
		"peers without TLS":        {func(f *nodeFacts) { f.PeersInsecure = true }, "peers", open, "usher cert"},
		"a full disk":              {func(f *nodeFacts) { f.Cluster.Nodes[2].Disk.Problem = "1 GiB is left." }, "disk", open, "Node c: 1 GiB is left."},
		"a panic": {func(f *nodeFacts) {
			f.Cluster.Groups[0].Panics = map[string]*engine.GroupPanic{"n2": {Entry: 17, Command: 3, Type: "boxoffice.CheckIn"}}
		}, "panics", mustNot, "entry 17, command 3 (boxoffice.CheckIn)"},
		"no disk is known": {func(f *nodeFacts) {
			f.Cluster.Nodes = []engine.ClusterNode{{NodeID: "a", State: "active", Health: "ready", Zone: "x"}, {NodeID: "b", State: "active", Health: "ready", Zone: "y"}, {NodeID: "c", State: "active", Health: "ready", Zone: "z"}}
		}, "disk", unknown, "could not be read"},
		"a free clock":        {func(f *nodeFacts) { f.Clock = system.Clock{} }, "clock", open, "not synchronized"},
		"a clock that is off": {func(f *nodeFacts) { f.Clock.Error = time.Minute }, "clock", open, "1m0s"},
		"an unknown clock":    {func(f *nodeFacts) { f.Unknown["clock"] = broken }, "clock", unknown, "broken"},
		"a clock of macOS":    {func(f *nodeFacts) { f.Unknown["clock"] = errors.ErrUnsupported }, "clock", unknown, "Linux"},
		"roots of macOS":      {func(f *nodeFacts) { f.Unknown["root_certificates"] = errors.ErrUnsupported }, "root_certificates", unknown, "does not know"},
		"few files":           {func(f *nodeFacts) { f.Files = 1024 }, "open_files", open, "1024"},
		"unknown files":       {func(f *nodeFacts) { f.Files = 0 }, "open_files", unknown, "could not be read"},
		"a warning":           {func(f *nodeFacts) { f.Warnings = []string{"Fix it."} }, "warnings", open, "Fix it."},
	} {
		f := fit()
		c.change(f)
		checkup := examine(f)
		if checkup.Fit != (c.is != mustNot) {
			t.Errorf("%s: fit is %v", name, checkup.Fit)
		}
		first := checkup.Findings[0]
		is := string(first.State)
		if first.Required && first.State == transport.FindingOpen {
			is = mustNot
		}
		if first.Check != c.check || is != c.is || !strings.Contains(first.Text+first.Do, c.words) {
			t.Errorf("%s: the first finding is %+v, want %s to be %s, and %q", name, first, c.check, c.is, c.words)
		}
		if second := checkup.Findings[1]; second.State != transport.FindingDone {
			t.Errorf("%s: this is open, too: %+v", name, second)
		}
	}
}

// A new server with one node has much to do, and the most important comes first.
func TestOrder(t *testing.T) {
	f := fit()
	f.Keys = nil
	f.Payments = []string{"sandbox"}
	f.LastBackup = time.Time{}
	f.OpenOperations = true
	f.Cluster = &engine.ClusterView{Nodes: f.Cluster.Nodes[:1], Voters: 1}
	var got []string
	for _, found := range examine(f).Findings {
		if found.State != transport.FindingDone {
			got = append(got, found.Check)
		}
	}
	if want := []string{"keys", "sandbox", "operations_listener", "backup", "cluster"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// TestLook examines an engine as a node does.
func TestLook(t *testing.T) {
	e := enginetest.Open(t)
	metrics := prometheus.NewRegistry()
	calls := prometheus.NewCounter(prometheus.CounterOpts{Name: "usher_keyless_calls_total"})
	calls.Add(3)
	metrics.MustRegister(calls)
	n := &Doctor{Engine: e, Metrics: metrics, Started: time.Now(), Payments: []string{"sandbox"}, TrustCallers: true}
	if _, err := e.Access().Create(t.Context(), access.NewKey{Name: "web", Role: access.Shop}); err != nil {
		t.Fatal(err)
	}
	f := n.look(t.Context())
	var unknown []string
	if runtime.GOOS != "linux" {
		unknown = []string{"clock", "root_certificates"}
	}
	if !slices.Equal(slices.Sorted(maps.Keys(f.Unknown)), unknown) || len(f.Keys) != 1 || f.Keyless != 3 || f.Cluster == nil || f.Files == 0 || !f.LastBackup.IsZero() {
		t.Errorf("%+v", f)
	}
	for _, status := range []int{200, 503} {
		entry, err := e.Access().Begin(t.Context(), access.AuditEntry{Action: "GET /backup"})
		if err != nil {
			t.Fatal(err)
		}
		e.Access().End(entry, status, "")
	}
	for end := time.Now().Add(10 * time.Second); f.LastBackup.IsZero(); f = n.look(t.Context()) {
		if time.Now().After(end) {
			t.Fatal("the backup in the audit is not found")
		}
	}
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	if c := n.Examine(gone); c.Fit || c.Findings[0].State != transport.FindingOpen {
		t.Errorf("of a closed engine: %+v", c)
	}
}
