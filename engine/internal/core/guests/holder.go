package guests

import (
	"crypto/rand"
	"regexp"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/directory"
)

const (
	HolderPrefix = "usher-guest-"

	// The letter after HolderPrefix says whether the guest has confirmed an address. Tokens and records therefore need no field for that.
	anonymousPrefix = HolderPrefix + "a"
	confirmedPrefix = HolderPrefix + "c"

	holderBytes = 14 // gives ids of 36 characters, which a claim stores without an allocation
)

func IsHolder(id string) bool { return strings.HasPrefix(id, HolderPrefix) }

func IsConfirmed(id string) bool { return strings.HasPrefix(id, confirmedPrefix) }

func NewHolder() string {
	var random [holderBytes]byte
	rand.Read(random[:])
	return anonymousPrefix + publicid.Encoding.EncodeToString(random[:])
}

// ConfirmedHolder returns the id of a mailbox's owner at a venue. Ids are stored, so what goes into them never changes.
func ConfirmedHolder(s *directory.GuestSecret, venue, mailbox string) string {
	return HolderAt(Person(s, mailbox), venue)
}

// Person returns the keyed hash of a mailbox from which its ids at all venues follow.
func Person(s *directory.GuestSecret, mailbox string) [32]byte {
	return [32]byte(mac(&s.Identity, "person", mailbox))
}

func HolderAt(person [32]byte, venue string) string {
	return confirmedPrefix + publicid.Encoding.EncodeToString(mac(&person, "holder", venue)[:holderBytes])
}

// plainAddress matches a dot-atom of RFC 5322 without the routing characters % and !, at a host name in ASCII.
var plainAddress = regexp.MustCompile(`^[\w#$&'*+/=?^{|}~-]+(\.[\w#$&'*+/=?^{|}~-]+)*@([A-Za-z0-9][A-Za-z0-9-]*\.)+[A-Za-z][A-Za-z0-9-]+$`)

// PlainAddress trims an address. It rejects quotes, comments, lists, encoded words and Unicode, with which one mailbox would have
// any number of spellings.
func PlainAddress(text string) (string, error) {
	address := strings.TrimSpace(text)
	if len(address) > 254 || !plainAddress.MatchString(address) || strings.Contains(address, "=?") {
		return "", input.Invalid("email", "must be one plain address such as ann@example.org, without a name, quotes or accents; write an international domain as xn--…")
	}
	return address, input.CheckRecipient("email", address)
}
