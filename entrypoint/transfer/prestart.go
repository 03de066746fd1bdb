package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"time"

	"millrace/internal/formats/buildtools"
	"millrace/internal/formats/cachespec"
)

// awaitDigests waits until the controller adopts a prestarted pod, and takes the digests from the last element of its late values.
// It does nothing in an ordinary pod.
func (t transfer) awaitDigests(ctx context.Context) error {
	if t.lateValues == "" {
		return nil
	}
	raw, err := os.ReadFile(t.lateValues) // the kubelet replaces the file atomically
	for ; len(raw) == 0 && (err == nil || os.IsNotExist(err)); raw, err = os.ReadFile(t.lateValues) {
		select {
		case <-ctx.Done():
			return fmt.Errorf("stopped while waiting for the earlier tasks: %w", ctx.Err())
		case <-time.After(25 * time.Millisecond):
		}
	}
	if err != nil {
		return err
	}
	var elements []struct {
		Workspaces []string        `json:"workspaces"`
		Caches     []cachespec.Job `json:"caches"`
	}
	if json.Unmarshal(raw, &elements) == nil && len(elements) > 0 {
		if late := elements[len(elements)-1]; len(late.Workspaces) >= len(t.workspaces) && len(late.Caches) >= len(t.caches) {
			copy(t.workspaces, late.Workspaces)
			for i, stored := range late.Caches[:len(t.caches)] {
				job := &t.caches[i]
				job.Digest, job.Platform, job.Filled, job.Others = stored.Digest, stored.Platform, stored.Filled, stored.Others
			}
			return nil
		}
	}
	return fmt.Errorf("%s lacks the digests to download", t.lateValues)
}

// restoreCaches restores every cache. With -early, it does so before adoption, and afterwards adds what earlier tasks have saved since.
func (t transfer) restoreCaches(ctx context.Context) (string, error) {
	if t.early {
		t.rooms, t.oldSources = measureRooms(t.caches), t.checkSourceTimes()
		if _, err := t.forEachCache(ctx, t.restoreCache); err != nil {
			return "", err
		}
	}
	if err := t.awaitDigests(ctx); err != nil {
		return "", err
	}
	if t.oldSources = t.checkSourceTimes(); t.early {
		return t.forEachCache(ctx, t.updateCache)
	}
	t.rooms = measureRooms(t.caches)
	return t.forEachCache(ctx, t.restoreCache)
}

// updateCache brings a directory that only this pod uses from its restored state to the job's.
func (t transfer) updateCache(ctx context.Context, job cachespec.Job) (cachespec.Report, error) {
	start, c, digest := time.Now(), t.cache(job), job.StoredFor(runtime.GOARCH).Digest
	result, err := readRestored(c, job)
	wasRestored := err == nil && result.Report.Hit
	if wasRestored && digest != "" && t.oldSources == nil {
		changed := digest != result.State.Digest
		if result.State, err = t.repository.Impatient().UpdateCache(ctx, result.State, digest, c); err == nil && changed {
			err = buildtools.Sweep(job.Name, c.Dir, job.Chosen)
		}
		if err == nil {
			if published, err := os.Stat(t.lateValues); err == nil { // only the time after adoption has delayed the task
				result.Report.Seconds = min(result.Report.Seconds, max(0, start.Sub(published.ModTime()).Seconds()))
			}
			t.noteRestore(&result, start, "", nil)
			result.write(c)
			return result.Report, nil
		}
	}
	if err := discard(c.Dir, false); err != nil {
		return result.Report, fmt.Errorf("remove the outdated cache %q: %w", job.Name, err)
	}
	return t.restoreCache(ctx, job)
}
