//go:build linux

package main

import (
	"context"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// auditedAttempt is what became of one attempt of an audited call.
type auditedAttempt struct {
	stored bool
	status int // that the entry was ended with; 0 if it was not
}

var auditedAttempts = map[string]*auditedAttempt{}

// audited gives each attempt of a call an entry in the audit log, as package transport does. Some attempts never end their entry,
// as if their node had stopped, so that only a group's outbox has it.
func audited[T any](f func(context.Context, *engine.Engine) (T, error)) func(context.Context, *engine.Engine) (T, error) {
	return func(ctx context.Context, e *engine.Engine) (T, error) {
		action := fmt.Sprint("attempt ", len(auditedAttempts))
		attempt := new(auditedAttempt)
		auditedAttempts[action] = attempt
		entry := e.Access().Carry(access.AuditEntry{Action: action})
		if entry == nil {
			return f(ctx, e)
		}
		v, err := f(entry.Context(ctx), e)
		attempt.stored = entry.Stored()
		switch {
		case kernel.OneIn(4):
		case err == nil:
			attempt.status = http.StatusOK
			entry.End(attempt.status, "")
		default:
			attempt.status = http.StatusConflict
			entry.Reject(attempt.status)
		}
		return v, err
	}
}

// checkAuditLog checks that each attempt that has taken effect has an entry, and that no attempt has two.
func checkAuditLog(ctx context.Context, e *engine.Engine) error {
	found := map[string]bool{}
	for query := (access.AuditQuery{About: "attempt ", Limit: 1000}); ; {
		page, err := e.Access().Audit(ctx, query)
		if err != nil {
			return err
		}
		for _, entry := range page.Items {
			attempt := auditedAttempts[entry.Action]
			if found[entry.Action] || entry.Status != 0 && entry.Status != attempt.status {
				return fmt.Errorf("the audit entry %+v is a duplicate, or its status is not %d", entry, attempt.status)
			}
			found[entry.Action] = true
			if entry.Status == 0 {
				count("audit entry from an outbox")
			}
		}
		if page.Next == "" {
			break
		}
		query.After = page.Next
	}

	for n := range len(auditedAttempts) {
		if action := fmt.Sprint("attempt ", n); auditedAttempts[action].stored && !found[action] {
			return fmt.Errorf("%s has taken effect, but the audit log lacks it", action)
		}
	}
	return nil
}
