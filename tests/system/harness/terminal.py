"""Runs a command of the executable as a person in a terminal does."""

from __future__ import annotations

import contextlib
import os
import subprocess
from typing import Mapping, Sequence

from .gavel_process import EXECUTABLE, clean_environment
from .waiting import wait_for


def run_in_terminal(arguments: Sequence[str], environment: Mapping[str, str],
                    answers: Mapping[str, str]) -> str:
    """Types each answer and Enter once its question is shown. The command must succeed.
    Returns all that the terminal has shown."""
    keyboard, terminal = os.openpty()
    os.set_blocking(keyboard, False)
    shown = bytearray()

    def screen() -> str:
        with contextlib.suppress(BlockingIOError):
            while True:
                shown.extend(os.read(keyboard, 4096))
        return shown.decode(errors="replace")

    def await_text(text: str) -> None:
        wait_for(lambda: text in screen() or process.poll() is not None, 60, f"it shows {text!r}")

    with subprocess.Popen([EXECUTABLE, *arguments], env={**clean_environment(), **environment},
                          stdin=terminal, stdout=terminal, stderr=terminal) as process:
        try:
            for question, answer in answers.items():
                await_text(question)
                assert question in screen(), screen()
                os.write(keyboard, f"{answer}\n".encode())
            wait_for(lambda: screen() and process.poll() is not None, 60, "the command ends")
            assert process.returncode == 0, screen()
            return screen()
        finally:
            process.kill()
            os.close(keyboard)
            os.close(terminal)
