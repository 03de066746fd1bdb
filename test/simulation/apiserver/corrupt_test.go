package apiserver_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/test/simulation/apiserver"
	"millrace/wire"
)

// corrupter corrupts the pod "b" in every list and watch.
type corrupter struct {
	apiserver.NoFaults

	how apiserver.Corruption
}

func (s corrupter) Request(r apiserver.Request) apiserver.Verdict {
	if r.Verb != "list" {
		return apiserver.Verdict{}
	}
	return apiserver.Verdict{Corrupt: s.how, Item: 1}
}

func (s corrupter) Event(e apiserver.Event) apiserver.EventVerdict {
	if e.Object.GetName() != "b" {
		return apiserver.EventVerdict{}
	}
	return apiserver.EventVerdict{Corrupt: s.how}
}

func TestCorruptionAffectsOnlyOneObjectInTheResponse(t *testing.T) {
	unreadable := map[apiserver.Corruption]bool{apiserver.Truncated: true, apiserver.Malformed: true, apiserver.Nameless: true}
	for how := apiserver.Truncated; how <= apiserver.ManyManagers; how++ {
		for _, encoding := range encodings {
			withServer(t, encoding, corrupter{how: how}, func(ctx context.Context, r *fixture) {
				for _, name := range []string{"a", "b", "c"} {
					if _, err := r.Actor("user").Create("pods", pod(name)); err != nil {
						r.Fatal(err)
					}
				}
				listed, refused, err := r.scanList(ctx, encoding)
				inList := encoding == runtime.ContentTypeProtobuf || how != apiserver.Truncated // a truncated JSON item breaks the whole list
				if want := 3; inList && (err != nil || len(listed)+refused != want || (refused == 1) != unreadable[how]) {
					r.Errorf("%s, corruption %d: the list returned %v and %d unreadable items: %v", encoding, how, listed, refused, err)
				} else if !inList && err == nil {
					r.Errorf("%s: got no error for a list with a truncated item", encoding)
				}
				events, refused := r.scanWatch(ctx, encoding, 3)
				if len(events)+refused != 3 || (refused == 1) != unreadable[how] || events[len(events)-1] != "c" {
					r.Errorf("%s, corruption %d: the watch returned %v and %d unreadable events", encoding, how, events, refused)
				}
				if o, ok := r.Object("pods", types.NamespacedName{Namespace: "default", Name: "b"}); !ok || len(o.JSON()) > 1000 || !json.Valid(o.JSON()) {
					r.Errorf("the stored object is corrupted: %.100s", o.JSON())
				}
			})
		}
	}
}

// rest returns a REST client for reading raw responses.
func (r *fixture) rest(encoding string) rest.Interface {
	cfg := &rest.Config{Host: "http://apiserver", QPS: -1, Transport: &http.Transport{DialContext: r.link.Dial, DisableKeepAlives: true}}
	cfg.ContentType, cfg.AcceptContentTypes = encoding, encoding
	client, err := typedcorev1.NewForConfig(cfg)
	if err != nil {
		r.Fatal(err)
	}
	return client.RESTClient()
}

func (r *fixture) scanList(ctx context.Context, encoding string) (names []string, refused int, err error) {
	raw, err := r.rest(encoding).Get().Namespace("default").Resource("pods").SetHeader("Accept", encoding).Do(ctx).Raw()
	if err != nil {
		return nil, 0, err
	}
	var scanner wire.Scanner
	_, err = scanner.List(formatOf(encoding), bytes.NewReader(raw), func(o *wire.Object, broken error) error {
		if broken != nil {
			refused++
		} else {
			names = append(names, o.Key().Name)
		}
		return nil
	})
	return names, refused, err
}

// scanWatch opens a watch and reads its first n events.
func (r *fixture) scanWatch(ctx context.Context, encoding string, n int) (names []string, refused int) {
	body, err := r.rest(encoding).Get().Namespace("default").Resource("pods").SetHeader("Accept", encoding).
		VersionedParams(&metav1.ListOptions{Watch: true}, metav1.ParameterCodec).Timeout(time.Minute).Stream(ctx)
	if err != nil {
		r.Fatal(err)
	}
	defer body.Close()
	var scanner wire.Scanner
	events := scanner.Events(formatOf(encoding), bufio.NewReader(body))
	for range n {
		event, err := events.Next()
		var bad *wire.ScanError
		switch {
		case errors.As(err, &bad):
			refused++
		case err != nil:
			if !errors.Is(err, io.EOF) {
				r.Error(err)
			}
			return names, refused
		default:
			names = append(names, event.Object.Key().Name)
		}
	}
	return names, refused
}

func formatOf(encoding string) wire.Format {
	if encoding == runtime.ContentTypeJSON {
		return wire.JSON
	}
	return wire.Protobuf
}
