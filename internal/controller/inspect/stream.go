package inspect

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

const snapshotInterval = time.Second

// serveEvents streams snapshots as server-sent events until the client disconnects.
func (i *Inspector) serveEvents(w http.ResponseWriter, r *http.Request) {
	rc := http.NewResponseController(w)
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Accel-Buffering", "no") // Disable buffering in proxies.
	ticker := time.NewTicker(snapshotInterval)
	defer ticker.Stop()
	for {
		if err := i.sendSnapshot(w, rc); err != nil {
			return
		}
		select {
		case <-ticker.C:
		case <-r.Context().Done():
			return
		}
	}
}

// sendSnapshot writes one server-sent event. The write deadline disconnects clients that stop
// reading.
func (i *Inspector) sendSnapshot(w http.ResponseWriter, rc *http.ResponseController) error {
	snapshot, err := json.Marshal(i.Snapshot())
	if err != nil {
		return fmt.Errorf("encode a snapshot: %w", err)
	}
	if err := rc.SetWriteDeadline(time.Now().Add(10 * snapshotInterval)); err != nil {
		return fmt.Errorf("send a snapshot: %w", err)
	}
	if _, err := fmt.Fprintf(w, "event: snapshot\ndata: %s\n\n", snapshot); err != nil {
		return err
	}
	return rc.Flush()
}
