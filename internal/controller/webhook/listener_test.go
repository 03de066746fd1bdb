package webhook

import (
	"errors"
	"net"
	"testing"
	"testing/synctest"

	"millrace/test/util/require"
)

// busyListener returns a new connection from every Accept call without blocking.
type busyListener struct{ net.Listener }

func (busyListener) Accept() (net.Conn, error) {
	here, there := net.Pipe()
	return here, there.Close()
}

func (busyListener) Close() error { return nil }

func TestAcceptBlocksWhileTheConnectionLimitIsReached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLimitListener(busyListener{}, 3)
		accepted := make(chan net.Conn, 10)
		end := make(chan error)
		go func() {
			for {
				conn, err := l.Accept()
				if err != nil {
					end <- err
					return
				}
				accepted <- conn
			}
		}()
		synctest.Wait()
		if len(accepted) != 3 {
			t.Fatalf("%d connections", len(accepted))
		}
		gone := <-accepted
		for range 2 { // net/http may close a connection twice, which must free only one slot.
			require.NoError(t, gone.Close())
		}
		synctest.Wait()
		if len(accepted) != 3 {
			t.Errorf("%d connections after one has gone", len(accepted))
		}
		require.NoError(t, l.Close())
		if err := <-end; !errors.Is(err, net.ErrClosed) {
			t.Error(err)
		}
		require.NoError(t, l.Close())
	})
}
