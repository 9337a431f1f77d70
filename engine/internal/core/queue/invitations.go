package queue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/waitroom"
)

// This file stores and checks the invitation codes of a waiting room that only invited people may join, and sends their joins to
// the log.

// minCode is the smallest number of letters and digits in an invitation code.
const minCode = 4

// CleanCode returns a code in the form in which it is kept: ASCII, without spaces and dashes at its ends. People type codes on all
// kinds of keyboards, so Cyrillic letters count as the Latin ones that look the same. If the text is not a valid code, problem says
// why.
func CleanCode(text string) (code, problem string) {
	// Normalizing may shorten the text, so only a text that is far too long is rejected before that work.
	if len(text) > 10*waitroom.MaxCode {
		return "", fmt.Sprintf("is longer than %d characters", waitroom.MaxCode)
	}

	// Replace each character by its plain ASCII form, and drop the characters that have none.
	const drop = -1 // makes strings.Map leave a character out
	bad := rune(0)  // the first character that is not allowed
	code = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case unicode.Is(unicode.Pd, r) || r == '\u2212': // any dash, or the minus sign
			return '-'
		case unicode.Is(unicode.Cf, r): // invisible, such as a byte order mark
			return drop
		}
		if i := strings.IndexRune(cyrillic, unicode.ToUpper(r)); i >= 0 {
			r = rune(latin[i/2]) // i is a byte offset, and each Cyrillic letter takes two bytes
		}
		if strings.ContainsRune(codeCharacters, r) {
			return r
		}
		bad = cmp.Or(bad, r)
		return drop
	}, norm.NFKC.String(text))
	code = strings.Trim(code, " -")
	switch {
	case bad != 0:
		return "", fmt.Sprintf("contains %q, but only the letters A to Z, digits, spaces and - . _ / are allowed", bad)
	case len(code) > waitroom.MaxCode:
		return "", fmt.Sprintf("is longer than %d characters", waitroom.MaxCode)
	case len(waitroom.CodeKey(code)) < minCode:
		return "", fmt.Sprintf("has fewer than %d letters and digits", minCode)
	}
	return code, ""
}

// codeCharacters are the characters that a code may have besides spaces and dashes.
const codeCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._/"

// Each letter of cyrillic looks like the letter of latin at the same position.
const (
	cyrillic = "АВЕІКМНОРСТУХЅЈ"
	latin    = "ABEIKMHOPCTYXSJ"
)

// MakeCodes returns n different codes. The same seed gives the same codes.
func (r *Room) MakeCodes(seed string, n int) []string {
	return publicid.GenerateCodes(r.derive("invitations"), seed, n)
}

// Invite adds invitations. For a code that the room already has, it changes the number of seats instead. It is idempotent, and
// returns how many codes are new. Its errors are waitroom.ErrTooManyInvitations and consensus errors.
func (r *Room) Invite(ctx context.Context, list []waitroom.Invitation) (added int, err error) {
	if err := r.checkCapacity(ctx, list); err != nil {
		return 0, err
	}
	for committed := 0; len(list) > 0; committed++ {
		n := min(len(list), waitroom.MaxInvite)
		res, err := r.q.Replicas.Commit(ctx, r.Group, &waitroom.Invite{Room: r.No, List: list[:n:n]})
		if err != nil {
			return added, replicas.AfterSteps(committed, err)
		}
		added += res.Changed()
		list = list[n:]
	}
	// Wait until this node's replica shows the invitations. They are stored even if that wait fails, which Applied records in the error.
	return added, replicas.Applied(r.q.Replicas.AwaitWrites(ctx, r.Group))
}

// checkCapacity refuses a list that would give the room too many invitations. A long list takes several commands, so this check
// comes before the first of them.
func (r *Room) checkCapacity(ctx context.Context, list []waitroom.Invitation) error {
	if err := r.q.Replicas.AwaitWrites(ctx, r.Group); err != nil {
		return err
	}
	existing := 0
	added := 0
	for chunk := range slices.Chunk(list, waitroom.MaxInvite) { // the group's lock is released between chunks
		if err := r.View(func(room *waitroom.Room, now int64) {
			existing = int(room.Info(now).Invitations)
			for i := range chunk {
				if _, known := room.Invitation(chunk[i].Code); !known {
					added++
				}
			}
		}); err != nil {
			return err
		}
	}
	if existing+added > waitroom.MaxInvitations {
		return fmt.Errorf("%w: it has %d, and %d more would be above the limit of %d", waitroom.ErrTooManyInvitations, existing, added, waitroom.MaxInvitations)
	}
	return nil
}

// Withdraw removes an invitation, and the buyer who has used it loses their position. Its errors are waitroom.ErrUnknownInvitation
// and consensus errors.
func (r *Room) Withdraw(ctx context.Context, code string) error {
	req := propose.NewRequest()
	req.Cmd = &waitroom.Withdraw{Room: r.No, Code: code}
	const retryable = false // a retry would return ErrUnknownInvitation
	res, err := r.q.Replicas.Propose(ctx, r.Group, req, retryable)
	return cmp.Or(err, res.Err)
}

// CheckInvitation returns why a holder cannot use a code: waitroom.ErrUnknownInvitation or ErrInvitationUsed. It costs no log
// entry, so that nobody can fill the log by guessing.
func (r *Room) CheckInvitation(ctx context.Context, code, holder string) error {
	return r.q.Replicas.RetryAfterCatchUp(ctx, r.Group, func() (err error) {
		viewErr := r.View(func(room *waitroom.Room, _ int64) { err = room.CheckInvitation(code, holder) })
		return cmp.Or(viewErr, err)
	})
}

// JoinInvitees commits the joins of invitees, who are buyers with their codes, in as many commands as are needed. The results are
// in the order of the invitees.
func (r *Room) JoinInvitees(ctx context.Context, invitees []waitroom.Invitee) ([]waitroom.Joined, error) {
	all := make([]waitroom.Joined, 0, len(invitees))
	for len(invitees) > 0 {
		n := inviteesThatFit(invitees)
		joined, err := r.proposeJoin(ctx, r.joinCommand(invitees[:n:n]), n)
		if err != nil {
			return nil, err
		}
		all = append(all, joined...)
		invitees = invitees[n:]
	}
	return all, nil
}

// inviteesThatFit returns how many of the first invitees fit into one command.
func inviteesThatFit(invitees []waitroom.Invitee) int {
	most := min(len(invitees), waitroom.MaxInvitees)
	size := 0
	for i := range most {
		size += waitroom.JoinBytes(&invitees[i]) + waitroom.MaxOptionalBytes
		if size > waitroom.MaxJoinBytes {
			return i
		}
	}
	return most
}

// joinCommand returns the command for some invitees. Its flags say which optional fields any of them uses.
func (r *Room) joinCommand(invitees []waitroom.Invitee) *waitroom.JoinInvited {
	c := &waitroom.JoinInvited{Room: r.No, Invitees: invitees}
	for i := range invitees {
		c.Requests = c.Requests || invitees[i].Request.Quantity() > 0 // it asks for seats to be held at the admission
		c.Wide = c.Wide || invitees[i].Wanted.High != 0               // it wants an event beyond the room's first waitroom.NarrowNights
		c.Marked = c.Marked || invitees[i].Mark != 0                  // it is a guest, and carries the mark that identifies a network
	}
	return c
}
