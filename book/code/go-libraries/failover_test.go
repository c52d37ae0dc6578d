package libraries

import (
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

func TestAnOrderWaitsForItsReplica(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	// A replica reaches its primary only by TCP.
	free := must(net.Listen("tcp", "127.0.0.1:0"))
	_, port, _ := net.SplitHostPort(free.Addr().String())
	free.Close()
	folder := socketFolder(t)
	socket := filepath.Join(folder, "primary")
	startServer(t, folder, "redis-server", "--bind", "127.0.0.1", "--port", port,
		"--unixsocket", socket, "--save", "", "--repl-diskless-sync-delay", "0")
	eventually(t, "Redis listens", func() bool { return errorOf(os.Stat(socket)) == nil })
	primary := newRedisClient(t, "unix://"+socket)
	other := primary.Conn()
	defer other.Close()
	check(t, other.Ping(ctx).Err())
	replica := startServer(t, socketFolder(t), "redis-server", "--port", "0",
		"--unixsocket", "replica", "--save", "", "--replicaof", "127.0.0.1", port)
	eventually(t, "an order is confirmed", func() bool {
		return StoreOrder(ctx, primary, "order:1", "mug", 1) == nil
	})

	check(t, replica.Signal(syscall.SIGSTOP))
	// The signal is delivered some time after the call.
	must(syscall.Wait4(replica.Pid, nil, syscall.WUNTRACED, nil))
	check(t, primary.Set(ctx, "order:2", "kettle", 0).Err())
	equal(t, "WAIT on another connection", must(other.Wait(ctx, 1, time.Second).Result()), 1)
	failsWith(t, "the pipeline", StoreOrder(ctx, primary, "order:3", "tea", 1), ErrUnconfirmed)
	equal(t, "the unconfirmed write", primary.Get(ctx, "order:3").Val(), "tea")
}
