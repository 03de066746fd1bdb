package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/klog/v2"

	"millrace/internal/controller/inspect"
	"millrace/test/stagetest"
)

//go:embed page/tour.html
var pageHTML []byte

//go:embed page/tour.css
var pageCSS []byte

//go:embed page/tour.js
var pageJS []byte

// A webTour shows each scene next to what the stages contained after it. All browsers share its progress.
type webTour struct {
	fakeCluster *stagetest.World
	scenes      []scene
	debugPage   http.Handler

	mu           sync.Mutex
	playedScenes []sceneJSON
}

type sceneJSON struct {
	Stage     string   `json:"stage"`
	Sentences []string `json:"sentences"`
	Command   string   `json:"command"`
	Output    []string `json:"said"`

	Contents stagetest.Contents `json:"contents"`
}

type progressJSON struct {
	Stages []string    `json:"stages"`
	Total  int         `json:"of"`
	Played []sceneJSON `json:"played"`
}

func serveWeb(ctx context.Context, listener net.Listener, script string) error {
	scenes, err := parseScript(script)
	if err != nil {
		return err
	}
	ctx = klog.NewContext(ctx, klog.Logger{})
	inspector := inspect.New("tour", func() bool { return true })
	s := &webTour{scenes: scenes, debugPage: inspector.Handler()}
	s.fakeCluster = stagetest.NewInspected(func() { pollUntil(ctx, s.fakeCluster.CaughtUp) }, inspector)
	server := &http.Server{Handler: s.handler(ctx), ReadHeaderTimeout: 10 * time.Second}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.fakeCluster.Run(ctx) })
	group.Go(func() error {
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			return fmt.Errorf("serve the tour: %w", err)
		}
		return nil
	})
	group.Go(func() error {
		<-ctx.Done()
		return server.Close() // Shutdown would wait forever for the live page's stream
	})
	return group.Wait()
}

func (s *webTour) handler(ctx context.Context) http.Handler {
	mux := http.NewServeMux()
	for path, file := range map[string]struct {
		kind    string
		content []byte
	}{
		"GET /{$}":      {"text/html", pageHTML},
		"GET /tour.css": {"text/css", pageCSS},
		"GET /tour.js":  {"text/javascript", pageJS},
	} {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", file.kind+"; charset=utf-8")
			_, _ = w.Write(file.content)
		})
	}
	mux.HandleFunc("GET /scenes", func(w http.ResponseWriter, _ *http.Request) { s.writeProgress(w) })
	mux.HandleFunc("POST /next", func(w http.ResponseWriter, _ *http.Request) {
		if err := s.playNext(ctx); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		s.writeProgress(w)
	})
	mux.Handle("GET /debug/", s.debugPage)
	return mux
}

// playNext plays the next scene. It plays all scenes of the API server outage at once, because
// backoff timers would keep running during a pause. The page still shows them one at a time.
func (s *webTour) playNext(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.playedScenes) < len(s.scenes) {
		scene := s.scenes[len(s.playedScenes)]
		output, err := s.fakeCluster.Do(ctx, scene.command)
		if err != nil {
			return err
		}
		s.playedScenes = append(s.playedScenes, sceneJSON{
			Stage: scene.stage(), Sentences: scene.narration, Command: scene.commandText,
			Output: strings.FieldsFunc(output, func(r rune) bool { return r == '\n' }), Contents: s.fakeCluster.Contents(),
		})
		if !s.fakeCluster.Unavailable() {
			break
		}
	}
	return nil
}

func (s *webTour) writeProgress(w http.ResponseWriter) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(progressJSON{stages(), len(s.scenes), s.playedScenes}); err != nil {
		panic(http.ErrAbortHandler) // the client has disconnected
	}
}
