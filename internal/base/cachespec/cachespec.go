// Package cachespec holds the formats of build caches that several programs share: the user's annotation, the jobs that the
// controller gives to the program entrypoint/transfer, and that program's reports. Package buildcache describes the feature.
package cachespec

import (
	"strings"
	"time"
)

// The limits of one task.
const (
	MaxCaches = 6               // their reports must fit in a termination message
	TimeLimit = 3 * time.Minute // for restoring all caches, and again for saving them
)

// A Job tells the transfer program to restore and save one cache.
type Job struct {
	Name        string `json:"name"`
	Volume      string `json:"volume"`           // where the transfer's containers mount the volume
	Path        string `json:"path"`             // the directory, relative to Volume
	Digest      string `json:"digest,omitempty"` // the manifest to restore
	Users       string `json:"users,omitempty"`  // the steps' runAsUser values
	InWorkspace bool   `json:"inWorkspace,omitempty"`
	ReadOnly    bool   `json:"readOnly,omitempty"`
}

// A Report says what happened to one cache of a task.
type Report struct {
	Name          string  `json:"name"`
	Hit           bool    `json:"hit,omitempty"`
	From          string  `json:"from,omitempty"`          // the scope that was restored
	RestoredBytes int64   `json:"restoredBytes,omitempty"` // as sent over the network
	SavedBytes    int64   `json:"savedBytes,omitempty"`
	Seconds       float64 `json:"seconds,omitempty"`
	Size          int64   `json:"size,omitempty"` // of the saved files
	Digest        string  `json:"digest,omitempty"`
	Warning       string  `json:"warning,omitempty"`
}

// Warn adds a warning, unless it is empty.
func (r *Report) Warn(text string) { r.Warning = strings.Trim(r.Warning+"; "+text, "; ") }
