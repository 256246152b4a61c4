// A key-value store around hashicorp/raft, with the library's default timeouts. Reads go through the log.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

type command struct {
	Op, Key, Value, From string
}

// state is what a snapshot holds. Digest is a hash of all commands up to Applied.
type state struct {
	Values  map[string][]string
	Applied uint64
	Digest  string
}

type store struct {
	sync.Mutex
	state
}

func (s *store) Apply(entry *raft.Log) any {
	s.Lock()
	defer s.Unlock()
	var c command
	check(json.Unmarshal(entry.Data, &c))
	s.Applied = entry.Index
	s.Digest = fmt.Sprintf("%x", sha256.Sum256(append([]byte(s.Digest), entry.Data...)))
	old := s.Values[c.Key]
	switch c.Op {
	case "read":
		return append([]string{}, old...)
	case "add":
		s.Values[c.Key] = append(old, c.Value)
		return true
	case "cas":
		if len(old) == 0 && c.From != "null" || len(old) > 0 && old[0] != c.From {
			return false
		}
	}
	s.Values[c.Key] = []string{c.Value}
	return true
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.Lock()
	defer s.Unlock()
	data, err := json.Marshal(s.state)
	return snapshot(data), err
}

func (s *store) Restore(reader io.ReadCloser) error {
	s.Lock()
	defer s.Unlock()
	s.state = state{}
	return json.NewDecoder(reader).Decode(&s.state)
}

type snapshot []byte

func (data snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(data); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func handle(pattern string, serve func(*http.Request) (any, error)) {
	http.HandleFunc(pattern, func(response http.ResponseWriter, request *http.Request) {
		result, err := serve(request)
		if err != nil {
			http.Error(response, err.Error(), http.StatusServiceUnavailable)
			return
		}
		json.NewEncoder(response).Encode(result)
	})
}

func serveHTTP(address string, node *raft.Raft, data *store) {
	id := func(request *http.Request) raft.ServerID { return raft.ServerID(request.FormValue("id")) }
	peer := func(request *http.Request) raft.ServerAddress { return raft.ServerAddress(request.FormValue("peer")) }
	handle("/apply", func(request *http.Request) (any, error) {
		body, err := io.ReadAll(request.Body)
		if err != nil {
			return nil, err
		}
		future := node.Apply(body, time.Second)
		if err := future.Error(); err != nil {
			return nil, err
		}
		return future.Response(), nil
	})
	handle("/status", func(*http.Request) (any, error) {
		// The term is omitted, because the library cannot report it together with the state.
		leader, _ := node.LeaderWithID()
		data.Lock()
		defer data.Unlock()
		leads := node.State() == raft.Leader
		return map[string]any{"leader": leader, "leads": leads, "applied": data.Applied, "digest": data.Digest}, nil
	})
	handle("/members", func(*http.Request) (any, error) {
		future := node.GetConfiguration()
		return future.Configuration().Servers, future.Error()
	})
	handle("/add", func(r *http.Request) (any, error) { return true, node.AddVoter(id(r), peer(r), 0, time.Second).Error() })
	handle("/remove", func(r *http.Request) (any, error) { return true, node.RemoveServer(id(r), 0, time.Second).Error() })
	handle("/transfer", func(r *http.Request) (any, error) {
		return true, node.LeadershipTransferToServer(id(r), peer(r)).Error()
	})
	handle("/snapshot", func(*http.Request) (any, error) { return true, node.Snapshot().Error() })
	check(http.ListenAndServe(address, nil))
}

func main() {
	config := raft.DefaultConfig()
	config.LogLevel = "INFO"
	name := flag.String("name", "", "the id of this node")
	directory := flag.String("directory", "", "the data directory")
	clients := flag.String("clients", "", "the address for HTTP clients")
	listen := flag.String("listen", "", "the address for other nodes")
	advertise := flag.String("advertise", "", "the address at which other nodes reach this one")
	members := flag.String("members", "", "for a new cluster: ID=ADDRESS of each node, separated by commas")
	flag.Uint64Var(&config.TrailingLogs, "trailing-logs", config.TrailingLogs, "entries to keep after a snapshot")
	flag.Parse()
	config.LocalID = raft.ServerID(*name)

	logs, err := raftboltdb.NewBoltStore(filepath.Join(*directory, "raft.db"))
	check(err)
	snapshots, err := raft.NewFileSnapshotStore(*directory, 2, os.Stderr)
	check(err)
	address, err := net.ResolveTCPAddr("tcp", *advertise)
	check(err)
	transport, err := raft.NewTCPTransport(*listen, address, 3, 10*time.Second, os.Stderr)
	check(err)
	data := &store{state: state{Values: map[string][]string{}}}
	node, err := raft.NewRaft(config, data, logs, logs, snapshots, transport)
	check(err)

	if *members != "" {
		var cluster raft.Configuration
		for _, member := range strings.Split(*members, ",") {
			id, peer, _ := strings.Cut(member, "=")
			cluster.Servers = append(cluster.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(peer)})
		}
		if err := node.BootstrapCluster(cluster).Error(); !errors.Is(err, raft.ErrCantBootstrap) {
			check(err)
		}
	}
	serveHTTP(*clients, node, data)
}
