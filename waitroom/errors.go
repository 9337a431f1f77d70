package waitroom

import "errors"

// These errors are the reasons for refusing a command. A refused command changes nothing, apart from the work that was due at its
// time, such as opening the room.
var (
	ErrBadRequest    = errors.New("usher: invalid request for the waiting room")
	ErrUnknownRoom   = errors.New("usher: unknown waiting room")
	ErrUnknownTicket = errors.New("usher: unknown ticket")
	ErrRoomClosed    = errors.New("usher: the waiting room is closed to new arrivals")
	ErrRoomFull      = errors.New("usher: the waiting room is full")
	ErrTooManyNights = errors.New("usher: the waiting room has reached its limit of events")
	ErrNotAdmitted   = errors.New("usher: not admitted yet")
	ErrLapsed        = errors.New("usher: the admission was not used in time")
	ErrSessionOver   = errors.New("usher: the session is over")
	ErrInUse         = errors.New("usher: the admission is in use by another session")
	ErrOtherEvent    = errors.New("usher: the admission is for other events")
	ErrNotWaiting    = errors.New("usher: the queue ticket no longer waits")

	// ErrTooManyChannels means that an event would have more than MaxChannelRooms rooms for sales channels.
	ErrTooManyChannels = errors.New("usher: the waiting room has reached its limit of lines for channels")
	// ErrTooManyInvitations means that the room would have more than MaxInvitations.
	ErrTooManyInvitations = errors.New("usher: the waiting room has reached its limit of invitations")

	ErrUnknownInvitation  = errors.New("usher: unknown invitation")
	ErrInvitationUsed     = errors.New("usher: another holder has used the invitation")
	ErrInvitationRequired = errors.New("usher: the waiting room is by invitation only")

	// ErrBadSnapshot is wrapped by every error of Restore.
	ErrBadSnapshot = errors.New("usher: corrupt waiting room snapshot")
)
