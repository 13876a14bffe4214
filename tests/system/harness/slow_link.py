"""Delays the packets of one machine of a NamespaceNetwork, without the kernel's module netem."""

from __future__ import annotations

import collections
import contextlib
import select
import socket
import subprocess
import threading
import time
from typing import Iterator

from .network import HUB
from .remote_machines import ALL_PROTOCOLS

SOL_PACKET, PACKET_VNET_HDR, PACKET_IGNORE_OUTGOING = 263, 15, 23


def _ip_link(*arguments: str) -> None:
    subprocess.run(["ip", "link", *arguments], check=True)


def _tap(interface: str) -> socket.socket:
    tap = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
    tap.setsockopt(SOL_PACKET, PACKET_VNET_HDR, 1)  # says that a checksum is not computed yet
    tap.setsockopt(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1)
    tap.bind((interface, ALL_PROTOCOLS))
    return tap


def _relay(one: socket.socket, other: socket.socket, delay_s: float, stop: threading.Event) -> None:
    under_way: collections.deque[tuple[float, socket.socket, bytes]] = collections.deque()
    while not stop.is_set():
        wait_s = max(under_way[0][0] - time.monotonic(), 0) if under_way else 0.02
        for tap in select.select([one, other], [], [], wait_s)[0]:
            under_way.append(
                (time.monotonic() + delay_s, other if tap is one else one, tap.recv(1 << 17)))
        while under_way and under_way[0][0] <= time.monotonic():
            _, tap, frame = under_way.popleft()
            tap.send(frame)


@contextlib.contextmanager
def slow_link(place: int, round_trip_s: float) -> Iterator[None]:
    """Takes the machine off the bridge, and passes its frames on to the bridge after a delay."""
    cable, near, far = f"veth{place}", f"near{place}", f"far{place}"
    _ip_link("add", near, "up", "type", "veth", "peer", "name", far)
    _ip_link("set", far, "master", HUB, "up")
    _ip_link("set", cable, "nomaster")
    stop = threading.Event()
    with _tap(cable) as machine, _tap(near) as bridge:
        thread = threading.Thread(target=_relay, args=(machine, bridge, round_trip_s / 2, stop))
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
            _ip_link("delete", near)
            _ip_link("set", cable, "master", HUB)
