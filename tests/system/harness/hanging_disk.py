"""Lets a test stop all syncs of a server, with a preloaded library."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

LIBRARY = """
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int sync_later(long call, int file) {
    while (access(getenv("SYNCS_HANG_WHILE"), F_OK) == 0) usleep(10000);
    return (int)syscall(call, file);
}
extern "C" int fsync(int file) { return sync_later(SYS_fsync, file); }
extern "C" int fdatasync(int file) { return sync_later(SYS_fdatasync, file); }
"""


class HangingDisk:
    """The disk of the processes that have its `environment`. Reads and writes always work."""

    def __init__(self, folder: Path) -> None:
        library = folder / "hanging_syncs.so"
        subprocess.run([os.environ.get("CXX", "g++"), "-shared", "-fPIC", "-nostdlib", "-x", "c++",
                        "-", "-o", library], input=LIBRARY, text=True, check=True)
        self._mark = folder / "syncs-hang"
        self.environment = {"LD_PRELOAD": str(library), "SYNCS_HANG_WHILE": str(self._mark)}

    def hang(self) -> None:
        self._mark.touch()

    def recover(self) -> None:
        self._mark.unlink(missing_ok=True)
