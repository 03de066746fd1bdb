// Package cachespec holds the formats of build caches that several programs share: the user's annotation, the jobs that the
// controller gives to the program entrypoint/transfer, and that program's reports. Package buildcache describes the feature.
package cachespec

import (
	"cmp"
	"strings"
	"time"
)

// The limits of one task.
const (
	MaxCaches  = 6                // their reports must fit in a termination message
	MaxSilence = 15 * time.Second // of the registry
)

// TimeLimit returns how long a task with this timeout may take to restore its caches, and again to save them.
func TimeLimit(timeout time.Duration) time.Duration { return cmp.Or(timeout, time.Hour) / 4 }

// A Job tells the transfer program to restore and save one cache.
type Job struct {
	Name   string `json:"name"`
	Volume string `json:"volume"` // where the transfer's containers mount the volume
	Path   string `json:"path"`   // the directory, relative to Volume

	// The first three fields are those of the preferred Stored. Only the node knows the pod's platform, so Others has alternatives.
	Digest   string   `json:"digest,omitempty"`
	Platform string   `json:"platform,omitempty"`
	Filled   bool     `json:"filled,omitempty"`
	Others   []Stored `json:"others,omitempty"`

	Chosen      bool   `json:"chosen,omitempty"` // the entry is a tool's name, so Millrace has chosen the directory
	Users       string `json:"users,omitempty"`  // the steps' runAsUser values
	Images      string `json:"images,omitempty"` // identifies the images that can write to the directory, unless Chosen is set
	InWorkspace bool   `json:"inWorkspace,omitempty"`
	Shared      bool   `json:"shared,omitempty"` // other pods may mount the volume
	ReadOnly    bool   `json:"readOnly,omitempty"`
	// Limit is the cache's part of a size limit that the file system does not show, in bytes. For a shared volume, it is a part
	// of the pod's ephemeral storage, and applies to the downloaded layers. Zero means no limit.
	Limit int64 `json:"limit,omitempty"`
}

// Stored describes what a cache holds for one platform.
type Stored struct {
	Digest   string `json:"digest,omitempty"`   // the manifest to restore
	Platform string `json:"platform,omitempty"` // empty if it is unknown
	Filled   bool   `json:"filled,omitempty"`   // the cache has filled a volume, so it is neither restored nor saved
}

// PlatformOn returns the platform of the task on a node with this CPU architecture. Each platform has its own files.
func (j Job) PlatformOn(arch string) string {
	return strings.Join(strings.Fields(arch+" "+j.Users+" "+j.Images), " ")
}

// StoredFor returns what the task finds on a node with this CPU architecture.
func (j Job) StoredFor(arch string) Stored {
	for _, s := range append([]Stored{{j.Digest, j.Platform, j.Filled}}, j.Others...) {
		if s.Platform == "" || s.Platform == j.PlatformOn(arch) {
			return s
		}
	}
	return Stored{}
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
	Arch          string  `json:"arch,omitempty"`    // the node's CPU architecture
	Percent       int     `json:"percent,omitempty"` // how much of the volume's free space the restored files took
	Full          bool    `json:"full,omitempty"`    // the volume was nearly full while the steps ran, and they failed
	Warning       string  `json:"warning,omitempty"`

	// Only the controller sets these.
	Note    string `json:"note,omitempty"`    // a remark that is no problem, such as why the run only restores
	Dropped string `json:"dropped,omitempty"` // if set, the run's later pods do without the cache, for this reason
	// NoVolume means that those pods do not even get an empty volume for the cache, because a policy would limit its size.
	NoVolume bool `json:"noVolume,omitempty"`
}

// Unused reports whether the task went without the cache. No container has then reported on it.
func (r Report) Unused() bool {
	containerRan := r.Arch != "" || r.Seconds != 0
	movedFiles := r.Hit || r.Digest != ""
	return r.Warning != "" && !containerRan && !movedFiles
}

// Warn appends text to the earlier warnings, after a semicolon. An empty text adds nothing.
func (r *Report) Warn(text string) { r.Warning = strings.Trim(r.Warning+"; "+text, "; ") }
