package boxoffice

import "testing"

func TestAPauseOfMailLastsUntilEachCallHasEnded(t *testing.T) {
	w := newWorld(t)
	const subject = 7
	for _, step := range []struct {
		command PauseMail
		want    bool
	}{
		{PauseMail{Call: 1, Subject: subject + 1}, false},
		{PauseMail{Call: 2, Subject: subject}, true},
		{PauseMail{Call: 2, Subject: subject}, true}, // a retry
		{PauseMail{Call: 3, Subject: subject}, true},
		{PauseMail{Call: 3, Subject: subject, End: true}, true},
		{PauseMail{Call: 2, Subject: subject, End: true}, false},
		{PauseMail{Call: 2, Subject: subject, End: true}, false},
	} {
		w.do(&step.command)
		_, restored := w.restore(nil)
		for _, o := range []*Office{w.o, restored} {
			if _, paused := o.MailPausedSince(subject, w.now); paused != step.want {
				t.Errorf("after %+v, paused is %v", step.command, paused)
			}
		}
	}
	if _, paused := w.o.MailPausedSince(subject+1, w.now+MailPauseLimit); paused {
		t.Error("a pause that no command has ended outlasts its limit")
	}
}
