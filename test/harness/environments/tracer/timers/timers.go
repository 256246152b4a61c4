package main

import (
	"context"
	"fmt"
	"net"
	"time"
)

func run(seconds time.Duration, wait func(time.Duration)) {
	start := time.Now()
	wait(seconds * time.Second)
	fmt.Printf("%d:%f\n", seconds, time.Since(start).Seconds())
}

func main() {
	go run(15, time.Sleep)
	go run(9, func(duration time.Duration) {
		limited, cancel := context.WithTimeout(context.Background(), duration)
		defer cancel()
		<-limited.Done()
	})
	go run(3, func(duration time.Duration) {
		socket, _ := net.ListenPacket("udp", "127.0.0.1:0")
		socket.SetDeadline(time.Now().Add(duration))
		socket.ReadFrom(make([]byte, 1))
	})
	time.Sleep(time.Hour)
}
