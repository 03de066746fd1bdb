package debugshell

import (
	"errors"
	"io"
	"sync"
)

// A keyboard reads the terminal in one goroutine, and passes the input to one reader at a time. A terminal read cannot be
// cancelled. If a debug shell read the terminal directly, its pending read would swallow the first key typed after the shell exits.
type keyboard struct {
	in    io.Reader
	start sync.Once
	keys  chan byte // closed after a read error
}

// endOfInput is the key Ctrl-D. Outside raw mode, the terminal reports it as io.EOF.
const endOfInput = 4

// reader returns a reader of the terminal's input. The reader returns io.EOF once done is closed.
func (k *keyboard) reader(done <-chan struct{}) io.Reader {
	k.start.Do(func() {
		k.keys = make(chan byte, 4096)
		go k.pump() // this goroutine runs until the process exits
	})
	return keyReader{k.keys, done}
}

func (k *keyboard) pump() {
	defer close(k.keys)
	for buffer := make([]byte, 1024); ; {
		n, err := k.in.Read(buffer)
		for _, key := range buffer[:n] {
			k.keys <- key
		}
		if errors.Is(err, io.EOF) {
			k.keys <- endOfInput
		} else if err != nil {
			return
		}
	}
}

type keyReader struct {
	keys <-chan byte
	done <-chan struct{}
}

func (r keyReader) Read(p []byte) (int, error) {
	select {
	case <-r.done: // check r.done first: if both channels are ready, the select below could still consume a key
		return 0, io.EOF
	default:
	}
	select {
	case <-r.done:
		return 0, io.EOF
	case key, ok := <-r.keys:
		if !ok {
			return 0, io.EOF
		}
		p[0] = key
	}
	n := 1
	for ; n < len(p) && len(r.keys) > 0; n++ {
		p[n] = <-r.keys
	}
	return n, nil
}
