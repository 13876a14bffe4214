"""A disk that can be filled: a small tmpfs in a mount namespace of this process."""

from __future__ import annotations

import ctypes
import os
import tempfile
from pathlib import Path

from .faults import CheckedTest

CLONE_NEWNS = 0x00020000
CLONE_NEWUSER = 0x10000000
MS_REC, MS_PRIVATE = 0x4000, 0x40000
MNT_DETACH = 2

_libc = ctypes.CDLL(None, use_errno=True)


def _check(result: int) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def _enter_namespace() -> None:
    """An ordinary user also gets a user namespace, and keeps their ids in it. This process may then
    mount, but the programs that it starts may not."""
    user, group = os.geteuid(), os.getegid()
    _check(_libc.unshare(CLONE_NEWNS | (CLONE_NEWUSER if user != 0 else 0)))
    if user != 0:
        Path("/proc/self/setgroups").write_text("deny")
        Path("/proc/self/uid_map").write_text(f"{user} {user} 1")
        Path("/proc/self/gid_map").write_text(f"{group} {group} 1")
    _check(_libc.mount(b"none", b"/", None, ctypes.c_ulong(MS_REC | MS_PRIVATE), None))


def why_no_mounts() -> str:
    """"" if this process has its own mount namespace, else the reason why not.
    REQUIRES: this is the only thread; it moves into the new namespace"""
    # A child tries first, since a process cannot leave a user namespace that it failed to set up.
    child = os.fork()
    if child == 0:
        try:
            _enter_namespace()
        except OSError as error:
            os._exit(error.errno or 1)
        os._exit(0)
    failure = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    if failure != 0:
        return f"this machine allows no mount namespace for a small disk: {os.strerror(failure)}"
    _enter_namespace()
    return ""


def small_disk(test: CheckedTest, size_bytes: int) -> Path:
    """Mounts a tmpfs until the end of the test, or skips the test."""
    test.allow_fault("logged error: .*(disk is full|No space left)", "the test fills the disk")
    folder = Path(tempfile.mkdtemp(prefix="gavel-test-disk-"))
    test.addCleanup(folder.rmdir)
    try:
        _check(_libc.mount(b"tmpfs", bytes(folder), b"tmpfs", ctypes.c_ulong(0),
                           f"size={size_bytes}".encode()))
    except OSError as error:
        test.skipTest(f"cannot mount a tmpfs: {error.strerror}")
    test.addCleanup(_libc.umount2, bytes(folder), MNT_DETACH)
    return folder


def hide_folder(test: CheckedTest, folder: Path) -> None:
    """Covers a folder of the system with an empty one, until the end of the test.
    REQUIRES: why_no_mounts() has found no obstacle"""
    try:
        _check(_libc.mount(b"tmpfs", bytes(folder), b"tmpfs", ctypes.c_ulong(0), None))
    except OSError as error:
        test.skipTest(f"cannot mount a tmpfs at {folder}: {error.strerror}")
    test.addCleanup(_libc.umount2, bytes(folder), MNT_DETACH)


def fill(folder: Path, room_bytes: int) -> Path:
    """Fills the disk except for `room_bytes`."""
    filler = folder / "filler"
    with open(filler, "wb", buffering=0) as file:
        try:
            while True:
                file.write(b"\0" * 4096)
        except OSError:
            pass
    if room_bytes:
        os.truncate(filler, filler.stat().st_size - room_bytes)
    return filler


def unmount(folder: Path) -> None:
    """Takes a small disk away before the end of its test. Its empty folder stays."""
    _check(_libc.umount2(bytes(folder), MNT_DETACH))
