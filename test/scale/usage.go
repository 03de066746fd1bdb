package main

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// A pid identifies a process in /proc.
type pid int

type usage struct {
	memory

	cpu time.Duration
}

func (p pid) usage() (u usage, err error) {
	if u.memory, err = p.memory(); err == nil {
		u.cpu, err = p.cpu()
	}
	return u, err
}

func millisecondsEach(total time.Duration, n int) float64 { return total.Seconds() * 1000 / float64(n) }

// memory holds a process's current and peak resident set size in bytes.
type memory struct{ now, peak float64 }

func (p pid) memory() (m memory, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p))
	if err != nil {
		return m, err
	}
	if m.now, err = kibibytes(text, "VmRSS:"); err != nil {
		return m, err
	}
	m.peak, err = kibibytes(text, "VmHWM:")
	return m, err
}

// kibibytes reads a field of /proc/PID/status that is given in kB, and returns it in bytes.
func kibibytes(status []byte, name string) (float64, error) {
	for line := range bytes.Lines(status) {
		rest, is := bytes.CutPrefix(line, []byte(name))
		if !is {
			continue
		}
		n, err := strconv.ParseFloat(strings.TrimSuffix(strings.TrimSpace(string(rest)), " kB"), 64)
		return n * 1024, err
	}
	return 0, fmt.Errorf("no line %s in the status of a process", name)
}

// cpu returns the CPU time that the process has used.
func (p pid) cpu() (time.Duration, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p))
	if err != nil {
		return 0, err
	}
	return processorTime(text)
}

// tick is the unit of utime and stime. USER_HZ is 100 on all Linux platforms that Go supports.
const tick = time.Second / 100

// processorTime returns utime plus stime from /proc/PID/stat. It counts fields from the last parenthesis, because
// the command name may contain spaces.
func processorTime(stat []byte) (time.Duration, error) {
	_, rest, _ := strings.Cut(string(stat[bytes.LastIndexByte(stat, ')')+1:]), " ")
	fields := strings.Fields(rest)
	const state, utime, stime = 3, 14, 15
	if len(fields) <= stime-state {
		return 0, fmt.Errorf("/proc/PID/stat has only %d fields after the command name", len(fields))
	}
	var sum time.Duration
	for _, field := range []string{fields[utime-state], fields[stime-state]} {
		n, err := strconv.ParseInt(field, 10, 64)
		if err != nil {
			return 0, fmt.Errorf("parse /proc/PID/stat: %w", err)
		}
		sum += time.Duration(n) * tick
	}
	return sum, nil
}
