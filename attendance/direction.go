package attendance

// Departures returns the times at which a gate expects departures from the sessions of some days, ascending. Each span
// has its first instant and the one after its last. Two sessions share the time between them.
func (f *Facts) Departures(p Period) (spans [][2]Millis) {
	var ended Millis
	for day := p.Since; day < p.Until; day++ {
		for _, h := range f.Sessions(day) {
			if len(spans) > 0 {
				last := &spans[len(spans)-1]
				last[1] = min(last[1], max(f.Zone.At(day, h.Start+h.Opens), (ended+f.Zone.At(day, h.Start))/2))
			}
			spans = append(spans, [2]Millis{f.Zone.At(day, h.LeavesFrom()), f.Zone.At(day, h.End+h.Closes+1)})
			ended = f.Zone.At(day, h.End)
		}
	}
	return spans
}

// Direction returns what a gate expects at a time.
func (f *Facts) Direction(t Millis) Kind {
	day, _ := f.Zone.Day(t)
	for _, span := range f.Departures(day.Only().Widen(1)) {
		if span[0] <= t && t < span[1] {
			return Out
		}
	}
	return In
}
