"""Reads docker-compose.yml without Docker."""

import re

from .gavel_process import ROOT


def containers_of_compose() -> dict[str, str]:
    """The lines of each container, followed by those of the anchor that it extends."""
    text = (ROOT / "docker-compose.yml").read_text()
    shared, containers = text.split("\nvolumes:\n")[0].split("\nservices:\n")
    anchors = dict(re.findall(r"^x-[\w-]+: &(\w+)\n((?:  .*\n)+)", shared, re.MULTILINE))
    parts = re.split(r"^  (\w+):\n", containers, flags=re.MULTILINE)
    return {name: block + anchors[re.findall(r"<<: \*(\w+)", block)[0]]
            for name, block in zip(parts[1::2], parts[2::2])}
