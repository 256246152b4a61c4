// Replies to each line with the wall clock and the monotonic clock, in milliseconds.
package main

import (
	"bufio"
	"fmt"
	"os"
	"time"
)

func main() {
	start := time.Now()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		time.Sleep(time.Millisecond)
		fmt.Println(time.Now().UnixMilli(), time.Since(start).Milliseconds())
	}
}
