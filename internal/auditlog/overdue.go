package auditlog

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// overdue is how long a node may be alone with an entry's personal data. No erasure can find the entry meanwhile, and one may finish
// while the node is cut off.
const overdue = 10 * time.Second

type queued struct {
	directory.AuditFiling
	stored bool
	ended  time.Time
}

func filings(entries []queued) []directory.AuditFiling {
	all := make([]directory.AuditFiling, len(entries))
	for i := range entries {
		e := &entries[i]
		all[i] = e.AuditFiling
		if !e.stored && time.Since(e.ended) > overdue {
			all[i].Action = withoutPersonalData(e.Action)
		}
	}
	return all
}

// withoutPersonalData removes from an action all that any erasure might, including path segments that could be an e-mail address.
func withoutPersonalData(action string) string {
	var record directory.AuditRecord
	_ = json.Unmarshal([]byte(action), &record)
	path, _, _ := strings.Cut(record.Action, "?")
	segments := strings.Split(path, "/")
	for i, segment := range segments {
		if strings.ContainsAny(segment, "@%") {
			segments[i] = "-"
		}
	}
	record.Action = strings.Join(segments, "/")
	record.Holder = ""
	record.Reason = ""
	return record.Text()
}
