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

// perCommand vouchers fit into one command, even with the longest codes.
const perCommand = 800

var errTooMany = fmt.Errorf("%w: the limit is %d", boxoffice.ErrTooManyVouchers, Max)

// Reserve takes room for n more vouchers of an event from its venue's quota.
type Reserve func(ctx context.Context, ref *catalog.Event, n int) error

// List holds vouchers to add.
type List struct {
	Items          []pricing.CodedVoucher
	AllowGuessable bool
}

// Add adds or replaces vouchers, and generates the missing codes. It returns how many are new, and those with generated codes.
// Nothing is added unless all are valid and fit.
func Add(ctx context.Context, ref *catalog.Event, list List, key txn.Key, reserve Reserve) (added int, made []pricing.CodedVoucher, err error) {
	a, err := planAddition(ctx, ref, list, key)
	if err != nil {
		return 0, nil, err
	}
	checkOnce := sync.OnceValue(func() error { return a.check(ctx, reserve) })
	added, err = commit(ctx, a.ref, a.entries, key, checkOnce)
	return added, a.made, err
}

// PreviewAdd returns how many vouchers Add would add or change. It does not check quotas.
func PreviewAdd(ctx context.Context, ref *catalog.Event, list List) (int, error) {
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

type addition struct {
	ref     *catalog.Event
	given   List
	entries []boxoffice.Voucher
	made    []pricing.CodedVoucher // the vouchers that got a generated code

	// invalid is the first invalid voucher's error. Only check returns it, because a retry must succeed even if the event's
	// currency has changed since.
	invalid error
}

func planAddition(ctx context.Context, ref *catalog.Event, given List, key txn.Key) (*addition, error) {
	list := given.Items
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
	plan := &addition{ref: ref, given: given, entries: make([]boxoffice.Voucher, len(list))}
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

func (a *addition) check(ctx context.Context, reserve Reserve) error {
	if a.invalid != nil {
		return a.invalid
	}
	if !a.given.AllowGuessable {
		if err := checkList(ctx, a.ref, a.given.Items); err != nil {
			return err
		}
	}
	return makeRoom(ctx, a.ref, a.entries, reserve)
}

// makeRoom rejects a list that is too long before any of it is added, and reserves quota.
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
	seed := rand.Text()
	if key.Value != "" {
		seed = key.Caller + "\x00" + key.Value
	}
	secret, err := txn.Get(ctx, ref, func(v txn.View) ([32]byte, error) { return v.Inventory().Secret(), nil })
	return publicid.GenerateCodes(sha256.Sum256(append(secret[:], "usher vouchers"...)), seed, missing), err
}

func checkVoucher(v *pricing.CodedVoucher, currency string, twice bool) error {
	if p, bad := errors.AsType[*pricing.Problem](v.Check(currency)); bad {
		return input.Invalid(p.Field, "%s", p.What)
	}
	if twice {
		return input.Invalid("code", "%q is in the list twice: codes are case-insensitive", v.Code)
	}
	return nil
}

// Withdraw returns how many of the codes the event had.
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

// commit sends changes in several commands, so that the group's other commands come between them. It returns how many codes were
// added or withdrawn. check precedes each command that is not a retry.
func commit(ctx context.Context, ref *catalog.Event, entries []boxoffice.Voucher, key txn.Key, check func() error) (count int, _ error) {
	request := fingerprint(entries)
	operation := key.Operation
	for from := 0; from < len(entries); from += perCommand {
		// Each command has its own idempotency key, so that a retry skips those already applied.
		key.Operation = fmt.Sprint(operation, " ", from)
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
			return 0, replicas.AfterSteps(from, err)
		}
		count += n
	}
	return count, nil
}

// fingerprint detects an idempotency key that is reused for other entries.
func fingerprint(entries []boxoffice.Voucher) string {
	h := sha256.New()
	for chunk := range slices.Chunk(entries, perCommand) {
		h.Write(fields.Append(nil, &boxoffice.ChangeVouchers{List: chunk}))
	}
	return string(h.Sum(nil))
}
