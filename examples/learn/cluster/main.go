// Cluster runs the course's controller in the namespace "learn" of the cluster in KUBECONFIG.
package main

import (
	"context"
	"log"
	"os"

	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/examples/learn/controller"
)

func main() {
	if os.Getenv("KUBECONFIG") == "" {
		log.Fatal("KUBECONFIG is empty; set it to the path of a kubeconfig file")
	}
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatalf("KUBECONFIG: %v", err)
	}
	c := controller.Controller{Client: typedv1.NewForConfigOrDie(config), Namespace: "learn", Logf: log.Printf}
	c.Run(context.Background()) // the controller is safe to kill at any point
}
