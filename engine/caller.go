package engine

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard/apikey"
	"github.com/usherhq/usher/shard/network"
)

// Caller identifies who makes a request. The engine trusts it: package transport checks keys and permissions.
type Caller struct {
	// Name separates idempotency keys: two callers with different names may use the same key.
	Name string
	// Holder is the only holder that the caller may act for. Package transport enforces this, not the engine, and treats a caller
	// with a Holder and no Identity as a buyer. Prefer [BuyerCaller], which is also safe with an empty id.
	Holder string
	// Identity is the authenticated identity, and limits what it may do through package transport. Its Config.Callers must
	// return an Identity or a Holder. The engine itself applies the limits of buyers: see Limits.
	Identity *access.Identity
	// Address is where the request came from; the zero value if that is unknown. The guests of one network share some limits: see
	// Limits.NetworkPercent.
	Address netip.Addr
	// MayRepeatKeyless means that the request may be the retry of one that came without an API key. It then gets the
	// original response.
	MayRepeatKeyless bool
	// Locality says whether the request came directly from this machine. Package transport sets it, also on the callers that an
	// application has authenticated. Only a local caller may pay with the default sandbox.
	Locality Locality
}

// Locality is where a caller is, seen from the server. The zero value means that nobody has determined it. The caller then counts as
// local only if it is the application itself: it has no Identity, Holder or Address.
type Locality uint8

// The localities of a caller that has come over the network.
const (
	LocalCaller  Locality = iota + 1 // a process on this machine, without a proxy in between
	RemoteCaller                     // anybody else
)

func (c Caller) isLocal() bool {
	if c.Locality != 0 {
		return c.Locality == LocalCaller
	}
	return c.Identity == nil && c.Holder == "" && !c.Address.IsValid()
}

// BuyerCaller returns the caller for a buyer whom the application has authenticated. Through package transport it may do what a
// buyer's token allows: queue, hold and book for this holder, and read the holder's bookings. Its Name is the id, so no other
// caller should have that name. An empty id gives a visitor, who may see only what is public.
func BuyerCaller(holderID string) Caller {
	if holderID == "" {
		return Caller{Identity: &access.Identity{Role: access.Nobody}}
	}
	holder, err := CanonicalHolderID(holderID)
	if err != nil {
		holder = holderID // its claims are rejected with the reason
	}
	return Caller{Name: holderID, Holder: holder, Identity: &access.Identity{Role: access.Buyer, Holder: holder}}
}

// WithCaller returns a context that carries the caller c. The engine never asks whether a caller may make a call: package transport
// does that before it calls. With Bob as the caller, Book and CancelBooking still act on Ada's order, and Bob can hold at the counter and
// book with a [Receipt]. Check ownership with [InScope] first, or let buyers call through package transport. The caller only
//
//   - separates idempotency keys;
//   - brings the limits of buyers, such as those on the size and duration of a hold, and the questions of [Checkout];
//   - narrows what the call sees: unpublished events and reserved ticket types are for staff, and a call that would use events or charts
//     outside the venues and events of its Identity can return ErrForbidden.
//
// The default sandbox is a payment method that serves only local callers: see [Config.LocalSandbox].
func WithCaller(ctx context.Context, c Caller) context.Context {
	v := &callerValue{Context: ctx, Caller: c}
	if c.Identity != nil {
		v.key = apikey.Of(c.Identity.KeyID)
	}
	return v
}

// CallerFrom returns the caller in the context, or the zero Caller.
func CallerFrom(ctx context.Context) Caller {
	if v, ok := ctx.Value(replicas.CallerKey{}).(*callerValue); ok {
		return v.Caller
	}
	return Caller{}
}

func identityFrom(ctx context.Context) *access.Identity { return CallerFrom(ctx).Identity }

// callerValue takes one allocation, where context.WithValue would take two.
type callerValue struct {
	context.Context
	Caller
	key apikey.ID
}

func (v *callerValue) Value(key any) any {
	if _, ok := key.(replicas.CallerKey); ok {
		return v
	}
	return v.Context.Value(key)
}

func (v *callerValue) APIKey() apikey.ID { return v.key }

// InScope reports whether a caller may see a hold, a booking or an entry of a waiting list: it acts for the holder, and
// reaches all the events. A nil identity sees everything.
//
// The lists over several events take an identity as their query's Scope, and apply it before they are paged. Data outside the scope
// then has no effect on the items, the pages or the cursors, and does not end a wait for the feed.
func InScope(i *access.Identity, holderID, eventID string, items []HoldItem) bool {
	return i.ActsFor(holderID) && i.Reaches(eventID) && !slices.ContainsFunc(items, func(it HoldItem) bool { return !i.Reaches(it.EventID) })
}

func buyerOf(i *access.Identity) string {
	if i == nil || i.Role != access.Buyer {
		return ""
	}
	return i.Holder
}

func limitsCaller(ctx context.Context) bool { return buyerOf(CallerFrom(ctx).Identity) != "" }

// markOf returns the mark of a guest's network, or 0 for other callers.
func markOf(ctx context.Context, set *replicas.Set) network.Mark {
	c := CallerFrom(ctx)
	return guests.Mark(set, buyerOf(c.Identity), c.Address)
}

// callerVenues returns the venues that share the caller's quotas, or nil for all. For a web page, Identity.Venues is narrowed to
// those that allow its origin. That subset must not get a quota of its own, so the API key's full list in Identity.Organizer
// applies.
func callerVenues(ctx context.Context) []string {
	switch i := CallerFrom(ctx).Identity; {
	case i == nil:
		return nil
	case i.Page != "" && i.Organizer != "":
		return strings.Split(i.Organizer, ",")
	default:
		return i.Venues
	}
}

func needWholeVenues(ctx context.Context, action string) error {
	if ctx == nil {
		return errNoContext
	}
	if i := identityFrom(ctx); i != nil && len(i.Events) > 0 {
		return fmt.Errorf("%w: a caller that is limited to some events cannot %s", ErrForbidden, action)
	}
	return nil
}

// CanonicalHolderID returns a holder_id as Usher stores, compares and returns it: 1–128 characters in
// Unicode normal form C, so that the same name is equal whichever system it was typed on. Letters, marks,
// digits, punctuation, symbols and spaces of all languages are allowed, and so are the two joiners that
// some scripts need. Error: *InvalidError.
//
// A holder_id must not have characters that could make two different names look the same, or whose normal form may change
// with another version of Unicode: control characters, line and paragraph separators, invisible characters
// (also those that change the direction of writing), private and unassigned ones. U+FFFD is rejected because
// it replaces lost data: half a surrogate pair, or bytes that are not UTF-8.
func CanonicalHolderID(id string) (string, error) { return input.Holder(id) }
