package main

import (
	"os"
	"os/signal"
	"syscall"
	"time"
)

// SIGUSR1 moves this process's wall clock forward by an hour, and SIGUSR2 moves it back by an hour.
func init() {
	signals := make(chan os.Signal, 10)
	signal.Notify(signals, syscall.SIGUSR1, syscall.SIGUSR2)
	go func() {
		for s := range signals {
			hours := int64(1)
			if s == syscall.SIGUSR2 {
				hours = -1
			}
			time.Jump.Add(hours * 60 * 60)
		}
	}()
}
