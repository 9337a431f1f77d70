package calls

import "github.com/usherhq/usher/transport/internal/limits"

// Frame is the response to a call. A long body is not copied into it, because it may be a cached one that many calls share.
type Frame struct {
	Text []byte // the whole response or, if there is a Body, the text before it
	Body []byte // a long body, which must not be changed; may be nil
}

const FrameEnd = "}"

func (f Frame) Len() int {
	if f.Body == nil {
		return len(f.Text)
	}
	return len(f.Text) + len(f.Body) + len(FrameEnd)
}

// Counted returns the bytes that are charged to the caller's memory budget, nil for a small response.
func (f Frame) Counted() []byte {
	if f.Body == nil && len(f.Text) > limits.SmallFrame {
		return f.Text
	}
	return f.Body
}
