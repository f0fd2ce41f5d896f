// Uses every operation of Payments.java through a generated client.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"reflect"
	"strings"
	"time"

	api "generated"
)

var ctx = context.WithValue(context.Background(), api.ContextAccessToken, "billing")
var empty = map[string]interface{}{}

func must[T any](value T, _ *http.Response, err error) T {
	equal(err, nil)
	return value
}

func equal(actual, expected any) {
	if !reflect.DeepEqual(actual, expected) {
		panic(fmt.Sprintf("got %+v instead of %+v", actual, expected))
	}
}

// firstEvent ends a stream after one event, because the generated client reads whole bodies.
type firstEvent struct{}

func (firstEvent) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := http.DefaultTransport.RoundTrip(request)
	if err == nil && response.Header.Get("Content-Type") == "text/event-stream" {
		lines := bufio.NewScanner(response.Body)
		for lines.Scan() && !strings.HasPrefix(lines.Text(), "data:") {
		}
		response.Body.Close()
		response.Body = io.NopCloser(strings.NewReader(lines.Text()))
	}
	return response, err
}

func pay(commands *api.CommandsAPIService, number int64) {
	request := commands.Pay(ctx).Pay(*api.NewPay("load", number)).IdempotencyKey(fmt.Sprint("pay-", number))
	for {
		receipt, response, err := request.Execute()
		if response != nil && response.StatusCode < 502 {
			equal(must(receipt, response, err).Amount, fmt.Sprint(number))
			return
		}
		time.Sleep(time.Second)
	}
}

func main() {
	configuration := api.NewConfiguration()
	configuration.AddDefaultHeader("Prefer", "unquoted")
	configuration.HTTPClient = &http.Client{Transport: firstEvent{}}
	client := api.NewAPIClient(configuration)
	commands, queries := client.CommandsAPI, client.QueriesAPI

	_, err := commands.Reset(ctx).Body(empty).Execute()
	equal(err, nil)
	equal(must(queries.Stored(ctx).Execute()) == nil, true)
	var store api.Store
	text, _ := os.ReadFile("everything.json")
	equal(json.Unmarshal(text, &store), nil)
	stored := must(commands.Store(ctx).Store(store).Execute())
	equal(must(queries.StoredByPost(ctx).Body(empty).Execute()), stored)
	equal(stored.Numbers.Wide, "9007199254740993")
	equal(stored.Times.Instant.Nanosecond(), 1000)
	equal(stored.Figure.FigureDrawing.Parts[1].FigurePixel.GetSize(), "1.5")

	equal(must(queries.Draw(ctx).Origin(`{"x":1,"y":2}`).Execute()).FigurePoint.Y, int32(2))
	draw := api.NewDraw(*api.NewPoint(1, 2))
	draw.SetFigure(api.FigureBlankAsFigure(api.NewFigureBlank("Blank")))
	equal(must(queries.DrawByPost(ctx).Draw(*draw).Execute()).FigureBlank.Type, "Blank")

	_, _, err = commands.Pay(ctx).Pay(*api.NewPay("a", 1<<61)).Execute()
	equal(err.(*api.GenericOpenAPIError).Model().(api.Pay409Response).Rejection.RefusalOverLimit.Limit, fmt.Sprint(1<<60))
	_, _, err = commands.Pay(ctx).Pay(*api.NewPay("a", -500)).Execute()
	equal(*err.(*api.GenericOpenAPIError).Model().(api.Problem).Field, "/amount")

	_, response, _ := queries.Total(ctx).Wait(0).Execute()
	tag := response.Header.Get("ETag")
	_, response, _ = queries.Total(ctx).Wait(1).IfNoneMatch(tag).Execute()
	equal(response.StatusCode, 304)
	equal(must(commands.Ship(ctx).Wait(1).Body(empty).Execute()) == nil, true)
	order := commands.Order(ctx).IdempotencyKey("order").Order(*api.NewOrder("ABC", map[string]int64{"1": 5}))
	_, response, _ = order.Wait(0).Execute()
	equal(response.StatusCode, 504)
	equal(must(queries.TotalEvents(ctx).Execute()), `data: "5"`)
	equal(must(queries.Total(ctx).Wait(4).IfNoneMatch(tag).Execute()), "5")
	equal(must(commands.Ship(ctx).Wait(4).Body(empty).Execute()).Payer, "ABC")
	equal(must(order.Wait(4).Execute()), true)
	equal(must(queries.Shipped(ctx).Count(1).Wait(4).Execute()), true)
	equal(must(queries.Receipts(ctx).Payer("ABC").Least(5).Before(time.Now()).Without([]int64{1, 2}).Execute())[0].Amount, "5")

	// The test kills the leader, and creates the file when later payments have arrived. Then each is sent again.
	var count int64
	for _, err = os.Stat("stop"); err != nil; _, err = os.Stat("stop") {
		count++
		pay(commands, count)
	}
	for number := int64(1); number <= count; number++ {
		pay(commands, number)
	}
	fmt.Println("paid", count)
}
