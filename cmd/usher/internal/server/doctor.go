package server

import (
	"crypto/x509"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport"
)

// DoctorSettings are what the node's flags say.
type DoctorSettings struct {
	Public         bool // other machines can reach the API
	OpenOperations bool // other machines can reach the operations listener
	TrustCallers   bool // callers without a key may do everything
	HTTPS          bool
	HTTPSByProxy   bool
	TrustedProxies int

	Payments      []string // names of the methods
	LocalSandbox  bool     // only local callers may pay with the sandbox
	StripeTestKey bool
	Unsigned      []string // methods whose provider webhooks have no signing secret

	CallsOut []string // the services that the node calls over HTTPS

	PeersInsecure bool // the nodes talk to each other without TLS

	DataDir         string
	BackupDir       string // of a continuous backup to file://
	BackupEncrypted bool

	LimitsOff     []string // names of the limits on callers that are off
	PeopleChecked bool     // bot protection is on
	AnyHostname   bool     // the CAPTCHA service's tokens are accepted from pages of any host
}

type nodeFacts struct {
	DoctorSettings
	Now     time.Time
	Started time.Time

	Keys    []access.Key // including expired and revoked keys
	Keyless int          // calls without a key that --trust-callers has let through since Started, although keys exist

	Sales map[guest.Warning][]string // the ids of the events on sale, by what hinders their online sale

	UnlistedProxy bool // nearly all forwarded reads seem to come through a proxy that is not trusted

	Certificate *x509.Certificate // for HTTPS; nil if there is none
	NoRoots     bool

	Cluster    *engine.ClusterView // nil if it could not be read
	Warnings   []string
	LastBackup time.Time // of a backup file; zero if the audit log records none

	Backup           engine.BackupStatus
	BackupOnDataDisk bool

	Mail     *mailFacts // nil if the node sends no mail
	Isolated bool       // the node is a restored copy without mail, webhooks or payments

	Capacity engine.Capacity
	Memory   memoryFacts

	Files uint64 // the limit on open files; 0 if it is unknown
	Clock system.Clock

	// Unknown has the error of each fact that could not be read, under the name that [Doctor.look] gives it.
	Unknown map[string]error
}

type check func(*nodeFacts) transport.Finding

// checks are in order of importance.
var checks = []check{
	checkPanics, checkIsolation, checkSomeKey, checkTrustedCallers, checkPayments, checkStripeKey, checkRoots, checkHTTPS, checkOperationsListener, checkAdminKey, checkPeers,
	checkCertificate, checkBackup, checkBackupLocation, checkBackupEncryption, checkCluster, checkZones, checkProxies,
	checkOnlineSales, checkGuestMail, checkMail, checkMailLinks,
	checkLimits, checkPeople, checkNotices, checkEndingKeys, checkEndlessKeys, checkUnusedKeys, checkDisk, checkMemory, checkNeverEnding, checkGroups,
	checkClock, checkFiles, checkWarnings,
}

// examine returns the findings, the most urgent first.
func examine(f *nodeFacts) transport.Checkup {
	c := transport.Checkup{Fit: true, Findings: []transport.Finding{}}
	for _, runCheck := range checks {
		found := runCheck(f)
		if found.State == "" {
			continue
		}
		c.Findings = append(c.Findings, found)
		if found.State == transport.FindingOpen && found.Required {
			c.Fit = false
		}
	}
	slices.SortStableFunc(c.Findings, func(a, b transport.Finding) int { return rank(&a) - rank(&b) })
	return c
}

func rank(f *transport.Finding) int {
	switch {
	case f.State == transport.FindingOpen && f.Required:
		return 0
	case f.State == transport.FindingOpen:
		return 1
	case f.State == transport.FindingUnknown:
		return 2
	}
	return 3
}

// mustDo returns the finding for a problem that prevents production. do is the remedy.
func mustDo(check, text, do string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingOpen, Required: true, Text: text, Do: do}
}

func shouldDo(check, text, do string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingOpen, Text: text, Do: do}
}

func cannotTell(check, text, do string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingUnknown, Text: text, Do: do}
}

func checkPassed(check, text string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingDone, Text: text}
}

// noFinding is the finding of a check that does not concern the node.
var noFinding transport.Finding
