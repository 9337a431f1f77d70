package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This step of a House tests a booking's mail log, which records the messages that were requested and what the mail server did with them.

// mailLog is what the model expects of a booking's mail log.
type mailLog struct {
	resends, accepted uint32
	told              boxoffice.MailContent // the content of the last accepted message
	rejected          bool                  // the mail server rejected the last message
}

// sendMail logs some messages about a booking, each twice, as after a lost result. An order has an address as long as it has a buyer.
func (h *House) sendMail() error {
	n, b := h.someBooking()
	for more := b != nil; more; more = !property.OneIn(h.Dice, 4) {
		resend := &boxoffice.QueueMail{Bookings: []uint32{n}, Resend: true, Key: h.NewKey()}
		note := &boxoffice.NoteMail{Booking: n, Mail: boxoffice.Mail{Kind: 1, Content: boxoffice.MailContent{Resends: b.mail.resends + 1}}}
		switch {
		case b.buyer == "":
			h.Seen["mail without an address"]++
		case property.OneIn(h.Dice, 3):
			h.Seen["mail rejected"]++
			note.Mail.Reply = 550
			b.mail.resends++
			b.mail.rejected = true
		default:
			h.Seen["mail accepted"]++
			b.mail = mailLog{resends: b.mail.resends + 1, accepted: b.mail.accepted + 1, told: note.Mail.Content}
		}
		for _, c := range []command.Command{resend, resend, note, note} {
			if _, err := h.must(command.Envelope{Cmd: c}); err != nil {
				return err
			}
		}
	}
	return h.follow()
}

func (want mailLog) compare(log boxoffice.MailLog) error {
	told, _ := log.Told()
	if got := (mailLog{log.Resends, log.Accepted, told, log.Rejected() != nil}); got != want {
		return fmt.Errorf("its mail log is %+v, want %+v", got, want)
	}
	return nil
}
