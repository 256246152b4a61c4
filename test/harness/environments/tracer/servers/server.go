// See system.yaml.
package main

import (
	"fmt"
	"hash/crc32"
	"log"
	"net"
	"net/http"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"
)

type record struct{ key, value string }

var (
	host, port, directory, bug = os.Args[1], os.Args[2], os.Args[3], os.Args[4]

	path          = directory + "/records"
	recordPattern = regexp.MustCompile(`^(\S+) (0|[1-9]\d*)( \w{8})?$`)
	lock          sync.Mutex
	writtenAt     = map[string]int64{}
	logFile       *os.File
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func (r record) encode() string {
	text := r.key + " " + r.value
	if bug == "no-checksum" {
		return text + "\n"
	}
	return fmt.Sprintf("%s %08x\n", text, crc32.ChecksumIEEE([]byte(text)))
}

func decode(line string) *record {
	match := recordPattern.FindStringSubmatch(line)
	if match == nil || (record{match[1], match[2]}).encode() != line+"\n" {
		return nil
	}
	return &record{match[1], match[2]}
}

func readRecords() (records []record) {
	lines := strings.Split(string(must(os.ReadFile(path))), "\n")
	lines, tail := lines[:len(lines)-1], lines[len(lines)-1]
	for _, line := range lines {
		if r := decode(line); r != nil {
			records = append(records, *r)
		}
	}
	// A whole record and one more byte is not a torn tail: its newline is damaged.
	isTailDamaged := tail != "" && decode(tail[:len(tail)-1]) != nil
	if bug != "no-checksum" && (len(records) < len(lines) || isTailDamaged) {
		log.Fatal("bad checksum")
	}
	return records
}

func recoverLog() {
	var text strings.Builder
	if _, err := os.Stat(path); !os.IsNotExist(err) {
		for _, r := range readRecords() {
			text.WriteString(r.encode())
		}
	}
	logFile = must(os.Create(path + ".new"))
	must(logFile.WriteString(text.String()))
	check(logFile.Sync())
	check(os.Rename(path+".new", path))
	check(must(os.Open(directory)).Sync())
}

func syncLog() {
	if err := logFile.Sync(); bug != "ignored-sync-error" {
		check(err)
	}
}

func appendRecord(r record) {
	now := time.Now().UnixNano()
	if bug == "wall-clock" && now < writtenAt[r.key] {
		return
	}
	writtenAt[r.key] = now
	must(logFile.WriteString(r.encode()))
	// With this bug, the record waits for the kernel's write-back.
	if bug != "ack-before-sync" {
		syncLog()
	}
}

func execute(request string) (values []string) {
	lock.Lock()
	defer lock.Unlock()
	key, value, isWrite := strings.Cut(request, "/")
	if isWrite {
		appendRecord(record{key, value})
		return nil
	}
	for _, r := range readRecords() {
		if r.key == key {
			values = append(values, r.value)
		}
	}
	return values
}

func main() {
	recoverLog()
	http.HandleFunc("/", func(response http.ResponseWriter, request *http.Request) {
		response.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(response, "[%s]", strings.Join(execute(request.URL.EscapedPath()[1:]), ","))
	})
	check(http.ListenAndServe(net.JoinHostPort(host, port), nil))
}
