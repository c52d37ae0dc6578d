package raft

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"
)

const (
	votePath     = "/raft/request-vote"
	appendPath   = "/raft/append-entries"
	snapshotPath = "/raft/install-snapshot"

	maxMessage = 256 << 20
	// timePerByte lets a large snapshot arrive over a link of 1 MB/s.
	timePerByte = time.Microsecond
)

// Handler answers the other servers, below /raft/. It believes whoever calls it.
func (n *Node) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST "+votePath, handle(n.onRequestVote))
	mux.Handle("POST "+appendPath, handle(n.onAppendEntries))
	mux.Handle("POST "+snapshotPath, handle(n.onInstallSnapshot))
	return mux
}

func handle[Request, Reply any](answer func(Request) (Reply, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var request Request
		body := http.MaxBytesReader(w, r.Body, maxMessage)
		if err := json.NewDecoder(body).Decode(&request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		reply, err := answer(request)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		// An error here means that the caller has gone.
		_ = json.NewEncoder(w).Encode(reply)
	}
}

// call sends one message. Raft repeats what matters, so an error is only a lost message.
func (n *Node) call(ctx context.Context, url string, request, reply any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	timeout := n.config.ElectionTimeout + time.Duration(len(body))*timePerByte
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	post, err := http.NewRequestWithContext(ctx, "POST", url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := n.config.Client.Do(post)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxMessage))
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answers %s", url, response.Status)
	}
	return json.Unmarshal(answer, reply)
}
