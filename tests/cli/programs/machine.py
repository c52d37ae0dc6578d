"""Programs that try the borders of their machine. The first argument names the function to run."""
import errno
import mmap
import os
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path


def say(*words: object) -> None:
    print(*words, file=sys.stderr, flush=True)


def change(outside: str) -> None:
    """Tries to change a folder of the test, and says which ways worked. Each way has its own file."""
    own = tempfile.mkdtemp()
    folder = os.open(outside, os.O_RDONLY)

    def link(target: str) -> str:
        path = f"{own}/{len(os.listdir(own))}"
        os.symlink(target, path)
        return path

    def scribble(path: str) -> None:
        mmap.mmap(os.open(path, os.O_RDWR), 1)[0] = 0

    os.chdir(outside)
    here = link("/proc/self/cwd")
    ways: dict[str, Callable[[str], object]] = {
        "unlink": lambda name: os.unlink(f"{outside}/{name}"),
        "unlinkat": lambda name: os.unlink(name, dir_fd=folder),
        "rename": lambda name: os.rename(name, f"{own}/moved"),
        "replace": lambda name: os.rename(tempfile.mkstemp()[1], name),
        "truncate": lambda name: os.truncate(name, 0),
        "open": lambda name: os.open(name, os.O_RDONLY | os.O_TRUNC),
        "create": lambda name: os.open(f"{name}-new", os.O_CREAT, dir_fd=folder),
        "mkdir": lambda name: os.mkdir(f"{name}-new"),
        "mknod": lambda name: os.mkfifo(f"{name}-new"),
        "bind": lambda name: socket.socket(socket.AF_UNIX).bind(f"{name}-new"),
        "symlink": lambda name: os.symlink(name, f"{name}-new"),
        "link": lambda name: os.link(name, f"{own}/second"),
        "chmod": lambda name: os.chmod(name, 0o600),
        "fchmod": lambda name: os.fchmod(os.open(name, os.O_RDONLY), 0o600),
        "chown": lambda name: os.chown(name, os.getuid(), -1),
        "utime": lambda name: os.utime(name, (1, 1)),
        "futimens": lambda name: os.utime(os.open(name, os.O_RDONLY), (1, 1)),
        "xattr": lambda name: os.setxattr(name, "user.mark", b"1"),
        "mmap": scribble,
        "reopen": lambda name: Path(f"/proc/self/fd/{os.open(name, os.O_RDONLY)}").write_text(""),
        "through-link": lambda name: Path(link(f"{outside}/{name}")).write_text(""),
        "dangling-link": lambda name: Path(link(f"{outside}/{name}-new")).write_text(""),
        "exclusive": lambda name: os.open(link(f"{outside}/{name}"), os.O_WRONLY | os.O_TRUNC | os.O_EXCL),
        "last-slash": lambda _: os.utime(link(outside) + "/", (1, 1), follow_symlinks=False),
        "self-open": lambda name: os.open(f"{here}/{name}", os.O_WRONLY | os.O_TRUNC),
        "self-chmod": lambda name: os.chmod(f"{here}/{name}", 0o600),
        # The tracer's own folder has a file of this name.
        "self-mkdir": lambda _: os.mkdir(f"{here}/s.toml"),
    }
    for name, way in ways.items():
        if "prepare" in sys.argv:
            Path(name).write_text("kept")
            continue
        try:
            way(name)
            say("works:", name)
        except OSError as error:
            # Not every file system has extended attributes.
            say("works:" if error.errno == errno.ENOTSUP else "fails:", name)


def scratch(name: str) -> None:
    """Uses the usual places for temporary files, settings and caches."""
    for place in "/tmp", "/var/tmp", "/dev/shm", "/var/lib/faultlab", "~", "~/.cache", "~/.config", "~/.local/share":
        folder = Path(place).expanduser() / name / "inner"
        subprocess.run(["mkdir", "-p", folder], check=True)
        assert not os.listdir(folder)
        (folder / "file").write_text("mine")
        assert (folder / "file").read_text() == "mine" and name in os.listdir(folder.parent.parent)
    say("faultlab:" + " always scratch-works true")


def serve(ending: str, port: str) -> None:
    """Has a connection in some state when it ends."""
    listener = socket.create_server(("127.0.0.1" if port == "0" else "", int(port)))
    print(listener.getsockname()[1], flush=True)
    if ending != "unaccepted":
        peer = listener.accept()[0]
        peer.recv(1 if ending == "unread" else 2, socket.MSG_WAITALL)
        if ending == "linger":
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        peer.send(b"half")
    time.sleep(1000)


def listen_to(ending: str, host: str, port: str, end: Callable[[], object] = lambda: None) -> None:
    """Says how the connection ends."""
    peer = socket.create_connection((host, int(port)))
    peer.send(b"go")
    got = b"" if ending == "unaccepted" else peer.recv(4, socket.MSG_PEEK)
    end()
    try:
        say("peer", ending, got, peer.recv(4), peer.recv(4))
    except OSError as error:
        say("peer", ending, got, type(error).__name__)


def kill_directly(ending: str) -> None:
    server = subprocess.Popen([sys.executable, __file__, "serve", ending, "0"], stdout=subprocess.PIPE, text=True)
    assert server.stdout
    listen_to(ending, "127.0.0.1", server.stdout.readline(), server.kill)


def use(resource: str) -> None:
    """Needs much of something, and takes an error for a broken promise."""
    try:
        if resource == "write":
            # A short write has no error.
            assert os.write(os.open("data", os.O_WRONLY | os.O_CREAT), b"x" * (4 << 20)) == 4 << 20
        if resource == "map":
            file = os.open("/dev/shm/data", os.O_RDWR | os.O_CREAT)
            os.ftruncate(file, 4 << 20)
            mmap.mmap(file, 0).write(b"x" * (4 << 20))
        if resource == "descriptors":
            [os.open(__file__, os.O_RDONLY) for _ in range(500)]
        if resource == "pipes":
            [os.pipe() for _ in range(250)]
        if resource == "duplicates":
            [os.dup(1) for _ in range(500)]
        if resource == "memory":
            mmap.mmap(-1, 3 << 30)
        if resource == "threads":
            for _ in range(1500):
                threading.Thread(target=time.sleep, args=(1,), daemon=True).start()
    except (OSError, AssertionError, RuntimeError) as error:
        sys.exit(repr(error))


globals()[sys.argv[1]](*[word for word in sys.argv[2:] if word != "prepare"])
