package checkout

// Functions for the engine's tests.

// SetAtWork sets how many checkouts of one provider may be worked on at the same time.
func (s *Service) SetAtWork(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.maxActive = n
}

// Resting returns how many of a group's drivers wait in this process for the time of their next
// call.
func (s *Service) Resting(group int) int {
	w := s.workers[group]
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.resting)
}

// Waited returns how many of a group's checkouts have waiters in this process.
func (s *Service) Waited(group int) int {
	w := s.workers[group]
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.waiting)
}
