"""Small probes of sockets, files, signals, timers and processes. Each prints one line, which must be the same on Linux and under
the tracer. They use only loopback and a temporary folder. Arguments name the probes to run; the default is all.

No result depends on how fast the machine is: a probe waits for what it expects, and a signal that must interrupt a call repeats.
"""
import array
import contextlib
import ctypes
import errno
import fcntl
import mmap
import multiprocessing
import os
import resource
import select
import signal
import socket
import stat
import struct
import subprocess
import sys
import tempfile
import termios
import threading
import time
from multiprocessing import shared_memory
from pathlib import Path
from signal import SIGALRM, SIGCHLD, SIGKILL, SIGTERM, SIGUSR1, SIGUSR2
from socket import AF_UNIX, IPPROTO_TCP, MSG_DONTWAIT, MSG_PEEK, SOCK_DGRAM, SOL_SOCKET

libc = ctypes.CDLL(None, use_errno=True)
PROBES = []
LOOPBACK = "127.0.0.1"
MOMENT = 0.02
PATIENCE = 20
BULK = bytes(range(256)) * 4096


def probe(function):
    PROBES.append(function)
    return function


def outcome(action, *arguments):
    """What a call returns, or the name of its error."""
    try:
        return action(*arguments)
    except OSError as error:
        return errno.errorcode.get(error.errno, type(error).__name__)


def c_call(name, *arguments):
    """The same for the C library, which does not repeat an interrupted call as Python does."""
    result = getattr(libc, name)(*arguments)
    return errno.errorcode[ctypes.get_errno()] if result == -1 else result


def later(action, *arguments):
    timer = threading.Timer(MOMENT, action, arguments)
    timer.start()
    return timer


def child(action, *arguments):
    pid = os.fork()
    if pid == 0:
        try:
            os._exit(int(action(*arguments) or 0))
        finally:
            os._exit(99)
    return pid


def status(pid):
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])


def listener(backlog=8, **options):
    return socket.create_server((LOOPBACK, 0), backlog=backlog, **options)


def pair():
    with listener() as server:
        client = socket.create_connection(server.getsockname())
        return client, server.accept()[0]


def udp():
    own = socket.socket(type=SOCK_DGRAM)
    own.bind((LOOPBACK, 0))
    return own


def closed_port():
    """A socket that holds a port and does not listen, so that no other program can."""
    holder = socket.socket()
    holder.bind((LOOPBACK, 0))
    return holder


def events(file, wanted=select.POLLIN, timeout=PATIENCE):
    poller = select.poll()
    poller.register(file, wanted)
    found = sum(bits for _, bits in poller.poll(timeout * 1000))
    return [name for name in ("IN", "OUT", "ERR", "HUP", "RDHUP", "PRI") if found & getattr(select, "POLL" + name)]


def queued(file):
    return struct.unpack("i", fcntl.ioctl(file, termios.FIONREAD, bytes(4)))[0]


def read_all(connection):
    return connection.makefile("rb").read()


def set_timeout(connection, name):
    connection.setsockopt(SOL_SOCKET, name, struct.pack("ll", 0, 20_000))


def abort(connection):
    connection.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()


def fill(connection):
    while outcome(connection.send, BULK, MSG_DONTWAIT) != "EAGAIN":
        pass


def record(*signals):
    """Handles these signals by noting them in the list that it returns."""
    seen = []
    for number in signals:
        signal.signal(number, lambda got, _: seen.append(got))
    return seen


def block(*signals):
    signal.pthread_sigmask(signal.SIG_BLOCK, signals)


def until(holds):
    while not holds():
        time.sleep(0.001)


def interrupted(name, *arguments, restarts=False):
    """Makes a call of the C library while alarms keep coming."""
    record(SIGALRM)
    signal.siginterrupt(SIGALRM, not restarts)
    signal.setitimer(signal.ITIMER_REAL, MOMENT / 4, MOMENT / 4)
    result = c_call(name, *arguments)
    signal.setitimer(signal.ITIMER_REAL, 0)
    return result


def buffer(size=128):
    return ctypes.create_string_buffer(size)


def setting(first, interval=0.0):
    return struct.pack("4l", *divmod(int(interval * 1e9), 10**9), *divmod(int(first * 1e9), 10**9))


def lasts_a_moment(action, *arguments):
    begun = time.monotonic()
    return outcome(action, *arguments), time.monotonic() - begun >= MOMENT * 0.7


def new_file(text=b"", flags=0):
    Path("file").write_bytes(text)
    return os.open("file", os.O_RDWR | flags)


# TCP: connections.


@probe
def tcp_ends_name_each_other():
    client, server = pair()
    return client.getsockname() == server.getpeername(), client.getpeername() == server.getsockname()


@probe
def tcp_new_socket():
    new = socket.socket()
    return new.getsockname(), outcome(new.getpeername), outcome(new.recv, 1), outcome(new.send, b"x"), outcome(new.accept)


@probe
def tcp_shutdown_needs_a_connection():
    client, _server = pair()
    return outcome(socket.socket().shutdown, socket.SHUT_RDWR), outcome(client.shutdown, 7)


@probe
def tcp_refused():
    with closed_port() as holder:
        return outcome(socket.socket().connect, holder.getsockname())


@probe
def tcp_refused_without_blocking():
    holder, client = closed_port(), socket.socket()
    client.setblocking(False)
    first = outcome(client.connect, holder.getsockname())
    is_writable = "OUT" in events(client, select.POLLOUT)
    return first, is_writable, [client.getsockopt(SOL_SOCKET, socket.SO_ERROR) for _ in range(2)], outcome(client.getpeername)


@probe
def tcp_refused_is_an_error_for_poll():
    holder, client = closed_port(), socket.socket()
    client.setblocking(False)
    client.connect_ex(holder.getsockname())
    return events(client, select.POLLOUT)


@probe
def tcp_connect_again_after_a_refusal():
    holder, client = closed_port(), socket.socket()
    first = outcome(client.connect, holder.getsockname())
    holder.listen()
    return first, outcome(client.connect, holder.getsockname()), client.send(b"x"), holder.accept()[0].recv(1)


@probe
def tcp_connect_without_blocking():
    server, client = listener(), socket.socket()
    client.setblocking(False)
    first = outcome(client.connect, server.getsockname())
    return first, events(client, select.POLLOUT), [outcome(client.connect, server.getsockname()) for _ in range(2)]


@probe
def tcp_accept_without_blocking():
    server = listener()
    server.setblocking(False)
    first = outcome(server.accept)
    _client = socket.create_connection(server.getsockname())
    return first, events(server), os.get_blocking(libc.accept(server.fileno(), None, None))


@probe
def tcp_accept_times_out():
    server = listener()
    set_timeout(server, socket.SO_RCVTIMEO)
    return lasts_a_moment(server.accept)


@probe
def tcp_shutdown_wakes_accept():
    server = listener()
    later(server.shutdown, socket.SHUT_RDWR)
    return outcome(server.accept)


@probe
def tcp_long_backlog():
    server = listener(128)
    clients = [socket.create_connection(server.getsockname()) for _ in range(129)]
    return {client.getsockname() for client in clients} == {server.accept()[1] for _ in clients}


@probe
def tcp_full_backlog_delays_and_does_not_refuse():
    server = listener(1)
    _queued = [socket.create_connection(server.getsockname()) for _ in range(2)]
    time.sleep(MOMENT)
    return outcome(socket.create_connection, server.getsockname(), MOMENT)


@probe
def tcp_closing_a_listener_resets_its_backlog():
    server = listener()
    client = socket.create_connection(server.getsockname())
    events(server)
    server.close()
    return outcome(client.recv, 1)


@probe
def tcp_address_in_use():
    server, holder = listener(), closed_port()
    return [outcome(socket.socket().bind, other.getsockname()) for other in (server, holder)]


@probe
def tcp_reuse_address_does_not_share_a_listener():
    server = listener()
    return outcome(socket.create_server, server.getsockname())


@probe
def tcp_reuse_address_after_close():
    server = listener()
    address = server.getsockname()
    _client = socket.create_connection(address)
    _accepted = server.accept()
    server.close()
    return socket.create_server(address).getsockname() == address


@probe
def tcp_port_of_a_connection_is_in_use():
    server = listener()
    address = server.getsockname()
    _client = socket.create_connection(address)
    _accepted = server.accept()
    server.close()
    return outcome(socket.socket().bind, address)


@probe
def tcp_reuse_port_spreads_connections():
    first = listener(64, reuse_port=True)
    second = socket.create_server(first.getsockname(), backlog=64, reuse_port=True)
    _clients = [socket.create_connection(first.getsockname()) for _ in range(40)]
    return events(first), events(second)


@probe
def tcp_reuse_port_outlives_a_listener():
    first = listener(reuse_port=True)
    socket.create_server(first.getsockname(), reuse_port=True).close()
    return len([(socket.create_connection(first.getsockname()), first.accept()) for _ in range(4)])


@probe
def tcp_bind_twice():
    return outcome(closed_port().bind, (LOOPBACK, 0))


@probe
def tcp_client_keeps_its_bound_port():
    server, client = listener(), closed_port()
    address = client.getsockname()
    client.connect(server.getsockname())
    return server.accept()[1] == address


@probe
def tcp_listener_is_shared_with_a_child():
    server = listener()
    worker = child(lambda: server.accept()[0].send(b"hello"))
    return read_all(socket.create_connection(server.getsockname())), status(worker)


# TCP: data.


@probe
def tcp_peek_and_count():
    client, server = pair()
    client.send(b"abcdef")
    return server.recv(2, MSG_PEEK), queued(server), server.recv(4), queued(server), server.recvfrom(9)


@probe
def tcp_nothing_to_read():
    _client, server = pair()
    return outcome(server.recv, 1, MSG_DONTWAIT), events(server, select.POLLIN | select.POLLOUT)


@probe
def tcp_wait_for_all():
    client, server = pair()
    client.send(b"ab")
    later(client.send, b"cd")
    return server.recv(4, socket.MSG_WAITALL)


@probe
def tcp_wait_for_all_of_a_long_message():
    client, server = pair()
    later(client.sendall, BULK)
    return server.recv(len(BULK), socket.MSG_WAITALL) == BULK


@probe
def tcp_scatter_and_gather():
    client, server = pair()
    parts = [bytearray(2), bytearray(3)]
    return os.writev(client.fileno(), [b"abc", b"", b"de"]), os.readv(server.fileno(), parts), parts


@probe
def tcp_messages():
    client, server = pair()
    return client.sendmsg([b"ab", b"c"]), server.recvmsg(9, 64), client.send(b"")


@probe
def tcp_half_close():
    client, server = pair()
    client.send(b"question")
    client.shutdown(socket.SHUT_WR)
    question = read_all(server)
    server.send(b"answer")
    return question, events(server, select.POLLIN | select.POLLRDHUP), client.recv(9), outcome(client.send, b"x")


@probe
def tcp_shutdown_wakes_a_reader():
    client, _server = pair()
    later(client.shutdown, socket.SHUT_RD)
    return client.recv(1)


@probe
def tcp_close_with_unread_data_resets():
    client, server = pair()
    client.send(b"unread")
    events(server)
    server.close()
    return outcome(client.recv, 1), outcome(client.recv, 1), outcome(client.send, b"x"), outcome(client.getpeername)


@probe
def tcp_linger_of_zero_resets():
    client, server = pair()
    abort(server)
    events(client)
    return outcome(client.send, b"x"), outcome(client.send, b"x")


@probe
def tcp_write_to_a_closed_peer():
    client, server = pair()
    server.close()
    return client.recv(1), client.send(b"x"), "HUP" in events(client, 0), outcome(client.send, b"x")


@probe
def tcp_broken_pipe_is_a_signal():
    client, _server = pair()
    seen = record(signal.SIGPIPE)
    client.shutdown(socket.SHUT_WR)
    return outcome(client.send, b"x", socket.MSG_NOSIGNAL), len(seen), outcome(client.send, b"x"), seen


@probe
def tcp_stays_open_while_a_copy_is():
    client, server = pair()
    copy = server.dup()
    server.close()
    first = outcome(client.recv, 1, MSG_DONTWAIT)
    copy.close()
    return first, client.recv(1)


@probe
def tcp_ends_with_its_process():
    server = listener()
    pid = child(lambda: (socket.create_connection(server.getsockname()), time.sleep(PATIENCE)))
    connection, _ = server.accept()
    os.kill(pid, SIGKILL)
    return connection.recv(1), status(pid)


@probe
def tcp_receive_times_out():
    client, _server = pair()
    set_timeout(client, socket.SO_RCVTIMEO)
    return lasts_a_moment(client.recv, 1)


@probe
def tcp_send_times_out_with_a_part():
    client, _server = pair()
    set_timeout(client, socket.SO_SNDTIMEO)
    return 0 < client.send(BULK * 64) < len(BULK) * 64


@probe
def tcp_blocking_send_writes_all():
    client, server = pair()
    later(lambda: (client.send(BULK * 8), client.close()))
    return read_all(server) == BULK * 8


@probe
def tcp_full_socket_becomes_writable():
    client, server = pair()
    fill(client)
    threading.Thread(target=read_all, args=[server], daemon=True).start()
    return events(client, select.POLLOUT)


@probe
def tcp_sendfile():
    client, server = pair()
    file = new_file(b"0123456789")
    sent = os.sendfile(client.fileno(), file, 2, 3), os.sendfile(client.fileno(), file, None, 99)
    client.close()
    return sent, read_all(server), os.lseek(file, 0, os.SEEK_CUR)


@probe
def tcp_urgent_data():
    client, server = pair()
    client.send(b"!", socket.MSG_OOB)
    return events(server, select.POLLPRI), server.recv(1, socket.MSG_OOB)


@probe
def tcp_default_options():
    new = socket.socket()
    names = socket.SO_TYPE, socket.SO_DOMAIN, socket.SO_PROTOCOL, socket.SO_ACCEPTCONN, socket.SO_KEEPALIVE, socket.SO_ERROR
    return [new.getsockopt(SOL_SOCKET, name) for name in names], new.getsockopt(IPPROTO_TCP, socket.TCP_NODELAY)


@probe
def tcp_options_are_checked():
    new = socket.socket()
    new.setsockopt(SOL_SOCKET, socket.SO_KEEPALIVE, 7)
    new.setsockopt(SOL_SOCKET, socket.SO_RCVBUF, 8192)
    values = [new.getsockopt(SOL_SOCKET, name) for name in (socket.SO_KEEPALIVE, socket.SO_RCVBUF)]
    return values, outcome(new.setsockopt, IPPROTO_TCP, socket.TCP_KEEPIDLE, 0), outcome(new.getsockopt, SOL_SOCKET, 999)


@probe
def tcp_options_are_inherited():
    server = listener()
    server.setsockopt(IPPROTO_TCP, socket.TCP_NODELAY, 1)
    server.setsockopt(IPPROTO_TCP, socket.TCP_KEEPIDLE, 42)
    _client = socket.create_connection(server.getsockname())
    accepted, _ = server.accept()
    return [accepted.getsockopt(IPPROTO_TCP, name) for name in (socket.TCP_NODELAY, socket.TCP_KEEPIDLE)]


@probe
def tcp_info_has_the_state():
    return [end.getsockopt(IPPROTO_TCP, socket.TCP_INFO, 1) for end in (listener(), socket.socket())]


# Readiness.


@probe
def epoll_levels_and_edges():
    client, server = pair()
    level, edge = select.epoll(), select.epoll()
    level.register(server, select.EPOLLIN)
    edge.register(server, select.EPOLLIN | select.EPOLLET)
    client.send(b"x")
    counts = [len(poller.poll(timeout)) for poller in (level, edge) for timeout in (PATIENCE, 0)]
    client.send(b"y")
    return counts, len(edge.poll(PATIENCE))


@probe
def epoll_one_shot():
    client, server = pair()
    poller = select.epoll()
    poller.register(server, select.EPOLLIN | select.EPOLLONESHOT)
    client.send(b"x")
    counts = len(poller.poll(PATIENCE)), len(poller.poll(0))
    poller.modify(server, select.EPOLLIN)
    return counts, len(poller.poll(0))


@probe
def epoll_sees_a_socket_that_another_thread_adds():
    client, _server = pair()
    poller = select.epoll()
    later(poller.register, client, select.EPOLLOUT)
    return [bits for _, bits in poller.poll()]


@probe
def epoll_refuses_a_file():
    return outcome(select.epoll().register, new_file())


@probe
def waits_time_out():
    reader, _writer = os.pipe()
    return lasts_a_moment(select.select, [reader], [], [], MOMENT), lasts_a_moment(select.epoll().poll, MOMENT)


@probe
def select_says_how_long_was_left():
    left = ctypes.create_string_buffer(struct.pack("ll", 0, 1000), 16)
    return c_call("select", 0, None, None, None, left), struct.unpack("ll", left.raw)


@probe
def eventfd_counts_and_wakes():
    counter = os.eventfd(2)
    os.eventfd_write(counter, 3)
    first = os.eventfd_read(counter)
    later(os.eventfd_write, counter, 1)
    return first, os.eventfd_read(counter)


# UDP.


@probe
def udp_keeps_borders_and_names_the_sender():
    sender, receiver = udp(), udp()
    for message in b"one", b"", b"three":
        sender.sendto(message, receiver.getsockname())
    return [(data, origin == sender.getsockname()) for data, origin in (receiver.recvfrom(9) for _ in range(3))]


@probe
def udp_cuts_a_long_datagram():
    own = udp()
    own.sendto(b"abcdef", own.getsockname())
    return own.recv(2, MSG_PEEK), queued(own), own.recvmsg(3)[:3], outcome(own.recv, 9, MSG_DONTWAIT), queued(own)


@probe
def udp_each_datagram_is_an_edge():
    own, poller = udp(), select.epoll()
    poller.register(own, select.EPOLLIN | select.EPOLLET)
    return [(own.sendto(b"x", own.getsockname()), len(poller.poll(1))) for _ in range(3)]


@probe
def udp_is_readable_until_it_is_empty():
    own = udp()
    for _ in range(20):
        own.sendto(b"x", own.getsockname())
    return {(*events(own), own.recv(1)) for _ in range(20)}, events(own, timeout=0)


@probe
def udp_errors():
    own = udp()
    too_long = outcome(own.sendto, bytes(65_508), own.getsockname())
    return too_long, outcome(own.send, b"x"), outcome(own.listen), outcome(own.accept), outcome(own.getpeername)


@probe
def udp_connected_hears_only_its_peer():
    own, peer, stranger = udp(), udp(), udp()
    own.connect(peer.getsockname())
    stranger.sendto(b"stranger", own.getsockname())
    peer.sendto(b"peer", own.getsockname())
    return own.recv(9)


@probe
def udp_refusal_comes_with_the_next_call():
    own, deaf = udp(), udp()
    deaf.connect(deaf.getsockname())
    own.connect(deaf.getsockname())
    return own.send(b"x"), outcome(own.recv, 1), outcome(own.recv, 1, MSG_DONTWAIT)


@probe
def udp_address_in_use():
    own = udp()
    return outcome(socket.socket(type=SOCK_DGRAM).bind, own.getsockname())


@probe
def loopback_is_an_interface():
    request = struct.pack("16s24x", b"lo")
    address = fcntl.ioctl(udp(), 0x8915, request)[20:24]
    return socket.if_nameindex()[0], socket.if_nametoindex("lo"), socket.if_indextoname(1), socket.inet_ntoa(address)


@probe
def interfaces_are_listed():
    names = array.array("B", bytes(4000))
    fcntl.ioctl(udp(), 0x8912, struct.pack("iP", len(names), names.buffer_info()[0]))
    return names[:3].tobytes(), c_call("getifaddrs", ctypes.byref(ctypes.c_void_p()))


@probe
def localhost_resolves():
    return socket.gethostbyname("localhost")


# Unix sockets and pipes.


@probe
def unix_names_are_as_given():
    path = os.path.abspath("socket")
    server, client = socket.socket(AF_UNIX), socket.socket(AF_UNIX)
    server.bind(path)
    server.listen()
    client.bind(path + "2")
    client.connect(path)
    return server.getsockname() == path, client.getpeername() == path, server.accept()[1] == path + "2"


@probe
def unix_file_outlives_its_socket():
    socket.socket(AF_UNIX).bind("socket")
    calls = [outcome(socket.socket(AF_UNIX).connect, name) for name in ("socket", "absent")]
    return stat.S_ISSOCK(os.stat("socket").st_mode), outcome(socket.socket(AF_UNIX).bind, "socket"), calls


@probe
def unix_abstract_name():
    name = b"\0probe-" + os.urandom(8)
    server = socket.socket(AF_UNIX)
    first = outcome(socket.socket(AF_UNIX).connect, name)
    server.bind(name)
    server.listen()
    return first, server.getsockname() == name, outcome(socket.socket(AF_UNIX).connect, name)


@probe
def unix_datagrams_name_their_sender():
    own = socket.socket(AF_UNIX, SOCK_DGRAM)
    path = os.path.abspath("socket")
    own.bind(path)
    own.sendto(b"one", path)
    own.sendmsg([b"two"], [], 0, path)
    return own.recvfrom(9) == (b"one", path), own.recvmsg(9) == (b"two", [], 0, path)


@probe
def unix_passes_a_connection():
    (client, server), (left, right) = pair(), socket.socketpair()
    socket.send_fds(left, [b"x"], [server.fileno()])
    server.close()
    os.write(socket.recv_fds(right, 1, 1)[1][0], b"passed")
    return client.recv(9)


@probe
def unix_credentials_have_the_process_id():
    left, right = socket.socketpair()
    right.setsockopt(SOL_SOCKET, socket.SO_PASSCRED, 1)
    left.send(b"x")
    both = left.getsockopt(SOL_SOCKET, socket.SO_PEERCRED, 12), right.recvmsg(1, 64)[1][0][2]
    return [struct.unpack("3i", credentials) == (os.getpid(), os.getuid(), os.getgid()) for credentials in both]


@probe
def unix_blocking_send_writes_all():
    left, right = socket.socketpair()
    later(lambda: (left.sendmsg([BULK, BULK]), left.close()))
    return read_all(right) == BULK * 2


@probe
def unix_timeouts():
    left, _right = socket.socketpair()
    set_timeout(left, socket.SO_RCVTIMEO)
    set_timeout(left, socket.SO_SNDTIMEO)
    return lasts_a_moment(left.recv, 1), 0 < left.send(BULK * 16) < len(BULK) * 16


@probe
def unix_wait_for_all():
    left, right = socket.socketpair()
    left.send(b"ab")
    later(left.send, b"cd")
    return right.recv(4, socket.MSG_WAITALL)


@probe
def pipe_blocking_write_writes_all():
    reader, writer = os.pipe()
    later(lambda: (os.writev(writer, [BULK, b"end"]), os.close(writer)))
    with open(reader, "rb") as pipe:
        return pipe.read() == BULK + b"end"


@probe
def pipe_ends():
    reader, writer = os.pipe()
    wrong = outcome(os.read, writer, 1), outcome(os.write, reader, b"x"), outcome(os.lseek, reader, 0, 0)
    os.close(reader)
    return wrong, outcome(os.write, writer, b"x")


@probe
def pipe_without_a_reader_kills():
    reader, writer = os.pipe()
    os.close(reader)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    return status(child(os.write, writer, b"x"))


@probe
def fifo_reader_waits_for_a_writer():
    os.mkfifo("fifo")
    later(Path("fifo").write_bytes, b"hello")
    return Path("fifo").read_bytes()


@probe
def fifo_writer_waits_for_a_reader():
    os.mkfifo("fifo")
    first = outcome(os.open, "fifo", os.O_WRONLY | os.O_NONBLOCK)
    later(os.open, "fifo", os.O_RDONLY)
    return first, os.get_blocking(os.open("fifo", os.O_WRONLY))


# Files.


@probe
def file_creation():
    os.umask(0o027)
    os.close(os.open("file", os.O_CREAT | os.O_WRONLY, 0o666))
    return oct(os.stat("file").st_mode), outcome(os.open, "file", os.O_CREAT | os.O_EXCL), outcome(os.open, "a/b", os.O_CREAT)


@probe
def file_append_ignores_the_offset():
    file = new_file(b"ab", os.O_APPEND)
    return os.write(file, b"c"), os.pwrite(file, b"d", 0), Path("file").read_bytes()


@probe
def file_holes_are_zeros():
    file = new_file(b"abc")
    os.pwrite(file, b"x", 5)
    os.ftruncate(file, 8)
    return Path("file").read_bytes(), outcome(os.ftruncate, file, -1), outcome(os.pwrite, file, b"x", -1)


@probe
def file_positioned_vectors():
    file, parts = new_file(), [bytearray(1), bytearray(2)]
    return os.pwritev(file, [b"ab", b"cd"], 1), os.preadv(file, parts, 2), parts


@probe
def file_allocation():
    file = new_file(b"abc")
    os.posix_fallocate(file, 0, 4096)
    return os.fstat(file).st_size, os.pread(file, 4, 0), outcome(os.posix_fallocate, file, 0, 0)


@probe
def file_syncs():
    file = new_file(flags=os.O_DSYNC)
    return os.write(file, b"x"), os.fsync(file), os.fdatasync(file), os.fsync(os.open(".", 0)), outcome(os.fsync, os.pipe()[0])


@probe
def file_lives_on_without_a_name():
    file = new_file(b"kept")
    os.unlink("file")
    return os.pwrite(file, b"!", 4), os.fsync(file), os.pread(file, 9, 0), os.listdir()


@probe
def file_without_read_permission():
    file = os.open("file", os.O_CREAT | os.O_WRONLY, 0o200)
    return os.write(file, b"abc"), os.pwrite(file, b"x", 0), os.ftruncate(file, 1), os.stat("file").st_size


@probe
def file_rename_replaces():
    old = new_file(b"old")
    Path("new").write_bytes(b"new")
    os.rename("new", "file")
    return os.read(old, 9), Path("file").read_bytes(), os.listdir(), outcome(os.rename, "absent", "file")


@probe
def folder_errors():
    os.makedirs("full/inner")
    new_file()
    removals = outcome(os.rmdir, "full"), outcome(os.unlink, "full"), outcome(os.rmdir, "file"), outcome(os.unlink, "file/")
    return removals, outcome(os.mkdir, "full"), outcome(os.rename, "file", "full"), outcome(os.rename, "full", "full/inner/x")


@probe
def file_links():
    new_file(b"x")
    os.link("file", "hard")
    os.symlink(os.path.abspath("file"), "soft")
    os.symlink("loop", "loop")
    refusals = outcome(os.open, "loop", os.O_WRONLY), outcome(os.open, "soft", os.O_WRONLY | os.O_NOFOLLOW)
    return os.stat("soft").st_nlink, os.readlink("soft") == os.path.abspath("file"), refusals


@probe
def file_relative_to_a_folder():
    os.mkdir("folder")
    folder = os.open("folder", os.O_DIRECTORY)
    os.close(os.open("a", os.O_CREAT, dir_fd=folder))
    os.rename("a", "b", src_dir_fd=folder, dst_dir_fd=folder)
    return os.listdir(folder), os.readlink(f"/proc/self/fd/{folder}") == os.path.realpath("folder")


@probe
def file_times():
    file = new_file(b"x")
    is_recent = abs(os.fstat(file).st_mtime - time.time()) < PATIENCE
    os.utime("file", (1, 2))
    first = os.stat("file").st_mtime
    os.write(file, b"y")
    return is_recent, first, abs(os.fstat(file).st_mtime - time.time()) < PATIENCE


@probe
def file_mapping_is_shared():
    memory = mmap.mmap(new_file(b"abcd"), 4)
    memory[:2] = b"AB"
    memory.flush()
    return Path("file").read_bytes()


@probe
def file_copies_in_the_kernel():
    source, target = new_file(b"abcdef"), os.open("copy", os.O_CREAT | os.O_WRONLY)
    return outcome(os.copy_file_range, source, target, 3), outcome(os.sendfile, target, source, 0, 2)


@probe
def sendfile_needs_a_file():
    """Go's `io.Copy` between two connections relies on this error."""
    server = socket.create_server((LOOPBACK, 0))
    client = socket.create_connection(server.getsockname())
    return outcome(os.sendfile, client.fileno(), server.accept()[0].detach(), None, 1)


@probe
def write_with_flags():
    file = new_file(b"abc")
    counts = [os.pwritev(file, [b"X", b"Y"], 1, os.RWF_DSYNC), os.pwritev(file, [b"Z"], 0, os.RWF_APPEND)]
    return counts, os.pread(file, 9, 0)


@probe
def sync_needs_more_than_a_path():
    return outcome(os.fsync, os.open(".", os.O_PATH))


@probe
def flock_waits():
    first, second = new_file(), os.open("file", os.O_RDWR)
    fcntl.flock(first, fcntl.LOCK_EX)
    refusal = outcome(fcntl.flock, second, fcntl.LOCK_EX | fcntl.LOCK_NB)
    later(fcntl.flock, first, fcntl.LOCK_UN)
    return refusal, fcntl.flock(second, fcntl.LOCK_EX)


@probe
def record_lock_names_its_owner_and_ends_with_it():
    file, (reader, writer) = new_file(), os.pipe()
    owner = child(lambda: (fcntl.lockf(file, fcntl.LOCK_EX), os.write(writer, b"x"), time.sleep(PATIENCE)))
    os.read(reader, 1)
    found = fcntl.fcntl(file, fcntl.F_GETLK, struct.pack("hhlli4x", fcntl.F_WRLCK, 0, 0, 0, 0))
    later(os.kill, owner, SIGKILL)
    return struct.unpack("hhlli4x", found)[4] == owner, fcntl.lockf(file, fcntl.LOCK_EX)


@probe
def descriptors_run_out():
    resource.setrlimit(resource.RLIMIT_NOFILE, (3, 64))
    return resource.getrlimit(resource.RLIMIT_NOFILE), outcome(socket.socket), outcome(os.pipe)


# Signals.


@probe
def signal_interrupts_read():
    return interrupted("read", os.pipe()[0], buffer(), 1)


@probe
def signal_restarts_read():
    reader, writer = os.pipe()
    later(os.write, writer, b"x")
    return interrupted("read", reader, buffer(), 1, restarts=True)


@probe
def signal_interrupts_sockets():
    server, (client, _peer) = listener(), pair()
    return interrupted("accept", server.fileno(), None, None), interrupted("recv", client.fileno(), buffer(), 1, 0)


@probe
def signal_never_restarts_waits():
    poller = select.epoll()
    calls = ("poll", None, 0, -1), ("select", 0, None, None, None, None), ("epoll_wait", poller.fileno(), buffer(), 1, -1), ("pause",)
    return [interrupted(*call, restarts=True) for call in calls]


@probe
def signal_interrupts_sleep():
    left = buffer(16)
    return interrupted("nanosleep", struct.pack("ll", 100, 0), left), 50 < struct.unpack("ll", left.raw)[0] <= 100


@probe
def signal_cuts_a_write_short():
    return 0 < interrupted("write", os.pipe()[1], BULK, len(BULK)) < len(BULK)


@probe
def signal_interrupts_locks_and_waits_for_children():
    fcntl.flock(new_file(), fcntl.LOCK_EX)
    sleeper = child(time.sleep, PATIENCE)
    results = interrupted("flock", os.open("file", 0), fcntl.LOCK_EX), interrupted("waitpid", sleeper, None, 0)
    os.kill(sleeper, SIGKILL)
    return results


@probe
def signal_without_a_handler_does_not_interrupt():
    child(lambda: 0)
    return lasts_a_moment(c_call, "usleep", 20_000), c_call("poll", None, 0, 1)


@probe
def signal_of_a_child_wakes_a_sleeper():
    record(SIGCHLD)
    for index in range(4):
        child(time.sleep, MOMENT * 6**index)
    return c_call("usleep", 15_000_000)


@probe
def signal_goes_to_the_first_thread():
    record(SIGUSR1)

    def send():
        while True:
            time.sleep(MOMENT)
            os.kill(os.getpid(), SIGUSR1)

    threading.Thread(target=send, daemon=True).start()
    return c_call("pause")


@probe
def signal_waits_while_it_is_blocked():
    seen = record(SIGUSR1)
    block(SIGUSR1)
    os.kill(os.getpid(), SIGUSR1)
    os.kill(os.getpid(), SIGUSR1)
    before = len(seen), signal.sigpending()
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [SIGUSR1])
    return before, seen


@probe
def signal_names_its_sender():
    block(SIGUSR1)
    sender = child(os.kill, os.getpid(), SIGUSR1)
    info = signal.sigwaitinfo([SIGUSR1])
    return info.si_pid == sender, info.si_code


@probe
def signal_handler_learns_the_sender():
    seen = []
    handler = ctypes.CFUNCTYPE(None, ctypes.c_int, ctypes.POINTER(ctypes.c_int), ctypes.c_void_p)(
        lambda number, info, _: seen.append((number, info[0], info[4] == os.getpid()))
    )
    with_info = 4
    for number in SIGUSR1, signal.SIGRTMIN + 1:
        libc.sigaction(number, struct.pack("P128xi12x", ctypes.cast(handler, ctypes.c_void_p).value, with_info), None)
        libc.kill(os.getpid(), number)
    return seen, signal.pthread_sigmask(signal.SIG_BLOCK, [])


@probe
def signal_of_a_child_has_its_status():
    block(SIGCHLD)
    pid = child(lambda: 7)
    info = signal.sigwaitinfo([SIGCHLD])
    return info.si_pid == pid, info.si_status, info.si_code


@probe
def signalfd_reads_a_signal():
    block(SIGUSR2)
    file = libc.signalfd(-1, struct.pack("Q120x", 1 << SIGUSR2 - 1), 0)
    later(os.kill, os.getpid(), SIGUSR2)
    number, _, _, sender = struct.unpack_from("4i", os.read(file, 128))
    return number, sender == os.getpid()


@probe
def signal_wait_times_out():
    block(SIGUSR1)
    return lasts_a_moment(signal.sigtimedwait, [SIGUSR1], MOMENT)


@probe
def signal_masks_of_waits():
    seen, poller = record(SIGUSR1), select.epoll()
    block(SIGUSR1)
    results = []
    none = bytes(128)
    for call in ("sigsuspend", none), ("ppoll", None, 0, None, none), ("epoll_pwait", poller.fileno(), buffer(), 1, -1, none):
        later(os.kill, os.getpid(), SIGUSR1)
        results.append(c_call(*call))
    return results, len(seen)


@probe
def real_time_signals_queue():
    block(signal.SIGRTMIN)
    for value in range(3):
        libc.sigqueue(os.getpid(), signal.SIGRTMIN, ctypes.c_long(value))
    return [signal.sigtimedwait([signal.SIGRTMIN], 0) is not None for _ in range(4)]


@probe
def threads_change_their_user_together():
    threading.Thread(target=time.sleep, args=[PATIENCE], daemon=True).start()
    return os.setgid(os.getgid())


@probe
def signal_ends_a_process_in_any_wait():
    waits = lambda: time.sleep(PATIENCE), lambda: listener().accept(), threading.Event().wait, signal.pause
    children = [child(wait) for wait in waits]
    time.sleep(MOMENT)
    for pid in children:
        os.kill(pid, SIGTERM)
    return [status(pid) for pid in children]


@probe
def stopped_process_goes_on():
    reader, writer = os.pipe()
    pid = child(lambda: len(os.read(reader, 1)))
    os.kill(pid, signal.SIGSTOP)
    os.write(writer, b"x")
    time.sleep(MOMENT)
    first = os.waitpid(pid, os.WNOHANG)
    os.kill(pid, signal.SIGCONT)
    return first, status(pid)


@probe
def stopped_process_is_reported():
    pid = child(time.sleep, MOMENT * 50)
    os.kill(pid, signal.SIGSTOP)
    for _ in range(1000):
        if found := os.waitpid(pid, os.WUNTRACED | os.WNOHANG)[1]:
            break
        time.sleep(0.005)
    os.kill(pid, SIGKILL)
    return os.WIFSTOPPED(found)


# Timers.


@probe
def alarm_says_what_was_left():
    return signal.alarm(1000), 900 < signal.alarm(0) <= 1000, signal.alarm(0)


@probe
def interval_timer_repeats():
    seen = record(SIGALRM)
    signal.setitimer(signal.ITIMER_REAL, 0.001, 0.002)
    until(lambda: len(seen) >= 3)
    return signal.getitimer(signal.ITIMER_REAL)[1]


@probe
def alarm_is_not_inherited():
    signal.alarm(1000)
    return status(child(signal.alarm, 0))


@probe
def timerfd_fires_once():
    timer = libc.timerfd_create(time.CLOCK_MONOTONIC, os.O_NONBLOCK)
    first = outcome(os.read, timer, 8)
    libc.timerfd_settime(timer, 0, setting(MOMENT), None)
    return first, events(timer), outcome(os.read, timer, 4), os.read(timer, 8), events(timer, timeout=0)


@probe
def timerfd_counts_what_was_missed():
    timer = libc.timerfd_create(time.CLOCK_REALTIME, 0)
    libc.timerfd_settime(timer, 1, setting(time.time() - 250, 100), None)
    return struct.unpack("Q", os.read(timer, 8))


def posix_timer(number, kind=0):
    timer = ctypes.c_void_p()
    libc.timer_create(time.CLOCK_MONOTONIC, struct.pack("lii48x", 42, number, kind), ctypes.byref(timer))
    return timer


@probe
def posix_timer_sends_its_value():
    block(SIGUSR1)
    info = buffer()
    libc.timer_settime(posix_timer(SIGUSR1), 0, setting(MOMENT), None)
    number = c_call("sigwaitinfo", struct.pack("Q120x", 1 << SIGUSR1 - 1), info)
    return number, struct.unpack_from("8xi12xi", info.raw)


@probe
def posix_timer_interrupts_and_repeats():
    seen = record(signal.SIGRTMIN)
    libc.timer_settime(posix_timer(signal.SIGRTMIN), 0, setting(0.005, 0.005), None)
    return [c_call("pause") for _ in range(2)], len(seen) >= 2


@probe
def posix_timer_is_read_and_deleted():
    timer, left = posix_timer(0, kind=1), buffer(32)
    libc.timer_settime(timer, 0, setting(1000), None)
    libc.timer_gettime(timer, left)
    return 900 < struct.unpack("4l", left.raw)[2] <= 1000, c_call("timer_delete", timer), c_call("timer_delete", timer)


@probe
def sleep_checks_its_time():
    return [c_call("nanosleep", struct.pack("ll", *span), None) for span in ((0, 10**9), (-1, 0), (0, 0))]


@probe
def lock_times_out():
    return lasts_a_moment(threading.Event().wait, MOMENT)


@probe
def clocks_agree():
    uptime = float(Path("/proc/uptime").read_text().split()[0])
    return abs(uptime - time.clock_gettime(time.CLOCK_BOOTTIME)) < PATIENCE, abs(libc.time(None) - time.time()) < PATIENCE


@probe
def time_of_day_lies_between_two_readings():
    day, zone, seconds = (ctypes.c_long * 2)(), (ctypes.c_int * 2)(7, 7), ctypes.c_long()
    before = time.time_ns() // 1000
    results = libc.gettimeofday(day, zone), libc.gettimeofday(None, None), libc.time(ctypes.byref(seconds)) - seconds.value
    is_atomic_near = abs(time.clock_gettime(time.CLOCK_TAI) - day[0]) < 60
    return results, is_atomic_near, before <= day[0] * 10**6 + day[1] <= time.time_ns() // 1000, zone[1], abs(seconds.value - day[0]) < PATIENCE


@probe
def epoll_wakes_for_a_signalfd():
    block(SIGUSR1)
    signals = libc.signalfd(-1, struct.pack("Q120x", 1 << SIGUSR1 - 1), 0)
    waiting = select.epoll()
    waiting.register(signals, select.EPOLLIN | select.EPOLLET)
    early = waiting.poll(MOMENT)
    child(lambda: (time.sleep(MOMENT), os.kill(os.getppid(), SIGUSR1)))
    return early, len(waiting.poll(PATIENCE)), waiting.poll(MOMENT)


# Processes.


@probe
def child_knows_its_parent():
    parent = os.getpid()
    return status(child(lambda: os.getppid() == parent)), outcome(os.wait)


@probe
def zombie_exists_until_it_is_awaited():
    pid = child(lambda: 3)
    info = os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)
    return info.si_pid == pid, outcome(os.kill, pid, 0), status(pid), outcome(os.kill, pid, 0)


@probe
def session_is_new():
    return status(child(lambda: (os.setsid(), os.getsid(0) == os.getpgrp() == os.getpid() and outcome(os.setsid) == "EPERM")[1]))


@probe
def group_gets_a_signal():
    first, second, outsider = (child(time.sleep, PATIENCE) for _ in range(3))
    os.setpgid(first, first)
    os.setpgid(second, first)
    os.killpg(first, SIGTERM)
    results = [status(-first) for _ in range(2)], outcome(os.waitpid, -first, 0), os.waitpid(outsider, os.WNOHANG)
    os.kill(outsider, SIGKILL)
    return results


@probe
def daemon_outlives_its_parent():
    reader, writer = os.pipe()

    def start():
        os.setsid()
        parent = os.getpid()
        child(lambda: (until(lambda: os.getppid() != parent), os.write(writer, b"alive")))

    return status(child(start)), os.read(reader, 9)


@probe
def proc_knows_the_process():
    me = os.getpid()
    fields = Path(f"/proc/{me}/stat").read_text().rsplit(")", 1)
    has_ids = int(fields[0].split()[0]) == me and int(fields[1].split()[1]) == os.getppid()
    return has_ids, os.readlink("/proc/self") == str(me), f"\nPid:\t{me}\n" in Path("/proc/self/status").read_text()


@probe
def proc_lists_the_process():
    return str(os.getpid()) in os.listdir("/proc")


@probe
def threads_have_ids_and_names():
    thread = threading.Thread(target=time.sleep, args=[PATIENCE], daemon=True)
    thread.start()
    libc.pthread_setname_np(ctypes.c_ulong(thread.ident), b"worker")
    is_listed = set(os.listdir("/proc/self/task")) == {str(os.getpid()), str(thread.native_id)}
    return is_listed, Path(f"/proc/self/task/{thread.native_id}/comm").read_text()


@probe
def file_has_an_owner_for_signals():
    left, _right = socket.socketpair()
    fcntl.fcntl(left, fcntl.F_SETOWN, os.getpid())
    return fcntl.fcntl(left, fcntl.F_GETOWN) == os.getpid()


@probe
def priority_can_be_lowered():
    os.setpriority(os.PRIO_PROCESS, os.getpid(), 19)
    return os.getpriority(os.PRIO_PROCESS, 0)


@probe
def programs_run_in_a_pipeline():
    ran = subprocess.run(["/bin/sh", "-c", "cat | tr a b; exit 3"], input=b"aa", capture_output=True, check=False)
    return ran.stdout, ran.returncode, outcome(subprocess.run, ["./absent"])


@probe
def semaphore_is_shared_at_two_addresses():
    file = new_file(bytes(4096))
    maps = [mmap.mmap(file, 4096) for _ in range(2)]
    first, second = (ctypes.byref(ctypes.c_char.from_buffer(memory)) for memory in maps)
    libc.sem_init(first, 1, 0)
    child(lambda: (time.sleep(MOMENT), libc.sem_post(second)))
    return c_call("sem_wait", first)


@probe
def pool_and_queue():
    context = multiprocessing.get_context("fork")
    queue = context.Queue()
    context.Process(target=queue.put, args=["hello"]).start()
    with context.Pool(2) as pool:
        return pool.map(abs, [-1, -2, -3]), queue.get()


@probe
def shared_memory_has_a_name():
    with contextlib.closing(shared_memory.SharedMemory(create=True, size=8)) as memory:
        with contextlib.closing(shared_memory.SharedMemory(memory.name)) as other:
            status(child(struct.pack_into, "b", other.buf, 0, 7))
        memory.unlink()
        return memory.buf[0]


def run(function):
    """Runs a probe in a process and a folder of its own, and returns what it saw."""
    reader, writer = os.pipe()
    with tempfile.TemporaryDirectory() as folder:

        def report():
            os.chdir(folder)
            os.setpgid(0, 0)
            try:
                result = outcome(function)
            except Exception as error:  # noqa: BLE001
                result = f"raised {error!r}"
            os.write(writer, repr(result).encode())

        pid = child(report)
        os.close(writer)
        text = os.read(reader, 4096).decode() if events(reader) else "hangs"
        os.close(reader)
        outcome(os.killpg, pid, SIGKILL)
        status(pid)
    return text


for each in PROBES:
    if each.__name__ in sys.argv or len(sys.argv) == 1:
        print(f"probe {each.__name__}: {run(each)}", flush=True)
