package checkout

// Functions for the engine's tests.

func (s *Service) SetAtWork(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.maxActive = n
}

func (s *Service) Resting(group int) int {
	w := s.workers[group]
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.resting)
}

func (s *Service) Waited(group int) int {
	w := s.workers[group]
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.waiting)
}
