package command

import (
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"millrace/test/util/require"
)

func TestTwoSignalsThatArriveTogetherCountAsOne(t *testing.T) {
	for gap, want := range map[time.Duration]syscall.Signal{10 * time.Millisecond: 0, time.Second: syscall.SIGTERM} {
		synctest.Test(t, func(t *testing.T) {
			signals := make(chan os.Signal)
			go func() {
				signals <- syscall.SIGTERM
				time.Sleep(gap)
				signals <- syscall.SIGTERM
				close(signals)
			}()
			var exited syscall.Signal
			handleSignals(signals, func(error) {}, func(s syscall.Signal) { exited = s })
			require.Equal(t, exited, want)
		})
	}
}
