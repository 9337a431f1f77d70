package inventory

// Outcome is the result of a command on an event. It refers to nothing in the event, so the caller may keep it. Conflicts is
// appended to, so a caller that reuses an Outcome needs no new memory.
type Outcome struct {
	// Err is nil, or the reason why the command was refused: an error of this package or of package shard.
	Err error
	// Event is the event's number in its group.
	Event uint32
	// Number is the number of the hold or booking. With ErrLimitExceeded it is the exceeded limit, or unset if that is
	// Rules.PerHolder. With ErrProductLimit it is an AreaCode with the limit as its quantity.
	Number uint32
	// Token is the hold's fencing token.
	Token uint64
	// Version is the event's version after the command.
	Version uint64
	// Now is the command's time in the log, and Expires is when the hold expires. Both are unix milliseconds.
	Now     int64
	Expires int64
	// Count depends on the command. The methods of shard.Result say what it counts.
	Count uint32
	// Replayed means that the command is a retry, and that this is the first result for its idempotency key.
	Replayed bool
	// Conflicts lists the seats and areas because of which the command was refused.
	Conflicts []Conflict
	// Granted lists the hold of each item of a claim. It is nil if the result is replayed. The caller owns its memory.
	Granted []Granted
}

// Conflict is a seat, or a standing area, because of which a claim was refused.
type Conflict struct {
	Seat   uint32 // the seat's number, or an AreaCode whose quantity is the number of places left
	Status Status
	// Undecided means that the seat is held for a claim over events of several groups, and that the other groups may still refuse that
	// claim. The seat may then soon be free again.
	Undecided bool
	Item      uint16 // index of the claim's item
	Version   uint64 // the seat's version, if the claim required one
}

// Granted is the hold that one item of a claim got.
type Granted struct {
	Event   uint32
	Hold    uint32
	Token   uint64
	Version uint64   // the event's version after the grant
	Seats   []uint32 // ascending
}
