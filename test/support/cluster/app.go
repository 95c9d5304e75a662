// The only program in the image of the real cluster.
//
//	app                     waits for SIGTERM, as the sandbox container of a pod
//	app serve DELAY         answers HTTP requests on port 8080, after DELAY such as 5s
//	app request NAME=URL... sends requests until SIGTERM, and prints a line of JSON for each
//
// With WITHOUT_HOST_SERVICE, a server needs port 8080 of HOST_IP. The value says what it does if that port is closed:
//
//	crashes  exits CRASH_AFTER after its first answer to /ready
//	fails    answers each request with an error, except /ready
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	// A pod gets SIGTERM before every kube-proxy has removed it from its Service.
	serveAfterSignal = 5 * time.Second
	requestInterval  = 200 * time.Millisecond
	requestTimeout   = 3 * time.Second
	longestTraffic   = 2 * time.Hour
)

func main() {
	running, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	args := os.Args[1:]
	if len(args) == 0 {
		<-running.Done()
	} else if args[0] == "serve" && len(args) == 2 {
		serve(running, args[1])
	} else if args[0] == "request" {
		request(running, args[1:])
	} else {
		log.Fatalf("unknown arguments: %q", args)
	}
}

func serve(running context.Context, delayText string) {
	delay, err := time.ParseDuration(delayText)
	if err != nil {
		log.Fatal(err)
	}
	fault := faultOnThisHost()
	http.HandleFunc("/ready", func(http.ResponseWriter, *http.Request) {
		if fault == "crashes" {
			delay, err := time.ParseDuration(os.Getenv("CRASH_AFTER"))
			if err != nil {
				log.Fatal(err)
			}
			time.AfterFunc(delay, func() { log.Fatal("the service of the host is missing") })
		}
	})
	http.HandleFunc("/", func(response http.ResponseWriter, _ *http.Request) {
		if fault == "fails" {
			response.WriteHeader(http.StatusInternalServerError)
		}
	})
	go func() {
		time.Sleep(delay)
		log.Fatal(http.ListenAndServe(":8080", nil))
	}()
	<-running.Done()
	time.Sleep(serveAfterSignal)
}

func faultOnThisHost() string {
	fault := os.Getenv("WITHOUT_HOST_SERVICE")
	if fault == "" {
		return ""
	}
	connection, err := net.Dial("tcp", os.Getenv("HOST_IP")+":8080")
	if err != nil {
		return fault
	}
	connection.Close()
	return ""
}

type outcome struct {
	Workload string    `json:"workload"`
	SentAt   time.Time `json:"sentAt"`
	Error    string    `json:"error,omitempty"`
}

// A slow response does not delay the next request. Otherwise, an outage would hide most of its failures.
func request(running context.Context, targets []string) {
	running, cancel := context.WithTimeout(running, longestTraffic)
	defer cancel()
	var open sync.WaitGroup
	ticker := time.NewTicker(requestInterval)
	for running.Err() == nil {
		for _, target := range targets {
			workload, url, _ := strings.Cut(target, "=")
			open.Add(1)
			go func() {
				defer open.Done()
				result := outcome{Workload: workload, SentAt: time.Now()}
				if err := get(url); err != nil {
					result.Error = err.Error()
				}
				json.NewEncoder(os.Stdout).Encode(result)
			}()
		}
		<-ticker.C
	}
	open.Wait()
}

// Each request has its own connection, so it uses the current rules of kube-proxy and is never retried.
var client = http.Client{Timeout: requestTimeout, Transport: &http.Transport{DisableKeepAlives: true}}

func get(url string) error {
	response, err := client.Get(url)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}
