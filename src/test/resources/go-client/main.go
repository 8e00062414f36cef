// Takes a lock and reads a queue's statistics with a generated client. The argument is the URL of a node.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"

	holdfast "example.com/holdfast"
)

func must[T any](value T, _ *http.Response, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

func main() {
	configuration := holdfast.NewConfiguration()
	configuration.Servers[0].URL = os.Args[1]
	client, ctx := holdfast.NewAPIClient(configuration), context.Background()
	const name = "generated/go"

	acquire := holdfast.AcquireRequest{Owner: holdfast.PtrString("go"), Ttl: holdfast.PtrString("1m")}
	hold := must(client.LocksAPI.AcquireLock(ctx, name).AcquireRequest(acquire).Execute())
	var release holdfast.ReleaseRequest
	release.SetSession(hold.GetSession())
	release.SetToken(hold.GetToken())
	must(client.LocksAPI.ReleaseLock(ctx, name).ReleaseRequest(release).Execute())

	must(client.QueuesAPI.DefineQueue(ctx, name).DefineQueueRequest(holdfast.DefineQueueRequest{}).Execute())
	must(client.QueuesAPI.SendMessage(ctx, name).Body(map[string]any{"to": "Zoë"}).Execute())
	stats := must(client.QueuesAPI.GetQueueStats(ctx, name).Execute())

	// A later release may add fields to any response.
	stats.AdditionalProperties["addedLater"] = true
	later, err := json.Marshal(stats)
	if err == nil {
		err = json.Unmarshal(later, stats)
	}
	if err != nil {
		log.Panic(err)
	}
	fmt.Println(hold.GetState(), stats.GetReady())
}
