package inventory

import (
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// Terms describe a claim, apart from its seats: who makes it, for how long, and with which privileges.
type Terms struct {
	// TTL is how long the hold lasts, from MinTTL to MaxLongTTL milliseconds.
	TTL int64
	// Holder identifies the owner of the hold, in 1 to MaxHolderLen bytes.
	Holder []byte
	// Admitted means that the holder has an admission, which Rules.Gated requires.
	Admitted bool
	// Lease means that the hold can be booked or released only with its fencing token.
	Lease bool
	// Buyer means that the claim comes from the public, and so is subject to a buyer's limit on held seats.
	Buyer bool
	// Guest means that the buyer has a guest's lower limit on those seats. The cluster version decides that, and not Mark alone.
	Guest bool
	// Orphans says whether the claim may leave single free seats. The stricter of this policy and the event's applies.
	Orphans seating.Orphans
	// Channel is the number of the channel whose key the claim presents, or 0.
	Channel uint8
	// MaxSeats, unless it is 0, lowers Rules.PerHolder for this holder.
	MaxSeats uint32
	// Mark identifies the network of a guest. It is set only together with Buyer.
	Mark network.Mark
	// ByLine means that the holder was admitted from a channel's own line in the waiting room. That line must not be a way past
	// the general line, so the claim gets seats of the general sale only in a presale that opens them.
	ByLine bool
	// Override lets staff take places that a waiting room has promised to others.
	Override bool
	// Replaces means that the hold replaces an earlier one, so Grant does not deduct it from the places promised to the holder.
	Replaces bool
	// Night is HoldFirstNight or HoldLaterNight for a night of a plain span, and otherwise 0.
	Night HoldFlags

	// The package sets these fields while it checks the claim.
	orphansChecked bool // a search has already applied the policy on orphans
	channelOnly    bool
	early          bool // the claim need not wait for the sale to begin
	renewal        bool // the claim changes a renewal, so a presale does not limit it to its channel
}

// Reach returns which seats the claim may have. The result is valid once [Event.CheckItem] has accepted the claim.
func (t *Terms) Reach() Reach { return Reach{Channel: t.Channel, Only: t.channelOnly} }

// Reach says which seats and places a claim may have. The zero value means the general sale.
type Reach struct {
	Channel uint8 // if not 0, the claim may also have the seats of the channel with this number
	Only    bool  // the claim may not have seats of the general sale
}
