package settings

// ParseEnd reads the end of a period as staff type it, and returns it in Unix milliseconds. A date without a time includes that
// day.
func (s *Settings) ParseEnd(field, text string) (int64, error) {
	err := s.normalizeTime(&text, field, endOfPeriod)
	return storedTime(text), err
}
