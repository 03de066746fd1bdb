package webhook

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/api/conversion"
)

// conversionAPIVersion is the apiVersion of a ConversionReview. The review types are declared here
// to avoid depending on the large apiextensions module.
const conversionAPIVersion = "apiextensions.k8s.io/v1"

type conversionReview struct {
	metav1.TypeMeta `json:",inline"`

	Request  *conversionRequest  `json:"request,omitempty"`
	Response *conversionResponse `json:"response,omitempty"`
}

type conversionRequest struct {
	UID               types.UID         `json:"uid"`
	DesiredAPIVersion string            `json:"desiredAPIVersion"`
	Objects           []json.RawMessage `json:"objects"`
}

type conversionResponse struct {
	UID              types.UID         `json:"uid"`
	ConvertedObjects []json.RawMessage `json:"convertedObjects"`
	Result           metav1.Status     `json:"result"`
}

// handleConversion responds to a ConversionReview. maxOutputBytes bounds the converted objects'
// total bytes, because compressed annotations can expand greatly. Any error is an *httpError.
func handleConversion(memo *conversion.Memo, body []byte, maxOutputBytes int64) (any, error) {
	var review conversionReview
	if err := decodeReview(body, conversionAPIVersion, "ConversionReview", &review, &review.TypeMeta); err != nil {
		return nil, err
	}
	request := review.Request
	if request == nil {
		return nil, badRequest("the ConversionReview has no request")
	}
	resp := &conversionResponse{UID: request.UID, ConvertedObjects: []json.RawMessage{}, Result: metav1.Status{Status: metav1.StatusSuccess}}
	review.Request, review.Response = nil, resp
	for i, raw := range request.Objects {
		request.Objects[i] = nil // frees the input early, since lists are large
		converted, err := memo.Convert(raw, request.DesiredAPIVersion)
		if maxOutputBytes -= int64(len(converted)); err == nil && maxOutputBytes < 0 {
			err = errors.New("the converted objects are too large: request fewer at once")
		}
		if err != nil {
			resp.ConvertedObjects = []json.RawMessage{}
			resp.Result = metav1.Status{Status: metav1.StatusFailure, Reason: metav1.StatusReasonInvalid,
				Code: http.StatusUnprocessableEntity, Message: fmt.Sprintf("object %d: %v", i, err)}
			break
		}
		resp.ConvertedObjects = append(resp.ConvertedObjects, converted)
	}
	return review, nil
}
