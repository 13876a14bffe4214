"""What an executable offers besides its routes: commands, options, settings and metrics."""

from __future__ import annotations

import re

from harness.gavel_process import CLUSTER

from .installation import ADMIN, Installation


def whole_help(gavel: Installation) -> str:
    """The output of --help, and that of each command in its lists of commands."""
    text = gavel.run("--help")
    listed = re.findall(r"^Commands[^\n]*:\n(.*?)\n\n", text, re.M | re.S)
    commands = re.findall(r"^  ([a-z]\S*)", "\n".join(listed), re.M)
    return "\n".join([text, *(gavel.run(command, "--help") for command in commands)])


def metrics_of(gavel: Installation) -> dict[str, dict[str, dict]]:
    """The type and the labels of each metric, by the port that serves it. The nodes of a cluster
    count as one port, because any of them may lead."""
    ports: dict[str, dict[str, dict]] = {}
    for service in gavel.ports:
        answer = gavel.call("GET", "/metrics", headers=ADMIN | CLUSTER, service=service)
        if answer.status != 200:
            continue
        metrics = ports.setdefault(re.sub(r"node\d", "auction_service", service), {})
        for line in answer.text.splitlines():
            if line.startswith("# TYPE "):
                name, kind = line.split()[2:]
                metric = metrics.setdefault(name, {"type": kind, "labels": []})
            elif line and not line.startswith("#"):
                labels = re.findall(r'[{,](\w+)="', line)
                metric["labels"] = sorted({*metric["labels"], *labels})
    return ports


def settings_in(help_text: str) -> set[str]:
    """Names that begin a line of the list of settings, and those in its second column."""
    listed = re.split(r"\n(?:settings, |Environment:)", help_text)[1].partition("\nUsage: ")[0]
    return {*re.findall(r"^  ([A-Z][A-Z_]+)(?: |$)", listed, re.M),
            *re.findall(r"\b[A-Z]+(?:_[A-Z]+)+\b", listed)}


def commands_in(help_text: str) -> dict[str, set[str]]:
    """The options of each command. Those of the program itself have the command ""."""
    commands: dict[str, set[str]] = {}
    for command, rest in re.findall(r"^(?:usage:| {6}) gavel ([a-z]*)(.*)", help_text, re.M):
        commands.setdefault(command, set()).update(re.findall(r"--[a-z-]+", rest))  # as 0.1 does
    for part in help_text.split("\nUsage: gavel ")[1:]:
        command = "" if part.startswith("[") else part.split()[0]
        commands[command] = set(re.findall(r"^  (?:-\w,)?(--[a-z-]+)", part, re.M))
    return commands
