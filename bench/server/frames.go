package server

import "millrace/wire"

// Frames returns the bytes of a streaming list, ending with its bookmark, and of the watch events that follow.
// It serves benchmarks that exclude the network.
func (s Spec) Frames(f wire.Format) (initial, events []byte, err error) {
	run, err := s.maker()
	if err != nil {
		return nil, nil, err
	}
	e := s.encode(run, f)
	for _, frame := range e.initial {
		initial = append(initial, frame...)
	}
	for _, frame := range e.events {
		events = append(events, frame...)
	}
	return initial, events, nil
}
