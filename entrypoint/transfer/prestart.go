package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"millrace/internal/base/cachespec"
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
			for i := range t.caches {
				t.caches[i].Digest = late.Caches[i].Digest
			}
			return nil
		}
	}
	return fmt.Errorf("%s lacks the digests to download", t.lateValues)
}

// restoreCaches restores every cache. With -early, it does so before adoption, and afterwards adds what earlier tasks have saved since.
func (t transfer) restoreCaches(ctx context.Context) (string, error) {
	restore := t.restoreCache
	if t.early {
		if _, err := t.forEachCache(ctx, restore); err != nil {
			return "", err
		}
		restore = t.updateCache
	}
	if err := t.awaitDigests(ctx); err != nil {
		return "", err
	}
	return t.forEachCache(ctx, restore)
}

// updateCache brings a directory that only this pod uses from its restored state to job.Digest.
func (t transfer) updateCache(ctx context.Context, job cachespec.Job) (cachespec.Report, error) {
	start, c := time.Now(), t.cache(job)
	result, err := readRestored(c, job)
	if err == nil && result.Report.Hit && job.Digest != "" && t.checkSourceTimes() == nil {
		if result.State, err = t.repository.Impatient().UpdateCache(ctx, result.State, job.Digest, c); err == nil {
			result.Report.RestoredBytes = result.State.Transferred
			if published, err := os.Stat(t.lateValues); err == nil { // only the time after adoption has delayed the task
				result.Report.Seconds = min(result.Report.Seconds, max(0, start.Sub(published.ModTime()).Seconds()))
			}
			t.noteOutcome(&result.Report, start, "", nil)
			result.write(c)
			return result.Report, nil
		}
	}
	if err := discard(c.Dir, false); err != nil {
		return result.Report, fmt.Errorf("remove the outdated cache %q: %w", job.Name, err)
	}
	return t.restoreCache(ctx, job)
}
