package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"time"
)

var client = http.Client{Timeout: 500 * time.Millisecond}

// ask repeats a request until it succeeds, as an impatient customer does.
func ask(method, path string) string {
	for {
		request, _ := http.NewRequest(method, "http://shop:8080"+path, nil)
		if response, err := client.Do(request); err == nil {
			body, err := io.ReadAll(response.Body)
			response.Body.Close()
			if err == nil && response.StatusCode == http.StatusOK {
				return string(body)
			}
		}
		fmt.Println("faultlab: sometimes a-request-is-retried")
		time.Sleep(100 * time.Millisecond)
	}
}

// buy places orders, looks at them and cancels them, until Faultlab stops it.
func buy(customer string) {
	for number := 1; ; number++ {
		path := fmt.Sprintf("/orders/order-%s-%d", customer, number)
		ask("POST", path)
		ask("GET", path)
		ask("POST", path+"/cancel")
		time.Sleep(30 * time.Millisecond)
	}
}

// audit checks what must hold when the shop is at rest.
func audit(s stores) {
	ctx := context.Background()
	rows, err := s.db.Query(ctx, "SELECT id, status, (SELECT count(*) FROM charges WHERE order_id = id) FROM orders")
	must(err)
	shipped, err := s.cache.SMembersMap(ctx, "shipments").Result()
	must(err)
	orders := 0
	for ; rows.Next(); orders++ {
		var id, status string
		var charges int
		must(rows.Scan(&id, &status, &charges))
		_, isShipped := shipped[id]
		always("charged-once", charges == 1, "%s was charged %d times", id, charges)
		always("orders-are-shipped", isShipped, "%s was paid, and never shipped", id)
		shown := ask("GET", "/orders/"+id)
		always("cache-is-fresh", shown == status, "%s is %s, and the shop says %s", id, status, shown)
	}
	must(rows.Err())
	var remaining int
	must(s.db.QueryRow(ctx, "SELECT remaining FROM stock").Scan(&remaining))
	always("stock-adds-up", remaining+orders == initialStock, "%d items are sold, and %d of %d are left", orders, remaining, initialStock)
}

func always(name string, holds bool, format string, values ...any) {
	fmt.Println("faultlab: always", name, holds, fmt.Sprintf(format, values...))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
