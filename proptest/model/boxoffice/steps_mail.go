package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/boxoffice"
)

type mailLog struct {
	resends, accepted uint32
	told              boxoffice.MailContent // the content of the last accepted message
	money             uint64                // the hash of its amounts
	rejected          bool                  // the mail server rejected the last message
}

// sendMail requests messages and logs the replies. Every command is applied twice, as after a lost result. A booking without a
// buyer has no address, so its log must not change.
func (h *House) sendMail() error {
	n, b := h.someBooking()
	if b == nil {
		return h.follow()
	}
	for {
		resend := &boxoffice.QueueMail{Bookings: []uint32{n}, Resend: true, Key: h.NewKey()}
		note := &boxoffice.NoteMail{Booking: n, Mail: boxoffice.Mail{Kind: 1, Content: boxoffice.MailContent{Resends: b.mail.resends + 1}}}
		note.Money = uint64(b.mail.accepted) + 1
		switch {
		case b.buyer == "":
			h.Seen["mail without an address"]++
		case property.OneIn(h.Dice, 3):
			h.Seen["mail rejected"]++
			note.Mail.Reply = 550 // SMTP: mailbox unavailable
			b.mail.resends++
			b.mail.rejected = true
		default:
			h.Seen["mail accepted"]++
			b.mail = mailLog{resends: b.mail.resends + 1, accepted: b.mail.accepted + 1, told: note.Mail.Content, money: note.Money}
		}
		for _, c := range []command.Command{resend, resend, note, note} {
			if _, err := h.must(command.Envelope{Cmd: c}); err != nil {
				return err
			}
		}
		if property.OneIn(h.Dice, 4) {
			return h.follow()
		}
	}
}

func (want mailLog) compare(log boxoffice.MailLog) error {
	told, _ := log.Told()
	if got := (mailLog{log.Resends, log.Accepted, told, log.Money, log.Rejected() != nil}); got != want {
		return fmt.Errorf("its mail log is %+v, want %+v", got, want)
	}
	return nil
}
