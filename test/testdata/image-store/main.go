// A store for an empty image. The first node holds the data, and the others forward requests to it.
// BUG=wall-clock orders writes by the wall clock, and BUG=no-sync does not sync them.
// After a failed write, BUG=slow-shutdown exits late, and BUG=late-crash does so with another error.
package main

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func shutDown(file *os.File, bug string, cause error) {
	if bug == "slow-shutdown" || bug == "late-crash" {
		// The fault may be repeated, so the delay counts from the last write that fails.
		for failed := time.Now(); time.Since(failed) < 7*time.Second; time.Sleep(50 * time.Millisecond) {
			if _, err := file.WriteString(strings.Repeat("\n", 8192)); err != nil {
				failed = time.Now()
			}
		}
	}
	if bug == "late-crash" {
		log.Fatal("fatal: assertion failed")
	}
	log.Fatal(cause)
}

func store(directory, bug string) http.HandlerFunc {
	file := must(os.OpenFile(directory+"/records", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	must(0, must(os.Open(directory)).Sync())
	must(0, file.Sync())
	values := map[string]string{}
	for _, line := range strings.Split(string(must(os.ReadFile(file.Name()))), "\n") {
		if fields := strings.Fields(line); len(fields) == 3 && fields[2] == "end" {
			values[fields[0]] = fields[1]
		}
	}
	var lock sync.Mutex
	var latest int64
	return func(response http.ResponseWriter, request *http.Request) {
		lock.Lock()
		defer lock.Unlock()
		key, now := request.URL.Path, time.Now().UnixNano()
		if request.Method == "PUT" && (bug != "wall-clock" || now > latest) {
			if _, err := fmt.Fprintf(file, "\n%s %s end\n", key, request.URL.RawQuery); err != nil {
				shutDown(file, bug, err)
			}
			if bug != "no-sync" {
				must(0, file.Sync())
			}
			values[key], latest = request.URL.RawQuery, now
		}
		value, exists := values[key]
		if !exists {
			value = "null"
		}
		fmt.Fprint(response, value)
	}
}

func main() {
	if os.Args[1] == "cat" {
		fmt.Printf("%s", must(os.ReadFile(os.Args[2])))
		return
	}
	output := must(os.Create("/dev/stdout"))
	fmt.Fprintf(output, "uid %d, greeting %s, arguments %v\n", os.Getuid(), os.Getenv("GREETING"), os.Args[1:])
	var handler http.Handler
	if primary := os.Getenv("PRIMARY"); primary != "" {
		handler = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: primary})
	} else {
		handler = store("/var/lib/store", os.Getenv("BUG"))
	}
	if certificate := os.Getenv("CERTIFICATE"); certificate != "" {
		log.Fatal(http.ListenAndServeTLS(os.Args[1], certificate, os.Getenv("KEY"), handler))
	}
	log.Fatal(http.ListenAndServe(os.Args[1], handler))
}
