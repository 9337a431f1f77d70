package vouchers

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// This file adds vouchers to an event's voucher list, and withdraws them. The list is stored in the log, apart from the few vouchers
// in the event's settings. A long request is split into several commands, each of which can be retried with the request's idempotency
// key.
//
// In this file, ref is this node's cached copy of the event and its settings, and an "entry" is a voucher in the form that the log
// stores.

// perCommand is how many vouchers one command carries. Even with the longest codes, it then stays within the size limit.
const perCommand = 800

var errTooMany = fmt.Errorf("%w: the limit is %d", boxoffice.ErrTooManyVouchers, Max)

// Reserve takes room for n more vouchers of an event from its venue's quota.
type Reserve func(ctx context.Context, ref *catalog.Event, n int) error

// Add adds vouchers, and replaces those whose codes the event already has. A voucher without a code gets a generated one. It returns
// how many vouchers are new, and the vouchers with generated codes. Nothing is added unless all are valid and fit. reserve takes room
// for the new vouchers from the venue's quota.
func Add(ctx context.Context, ref *catalog.Event, list []pricing.CodedVoucher, key txn.Key, reserve Reserve) (added int, made []pricing.CodedVoucher, err error) {
	a, err := planAddition(ctx, ref, list, key)
	if err != nil {
		return 0, nil, err
	}
	checkOnce := sync.OnceValue(func() error { return a.check(ctx, reserve) }) // commit calls it for each command
	added, err = commit(ctx, a.ref, a.entries, key, checkOnce)
	return added, a.made, err
}

// PreviewAdd returns how many vouchers Add would add or give other values, or its error. It does not check quotas.
func PreviewAdd(ctx context.Context, ref *catalog.Event, list []pricing.CodedVoucher) (int, error) {
	a, err := planAddition(ctx, ref, list, txn.Key{})
	if err == nil {
		err = a.check(ctx, func(context.Context, *catalog.Event, int) error { return nil })
	}
	if err != nil {
		return 0, err
	}
	return countWhere(ctx, a.ref, a.entries, func(v txn.View, entry boxoffice.Voucher) bool {
		old, has := Find(v, entry.Code)
		return !has || entryOf(a.ref, entry.Code, old) != entry
	})
}

// addition is a list of vouchers in its form in the log.
type addition struct {
	ref     *catalog.Event
	entries []boxoffice.Voucher
	made    []pricing.CodedVoucher // the vouchers that got a generated code

	// invalid is the error of the first invalid voucher. planAddition only stores it, and check returns it later. The reason is retries:
	// if a request has succeeded and the event's currency changes, its vouchers become invalid, but its retry must still succeed.
	invalid error
}

// planAddition normalizes the vouchers of a request, generates the missing codes, and converts the vouchers to entries.
func planAddition(ctx context.Context, ref *catalog.Event, list []pricing.CodedVoucher, key txn.Key) (*addition, error) {
	if len(list) > Max {
		return nil, errTooMany
	}
	ref, err := ref.Catalog.Current(ctx, ref)
	if err != nil {
		return nil, err
	}
	generatedCodes, err := makeCodes(ctx, ref, list, key)
	if err != nil {
		return nil, err
	}
	plan := &addition{ref: ref, entries: make([]boxoffice.Voucher, len(list))}
	seen := make(map[string]bool, len(list))
	for i, voucher := range list {
		if err := ref.Settings.NormalizeVoucher(&voucher.Voucher, ""); err != nil {
			return nil, input.WithPath(fmt.Sprintf("items[%d].", i), err)
		}
		if voucher.Code == "" {
			voucher.Code = generatedCodes[len(plan.made)]
			plan.made = append(plan.made, voucher)
		}
		voucher.Code = pricing.Code(voucher.Code)
		if err := checkVoucher(&voucher, ref.Prices.Currency, seen[voucher.Code]); err != nil && plan.invalid == nil {
			plan.invalid = input.WithPath(fmt.Sprintf("items[%d].", i), err)
		}
		seen[voucher.Code] = true
		plan.entries[i] = entryOf(ref, voucher.Code, voucher.Voucher)
	}
	return plan, nil
}

// check rejects a list that has an invalid voucher, or does not fit.
func (a *addition) check(ctx context.Context, reserve Reserve) error {
	if a.invalid != nil {
		return a.invalid
	}
	return makeRoom(ctx, a.ref, a.entries, reserve)
}

// makeRoom rejects a list that is too long, before any of it is added, and reserves quota for its new vouchers.
func makeRoom(ctx context.Context, ref *catalog.Event, entries []boxoffice.Voucher, reserve Reserve) error {
	existing := 0
	newCount := 0
	for chunk := range slices.Chunk(entries, perCommand) { // so that the group's lock is held briefly
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			existing = v.Office.VoucherEntries(v.No)
			for i := range chunk {
				_, inSettings := v.Settings.Vouchers[chunk[i].Code]
				if _, listed := v.Office.Voucher(v.No, chunk[i].Code); !listed && !inSettings {
					newCount++
				}
			}
			return nil
		}); err != nil {
			return err
		}
	}
	switch {
	case newCount == 0:
		return nil
	case existing+newCount > Max:
		return fmt.Errorf("%w, and it has %d", errTooMany, existing)
	}
	return reserve(ctx, ref, newCount)
}

// makeCodes returns a code for each voucher that has none. A retry with the idempotency key gets the same ones.
func makeCodes(ctx context.Context, ref *catalog.Event, list []pricing.CodedVoucher, key txn.Key) ([]string, error) {
	missing := 0
	for i := range list {
		if list[i].Code == "" {
			missing++
		}
	}
	// The codes are derived from the event's secret and a seed. The seed is the idempotency key if there is one, and otherwise random.
	seed := rand.Text()
	if key.Value != "" {
		seed = key.Caller + "\x00" + key.Value
	}
	secret, err := txn.Get(ctx, ref, func(v txn.View) ([32]byte, error) { return v.Inventory().Secret(), nil })
	return publicid.GenerateCodes(sha256.Sum256(append(secret[:], "usher vouchers"...)), seed, missing), err
}

// checkVoucher validates one voucher. twice says that its code has already occurred in the request.
func checkVoucher(v *pricing.CodedVoucher, currency string, twice bool) error {
	if p, bad := errors.AsType[*pricing.Problem](v.Check(currency)); bad {
		return input.Invalid(p.Field, "%s", p.What)
	}
	if twice {
		return input.Invalid("code", "%q is in the list twice: codes are case-insensitive", v.Code)
	}
	return nil
}

// Withdraw withdraws the vouchers with these codes, and returns how many of them the event had.
func Withdraw(ctx context.Context, ref *catalog.Event, typed []string, key txn.Key) (int, error) {
	var entries []boxoffice.Voucher
	for _, code := range typed {
		code = pricing.Code(code)
		if code != "" && len(code) <= boxoffice.MaxVoucher {
			entries = append(entries, boxoffice.Voucher{Code: code, Withdrawn: true})
		}
	}
	return commit(ctx, ref, entries, key, func() error { return nil })
}

// commit sends changes in as many commands as they need, one after the other, so that other commands of the group come between
// them. It returns how many codes were added or withdrawn. check precedes each command that is not a retry.
func commit(ctx context.Context, ref *catalog.Event, entries []boxoffice.Voucher, key txn.Key, check func() error) (count int, _ error) {
	request := fingerprint(entries)
	operation := key.Operation
	for from := 0; from < len(entries); from += perCommand {
		// Each command gets an idempotency key of its own, so that a retry skips the commands that were already applied.
		key.Operation = fmt.Sprint(operation, " ", from)
		// Optimistic makes txn.Commit call Command again, with the event's newer settings, if the log finds that they have changed.
		n, err := txn.Commit(ctx, txn.Op[int]{
			Event: ref, Key: key, Fields: []string{request}, Optimistic: true,
			Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
				chunk := slices.Clone(entries[from:min(from+perCommand, len(entries))])
				for i := range chunk {
					_, chunk[i].InSettings = ref.Settings.Vouchers[chunk[i].Code]
				}
				return &boxoffice.ChangeVouchers{Event: ref.No, IfVersion: ref.Version, Limit: Max, List: chunk, Key: key}, check()
			},
			Result: func(res *shard.Result) int { return int(res.Count) },
		}, func(_ *catalog.Event, res *shard.Result) error { return res.Err })
		if err != nil {
			// If an earlier command was applied, AfterSteps marks the outcome of the whole request as unknown.
			return 0, replicas.AfterSteps(from, err)
		}
		count += n
	}
	return count, nil
}

// fingerprint hashes the entries, to detect an idempotency key that is reused for different ones.
func fingerprint(entries []boxoffice.Voucher) string {
	h := sha256.New()
	for chunk := range slices.Chunk(entries, perCommand) {
		h.Write(fields.Append(nil, &boxoffice.ChangeVouchers{List: chunk}))
	}
	return string(h.Sum(nil))
}
