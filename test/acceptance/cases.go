package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// A sample is an admission test case: an object, and whether the API server should accept it.
type sample struct {
	Name    string `json:"name"`
	Verdict string `json:"verdict"` // accept or refuse
	// Paths lists the fields that are expected to be invalid. The API server's error must name one of these fields,
	// its parent or its child. If Paths is empty, any rejection passes.
	Paths  []string       `json:"paths"`
	Object map[string]any `json:"object"`
}

// readSamples reads a JSON list of samples. It decodes strictly, so that a typo cannot make a case pass.
func readSamples(path string) ([]sample, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	var samples []sample
	if err := decoder.Decode(&samples); err != nil {
		return nil, fmt.Errorf("cases in %s: %w", path, err)
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("cases in %s: unexpected data after the list", path)
	}
	if len(samples) == 0 {
		return nil, fmt.Errorf("no cases in %s", path)
	}
	for _, s := range samples {
		if s.Verdict != "accept" && s.Verdict != "refuse" || s.Object == nil {
			return nil, fmt.Errorf("case %q in %s: want the verdict accept or refuse, and an object", s.Name, path)
		}
	}
	return samples, nil
}

// An answer is the API server's response to a dry-run create.
type answer struct {
	refused bool
	fields  []string // the field paths that the rejection names
	message string   // the server's error message
	err     error    // set if the request failed for a reason other than validation
}

// dryRunCreate is the equivalent of `kubectl create --dry-run=server --validate=ignore`.
func (c *cluster) dryRunCreate(ctx context.Context, ns string, object map[string]any) answer {
	o := &unstructured.Unstructured{Object: object}
	resource, err := c.resourceOf(o.GroupVersionKind())
	if err != nil {
		return answer{err: err}
	}
	_, err = c.client.Resource(resource).Namespace(ns).Create(ctx, o, metav1.CreateOptions{
		DryRun: []string{metav1.DryRunAll}, FieldValidation: metav1.FieldValidationIgnore})
	return answerOf(err)
}

// answerOf interprets the error of a create. Schemas, CEL rules and admission webhooks all list invalid fields in
// the status causes.
func answerOf(err error) answer {
	var status apierrors.APIStatus
	switch {
	case err == nil:
		return answer{}
	case !errors.As(err, &status):
		return answer{err: err}
	}
	response := status.Status()
	if !slices.Contains([]int32{http.StatusBadRequest, http.StatusForbidden, http.StatusUnprocessableEntity}, response.Code) {
		return answer{err: err}
	}
	a := answer{refused: true, message: response.Message}
	if response.Details != nil {
		for _, cause := range response.Details.Causes {
			if cause.Field != "<nil>" { // skip the API server's note "some rules were not checked", which names no field
				a.fields = append(a.fields, cause.Field)
			}
		}
	}
	return a
}

func (c *cluster) resourceOf(kind schema.GroupVersionKind) (schema.GroupVersionResource, error) {
	list, err := c.discovery.ServerResourcesForGroupVersion(kind.GroupVersion().String())
	if err != nil {
		return schema.GroupVersionResource{}, fmt.Errorf("discover API resources: %w", err)
	}
	for _, r := range list.APIResources {
		if r.Kind == kind.Kind && !strings.Contains(r.Name, "/") {
			return kind.GroupVersion().WithResource(r.Name), nil
		}
	}
	return schema.GroupVersionResource{}, fmt.Errorf("the cluster has no %s of %s", kind.Kind, kind.GroupVersion())
}

// judge describes how the server's response differs from the expected one, or returns "" if it matches.
func (s sample) judge(a answer) string {
	switch {
	case a.err != nil:
		return "no verdict: " + a.err.Error()
	case a.refused && s.Verdict == "accept":
		return "refused, and should be accepted: " + a.message
	case !a.refused && s.Verdict == "refuse":
		return "accepted, and should be refused at " + s.where()
	case a.refused && len(s.Paths) > 0 && !s.hit(a.fields):
		return fmt.Sprintf("refused, but at none of %s: %s", s.where(), a.message)
	}
	return ""
}

func (s sample) where() string {
	if len(s.Paths) == 0 {
		return "any field"
	}
	return strings.Join(s.Paths, ", ")
}

func (s sample) hit(fields []string) bool {
	return slices.ContainsFunc(s.Paths, func(path string) bool {
		return slices.ContainsFunc(fields, func(field string) bool { return within(path, field) || within(field, path) })
	})
}

// within reports whether the first field path equals the second or is nested in it, as spec.steps is in spec.
func within(path, above string) bool {
	rest, ok := strings.CutPrefix(path, above)
	return ok && above != "" && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

// tryCases submits each sample as a dry run, prints the results and returns the number of failures.
func tryCases(ctx context.Context, out io.Writer, c *cluster, samples []sample) (failed int, err error) {
	ns, err := c.namespace(ctx)
	if err != nil {
		return 0, err
	}
	defer c.remove(ns)
	width := 0
	for _, s := range samples {
		width = max(width, len(s.Name))
	}
	for _, s := range samples {
		if err := ctx.Err(); err != nil {
			return failed, err
		}
		a := c.dryRunCreate(ctx, ns, s.Object)
		line := s.line(a, width)
		if strings.HasPrefix(line, "fail") {
			failed++
		}
		if _, err := fmt.Fprintln(out, line); err != nil {
			return failed, err
		}
	}
	_, err = fmt.Fprintf(out, "%d passed, %d failed\n", len(samples)-failed, failed)
	return failed, err
}

// line formats the result of an admission test case as one line of output.
func (s sample) line(a answer, width int) string {
	wrong := strings.Join(strings.Fields(s.judge(a)), " ") // a rejection of several fields spans several lines
	switch {
	case wrong != "":
		return fmt.Sprintf("fail  %-*s  %s", width, s.Name, wrong)
	case a.refused:
		return fmt.Sprintf("pass  %-*s  refused at %s", width, s.Name, strings.Join(slices.Compact(a.fields), ", "))
	default:
		return fmt.Sprintf("pass  %-*s  accepted", width, s.Name)
	}
}
