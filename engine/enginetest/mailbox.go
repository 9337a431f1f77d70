package enginetest

import (
	"context"
	"sync"

	"github.com/usherhq/usher/engine/mail"
)

// Mailbox is a [mail.Sender] that keeps its messages in memory. The zero value is ready for engine.Config.Mail.
type Mailbox struct {
	mu       sync.Mutex
	messages []*mail.Message
	fail     func(*mail.Message) error
}

// Send keeps the message, unless the function of [Mailbox.Fail] returns an error.
func (b *Mailbox) Send(_ context.Context, m *mail.Message) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.fail != nil {
		if err := b.fail(m); err != nil {
			return err
		}
	}
	b.messages = append(b.messages, m)
	return nil
}

// Fail makes f decide the result of each later Send; nil accepts all messages again.
func (b *Mailbox) Fail(f func(*mail.Message) error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fail = f
}

// Take returns the messages since the last call. Mail is sent in the background, so call [Drain] first.
func (b *Mailbox) Take() (messages []*mail.Message) {
	b.mu.Lock()
	defer b.mu.Unlock()
	messages = b.messages
	b.messages = nil
	return messages
}
