package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"millrace/internal/base/cachespec"
	"millrace/internal/files/layers"
)

// restored is what the subcommand "restore" leaves for "save" about one cache.
type restored struct {
	State  layers.CacheState `json:"state"`
	Report cachespec.Report  `json:"report"`
	Usable bool              `json:"usable"` // the directory holds only what was restored
}

func (r restored) write(c layers.Cache) {
	if raw, err := json.Marshal(r); err == nil {
		_ = os.WriteFile(c.Index+".json", raw, 0o600) // without it, the save reports an error
	}
}

func readRestored(c layers.Cache, job cachespec.Job) (restored, error) {
	r := restored{Report: cachespec.Report{Name: job.Name}}
	raw, err := os.ReadFile(c.Index + ".json")
	err = cmp.Or(err, json.Unmarshal(raw, &r))
	return r, err
}

var errOccupied = errors.New("the directory already has files")

func (t transfer) cache(job cachespec.Job) layers.Cache {
	return layers.Cache{
		Dir: filepath.Join(job.Volume, job.Path), Index: filepath.Join(t.dir, "state", job.Name+".index"),
		Platform: strings.TrimSpace(runtime.GOARCH + " " + job.Users), Group: t.group,
	}
}

// forEachCache handles two caches at a time, and returns their reports as JSON.
func (t transfer) forEachCache(ctx context.Context, do func(context.Context, cachespec.Job) (cachespec.Report, error)) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, cachespec.TimeLimit)
	defer cancel()
	reports := make([]cachespec.Report, len(t.caches))
	var group errgroup.Group
	group.SetLimit(2)
	for i, job := range t.caches {
		group.Go(func() (err error) {
			reports[i], err = do(ctx, job)
			return err
		})
	}
	err := group.Wait()
	message, encodeErr := json.Marshal(reports)
	return string(message), cmp.Or(err, encodeErr)
}

func (t transfer) noteOutcome(report *cachespec.Report, start time.Time, problem string, err error) {
	report.Seconds = (time.Duration(report.Seconds*float64(time.Second)) + time.Since(start)).Round(100 * time.Millisecond).Seconds()
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("it took more than %s", cachespec.TimeLimit)
	}
	if err != nil {
		log.Printf("warning: cache %q: %s: %v", report.Name, problem, err)
		report.Warn(fmt.Sprintf("%s: %.*s", problem, 600/(1+len(t.caches)), err)) // the termination message is limited
	}
}

// restoreCache fails only if it cannot remove a partial copy. Any other problem is a warning.
func (t transfer) restoreCache(ctx context.Context, job cachespec.Job) (cachespec.Report, error) {
	start, c, result := time.Now(), t.cache(job), restored{Report: cachespec.Report{Name: job.Name}}
	final := c.Dir
	if job.Path != "." { // other tasks and a retry may see the volume, so the files must appear all at once
		c.Dir = filepath.Join(filepath.Dir(final), ".millrace-"+job.Name+"-"+t.author)
	}
	err := cmp.Or(prepareCacheDir(job), t.checkSourceTimes())
	if result.Usable = err == nil; result.Usable && job.Digest != "" {
		if result.State, err = t.restoreThrough(ctx, job.Digest, c, final); err != nil {
			result.State, result.Usable = layers.CacheState{}, !errors.Is(err, errOccupied)
			if err := discard(c.Dir, c.Dir != final); err != nil {
				return result.Report, fmt.Errorf("remove the partial cache %q: %w", job.Name, err)
			}
		}
	}
	if result.Usable {
		giveToUser(final, job)
	}
	result.Report.Hit, result.Report.RestoredBytes = result.State.Digest != "", result.State.Transferred
	t.noteOutcome(&result.Report, start, "not restored", err)
	result.write(c)
	return result.Report, nil
}

// restoreThrough fills c.Dir, and renames it to final.
func (t transfer) restoreThrough(ctx context.Context, digest string, c layers.Cache, final string) (state layers.CacheState, err error) {
	if err := errors.Join(discard(c.Dir, false), os.MkdirAll(c.Dir, 0o777)); err != nil { // a killed attempt may have left files
		return state, err
	}
	if state, err = t.repository.Impatient().RestoreCache(ctx, digest, c); err == nil && c.Dir != final {
		if err = unix.Rename(c.Dir, final); errors.Is(err, os.ErrExist) {
			err = errOccupied
		}
	}
	return state, err
}

// saveCaches waits for the steps, and saves the caches if all steps have succeeded.
func (t transfer) saveCaches(ctx context.Context) (string, error) {
	sharers := map[string]*sharing{}
	for _, job := range t.caches {
		sharers[job.Name] = startSharing(job)
		defer sharers[job.Name].stop()
	}
	awaitSteps(ctx, t.postFiles)
	failed := slices.ContainsFunc(t.postFiles, func(file string) bool { return unix.Access(file, unix.F_OK) != nil })
	oldSources := t.checkSourceTimes()
	return t.forEachCache(ctx, func(ctx context.Context, job cachespec.Job) (cachespec.Report, error) {
		start, c := time.Now(), t.cache(job)
		before, err := readRestored(c, job)
		if before.Usable && oldSources != nil { // the steps have unpacked them
			problem := "not saved"
			if before.Report.Hit {
				problem = "the outputs may be stale"
			}
			t.noteOutcome(&before.Report, start, problem, oldSources)
			return before.Report, nil
		}
		if err == nil && (failed || job.ReadOnly || !before.Usable) {
			return before.Report, nil
		}
		var saved layers.CacheState
		if err = cmp.Or(err, checkSavable(job), sharers[job.Name].checkAlone()); err == nil {
			saved, err = t.repository.Impatient().SaveCache(ctx, before.State, c)
		}
		report := before.Report
		if err = cmp.Or(err, sharers[job.Name].checkAlone()); err == nil {
			report.Digest, report.Size, report.SavedBytes = saved.Digest, saved.Size, saved.Transferred
		}
		t.noteOutcome(&report, start, "not saved", err)
		return report, nil
	})
}
