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

// This file is the frame of usher doctor, which checks whether a node is ready for production. [Doctor.Examine] collects what the
// node knows about itself into nodeFacts. Each check, in doctor_*.go, turns some of these facts into a finding: done, open with
// advice, or unknown.

// DoctorSettings are what the node's flags say.
type DoctorSettings struct {
	Public         bool // other machines can reach the API
	OpenOperations bool // other machines can reach the operations listener
	TrustCallers   bool // callers without a key may do everything
	HTTPS          bool // the node serves HTTPS itself
	HTTPSByProxy   bool // a proxy terminates TLS
	TrustedProxies int  // how many networks --trusted-proxy names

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

// nodeFacts are the input of the checks.
type nodeFacts struct {
	DoctorSettings
	Now     time.Time
	Started time.Time

	Keys    []access.Key // all API keys, including expired and revoked ones
	Keyless int          // how many calls without a key --trust-callers has let through since Started, although keys exist

	Sales map[guest.Warning][]string // the ids of the events on sale, by what hinders their online sale

	UnlistedProxy bool // nearly all forwarded reads seem to come through a proxy that is not trusted

	Certificate *x509.Certificate // for HTTPS; nil if there is none
	NoRoots     bool              // the system has no root certificates

	Cluster    *engine.ClusterView // nil if it could not be read
	Warnings   []string            // what the engine currently wants operators to know
	LastBackup time.Time           // when the last backup file was made; zero if the audit log records none

	Backup           engine.BackupStatus
	BackupOnDataDisk bool // BackupDir is on the file system of DataDir

	Mail     *mailFacts // nil if the node sends no mail
	Isolated bool       // the node is a restored copy that sends no mail or webhooks, and calls no payment provider

	Capacity engine.Capacity
	Memory   memoryFacts

	Files uint64 // the limit on open files; 0 if it is unknown
	Clock system.Clock

	// Unknown maps each fact that could not be read to the error. The keys are keys, online_sales, capacity, cluster, backup,
	// backup_location, clock and root_certificates.
	Unknown map[string]error
}

// check examines one thing.
type check func(*nodeFacts) transport.Finding

// checks are in order of importance.
var checks = []check{
	checkPanics, checkIsolation, checkSomeKey, checkTrustedCallers, checkPayments, checkStripeKey, checkRoots, checkHTTPS, checkOperationsListener, checkAdminKey, checkPeers,
	checkCertificate, checkBackup, checkBackupLocation, checkBackupEncryption, checkCluster, checkZones, checkProxies,
	checkOnlineSales, checkGuestMail, checkMail, checkMailLinks,
	checkLimits, checkPeople, checkNotices, checkEndingKeys, checkEndlessKeys, checkUnusedKeys, checkDisk, checkMemory, checkNeverEnding, checkGroups,
	checkClock, checkFiles, checkWarnings,
}

// examine returns what the checks find: first what must be fixed, then what else is open, what is unknown, and what is done.
func examine(f *nodeFacts) transport.Checkup {
	c := transport.Checkup{Fit: true, Findings: []transport.Finding{}}
	for _, runCheck := range checks {
		found := runCheck(f)
		if found.State == "" {
			continue // it does not concern this node
		}
		c.Findings = append(c.Findings, found)
		if found.State == transport.FindingOpen && found.Required {
			c.Fit = false
		}
	}
	slices.SortStableFunc(c.Findings, func(a, b transport.Finding) int { return rank(&a) - rank(&b) })
	return c
}

// rank returns the sort key of a finding. The most urgent findings have the lowest.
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

// mustDo returns the finding for a problem that has to be fixed before production. text describes it, and do is the remedy.
func mustDo(check, text, do string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingOpen, Required: true, Text: text, Do: do}
}

// shouldDo returns the finding for a problem that does not prevent production.
func shouldDo(check, text, do string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingOpen, Text: text, Do: do}
}

// cannotTell returns the finding of a check that lacks the facts.
func cannotTell(check, text, do string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingUnknown, Text: text, Do: do}
}

func checkPassed(check, text string) transport.Finding {
	return transport.Finding{Check: check, State: transport.FindingDone, Text: text}
}

// noFinding is the finding of a check that does not concern the node.
var noFinding transport.Finding
