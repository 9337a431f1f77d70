package report

// Forget empties the cache, so that the next report reads every booking.
func (svc *Service) Forget() {
	s := svc.impl.(*service)
	s.cache.mu.Lock()
	defer s.cache.mu.Unlock()
	s.cache.events, s.cache.cells = nil, 0
}
