// Does some work while holding a lock: go run lock.go LOCK STEPS
package main

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const ttl = 15 * time.Second // after which others get the lock if this process dies

var nodes = strings.Split(cmp.Or(os.Getenv("HOLDFAST_URL"), "http://127.0.0.1:8081,http://127.0.0.1:8082"), ",")
var client = http.Client{Timeout: 5 * time.Second}

type fields map[string]any
type answer struct{ Session, State, Ticket, Token, Detail string }

// Sends a request, and retries it on the next node with the same idempotency key until the outcome is known.
func send(method, path string, body fields) (answer, error) {
	content, _ := json.Marshal(body)
	key := rand.Text()
	end := time.Now().Add(ttl)
	for attempt := 0; time.Now().Before(end); attempt++ {
		request, err := http.NewRequest(method, nodes[attempt%len(nodes)]+"/api/v1/"+path, bytes.NewReader(content))
		if err != nil {
			return answer{}, err
		}
		request.Header = http.Header{"Content-Type": {"application/json"}, "Holdfast-Routing": {"forward"}, "Idempotency-Key": {key}}
		if secret := os.Getenv("HOLDFAST_KEY"); secret != "" {
			request.Header.Set("Authorization", "Bearer "+secret)
		}
		if response, err := client.Do(request); err == nil { // without a response the outcome is unknown, so retry
			var result answer
			err = json.NewDecoder(response.Body).Decode(&result)
			response.Body.Close()
			if response.StatusCode < 300 && err == nil {
				return result, nil
			} else if response.StatusCode >= 300 && !slices.Contains([]int{429, 500, 502, 503, 504}, response.StatusCode) {
				return result, errors.New(result.Detail)
			}
		}
		time.Sleep(200 * time.Millisecond)
	}
	return answer{}, fmt.Errorf("timed out: %s %s", method, path)
}

func must(result answer, err error) answer {
	if err != nil {
		log.Fatal(err)
	}
	return result
}

func main() {
	lock, steps := url.PathEscape(os.Args[1]), 0
	steps, _ = strconv.Atoi(os.Args[2])

	var end atomic.Pointer[time.Time] // the session expiry, counted from when the request is sent
	next := time.Now().Add(ttl)
	session := must(send("POST", "sessions", fields{"name": "lock.go", "ttl": ttl.String()})).Session
	end.Store(&next)
	go func() {
		for time.Now().Before(*end.Load()) {
			time.Sleep(ttl / 3)
			next := time.Now().Add(ttl)
			if _, err := send("POST", "sessions/"+session+"/keepalive", nil); err != nil {
				next = time.Now()
			}
			end.Store(&next)
		}
	}()

	grant := must(send("POST", "locks/"+lock+"/acquire?poll=0s", fields{"session": session, "wait": "1m", "claim": "10s"}))
	for grant.State == "WAITING" {
		grant = must(send("GET", "tickets/"+grant.Ticket+"?wait=3s", nil))
	}
	for step := 1; step <= steps; step++ {
		if !time.Now().Before(*end.Load()) {
			log.Fatal("the lock may be lost: stop")
		}
		fmt.Printf("step %d under token %s\n", step, grant.Token) // pass the token to the protected resource
		time.Sleep(time.Second)
	}
	must(send("POST", "locks/"+lock+"/release", fields{"session": session, "token": grant.Token}))
	must(send("DELETE", "sessions/"+session, nil))
}
