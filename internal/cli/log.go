package cli

import (
	"flag"
	"log/slog"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"k8s.io/klog/v2"

	"millrace/internal/controller/config"
)

// setUpLog makes klog write text or JSON to stderr. It also keeps SIGPIPE from killing the process
// when stderr is closed.
func setUpLog(cfg config.Config) {
	signal.Ignore(syscall.SIGPIPE)
	flags := flag.NewFlagSet("klog", flag.PanicOnError)
	klog.InitFlags(flags)
	flags.Set("v", strconv.Itoa(cfg.Verbosity)) //nolint:errcheck // cannot fail: the value is a number
	if cfg.LogFormat == "json" {
		// In slog, more verbose levels are negative: klog's V(4) is slog level -4.
		level := slog.Level(-cfg.Verbosity)
		klog.SetSlogLogger(slog.New(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: level})))
	}
}
