// A very light Raft store of registers, on which the cost of faultline dominates. Reads go through the log too.
// usage: light PORT DIRECTORY OWN-ADDRESS ALL-ADDRESSES...
package main

import (
	"bytes"
	"encoding/json"
	"io"
	"math/rand"
	"net/http"
	"os"
	"sync"
	"time"
)

const heartbeat = 40 * time.Millisecond
const election = 150 * time.Millisecond

// Value is empty for a read.
type entry struct {
	Term       int
	Key, Value string
}

// One line of the log file. Entries replace those from the index From on.
type record struct {
	Term, From int
	Vote       string
	Entries    []entry
}

type message struct {
	Term, Index, IndexTerm, Commit int
	Sender                         string
	Entries                        []entry
	Ok                             bool
}

var (
	mutex              sync.Mutex
	self, vote, leader string
	term, commit       int
	deadline           time.Time
	file               *os.File
	log                = []entry{{}}
	values             = map[string]string{}
	waiting            = map[int]chan string{}
	next               = map[string]int{}
	matched            = map[string]int{}
	peers              = map[string]chan bool{}
	client             = http.Client{Timeout: 2 * election}
)

func must(err error) {
	if err != nil {
		// net/http would recover from a panic, and leave the mutex locked.
		println("fatal:", err.Error())
		os.Exit(1)
	}
}

func store(from int, entries ...entry) {
	log = append(log[:from], entries...)
	must(json.NewEncoder(file).Encode(record{term, from, vote, entries}))
	must(file.Sync())
}

func load(directory string) {
	var err error
	file, err = os.OpenFile(directory+"/log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	decoder, end := json.NewDecoder(file), int64(0)
	for {
		var line record
		if decoder.Decode(&line) != nil {
			break
		}
		term, vote, log = line.Term, line.Vote, append(log[:line.From], line.Entries...)
		end = decoder.InputOffset()
	}
	must(file.Truncate(end))
	must(file.Sync())
	folder, err := os.Open(directory)
	must(err)
	must(folder.Sync())
}

func postponeElection() {
	deadline = time.Now().Add(election + time.Duration(rand.Int63n(int64(election))))
}

func enterTerm(seen int) {
	if seen > term {
		term, vote, leader, waiting = seen, "", "", map[int]chan string{}
		store(len(log))
	}
}

func isMajority(count int) bool { return 2*count > len(peers)+1 }

func applyUpTo(index int) {
	for commit < index {
		commit++
		if log[commit].Value != "" {
			values[log[commit].Key] = log[commit].Value
		}
		if result, found := waiting[commit]; found {
			result <- values[log[commit].Key]
			delete(waiting, commit)
		}
	}
}

func propose(key, value string) {
	store(len(log), entry{term, key, value})
	for _, wake := range peers {
		select {
		case wake <- true:
		default:
		}
	}
}

// Releases the mutex during the request. False if there is no reply, or the term has changed.
func call(peer, path string, request message) (reply message, isCurrent bool) {
	body, _ := json.Marshal(request)
	mutex.Unlock()
	response, err := client.Post("http://"+peer+path, "application/json", bytes.NewReader(body))
	if err == nil {
		err = json.NewDecoder(response.Body).Decode(&reply)
		response.Body.Close()
	}
	mutex.Lock()
	enterTerm(reply.Term)
	return reply, err == nil && term == request.Term
}

func stand() {
	term, vote, leader = term+1, self, ""
	store(len(log))
	postponeElection()
	votes, request := 1, message{Term: term, Sender: self, Index: len(log) - 1, IndexTerm: log[len(log)-1].Term}
	for peer := range peers {
		go func(peer string) {
			mutex.Lock()
			defer mutex.Unlock()
			if reply, isCurrent := call(peer, "/vote", request); !isCurrent || !reply.Ok {
				return
			}
			if votes++; isMajority(votes) && leader == "" {
				leader = self
				for other := range peers {
					next[other], matched[other] = len(log), 0
				}
				propose("", "")
			}
		}(peer)
	}
}

func replicate(peer string) {
	previous, last := next[peer]-1, len(log)-1
	reply, isCurrent := call(peer, "/append", message{term, previous, log[previous].Term, commit, self, log[previous+1:], false})
	if !isCurrent {
		return
	}
	if !reply.Ok {
		next[peer] = reply.Commit + 1
		return
	}
	next[peer], matched[peer] = last+1, last
	copies := 1
	for _, index := range matched {
		if index >= last {
			copies++
		}
	}
	if isMajority(copies) && log[last].Term == term {
		applyUpTo(last)
	}
}

func onVote(request message) bool {
	lastTerm := log[len(log)-1].Term
	isBehind := request.IndexTerm < lastTerm || request.IndexTerm == lastTerm && request.Index < len(log)-1
	if isBehind || vote != "" && vote != request.Sender {
		return false
	}
	vote = request.Sender
	store(len(log))
	postponeElection()
	return true
}

func onAppend(request message) bool {
	leader = request.Sender
	defer postponeElection()
	if request.Index >= len(log) || log[request.Index].Term != request.IndexTerm {
		return false
	}
	for at, one := range request.Entries {
		if index := request.Index + 1 + at; index >= len(log) || log[index].Term != one.Term {
			store(index, request.Entries[at:]...)
			break
		}
	}
	// A request has all of the leader's entries, so it includes the committed ones.
	applyUpTo(request.Commit)
	return true
}

func fromPeer(handle func(message) bool) http.HandlerFunc {
	return func(writer http.ResponseWriter, incoming *http.Request) {
		var request message
		if json.NewDecoder(incoming.Body).Decode(&request) != nil {
			return
		}
		mutex.Lock()
		defer mutex.Unlock()
		enterTerm(request.Term)
		isOk := request.Term == term && handle(request)
		json.NewEncoder(writer).Encode(message{Term: term, Commit: commit, Ok: isOk})
	}
}

func forward(writer http.ResponseWriter, url string) {
	response, err := client.Post(url, "", nil)
	if err != nil {
		writer.WriteHeader(http.StatusGatewayTimeout)
		return
	}
	defer response.Body.Close()
	writer.WriteHeader(response.StatusCode)
	io.Copy(writer, response.Body)
}

func onRegister(writer http.ResponseWriter, request *http.Request) {
	query, result := request.URL.Query(), make(chan string, 1)
	mutex.Lock()
	known := leader
	if known == self {
		waiting[len(log)] = result
		propose(query.Get("key"), query.Get("value"))
	}
	mutex.Unlock()
	switch {
	case known == self:
		select {
		case value := <-result:
			io.WriteString(writer, `{"values":[`+value+`]}`)
		case <-request.Context().Done():
			writer.WriteHeader(http.StatusGatewayTimeout)
		}
	case known == "" || query.Has("forwarded"):
		writer.WriteHeader(http.StatusServiceUnavailable)
	default:
		forward(writer, "http://"+known+request.RequestURI+"&forwarded")
	}
}

// Runs the work under the mutex, at each wake-up and at least once in each period.
func repeat(period time.Duration, wake chan bool, work func()) {
	for {
		select {
		case <-wake:
		case <-time.After(period):
		}
		mutex.Lock()
		work()
		mutex.Unlock()
	}
}

func main() {
	self = os.Args[3]
	rand.Seed(int64(os.Getpid()))
	load(os.Args[2])
	postponeElection()
	for _, peer := range os.Args[4:] {
		if peer != self {
			peers[peer] = make(chan bool, 1)
		}
	}
	for peer, wake := range peers {
		peer := peer
		go repeat(heartbeat, wake, func() {
			if leader == self {
				replicate(peer)
			}
		})
	}
	go repeat(heartbeat/2, nil, func() {
		if leader == self {
			postponeElection()
		} else if time.Now().After(deadline) {
			stand()
		}
	})
	http.Handle("/vote", fromPeer(onVote))
	http.Handle("/append", fromPeer(onAppend))
	http.HandleFunc("/register", onRegister)
	http.HandleFunc("/status", func(writer http.ResponseWriter, _ *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		json.NewEncoder(writer).Encode(map[string]any{"leads": leader == self, "term": term})
	})
	must(http.ListenAndServe("127.0.0.1:"+os.Args[1], nil))
}
