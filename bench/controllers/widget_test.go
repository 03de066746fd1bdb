package controllers

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var widgetVersion = schema.GroupVersion{Group: "example.com", Version: "v1"}

// Widget declares only the fields that the controllers use. Its CRD allows any others.
type Widget struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Text   string `json:"text,omitempty"`
		Paused bool   `json:"paused,omitempty"`
		Parts  []part `json:"parts,omitempty"`
	} `json:"spec,omitzero"`
	Status struct {
		Steps      int                `json:"steps,omitempty"`
		Problem    string             `json:"problem,omitempty"`
		Conditions []metav1.Condition `json:"conditions,omitempty"`
	} `json:"status,omitzero"`
}

type part struct {
	Name  string `json:"name"`
	Image string `json:"image"`
}

type WidgetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata"`

	Items []Widget `json:"items"`
}

func (w *Widget) DeepCopyObject() runtime.Object     { return deepCopy(w) }
func (l *WidgetList) DeepCopyObject() runtime.Object { return deepCopy(l) }

func deepCopy[T any](object *T) *T {
	clone := new(T)
	raw, err := json.Marshal(object)
	if err == nil {
		err = json.Unmarshal(raw, clone)
	}
	if err != nil {
		panic(err)
	}
	return clone
}
