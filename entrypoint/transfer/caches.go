package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"millrace/internal/files/layers"
	"millrace/internal/formats/buildtools"
	"millrace/internal/formats/cachespec"
)

// restored is what the subcommand "restore" leaves for "save" about one cache.
type restored struct {
	State  layers.CacheState `json:"state"`
	Report cachespec.Report  `json:"report"`
	Room   layers.Space      `json:"room"`
	Usable bool              `json:"usable"` // the directory holds only what was restored, and may replace the stored cache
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

var errOccupied = errors.New("the directory already has files, so it is not saved either; cache one that no earlier task or attempt fills")

func (t transfer) cache(job cachespec.Job) layers.Cache {
	return layers.Cache{
		Dir: filepath.Join(job.Volume, job.Path), Index: filepath.Join(t.dir, "state", job.Name+".index"),
		Platform: job.PlatformOn(runtime.GOARCH), Group: t.group, Room: t.rooms[job.Name], AnyUser: job.Chosen, MayPush: !job.ReadOnly,
	}
}

// forEachCache handles two caches at a time, and returns their reports as a termination message.
func (t transfer) forEachCache(ctx context.Context, do func(context.Context, cachespec.Job) (cachespec.Report, error)) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, t.timeLimit)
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
	return cachespec.EncodeReports(reports), err
}

func (t transfer) noteOutcome(report *cachespec.Report, start time.Time, problem string, err error) {
	report.Seconds = (time.Duration(report.Seconds*float64(time.Second)) + time.Since(start)).Round(100 * time.Millisecond).Seconds()
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("it took more than %s, a quarter of the task's timeout; raise the timeout, or cache fewer files", t.timeLimit)
	}
	if err != nil {
		log.Printf("warning: cache %q: %s: %v", report.Name, problem, err)
		report.Warn(fmt.Sprintf("%s: %.400s", problem, err)) // the termination message is limited
	}
}

// restoreCache fails only if it cannot remove a partial copy. Any other problem is a warning.
func (t transfer) restoreCache(ctx context.Context, job cachespec.Job) (cachespec.Report, error) {
	start, c, stored := time.Now(), t.cache(job), job.StoredFor(runtime.GOARCH)
	result := restored{Report: cachespec.Report{Name: job.Name, Arch: runtime.GOARCH}, Room: c.Room}
	err := t.prepareCacheDir(ctx, job)
	ours := err == nil
	if err = cmp.Or(err, t.oldSources); err == nil && stored.Filled {
		err = fmt.Errorf("it has filled a volume; enlarge it, and run millrace cache clear %s", job.Name)
	}
	problem := "not restored"
	if result.Usable = err == nil; result.Usable && stored.Digest != "" {
		var discardErr error
		if result.State, err, discardErr = t.fill(ctx, job, stored.Digest); discardErr != nil {
			return result.Report, fmt.Errorf("remove the partial cache %q: %w", job.Name, discardErr)
		}
		if ours = !errors.Is(err, errOccupied); !ours {
			result.Usable = false
		} else if err != nil && (ctx.Err() != nil || errors.As(err, new(layers.UnavailableError))) {
			result.Usable, problem = false, "not restored or saved" // what one task builds from nothing may be much less than the stored cache
		}
	}
	if ours {
		giveToUser(c.Dir, job)
	}
	t.noteRestore(&result, start, problem, err)
	result.write(c)
	return result.Report, nil
}

func (t transfer) noteRestore(r *restored, start time.Time, problem string, err error) {
	r.Report.Hit, r.Report.RestoredBytes, r.Report.Percent = r.State.Digest != "", r.State.Transferred, percentOfFreeSpace(r.State.Used, r.Room)
	t.noteOutcome(&r.Report, start, problem, err)
}

// fill restores a manifest, or leaves the directory as it was. It downloads a damaged cache twice, in case the network damaged it.
func (t transfer) fill(ctx context.Context, job cachespec.Job, digest string) (state layers.CacheState, err, discardErr error) {
	c := t.cache(job)
	if job.Shared {
		c.MaxStagedBytes = cmp.Or(job.Limit, math.MaxInt64) / 2
	}
	for range 2 {
		f := filling{job: job}
		c.BeforeExtract = func() error { return f.start(ctx) }
		state, err = t.repository.Impatient().RestoreCache(ctx, digest, c)
		if err == nil {
			if err = buildtools.Sweep(job.Name, c.Dir, job.Chosen); err != nil {
				state = layers.CacheState{}
			}
		}
		if discardErr = f.finish(err == nil); discardErr != nil || !errors.Is(err, layers.ErrDamaged) {
			break
		}
	}
	return state, err, discardErr
}

// saveCaches waits for the steps, and saves the caches. After a failed step, it saves only those whose tool checks its entries.
func (t transfer) saveCaches(ctx context.Context) (string, error) {
	scanner := startSecretScanner(ctx, t.maskCommand)
	defer scanner.stop()
	sharers := map[string]*sharing{}
	for _, job := range t.caches {
		sharers[job.Name] = startSharing(job)
		defer sharers[job.Name].stop()
	}
	full := t.awaitStepsAndFindFullVolumes(ctx)
	failed := slices.ContainsFunc(t.postFiles, func(file string) bool { return unix.Access(file, unix.F_OK) != nil })
	oldSources := t.checkSourceTimes()
	return t.forEachCache(ctx, func(ctx context.Context, job cachespec.Job) (cachespec.Report, error) {
		start, c := time.Now(), t.cache(job)
		before, err := readRestored(c, job)
		before.Report.Full = failed && slices.Contains(full, job.Name)
		if before.Usable && oldSources != nil { // the steps have unpacked them
			problem := "not saved"
			if before.Report.Hit {
				problem = "the outputs may be stale"
			}
			t.noteOutcome(&before.Report, start, problem, oldSources)
			return before.Report, nil
		}
		wasInterrupted := before.Report.Full || ctx.Err() != nil
		mayBeCorrupt := failed && (wasInterrupted || !buildtools.SurvivesFailure(job.Name, job.Chosen))
		maySave := before.Usable && !job.ReadOnly && !mayBeCorrupt
		isUnusedByTool := func() bool { return job.Chosen && !hasFiles(c.Dir) } // a task need not run the tool
		if err == nil && (!maySave || isUnusedByTool()) {
			return before.Report, nil
		}
		var saved layers.CacheState
		c.Room, c.BeforeUpload = before.Room, func(names []string) error { return scanner.check(ctx, c.Dir, names) }
		if err == nil && job.Chosen { // no later task sees the directory, so leave out what each restore would remove
			err = buildtools.Sweep(job.Name, c.Dir, true)
		}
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

// awaitStepsAndFindFullVolumes returns the names of the caches that may have caused their volumes to fill up.
func (t transfer) awaitStepsAndFindFullVolumes(ctx context.Context) []string {
	names, done := make([]string, len(t.caches)), make(chan struct{})
	var watchers sync.WaitGroup
	for i, job := range t.caches {
		if r, _ := readRestored(t.cache(job), job); r.Report.Percent > 0 { // the save reports an error
			watchers.Go(func() {
				if becomesFull(job.Volume, r.Room, done) {
					names[i] = job.Name
				}
			})
		}
	}
	awaitSteps(ctx, t.postFiles)
	close(done)
	watchers.Wait()
	return names
}
