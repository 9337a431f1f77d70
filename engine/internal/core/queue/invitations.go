package queue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/waitroom"
)

// minCode is the smallest number of letters and digits in an invitation code.
const minCode = 4

// CleanCode returns an invitation code as it is kept, or the problem with it. People type codes on all kinds of keyboards, so
// Cyrillic letters count as the Latin ones that look the same.
func CleanCode(text string) (code, problem string) {
	// Normalizing may shorten the text, so only a text that is far too long is rejected before that work.
	if len(text) > 10*waitroom.MaxCode {
		return "", fmt.Sprintf("is longer than %d characters", waitroom.MaxCode)
	}

	const drop = -1
	bad := rune(0)
	code = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case unicode.Is(unicode.Pd, r) || r == '\u2212':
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

// Invite adds invitations, or changes the number of seats of known codes. It is idempotent. Its errors are
// waitroom.ErrTooManyInvitations and consensus errors.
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
	return added, replicas.Applied(r.q.Replicas.AwaitWrites(ctx, r.Group))
}

// CheckGuessable rejects the first new code of a list that is easy to guess. isGenerated says which codes are random.
func (r *Room) CheckGuessable(ctx context.Context, list []waitroom.Invitation, isGenerated func(index int) bool) error {
	if err := r.q.Replicas.AwaitWrites(ctx, r.Group); err != nil {
		return err
	}
	var own []int
	requested := map[string]bool{}
	for i := range list {
		if !isGenerated(i) {
			own = append(own, i)
			requested[waitroom.CodeKey(list[i].Code)] = true
		}
	}
	const perLock = 100 // a code takes some twenty lookups
	for chunk := range slices.Chunk(own, perLock) {
		var refusal error
		err := r.View(func(room *waitroom.Room, _ int64) {
			for _, i := range chunk {
				if why := whyGuessable(room, waitroom.CodeKey(list[i].Code), requested); why != "" {
					refusal = input.Guessable(fmt.Sprintf("invitations[%d].code", i), why)
					return
				}
			}
		})
		if err = cmp.Or(err, refusal); err != nil {
			return err
		}
	}
	return nil
}

func whyGuessable(room *waitroom.Room, key string, requested map[string]bool) string {
	isKnown := func(key string) bool {
		_, known := room.Invitation(key)
		return known
	}
	switch {
	case isKnown(key):
		return ""
	case len(key) < input.MinSecretCode:
		return input.TooShort(input.MinSecretCode)
	case input.HasNeighbor(key, func(other string) bool { return requested[other] || isKnown(other) }):
		return input.FollowsOther
	}
	return ""
}

// checkCapacity refuses too many invitations before the first command, because a long list takes several.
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

// JoinInvitees commits the joins in as many commands as needed. The results are in the order of the invitees.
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

func (r *Room) joinCommand(invitees []waitroom.Invitee) *waitroom.JoinInvited {
	c := &waitroom.JoinInvited{Room: r.No, Invitees: invitees}
	for i := range invitees {
		c.Requests = c.Requests || invitees[i].Request.Quantity() > 0
		c.Wide = c.Wide || invitees[i].Wanted.High != 0
		c.Marked = c.Marked || invitees[i].Mark != 0
	}
	return c
}
